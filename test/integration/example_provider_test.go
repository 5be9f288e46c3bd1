// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"encoding/base64"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

func TestExampleProviderManagesExternalResources(t *testing.T) {
	env := framework.Parallel(t)
	p := buckettest.Start(env)
	create := func(kind schema.GroupVersionKind, name, externalName, specYAML string) *unstructured.Unstructured {
		t.Helper()
		var spec map[string]any
		env.Must(yaml.Unmarshal([]byte(specYAML), &spec))
		obj := p.Object(kind, name, externalName, spec)
		env.Must(env.Client.Create(t.Context(), obj))
		return obj
	}
	ready := func(obj *unstructured.Unstructured) *unstructured.Unstructured {
		t.Helper()
		env.WaitCondition(obj, "Ready", "True", "Available")
		return obj
	}
	expect := func(what string, got, want any) {
		t.Helper()
		if !cmp.Equal(got, want) {
			t.Fatalf("%s: got %v, want %v", what, got, want)
		}
	}
	secret := env.Object(corev1.SchemeGroupVersion.WithKind("Secret"), "login")

	t.Log("Creation, late initialization and updates")
	first := ready(create(buckettest.BucketKind, "db", "", `{forProvider: {size: small}, writeConnectionSecretToRef: {name: login}}`))
	p.Write("db", "rows")
	password := p.Password("db")
	expect("published password", env.Field(secret, "data", "password"), base64.StdEncoding.EncodeToString([]byte(password)))
	expect("region", env.Field(first, "spec", "forProvider", "region"), buckettest.DefaultRegion)
	env.MergePatch(first, `{"spec":{"forProvider":{"size":"large"}}}`)
	env.Eventually("the update", env.HasField(first, "large", "status", "atProvider", "size"))

	t.Log("A pause stops updates and even an orphaning deletion")
	env.MergePatch(first, `{"metadata":{"annotations":{"crossplane.io/paused":"true"}},
		"spec":{"forProvider":{"size":"tiny"},"managementPolicies":["Observe","Update"]}}`)
	env.WaitCondition(first, "Synced", "False", "ReconcilePaused")
	env.Must(env.Client.Delete(t.Context(), first))
	p.Poll()
	expect("UID while paused", env.Get(first).GetUID(), first.GetUID())
	env.MergePatch(first, `{"metadata":{"annotations":{"crossplane.io/paused":null}}}`)
	env.Eventually("the Secret to be deleted with its owner", env.Gone(secret))

	t.Log("An import finds the data, but not the password")
	second := ready(create(buckettest.BucketKind, "second", "db", `{writeConnectionSecretToRef: {name: login}}`))
	env.WaitUID(secret)
	expect("imported password", env.Field(secret, "data", "password"), nil)
	env.Delete(ready(create(buckettest.ClusterBucketKind, env.Namespace, "db", `{deletionPolicy: Orphan}`)))
	env.Delete(ready(create(buckettest.CacheKind, "observer", "db", `{managementPolicies: [Observe], forProvider: {size: tiny}}`)))
	env.Delete(ready(create(buckettest.BucketKind, "elsewhere", "db", `{providerConfigRef: {name: other}}`)))
	expect("destroyed in the other account", p.AccountOf("other").Destroyed(), []string{"db"})
	expect("data", p.Read("db"), "rows")
	expect("size", p.Settings("db")["size"], "large")

	t.Log("An explicit Delete overrides Orphan, and the remaining object creates an empty bucket")
	env.Delete(ready(create(buckettest.ClusterBucketKind, env.Namespace, "db", `{deletionPolicy: Orphan, managementPolicies: [Observe, Delete]}`)))
	p.Poll()
	expect("recreated", p.Exists("db"), true)
	expect("data", p.Read("db"), "")
	expect("same password", p.Password("db") == password, false)

	t.Log("Deletion protection")
	unblock := p.BlockDeletion("db")
	env.Must(env.Client.Delete(t.Context(), second))
	env.WaitConditionMessage(second, "Synced", "deletion protection")
	unblock()
	env.Eventually("the deletion", env.Gone(second))
	expect("destroyed", p.Destroyed(), []string{"db", "db"})

	t.Log("Errors")
	env.WaitConditionMessage(create(buckettest.ClusterCacheKind, env.Namespace, "../escape", `{}`), "Synced", "external name")
	env.WaitConditionMessage(create(buckettest.CacheKind, "invalid", "", `{managementPolicies: [Observe, Update, Delete]}`), "Synced", "policies")
	p.Create("observed", nil)
	observer := ready(create(buckettest.CacheKind, "observed", "", `{managementPolicies: [Observe]}`))
	p.Remove("observed")
	p.Poll()
	env.WaitConditionMessage(observer, "Synced", "does not exist")
}

func TestExampleProviderManagesLogins(t *testing.T) {
	env := framework.Parallel(t)
	p := buckettest.Start(env)
	create := func(kind schema.GroupVersionKind, name, externalName, spec string) *unstructured.Unstructured {
		t.Helper()
		obj := p.Object(kind, name, externalName, env.ParseYAML("%s", spec))
		env.Must(env.Client.Create(t.Context(), obj))
		return obj
	}
	expect := func(what string, got, want any) {
		t.Helper()
		if got != want {
			t.Fatalf("%s: got %v, want %v", what, got, want)
		}
	}
	secret := func(name string) *unstructured.Unstructured {
		return env.Object(corev1.SchemeGroupVersion.WithKind("Secret"), name)
	}

	t.Log("A login waits for its bucket")
	reader := create(buckettest.LoginKind, "reader", "", `{forProvider: {bucket: db}, writeConnectionSecretToRef: {name: reader}}`)
	env.WaitConditionMessage(reader, "Synced", `bucket "db"`)
	expect("login without a bucket", p.LoginExists("reader"), false)
	db := create(buckettest.BucketKind, "db", "", `{}`)
	p.Write("db", "rows")
	password := p.LoginPassword("reader")
	env.Eventually("the password", env.HasField(secret("reader"), base64.StdEncoding.EncodeToString([]byte(password)), "data", "password"))
	expect("data", p.ReadAs("reader", password), "rows")
	expect("data with a wrong password", p.ReadAs("reader", "wrong"), "")

	t.Log("An import publishes no password, and a recreated login has a different one")
	imported := create(buckettest.LoginKind, "imported", "reader", `{forProvider: {bucket: db}, writeConnectionSecretToRef: {name: imported}}`)
	env.WaitCondition(imported, "Ready", "True", "Available")
	expect("imported password", env.Field(secret("imported"), "data", "password"), nil)
	env.Delete(reader)
	p.Poll()
	expect("data with the old password", p.ReadAs("reader", password), "")
	expect("data with the new password", p.ReadAs("reader", p.LoginPassword("reader")), "rows")

	t.Log("An owner cannot be deleted before its bucket")
	owner := create(buckettest.ClusterLoginKind, env.Namespace, "owner", `{forProvider: {bucket: db, owner: "true"}}`)
	password = p.LoginPassword("owner")
	env.Must(env.Client.Delete(t.Context(), owner))
	env.WaitConditionMessage(owner, "Synced", "owns a bucket")
	expect("data", p.ReadAs("owner", password), "rows")
	env.Delete(db)
	env.Eventually("the deletion of the owner", env.Gone(owner))
	expect("owner exists", p.LoginExists("owner"), false)
}
