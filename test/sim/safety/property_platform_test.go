// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"encoding/base64"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// longGrace is far above the length of any brief mistake, even on an overloaded machine.
const longGrace = "30m"

// A platform is a claim whose XR composes several resources and a nested XR. The nested XR's definition
// comes from a Configuration, and the password of its database reaches the claim's Secret.
// Only the admin's account is protected. The mistakes are undone within the grace period, so no object may
// change its UID or its generated password, and no published key may disappear.
type platform struct {
	*framework.Env

	random   *rand.Rand
	restarts *restarts
	// fleet shares the restarts, because each one makes the seed wait for all others.
	fleet *fleet
	// item is the kind of the required object and of the composed resources.
	item, parentKind, childKind schema.GroupVersionKind
	function                    string
	// stall, unless it holds nil, delays some calls of the function.
	stall atomic.Pointer[stall]

	xrd          *v1.CompositeResourceDefinition
	composition  *v1.Composition
	pkg          *pkgv1.Configuration
	registry     *registry.Registry
	version      string // of the package
	claim, child *unstructured.Unstructured
	edits        int // makes each edit distinct

	uids      map[client.Object]types.UID
	passwords map[string]string // by the name of the item
}

func (p *platform) install() {
	p.item = scenario.PrivateKind(p.Env, "provider", "Item", extv1.NamespaceScoped)
	p.parentKind = schema.GroupVersionKind{Group: p.Namespace + ".example.org", Version: "v1", Kind: "XStack"}
	p.childKind = p.parentKind.GroupVersion().WithKind("XDatabase")
	p.ServeFunction("script", p.runScript)
	p.function = p.FunctionName("script")
	p.installVersion("v1")

	p.xrd = installation.Definition(p.parentKind.Group, p.parentKind.Kind, v1.ScopeLegacyCluster, framework.OpenSchema)
	p.xrd.SetGroupVersionKind(v1.GroupVersion.WithKind(v1.KindCompositeResourceDefinition))
	p.xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: "Stack", Plural: "stacks"}
	p.composition = p.newComposition(p.parentKind, p.parentScript("good"))
	p.Create(p.composition.DeepCopy())
	p.Create(&watchv1alpha1.ProtectionPolicy{Name: p.Namespace, Spec: watchv1alpha1.ProtectionPolicySpec{
		Protect: []watchv1alpha1.ProtectionRule{{Namespaces: []string{p.Namespace}, ResourceName: "admin"}},
	}})
	p.Create(p.xrd.DeepCopy())
	scenario.CreateSource(p.Env, p.item)
	p.writeSource(map[string]string{"password": "only", "user": "first"})

	p.claim = p.Object(p.parentKind.GroupVersion().WithKind("Stack"), "claim")
	p.claim.Object["spec"] = p.ParseYAML("{compositionRef: {name: %s}, compositeDeletePolicy: Foreground, writeConnectionSecretToRef: {name: claim}}", p.composition.Name)
	p.Eventually("the claim's kind", framework.Succeeds(func() error { return p.Client.Create(p.T.Context(), p.claim) }))
	p.T.Cleanup(func() { p.Delete(p.claim) })
	p.child = p.Object(p.childKind, p.Namespace)
	p.child.SetNamespace("")
	p.waitUser("first")
	p.settle()
	p.recordObjects()
}

func (p *platform) recordObjects() {
	parent := p.Object(p.parentKind, fmt.Sprint(p.Field(p.claim, "spec", "resourceRef", "name")))
	parent.SetNamespace("")
	objects := []client.Object{p.claim, parent, p.child, p.secret("claim"), p.secret("child")}
	items := &unstructured.UnstructuredList{}
	items.SetGroupVersionKind(p.item)
	p.Must(p.Client.List(p.T.Context(), items, client.HasLabels{v1.LabelComposite}))
	if len(items.Items) != 8 {
		p.T.Fatalf("the platform has %d composed resources, want 8", len(items.Items))
	}
	p.passwords = map[string]string{}
	for i, item := range items.Items {
		objects = append(objects, &items.Items[i])
		if password, found, _ := unstructured.NestedString(item.Object, "spec", "password"); found {
			p.passwords[item.GetName()] = password
		}
	}
	p.uids = map[client.Object]types.UID{}
	for _, object := range objects {
		p.uids[object] = p.WaitUID(object)
	}
}

