// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
)

// applyAsUser sends a server-side apply of a manifest, as a GitOps tool does.
func applyAsUser(p *pkgtest.Publisher, manifest *unstructured.Unstructured) {
	p.T.Helper()
	p.Must(p.Client.Apply(p.T.Context(), client.ApplyConfigurationFromUnstructured(manifest.DeepCopy()), client.FieldOwner("user"), client.ForceOwnership))
}

// waitAdoptionRefused waits for the refusal, and checks that the package has not changed the object.
func waitAdoptionRefused(p *pkgtest.Publisher, pkg pkgv1.Package, object client.Object) {
	p.T.Helper()
	p.WaitConditionMessage(pkg, "Healthy", object.GetName(), "apply the package's version")
	p.Expect(object, "metadata.ownerReferences", nil)
	p.Expect(object, "metadata.generation", 1)
}

// asBackedUp returns a stored object without the fields that a restore drops.
func asBackedUp(stored *unstructured.Unstructured) *unstructured.Unstructured {
	delete(stored.Object, "status")
	for _, field := range []string{"uid", "resourceVersion", "generation", "creationTimestamp", "ownerReferences", "managedFields"} {
		unstructured.RemoveNestedField(stored.Object, "metadata", field)
	}
	return stored
}

func TestPackageAdoptsAnObjectOfAUserOnlyIfItsSpecStays(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	const cron = `{apiVersion: ops.crossplane.io/v1alpha1, kind: CronOperation, metadata: {name: %s},
  spec: {schedule: '%s', operationTemplate: {spec: {pipeline: [{step: one, functionRef: {name: one}}]}}}}`
	for name, versions := range map[string]func(*pkgtest.Publisher) (users, packaged *unstructured.Unstructured){
		"Composition": func(p *pkgtest.Publisher) (_, _ *unstructured.Unstructured) {
			return p.Composition("app", "mine"), p.Composition("app", "packaged")
		},
		"XRDWithAnotherField": func(p *pkgtest.Publisher) (_, _ *unstructured.Unstructured) {
			users := p.XRD()
			p.Must(unstructured.SetNestedField(users.Object, "mine", "spec", "defaultCompositionRef", "name"))
			return users, p.XRD()
		},
		"CronOperation": func(p *pkgtest.Publisher) (_, _ *unstructured.Unstructured) {
			return p.Decode(cron, p.Namespace, "0 0 29 2 *"), p.Decode(cron, p.Namespace, "1 0 29 2 *")
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := pkgtest.NewPublisher(framework.Parallel(t))
			users, packaged := versions(p)
			applyAsUser(p, users)
			original, other := p.Get(users), p.Composition("other", "one")
			pkg := p.Install(pkgv1.Configurations, "platform:v1", packaged, other)
			waitAdoptionRefused(p, pkg, users)
			p.Expect(other, "metadata.uid", nil)

			t.Log("Uninstalling the refused package keeps the object.")
			revision := pkgtest.CurrentRevision(p.Env, pkg)
			p.Delete(pkg)
			p.WaitDeleted(revision)
			p.ExpectSameUID(original)

			t.Log("A refused upgrade leaves the previous revision active.")
			pkg = p.Install(pkgv1.Configurations, "platform:v2", other)
			previous := pkgtest.WaitHealthy(p.Env, pkg)
			pkgtest.SetImage(p.Env, pkg, p.Push(pkgv1.Configurations, "platform:v3", packaged, other))
			waitAdoptionRefused(p, pkg, users)
			p.Expect(previous, "spec.desiredState", "Active")

			applyAsUser(p, packaged)
			p.WaitControlledBy(pkgtest.WaitHealthy(p.Env, pkg), packaged)
			p.ExpectSameUID(original)
		})
	}
}

func TestProviderAdoptsACRDOfAUserOnlyIfItsSpecStays(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	// The package installs the first kind as an MRD, which would then overwrite the CRD.
	for _, kind := range []string{"Bucket", "ProviderConfig"} {
		t.Run(kind, func(t *testing.T) {
			p := pkgtest.NewPublisher(framework.Parallel(t))
			users := p.CRD(kind)
			users.Spec.Names.Categories = []string{"mine"}
			p.Must(p.Client.Create(t.Context(), users))
			object := p.CreateResource(kind)
			pkg := p.Install(pkgv1.Providers, "provider:v1", p.CRD(kind))
			waitAdoptionRefused(p, pkg, users)
			p.Expect(p.MRD(kind), "metadata.uid", nil)

			p.MergePatch(users, `{"spec":{"names":{"categories":null}}}`)
			p.WaitControlledBy(pkgtest.WaitHealthy(p.Env, pkg), users)
			p.ExpectSameUID(users, object)
		})
	}
}

