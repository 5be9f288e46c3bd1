// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package packages

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// largeProvider is a safe-start provider. Every second CRD has a conversion webhook.
type largeProvider struct {
	*pkgtest.Publisher
	crds []*extv1.CustomResourceDefinition
	pkg  pkgv1.Package
}

func newLargeProvider(env *framework.Env, size int) *largeProvider {
	p := &largeProvider{Publisher: pkgtest.NewPublisher(env)}
	for i := range size {
		crd := p.CRD(fmt.Sprint("Kind", i))
		crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Description = "<a & b> é"
		if i%2 == 1 {
			crd.Spec.Conversion = &extv1.CustomResourceConversion{
				Strategy: extv1.WebhookConverter, Webhook: &extv1.WebhookConversion{ConversionReviewVersions: []string{"v1"}},
			}
		}
		p.crds = append(p.crds, crd)
	}
	return p
}

// release publishes the current CRDs, and installs or upgrades the provider.
func (p *largeProvider) release(tag string, edits ...func(pkgv1.Package)) {
	meta := registry.Meta(pkgv1.KindProvider, map[string]any{"capabilities": []string{"safe-start"}})
	meta["metadata"] = map[string]any{"name": tag}
	objects := []any{meta}
	for _, crd := range p.crds {
		objects = append(objects, crd)
	}
	image := p.Registry.MustPush(p.T, "acme/large:"+tag, registry.Package(objects...))
	if p.pkg == nil {
		p.pkg = pkgtest.Install(p.Env, pkgv1.Providers, p.Namespace, image, edits...)
	} else {
		pkgtest.SetImage(p.Env, p.pkg, image)
	}
}

// waitInstalled waits until the current revision controls every MRD and CRD, and returns it.
func (p *largeProvider) waitInstalled() pkgv1.Revision {
	p.T.Helper()
	revision := pkgtest.WaitHealthy(p.Env, p.pkg)
	for _, crd := range p.crds {
		pkgtest.WaitMRDEstablished(p.Env, crd.Name)
		p.WaitControlledBy(revision, pkgtest.MRD(crd.Name), crd.DeepCopy())
	}
	return revision
}

// startPod creates a pod of the revision's Deployment, which remains until the test deletes it.
func (p *largeProvider) startPod(revision pkgv1.Revision) (*appsv1.Deployment, *corev1.Pod) {
	deployment := pkgtest.RuntimeObject(&appsv1.Deployment{}, revision.GetName())
	p.Must(p.Client.Get(p.T.Context(), client.ObjectKeyFromObject(deployment), deployment))
	pod := pkgtest.RuntimeObject(&corev1.Pod{ObjectMeta: deployment.Spec.Template.ObjectMeta, Spec: deployment.Spec.Template.Spec}, revision.GetName())
	p.Create(pod)
	return deployment, pod
}

func TestUpgradeStartsProviderBeforeItWritesUnchangedMRDs(t *testing.T) {
	label.Mark(t, label.Safety)
	p := newLargeProvider(framework.New(t), 5)
	changed, edited, editedCRD, unchanged := p.crds[0], p.crds[1], p.crds[2], p.crds[3:]
	var blocked sync.Map // MRD names
	startOperator(p.Env, interceptWrites(func(next http.RoundTripper, req *http.Request) (*http.Response, error) {
		if _, ok := blocked.Load(path.Base(req.URL.Path)); ok {
			return nil, fmt.Errorf("the test blocks %s", req.Method)
		}
		return next.RoundTrip(req)
	}))
	p.release("v1")
	old := p.waitInstalled()
	resource := p.CreateResource("Kind0")
	deployment, pod := p.startPod(old)

	addDescription := client.RawPatch(types.JSONPatchType, []byte(`[{"op":"add","path":"/spec/versions/0/schema/openAPIV3Schema/title","value":"edited"}]`))
	p.Must(p.Client.Patch(t.Context(), pkgtest.MRD(edited.Name), addDescription))
	p.Must(p.Client.Patch(t.Context(), editedCRD.DeepCopy(), addDescription))
	for _, crd := range unchanged {
		blocked.Store(crd.Name, nil)
	}
	changed.Spec.Versions[0].Schema.OpenAPIV3Schema.Description = "" // A comparison of subsets would miss this.
	p.release("v2")
	current := pkgtest.WaitEstablished(p.Env, p.pkg)

	t.Log("The new version waits for the pod of the old one.")
	p.WaitDeleted(deployment)
	p.WaitConditionMessage(current, "RuntimeHealthy", "have stopped")
	if got := p.Get(pkgtest.RuntimeObject(&appsv1.Deployment{}, current.GetName())); got.GetUID() != "" {
		t.Errorf("Deployment %s exists beside a pod of the previous revision", got.GetName())
	}
	p.Delete(pod)

	t.Log("It then starts with the package's schemas, although no unchanged MRD can be written.")
	p.Eventually("the provider to run", func() (bool, string) {
		pkgtest.MarkDeploymentsAvailable(p.Env, current)
		return p.Condition(current, "RuntimeHealthy")["status"] == "True", fmt.Sprint(p.Condition(current, "RuntimeHealthy"))
	})
	for _, want := range []*extv1.CustomResourceDefinition{changed, edited, editedCRD} {
		p.Eventually("the schema of "+want.Name, func() (bool, string) {
			got := &extv1.CustomResourceDefinition{}
			p.Must(p.Client.Get(t.Context(), client.ObjectKeyFromObject(want), got))
			schema := got.Spec.Versions[0].Schema.OpenAPIV3Schema
			return metav1.IsControlledBy(got, current) && schema.Title == "" && schema.Description == want.Spec.Versions[0].Schema.OpenAPIV3Schema.Description, fmt.Sprint(got)
		})
	}
	p.WaitConditionMessage(p.pkg, "Healthy", "has not taken control")
	pkgtest.WaitEvent(p.Env, current, "Warning", "SyncPackage", "the test blocks PATCH")

	blocked.Clear()
	p.waitInstalled()
	p.ExpectSameUID(resource)
	for _, crd := range unchanged {
		owners := map[types.UID]bool{}
		for _, owner := range p.Get(pkgtest.MRD(crd.Name)).GetOwnerReferences() {
			owners[owner.UID] = *owner.Controller
		}
		if want := map[types.UID]bool{old.GetUID(): false, current.GetUID(): true, p.pkg.GetUID(): false}; !maps.Equal(owners, want) {
			t.Errorf("MRD %s has the owners %v, want %v", crd.Name, owners, want)
		}
		// After a rollback, Crossplane applies the next revision as the controller. That is invalid
		// unless its field manager owns the current controller reference.
		next := p.Get(crd)
		next.SetManagedFields(nil)
		next.SetResourceVersion("")
		next.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: "pkg.crossplane.io/v1", Kind: pkgv1.KindProviderRevision, Name: "next", UID: "next", Controller: new(true)}})
		p.Must(p.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(next),
			client.FieldOwner("apiextensions.crossplane.io/managed"), client.ForceOwnership, client.DryRunAll))
	}
}