func (p *platform) newComposition(kind schema.GroupVersionKind, s scenario.Script) *v1.Composition {
	s.Namespace = p.Namespace
	c := installation.Composition(kind, s.Step(p.function))
	c.SetGroupVersionKind(v1.GroupVersion.WithKind(v1.KindComposition))
	c.Name += "-" + p.Namespace
	c.Annotations = map[string]string{v1.AnnotationDeletionGracePeriod: longGrace}
	c.Spec.WriteConnectionSecretsToNamespace = &p.Namespace
	return c
}

func (p *platform) parentScript(name string) scenario.Script {
	cache, child := scenario.NewResource(p.item, "cache"), scenario.NewResource(p.childKind, p.Namespace)
	cache.IfSource, child.PassSource = true, true
	child.Spec = map[string]any{"writeConnectionSecretToRef": map[string]any{"namespace": p.Namespace, "name": "child"}}
	return scenario.Script{Name: name, Source: p.item, Resources: scenario.Resources{
		"cache": cache, "bucket": scenario.NewResource(p.item, ""), "child": child,
		"admin": p.account(""), "account-0": p.account("reader"), "account-1": p.account("writer"),
	}}
}

func (p *platform) account(name string) scenario.Resource {
	r := scenario.NewResource(p.item, name)
	r.Password = true
	return r
}

// packaged returns the objects of a version of the Configuration. v1 and v2 desire the backup because of
// a default, whose field v2 renames. The version "faulty" does not desire it.
func (p *platform) packaged(version string) (*v1.CompositeResourceDefinition, *v1.Composition) {
	field := map[string]string{"v1": "backup", "v2": "backups", "faulty": "backup"}[version]
	database, replica, backup := scenario.NewResource(p.item, ""), scenario.NewResource(p.item, "replica"), scenario.NewResource(p.item, "backup")
	database.Spec = map[string]any{"writeConnectionSecretToRef": map[string]any{"name": "source"}}
	replica.IfField, backup.IfField = "enabled", field
	s := scenario.Script{Name: version, Resources: scenario.Resources{"database": database, "replica": replica, "backup": backup}}
	xrd := installation.Definition(p.childKind.Group, p.childKind.Kind, v1.ScopeLegacyCluster, fmt.Sprintf(`{"type":"object","properties":{
		"spec":{"type":"object","properties":{"enabled":{"type":"boolean"},%q:{"type":"boolean","default":true}}},
		"status":{"type":"object","properties":{"value":{"type":"string"}}}}}`, field))
	xrd.SetGroupVersionKind(v1.GroupVersion.WithKind(v1.KindCompositeResourceDefinition))
	xrd.Annotations = map[string]string{v1.AnnotationAllowErasure: "spec.backup,spec.backups"}
	if version == "faulty" {
		delete(s.Resources, "backup")
	}
	return xrd, p.newComposition(p.childKind, s)
}

// installVersion installs or upgrades the Configuration. A simulated cluster has no packages, so the test
// writes the same objects in the package manager's order.
func (p *platform) installVersion(version string) {
	xrd, composition := p.packaged(version)
	isFirst := p.version == ""
	p.version = version
	switch {
	case p.Cluster.IsSimulated() && isFirst:
		p.Create(xrd)
		p.Create(composition)
	case p.Cluster.IsSimulated():
		framework.Update(p.Env, xrd.DeepCopy(), func(d *v1.CompositeResourceDefinition) { d.Spec.Versions = xrd.Spec.Versions })
		framework.Update(p.Env, composition.DeepCopy(), func(c *v1.Composition) { c.Spec = composition.Spec })
	case isFirst:
		p.registry, p.pkg = registry.New(p.T), &pkgv1.Configuration{Name: p.Namespace}
		p.pkg.Spec.Package = p.push(xrd, composition)
		p.Create(p.pkg)
	default:
		p.MergePatch(p.pkg, `{"spec":{"package":%q}}`, p.push(xrd, composition))
	}
}

func (p *platform) push(xrd *v1.CompositeResourceDefinition, composition *v1.Composition) string {
	return p.registry.MustPush(p.T, "acme/database:"+p.version, registry.Package(registry.Meta(pkgv1.KindConfiguration, nil), composition, xrd))
}

