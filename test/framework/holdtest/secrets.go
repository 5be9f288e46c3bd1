// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package holdtest

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

// Orphaning sets a managed resource to orphan, and returns it.
func Orphaning(mr map[string]any) map[string]any {
	mr["spec"].(map[string]any)["managementPolicies"] = []any{"Observe", "Create", "Update", "LateInitialize"}
	return mr
}

// ComposedSecret returns a Secret for which Function generates a password.
func (env Access) ComposedSecret(name string) map[string]any { return env.Secret(name).Object }

// providerFinalizer keeps a deleted Object readable, so that a test can see whether its provider would delete the Secret.
const providerFinalizer = "finalizer.managedresource.crossplane.io"

// StartWithObjects starts an XR with an orphaning Bucket "db", and with provider-kubernetes Objects for its
// Secret "token" and for the Secret "unnamed". The test must not be parallel.
func (env Access) StartWithObjects() *unstructured.Unstructured {
	env.T.Helper()
	buckettest.InstallObjects(env.Env)
	resources := map[string]any{"db": Orphaning(env.Reading("token"))}
	names := []string{"token", "unnamed"}
	for _, name := range names {
		obj := env.Object(buckettest.ObjectKind, name)
		obj.Object["spec"] = map[string]any{"forProvider": map[string]any{"manifest": env.ComposedSecret(name)}}
		resources[name] = obj.Object
		env.Create(env.PlainSecret(name, map[string]string{"password": name}))
	}
	x := env.Composite("root", resources)
	env.Create(x)
	env.Provider.Write("db", "rows of db")
	env.WaitReady(x)
	for _, name := range names {
		env.MergePatch(env.Object(buckettest.ObjectKind, name), `{"metadata":{"finalizers":[%q]}}`, providerFinalizer)
	}
	env.Settle()
	return x
}

// FinalizeObject waits for the deletion of an Object, checks its only management policy, and lets it go.
func (env Access) FinalizeObject(name, policy string) {
	env.T.Helper()
	obj := env.Object(buckettest.ObjectKind, name)
	env.Eventually("the deletion of Object "+name, env.Deleting(obj))
	env.ExpectField(obj, []any{policy}, "spec", "managementPolicies")
	env.MergePatch(obj, `{"metadata":{"finalizers":null}}`)
}

// Reading returns the Bucket "db", which takes its password from the Secret.
func (env Access) Reading(secret string) map[string]any {
	db := env.Instance("")
	ref := map[string]any{"namespace": env.Namespace, "name": secret, "key": "password"}
	// The account tells the buckets of parallel tests apart.
	parameters := map[string]any{"passwordSecretRef": ref, "accountName": env.Provider.AccountName}
	env.Must(unstructured.SetNestedMap(db, parameters, "spec", "forProvider"))
	return db
}

// Exempt exempts all resources of the test's namespace.
func (env Fixture) Exempt() {
	env.T.Helper()
	policy := &v1alpha1.ProtectionPolicy{Spec: v1alpha1.ProtectionPolicySpec{Exempt: []v1alpha1.ProtectionRule{{Namespaces: []string{env.Namespace}}}}}
	policy.Name = env.Namespace
	env.Create(policy)
}

// EndExemption reverts Exempt.
func (env Fixture) EndExemption() {
	env.T.Helper()
	policy := &v1alpha1.ProtectionPolicy{}
	policy.Name = env.Namespace
	env.Delete(policy)
}

// Secrets waits until the Secrets have passwords, and returns them once the operator has seen that.
func (env Access) Secrets(names ...string) (secrets []*unstructured.Unstructured) {
	env.T.Helper()
	for _, name := range names {
		env.Eventually("the password in Secret "+name, func() (bool, string) { return env.Field(env.Secret(name), "data", "password") != nil, "none" })
		secrets = append(secrets, env.Get(env.Secret(name)))
	}
	env.Settle()
	return secrets
}

// ExpectPasswords checks that the Secrets, which were read earlier, still exist and have the same passwords.
func (env Access) ExpectPasswords(secrets ...*unstructured.Unstructured) {
	env.T.Helper()
	env.ExpectIntact(secrets...)
	for _, secret := range secrets {
		password, _, _ := unstructured.NestedString(secret.Object, "data", "password")
		env.ExpectField(secret, password, "data", "password")
	}
}

// WaitDetached waits until the Secrets have no owner, and then calls ExpectPasswords.
func (env Access) WaitDetached(secrets ...*unstructured.Unstructured) {
	env.T.Helper()
	for _, secret := range secrets {
		env.Eventually("no owner of Secret "+secret.GetName(), env.HasField(secret, nil, "metadata", "ownerReferences"))
	}
	env.ExpectPasswords(secrets...)
}

// WaitNoSecrets waits until the test's namespace has no Secret.
func (env Access) WaitNoSecrets() {
	env.T.Helper()
	env.Eventually("no Secret", func() (bool, string) {
		var secrets corev1.SecretList
		env.Must(env.Client.List(env.T.Context(), &secrets, client.InNamespace(env.Namespace)))
		return len(secrets.Items) == 0, fmt.Sprint(secrets.Items)
	})
}
