// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package packages

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

func TestNarrowedPolicyAffectsOnlyNewDefinitions(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.New(t)
	c := pkgtest.NewCatalog(env)
	startOperator(env)
	group := pkgtest.Group(env)
	a, b, added := registry.CRD(group, "Alpha"), registry.CRD(group, "Beta"), registry.CRD(group, "Gamma")
	meta := registry.Meta("Provider", map[string]any{"capabilities": []string{"SafeStart"}})
	c.Push("cloud:v1.0.0", meta, a, b)
	c.Push("cloud:v2.0.0", meta, a, b, added)
	provider := c.Install(pkgv1.Providers, "cloud", "cloud:v1.0.0")
	pkgtest.WaitEstablished(env, provider)
	objects := []*unstructured.Unstructured{pkgtest.CreateInstance(env, a, "data"), pkgtest.CreateInstance(env, b, "data")}

	policy := &extv1alpha1.ManagedResourceActivationPolicy{Name: "default"}
	t.Cleanup(func() { env.Delete(policy) }) // the next operator creates it again
	framework.Update(env, policy, func(p *extv1alpha1.ManagedResourceActivationPolicy) {
		p.Spec.Activate = []string{"[", "[a-z]lph?s." + env.Namespace + "*"}
	})
	pkgtest.SetImage(env, provider, c.Ref("cloud:v2.0.0"))
	revision := pkgtest.WaitEstablished(env, provider)
	env.WaitCondition(pkgtest.MRD(added.Name), "Established", "False", "InactiveManagedResource")
	env.Eventually("the policy's status", env.HasField(policy, []string{a.Name}, "status", "activated"))
	env.WaitCondition(policy, "Healthy", "True", "Running")
	for i, crd := range []*extv1.CustomResourceDefinition{a, b} {
		env.Eventually("the new revision to control the CRD", func() (bool, string) {
			got := env.Get(crd)
			return metav1.IsControlledBy(got, revision), fmt.Sprint(got.GetOwnerReferences())
		})
		if env.Field(pkgtest.MRD(crd.Name), "spec", "state") != "Active" || env.Get(objects[i]).GetUID() != objects[i].GetUID() {
			t.Errorf("%s was deactivated or lost its object", crd.Name)
		}
	}

	second := &extv1alpha1.ManagedResourceActivationPolicy{Name: env.Namespace, Annotations: map[string]string{"crossplane.io/paused": "true"}}
	second.Spec.Activate = []string{"*." + group}
	env.Create(second)
	env.WaitCondition(second, "Synced", "False", "ReconcilePaused")
	if env.Field(pkgtest.MRD(added.Name), "spec", "state") != "Inactive" || env.Get(added).GetUID() != "" {
		t.Error("a definition was activated without a matching, unpaused policy")
	}
	framework.Update(env, second, func(p *extv1alpha1.ManagedResourceActivationPolicy) { p.Annotations = nil })
	pkgtest.WaitMRDEstablished(env, added.Name)
	env.Eventually("the policy's status", env.HasField(second, []string{a.Name, b.Name, added.Name}, "status", "activated"))
}

func TestXRNamesTheInactiveMRDOfItsResource(t *testing.T) {
	env := framework.New(t)
	c := pkgtest.NewCatalog(env)
	startOperator(env)
	policy := &extv1alpha1.ManagedResourceActivationPolicy{Name: "default"}
	env.WaitUID(policy)
	t.Cleanup(func() { env.Delete(policy) }) // the next operator creates it again
	framework.Update(env, policy, func(p *extv1alpha1.ManagedResourceActivationPolicy) { p.Spec.Activate = []string{"none.example.org"} })
	crd := registry.CRD(pkgtest.Group(env), "Dormant")
	c.Push("cloud:v1.0.0", registry.Meta("Provider", map[string]any{"capabilities": []string{"SafeStart"}}), crd)
	pkgtest.WaitEstablished(env, c.Install(pkgv1.Providers, "cloud", "cloud:v1.0.0"))

	env.ServeFunction("spec", framework.FromSpecFunction)
	kind := env.DefineKind("Early")
	env.CreateComposition(kind, framework.Step("spec", nil))
	xr := env.CreateXR(kind, "early", env.ParseYAML("resources: {a: {apiVersion: %s/v1, kind: Dormant}}", crd.Spec.Group))
	env.WaitSyncError(xr, crd.Name, "is inactive", "ManagedResourceActivationPolicy")
}

