// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package format2

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework/opstest"
	"github.com/crosswatch-io/crosswatch/test/framework/storedtest"
)

var (
	compositeFields = append(storedtest.CompositeFields(), "crosswatch.namespaces")
	// keptFields has the status fields that outlast a restart, by kind.
	keptFields = map[string][]string{
		"App": compositeFields, "XTeam": compositeFields, "Team": compositeFields,
		"Operation": {"conditions", "pipeline", "appliedResourceRefs"},
	}
	// deletedEarly has the XRs that are deleted while no operator runs.
	deletedEarly = map[string]metav1.DeletionPropagation{
		"background": metav1.DeletePropagationBackground,
		"foreground": metav1.DeletePropagationForeground,
	}
)

// isDeletedEarly relies on the names of the resources, which start with that of their XR.
func isDeletedEarly(o *unstructured.Unstructured) bool {
	name, _, _ := strings.Cut(o.GetName(), "-")
	return deletedEarly[name] != ""
}

type upgrade struct{ storedtest.Upgrade }

func TestOperatorKeepsWhatFormat2Stored(t *testing.T) {
	u := upgrade{storedtest.New(t, recording).Load()}
	u.deleteWithoutOperator()
	u.StartShippedOperator()

	t.Log("The deletions finish, and leave the Secrets.")
	for name := range deletedEarly {
		u.waitDeleted(name)
		u.waitKept(name+"-connection", name+"-password")
	}

	t.Log("The upgrade changes only the marks of the other kept Secrets.")
	remaining := u.Stored.Without(isDeletedEarly)
	u.WaitReconciled(remaining.OfKind("App", "XTeam"))
	u.waitMigrated()
	u.ExpectObjects(withoutMarks(remaining))
	u.ExpectStatuses(remaining, keptFields, "double", "pruned", "recreated", "single", "payments", "payments-zm9r5")
	u.ExpectNoAdditions()
	u.ExpectBuckets()
	if t.Failed() {
		return
	}

	t.Log("The Operation stays finished, also after a restore.")
	u.restoreOperation()

	t.Log("A deleted XR takes its Secrets back without an approval.")
	u.applyGoneAgain()

	t.Log("The bucket of the shared pair outlasts one XR.")
	u.deleteApps("first")
	u.ExpectBuckets()

	t.Log("Each kept Secret outlasts its XR, although the resource in its former label stops orphaning.")
	u.stopOrphaning("double")
	u.stopOrphaning("pruned")
	u.deleteApps("single", "double", "pruned", "recreated", "gone")
	u.Delete(u.Stored.Named("Team", "payments"))
	u.Eventually("the deletion of the claim's resource", u.Gone(u.Stored.Named("Bucket", "payments-db")))
	for _, secret := range u.keptSecrets() {
		u.waitKept(secret.GetName())
	}
	u.ExpectBuckets("double-db", "pruned-db")
	u.ExpectObjects(storedtest.Objects{u.Stored.Named("Secret", "token")})
	if calls := u.Function.Calls(types.NamespacedName{}); calls > 0 { // An Operation's request has no XR.
		t.Errorf("the Operation called its function %d times", calls)
	}
}

// deleteWithoutOperator leaves the Secrets to the recorded webhook, which fails closed.
func (u upgrade) deleteWithoutOperator() {
	collector, secret := u.AsGarbageCollector(), u.Stored.Named("Secret", "foreground-password")
	u.Eventually("the API server to load the recorded webhooks", func() (bool, string) {
		message := fmt.Sprint(collector.Delete(u.T.Context(), secret, client.Preconditions{UID: new(secret.GetUID())}, client.DryRunAll))
		return strings.Contains(message, `failed calling webhook "kept.crosswatch.io"`), message
	})
	for name, propagation := range deletedEarly {
		x := u.Stored.Named("App", name)
		u.ConfirmDeletion(x)
		u.Must(u.Client.Delete(u.T.Context(), x, client.PropagationPolicy(propagation)))
	}
	u.Eventually("the garbage collector to reach the XR's resources", u.Gone(u.Stored.Named("ConfigMap", "foreground-settings")))
}

// restoreOperation creates the Operation again with only the annotation as evidence of its result.
func (u upgrade) restoreOperation() {
	stored := u.Stored.Named("Operation", "rotate")
	restored := u.Object(stored.GroupVersionKind(), stored.GetName())
	restored.SetAnnotations(stored.GetAnnotations())
	restored.Object["spec"] = stored.Object["spec"]
	u.Delete(stored)
	u.Create(restored)
	(&opstest.Fixture{Env: u.Env.Env}).WaitSucceeded(restored)
}

func (u upgrade) applyGoneAgain() {
	u.Apply("gone")
	x := u.Composite("App", "gone")
	u.WaitHealthy(x)
	secret := u.Stored.Named("Secret", "gone-password")
	u.Eventually("the XR to control its Secret", func() (bool, string) {
		live := u.Get(secret)
		return metav1.IsControlledBy(live, u.Get(x)), fmt.Sprint(live.GetOwnerReferences())
	})
	for _, name := range []string{"gone-password", "gone-connection"} {
		u.waitMarks(name, marks{KeptFor: permanent})
		u.expectData(name)
	}
}

// stopOrphaning makes the resource "db" of an XR destroy its bucket.
func (u upgrade) stopOrphaning(name string) {
	x, db := u.Stored.Named("App", name), u.Stored.Named("Bucket", name+"-db")
	u.ExpectEqual(db, "the recorded label of its Secret", string(db.GetUID()), u.Stored.Named("Secret", name+"-password").GetLabels()[labelKeptFor])
	u.MergePatch(x, `{"spec": {"resources": {"db": {"spec": {"managementPolicies": ["*"]}}}}}`)
	u.Eventually("the policy of "+db.GetName(), u.HasField(db, []any{"*"}, "spec", "managementPolicies"))
	u.Reconcile(x)
	u.Settle()
}

func (u upgrade) deleteApps(names ...string) {
	for _, name := range names {
		u.Must(u.DeleteConfirmed(u.Composite("App", name)))
	}
	for _, name := range names {
		u.waitDeleted(name)
	}
}

// waitDeleted waits until an XR and its managed resources are gone.
func (u upgrade) waitDeleted(name string) {
	u.Eventually("the deletion of "+name, u.Gone(u.Composite("App", name)))
	u.Eventually("the deletion of the resources of "+name, func() (bool, string) {
		isComposed := func(o *unstructured.Unstructured) bool { return strings.HasPrefix(o.GetName(), name+"-") }
		return !slices.ContainsFunc(u.Provider.List(), isComposed), "one exists"
	})
}
