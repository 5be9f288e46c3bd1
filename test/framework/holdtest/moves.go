// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package holdtest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

// Each move starts and ends without a root, so that any move can follow another.

// OrphanAndDelete applies a root whose databases orphan, and deletes it. After another move, that root takes
// back the Secrets without an approval.
func (env *Databases) OrphanAndDelete() {
	env.T.Helper()
	env.Apply(Orphan)
	env.WaitLeftovers()
	env.Remove()
	env.WaitLeftovers(env.SecretNames()...)
}

// ObserveAndDelete makes the pipeline only observe the databases that it has created, and deletes the root.
func (env *Databases) ObserveAndDelete() {
	env.T.Helper()
	env.Apply(Destroy)
	env.Change(Observe)
	env.Remove()
}

// ObserveAndOmit is like ObserveAndDelete, but first omits the managed resources.
func (env *Databases) ObserveAndOmit() {
	env.T.Helper()
	env.Apply(Destroy)
	env.Change(Observe)
	env.OmitDatabases()
	env.Remove()
}

func (env *Databases) orphanByHand(db *unstructured.Unstructured) {
	env.T.Helper()
	env.MergePatch(db.DeepCopy(), `{"spec":{"managementPolicies":["Observe","Create","Update","LateInitialize"]}}`)
}

// ReapplyWithoutPolicy sets the managed resources to orphan by hand, deletes the root, and applies it again before
// the provider has released them.
func (env *Databases) ReapplyWithoutPolicy() {
	env.T.Helper()
	env.Apply(Destroy)
	for _, db := range env.Provider.List() {
		env.orphanByHand(db)
	}
	env.Await(Orphan)
	env.disturbed(func() {
		env.Provider.SetDelay(2 * time.Second)
		defer env.Provider.SetDelay(0)
		env.Must(env.DeleteConfirmed(env.root, client.PropagationPolicy(env.Propagation)))
		env.Eventually("the root's deletion", env.Gone(env.root))
		env.Submit(Destroy)
		env.waitReady(Destroy)
	})
	env.Await(Destroy)
	env.RemoveAndDestroy()
}

// DestroyNamesakes orphans the databases, and then creates and destroys Caches with the same resource names,
// external names and connection Secrets.
func (env *Databases) DestroyNamesakes() {
	env.T.Helper()
	env.Apply(Orphan)
	env.OmitDatabases()
	kind, caches := buckettest.CacheKind, env.databases(Destroy)
	if env.Claimed {
		kind = buckettest.ClusterCacheKind
	}
	for _, cache := range caches {
		o := unstructured.Unstructured{Object: cache.(map[string]any)}
		o.SetGroupVersionKind(kind)
		o.Object["spec"].(map[string]any)["forProvider"] = map[string]any{
			"accountName": env.Provider.AccountName, "region": buckettest.DefaultRegion, "engine": "-cache",
		}
	}
	var keys []string
	env.disturbed(func() {
		env.Desire(env.root, env.resources(caches))
		for _, cache := range env.waitReady(Destroy) {
			keys = append(keys, cache.GetAnnotations()[v1.AnnotationExternalName]+"-cache")
		}
	})
	env.ExpectKept()
	env.Remove()
	env.WaitDestroyed(keys...)
}

// orphanInHaste sets the first database to orphan, and returns its managed resource while the function is
// still running. No fault is active, because an operator that is down cannot label a Secret in time.
func (env *Databases) orphanInHaste() *unstructured.Unstructured {
	env.T.Helper()
	env.Apply(Destroy)
	db := env.Managed(string(env.Sources[0]))
	env.ConfirmDeletion(env.root)
	env.ConfirmDeletion(db)
	env.WaitAtRest()
	env.delay.Store(int64(2 * time.Second))
	defer env.delay.Store(0)
	env.orphanByHand(db)
	if env.Cluster.IsSimulated() {
		<-time.After(time.Second)
		return db
	}
	// A real server guarantees no latency.
	env.Eventually("the label", func() (bool, string) { return xr.KeptFor(env.Get(env.Secret(string(env.Sources[0])))) != "", "none" })
	return db
}

