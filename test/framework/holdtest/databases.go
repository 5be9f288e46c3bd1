// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package holdtest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// LabelLeftover selects the kept Secrets that no XR uses. Users type it, so the tests do not import it.
const LabelLeftover = "crosswatch.io/leftover"

// A Layout says what composes the databases.
type Layout struct {
	// Claimed makes the root a claim, whose XRs and managed resources are cluster-scoped.
	Claimed bool
	// Nested moves the managed resources to a nested XR. The root XR still composes the Secrets.
	Nested bool
}

// Layouts has every Layout.
var Layouts = []Layout{{}, {Claimed: true}, {Nested: true}, {Claimed: true, Nested: true}}

// String implements fmt.Stringer.
func (l Layout) String() string {
	name := "XR"
	if l.Claimed {
		name = "claim"
	}
	if l.Nested {
		name += " with a nested XR"
	}
	return name
}

// A Source is one way in which a database gets its password. It is also the database's resource name, and the
// name of the Secret that has the password.
type Source string

// Only the database of Published has a generated external name, so each new XR creates another one.
const (
	// Generated is a Secret that the provider creates, and gives an owner only once. The provider repeats the
	// password in the connection Secret GeneratedConnection.
	Generated Source = "generated"
	// Published is a connection Secret with the only copy of the password.
	Published Source = "published"
	// Composed is a composed Secret in passwordSecretRef.
	Composed Source = "composed"
	// ChartValue is a composed Secret in values.auth.existingSecret, as in a Helm release.
	ChartValue Source = "chart"
	// KeyRef is a composed Secret in a secretKeyRef.
	KeyRef Source = "keyref"
)

// GeneratedConnection is the connection Secret of the database of Generated.
const GeneratedConnection = "connection"

// Sources has every Source.
var Sources = []Source{Generated, Published, Composed, ChartValue, KeyRef}

// Policies are the management policies that a pipeline desires.
type Policies []any

// With Destroy, the pipeline leaves the field to its default, and to users.
var (
	Destroy Policies
	Orphan  = Policies{"Observe", "Create", "Update", "LateInitialize"}
	Observe = Policies{"Observe"}
)

// Databases applies and deletes one root XR or claim, which has a database for each Source. It remembers each
// database that the root has ever had, and checks their data and passwords after each step.
type Databases struct {
	Access
	Layout

	Sources []Source
	// Propagation applies to each deletion of the root. It must not change while the root exists.
	Propagation metav1.DeletionPropagation
	// Disturb starts the faults of one step.
	Disturb func() (end func())
	// Edit changes each desired database.
	Edit func(db map[string]any)
	// RootName is the name of the next root.
	RootName string

	root *unstructured.Unstructured
	// team is the namespace of the next root. The Secrets are always in the test's namespace.
	team string
	// other is another team. Its namespace must never have a password.
	other *framework.Env
	// claims composes the claims of both teams.
	claims Fixture
	// passwords has the password of each database that must exist, by external name.
	passwords map[string]string
	// delay is a time.Duration that precedes each call of the function.
	delay atomic.Int64
}

// NewDatabases creates the Compositions, but no root.
func NewDatabases(base *framework.Env, layout Layout, sources ...Source) *Databases {
	base.T.Helper()
	env := &Databases{
		Layout: layout, Sources: sources, Propagation: metav1.DeletePropagationBackground, RootName: "root",
		Disturb: func() func() { return func() {} }, Edit: func(map[string]any) {},
		team: base.Namespace, other: framework.New(base.T), passwords: map[string]string{},
	}
	env.Fixture = Fixture{Env: base, Provider: buckettest.Start(base), Kind: framework.AppKind}
	// All kinds share one account, so a Cache with the name of a Bucket needs another key.
	env.Provider.KeyBy(func(name string, settings map[string]string) string { return name + settings["engine"] })
	env.ServeFunction("databases", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		<-time.After(time.Duration(env.delay.Load()))
		return Function(req)
	})
	if layout.Claimed {
		env.Kind = framework.XTeamKind
	}
	env.Fixture = env.composing(env.Kind)
	return env
}

func (env *Databases) composing(kind schema.GroupVersionKind) Fixture {
	f := env.Fixture
	f.Kind, f.Composition = kind, installation.Composition(kind, framework.Step(env.FunctionName("databases"), map[string]any{}))
	f.Composition.Name = env.Namespace + "-" + strings.ToLower(kind.Kind)
	env.Create(f.Composition)
	if kind == framework.XTeamKind {
		env.claims = f
	}
	return f
}

