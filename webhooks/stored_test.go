// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/metadata/fake"
	clienttesting "k8s.io/client-go/testing"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

type coreKinds struct{ store.Discovery }

func (coreKinds) ServerResourcesForGroupVersionWithContext(_ context.Context, groupVersion string) (*metav1.APIResourceList, error) {
	if groupVersion != "v1" {
		return nil, apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("discovery"))
	}
	return &metav1.APIResourceList{APIResources: []metav1.APIResource{{Name: "namespaces", Kind: "Namespace"}, {Name: "configmaps", Kind: "ConfigMap", Namespaced: true}}}, nil
}

func TestOnlyTheDeletionOfAStoredObjectIsChecked(t *testing.T) {
	const (
		allowed   = ""
		checked   = "checked for admin"
		anonymous = "checked for "
		unread    = "see the operator's log. Confirm it."
	)
	forbidden := apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("RBAC"))
	notServed := apierrors.NewGenericServerResponse(404, "get", schema.GroupResource{}, "", "", 0, true)
	for name, tc := range map[string]struct {
		group, kind, namespace, name, uid string
		err                               error
		want                              string
	}{
		"Stored":              {kind: "ConfigMap", namespace: "mine", name: "shop", uid: "1", want: checked},
		"WithoutUID":          {kind: "ConfigMap", namespace: "mine", name: "shop", want: allowed},
		"Replaced":            {kind: "ConfigMap", namespace: "mine", name: "shop", uid: "2", want: allowed},
		"Gone":                {kind: "ConfigMap", namespace: "mine", name: "other", uid: "1", want: allowed},
		"UIDOfAnotherKind":    {kind: "Namespace", namespace: "mine", name: "shop", uid: "1", want: allowed},
		"PathInName":          {kind: "Namespace", name: "../pods/shop", err: forbidden, want: allowed},
		"NoName":              {kind: "Namespace", err: forbidden, want: allowed},
		"ForbiddenKind":       {kind: "ConfigMap", namespace: "mine", name: "shop", err: forbidden, want: anonymous},
		"ForbiddenDiscovery":  {group: "example.org", kind: "App", name: "shop", want: unread},
		"UnknownKind":         {kind: "Wheel", name: "shop", want: unread},
		"ResourceIsNotServed": {kind: "ConfigMap", namespace: "mine", name: "shop", uid: "1", err: notServed, want: unread},
		"ReadFails":           {kind: "ConfigMap", namespace: "mine", name: "shop", uid: "1", err: errors.New("timeout"), want: unread},
	} {
		t.Run(name, func(t *testing.T) {
			scheme := fake.NewTestScheme()
			if err := metav1.AddMetaToScheme(scheme); err != nil {
				t.Fatal(err)
			}
			objects := fake.NewSimpleMetadataClient(scheme, &metav1.PartialObjectMetadata{
				APIVersion: "v1", Kind: "ConfigMap", Namespace: "mine", Name: "shop", UID: "1",
			})
			objects.PrependReactor("get", "*", func(clienttesting.Action) (bool, runtime.Object, error) { return tc.err != nil, nil, tc.err })
			next := func(_ context.Context, req admission.Request, _ *metav1.PartialObjectMetadata) admission.Response {
				return admission.Denied("checked for " + req.UserInfo.Username)
			}
			req := request(admissionv1.Delete, fmt.Sprintf(`{"metadata":{"namespace":%q,"name":%q,"uid":%q}}`, tc.namespace, tc.name, tc.uid), "")
			req.Kind = metav1.GroupVersionKind{Group: tc.group, Version: "v1", Kind: tc.kind}
			req.Resource = metav1.GroupVersionResource{Version: "v1", Resource: "configmaps"}
			req.UserInfo.Username = "admin"
			got := storedObjects{discovery: coreKinds{}, client: objects}.require(next, func(string, map[string]string) string { return "Confirm it." })(t.Context(), req)
			if got.Allowed != (tc.want == allowed) || !strings.HasSuffix(got.Result.Message, tc.want) {
				t.Errorf("allowed is %t with %q, want %q", got.Allowed, got.Result.Message, tc.want)
			}
		})
	}
}
