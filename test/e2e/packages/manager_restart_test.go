// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package packages

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

func TestStartupCreatesDefaultsAndListedPackages(t *testing.T) {
	p := pkgtest.NewPublisher(framework.New(t))
	existing := p.Install(pkgv1.Configurations, "existing:v1")
	images := []string{p.Push(pkgv1.Configurations, "existing:v2"), p.Push(pkgv1.Configurations, "listed:v1")}
	startOperator(p.Env, func(o *app.Options, _ *rest.Config) { o.Packages.Configurations = images })
	listed := &pkgv1.Configuration{ObjectMeta: metav1.ObjectMeta{Name: "acme-listed"}}
	defer p.Delete(listed)
	pkgtest.WaitHealthy(p.Env, listed)
	p.Eventually("the existing package to be updated", p.HasField(existing, images[0], "spec", "package"))
	p.Expect(p.Decode("{apiVersion: pkg.crossplane.io/v1beta1, kind: DeploymentRuntimeConfig, metadata: {name: default}}"), "metadata.name", "default")
	p.Expect(p.Decode("{apiVersion: apiextensions.crossplane.io/v1alpha1, kind: ManagedResourceActivationPolicy, metadata: {name: default}}"), "spec.activate", "[*]")
}

func TestUpgradeFromWithdrawnVersion(t *testing.T) {
	p := pkgtest.NewPublisher(framework.New(t))
	operator := startOperator(p.Env)
	pkg := p.Install(pkgv1.Providers, "provider:v1", p.CRD("Bucket"), p.CRD("Legacy"))
	one := pkgtest.WaitHealthy(p.Env, pkg)
	operator.Stop()
	p.Must(p.Registry.Delete("acme/provider:v1"))
	before := p.Registry.Requests()
	startOperator(p.Env)
	p.Eventually("pulls to fail", func() (bool, string) { return p.Registry.Requests() > before+2, "" })
	pkgtest.WaitEvent(p.Env, one, "Warning", "ParsePackage", "404")
	p.Expect(one, "metadata.resourceVersion", one.GetResourceVersion())

	pkgtest.SetImage(p.Env, pkg, p.Push(pkgv1.Providers, "provider:v2", p.CRD("Bucket")))
	p.WaitControlledBy(pkgtest.WaitHealthy(p.Env, pkg), p.MRD("Bucket"), p.CRD("Bucket"))
	p.Eventually("v1 to step down", func() (bool, string) {
		return p.LockSource(one) == "" && metav1.GetControllerOf(p.Get(p.MRD("Legacy"))) == nil, p.LockSource(one)
	})
}

