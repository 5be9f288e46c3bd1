// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func ownedBy(owner *unstructured.Unstructured, blocks bool) metav1.OwnerReference {
	return metav1.OwnerReference{APIVersion: owner.GetAPIVersion(), Kind: owner.GetKind(), Name: owner.GetName(), UID: owner.GetUID(), BlockOwnerDeletion: &blocks}
}

func TestAPIServerFinalizerDelaysRemoval(t *testing.T) {
	serverScenario(t, func(f *serverFixture) {
		a := f.create("a", withFinalizer)
		f.Must(f.Client.Delete(f.T.Context(), a))
		f.waitTerminating(a)
		terminating := f.Get(a)
		f.Must(f.Client.Delete(f.T.Context(), a))
		f.Must(f.patch(a, `metadata: {deletionTimestamp: null}`))
		f.equal("the terminating object", f.Get(a), terminating)
		f.fails("a new finalizer", f.patch(a, `metadata: {finalizers: [example.org/other]}`), metav1.StatusReasonInvalid)
		f.Must(f.patch(a, withoutFinalizers))
		f.fails("a second deletion", f.Client.Delete(f.T.Context(), a), metav1.StatusReasonNotFound)
	})
}

func TestAPIServerBackgroundDeletion(t *testing.T) {
	serverScenario(t, func(f *serverFixture) {
		owner, other := f.create("owner", `{}`), f.create("other", `{}`)
		child := f.create("child", `{}`, ownedBy(owner, true))
		grandchild := f.create("grandchild", `{}`, ownedBy(child, true))
		shared := f.create("shared", `{}`, ownedBy(owner, true), ownedBy(other, true))
		f.Must(f.Client.Delete(f.T.Context(), owner))
		f.create("owner", `{}`) // It has another UID.
		f.waitGone(child, grandchild, f.create("late", `{}`, ownedBy(owner, true)))
		f.Eventually("one owner to remain", func() (bool, string) {
			owners := f.Get(shared).GetOwnerReferences()
			return len(owners) == 1 && owners[0].UID == other.GetUID(), fmt.Sprint(owners)
		})
	})
}

func TestAPIServerForegroundDeletion(t *testing.T) {
	serverScenario(t, func(f *serverFixture) {
		owner := f.create("owner", `{}`)
		child := f.create("child", `{}`, ownedBy(owner, true))
		grandchild := f.create("grandchild", withFinalizer, ownedBy(child, true))
		nonBlocking := f.create("non-blocking", withFinalizer, ownedBy(owner, false))
		f.Must(f.Client.Delete(f.T.Context(), owner, client.PropagationPolicy(metav1.DeletePropagationForeground)))
		f.waitTerminating(grandchild)
		f.waitTerminating(nonBlocking)
		f.has(owner, `[foregroundDeletion]`, "metadata", "finalizers")
		f.has(child, `[foregroundDeletion]`, "metadata", "finalizers")
		f.Must(f.patch(grandchild, withoutFinalizers))
		f.waitGone(child, owner)
	})
}

func TestAPIServerOrphanDeletion(t *testing.T) {
	serverScenario(t, func(f *serverFixture) {
		owner := f.create("owner", `{}`)
		child := f.create("child", `{}`, ownedBy(owner, true))
		f.Must(f.Client.Delete(f.T.Context(), owner, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
		f.waitGone(owner)
		f.has(child, string(child.GetUID()), "metadata", "uid")
		f.has(child, `null`, "metadata", "ownerReferences")
	})
}

func TestAPIServerNamespaceDeletion(t *testing.T) {
	serverScenario(t, func(f *serverFixture) {
		namespace := &corev1.Namespace{Name: f.Namespace}
		f.deleteContainer(namespace, func(err error) bool { return apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) })
	})
}

func TestAPIServerCRDDeletion(t *testing.T) {
	// Kubernetes 1.30 rejects the creation with status 405.
	isRejection := func(err error) bool { return apierrors.IsForbidden(err) || apierrors.IsMethodNotSupported(err) }
	serverScenario(t, func(f *serverFixture) { f.deleteContainer(f.define(), isRejection) })
}

// deleteContainer checks that a namespace or CRD deletes its objects, rejects new ones, and waits for finalizers.
func (f *serverFixture) deleteContainer(container client.Object, isRejection func(error) bool) {
	a, b := f.create("a", withFinalizer), f.create("b", `{}`)
	f.Must(f.DeleteConfirmed(container))
	f.waitGone(b)
	f.waitTerminating(a)
	f.Eventually("a creation to be rejected", func() (bool, string) {
		err := f.Client.Create(f.T.Context(), f.object("c", `{}`), client.DryRunAll)
		return isRejection(err), fmt.Sprint(err)
	})
	f.waitTerminating(container)
	f.Must(f.patch(a, withoutFinalizers))
	f.waitGone(container)
}
