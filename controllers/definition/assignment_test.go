// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	metadatafake "k8s.io/client-go/metadata/fake"
	clienttesting "k8s.io/client-go/testing"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

func TestShardReconcilesOnlyObjectsWhoseControllerCanStart(t *testing.T) {
	established := commonv1.True(commonv1.TypeEstablished, commonv1.ReasonWatchingCompositeResource)
	failed := func(reason string) commonv1.Condition { return commonv1.False(commonv1.TypeEstablished, reason, "") }
	unserved := apierrors.NewGenericServerResponse(404, "get", schema.GroupResource{}, "", "", 0, true)
	for name, tc := range map[string]struct {
		shard         string
		condition     commonv1.Condition
		getErr        error
		want, wantErr bool
	}{
		"Established":      {condition: established, want: true},
		"ChangeRefused":    {condition: failed(commonv1.ReasonChangeRefused), want: true},
		"BrieflyUnserved":  {condition: established, getErr: unserved, want: true},
		"Unreadable":       {condition: established, getErr: apierrors.NewServiceUnavailable("down"), wantErr: true},
		"Gone":             {condition: established, getErr: apierrors.NewNotFound(schema.GroupResource{}, "parent")},
		"Forbidden":        {condition: established, getErr: apierrors.NewForbidden(schema.GroupResource{}, "parent", errors.New("no rule"))},
		"OnAnotherShard":   {condition: established, shard: "other"},
		"WithoutCRD":       {condition: failed(commonv1.ReasonWaitingForCRD), getErr: unserved},
		"CRDNotControlled": {condition: failed(ReasonNotControlled)},
		"NoPermission":     {condition: failed(ReasonWaitingForPermission)},
		"Terminating":      {condition: failed(commonv1.ReasonTerminatingCompositeResource)},
	} {
		t.Run(name, func(t *testing.T) {
			xrd := roomXRD(v1.ScopeNamespaced)
			xrd.Labels = map[string]string{shard.Label: tc.shard}
			xrd.Status.SetConditions(tc.condition)
			scheme := runtime.NewScheme()
			if err := v1.AddToScheme(scheme); err != nil {
				t.Fatal(err)
			}
			objects := metadatafake.NewSimpleMetadataClient(scheme)
			objects.PrependReactor("get", "*", func(clienttesting.Action) (bool, runtime.Object, error) {
				return true, &metav1.PartialObjectMetadata{}, tc.getErr
			})
			a := Assignment{Shard: shard.Default, Client: fake.NewClientBuilder().WithScheme(scheme).WithObjects(xrd).Build(), Metadata: objects}

			got, err := a.WillReconcile(t.Context(), xrd.GetCompositeGroupVersionKind().GroupKind(), types.NamespacedName{Namespace: "team", Name: "parent"})
			if got != tc.want || (err != nil) != tc.wantErr {
				t.Errorf("got %t and the error %v, want %t and an error: %t", got, err, tc.want, tc.wantErr)
			}
		})
	}
}