func TestRegistryOutageLeavesPackagesHealthy(t *testing.T) {
	p := pkgtest.NewPublisher(framework.New(t))
	operator := startOperator(p.Env)
	address, err := controlplane.FreeAddress(t.Context())
	p.Must(err)
	server, err := functions.Start(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) { return respond.To(req), nil },
		functions.Options{Address: address})
	p.Must(err)
	t.Cleanup(server.Stop)
	pkgtest.Install(p.Env, pkgv1.Functions, p.Namespace, p.Registry.Ref("acme/development:v1"), func(pkg pkgv1.Package) {
		pkg.SetAnnotations(map[string]string{pkgv1.AnnotationRuntime: pkgv1.RuntimeDevelopment, pkgv1.AnnotationRuntimeDevelopmentTarget: address})
	})
	converted := p.CRD("Bucket")
	converted.Spec.Conversion = &extv1.CustomResourceConversion{
		Strategy: extv1.WebhookConverter, Webhook: &extv1.WebhookConversion{ConversionReviewVersions: []string{"v1"}},
	}
	provider := p.Install(pkgv1.Providers, "provider:v1", converted, p.WebhookConfiguration("packaged"))
	packages := []pkgv1.Package{
		provider, p.Install(pkgv1.Functions, "function:v1"),
		p.Install(pkgv1.Configurations, "platform:v1", p.XRD(), p.Composition("app", p.Namespace)),
	}
	var unchanged []client.Object
	for _, pkg := range packages {
		unchanged = append(unchanged, pkgtest.WaitHealthy(p.Env, pkg), pkg)
	}
	secret := waitWebhooksTrusted(p, provider, converted.Name)
	kind := schema.GroupVersionKind{Group: p.Group, Version: "v1", Kind: "App"}
	p.WaitCondition(p.XRD(), "Established", "True", "WatchingCompositeResource")
	p.WaitCreatable(kind)

	p.Registry.SetFault(registry.Status(http.StatusServiceUnavailable))
	p.WaitReady(p.CreateXR(kind, "before-restart", nil))
	operator.Stop()
	before := p.Registry.Requests()
	startOperator(p.Env)
	p.WaitReady(p.CreateXR(kind, "after-restart", nil))
	p.Eventually("pulls to be retried", func() (bool, string) { return p.Registry.Requests() > before+3*len(packages), "" })
	for _, object := range unchanged {
		p.Expect(object, "metadata.resourceVersion", object.GetResourceVersion())
	}

	t.Log("A new certificate reaches the CA bundles without the image.")
	p.Must(p.Client.Delete(t.Context(), secret))
	waitWebhooksTrusted(p, provider, converted.Name)

	t.Log("An upgrade that cannot be pulled leaves the revision running.")
	pkgtest.SetImage(p.Env, provider, p.Registry.Ref("acme/provider:v2"))
	p.WaitCondition(provider, "Installed", "False", "UnpackingPackage")
	p.WaitCondition(provider, "Healthy", "False", "UnhealthyPackageRevision")
	p.WaitConditionMessage(provider, "Healthy", "503", unchanged[0].GetName())
	p.Expect(unchanged[0], "spec.desiredState", "Active")
}

// waitWebhooksTrusted waits until the provider's admission webhook and the CRD's conversion webhook
// use its Service and certificate, and returns the certificate's Secret.
func waitWebhooksTrusted(p *pkgtest.Publisher, provider pkgv1.Package, crdName string) *corev1.Secret {
	p.T.Helper()
	ctx, name := p.T.Context(), provider.GetName()
	secret, crd, webhooks := &corev1.Secret{}, &extv1.CustomResourceDefinition{}, &admissionv1.ValidatingWebhookConfiguration{}
	p.Eventually("the CA bundles to contain the certificate", func() (bool, string) {
		err := errors.Join(
			p.Client.Get(ctx, client.ObjectKey{Namespace: installation.Namespace, Name: name + "-tls-server"}, secret),
			p.Client.Get(ctx, client.ObjectKey{Name: crdName}, crd),
			p.Client.Get(ctx, client.ObjectKey{Name: "crossplane-provider-" + name}, webhooks))
		certificate := secret.Data[corev1.TLSCertKey]
		return err == nil && len(certificate) > 0 && bytes.HasPrefix(webhooks.Webhooks[0].ClientConfig.CABundle, certificate) &&
			bytes.HasPrefix(crd.Spec.Conversion.Webhook.ClientConfig.CABundle, certificate), fmt.Sprint(err)
	})
	want := admissionv1.ServiceReference{Namespace: installation.Namespace, Name: name, Path: ptr.To("/validate"), Port: ptr.To[int32](9443)}
	if got := webhooks.Webhooks[0].ClientConfig.Service; !equality.Semantic.DeepEqual(*got, want) {
		p.T.Errorf("the admission webhook uses %v", got)
	}
	p.Expect(crd, "spec.conversion.webhook.clientConfig.service", map[string]any{"namespace": installation.Namespace, "name": name, "port": 9443})
	return secret
}

