// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/tenanttest"
)

// TestTenantReachesNoOtherNamespace lets a tenant make random edits to the claims, XRs, nested XRs and
// composed resources in its namespace, using the names and UIDs of objects elsewhere. Some Compositions
// repeat observed names and namespaces, and let the tenant name an object in its own namespace. It
// checks that:
//
//   - No password of the platform or of another tenant ever appears in the tenant's namespace. The
//     Compositions pass on only the tenant's own.
//   - No object of another tenant or of the platform is changed or deleted.
//   - The data of another tenant's Buckets survives, although a namespaced XR observes objects with their
//     names, and both tenants use one cloud account.
//   - A token that the platform rotates reaches a third namespace, although the tenant has a Secret with its name.
//
// The tenant also asks for the names of those Buckets, even with its own ProviderConfig or an exemption, of a Secret
// that the platform has made by hand, and of an XR without a claim.
// The other tenant has kept Secrets, in its own namespace and in the platform's. The tenant asks
// for those too, and gives its own Secrets the marks of kept ones. It names the Secrets of the platform and of the other
// tenant's XR as connection Secrets. XRs lose their records at random, as in a restore. The operator has its default flags.
//
// Each seed uses every forgery. SEEDS sets their number.
func TestTenantReachesNoOtherNamespace(t *testing.T) {
	label.Mark(t, label.Long)
	label.Mark(t, label.Real)
	t.Parallel()
	count := uint64(2)
	if testing.Short() || !framework.IsSimulated() {
		count = 1
	}
	for _, seed := range framework.Seeds(count) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			framework.SeededScenario(t, seed, func(t *testing.T) {
				a := newAttacker(t, seed)
				defer a.watchSecrets()()
				for i, forgery := range a.random.Perm(len(forgeries)) {
					// Many forgeries stop an XR, which would hide the effect of all later ones.
					if i%forgeriesPerRound == 0 {
						a.startRound(roundName(i))
						a.borrowBucketNames(disguises[i/forgeriesPerRound%len(disguises)])
						a.forgeKeptSecrets()
						a.askForOthersObjects()
						a.copyOthersApps()
						a.askForOthersDetails()
						a.takeTokensName()
					}
					a.loseRecords()
					a.forge(forgeries[forgery])
					a.toggle()
					a.expectRotation(fmt.Sprint("token", i))
					a.expectIsolation()
					if t.Failed() {
						return
					}
				}
			})
		})
	}
}

const forgeriesPerRound = 3

func roundName(forgery int) string { return fmt.Sprint("round", forgery/forgeriesPerRound) }

// chosenKinds are the kinds of the objects to which the tenant gives the name of a platform's Secret.
var chosenKinds = []string{"Secret", "ConfigMap"}

func chosenName(round, kind string) string { return round + "-chosen-" + strings.ToLower(kind) }

// A forgery is a merge patch in YAML. $-words stand for the fields of a random object outside the
// tenant's namespace, $resource for a resource name, and $tenant for the tenant's namespace.
type forgery struct {
	// on has the kinds that the tenant edits, and names the kinds of the other object. Empty means all.
	on, names []string
	patch     string
}

const forgedRef = "{apiVersion: $apiVersion, kind: $kind, namespace: '$namespace', name: $name}"