func TestProviderIsProtectedWhileItHasResources(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.New(t)
	c := pkgtest.NewCatalog(env)
	protect := func(o *app.Options, _ *rest.Config) { o.Packages.ProviderDeletionProtection = true }
	operator := startOperator(env, protect)
	// The name is too long for a label value.
	crd := registry.CRD(pkgtest.Group(env), "BucketServerSideEncryptionConfigurationRule")
	detailed := pkgtest.DetailedCRD(env)
	detailed.Spec.Conversion = nil
	if env.IsOlderThan("1.31") {
		detailed.Spec.Versions[0].SelectableFields = nil // The API server drops them, so each operator would apply them once.
	}
	// The first list can precede the provider's roles.
	env.ExpectForbidden(crd.Spec.Names.Plural)
	env.ExpectForbidden(detailed.Spec.Names.Plural)
	c.Push("cloud:v1.0.0", registry.Meta("Provider", nil), crd, detailed)
	provider := c.Install(pkgv1.Providers, "cloud", "cloud:v1.0.0")
	pkgtest.WaitEstablished(env, provider)
	first, second := pkgtest.CreateInstance(env, crd, "first"), pkgtest.CreateInstance(env, crd, "second")

	usage := &protectionv1beta1.ClusterUsage{}
	usage.Name = "provider-protection-" + fmt.Sprintf("%x", sha256.Sum256([]byte(crd.Name)))[:52]
	inUse := func(want any) framework.Check {
		return env.HasField(provider, want, "metadata", "labels", "crossplane.io/in-use")
	}
	env.Eventually("the ClusterUsage", env.HasField(usage, provider.GetName(), "spec", "of", "resourceRef", "name"))
	env.Eventually("the Provider to be in use", inUse("true"))
	env.WaitConditionMessage(usage, "Ready", "admission webhooks are disabled")
	waitEarlierTestsCleanedUp(pkgtest.NewPublisher(env))
	waitSummaries(env, crd.Name, detailed.Name)

	// Neither a restart nor the deletion of one of two objects causes a write.
	writes := func() (all []string) {
		for _, resource := range []string{"clusterusages", "customresourcedefinitions", "managedresourcedefinitions", "managedresourceactivationpolicies", "locks"} {
			requests, _ := env.Requests(resource)
			for _, r := range requests {
				if !slices.Contains([]string{"get", "list", "watch"}, r.Verb) {
					all = append(all, r.Verb+" "+r.RequestURI)
				}
			}
		}
		return all
	}
	env.Settle()
	operator.Stop()
	var err error
	env.AuditLog, err = env.AuditLog.FromNow()
	env.Must(err)
	reconciles := func() float64 {
		return framework.Metric(t, "controller_runtime_reconcile_total", map[string]string{"controller": "managed-protection"})
	}
	stopped := reconciles()
	startOperator(env, protect)
	env.Eventually("the controller to start", func() (bool, string) { return reconciles() > stopped, "no reconcile" })
	env.Delete(first)
	env.Settle()
	if all := writes(); len(all) > 0 {
		t.Errorf("the operator made the writes %q, want none", all)
	}

	env.Delete(second)
	env.Eventually("the ClusterUsage to be deleted", env.HasField(usage, nil, "metadata", "uid"))
	env.Eventually("the Provider to be released", inUse(nil))
}

func TestDeletedMRDKeepsResourcesAndProtection(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.New(t)
	c := pkgtest.NewCatalog(env)
	startOperator(env, func(o *app.Options, _ *rest.Config) { o.Packages.ProviderDeletionProtection = true })
	crd := registry.CRD(pkgtest.Group(env), "Volume")
	env.ExpectForbidden(crd.Spec.Names.Plural) // The first list can precede the provider's roles.
	c.Push("cloud:v1.0.0", registry.Meta("Provider", nil), crd)
	provider := c.Install(pkgv1.Providers, "cloud", "cloud:v1.0.0")
	pkgtest.WaitHealthy(env, provider)
	volume := pkgtest.CreateInstance(env, crd, "first")
	inUse := func(want any) framework.Check {
		return env.HasField(provider, want, "metadata", "labels", "crossplane.io/in-use")
	}
	env.Eventually("the Provider to be in use", inUse("true"))
	usage := &protectionv1beta1.ClusterUsage{}
	usage.Name = "provider-protection-" + fmt.Sprintf("%x", sha256.Sum256([]byte(crd.Name)))[:52]
	usageUID := env.Get(usage).GetUID()

	mrd := pkgtest.MRD(crd.Name)
	env.Must(env.Client.Delete(t.Context(), mrd, client.PropagationPolicy(metav1.DeletePropagationForeground)))
	env.Eventually("the MRD to be deleted", env.HasField(mrd, nil, "metadata", "uid"))
	env.Consistently("the resource and its ClusterUsage", 2*time.Second, func() (bool, string) {
		got := env.Get(usage)
		return got.GetUID() == usageUID && got.GetDeletionTimestamp() == nil && env.Get(volume).GetUID() == volume.GetUID(), fmt.Sprint(got)
	})

	// The protection still follows the objects.
	env.Delete(volume)
	env.Eventually("the Provider to be released", inUse(nil))
	volume = pkgtest.CreateInstance(env, crd, "second")
	env.Eventually("the Provider to be in use again", inUse("true"))
	env.Delete(volume)
	env.Eventually("the Provider to be released again", inUse(nil))
}