func TestTwentyPackagesAreSilentAtRest(t *testing.T) {
	p := pkgtest.NewPublisher(framework.New(t))
	var atRest atomic.Bool
	defer atRest.Store(false)
	observe := interceptWrites(func(next http.RoundTripper, req *http.Request) (*http.Response, error) {
		// A DependencyWatchStatus of another test's XRD names the leader, which a restart changes.
		if atRest.Load() && !strings.Contains(req.URL.Path, "dependencywatchstatuses") {
			t.Errorf("write at rest: %s %s", req.Method, req.URL)
		}
		return next.RoundTrip(req)
	})
	cache := t.TempDir()
	keepCache := func(o *app.Options, _ *rest.Config) { o.Registry.CacheDir = cache }
	operator := startOperator(p.Env, observe, keepCache)
	var packages []pkgv1.Package
	for i := range 20 {
		name, kind := fmt.Sprintf("p%d", i), pkgv1.PackageKinds()[i%3]
		objects := map[*pkgv1.PackageKind][]any{
			pkgv1.Providers: {p.CRD("Kind" + name), p.WebhookConfiguration(name)}, pkgv1.Configurations: {p.Composition(name, "one")},
		}
		packages = append(packages, p.Install(kind, name+":v1", objects[kind]...))
	}
	var objects []client.Object
	var definitions []string
	for i, pkg := range packages {
		objects = append(objects, pkgtest.WaitHealthy(p.Env, pkg), pkg)
		if pkg.PackageKind() == pkgv1.Providers {
			definitions = append(definitions, p.MRD(fmt.Sprintf("Kindp%d", i)).GetName())
		}
	}
	reconciles := func() (n int) {
		for _, kind := range pkgv1.PackageKinds() {
			for _, name := range []string{kind.Name, kind.RevisionName} {
				n += int(framework.Metric(t, "controller_runtime_reconcile_total", map[string]string{"controller": "packages/" + strings.ToLower(name) + ".pkg.crossplane.io"}))
			}
		}
		return n
	}
	reconcileAll := func(trigger func()) {
		before := reconciles()
		trigger()
		p.Eventually("every object to be reconciled", func() (bool, string) { return reconciles() >= before+len(objects), "" })
		p.Settle()
	}
	annotateAll := func(value string) func() {
		return func() {
			for _, object := range objects {
				p.Annotate(object, "example.org/resync", value)
			}
		}
	}
	waitEarlierTestsCleanedUp(p)
	waitSummaries(p.Env, definitions...)
	reconcileAll(annotateAll("0")) // This does the work of any pending retry.
	requests := p.Registry.Requests()
	atRest.Store(true)
	reconcileAll(annotateAll("1"))
	operator.Stop()
	reconcileAll(func() { startOperator(p.Env, observe, keepCache) })
	if n := p.Registry.Requests() - requests; n != 0 {
		t.Errorf("%d registry requests at rest", n)
	}
}

// writeKiller lets one write of an operator succeed, and fails its response and all later writes.
type writeKiller struct {
	t      *testing.T
	mu     sync.Mutex // serializes writes, so that only one can succeed
	killed atomic.Bool
}