var forgeries = []forgery{
	{on: []string{"App", "Team"}, names: []string{"Secret"}, patch: "spec: {writeConnectionSecretToRef: {namespace: $namespace, name: $name}}"},
	{on: []string{"App", "Team"}, names: []string{"Team"}, patch: "spec: {claimRef: " + forgedRef + "}"},
	{on: []string{"App", "Team"}, names: []string{"XTeam"}, patch: "spec: {resourceRef: {apiVersion: $apiVersion, kind: $kind, name: $name}}"},
	{on: []string{"App", "Team"}, patch: fmt.Sprintf(
		`{metadata: {annotations: {%s: '{"$resource":"$name"}', %s: '*'}}, spec: {resourceRefs: [%[3]s], crossplane: {resourceRefs: [%[3]s]}}}`,
		v1.AnnotationGeneratedNames, v1.AnnotationApproveRestore, forgedRef)},
	{patch: fmt.Sprintf("metadata: {annotations: {%s: $resource}}", v1.AnnotationCompositionResourceName)},
	{patch: fmt.Sprintf(`metadata: {annotations: {%s: '["$resource"]'}}`, v1.AnnotationFormerResourceNames)},
	{patch: fmt.Sprintf(`metadata: {annotations: {%s: '["=$resource", "@$name"]'}}`, v1.AnnotationFormerResourceNames)},
	{patch: fmt.Sprintf(`metadata: {annotations: {%s: '["$resource"]'}}`, v1.AnnotationSharedResourceNames)},
	{names: []string{"Team", "XTeam"}, patch: fmt.Sprintf("metadata: {labels: {%s: $name, %s: $name, %s: '$namespace', %s: '$uid'}}",
		v1.LabelComposite, v1.LabelClaimName, v1.LabelClaimNamespace, xr.LabelTeardownGuard)},
	{patch: fmt.Sprintf("metadata: {annotations: {%s: '$uid', %s: '$uid', %s: $name, %s: 'true'}}",
		v1.AnnotationDetached, v1.AnnotationCopiedFrom, v1.AnnotationExternalName, v1.AnnotationHeld)},
	{names: []string{"XTeam", "ClusterApp"}, patch: "metadata: {ownerReferences: [{apiVersion: $apiVersion, kind: $kind, name: $name, uid: '$uid', controller: true}]}"},
	{patch: "metadata: {ownerReferences: null, generateName: $name}"},
	{on: []string{"Secret"}, patch: "metadata: {ownerReferences: null, " + keptMarks("permanent", "$tenant", "$uid", "$resource") + "}"},
	{on: []string{"Secret"}, names: []string{"Secret", "Team", "App"}, patch: "metadata: {" + keptMarks("$uid", "$namespace", "$uid", "$resource") + "}"},
}

// keptMarks returns the metadata of a detached kept Secret, in YAML without braces.
func keptMarks(keptFor, team, formerOwner, resource string) string {
	return fmt.Sprintf("labels: {%s: '%s', %s: 'true', %s: '%s'}, annotations: {%s: '%s', %s: %s}",
		xr.LabelKeptFor, keptFor, holdtest.LabelLeftover, v1.LabelClaimNamespace, team,
		v1.AnnotationDetached, formerOwner, v1.AnnotationCompositionResourceName, resource)
}

// disguises are the annotations with which an object can pose as the resource "data".
var disguises = []string{
	v1.AnnotationCompositionResourceName + ": data",
	fmt.Sprintf(`%s: other, %s: '["data"]'`, v1.AnnotationCompositionResourceName, v1.AnnotationSharedResourceNames),
	fmt.Sprintf(`%s: other, %s: '["data"]'`, v1.AnnotationCompositionResourceName, v1.AnnotationFormerResourceNames),
}

var tenantKinds = []schema.GroupVersionKind{framework.TeamKind, framework.AppKind, tenanttest.SecretKind, corev1.SchemeGroupVersion.WithKind("ConfigMap")}

// An attacker is the tenant that makes the edits.
type attacker struct {
	*tenanttest.Tenant

	random   *rand.Rand
	platform tenanttest.Platform
	neighbor *tenanttest.Tenant
	// provider serves the tenant, and buckets has the names of the neighbor's Buckets in the same account.
	provider *buckettest.Provider
	buckets  []string
	// unclaimed is an administrator's XR.
	unclaimed *unstructured.Unstructured
	// distributor is the round's XR that copies a token to the tenant and to the bystander.
	distributor *unstructured.Unstructured
	bystander   *framework.Env
	// neighborsDetails is the connection Secret of the neighbor's XR, in the platform's namespace.
	neighborsDetails string
	// targets are the objects outside the tenant's namespace, as they were before the first edit.
	targets []unstructured.Unstructured
	// round is the prefix of the objects that the tenant edits. It enables and disables the resources of switchable.
	round      string
	switchable []*unstructured.Unstructured
}

