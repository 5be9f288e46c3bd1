// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// definedAPI is an XRD in the test's own API group, with a Composition and one XR. The XR composes
// a ConfigMap and copies spec.value to its status.
type definedAPI struct {
	*framework.Env

	xrd         *v1.CompositeResourceDefinition
	composition *v1.Composition
	kind        schema.GroupVersionKind
	// instance is the claim if the XRD offers one, and otherwise the XR.
	instance *unstructured.Unstructured
	resource *corev1.ConfigMap
}

// newDefinedAPI serves the function, and creates no other object.
func newDefinedAPI(env *framework.Env, scope v1.Scope) *definedAPI {
	label.Mark(env.T, label.Safety)
	a := &definedAPI{Env: env, resource: env.ConfigMap("composed", nil, nil)}
	a.kind = schema.GroupVersionKind{Group: env.Namespace + ".example.org", Version: "v1", Kind: "XStore"}
	a.xrd = installation.Definition(a.kind.Group, a.kind.Kind, scope, framework.OpenSchema)
	a.xrd.SetGroupVersionKind(v1.GroupVersion.WithKind(v1.KindCompositeResourceDefinition))
	a.instance = env.Object(a.kind, "one")
	switch scope {
	case v1.ScopeLegacyCluster:
		a.xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: "Store", Plural: "stores"}
		a.instance.SetKind("Store")
	case v1.ScopeCluster:
		a.instance.SetNamespace("")
	default:
	}
	// Foreground and orphan deletion remove the XRD's roles until the RBAC manager restores them.
	env.ExpectForbidden("xstores")
	env.ExpectForbidden("stores")
	a.composeWith("store", func(map[string]any) bool { return true })
	return a
}

// composeWith sets the Composition to one that desires the ConfigMap if the XR's spec is wanted.
func (a *definedAPI) composeWith(name string, wanted func(spec map[string]any) bool) {
	function := serve(a.Env, name, func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		spec, _ := respond.Observed(req)["spec"].(map[string]any)
		respond.Status(rsp, map[string]any{"value": fmt.Sprint(spec["value"]), "reading": name})
		if wanted(spec) {
			respond.Desire(rsp, "data", map[string]any{
				"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "composed", "namespace": a.Namespace},
			}, fnv1.Ready_READY_TRUE)
		}
		return rsp, nil
	})
	a.composition = installation.Composition(a.kind, framework.Step(function, nil))
	a.composition.Name = "store-" + a.Namespace
	a.composition.SetGroupVersionKind(v1.GroupVersion.WithKind(v1.KindComposition))
}

func (a *definedAPI) install() {
	a.T.Helper()
	a.Create(a.composition.DeepCopy())
	a.Create(a.xrd.DeepCopy())
}

// installConfiguration installs the XRD and Composition from a package.
func (a *definedAPI) installConfiguration(r *registry.Registry) *pkgv1.Configuration {
	a.T.Helper()
	pkg := &pkgv1.Configuration{Name: a.Namespace}
	pkg.SetGroupVersionKind(pkgv1.GroupVersion.WithKind(pkgv1.KindConfiguration))
	pkg.Spec.Package = a.pushConfiguration(r, "v1", a.composition, a.xrd)
	a.Create(pkg.DeepCopy())
	a.WaitCondition(pkg, "Healthy", "True", "HealthyPackageRevision")
	return pkg
}

func (a *definedAPI) pushConfiguration(r *registry.Registry, tag string, objects ...any) string {
	a.T.Helper()
	return r.MustPush(a.T, "acme/store:"+tag, registry.Package(append(objects, registry.Meta(pkgv1.KindConfiguration, nil))...))
}

