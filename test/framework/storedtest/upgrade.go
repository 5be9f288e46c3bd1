// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package storedtest

import (
	"maps"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// CompositeFields returns the status fields of XRs and claims that all formats have, and that outlast a restart.
func CompositeFields() []string {
	return []string{
		"crosswatch.deletions", "crosswatch.healthLostAt", "crosswatch.protectedData", "crosswatch.revision",
		"deletionHolds", "crossplane.deletionPolicy",
	}
}

// An Upgrade is a cluster on which this build replaces the one that wrote the recording.
type Upgrade struct {
	*Env

	// Stored has the objects of the recording.
	Stored Objects

	loaded sets.Set[string] // the inventory before the operator starts
}

// WaitReconciled waits for a new reconcile of each XR, because the stored conditions already report success.
func (u Upgrade) WaitReconciled(xrs Objects) {
	for _, x := range xrs {
		u.Reconcile(x.DeepCopy())
		u.WaitReady(x)
	}
	u.Provider.Poll()
	u.Settle()
}

// ExpectStatuses compares status fields, which are given by kind. It compares them as JSON, so that a reader
// that loses a field cannot hide the loss. A build that migrates a field must assert its new value instead.
//
// orphaning names the XRs and claims whose protected resources all orphan, which formats 1 and 2 did not record.
func (u Upgrade) ExpectStatuses(objects Objects, fields map[string][]string, orphaning ...string) {
	for _, stored := range objects {
		for _, field := range fields[stored.GetKind()] {
			path := strings.Split("status."+field, ".")
			want, _, err := unstructured.NestedFieldCopy(stored.Object, path...)
			u.Must(err)
			if field == "crosswatch.protectedData" && slices.Contains(orphaning, stored.GetName()) {
				want.(map[string]any)["orphans"] = true
			}
			u.ExpectEqual(stored, "status."+field, want, u.Field(stored, path...))
		}
	}
}

// isGenerated reports whether each build generates the object's content for itself.
func isGenerated(kind schema.GroupVersionKind) bool {
	groups := []string{"admissionregistration.k8s.io", "apiextensions.k8s.io", "apps", "rbac.authorization.k8s.io"}
	return slices.Contains(groups, kind.Group) || slices.Contains([]string{"Service", "ServiceAccount", "DependencyWatchStatus"}, kind.Kind)
}

// ExpectIntact checks that the objects were neither deleted nor recreated.
func (u Upgrade) ExpectIntact(objects Objects) {
	for _, stored := range objects {
		if ok, observed := u.Intact(stored, stored.GetUID())(); !ok {
			u.T.Errorf("%s %s", stored.GetKind(), observed)
		}
	}
}

// ExpectObjects checks that the objects are intact, and the same in all but their status.
func (u Upgrade) ExpectObjects(objects Objects) {
	u.ExpectIntact(objects)
	for _, stored := range objects {
		live := u.Get(stored)
		u.ExpectEqual(stored, "owners", stored.GetOwnerReferences(), live.GetOwnerReferences())
		u.ExpectEqual(stored, "appliers", appliersOf(stored), appliersOf(live))
		if isGenerated(stored.GroupVersionKind()) {
			continue
		}
		u.ExpectEqual(stored, "finalizers", stored.GetFinalizers(), live.GetFinalizers())
		u.expectEntries(stored, "labels", stored.GetLabels(), live.GetLabels())
		u.expectEntries(stored, "annotations", stored.GetAnnotations(), live.GetAnnotations())
		u.ExpectEqual(stored, "content", ContentOf(stored), ContentOf(live))
	}
}

// appliersOf returns the field managers that use server-side apply. The fields of a renamed one would stay forever.
func appliersOf(o *unstructured.Unstructured) []string {
	names := sets.New[string]()
	for _, entry := range o.GetManagedFields() {
		if entry.Operation == metav1.ManagedFieldsOperationApply {
			names.Insert(entry.Manager)
		}
	}
	return sets.List(names)
}

// ContentOf returns an object without its metadata and status. It also omits the endpoint of a connection
// Secret, which is a temporary directory of the provider.
func ContentOf(o *unstructured.Unstructured) map[string]any {
	content := o.DeepCopy().Object
	delete(content, "metadata")
	delete(content, "status")
	unstructured.RemoveNestedField(content, "data", "endpoint")
	return content
}

// expectEntries allows additional entries.
func (u Upgrade) expectEntries(o *unstructured.Unstructured, what string, stored, live map[string]string) {
	u.T.Helper()
	for _, key := range slices.Sorted(maps.Keys(stored)) {
		u.ExpectEqual(o, what+"["+key+"]", stored[key], live[key])
	}
}

// ExpectEqual reports a difference in the named part of an object.
func (u Upgrade) ExpectEqual(o *unstructured.Unstructured, what string, stored, live any) {
	u.T.Helper()
	if diff := cmp.Diff(stored, live); diff != "" {
		u.T.Errorf("%s %s: %s (-stored +live):\n%s", o.GetKind(), o.GetName(), what, diff)
	}
}

// inventory names all objects of the recorded kinds. It omits the operator's certificates, which are not recorded.
func (u Upgrade) inventory() sets.Set[string] {
	kinds := sets.New[schema.GroupVersionKind]()
	for _, o := range u.Stored {
		kinds.Insert(o.GroupVersionKind())
	}
	names := sets.New[string]()
	for kind := range kinds {
		if isGenerated(kind) {
			continue
		}
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind)
		u.Must(u.Client.List(u.T.Context(), list))
		for _, o := range list.Items {
			if !hasPrivateKey(&o) {
				names.Insert(kind.Kind + " " + client.ObjectKeyFromObject(&o).String())
			}
		}
	}
	return names
}

// ExpectNoAdditions finds a new revision, and a second object for one resource.
func (u Upgrade) ExpectNoAdditions() {
	if added := u.inventory().Difference(u.loaded); added.Len() > 0 {
		u.T.Errorf("the operator created %s", strings.Join(sets.List(added), ", "))
	}
}

// ExpectBuckets checks that the provider has destroyed exactly the named buckets, and that the others have
// their data and passwords.
func (u Upgrade) ExpectBuckets(destroyed ...string) {
	u.Provider.Poll()
	if got := u.Provider.Destroyed(); !sets.New(got...).Equal(sets.New(destroyed...)) {
		u.T.Errorf("the provider destroyed %q, want %q", got, destroyed)
	}
	for name, stored := range u.RecordedBuckets() {
		live := u.Bucket(name)
		isKept := live.Data == stored.Data && live.Password == stored.Password
		if !isKept && !slices.Contains(destroyed, name) {
			u.T.Errorf("bucket %s is %+v, want %+v", name, live, stored)
		}
	}
}