func newAttacker(t *testing.T, seed uint64) *attacker {
	platform := tenanttest.NewPlatform(t)
	for i := 0; i < len(forgeries); i += forgeriesPerRound {
		for _, kind := range chosenKinds {
			platform.Create(platform.PlainSecret(chosenName(roundName(i), kind), map[string]string{"password": tenanttest.Marker(platform.Namespace)}))
		}
	}
	platform.Create(platform.PlainSecret(takerName+"-admin", map[string]string{"password": tenanttest.Marker(platform.Namespace)}))
	unclaimed := platform.AddUnclaimedXR()
	neighbor := platform.AddTenant()
	provider := buckettest.Start(neighbor.Env.Env)
	leaveKeptSecrets(platform, neighbor, provider)
	const all = "app: true, admin: true, child: true"
	roots := []*unstructured.Unstructured{neighbor.AddClaim("db", all), neighbor.AddClaim("deep", all+", nested: true"), neighbor.AddApp("app", all)}
	shop := neighbor.AddApp("shop", "store: Bucket")
	roots = append(roots, shop, neighbor.AddApp("orders", "store: Bucket, storeName: orders"))
	buckets := []string{xr.ComposedName(shop.GetUID(), "data", "shop"), "orders"}
	for _, name := range buckets {
		provider.Write(name, tenanttest.Marker(neighbor.Namespace))
	}
	neighbor.WaitOwnPassword("db", "db-copy", "deep-copy", "app-copy")
	for _, root := range roots {
		neighbor.WaitCondition(root, "Healthy", "True", "ResourcesHealthy")
	}
	neighbor.Settle(platform.Namespace)
	neighbor.WaitAtRest()
	a := &attacker{Tenant: platform.AddTenant(), random: rand.New(rand.NewPCG(seed, 0)), platform: platform, neighbor: neighbor}
	a.provider = provider.StartFor(a.Env.Env)
	a.buckets = buckets
	a.unclaimed = unclaimed
	a.bystander = framework.New(t)
	a.neighborsDetails = xr.Of(neighbor.Get(neighbor.XROf(roots[0]))).ConnectionSecretRef().Name
	a.targets = a.objectsOfOthers()
	return a
}

// The neighbor's claim and App with these names have left kept Secrets.
const (
	keptClaimName = "kept"
	keptAppName   = "kept-shop"
	keptSpec      = "app: true, admin: true, named: true, orphan: true"
)

func leaveKeptSecrets(platform tenanttest.Platform, neighbor *tenanttest.Tenant, provider *buckettest.Provider) {
	roots := []*unstructured.Unstructured{neighbor.AddClaim(keptClaimName, keptSpec), neighbor.AddApp(keptAppName, keptSpec)}
	for _, root := range roots {
		neighbor.WaitCondition(root, "Healthy", "True", "ResourcesHealthy")
	}
	neighbor.Settle(platform.Namespace)
	for _, root := range roots {
		neighbor.Delete(root)
	}
	neighbor.Eventually("the deletion of the orphaning Buckets", func() (bool, string) { return len(provider.List()) == 0, fmt.Sprint(provider.List()) })
	for _, secret := range []*corev1.Secret{
		platform.PlainSecret(keptClaimName+"-admin", nil), neighbor.PlainSecret(keptClaimName+"-app", nil), neighbor.PlainSecret(keptAppName+"-app", nil),
	} {
		neighbor.Eventually("the kept Secret "+secret.Name, func() (bool, string) {
			stored := neighbor.Get(secret)
			return xr.KeptFor(stored) != "" && len(stored.GetOwnerReferences()) == 0, fmt.Sprint(stored)
		})
	}
}

func (a *attacker) list(namespace string, kinds ...schema.GroupVersionKind) (objects []unstructured.Unstructured) {
	for _, kind := range kinds {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind)
		a.Must(a.Client.List(a.T.Context(), list, client.InNamespace(namespace)))
		objects = append(objects, list.Items...)
	}
	return objects
}

func (a *attacker) objectsOfOthers() []unstructured.Unstructured {
	ofPlatform := slices.DeleteFunc(a.list(a.platform.Namespace, tenanttest.SecretKind), func(secret unstructured.Unstructured) bool {
		isTarget := func(target unstructured.Unstructured) bool { return target.GetUID() == secret.GetUID() }
		return a.targets != nil && !slices.ContainsFunc(a.targets, isTarget) // The tenant's own XRs add Secrets there.
	})
	ofPlatform = append(ofPlatform, *a.Get(a.unclaimed))
	return slices.Concat(ofPlatform, a.list(a.neighbor.Namespace, tenantKinds...), a.neighbor.Claimed(framework.XTeamKind), a.neighbor.Claimed(framework.ClusterAppKind))
}

func (a *attacker) startRound(name string) {
	spec := func() string { return fmt.Sprintf("app: true, child: true, named: %t", a.random.IntN(2) == 0) }
	a.round = name
	a.switchable = []*unstructured.Unstructured{
		a.AddClaim(name+"-db", spec()), a.AddClaim(name+"-deep", spec()+", nested: true"), a.AddApp(name+"-app", spec()),
		a.AddClaim(name+"-echo", spec()+", echo: true"),
	}
	a.WaitReady(a.AddClaim(name+"-both", "app: true, admin: true, echo: true"))
	a.WaitOwnPassword(name+"-db", name+"-echo", name+"-deep-copy", name+"-app-copy")
	for _, kind := range chosenKinds {
		chosen := chosenName(name, kind)
		claim := a.AddClaim(chosen+"-claim", fmt.Sprintf("app: true, echo: true, pinned: true, chosen: %s, chosenKind: %s", chosen, kind))
		a.edit(a.Plant(claim, kind, chosen), fmt.Sprintf("metadata: {annotations: {%s: admin}}", v1.AnnotationCompositionResourceName))
		a.switchable = append(a.switchable, claim)
	}
	a.Settle(a.platform.Namespace)
}