// instantiate creates the instance. It returns a check that the instance, its resource, the CRD, the
// Composition and the revision are intact.
func (a *definedAPI) instantiate() framework.Check {
	a.T.Helper()
	a.instance.Object["spec"] = map[string]any{}
	a.Eventually("the kind to be served", framework.Succeeds(func() error { return a.Client.Create(a.T.Context(), a.instance) }))
	a.T.Cleanup(func() { a.Must(client.IgnoreNotFound(a.Client.Delete(framework.CleanupContext(a.T), a.instance))) })
	a.WaitReady(a.instance)
	revisions := &v1.CompositionRevisionList{}
	a.Must(a.Client.List(a.T.Context(), revisions, client.MatchingLabels{v1.LabelCompositionName: a.composition.Name}))
	objects := []client.Object{a.instance, a.resource, a.crd(), a.composition, &revisions.Items[0]}
	checks := make([]framework.Check, len(objects))
	for i, object := range objects {
		checks[i] = a.Intact(object, a.WaitUID(object))
	}
	return func() (bool, string) {
		for _, check := range checks {
			if ok, observed := check(); !ok {
				return false, observed
			}
		}
		return true, ""
	}
}

func (a *definedAPI) crd() *extv1.CustomResourceDefinition {
	return &extv1.CustomResourceDefinition{Name: a.xrd.Name}
}

// expectReconciled changes the instance, waits for its status, and checks that nothing was deleted.
func (a *definedAPI) expectReconciled(value string, intact framework.Check) {
	a.T.Helper()
	a.MergePatch(a.instance, `{"spec":{"value":%q}}`, value)
	a.Eventually("a reconcile", a.HasField(a.instance, value, "status", "value"))
	a.Consistently("the objects to be intact", time.Second, intact)
}

func (a *definedAPI) waitDeletionDenied(object client.Object) {
	a.T.Helper()
	a.Eventually("a denial for "+object.GetName(), func() (bool, string) {
		err := a.Client.Delete(a.T.Context(), object, client.DryRunAll)
		return apierrors.IsForbidden(err), fmt.Sprint(err)
	})
}

func TestDeletedXRDWaitsForItsInstances(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		scope  v1.Scope
		policy metav1.DeletionPropagation
		want   string
	}{
		{v1.ScopeNamespaced, metav1.DeletePropagationBackground, "waits for 1 XR:"},
		{v1.ScopeCluster, metav1.DeletePropagationForeground, "waits for 1 XR:"},
		{v1.ScopeLegacyCluster, metav1.DeletePropagationForeground, "waits for 1 XR and 1 claim:"},
	} {
		t.Run(string(tc.scope)+string(tc.policy), func(t *testing.T) {
			a := newDefinedAPI(framework.Parallel(t), tc.scope)
			a.install()
			intact := a.instantiate()
			a.Must(a.Client.Delete(t.Context(), a.xrd, client.PropagationPolicy(tc.policy)))
			a.WaitConditionMessage(a.xrd, "Established", tc.want, v1.AnnotationCascadeDeletion)
			a.expectReconciled("waiting", intact)
			a.waitDeletionDenied(a.composition)
			a.waitDeletionDenied(&pkgv1.Function{Name: a.composition.Spec.Pipeline[0].FunctionRef.Name})

			scenario.RecoverDefinition(a.Env, a.xrd, a.xrd)
			a.expectReconciled("recovered", intact)

			a.Must(a.Client.Delete(t.Context(), a.xrd, client.PropagationPolicy(tc.policy)))
			a.WaitCondition(a.xrd, "Established", "False", "WaitingForInstances")
			a.Must(a.Client.Delete(t.Context(), a.instance))
			for _, object := range []client.Object{a.xrd, a.crd(), a.resource} {
				a.Eventually("the deletion to complete", a.Gone(object))
			}
		})
	}
}

