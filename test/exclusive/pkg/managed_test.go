// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package pkg_test

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

type (
	managedDefinition = extv1alpha1.ManagedResourceDefinition
	activationPolicy  = extv1alpha1.ManagedResourceActivationPolicy
)

func mrdNamed(name string) *managedDefinition {
	return &managedDefinition{ObjectMeta: metav1.ObjectMeta{Name: name}}
}

// activeMRD returns an active MRD for the CRD, without creating it.
func activeMRD(env *framework.Env, crd *extv1.CustomResourceDefinition) *managedDefinition {
	mrd := mrdNamed(crd.Name)
	spec, err := json.Marshal(crd.Spec)
	env.Must(err)
	env.Must(json.Unmarshal(spec, &mrd.Spec))
	mrd.Spec.State = extv1alpha1.StateActive
	return mrd
}

func waitMRDEstablished(env *framework.Env, name string) {
	env.T.Helper()
	env.WaitCondition(mrdNamed(name), "Established", "True", "EstablishedManagedResource")
}

// createInstance creates an object of the CRD's kind as soon as it is served.
func createInstance(env *framework.Env, crd *extv1.CustomResourceDefinition, name string) *unstructured.Unstructured {
	env.T.Helper()
	object := env.Object(schema.GroupVersionKind{Group: crd.Spec.Group, Version: "v1", Kind: crd.Spec.Names.Kind}, name)
	object.SetNamespace("")
	env.Eventually("the kind to be served", framework.Succeeds(func() error { return env.Client.Create(env.T.Context(), object) }))
	return object
}

// detailedCRD returns a CRD that uses every field of an MRD, with its versions out of order.
func detailedCRD(env *framework.Env) *extv1.CustomResourceDefinition {
	crd := registry.CRD(env.Namespace+".example.org", "Detail")
	crd.Spec.Versions = nil
	env.Must(yaml.UnmarshalStrict([]byte(`
conversion:
  strategy: Webhook
  webhook: {conversionReviewVersions: [v1], clientConfig: {url: "https://127.0.0.1:1/convert"}}
versions:
- name: v2
  served: true
  storage: true
  subresources: {status: {}}
  selectableFields: [{jsonPath: .size}]
  additionalPrinterColumns: [{name: SIZE, type: integer, jsonPath: .size}]
  schema:
    openAPIV3Schema:
      type: object
      properties:
        size: {type: integer, default: 1000000, maximum: 9007199254740993, enum: [1, 1000000]}
        tags: {type: object, additionalProperties: {type: string}, default: {z: "<&>", a: "é"}}
- name: v1
  deprecated: true
  deprecationWarning: use v2
  schema: {openAPIV3Schema: {type: object}}
`), &crd.Spec))
	return crd
}

func TestActiveMRDMaintainsItsCRD(t *testing.T) {
	env := parallelEnv(t)
	want := detailedCRD(env)
	mrd := activeMRD(env, want)
	mrd.Labels = map[string]string{"team": "a"}
	env.Create(mrd)
	waitMRDEstablished(env, mrd.Name)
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

	framework.Update(env, mrd, func(d *managedDefinition) {
		d.Annotations, d.Spec.Conversion = map[string]string{"crossplane.io/paused": "true"}, nil
	})
	env.WaitCondition(mrd, "Synced", "False", "ReconcilePaused")
	if ok, diff := matches(); !ok {
		t.Errorf("a paused MRD changed its CRD: %s", diff)
	}
	framework.Update(env, mrd, func(d *managedDefinition) { d.Annotations = nil })
	want.Spec.Conversion = &extv1.CustomResourceConversion{Strategy: extv1.NoneConverter}
	env.Eventually("the webhook to be removed", matches)
	env.Must(env.Client.Delete(t.Context(), crd))
	env.Eventually("the CRD to be created again", matches)

	framework.Update(env, mrd, func(d *managedDefinition) { d.Spec.PreserveUnknownFields = true })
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
	env := parallelEnv(t)
	crd := registry.CRD(env.Namespace+".example.org", "Bucket")
	mrd := activeMRD(env, crd)
	other := &activationPolicy{ObjectMeta: metav1.ObjectMeta{Name: env.Namespace}}
	other.Spec.Activate = []string{"none"}
	env.Create(other)
	crd.Spec.Names.Categories = []string{"obsolete"}
	crd.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(other, extv1alpha1.GroupVersion.WithKind("ManagedResourceActivationPolicy"))}
	env.Create(crd)
	object := createInstance(env, crd, "data")

	env.Create(mrd)
	env.WaitConditionMessage(mrd, "Established", "controlled by", other.Name)
	if got := env.Get(crd); got.GetGeneration() != 1 || len(got.GetOwnerReferences()) != 1 {
		t.Errorf("the CRD of another controller was changed: %v", got)
	}
	framework.Update(env, crd, func(crd *extv1.CustomResourceDefinition) { crd.OwnerReferences = nil })
	waitMRDEstablished(env, mrd.Name)
	if categories := env.Field(crd, "spec", "names", "categories"); categories != nil {
		t.Errorf("the previous field manager's categories remain: %v", categories)
	}
	if env.Get(object).GetUID() != object.GetUID() {
		t.Error("adopting the CRD deleted its object")
	}
}