// settle waits until the platform has recovered, and checks the properties.
func (p *platform) settle() {
	p.T.Helper()
	scenario.WaitRun(p.Env, p.claim, "good/1/")
	p.waitChild(true)
	p.WaitReady(p.claim, p.child)
	p.check()
}

func (p *platform) check() {
	p.T.Helper()
	for object, uid := range p.uids {
		if ok, observed := p.Intact(object, uid)(); !ok {
			p.T.Fatal(observed)
		}
	}
	for name, want := range p.passwords {
		if got := p.Field(p.Object(p.item, name), "spec", "password"); got != want {
			p.T.Fatalf("the password of %s changed from %s to %v", name, want, got)
		}
	}
	for _, name := range []string{"child", "claim"} {
		if got := p.Field(p.secret(name), "data", "password"); got != base64.StdEncoding.EncodeToString([]byte("only")) {
			p.T.Fatalf("the password in Secret %s is %v", name, got)
		}
	}
}

// waitChild waits until the nested XR has reconciled the parent's value with the installed version.
func (p *platform) waitChild(enabled bool) {
	p.T.Helper()
	scenario.WaitRun(p.Env, p.child, p.version+"/")
	p.Eventually(fmt.Sprint("the nested XR to reconcile enabled=", enabled), func() (bool, string) {
		child := p.Get(p.child)
		got, _, _ := unstructured.NestedBool(child.Object, "spec", "enabled")
		synced := framework.FindCondition(child, "Synced")
		return got == enabled && synced["status"] == "True" && synced["observedGeneration"] == child.GetGeneration(), fmt.Sprint(child.Object)
	})
}

// duringGap runs the function while the required object is missing, once both XRs have seen that.
func (p *platform) duringGap(run func()) {
	p.Delete(p.Object(p.item, "source"))
	scenario.WaitRun(p.Env, p.claim, "good/0/")
	p.waitChild(false)
	run()
	scenario.CreateSource(p.Env, p.item)
}

func (p *platform) gap() { p.duringGap(p.check) }

func (p *platform) breakWatch() {
	var outage *faults.Injection
	p.duringGap(func() {
		outage = p.Cluster.Operator.Proxy.Inject(faults.Fault{On: scenario.WatchesOf(p.item), Status: http.StatusServiceUnavailable})
		p.T.Cleanup(outage.Heal)
		p.Cluster.Operator.Proxy.Cut(faults.CutMode(p.random.IntN(3)), scenario.WatchesOf(p.item))
	})
	p.Eventually("an attempt to reconnect", func() (bool, string) {
		p.Cluster.Operator.Proxy.Cut(faults.Abruptly, scenario.WatchesOf(p.item)) // a watch may have been opening during the first cut
		return outage.Hits() > 0, "none"
	})
	outage.Heal()
}

func (p *platform) restart() {
	p.duringGap(func() {
		p.fleet.revokeOutsideTrials(true)
		p.Reconcile(p.child)
	})
}

func (p *platform) typo() {
	p.edits++
	s, grace := p.parentScript("typo-"+strconv.Itoa(p.edits)), longGrace
	key := []string{"cache", "bucket", "child"}[p.random.IntN(3)]
	r := s.Resources[key]
	delete(s.Resources, key)
	switch p.random.IntN(4) {
	case 0:
		// A resource whose name is still desired must survive even without a grace period.
		r.Kind, grace = r.Kind+"z", "0s"
	case 1:
		r.APIVersion, grace = "z"+r.APIVersion, "0s"
	case 2:
		r.IfField = "misspelled"
	default:
		key += "z"
	}
	s.Resources[key] = r
	p.setPipeline(s, grace)
	scenario.WaitRun(p.Env, p.claim, s.Name+"/")
	p.check()
	p.setPipeline(p.parentScript("good"), longGrace)
}

