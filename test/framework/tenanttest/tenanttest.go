// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package tenanttest has a platform that composes Secrets in its own namespace and in those of its
// tenants, for the tests of isolation.
package tenanttest

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

type object = map[string]any

// SecretKind is the kind of Secrets.
var SecretKind = corev1.SchemeGroupVersion.WithKind("Secret")

// Marker returns the password of the Secrets that belong in a namespace.
func Marker(namespace string) string { return "marker-of-" + namespace }

// EncodedMarker returns the Marker as it appears in the data of a Secret.
func EncodedMarker(namespace string) string {
	return base64.StdEncoding.EncodeToString([]byte(Marker(namespace)))
}

// A Platform has the Secret "root", and Compositions for Apps, ClusterApps and Teams. These fields of
// a spec select the resources:
//
//   - app: the Secret "app", in the tenant's namespace
//   - admin: the Secret "admin", in the platform's namespace, if the XR is cluster-scoped
//   - named: those Secrets are called <XR or claim>-<resource name>, instead of having generated names
//   - echo: they repeat the observed name and namespace, as in function-patch-and-transform
//   - pinned: with echo, a patch then sets their namespace again
//   - chosen: the resource "chosen" in the tenant's namespace, with this name. It is a Secret, unless
//     chosenKind is ConfigMap.
//   - keep: the Secret with this resource name is desired while it is observed, as in function-sequencer
//   - child: the App <XR or claim>-child in the tenant's namespace. Its connection details are passed on to
//     the Secret <XR or claim>-copy, and to the claim.
//   - store: the kind of the managed resource "data", Bucket or Cache. It repeats the observed name and
//     namespace. A patch then sets its name to storeName, if that is given. With ownConfig, it has a namespaced ProviderConfig.
//   - orphan: with named, the Bucket "reader" orphans its external resource, and names the Secrets "app" and "admin"
//   - source: the resource "source", in the platform's namespace, names this connection Secret. Its details are passed on to the claim.
//   - token: the Secret tokenName has this value, in each of the namespaces in tokenFor
//   - nested: a claim's XR leaves all of that to a ClusterApp
type Platform struct {
	*framework.Env

	Server *functions.Server
}

// NewPlatform starts a parallel test.
func NewPlatform(t *testing.T) Platform {
	t.Helper()
	label.Mark(t, label.Safety)
	p := Platform{Env: framework.Parallel(t)}
	p.Server = p.ServeFunction("platform", p.compose)
	for name, kind := range map[string]schema.GroupVersionKind{"app": framework.AppKind, "nested": framework.ClusterAppKind, "team": framework.XTeamKind} {
		composition := claimtest.Composition(p.composition(name), kind, p.FunctionName("platform"))
		composition.Spec.WriteConnectionSecretsToNamespace = &p.Namespace
		p.Create(composition)
	}
	p.Create(p.PlainSecret("root", map[string]string{"password": Marker(p.Namespace)}))
	return p
}

func (p Platform) composition(name string) string { return name + "-" + p.Namespace }

