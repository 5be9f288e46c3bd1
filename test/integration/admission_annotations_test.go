// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
)

// expectAnnotationAdmission sets the annotation in a dry run. It waits for a denial, because the
// webhook fails open when it is slow.
func expectAnnotationAdmission(env *framework.Env, obj client.Object, key, value string, valid bool) {
	env.T.Helper()
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, key, value))
	annotate := func() error { return env.Client.Patch(env.T.Context(), obj, patch, client.DryRunAll) }
	if valid {
		env.Must(annotate())
		return
	}
	env.Eventually(key+"="+value+" to be denied", func() (bool, string) {
		err := annotate()
		return apierrors.IsInvalid(err), fmt.Sprint(err)
	})
}

func TestInvalidReconcileModeIsDenied(t *testing.T) {
	env := framework.Parallel(t)
	xrd := framework.XRD(framework.AppKind.Kind, v1.ScopeNamespaced, framework.OpenSchema)
	for mode, valid := range map[string]bool{v1.ReconcileModeParallel: true, "true": false} {
		expectAnnotationAdmission(env, xrd, v1.AnnotationReconcileMode, mode, valid)
	}
}

func TestInvalidCompositionAnnotationIsDenied(t *testing.T) {
	env := framework.Parallel(t)
	kind := schema.GroupVersionKind{Group: env.Namespace + ".example.org", Version: "v1", Kind: "Annotated"}
	composition := &v1.Composition{ObjectMeta: metav1.ObjectMeta{Name: env.AddComposition(kind, "render", framework.Step("render", nil))}}
	for value, valid := range map[string]bool{
		`{"a": "b", "b": "c"}`: true, `{"a": "b", "b": "a"}`: false, `{"a": "b", "a": "c"}`: false, `{"a-*": "b-*", "a-1": "c"}`: false,
	} {
		expectAnnotationAdmission(env, composition, v1.AnnotationMoved, value, valid)
	}
	for _, key := range []string{v1.AnnotationDeletionGracePeriod, pkgv1.AnnotationResponseTTL} {
		for value, valid := range map[string]bool{"5m": true, "soon": false} {
			expectAnnotationAdmission(env, composition, key, value, valid)
		}
	}
}

func TestInvalidAnnotationIsDeniedWhileTheOperatorsRequestsHang(t *testing.T) {
	env := framework.New(t)
	hang := env.Cluster.Operator.Proxy.Inject(faults.Fault{Hang: true, On: func(r faults.Request) bool { return r.Resource == "customresourcedefinitions" }})
	t.Cleanup(hang.Heal)
	xrd := framework.XRD(framework.AppKind.Kind, v1.ScopeNamespaced, framework.OpenSchema)
	expectAnnotationAdmission(env, xrd, v1.AnnotationReconcileMode, "true", false)
}