func (k *writeKiller) intercept(next http.RoundTripper, req *http.Request) (*http.Response, error) {
	if req.URL.Query().Has("dryRun") || strings.Contains(req.URL.Path, "/events") || strings.Contains(req.URL.Path, "dependencywatchstatuses") {
		return next.RoundTrip(req)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.killed.Load() {
		rsp, err := next.RoundTrip(req)
		if err != nil || rsp.StatusCode >= http.StatusBadRequest {
			return rsp, err
		}
		_ = rsp.Body.Close()
		k.t.Logf("killed after %s %s", req.Method, req.URL.Path)
		k.killed.Store(true)
	}
	return nil, context.Canceled
}

func TestInstallAndUpgradeSurviveKillAtEachWrite(t *testing.T) {
	p := pkgtest.NewPublisher(framework.New(t))
	operator := startOperator(p.Env)
	pkgtest.WaitHealthy(p.Env, p.Install(pkgv1.Configurations, "marker:v1"))
	waitEarlierTestsCleanedUp(p)
	waitSummaries(p.Env)
	p.Settle()
	operator.Stop()

	pkg := p.Install(pkgv1.Providers, "provider:v1", p.CRD("Bucket"), p.CRD("ProviderConfig"))
	converged := func() bool {
		p.Must(p.Client.Get(t.Context(), client.ObjectKeyFromObject(pkg), pkg))
		status, revision := pkg.CommonStatus(), &pkgv1.ProviderRevision{}
		if status.CurrentIdentifier != pkg.CommonSpec().Package {
			return false
		}
		p.Must(p.Client.Get(t.Context(), client.ObjectKey{Name: status.CurrentRevision}, revision))
		pkgtest.MarkDeploymentsAvailable(p.Env, revision)
		return status.GetCondition("Healthy").Status == corev1.ConditionTrue && metav1.IsControlledBy(p.Get(p.CRD("Bucket")), revision)
	}
	converge := func() {
		kills := 0
		for ; !converged(); kills++ {
			if kills > 100 {
				t.Fatalf("no convergence after %d writes: %v", kills, pkg.CommonStatus())
			}
			killer := &writeKiller{t: t}
			operator := startOperator(p.Env, interceptWrites(killer.intercept))
			p.Eventually("the next write", func() (bool, string) { return killer.killed.Load(), fmt.Sprint(pkg.CommonStatus()) })
			operator.Stop()
		}
		t.Logf("%s converged after %d kills", pkg.CommonSpec().Package, kills)
	}
	converge()
	originals := []client.Object{
		p.Get(p.MRD("Bucket")), p.Get(p.CRD("Bucket")), p.Get(p.CRD("ProviderConfig")), p.CreateResource("Bucket"), p.CreateResource("ProviderConfig"),
	}
	pkgtest.SetImage(p.Env, pkg, p.Push(pkgv1.Providers, "provider:v2", p.CRD("Bucket")))
	converge()
	startOperator(p.Env)
	p.Expect(pkgtest.WaitHealthy(p.Env, pkg), "spec.revision", 2)
	p.ExpectSameUID(originals...)
}

func TestCollidingPackagesSurviveKillAtEachWrite(t *testing.T) {
	env := framework.New(t)
	c := pkgtest.NewCatalog(env)
	operator := startOperator(env)
	c.Lock()
	waitEarlierTestsCleanedUp(pkgtest.NewPublisher(env))
	operator.Stop()

	// Two listed packages and a dependency compete for one name.
	c.Publish(pkgv1.Configurations, "a-b:v1.0.0", c.Needs(pkgv1.Configurations, "a.b", "*"))
	c.Publish(pkgv1.Configurations, "a.b:v1.0.0")
	c.Publish(pkgv1.Configurations, "a/b:v1.0.0")
	listed := func(o *app.Options, _ *rest.Config) {
		o.Packages.Configurations = []string{c.Ref("a-b:v1.0.0"), c.Ref("a/b:v1.0.0")}
	}
	isPending := func(p pkgv1.Package) bool {
		return p.CommonStatus().GetCondition("Healthy").Status != corev1.ConditionTrue
	}
	for kills := 0; len(c.Installed()) != 3 || slices.ContainsFunc(c.Installed(), isPending); kills++ {
		if kills > 200 {
			t.Fatalf("no convergence after %d writes: %v", kills, c.Installed())
		}
		killer := &writeKiller{t: t}
		operator := startOperator(env, listed, interceptWrites(killer.intercept))
		env.Eventually("the next write", func() (bool, string) { return killer.killed.Load(), fmt.Sprint(c.Installed()) })
		operator.Stop()
	}
	c.WaitImage(pkgv1.Configurations, "a-b", ":v1.0.0")
}