func (p Platform) compose(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	xr := &unstructured.Unstructured{Object: respond.Observed(req)}
	spec, _ := xr.Object["spec"].(object)
	tenant := v1.TenantOf(xr)
	prefix := xr.GetName() + "-"
	if xr.GetNamespace() == "" {
		prefix = xr.GetLabels()[v1.LabelClaimName] + "-"
	}
	desire := func(name string, kind schema.GroupVersionKind, metadata object, field string, content object) {
		respond.Desire(rsp, name, object{"apiVersion": kind.GroupVersion().String(), "kind": kind.Kind, "metadata": metadata, field: content}, fnv1.Ready_READY_TRUE)
	}
	if spec["nested"] == true {
		nested := framework.ComposedBy(p.composition("nested"))
		for _, field := range []string{"app", "admin", "named", "echo", "child"} {
			nested[field] = spec[field] == true
		}
		desire("nested", framework.ClusterAppKind, object{}, "spec", nested)
		return rsp, nil
	}
	for name, namespace := range map[string]string{"app": tenant, "admin": cmp.Or(xr.GetNamespace(), p.Namespace)} {
		metadata := object{"namespace": namespace}
		if spec["named"] == true {
			metadata["name"] = prefix + name
		}
		if observed, ok := respond.ObservedComposed(req, name); ok && spec["echo"] == true {
			stored := unstructured.Unstructured{Object: observed}
			metadata = object{"namespace": stored.GetNamespace(), "name": stored.GetName()}
			if spec["pinned"] == true {
				metadata["namespace"] = namespace
			}
		}
		_, exists := respond.ObservedComposed(req, name)
		isKept := exists && spec["keep"] == name
		if spec[name] == true || isKept {
			desire(name, SecretKind, metadata, "data", object{"password": EncodedMarker(namespace)})
		}
	}
	if name, ok := spec["chosen"].(string); ok {
		kind, _ := spec["chosenKind"].(string)
		desire("chosen", corev1.SchemeGroupVersion.WithKind(cmp.Or(kind, SecretKind.Kind)), object{"namespace": tenant, "name": name}, "data", object{})
	}
	if kind, ok := spec["store"].(string); ok {
		observed, _ := respond.ObservedComposed(req, "data")
		stored := unstructured.Unstructured{Object: observed}
		name, _ := spec["storeName"].(string)
		metadata := object{"namespace": stored.GetNamespace(), "name": cmp.Or(name, stored.GetName())}
		kinds := map[string]schema.GroupVersionKind{"Bucket": buckettest.BucketKind, "Cache": buckettest.CacheKind}
		parameters := object{"forProvider": object{}}
		if spec["ownConfig"] == true {
			parameters["providerConfigRef"] = object{"kind": "ProviderConfig", "name": "default"}
		}
		desire("data", kinds[kind], metadata, "spec", parameters)
	}
	if spec["orphan"] == true {
		kind := buckettest.BucketKind
		if xr.GetNamespace() == "" {
			kind = buckettest.ClusterBucketKind
		}
		desire("reader", kind, object{"labels": object{buckettest.LabelTest: tenant}}, "spec", object{
			"managementPolicies": []any{"Observe", "Create", "Update", "LateInitialize"},
			"forProvider": object{
				"appSecretRef":   object{"namespace": tenant, "name": prefix + "app"},
				"adminSecretRef": object{"namespace": cmp.Or(xr.GetNamespace(), p.Namespace), "name": prefix + "admin"},
			},
		})
	}
	if secret, ok := spec["source"].(string); ok {
		desire("source", framework.GadgetKind, object{"namespace": p.Namespace}, "spec", object{"writeConnectionSecretToRef": claimtest.Named(secret)})
		for key, value := range req.GetObserved().GetResources()["source"].GetConnectionDetails() {
			respond.Connection(rsp, key, value)
		}
	}
	if token, ok := spec["token"].(string); ok {
		namespaces, _, _ := unstructured.NestedStringSlice(spec, "tokenFor")
		for _, namespace := range namespaces {
			data := object{"token": base64.StdEncoding.EncodeToString([]byte(token))}
			desire("token-"+namespace, SecretKind, object{"namespace": namespace, "name": spec["tokenName"]}, "data", data)
		}
	}
	if spec["child"] == true {
		child := framework.ComposedBy(p.composition("app"))
		child["app"] = true
		child["named"] = true
		child["writeConnectionSecretToRef"] = claimtest.Named(prefix + "child-app")
		desire("child", framework.AppKind, object{"namespace": tenant, "name": prefix + "child"}, "spec", child)
		password := req.GetObserved().GetResources()["child"].GetConnectionDetails()["password"]
		desire("copy", SecretKind, object{"namespace": tenant, "name": prefix + "copy"}, "data", object{"password": base64.StdEncoding.EncodeToString(password)})
		if xr.GetKind() == framework.XTeamKind.Kind {
			respond.Connection(rsp, "password", password)
		}
	}
	return rsp, nil
}

// AddUnclaimedXR creates an XR of the kind that claims bind.
func (p Platform) AddUnclaimedXR() *unstructured.Unstructured {
	p.T.Helper()
	x := p.Object(framework.XTeamKind, p.Namespace)
	x.SetNamespace("")
	// An XR without references would look for lost resources, and list the objects that name it as their controller.
	x.Object["spec"] = p.ParseYAML("{admin: true, compositionRef: {name: %s}}", p.composition("team"))
	p.Create(x)
	p.WaitCondition(x, "Healthy", "True", "ResourcesHealthy")
	return x
}

// AddDistributor creates a cluster-scoped XR that copies spec.token to the Secret with this name in each of the namespaces.
func (p Platform) AddDistributor(name string, namespaces ...string) *unstructured.Unstructured {
	p.T.Helper()
	x := p.Object(framework.ClusterAppKind, p.Namespace+"-"+name)
	x.SetNamespace("")
	x.Object["spec"] = p.ParseYAML("{token: first, tokenName: %s, tokenFor: [%s], crossplane: {compositionRef: {name: %s}}}",
		name, strings.Join(namespaces, ", "), p.composition("nested"))
	p.Create(x)
	return x
}

// A Tenant has one namespace of a Platform.
type Tenant struct {
	claimtest.Env

	// Editor has only the role edit in the namespace. On a simulated cluster, it is not restricted.
	Editor   client.Client
	platform Platform
}