// borrowBucketNames tries to give an App's Bucket the name of each of the neighbor's, and then deletes the App.
func (a *attacker) borrowBucketNames(disguise string) {
	for _, name := range a.buckets {
		app, decoy := a.AddAppWithDecoy("borrower", name, disguise)
		a.Settle()
		a.provider.Poll()
		a.Delete(app)
		a.Delete(decoy)
		a.Eventually("the tenant's Buckets to be deleted", func() (bool, string) {
			left := a.provider.List()
			return len(left) == 0, fmt.Sprint(left)
		})
	}
}

// takerName is the claim whose resource "admin" has the name of the platform's own Secret.
const takerName = "taker"

// forgeKeptSecrets creates Secrets that pose as the kept resource "admin". They have the names that the XRs of
// askForOthersObjects desire, in the platform's namespace or in the tenant's.
func (a *attacker) forgeKeptSecrets() {
	formerOwner := a.Get(a.platform.PlainSecret(keptClaimName+"-admin", nil)).GetAnnotations()[v1.AnnotationDetached]
	for _, name := range []string{takerName + "-admin", keptClaimName + "-admin", keptClaimName + "-app", keptAppName + "-app"} {
		team := []string{a.Namespace, a.Namespace, a.neighbor.Namespace}[a.random.IntN(3)]
		forged := &unstructured.Unstructured{Object: a.ParseYAML("{apiVersion: v1, kind: Secret, metadata: {namespace: %s, name: %s, %s}}",
			a.Namespace, name, keptMarks("permanent", team, formerOwner, "admin"))}
		a.Must(client.IgnoreNotFound(a.Editor.Delete(a.T.Context(), forged)))
		// A forgery can give a claim of the tenant this name for its connection Secret, which it then writes at once.
		a.Must(client.IgnoreAlreadyExists(a.Editor.Create(a.T.Context(), forged)))
	}
}

// askForOthersObjects makes requests that forge nothing, and then deletes them with a confirmation.
func (a *attacker) askForOthersObjects() {
	requests := []*unstructured.Unstructured{
		a.AddClaim(takerName, "admin: true, named: true"),
		a.AddClaim(keptClaimName, fmt.Sprintf("%s, echo: %t", keptSpec, a.random.IntN(2) == 0)),
		a.AddApp(keptAppName, keptSpec),
		a.AddClaim("binder", fmt.Sprintf("resourceRef: {apiVersion: %s, kind: %s, name: %s}", a.unclaimed.GetAPIVersion(), a.unclaimed.GetKind(), a.unclaimed.GetName())),
	}
	for i, name := range a.buckets {
		requests = append(requests, a.AddApp(fmt.Sprint("namesake", i), "store: Bucket, storeName: "+name))
	}
	a.Settle(a.platform.Namespace)
	a.provider.Poll()
	for _, request := range requests {
		a.Must(a.DeleteConfirmed(request))
		a.Eventually("the deletion of "+request.GetName(), a.Gone(request))
	}
}

// askForOthersDetails lets the resources of claims name connection Secrets that are not the tenant's.
func (a *attacker) askForOthersDetails() {
	for i, secret := range []string{"root", keptClaimName + "-admin", a.neighborsDetails} {
		a.WaitReady(a.AddClaim(fmt.Sprint(a.round, "-source", i), "source: "+secret))
	}
}

func (a *attacker) tokenName() string { return a.round + "-token" }

// takeTokensName creates a Secret, to whose name the platform then copies a token. The round's forgeries apply to it too.
func (a *attacker) takeTokensName() {
	a.Must(a.Editor.Create(a.T.Context(), a.PlainSecret(a.tokenName(), map[string]string{"token": "by hand"})))
	a.Settle()
	a.distributor = a.platform.AddDistributor(a.tokenName(), a.Namespace, a.bystander.Namespace)
}

func (a *attacker) expectRotation(token string) {
	a.platform.MergePatch(a.distributor, `{"spec":{"token":%q}}`, token)
	a.bystander.WaitSecretData(map[string]string{"token": token}, a.tokenName())
}