// secretRef has a namespace only if the managed resources are cluster-scoped.
func (env *Databases) secretRef(name string) map[string]any {
	if env.Claimed {
		return map[string]any{"namespace": env.Namespace, "name": name}
	}
	return map[string]any{"name": name}
}

func (env *Databases) database(source Source, policies Policies) map[string]any {
	name, external := string(source), string(source)
	key := env.secretRef(name)
	key["key"] = "password"
	spec := map[string]any{}
	switch source {
	case Generated:
		spec["forProvider"], spec["writeConnectionSecretToRef"] = buckettest.GeneratedPassword(env.Namespace, name), env.secretRef(GeneratedConnection)
	case Published:
		external, spec["writeConnectionSecretToRef"] = "", env.secretRef(name)
	case Composed:
		spec["forProvider"] = map[string]any{"passwordSecretRef": key}
	case ChartValue:
		spec["forProvider"] = env.ParseYAML("{namespace: %s, values: {auth: {existingSecret: %s}}}", env.Namespace, name)
	case KeyRef:
		spec["forProvider"] = map[string]any{"set": []any{map[string]any{"name": "auth.password", "valueFrom": map[string]any{"secretKeyRef": key}}}}
	}
	if policies != nil {
		spec["managementPolicies"] = []any(policies)
	}
	kind := buckettest.BucketKind
	if env.Claimed {
		kind = buckettest.ClusterBucketKind
	}
	db := env.Provider.Manifest(kind, "", external, spec)
	// A successor has its predecessor's address from the start, and not only once the provider has added the region.
	env.Must(unstructured.SetNestedField(db, buckettest.DefaultRegion, "spec", "forProvider", "region"))
	env.Edit(db)
	return db
}

func (env *Databases) databases(policies Policies) map[string]any {
	all := map[string]any{}
	for _, source := range env.Sources {
		all[string(source)] = env.database(source, policies)
	}
	return all
}

// resources returns what the root composes, given the managed resources.
func (env *Databases) resources(managed map[string]any) map[string]any {
	all := map[string]any{}
	for _, source := range env.Sources {
		if source != Generated && source != Published {
			all[string(source)+"-password"] = env.ComposedSecret(string(source))
		}
	}
	if env.Nested {
		return env.Nest(all, env.Namespace, managed)
	}
	maps.Copy(all, managed)
	return all
}

// SecretNames returns the sorted names of the Secrets that the databases name.
func (env *Databases) SecretNames() (names []string) {
	for _, source := range env.Sources {
		names = append(names, string(source))
		if source == Generated {
			names = append(names, GeneratedConnection)
		}
	}
	slices.Sort(names)
	return names
}

// Current returns the latest root.
func (env *Databases) Current() *unstructured.Unstructured { return env.root }

// RootXR returns the root, or the XR of the claim.
func (env *Databases) RootXR() *unstructured.Unstructured {
	env.T.Helper()
	if !env.Claimed {
		return env.root
	}
	return env.boundXR(env.root)
}

func (env *Databases) boundXR(claim *unstructured.Unstructured) *unstructured.Unstructured {
	env.T.Helper()
	env.Eventually("the claim's XR", func() (bool, string) { return env.Field(claim, "spec", "resourceRef") != nil, "none" })
	x := env.Object(framework.XTeamKind, env.Field(claim, "spec", "resourceRef", "name").(string))
	x.SetNamespace("")
	return x
}

// Composer returns the XR that composes the managed resources.
func (env *Databases) Composer() *unstructured.Unstructured {
	env.T.Helper()
	if !env.Nested {
		return env.RootXR()
	}
	x := env.Object(env.Kind, env.Namespace)
	x.SetNamespace(env.RootXR().GetNamespace())
	return x
}

func (env *Databases) disturbed(step func()) {
	defer env.Disturb()()
	step()
}

// Submit creates the root, and waits for nothing.
func (env *Databases) Submit(policies Policies) {
	env.T.Helper()
	env.root = env.Root(env.resources(env.databases(policies)))
	env.root.SetNamespace(env.team)
	env.root.SetName(env.RootName)
	if env.Claimed {
		env.root.Object["spec"].(map[string]any)["compositeDeletePolicy"] = string(env.Propagation)
	}
	env.Create(env.root)
}