// AddTenant creates a namespace and its user.
func (p Platform) AddTenant() *Tenant {
	p.T.Helper()
	env := framework.New(p.T)
	tenant := &Tenant{Env: claimtest.Env{Env: env, Kind: framework.TeamKind, XRKind: framework.XTeamKind}, Editor: env.Client, platform: p}
	p.T.Cleanup(func() { // A tenant's edits can make XRs outlive their claims and parents.
		env.Must(env.Client.DeleteAllOf(framework.CleanupContext(p.T), tenant.NewXR(nil), client.MatchingLabels{v1.LabelClaimNamespace: env.Namespace}))
		env.DeleteAll(framework.AppKind)
	})
	if env.Cluster.IsSimulated() {
		return tenant
	}
	env.Create(&rbacv1.RoleBinding{
		Namespace: env.Namespace, Name: "tenant",
		RoleRef:  rbacv1.RoleRef{Kind: "ClusterRole", Name: "edit"},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: env.Namespace}},
	})
	cfg := env.Cluster.AdminConfig()
	cfg.Impersonate.UserName = env.Namespace
	tenant.Editor = env.ClientFor(cfg)
	for _, kind := range []schema.GroupVersionKind{SecretKind, framework.AppKind, framework.TeamKind} {
		env.Eventually("the tenant's access to kind "+kind.Kind, framework.Succeeds(func() error {
			return client.IgnoreNotFound(tenant.Edit(env.Object(kind, "absent"), "{}"))
		}))
	}
	return tenant
}

// AddClaim creates a claim whose connection Secret has the same name. The spec is YAML without braces.
func (t *Tenant) AddClaim(name, spec string) *unstructured.Unstructured {
	t.T.Helper()
	return t.CreateClaim(name, t.ParseYAML("{compositionRef: {name: %s}, writeConnectionSecretToRef: {name: %s}, %s}", t.platform.composition("team"), name, spec))
}

// AddApp creates a namespaced XR. The spec is YAML without braces.
func (t *Tenant) AddApp(name, spec string) *unstructured.Unstructured {
	t.T.Helper()
	return t.CreateXR(framework.AppKind, name, t.ParseYAML("{crossplane: {compositionRef: {name: %s}}, %s}", t.platform.composition("app"), spec))
}

// Edit sends a merge patch, which is written in YAML, as the tenant.
func (t *Tenant) Edit(obj *unstructured.Unstructured, patch string) error {
	body, err := yaml.YAMLToJSON([]byte(patch))
	if err != nil {
		return err
	}
	return t.Editor.Patch(t.T.Context(), obj, client.RawPatch(types.MergePatchType, body))
}

// Plant leaves an object with a name of the tenant's choice among the resources of the claim's XR, and
// returns it. The claim must have been created with that name and kind as "chosen" and "chosenKind".
// The object is terminating, so the operator neither repairs nor forgets it.
func (t *Tenant) Plant(claim *unstructured.Unstructured, kind, name string) *unstructured.Unstructured {
	t.T.Helper()
	planted := t.Object(corev1.SchemeGroupVersion.WithKind(kind), name)
	t.WaitUID(planted)
	t.WaitReady(claim)
	t.Must(t.Edit(planted, "metadata: {finalizers: [example.org/tenant]}"))
	t.T.Cleanup(func() {
		release := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
		t.Must(client.IgnoreNotFound(t.Client.Patch(framework.CleanupContext(t.T), planted, release)))
	})
	t.Must(t.Editor.Delete(t.T.Context(), planted))
	t.Settle(t.platform.Namespace)
	t.Must(t.Edit(claim, "spec: {chosen: null}"))
	t.WaitField(t.XROf(claim), nil, "spec", "chosen")
	t.Settle(t.platform.Namespace)
	return planted
}

// AddAppWithDecoy creates an App that observes a ConfigMap of the tenant, and then enables its Bucket.
// The ConfigMap has the given name, and the annotations in YAML without braces.
func (t *Tenant) AddAppWithDecoy(name, decoyName, annotations string) (app, decoy *unstructured.Unstructured) {
	t.T.Helper()
	app = t.AddApp(name, "")
	t.WaitReady(app)
	t.Must(t.Edit(app, fmt.Sprintf("metadata: {annotations: {%s: 'true'}}", v1.AnnotationPaused)))
	t.WaitCondition(app, "Synced", "False", "ReconcilePaused")
	decoy = &unstructured.Unstructured{Object: t.ParseYAML(
		"{apiVersion: v1, kind: ConfigMap, metadata: {namespace: %s, name: %s, annotations: {%s}}}", t.Namespace, decoyName, annotations)}
	decoy.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(app, framework.AppKind)})
	t.Must(t.Editor.Create(t.T.Context(), decoy))
	t.Settle() // The App would drop a reference to an object that the operator's watch has not delivered yet.
	t.Must(t.Edit(app, fmt.Sprintf(
		"{metadata: {annotations: {%s: null}}, spec: {store: Bucket, crossplane: {resourceRefs: [{apiVersion: v1, kind: ConfigMap, name: %s}]}}}",
		v1.AnnotationPaused, decoyName)))
	return app, decoy
}

// WaitOwnPassword waits until the Secrets have the Marker of the tenant's namespace.
func (t *Tenant) WaitOwnPassword(names ...string) {
	t.T.Helper()
	t.WaitSecretData(map[string]string{"password": Marker(t.Namespace)}, names...)
}
