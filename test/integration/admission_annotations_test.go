// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"strings"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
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
	composition := &v1.Composition{Name: env.AddComposition(kind, "render", framework.Step("render", nil))}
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

func TestAnnotationWithoutAnEffectGetsAWarning(t *testing.T) {
	env := scenario.Declared{Env: framework.Parallel(t)}
	xrd := "xrd/" + framework.XRD(framework.AppKind.Kind, v1.ScopeNamespaced, framework.OpenSchema).Name
	annotate := func(annotation string) []string {
		return []string{"annotate", "--dry-run=server", "--overwrite", xrd, annotation}
	}
	for annotation, want := range map[string]string{
		"crosswatch.io/cascade-deletion=TRUE": `write "true"`,
		"crosswatch.io/helth-messages=true":   "write crosswatch.io/health-messages",
		"crosswatch.io/function-cache=off":    "belongs on the Function",
	} {
		env.Eventually("a warning", env.Prints(want, annotate(annotation)...))
	}
	if output := env.Output(annotate("crosswatch.io/cascade-deletion=true")...); strings.Contains(output, "Warning") {
		t.Errorf("got %q, want no warning", output)
	}
}

func TestDenialNamesAConfirmationWithAnotherValue(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	crd := &extv1.CustomResourceDefinition{}
	xrd, _ := defineOwnXRD(env, "Ledger")
	crd.Name = xrd.Name
	env.MergePatch(crd, `{"metadata":{"annotations":{"crosswatch.io/allow-deletion":"yes"}}}`)
	if got := env.WaitDeletionDenied(crd); !strings.HasSuffix(got, `"yes"`) {
		t.Errorf("got the denial %q, want one that names the value", got)
	}
}
