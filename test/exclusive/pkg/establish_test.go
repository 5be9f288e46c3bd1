// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package pkg_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// waitOwners waits until the object has exactly these owners. The garbage collector removes the
// reference to a deleted owner only from an object that it keeps.
func (p *publisher) waitOwners(object client.Object, owners ...client.Object) {
	p.T.Helper()
	p.Eventually("the owners of "+object.GetName(), func() (bool, string) {
		refs := p.Get(object).GetOwnerReferences()
		return len(refs) == len(owners) && !slices.ContainsFunc(owners, func(owner client.Object) bool {
			return !slices.ContainsFunc(refs, func(ref metav1.OwnerReference) bool { return ref.UID == owner.GetUID() })
		}), fmt.Sprint(refs)
	})
}

func TestRecreatedPackageKeepsKindOfPrunedRevision(t *testing.T) {
	p := newPublisher(parallelEnv(t))
	pkg := p.install(pkgv1.Providers, "provider:v1", p.crd("Legacy"))
	one := waitEstablished(p.Env, pkg)
	resource := p.createResource("Legacy")
	setImage(p.Env, pkg, p.push(pkgv1.Providers, "provider:v2"))
	waitEstablished(p.Env, pkg)
	p.Eventually("the kind to be released", func() (bool, string) { return metav1.GetControllerOf(p.Get(p.mrd("Legacy"))) == nil, "" })
	p.annotate(one, v1.AnnotationPaused, "true") // so that it is pruned before it is next reconciled
	p.WaitCondition(one, "Synced", "False", "ReconcilePaused")
	p.Must(p.Client.Delete(t.Context(), pkg, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	p.waitDeleted(pkg)
	p.waitOwners(p.mrd("Legacy"), one)

	recreated := p.install(pkgv1.Providers, "provider:v3")
	p.Eventually("the revision to be pruned", func() (bool, string) { return p.Get(one).GetDeletionTimestamp() != nil, "" })
	p.annotate(one, v1.AnnotationPaused, "false")
	p.waitOwners(p.mrd("Legacy"), recreated)
	p.expectSameUID(resource)
}

func TestMRDAdoptsCRDOfPreviousRevision(t *testing.T) {
	p := newPublisher(parallelEnv(t))
	pkg := p.install(pkgv1.Providers, "provider:v1")
	old := waitEstablished(p.Env, pkg)
	// Crossplane v1 established CRDs without MRDs.
	crd := p.crd("Bucket")
	crd.Spec.Names.Categories = []string{"obsolete"}
	crd.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(old, pkgv1.GroupVersion.WithKind(pkgv1.KindProviderRevision))}
	p.Must(p.Client.Create(t.Context(), crd, client.FieldOwner("crossplane")))
	resource := p.createResource("Bucket")

	setImage(p.Env, pkg, p.push(pkgv1.Providers, "provider:v2", p.crd("Bucket")))
	current := waitEstablished(p.Env, pkg)
	p.waitControlledBy(current, crd)
	p.expect(crd, "spec.names.categories", nil)
	p.Delete(old)
	p.waitOwners(crd, current, p.Get(p.mrd("Bucket")))
	p.expectSameUID(crd, resource)
}

func TestNewDefinitionIsReadOnlyAfterLostRace(t *testing.T) {
	p := newPublisher(serialEnv(t))
	// These kinds stay CRDs, which no other controller reads.
	plain, raced := p.crd("ProviderConfig"), p.crd("ProviderConfigUsage")
	createFirst := sync.OnceValue(func() error { return p.Client.Create(t.Context(), raced.DeepCopy()) })
	var dryRuns atomic.Int64
	startOperator(p.Env, interceptWrites(func(next http.RoundTripper, req *http.Request) (*http.Response, error) {
		if req.URL.Query().Has("dryRun") && strings.Contains(req.URL.Path, "/customresourcedefinitions") {
			dryRuns.Add(1)
			if err := createFirst(); err != nil {
				return nil, err
			}
		}
		return next.RoundTrip(req)
	}))
	p.waitControlledBy(waitEstablished(p.Env, p.install(pkgv1.Providers, "provider:v1", plain, raced)), plain, raced)
	requests, _ := p.Requests("customresourcedefinitions")
	wasRead := func(name string) bool {
		return slices.ContainsFunc(requests, func(e auditv1.Event) bool { return e.Verb == "get" && e.ObjectRef.Name == name })
	}
	// The raced CRD has a dry run of both its creation and its update.
	if wasRead(plain.Name) || !wasRead(raced.Name) || dryRuns.Load() < 3 {
		t.Errorf("read the new CRD: %t, read the raced CRD: %t, dry runs: %d", wasRead(plain.Name), wasRead(raced.Name), dryRuns.Load())
	}
}