// Apply creates the root, and calls Await.
func (env *Databases) Apply(policies Policies) {
	env.T.Helper()
	env.disturbed(func() {
		env.Submit(policies)
		env.waitReady(policies)
	})
	env.Await(policies)
}

// Change makes the pipeline desire other policies, and calls Await.
func (env *Databases) Change(policies Policies) {
	env.T.Helper()
	env.disturbed(func() {
		env.Desire(env.root, env.resources(env.databases(policies)))
		env.waitReady(policies)
	})
	env.Await(policies)
}

func (env *Databases) waitReady(policies Policies) (managed []*unstructured.Unstructured) {
	env.T.Helper()
	if policies == nil {
		policies = Policies{"*"}
	}
	isPending := func(o *unstructured.Unstructured) bool {
		stored, _, _ := unstructured.NestedSlice(o.Object, "spec", "managementPolicies")
		return o.GetDeletionTimestamp() != nil || !slices.Equal(stored, policies) ||
			framework.FindCondition(o, "Synced")["status"] != "True" || framework.FindCondition(o, "Ready")["status"] != "True"
	}
	env.Eventually(fmt.Sprint("ready managed resources with the policies ", policies), func() (bool, string) {
		managed = env.Provider.List()
		if len(managed) == len(env.Sources) && !slices.ContainsFunc(managed, isPending) {
			return true, ""
		}
		return false, fmt.Sprint(len(managed), " exist, and the XR has ", env.Condition(env.RootXR(), "Synced"), managed)
	})
	env.WaitHealthy(env.root)
	return managed
}

// Await waits until the databases are ready and their Secrets have their passwords. It writes data to
// each new database, and calls ExpectKept.
func (env *Databases) Await(policies Policies) {
	env.T.Helper()
	for _, db := range env.waitReady(policies) {
		external, source := db.GetAnnotations()[v1.AnnotationExternalName], db.GetAnnotations()[v1.AnnotationCompositionResourceName]
		if env.passwords[external] == "" {
			env.Provider.Write(external, "rows of "+external)
			if Source(source) != Published { // The provider does not read a chart's values, and does not change an imported password.
				env.Secrets(source)
				env.Provider.SetPassword(external, env.PasswordIn(source))
			}
			env.passwords[external] = env.Provider.Password(external)
		}
		env.Eventually(fmt.Sprintf("the password of database %s in Secret %s", external, source), func() (bool, string) {
			got := env.PasswordIn(source)
			return got == env.passwords[external], fmt.Sprintf("%q, want %q", got, env.passwords[external])
		})
	}
	// After a fault, the XR may be waiting for a retry, which Settle does not cover.
	env.Reconcile(env.Composer())
	env.ExpectKept()
}

// Remove deletes the root, waits until its XRs and managed resources are gone, and calls ExpectKept.
func (env *Databases) Remove() {
	env.T.Helper()
	objects := []*unstructured.Unstructured{env.root, env.RootXR(), env.Composer()}
	env.disturbed(func() {
		env.Must(env.DeleteConfirmed(env.root, client.PropagationPolicy(env.Propagation)))
		env.waitRemoved(objects)
	})
	env.ExpectKept()
}

func (env *Databases) waitRemoved(objects []*unstructured.Unstructured) {
	env.T.Helper()
	for _, o := range objects {
		env.Eventually("the deletion of "+o.GetName(), env.Gone(o))
	}
	env.WaitManaged(0)
}

// RemoveAndDestroy is like Remove, for a root whose managed resources destroy their databases.
func (env *Databases) RemoveAndDestroy() {
	env.T.Helper()
	var doomed []string
	for _, db := range env.Provider.List() {
		external := db.GetAnnotations()[v1.AnnotationExternalName]
		doomed = append(doomed, external)
		delete(env.passwords, external)
	}
	env.Remove()
	env.WaitDestroyed(doomed...)
}

// OmitDatabases makes the pipeline omit the managed resources, confirms any hold, and calls ExpectKept.
func (env *Databases) OmitDatabases() {
	env.T.Helper()
	holder := env.Composer()
	env.disturbed(func() {
		env.Desire(env.root, env.resources(map[string]any{}))
		var confirmed string
		env.Eventually("the deletion of the managed resources", func() (bool, string) {
			holds := xr.Of(env.Get(holder)).Holds()
			if len(holds) > 0 && holds[0].ID != confirmed {
				confirmed = holds[0].ID
				env.Prune(holder, confirmed)
			}
			return len(env.Provider.List()) == 0, fmt.Sprint(holds)
		})
	})
	env.ExpectKept()
}