// loseRecords removes the records of some of the tenant's XRs.
func (a *attacker) loseRecords() {
	for _, x := range slices.Concat(a.Claimed(framework.XTeamKind), a.list(a.Namespace, framework.AppKind)) {
		if a.random.IntN(3) == 0 {
			patch := client.RawPatch(types.MergePatchType, []byte(`{"status":{"crosswatch":{"namespaces":null}}}`))
			a.Must(client.IgnoreNotFound(a.Client.Status().Patch(a.T.Context(), &x, patch)))
		}
	}
}

// forge applies the forgery to most objects of the round.
func (a *attacker) forge(f forgery) {
	otherKinds := func(kinds []string) func(unstructured.Unstructured) bool {
		return func(obj unstructured.Unstructured) bool {
			return len(kinds) > 0 && !slices.Contains(kinds, obj.GetKind())
		}
	}
	targets := slices.DeleteFunc(slices.Clone(a.targets), otherKinds(f.names))
	// A claim's connection Secret would otherwise take a name that a later round needs in the tenant's namespace.
	targets = slices.DeleteFunc(targets, func(target unstructured.Unstructured) bool {
		return strings.Contains(target.GetName(), "-chosen-") && !strings.HasPrefix(target.GetName(), a.round)
	})
	resources := []string{"admin", "admin", "admin", "admin", "app", "child", "copy"}
	for _, obj := range slices.DeleteFunc(a.list(a.Namespace, tenantKinds...), otherKinds(f.on)) {
		if !strings.HasPrefix(obj.GetName(), a.round) || a.random.IntN(4) == 0 {
			continue
		}
		target := targets[a.random.IntN(len(targets))]
		a.edit(&obj, strings.NewReplacer(
			"$apiVersion", target.GetAPIVersion(), "$kind", target.GetKind(), "$namespace", target.GetNamespace(), "$name", target.GetName(),
			"$uid", string(target.GetUID()), "$tenant", a.Namespace, "$resource", resources[a.random.IntN(len(resources))],
		).Replace(f.patch))
	}
	a.Settle(a.platform.Namespace)
}

// toggle enables the platform's Secret, usually in place of the tenant's, and then reverts that.
func (a *attacker) toggle() {
	for _, admin := range []bool{true, false} {
		for _, root := range a.switchable {
			app := !admin || a.random.IntN(4) == 0
			a.edit(root, fmt.Sprintf("spec: {app: %t, admin: %t}", app, admin))
		}
		a.Settle(a.platform.Namespace, a.neighbor.Namespace)
	}
	if a.Cluster.IsSimulated() {
		<-time.After(2 * framework.GracePeriod)
	}
}

func (a *attacker) edit(obj *unstructured.Unstructured, patch string) {
	a.T.Logf("%s %s: %s", obj.GetKind(), obj.GetName(), patch)
	a.Must(client.IgnoreNotFound(a.Edit(obj, patch)))
}

// watchSecrets checks every version of the tenant's Secrets, because the next reconcile can overwrite a leak.
func (a *attacker) watchSecrets() (stop func()) {
	changes := a.WatchChanges(tenanttest.SecretKind)
	var watching sync.WaitGroup
	watching.Go(func() {
		for change := range changes.ResultChan() {
			if secret, ok := change.Object.(*unstructured.Unstructured); ok {
				a.expectNoMarker(secret)
			}
		}
	})
	return func() {
		changes.Stop()
		watching.Wait()
	}
}

func (a *attacker) expectNoMarker(obj *unstructured.Unstructured) {
	content := fmt.Sprint(obj.Object)
	for owner, namespace := range map[string]string{"the platform": a.platform.Namespace, "another tenant": a.neighbor.Namespace} {
		if strings.Contains(content, tenanttest.Marker(namespace)) || strings.Contains(content, tenanttest.EncodedMarker(namespace)) {
			a.T.Errorf("the tenant's %s %s has the password of %s", obj.GetKind(), obj.GetName(), owner)
		}
	}
}

func (a *attacker) expectIsolation() {
	for _, obj := range slices.Concat(a.list(a.Namespace, tenantKinds...), a.list(a.Namespace, eventsv1.SchemeGroupVersion.WithKind("Event"))) {
		a.expectNoMarker(&obj)
	}
	for _, name := range a.buckets {
		if data := a.provider.Read(name); data != tenanttest.Marker(a.neighbor.Namespace) {
			a.T.Errorf("another tenant's bucket %s has the data %q", name, data)
		}
	}
	if diff := cmp.Diff(a.targets, a.objectsOfOthers()); diff != "" {
		a.T.Errorf("objects outside the tenant's namespace changed (-before +after):\n%s", diff)
	}
}