func TestNarrowedPolicyAffectsOnlyNewDefinitions(t *testing.T) {
	env := serialEnv(t)
	c := newCatalog(env)
	startOperator(env)
	group := env.Namespace + ".example.org"
	a, b, added := registry.CRD(group, "Alpha"), registry.CRD(group, "Beta"), registry.CRD(group, "Gamma")
	meta := registry.Meta("Provider", map[string]any{"capabilities": []string{"SafeStart"}})
	c.push("cloud:v1.0.0", meta, a, b)
	c.push("cloud:v2.0.0", meta, a, b, added)
	provider := c.install(pkgv1.Providers, "cloud", "cloud:v1.0.0")
	waitEstablished(env, provider)
	objects := []*unstructured.Unstructured{createInstance(env, a, "data"), createInstance(env, b, "data")}

	policy := &activationPolicy{ObjectMeta: metav1.ObjectMeta{Name: "default"}}
	t.Cleanup(func() { env.Delete(policy) }) // the next operator creates it again
	framework.Update(env, policy, func(p *activationPolicy) { p.Spec.Activate = []string{"[", "[a-z]lph?s." + env.Namespace + "*"} })
	setImage(env, provider, c.ref("cloud:v2.0.0"))
	revision := waitEstablished(env, provider)
	env.WaitCondition(mrdNamed(added.Name), "Established", "False", "InactiveManagedResource")
	env.Eventually("the policy's status", env.HasField(policy, []string{a.Name}, "status", "activated"))
	env.WaitCondition(policy, "Healthy", "True", "Running")
	for i, crd := range []*extv1.CustomResourceDefinition{a, b} {
		env.Eventually("the new revision to control the CRD", func() (bool, string) {
			got := env.Get(crd)
			return metav1.IsControlledBy(got, revision), fmt.Sprint(got.GetOwnerReferences())
		})
		if env.Field(mrdNamed(crd.Name), "spec", "state") != "Active" || env.Get(objects[i]).GetUID() != objects[i].GetUID() {
			t.Errorf("%s was deactivated or lost its object", crd.Name)
		}
	}

	second := &activationPolicy{ObjectMeta: metav1.ObjectMeta{Name: env.Namespace, Annotations: map[string]string{"crossplane.io/paused": "true"}}}
	second.Spec.Activate = []string{"*." + group}
	env.Create(second)
	env.WaitCondition(second, "Synced", "False", "ReconcilePaused")
	if env.Field(mrdNamed(added.Name), "spec", "state") != "Inactive" || env.Get(added).GetUID() != "" {
		t.Error("a definition was activated without a matching, unpaused policy")
	}
	framework.Update(env, second, func(p *activationPolicy) { p.Annotations = nil })
	waitMRDEstablished(env, added.Name)
	env.Eventually("the policy's status", env.HasField(second, []string{a.Name, b.Name, added.Name}, "status", "activated"))
}