func TestDefaultsAndMetadataDoNotPreventAnAdoption(t *testing.T) {
	p := pkgtest.NewPublisher(framework.Parallel(t))
	// Only version v1 of an XRD has a default for defaultCompositeDeletePolicy.
	xrd := p.XRD()
	xrd.SetAPIVersion("apiextensions.crossplane.io/v1")
	p.Must(unstructured.SetNestedField(xrd.Object, "Namespaced", "spec", "scope"))
	xrd.Object["spec"].(map[string]any)["versions"].([]any)[0].(map[string]any)["additionalPrinterColumns"] = []any{}
	composition := p.Composition("app", "one")
	composition.SetLabels(map[string]string{"app.kubernetes.io/managed-by": "Helm"})
	p.Must(unstructured.SetNestedField(composition.Object, "Pipeline", "spec", "mode"))
	applyAsUser(p, xrd)
	applyAsUser(p, composition)

	pkg := p.Install(pkgv1.Configurations, "platform:v1", p.XRD(), p.Composition("app", "one"))
	p.WaitControlledBy(pkgtest.WaitHealthy(p.Env, pkg), xrd, composition)
}

// The restored definitions have the CA bundle of a certificate that no longer exists.
func TestProviderAdoptsItsRestoredDefinitions(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.Parallel(t))
	converted, config := pkgtest.DetailedCRD(p.Env), p.CRD("ProviderConfig")
	hooks := p.WebhookConfiguration("validation")
	pkg := p.Install(pkgv1.Providers, "provider:v1", converted, p.CRD("Bucket"), config, hooks)
	revision := pkgtest.WaitHealthy(p.Env, pkg)
	pkgtest.WaitMRDEstablished(p.Env, converted.Name)
	pkgtest.WaitMRDEstablished(p.Env, p.CRD("Bucket").Name)
	hooks.SetName("crossplane-provider-" + pkg.GetName())
	// The backup has the MRD of only one kind.
	var backup []client.Object
	for _, object := range []client.Object{converted, p.CRD("Bucket"), p.MRD("Bucket"), config, hooks} {
		backup = append(backup, asBackedUp(p.Get(object)))
	}
	p.Delete(pkg)
	p.WaitDeleted(append(backup, revision, pkgtest.MRD(converted.Name))...)

	for _, object := range backup {
		p.Must(p.Client.Create(t.Context(), object))
	}
	p.MergePatch(backup[0], `{"spec":{"conversion":{"webhook":{"clientConfig":{"service":{"namespace":"former"}}}}}}`)
	restored := pkgtest.Install(p.Env, pkgv1.Providers, pkg.GetName(), pkg.CommonSpec().Package)
	p.WaitControlledBy(pkgtest.WaitHealthy(p.Env, restored), backup...)
}

// A GitOps tool can upgrade a restored package before its former revision has adopted the objects.
func TestUpgradeAdoptsTheRestoredObjectsOfAnotherRevision(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.Parallel(t))
	composition := p.Composition("app", "one")
	pkg := p.Install(pkgv1.Configurations, "platform:v1", composition)
	revision := pkgtest.WaitHealthy(p.Env, pkg)
	backup := []client.Object{asBackedUp(p.Get(composition)), asBackedUp(p.Get(revision))}
	p.Delete(pkg)
	p.WaitDeleted(backup...)

	for _, object := range backup {
		p.Must(p.Client.Create(t.Context(), object))
	}
	upgraded := p.Composition("app", "two")
	restored := pkgtest.Install(p.Env, pkgv1.Configurations, pkg.GetName(), p.Push(pkgv1.Configurations, "platform:v2", upgraded))
	p.WaitControlledBy(pkgtest.WaitHealthy(p.Env, restored), composition)
	p.Expect(composition, "spec.pipeline", upgraded.Object["spec"].(map[string]any)["pipeline"])
}