func TestDeletedConfigurationKeepsWhatItsXRsUse(t *testing.T) {
	t.Parallel()
	for _, policy := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground} {
		t.Run(string(policy), func(t *testing.T) {
			a, r := newDefinedAPI(framework.Parallel(t), v1.ScopeNamespaced), registry.New(t)
			pkg := a.installConfiguration(r)
			intact := a.instantiate()
			a.Must(a.Client.Delete(t.Context(), pkg, client.PropagationPolicy(policy)))
			a.WaitCondition(a.xrd, "Established", "False", "WaitingForInstances")
			a.Eventually("the garbage collector to process the Composition", func() (bool, string) {
				owners := a.Get(a.composition).GetOwnerReferences()
				return len(owners) < 2, fmt.Sprint(owners)
			})
			a.expectReconciled("waiting", intact)
			scenario.RecoverDefinition(a.Env, a.xrd, pkg)
			a.expectReconciled("recovered", intact)

			t.Log("A version without the XRD keeps it.")
			empty := a.pushConfiguration(r, "v2")
			a.MergePatch(pkg, `{"spec":{"package":%q}}`, empty)
			a.Eventually("the XRD to be released", func() (bool, string) { return metav1.GetControllerOf(a.Get(a.xrd)) == nil, "" })
			a.expectReconciled("dropped", intact)

			a.Must(a.Client.Delete(t.Context(), pkg, client.PropagationPolicy(policy)))
			a.WaitCondition(a.xrd, "Established", "False", "WaitingForInstances")
			a.expectReconciled("waiting again", intact)
			a.Must(a.Client.Delete(t.Context(), a.instance))
			for _, object := range []client.Object{pkg, a.xrd, a.crd(), a.composition, a.resource} {
				a.Eventually("the deletion to complete", a.Gone(object))
			}
		})
	}
}

// Crossplane keeps the Compositions of an orphan-deleted package.
func TestDeletedXRDKeepsOrphanedCompositions(t *testing.T) {
	t.Parallel()
	for name, xrdFirst := range map[string]bool{"PackageFirst": false, "XRDFirst": true} {
		t.Run(name, func(t *testing.T) {
			a := newDefinedAPI(framework.Parallel(t), v1.ScopeNamespaced)
			pkg := a.installConfiguration(registry.New(t))
			intact := a.instantiate()
			revision := &pkgv1.ConfigurationRevision{Name: metav1.GetControllerOf(a.Get(a.xrd)).Name}
			unowned := func() (bool, string) {
				owners := a.Get(a.composition).GetOwnerReferences()
				return len(owners) == 0, fmt.Sprint(owners)
			}
			if xrdFirst {
				a.Must(a.Client.Delete(t.Context(), a.xrd))
				a.WaitCondition(a.xrd, "Established", "False", "WaitingForInstances")
			}
			for _, object := range []client.Object{pkg, revision} {
				a.Must(a.Client.Delete(t.Context(), object, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
				a.Eventually("the orphan deletion to complete", a.Gone(object))
			}
			// From here on, deleting the CRD must not delete the Composition.
			a.Eventually("the Composition to be released", unowned)
			if !xrdFirst {
				a.Must(a.Client.Delete(t.Context(), a.xrd))
			}
			a.expectReconciled("orphaned", intact)

			a.Must(a.Client.Delete(t.Context(), a.instance))
			a.Eventually("the CRD to be deleted", a.Gone(a.crd()))
			// The reference must be gone before the CRD is, in case the operator is killed in between.
			if ok, owners := unowned(); !ok {
				t.Errorf("the Composition outlived the CRD with the owners %s", owners)
			}
			a.Eventually("the XRD to be deleted", a.Gone(a.xrd))
			a.Must(a.Client.Delete(t.Context(), a.composition))
		})
	}
	t.Run("UnlessUninstalled", func(t *testing.T) {
		a := newDefinedAPI(framework.Parallel(t), v1.ScopeNamespaced)
		pkg := a.installConfiguration(registry.New(t))
		intact := a.instantiate()
		a.Must(a.Client.Delete(t.Context(), pkg))
		a.WaitCondition(a.xrd, "Established", "False", "WaitingForInstances")
		a.Eventually("the CRD to be the Composition's only owner", func() (bool, string) {
			owners := a.Get(a.composition).GetOwnerReferences()
			return len(owners) == 1, fmt.Sprint(owners)
		})
		a.expectReconciled("uninstalled", intact)
		a.Must(a.Client.Delete(t.Context(), a.instance))
		a.Eventually("the Composition to be deleted", a.Gone(a.composition))
	})
}

func TestRemovingAnXRDsFinalizersKeepsItsXRs(t *testing.T) {
	a := newDefinedAPI(framework.Parallel(t), v1.ScopeNamespaced)
	a.install()
	intact := a.instantiate()
	a.Must(a.Client.Delete(t.Context(), a.xrd))
	a.MergePatch(a.xrd.DeepCopy(), `{"metadata":{"finalizers":null}}`)
	a.Eventually("the XRD to be deleted", a.Gone(a.xrd))
	a.Consistently("the objects to be intact", time.Second, intact)
	a.Must(a.Client.Create(t.Context(), a.xrd))
	a.expectReconciled("recovered", intact)
}

func TestWaitingXRDKeepsTheProviderOfItsResources(t *testing.T) {
	a := newDefinedAPI(framework.Parallel(t), v1.ScopeCluster)
	provider := &pkgv1.Provider{Name: a.Namespace}
	provider.Spec.Package = registry.New(t).MustPush(t, "acme/provider:v1",
		registry.Package(registry.Meta(pkgv1.KindProvider, nil), registry.CRD(a.kind.Group, "Bucket")))
	a.Create(provider)
	a.ExpectForbidden("buckets") // until the provider's roles exist
	a.composition.Spec.Pipeline[0] = framework.Step(serve(a.Env, "bucket", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Desire(rsp, "bucket", map[string]any{"apiVersion": a.kind.GroupVersion().String(), "kind": "Bucket"}, fnv1.Ready_READY_TRUE)
		return rsp, nil
	}), nil)
	a.install()
	a.instance.Object["spec"] = map[string]any{}
	a.Eventually("the kind to be served", framework.Succeeds(func() error { return a.Client.Create(t.Context(), a.instance) }))
	a.WaitReady(a.instance)
	expectNeedsConfirmation(t, a.Client.Delete(t.Context(), provider), "1 buckets."+a.kind.Group)
	a.Must(a.Client.Delete(t.Context(), a.xrd))
	expectNeedsConfirmation(t, a.Client.Delete(t.Context(), provider), "1 buckets."+a.kind.Group)
}

func TestXRDWithoutInstancesIsDeletedUnderAnyPolicy(t *testing.T) {
	t.Parallel()
	for _, policy := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground, metav1.DeletePropagationOrphan} {
		t.Run(string(policy), func(t *testing.T) {
			a := newDefinedAPI(framework.Parallel(t), v1.ScopeLegacyCluster)
			a.install()
			a.WaitCondition(a.xrd, "Offered", "True", "WatchingCompositeResourceClaim")
			a.Must(a.Client.Delete(t.Context(), a.xrd, client.PropagationPolicy(policy)))
			a.Eventually("the XRD to be deleted", a.Gone(a.xrd))
			if gone, observed := a.Gone(a.crd())(); gone == (policy == metav1.DeletePropagationOrphan) {
				t.Errorf("the CRD was deleted: %t; %s", gone, observed)
			}
		})
	}
}