func TestProviderIsProtectedWhileItHasResources(t *testing.T) {
	env := serialEnv(t)
	c := newCatalog(env)
	protect := func(o *app.Options, _ *rest.Config) { o.Packages.ProviderDeletionProtection = true }
	operator := startOperator(env, protect)
	// The name is too long for a label value.
	crd := registry.CRD(env.Namespace+".example.org", "BucketServerSideEncryptionConfigurationRule")
	detailed := detailedCRD(env)
	detailed.Spec.Conversion = nil
	// The first list can precede the provider's roles.
	env.ExpectForbidden(crd.Spec.Names.Plural)
	env.ExpectForbidden(detailed.Spec.Names.Plural)
	c.push("cloud:v1.0.0", registry.Meta("Provider", nil), crd, detailed)
	provider := c.install(pkgv1.Providers, "cloud", "cloud:v1.0.0")
	waitEstablished(env, provider)
	first, second := createInstance(env, crd, "first"), createInstance(env, crd, "second")

	usage := &protectionv1beta1.ClusterUsage{}
	usage.Name = "provider-protection-" + fmt.Sprintf("%x", sha256.Sum256([]byte(crd.Name)))[:52]
	inUse := func(want any) framework.Check {
		return env.HasField(provider, want, "metadata", "labels", "crossplane.io/in-use")
	}
	env.Eventually("the ClusterUsage", env.HasField(usage, provider.GetName(), "spec", "of", "resourceRef", "name"))
	env.Eventually("the Provider to be in use", inUse("true"))
	waitMRDEstablished(env, detailed.Name)

	// Neither a restart nor the deletion of one of two objects causes a write.
	writes := func() (n int) {
		for _, resource := range []string{"clusterusages", "customresourcedefinitions", "managedresourcedefinitions", "managedresourceactivationpolicies", "locks"} {
			requests, _ := env.Requests(resource)
			for _, r := range requests {
				if !slices.Contains([]string{"get", "list", "watch"}, r.Verb) {
					n++
				}
			}
		}
		return n
	}
	before := env.WaitStable(writes)
	operator.Stop()
	reconciles := func() float64 {
		return framework.Metric(t, "controller_runtime_reconcile_total", map[string]string{"controller": "managed-protection"})
	}
	stopped := reconciles()
	startOperator(env, protect)
	env.Eventually("the controller to start", func() (bool, string) { return reconciles() > stopped, "no reconcile" })
	env.Delete(first)
	if after := env.WaitStable(writes); after != before {
		t.Errorf("the operator made %d writes, want none", after-before)
	}

	env.Delete(second)
	env.Eventually("the ClusterUsage to be deleted", env.HasField(usage, nil, "metadata", "uid"))
	env.Eventually("the Provider to be released", inUse(nil))
}

// X23.
func TestDeletedMRDKeepsResourcesAndProtection(t *testing.T) {
	env := serialEnv(t)
	c := newCatalog(env)
	startOperator(env, func(o *app.Options, _ *rest.Config) { o.Packages.ProviderDeletionProtection = true })
	crd := registry.CRD(env.Namespace+".example.org", "Volume")
	env.ExpectForbidden(crd.Spec.Names.Plural) // The first list can precede the provider's roles.
	c.push("cloud:v1.0.0", registry.Meta("Provider", nil), crd)
	provider := c.install(pkgv1.Providers, "cloud", "cloud:v1.0.0")
	waitHealthy(env, provider)
	volume := createInstance(env, crd, "first")
	inUse := func(want any) framework.Check {
		return env.HasField(provider, want, "metadata", "labels", "crossplane.io/in-use")
	}
	env.Eventually("the Provider to be in use", inUse("true"))
	usage := &protectionv1beta1.ClusterUsage{}
	usage.Name = "provider-protection-" + fmt.Sprintf("%x", sha256.Sum256([]byte(crd.Name)))[:52]
	usageUID := env.Get(usage).GetUID()

	mrd := mrdNamed(crd.Name)
	env.Must(env.Client.Delete(t.Context(), mrd, client.PropagationPolicy(metav1.DeletePropagationForeground)))
	env.Eventually("the MRD to be deleted", env.HasField(mrd, nil, "metadata", "uid"))
	env.Consistently("the resource and its ClusterUsage", 2*time.Second, func() (bool, string) {
		got := env.Get(usage)
		return got.GetUID() == usageUID && got.GetDeletionTimestamp() == nil && env.Get(volume).GetUID() == volume.GetUID(), fmt.Sprint(got)
	})

	// The protection still follows the objects.
	env.Delete(volume)
	env.Eventually("the Provider to be released", inUse(nil))
	volume = createInstance(env, crd, "second")
	env.Eventually("the Provider to be in use again", inUse("true"))
	env.Delete(volume)
	env.Eventually("the Provider to be released again", inUse(nil))
}