// DeleteResourceInHaste deletes a managed resource a second after a user has set it to orphan. The function takes two.
func (env *Databases) DeleteResourceInHaste() {
	env.T.Helper()
	db := env.orphanInHaste()
	env.disturbed(func() {
		env.Must(env.Client.Delete(env.T.Context(), db.DeepCopy()))
		env.Eventually("a successor", func() (bool, string) {
			return env.Managed(string(env.Sources[0])).GetUID() != db.GetUID(), "none"
		})
	})
	env.Await(Destroy)
	env.Change(Orphan)
	env.Remove()
}

// DeleteRootInHaste is like DeleteResourceInHaste, but deletes the root in the foreground. That destroys the
// other databases.
func (env *Databases) DeleteRootInHaste() {
	env.T.Helper()
	defer func(former metav1.DeletionPropagation) { env.Propagation = former }(env.Propagation)
	env.Propagation = metav1.DeletePropagationForeground
	orphaned := env.orphanInHaste()
	for _, db := range env.Provider.List() {
		if db.GetUID() != orphaned.GetUID() {
			delete(env.passwords, db.GetAnnotations()[v1.AnnotationExternalName])
		}
	}
	env.Remove()
}

// ImportTwice orphans the databases. Their XR imports them without that policy, and then a new root does.
// After each import, another team names their Secrets.
func (env *Databases) ImportTwice() {
	env.T.Helper()
	env.Apply(Orphan)
	env.OmitDatabases()
	env.Change(Destroy)
	env.refuseGenerated(env.other.Namespace)
	env.Change(Orphan)
	env.Remove()
	env.Apply(Orphan)
	env.removeAndRefuse(env.other.Namespace)
}

// HandOver lets the other team's claim import the databases with an approval, and then gives them back in the same
// way. Each time, the former team names their Secrets. It requires Claimed.
func (env *Databases) HandOver() {
	env.T.Helper()
	if len(env.passwords) == 0 {
		env.Apply(Orphan)
		env.Remove()
	}
	for _, team := range []*framework.Env{env.other, env.Env} {
		former := env.team
		env.team = team.Namespace
		revoke := team.ApproveRestore(env.Kind)
		env.Apply(Orphan)
		revoke()
		env.removeAndRefuse(former)
		for _, name := range env.SecretNames() {
			env.ExpectField(env.Secret(name), env.team, "metadata", "labels", v1.LabelClaimNamespace)
		}
	}
}

// removeAndRefuse removes the root, and expects a refusal for a team that names the first database's Secret.
func (env *Databases) removeAndRefuse(team string) {
	env.T.Helper()
	env.refuseGenerated(team)
	env.Remove()
	env.ExpectRefusal(team, string(env.Sources[0]))
}

// refuseGenerated covers the one Secret that has no owner after an import, while the root exists.
func (env *Databases) refuseGenerated(team string) {
	env.T.Helper()
	if slices.Contains(env.Sources, Generated) {
		env.ExpectRefusal(team, string(Generated))
	}
}

// ExpectRefusal creates a claim in the team's namespace, whose managed resource would publish the password in
// the Secret. It checks that the claim's XR refuses, and deletes the claim.
func (env *Databases) ExpectRefusal(team, secret string) {
	env.T.Helper()
	if env.claims.Env == nil {
		env.composing(framework.XTeamKind)
	}
	claim := env.claims.Root(map[string]any{"reader": env.Provider.Manifest(buckettest.ClusterBucketKind, "", "reader", env.ParseYAML(
		"{forProvider: {passwordSecretRef: {namespace: %s, name: %s, key: password}}, writeConnectionSecretToRef: {namespace: %s, name: reader}}",
		env.Namespace, secret, env.other.Namespace))})
	claim.SetNamespace(team)
	claim.SetName("reader")
	var x *unstructured.Unstructured
	env.disturbed(func() {
		env.Create(claim)
		x = env.boundXR(claim)
		env.Eventually("the refusal of Secret "+secret, func() (bool, string) {
			env.expectNoLeak()
			message := fmt.Sprint(env.Condition(x, "Synced")["message"])
			return strings.Contains(message, "password of an orphaned external resource") && strings.Contains(message, v1.AnnotationApproveRestore), message
		})
	})
	env.ExpectKept()
	if slices.ContainsFunc(env.Provider.List(), func(o *unstructured.Unstructured) bool {
		return o.GetAnnotations()[v1.AnnotationExternalName] == "reader"
	}) {
		env.T.Fatalf("the XR has created the managed resource that names Secret %s", secret)
	}
	env.Delete(claim)
	env.Eventually("the deletion of the refused XR", env.Gone(x))
}