// TestUpgradeAndUninstall in test/e2e/install deletes an installation and recovers it.
func TestInstallationInUseCannotBeDeleted(t *testing.T) {
	label.Mark(t, label.Safety)
	a := definedAPI{Env: framework.Parallel(t)}
	objects := []client.Object{&corev1.Namespace{Name: installation.Namespace}}
	files, err := filepath.Glob(framework.Path("config/crd/bases/*.yaml"))
	a.Must(err)
	for _, file := range files {
		group, plural, _ := strings.Cut(strings.TrimSuffix(filepath.Base(file), ".yaml"), "_")
		objects = append(objects, &extv1.CustomResourceDefinition{Name: plural + "." + group})
	}
	for _, object := range objects {
		a.waitDeletionDenied(object)
		got := a.Get(object).GetAnnotations()
		if got["argocd.argoproj.io/sync-options"] != "Prune=false,Delete=false" || got["kustomize.toolkit.fluxcd.io/prune"] != "disabled" {
			t.Errorf("%s is not marked against pruning", object.GetName())
		}
	}
}

func TestPackageEstablishesXRDsBeforeCompositions(t *testing.T) {
	a, r := newDefinedAPI(framework.Parallel(t), v1.ScopeNamespaced), registry.New(t)
	a.xrd.Annotations = map[string]string{v1.AnnotationAllowErasure: "spec.original,spec.renamed"}
	var sawNoDefault atomic.Bool
	useField := func(field string) {
		a.xrd.Spec.Versions[0].Schema.OpenAPIV3Schema.Raw = []byte(strings.Replace(framework.OpenSchema, `"x-kubernetes-preserve-unknown-fields":true`,
			fmt.Sprintf(`"properties":{%q:{"type":"boolean","default":true}}`, field), 1))
		a.composeWith(field, func(spec map[string]any) bool {
			if spec[field] == nil && field == "renamed" {
				sawNoDefault.Store(true)
			}
			return spec[field] != nil
		})
	}
	useField("original")
	pkg := a.installConfiguration(r)
	a.instantiate()
	intact := a.Intact(a.resource, a.WaitUID(a.resource))
	images := map[string]string{"original": pkg.Spec.Package}
	useField("renamed")
	images["renamed"] = a.pushConfiguration(r, "v2", a.composition, a.xrd)

	t.Log("Until the CRD is updated, the Composition is held.")
	delayed := a.Cluster.Operator.Proxy.Inject(faults.Fault{Delay: time.Hour, On: faults.All(
		faults.Writes, faults.Resource(extv1.GroupName, "customresourcedefinitions"), func(r faults.Request) bool { return r.Name == a.xrd.Name && !r.DryRun })})
	t.Cleanup(delayed.Heal)
	a.MergePatch(pkg, `{"spec":{"package":%q}}`, images["renamed"])
	a.Eventually("a write to the CRD", func() (bool, string) { return delayed.Hits() > 0, "none" })
	a.WaitConditionMessage(pkg, "Healthy", a.xrd.Name, "is not established")
	if got := a.Get(a.composition).GetGeneration(); got != 1 {
		t.Fatalf("the Composition has generation %d before the CRD was updated", got)
	}
	delayed.Heal()
	a.Eventually("the upgrade", a.HasField(a.instance, "renamed", "status", "reading"))
	if sawNoDefault.Load() {
		t.Error("the new Composition saw an XR without the new default")
	}
	for _, field := range []string{"original", "renamed"} {
		a.MergePatch(pkg, `{"spec":{"package":%q}}`, images[field])
		a.Eventually("the Composition to use "+field, a.HasField(a.instance, field, "status", "reading"))
	}
	a.Consistently("the resource to be intact", framework.GracePeriod+time.Second, intact)
}

