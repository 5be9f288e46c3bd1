// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pkgtest

import (
	"fmt"
	"strings"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// Publisher pushes packages whose names and API group are unique to one test.
type Publisher struct {
	*framework.Env
	Registry *registry.Registry
	Group    string
}

// NewPublisher starts a registry that runs until the test ends.
func NewPublisher(env *framework.Env) *Publisher {
	return &Publisher{Env: env, Registry: registry.New(env.T), Group: Group(env)}
}

// Push publishes a package under "repository:tag" and returns its reference.
func (p *Publisher) Push(kind *pkgv1.PackageKind, tag string, objects ...any) string {
	p.T.Helper()
	meta := registry.Meta(kind.Name, nil)
	meta["metadata"] = map[string]any{"name": "package", "annotations": map[string]any{"meta.crossplane.io/description": tag}}
	return p.Registry.MustPush(p.T, "acme/"+tag, registry.Package(append(objects, meta)...))
}

// Install pushes a package and installs it.
func (p *Publisher) Install(kind *pkgv1.PackageKind, tag string, objects ...any) pkgv1.Package {
	p.T.Helper()
	name, _, _ := strings.Cut(tag, ":")
	return Install(p.Env, kind, p.Namespace+"-"+name, p.Push(kind, tag, objects...))
}

// CRD returns a cluster-scoped CRD in the test's API group.
func (p *Publisher) CRD(kind string) *extv1.CustomResourceDefinition {
	return registry.CRD(p.Group, kind)
}

// MRD returns an empty MRD for the kind, without creating it.
func (p *Publisher) MRD(kind string) *unstructured.Unstructured {
	mrd := p.Object(extv1alpha1.GroupVersion.WithKind(extv1alpha1.ManagedResourceDefinitionKind), p.CRD(kind).Name)
	mrd.SetNamespace("")
	return mrd
}

// Decode parses an object in YAML.
func (p *Publisher) Decode(format string, args ...any) *unstructured.Unstructured {
	p.T.Helper()
	object := &unstructured.Unstructured{}
	p.Must(yaml.Unmarshal(fmt.Appendf(nil, format, args...), object))
	return object
}

// XRD returns an XRD of the kind App in the test's API group.
func (p *Publisher) XRD() *unstructured.Unstructured {
	return p.Decode(`
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata: {name: apps.%[1]s}
spec:
  group: %[1]s
  names: {kind: App, plural: apps}
  versions: [{name: v1, served: true, referenceable: true, schema: {openAPIV3Schema: {type: object}}}]
`, p.Group)
}

// Composition returns a Composition for XRD with one step.
func (p *Publisher) Composition(name, functionName string) *unstructured.Unstructured {
	return p.Decode(`
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: %s.%s, labels: {team: packaged}}
spec:
  compositeTypeRef: {apiVersion: %[2]s/v1, kind: App}
  pipeline: [{step: one, functionRef: {name: %[3]s}}]
`, name, p.Group, functionName)
}

// WebhookConfiguration returns a webhook configuration that matches no request.
func (p *Publisher) WebhookConfiguration(name string) *unstructured.Unstructured {
	return p.Decode(`
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: %s}
webhooks:
- name: validate.example.org
  sideEffects: None
  admissionReviewVersions: [v1]
  clientConfig: {service: {name: webhook-service, namespace: system, path: /validate}}
`, name)
}

// CreateResource creates an object of a provider's kind, as soon as the kind is served.
func (p *Publisher) CreateResource(kind string) *unstructured.Unstructured {
	p.T.Helper()
	object := p.Decode("{apiVersion: %s/v1, kind: %s, metadata: {name: one}}", p.Group, kind)
	p.Eventually(kind+" to be served", framework.Succeeds(func() error { return p.Client.Create(p.T.Context(), object) }))
	return object
}

// WaitControlledBy waits until the revision controls each of the objects.
func (p *Publisher) WaitControlledBy(revision pkgv1.Revision, objects ...client.Object) {
	p.T.Helper()
	for _, object := range objects {
		p.Eventually(object.GetName()+" to be controlled by "+revision.GetName(), func() (bool, string) {
			live := p.Get(object)
			return metav1.IsControlledBy(live, revision), fmt.Sprint(live.GetOwnerReferences())
		})
	}
}

// WaitDeleted waits until none of the objects exists.
func (p *Publisher) WaitDeleted(objects ...client.Object) {
	p.T.Helper()
	for _, object := range objects {
		p.Eventually(object.GetName()+" to be deleted", p.HasField(object, nil, "metadata", "uid"))
	}
}

// Expect checks a field of the live object. The path is separated by dots.
func (p *Publisher) Expect(object client.Object, path string, want any) {
	p.T.Helper()
	if ok, observed := p.HasField(object, want, strings.Split(path, ".")...)(); !ok {
		p.T.Errorf("%s: %s, want %v", object.GetName(), observed, want)
	}
}

// ExpectSameUID checks that the objects were not deleted or replaced.
func (p *Publisher) ExpectSameUID(objects ...client.Object) {
	p.T.Helper()
	for _, object := range objects {
		p.Expect(object, "metadata.uid", object.GetUID())
		p.Expect(object, "metadata.deletionTimestamp", nil)
	}
}

// Annotate sets an annotation.
func (p *Publisher) Annotate(object client.Object, key, value string) {
	p.T.Helper()
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, key, value)
	p.Must(p.Client.Patch(p.T.Context(), object, client.RawPatch(types.MergePatchType, patch)))
}

// LockSource returns the source of the revision's Lock entry, or "" if it has none.
func (p *Publisher) LockSource(revision pkgv1.Revision) string {
	p.T.Helper()
	lock := &pkgv1beta1.Lock{}
	p.Must(p.Client.Get(p.T.Context(), client.ObjectKey{Name: pkgv1beta1.LockName}, lock))
	for _, entry := range lock.Packages {
		if entry.Name == revision.GetName() {
			return entry.Source
		}
	}
	return ""
}