// The ServiceAccount can have annotations from other tools, such as those that grant cloud credentials.
func TestNamedServiceAccountSurvivesPruningWhileThePreviousPodRuns(t *testing.T) {
	label.Mark(t, label.Safety)
	p := newLargeProvider(framework.New(t), 1)
	startOperator(p.Env)
	_, useConfig := pkgtest.CreateRuntimeConfig(p.Env)
	p.release("v1", useConfig)
	first := p.waitInstalled()
	account := p.Get(pkgtest.RuntimeObject(&corev1.ServiceAccount{}, p.Namespace))
	_, pod := p.startPod(first)

	p.release("v2")
	pkgtest.WaitOnlyOwner(p.Env, account, pkgtest.WaitEstablished(p.Env, p.pkg))
	p.release("v3")
	p.WaitDeleted(first)
	p.WaitConditionMessage(pkgtest.WaitEstablished(p.Env, p.pkg), "RuntimeHealthy", "have stopped", "-n crossplane-system -l pkg.crossplane.io/revision="+first.GetName())
	p.Delete(pod)
	pkgtest.WaitOnlyOwner(p.Env, account, p.waitInstalled())
	p.ExpectSameUID(account)
}

// The write of a reverted revision lands after its successor has found the MRD unchanged.
func TestRevertRepairsMRDThatItSkipped(t *testing.T) {
	label.Mark(t, label.Safety)
	p := newLargeProvider(framework.New(t), 1)
	mrd, schema := pkgtest.MRD(p.crds[0].Name), p.crds[0].Spec.Versions[0].Schema.OpenAPIV3Schema
	proceed, landed := make(chan struct{}), make(chan struct{})
	var delayed atomic.Bool
	startOperator(p.Env, interceptWrites(func(next http.RoundTripper, req *http.Request) (*http.Response, error) {
		wait := func(c chan struct{}) {
			select {
			case <-c:
			case <-req.Context().Done():
			}
		}
		switch {
		case !strings.HasSuffix(req.URL.Path, "managedresourcedefinitions/"+mrd.Name) || req.URL.Query().Has("dryRun"):
		case req.Method == http.MethodPut && !delayed.Swap(true):
			defer close(landed)
			wait(proceed)
		case delayed.Load():
			wait(landed)
		}
		return next.RoundTrip(req)
	}))
	p.release("v1")
	p.waitInstalled()
	schema.Title = "added"
	p.release("v2")
	p.Eventually("the second revision to write the MRD", func() (bool, string) { return delayed.Load(), "no write" })
	schema.Title = ""
	p.release("v3")
	pkgtest.WaitEstablished(p.Env, p.pkg)
	close(proceed)
	p.Eventually("the MRD to be written twice", p.HasField(mrd, 3, "metadata", "generation"))
	p.waitInstalled()
	p.Eventually("the CRD to lose the title", func() (bool, string) {
		versions := fmt.Sprint(p.Field(p.crds[0], "spec", "versions"))
		return !strings.Contains(versions, "added"), versions
	})
}

func TestPrunedRevisionLeavesCRDThatNoMRDHasAdopted(t *testing.T) {
	label.Mark(t, label.Safety)
	p := newLargeProvider(framework.New(t), 1)
	crd := p.crds[0]
	var blocked atomic.Bool
	startOperator(p.Env, interceptWrites(func(next http.RoundTripper, req *http.Request) (*http.Response, error) {
		if blocked.Load() && path.Base(req.URL.Path) == crd.Name && req.Header.Get("Content-Type") == string(types.ApplyPatchType) {
			return nil, errors.New("the test blocks the apply")
		}
		return next.RoundTrip(req)
	}))
	p.release("v1")
	first := p.waitInstalled()
	resource := p.CreateResource("Kind0")
	blocked.Store(true)
	p.Must(p.DeleteConfirmed(p.MRD("Kind0")))
	p.release("v2")
	p.WaitControlledBy(pkgtest.WaitEstablished(p.Env, p.pkg), p.MRD("Kind0"))
	p.Must(p.DeleteConfirmed(first))
	p.WaitDeleted(first)
	p.Eventually("the garbage collector to leave the CRD to the Provider", func() (bool, string) {
		owners := p.Get(crd).GetOwnerReferences()
		return len(owners) == 1 && owners[0].UID == p.pkg.GetUID(), fmt.Sprint(owners)
	})
	blocked.Store(false)
	p.waitInstalled()
	p.ExpectSameUID(resource)
}
