// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package format1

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

	"github.com/crosswatch-io/crosswatch/test/framework/storedtest"
)

// isGenerated reports whether each build generates the object's content for itself.
func isGenerated(kind schema.GroupVersionKind) bool {
	groups := []string{"admissionregistration.k8s.io", "apiextensions.k8s.io", "apps", "rbac.authorization.k8s.io"}
	return slices.Contains(groups, kind.Group) || slices.Contains([]string{"Service", "ServiceAccount", "DependencyWatchStatus"}, kind.Kind)
}

// expectIntact checks that the objects were neither deleted nor recreated.
func (u upgrade) expectIntact(objects storedtest.Objects) {
	for _, stored := range objects {
		if ok, observed := u.Intact(stored, stored.GetUID())(); !ok {
			u.T.Errorf("%s %s", stored.GetKind(), observed)
		}
	}
}

// expectObjects checks that the objects are intact, and the same in all but their status.
func (u upgrade) expectObjects(objects storedtest.Objects) {
	u.expectIntact(objects)
	for _, stored := range objects {
		live := u.Get(stored)
		u.expectEqual(stored, "owners", stored.GetOwnerReferences(), live.GetOwnerReferences())
		u.expectEqual(stored, "appliers", appliersOf(stored), appliersOf(live))
		if isGenerated(stored.GroupVersionKind()) {
			continue
		}
		u.expectEqual(stored, "finalizers", stored.GetFinalizers(), live.GetFinalizers())
		u.expectEntries(stored, "labels", stored.GetLabels(), live.GetLabels())
		u.expectEntries(stored, "annotations", stored.GetAnnotations(), live.GetAnnotations())
		u.expectEqual(stored, "content", contentOf(stored), contentOf(live))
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

// contentOf omits the endpoint of a connection Secret, which is a temporary directory of the provider.
func contentOf(o *unstructured.Unstructured) map[string]any {
	content := o.DeepCopy().Object
	delete(content, "metadata")
	delete(content, "status")
	unstructured.RemoveNestedField(content, "data", "endpoint")
	return content
}

// expectEntries allows additional entries.
func (u upgrade) expectEntries(o *unstructured.Unstructured, what string, stored, live map[string]string) {
	u.T.Helper()
	for _, key := range slices.Sorted(maps.Keys(stored)) {
		u.expectEqual(o, what+"["+key+"]", stored[key], live[key])
	}
}

func (u upgrade) expectEqual(o *unstructured.Unstructured, what string, stored, live any) {
	u.T.Helper()
	if diff := cmp.Diff(stored, live); diff != "" {
		u.T.Errorf("%s %s: %s (-stored +live):\n%s", o.GetKind(), o.GetName(), what, diff)
	}
}

// inventory names all objects of the recorded kinds. It omits the operator's certificates, which are not recorded.
func (u upgrade) inventory() sets.Set[string] {
	kinds := sets.New[schema.GroupVersionKind]()
	for _, o := range u.stored {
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
			if !storedtest.HasPrivateKey(&o) {
				names.Insert(kind.Kind + " " + client.ObjectKeyFromObject(&o).String())
			}
		}
	}
	return names
}

// expectNoAdditions finds a new revision, and a second object for one resource.
func (u upgrade) expectNoAdditions(before sets.Set[string]) {
	if added := u.inventory().Difference(before); added.Len() > 0 {
		u.T.Errorf("the operator created %s", strings.Join(sets.List(added), ", "))
	}
}

// expectBuckets checks that the provider has destroyed exactly the named buckets, and that the others have
// their data and passwords.
func (u upgrade) expectBuckets(destroyed ...string) {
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