// renumber desires the accounts by metadata.name in a random order, so that they take each other's
// resource names. The revert no longer names the admin's object.
func (p *platform) renumber() {
	p.edits++
	s, names := p.parentScript("renumbered-"+strconv.Itoa(p.edits)), slices.Sorted(maps.Keys(p.passwords))
	delete(s.Resources, "admin")
	order := p.random.Perm(3)
	for i, j := range order {
		s.Resources["account-"+strconv.Itoa(i)] = p.account(names[j])
	}
	publish := func(script scenario.Script, grace string) {
		p.setPipeline(script, grace)
		scenario.WaitRun(p.Env, p.claim, script.Name+"/")
		p.check()
	}
	publish(s, longGrace)
	if p.random.IntN(2) == 0 {
		// An XR shows a run in its status even if a resource could not be applied.
		for i, j := range order {
			p.waitResourceName(names[j], "account-"+strconv.Itoa(i))
		}
		// A revert to a name that was ignored must hold the admin's object, which has another resource name now.
		misnamed, other := p.parentScript("misnamed-"+strconv.Itoa(p.edits)), p.Object(p.item, "other")
		misnamed.Resources["admin"] = p.account(other.GetName())
		publish(misnamed, "0s")
		p.WaitUID(other)
		p.WaitHold(p.claim)
		publish(s, longGrace)
		p.Delete(other)
	}
	publish(p.parentScript("good"), longGrace)
	admin := names[slices.IndexFunc(names, func(name string) bool { return name != "reader" && name != "writer" })]
	p.waitResourceName(admin, "admin")
}

func (p *platform) waitResourceName(item, want string) {
	p.T.Helper()
	p.Eventually("the resource name of "+item, p.HasField(p.Object(p.item, item), want, "metadata", "annotations", v1.AnnotationCompositionResourceName))
}

func (p *platform) setPipeline(s scenario.Script, grace string) {
	framework.Update(p.Env, p.composition.DeepCopy(), func(c *v1.Composition) {
		c.Annotations[v1.AnnotationDeletionGracePeriod], c.Spec = grace, p.newComposition(p.parentKind, s).Spec
	})
}

// relabel switches the revision while a resource is undesired for another reason.
func (p *platform) relabel() {
	p.duringGap(func() {
		p.edits++
		before := p.Field(p.claim, "spec", "compositionRevisionRef", "name")
		p.MergePatch(p.composition.DeepCopy(), `{"metadata":{"labels":{"edit":"%d"}}}`, p.edits)
		p.Eventually("a new revision", func() (bool, string) {
			now := p.Field(p.claim, "spec", "compositionRevisionRef", "name")
			return now != before, fmt.Sprint(now)
		})
	})
}

func (p *platform) upgrade() {
	for _, version := range []string{[]string{"v1", "v2", "faulty"}[p.random.IntN(3)], []string{"v1", "v2"}[p.random.IntN(2)]} {
		p.installVersion(version)
		scenario.WaitRun(p.Env, p.child, version+"/")
		p.check()
	}
}

func (p *platform) loseSecret() {
	p.edits++
	user := "user-" + strconv.Itoa(p.edits)
	p.Delete(p.secret("source"))
	p.Reconcile(p.child)
	p.check()
	p.writeSource(map[string]string{"user": user})
	p.waitUser(user)
	p.check()
	p.MergePatch(p.secret("source"), `{"stringData":{"password":"only"}}`)
}

// deleteDefinition deletes the XRD of the claim, and follows the documented recovery.
func (p *platform) deleteDefinition() {
	policy := []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground}[p.random.IntN(2)]
	// The XRD's ClusterRoles lapse until the new XRD has adopted the CRDs.
	p.ExpectForbidden("stacks")
	p.ExpectForbidden("xstacks")
	p.Must(p.Client.Delete(p.T.Context(), p.xrd, client.PropagationPolicy(policy)))
	p.WaitCondition(p.xrd, "Established", "False", "WaitingForInstances")
	p.check()
	scenario.RecoverDefinition(p.Env, p.xrd, p.xrd)
}

func (p *platform) secret(name string) *unstructured.Unstructured {
	return p.Object(corev1.SchemeGroupVersion.WithKind("Secret"), name)
}

func (p *platform) writeSource(data map[string]string) {
	p.Must(p.Client.Create(p.T.Context(), &corev1.Secret{Namespace: p.Namespace, Name: "source", Type: xr.SecretTypeConnection, StringData: data}))
}

func (p *platform) waitUser(user string) {
	p.T.Helper()
	p.Eventually("the claim's Secret", p.HasField(p.secret("claim"), base64.StdEncoding.EncodeToString([]byte(user)), "data", "user"))
}
