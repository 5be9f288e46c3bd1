// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// activeMRD returns an active MRD for the CRD, without creating it.
func activeMRD(env *framework.Env, crd *extv1.CustomResourceDefinition) *extv1alpha1.ManagedResourceDefinition {
	mrd := pkgtest.MRD(crd.Name)
	spec, err := json.Marshal(crd.Spec)
	env.Must(err)
	env.Must(json.Unmarshal(spec, &mrd.Spec))
	mrd.Spec.State = extv1alpha1.StateActive
	return mrd
}

func TestActiveMRDMaintainsItsCRD(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	want := pkgtest.DetailedCRD(env)
	mrd := activeMRD(env, want)
	mrd.Labels = map[string]string{"team": "a"}
	// Kubernetes 1.30 lacks selectable fields, and drops them.
	accepted := want.DeepCopy()
	env.Must(env.Client.Create(t.Context(), accepted, client.DryRunAll))
	want.Spec.Versions[0].SelectableFields = accepted.Spec.Versions[0].SelectableFields
	env.Create(mrd)
	pkgtest.WaitMRDEstablished(env, mrd.Name)
	slices.Reverse(want.Spec.Versions)
	crd := &extv1.CustomResourceDefinition{}
	matches := func() (bool, string) {
		err := env.Client.Get(t.Context(), client.ObjectKeyFromObject(want), crd)
		diff := cmp.Diff(want.Spec, crd.Spec)
		return err == nil && diff == "" && crd.DeletionTimestamp == nil, fmt.Sprint(err, diff)
	}
	env.Eventually("the CRD", matches)
	if len(crd.Labels)+len(crd.Annotations) > 0 || len(crd.OwnerReferences) != 1 || crd.OwnerReferences[0].UID != mrd.UID {
		t.Errorf("CRD metadata = %+v, want only the MRD as an owner", crd.ObjectMeta)
	}

	framework.Update(env, crd, func(crd *extv1.CustomResourceDefinition) { crd.Spec.Versions[1].AdditionalPrinterColumns = nil })
	env.Eventually("the edit to be reverted", matches)

	framework.Update(env, mrd, func(d *extv1alpha1.ManagedResourceDefinition) {
		d.Annotations, d.Spec.Conversion = map[string]string{"crossplane.io/paused": "true"}, nil
	})
	env.WaitCondition(mrd, "Synced", "False", "ReconcilePaused")
	if ok, diff := matches(); !ok {
		t.Errorf("a paused MRD changed its CRD: %s", diff)
	}
	framework.Update(env, mrd, func(d *extv1alpha1.ManagedResourceDefinition) { d.Annotations = nil })
	want.Spec.Conversion = &extv1.CustomResourceConversion{Strategy: extv1.NoneConverter}
	env.Eventually("the webhook to be removed", matches)
	env.Must(env.DeleteConfirmed(crd))
	env.Eventually("the CRD to be created again", matches)

	framework.Update(env, mrd, func(d *extv1alpha1.ManagedResourceDefinition) { d.Spec.PreserveUnknownFields = true })
	env.WaitConditionMessage(mrd, "Established", "preserveUnknownFields")
	if synced := env.Condition(mrd, "Synced"); len(synced) > 0 {
		t.Errorf("Synced = %v after resuming, want none", synced)
	}
	inactive := mrd.DeepCopy()
	inactive.Spec.State = extv1alpha1.StateInactive
	if err := env.Client.Patch(t.Context(), inactive, client.MergeFrom(mrd)); !strings.Contains(fmt.Sprint(err), "cannot be deactivated") {
		t.Errorf("deactivating returned %v", err)
	}
}

func TestMRDAdoptsOnlyAnUncontrolledCRD(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	crd := registry.CRD(pkgtest.Group(env), "Bucket")
	mrd := activeMRD(env, crd)
	other := &extv1alpha1.ManagedResourceActivationPolicy{Name: env.Namespace}
	other.Spec.Activate = []string{"none"}
	env.Create(other)
	crd.Spec.Names.Categories = []string{"obsolete"}
	crd.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(other, extv1alpha1.GroupVersion.WithKind("ManagedResourceActivationPolicy"))}
	env.Create(crd)
	object := pkgtest.CreateInstance(env, crd, "data")

	env.Create(mrd)
	env.WaitConditionMessage(mrd, "Established", "controlled by", other.Name)
	if got := env.Get(crd); got.GetGeneration() != 1 || len(got.GetOwnerReferences()) != 1 {
		t.Errorf("the CRD of another controller was changed: %v", got)
	}
	framework.Update(env, crd, func(crd *extv1.CustomResourceDefinition) { crd.OwnerReferences = nil })
	pkgtest.WaitMRDEstablished(env, mrd.Name)
	if categories := env.Field(crd, "spec", "names", "categories"); categories != nil {
		t.Errorf("the previous field manager's categories remain: %v", categories)
	}
	if env.Get(object).GetUID() != object.GetUID() {
		t.Error("adopting the CRD deleted its object")
	}
}

func TestCRDOfMRDHasPackageMetadata(t *testing.T) {
	p := pkgtest.NewPublisher(framework.Parallel(t))
	crd := p.CRD("Bucket")
	crd.Labels, crd.Annotations = map[string]string{"own": "crd", "team": "crd"}, map[string]string{"own": "crd"}
	pkg := pkgtest.Install(p.Env, pkgv1.Providers, p.Namespace, p.Push(pkgv1.Providers, "provider:v1", crd), func(pkg pkgv1.Package) {
		pkg.CommonSpec().CommonLabels = map[string]string{"team": "common", "tier": "common"}
		pkg.CommonSpec().CommonAnnotations = map[string]string{"note": "common"}
	})
	pkgtest.WaitMRDEstablished(p.Env, crd.Name)
	p.Expect(crd, "metadata.labels", map[string]string{"own": "crd", "team": "common", "tier": "common"})
	p.Expect(crd, "metadata.annotations", map[string]string{"own": "crd", "note": "common"})

	t.Log("Drift is corrected, and the labels of others are kept.")
	p.MergePatch(p.CRD("Bucket"), `{"metadata":{"labels":{"tier":null,"added":"user"}}}`)
	p.Eventually("the label to be restored", p.HasField(crd, "common", "metadata", "labels", "tier"))

	framework.Update(p.Env, pkg, func(pkg pkgv1.Package) { pkg.CommonSpec().CommonLabels, pkg.CommonSpec().CommonAnnotations = nil, nil })
	p.Eventually("the common labels to be removed", p.HasField(crd, map[string]string{"own": "crd", "team": "crd", "added": "user"}, "metadata", "labels"))
	p.Expect(crd, "metadata.annotations", map[string]string{"own": "crd"})
}
