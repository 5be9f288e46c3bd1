// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package pkg_test

import (
	"fmt"
	"net/http"
	"strings"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// publisher pushes packages whose names and API group are unique to one test.
type publisher struct {
	*framework.Env
	registry *registry.Registry
	group    string
}

func newPublisher(env *framework.Env) *publisher {
	return &publisher{Env: env, registry: registry.New(env.T), group: env.Namespace + ".example.org"}
}

// push publishes a package under "repository:tag" and returns its reference.
func (p *publisher) push(kind *pkgv1.PackageKind, tag string, objects ...any) string {
	p.T.Helper()
	meta := registry.Meta(kind.Name, nil)
	meta["metadata"] = map[string]any{"name": "package", "annotations": map[string]any{"meta.crossplane.io/description": tag}}
	return p.registry.MustPush(p.T, "acme/"+tag, registry.Package(append(objects, meta)...))
}

// install pushes a package and installs it.
func (p *publisher) install(kind *pkgv1.PackageKind, tag string, objects ...any) pkgv1.Package {
	p.T.Helper()
	name, _, _ := strings.Cut(tag, ":")
	return installPackage(p.Env, kind, p.Namespace+"-"+name, p.push(kind, tag, objects...))
}

func (p *publisher) crd(kind string) *extv1.CustomResourceDefinition {
	return registry.CRD(p.group, kind)
}

func (p *publisher) mrd(kind string) *unstructured.Unstructured {
	mrd := p.Object(extv1alpha1.GroupVersion.WithKind(extv1alpha1.ManagedResourceDefinitionKind), p.crd(kind).Name)
	mrd.SetNamespace("")
	return mrd
}

func (p *publisher) decode(format string, args ...any) *unstructured.Unstructured {
	p.T.Helper()
	object := &unstructured.Unstructured{}
	p.Must(yaml.Unmarshal(fmt.Appendf(nil, format, args...), object))
	return object
}

func (p *publisher) xrd() *unstructured.Unstructured {
	return p.decode(`
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata: {name: apps.%[1]s}
spec:
  group: %[1]s
  names: {kind: App, plural: apps}
  versions: [{name: v1, served: true, referenceable: true, schema: {openAPIV3Schema: {type: object}}}]
`, p.group)
}

func (p *publisher) composition(name, functionName string) *unstructured.Unstructured {
	return p.decode(`
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: %s.%s, labels: {team: packaged}}
spec:
  compositeTypeRef: {apiVersion: %[2]s/v1, kind: App}
  pipeline: [{step: one, functionRef: {name: %[3]s}}]
`, name, p.group, functionName)
}

// webhooks returns a webhook configuration that matches no request.
func (p *publisher) webhooks(name string) *unstructured.Unstructured {
	return p.decode(`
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

// createResource creates an object of a provider's kind, as soon as the kind is served.
func (p *publisher) createResource(kind string) *unstructured.Unstructured {
	p.T.Helper()
	object := p.decode("{apiVersion: %s/v1, kind: %s, metadata: {name: one}}", p.group, kind)
	p.Eventually(kind+" to be served", framework.Succeeds(func() error { return p.Client.Create(p.T.Context(), object) }))
	return object
}

func (p *publisher) waitControlledBy(revision pkgv1.Revision, objects ...client.Object) {
	p.T.Helper()
	for _, object := range objects {
		p.Eventually(object.GetName()+" to be controlled by "+revision.GetName(), func() (bool, string) {
			live := p.Get(object)
			return metav1.IsControlledBy(live, revision), fmt.Sprint(live.GetOwnerReferences())
		})
	}
}

func (p *publisher) waitDeleted(objects ...client.Object) {
	p.T.Helper()
	for _, object := range objects {
		p.Eventually(object.GetName()+" to be deleted", p.HasField(object, nil, "metadata", "uid"))
	}
}

// expect checks a field of the live object. The path is separated by dots.
func (p *publisher) expect(object client.Object, path string, want any) {
	p.T.Helper()
	if ok, observed := p.HasField(object, want, strings.Split(path, ".")...)(); !ok {
		p.T.Errorf("%s: %s, want %v", object.GetName(), observed, want)
	}
}

func (p *publisher) expectSameUID(objects ...client.Object) {
	p.T.Helper()
	for _, object := range objects {
		p.expect(object, "metadata.uid", object.GetUID())
		p.expect(object, "metadata.deletionTimestamp", nil)
	}
}

func (p *publisher) annotate(object client.Object, key, value string) {
	p.T.Helper()
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, key, value)
	p.Must(p.Client.Patch(p.T.Context(), object, client.RawPatch(types.MergePatchType, patch)))
}

// lockSource returns the source of the revision's Lock entry, or "" if it has none.
func (p *publisher) lockSource(revision pkgv1.Revision) string {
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

// waitEarlierTestsCleanedUp waits until deleted packages have no revisions left. Removing their
// finalizers takes writes that are not the current test's.
func (p *publisher) waitEarlierTestsCleanedUp() {
	p.T.Helper()
	for _, kind := range pkgv1.PackageKinds() {
		list := kind.NewRevisionList()
		p.Must(p.Client.List(p.T.Context(), list))
		for _, revision := range list.Revisions() {
			owner := metav1.GetControllerOf(revision)
			if owner != nil && apierrors.IsNotFound(p.Client.Get(p.T.Context(), client.ObjectKey{Name: owner.Name}, kind.NewPackage())) {
				p.waitDeleted(revision)
			}
		}
	}
}

// writeInterceptor passes the operator's writes, including dry runs, to a function.
type writeInterceptor struct {
	next      http.RoundTripper
	intercept func(http.RoundTripper, *http.Request) (*http.Response, error)
}

func (w writeInterceptor) RoundTrip(req *http.Request) (*http.Response, error) {
	if req.Method == http.MethodGet || strings.HasSuffix(req.URL.Path, "reviews") {
		return w.next.RoundTrip(req)
	}
	return w.intercept(w.next, req)
}

func (w writeInterceptor) WrappedRoundTripper() http.RoundTripper { return w.next }

func interceptWrites(intercept func(http.RoundTripper, *http.Request) (*http.Response, error)) framework.OperatorOption {
	return func(_ *app.Options, cfg *rest.Config) {
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper { return writeInterceptor{next, intercept} })
	}
}