func TestRevisionThatWasNeverActiveOwnsNoExistingObject(t *testing.T) {
	a := newDefinedAPI(framework.Parallel(t), v1.ScopeNamespaced)
	a.install()
	pkg := &pkgv1.Configuration{Name: a.Namespace}
	pkg.Spec.Package = a.pushConfiguration(registry.New(t), "v1", a.composition, a.xrd)
	pkg.Spec.RevisionActivationPolicy = new(pkgv1.ActivationManual)
	a.Create(pkg)
	a.WaitCondition(pkg, "Installed", "False", "InactivePackageRevision")
	revision := &pkgv1.ConfigurationRevision{Name: fmt.Sprint(a.Field(pkg, "status", "currentRevision"))}
	a.WaitCondition(revision, "RevisionHealthy", "True", "HealthyPackageRevision")
	a.Delete(pkg)
	a.Eventually("the revision to be deleted", a.Gone(revision))
	for _, object := range []client.Object{a.xrd, a.composition} {
		if live := a.Get(object); live.GetUID() == "" || live.GetDeletionTimestamp() != nil || len(live.GetOwnerReferences()) > 0 {
			t.Errorf("%s has UID %q, deletionTimestamp %v and owners %v", object.GetName(), live.GetUID(), live.GetDeletionTimestamp(), live.GetOwnerReferences())
		}
	}
}

// serve runs a function until the test ends, and returns the name of its Function.
func serve(env *framework.Env, name string, handler functions.Handler) string {
	env.T.Helper()
	env.ServeFunction(name, handler)
	return env.FunctionName(name)
}
