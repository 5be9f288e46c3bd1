// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
)

// waitExactOwners waits until the object has exactly these owners. The garbage collector removes the
// reference to a deleted owner only from an object that it keeps.
func waitExactOwners(p *pkgtest.Publisher, object client.Object, owners ...client.Object) {
	p.T.Helper()
	p.Eventually("the owners of "+object.GetName(), func() (bool, string) {
		refs := p.Get(object).GetOwnerReferences()
		return len(refs) == len(owners) && !slices.ContainsFunc(owners, func(owner client.Object) bool {
			return !slices.ContainsFunc(refs, func(ref metav1.OwnerReference) bool { return ref.UID == owner.GetUID() })
		}), fmt.Sprint(refs)
	})
}

func TestRecreatedPackageKeepsKindOfPrunedRevision(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.Parallel(t))
	pkg := p.Install(pkgv1.Providers, "provider:v1", p.CRD("Legacy"))
	one := pkgtest.WaitEstablished(p.Env, pkg)
	resource := p.CreateResource("Legacy")
	pkgtest.SetImage(p.Env, pkg, p.Push(pkgv1.Providers, "provider:v2"))
	pkgtest.WaitEstablished(p.Env, pkg)
	p.Eventually("the kind to be released", func() (bool, string) { return metav1.GetControllerOf(p.Get(p.MRD("Legacy"))) == nil, "" })
	p.Annotate(one, v1.AnnotationPaused, "true") // so that it is pruned before it is next reconciled
	p.WaitCondition(one, "Synced", "False", "ReconcilePaused")
	p.Must(p.Client.Delete(t.Context(), pkg, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	p.WaitDeleted(pkg)
	waitExactOwners(p, p.MRD("Legacy"), one)

	recreated := p.Install(pkgv1.Providers, "provider:v3")
	p.Eventually("the revision to be pruned", func() (bool, string) { return p.Get(one).GetDeletionTimestamp() != nil, "" })
	p.Annotate(one, v1.AnnotationPaused, "false")
	waitExactOwners(p, p.MRD("Legacy"), recreated)
	p.ExpectSameUID(resource)
}

func TestMRDAdoptsCRDOfPreviousRevision(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.Parallel(t))
	pkg := p.Install(pkgv1.Providers, "provider:v1")
	old := pkgtest.WaitEstablished(p.Env, pkg)
	// Crossplane v1 established CRDs without MRDs.
	crd := p.CRD("Bucket")
	crd.Spec.Names.Categories = []string{"obsolete"}
	crd.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(old, pkgv1.GroupVersion.WithKind(pkgv1.KindProviderRevision))}
	p.Must(p.Client.Create(t.Context(), crd, client.FieldOwner("crossplane")))
	resource := p.CreateResource("Bucket")

	pkgtest.SetImage(p.Env, pkg, p.Push(pkgv1.Providers, "provider:v2", p.CRD("Bucket")))
	current := pkgtest.WaitEstablished(p.Env, pkg)
	p.WaitControlledBy(current, crd)
	p.Expect(crd, "spec.names.categories", nil)
	p.Delete(old)
	waitExactOwners(p, crd, current, p.Get(p.MRD("Bucket")))
	p.ExpectSameUID(crd, resource)
}