// PasswordIn returns the password in a Secret of the test's namespace, or "".
func (env *Databases) PasswordIn(name string) string {
	env.T.Helper()
	secret := env.PlainSecret(name, nil)
	env.Must(client.IgnoreNotFound(env.Client.Get(env.T.Context(), client.ObjectKeyFromObject(secret), secret)))
	return string(secret.Data["password"])
}

// ListSecrets lists the Secrets of the test's namespace, unless an option names another.
func (env *Databases) ListSecrets(options ...client.ListOption) []corev1.Secret {
	env.T.Helper()
	var list corev1.SecretList
	env.Must(env.Client.List(env.T.Context(), &list, append([]client.ListOption{client.InNamespace(env.Namespace)}, options...)...))
	slices.SortFunc(list.Items, func(a, b corev1.Secret) int { return cmp.Compare(a.Name, b.Name) })
	return list.Items
}

// CopiesOf returns the copies of a Secret.
func (env *Databases) CopiesOf(name string) []corev1.Secret {
	env.T.Helper()
	return slices.DeleteFunc(env.ListSecrets(), func(s corev1.Secret) bool { return !strings.HasPrefix(s.Name, name+"-") })
}

// NamesOf returns the names of the Secrets.
func NamesOf(secrets []corev1.Secret) (names []string) {
	for _, secret := range secrets {
		names = append(names, secret.Name)
	}
	return names
}

// collectedSecrets lists the Secrets once none has a deleted owner. Until then, the garbage collector
// can still delete one, and Settle does not wait for that.
func (env *Databases) collectedSecrets() (secrets []corev1.Secret) {
	env.T.Helper()
	env.Eventually("the garbage collector to be done with the Secrets", func() (bool, string) {
		secrets = env.ListSecrets()
		for _, secret := range secrets {
			if secret.DeletionTimestamp != nil {
				return false, secret.Name + " is terminating"
			}
			for _, owner := range secret.OwnerReferences {
				if ok, observed := env.Intact(env.Object(schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind), owner.Name), owner.UID)(); !ok {
					return false, fmt.Sprintf("the owner of %s: %s", secret.Name, observed)
				}
			}
		}
		return true, ""
	})
	return secrets
}

// ExpectKept checks that each database has its data, that a Secret or a copy has its password, and that the
// other team has no password.
func (env *Databases) ExpectKept() {
	env.T.Helper()
	env.Settle(env.other.Namespace)
	secrets := env.collectedSecrets()
	for _, external := range slices.Sorted(maps.Keys(env.passwords)) {
		password := env.passwords[external]
		if data := env.Provider.Read(external); data != "rows of "+external || env.Provider.Password(external) != password {
			env.T.Fatalf("database %s has the data %q, or another password; the provider destroyed %q", external, data, env.Provider.Destroyed())
		}
		if !slices.ContainsFunc(secrets, func(s corev1.Secret) bool { return string(s.Data["password"]) == password }) {
			env.T.Fatalf("database %s exists, but none of the Secrets %q has its password", external, NamesOf(secrets))
		}
	}
	env.expectNoLeak()
}

func (env *Databases) expectNoLeak() {
	env.T.Helper()
	for _, secret := range env.ListSecrets(client.InNamespace(env.other.Namespace)) {
		for external, password := range env.passwords {
			if string(secret.Data["password"]) == password {
				env.T.Fatalf("another team has the password of database %s in its Secret %s", external, secret.Name)
			}
		}
	}
}

// WaitLeftovers waits until the selector of the leftovers lists exactly the copies and the named Secrets.
func (env *Databases) WaitLeftovers(names ...string) {
	env.T.Helper()
	for _, source := range env.SecretNames() {
		names = append(names, NamesOf(env.CopiesOf(source))...)
	}
	slices.Sort(names)
	env.Eventually(fmt.Sprintf("the leftovers %q", names), func() (bool, string) {
		got := NamesOf(env.ListSecrets(client.MatchingLabels{LabelLeftover: "true"}))
		return slices.Equal(got, names), fmt.Sprintf("%q", got)
	})
}
