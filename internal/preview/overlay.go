// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	protection "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/redact"
)

// objectKey identifies an object in all of its API versions.
type objectKey struct {
	Kind schema.GroupKind
	types.NamespacedName
}

func keyOf(obj *unstructured.Unstructured) objectKey {
	return objectKey{obj.GroupVersionKind().GroupKind(), client.ObjectKeyFromObject(obj)}
}

func newKey(kind schema.GroupKind, namespace, name string) objectKey {
	return objectKey{kind, types.NamespacedName{Namespace: namespace, Name: name}}
}

func namespaceKey(name string) objectKey {
	return newKey(schema.GroupKind{Kind: "Namespace"}, "", name)
}

func (k objectKey) String() string { return k.Kind.String() + " " + k.NamespacedName.String() }

// A change is a proposed or predicted write. For a creation before is nil; for a deletion, after
// is. The objects may be shared with an informer and must not be modified.
type change struct {
	before, after *unstructured.Unstructured
	// delay explains what would delay or block a deletion.
	delay string
	// denied is the message with which admission would deny a requested deletion.
	denied string
	// cascades is true for an object that is deleted with its XR.
	cascades bool
	// leaves names the object of another kind that this one replaces, and that is not deleted.
	leaves string
}

func deletionOf(obj *unstructured.Unstructured) change {
	if obj.GetLabels()[protection.LabelInUse] != "" {
		return change{before: obj, delay: "denied while a Usage protects the object"}
	}
	return change{before: obj}
}

// An overlay holds the objects that differ from the stored ones.
type overlay map[objectKey]change

func (o overlay) kinds() sets.Set[schema.GroupKind] {
	kinds := sets.New[schema.GroupKind]()
	for key := range o {
		kinds.Insert(key.Kind)
	}
	return kinds
}

func (o overlay) deletes(key objectKey) bool {
	c, ok := o[key]
	return ok && c.after == nil
}

// inVersion relabels an object, which may be nil, like the None conversion strategy of a CRD.
func inVersion(obj *unstructured.Unstructured, gvk schema.GroupVersionKind) *unstructured.Unstructured {
	if obj == nil {
		return nil
	}
	converted := &unstructured.Unstructured{Object: maps.Clone(obj.Object)}
	converted.SetGroupVersionKind(gvk)
	return converted
}

// A reader reads one kind as its informer would after the overlay was stored.
type reader struct {
	*store.Informer
	overlay overlay
	secrets *redact.Redactor
}

func (r reader) Resource() schema.GroupVersionResource { return r.Kind().Resource }
func (r reader) Namespaced() bool                      { return r.Kind().Namespaced }

func (r reader) Get(ctx context.Context, namespace, name string) (*unstructured.Unstructured, error) {
	if !r.Namespaced() {
		namespace = ""
	}
	c, changed := r.overlay[newKey(r.Kind().GVK.GroupKind(), namespace, name)]
	if !changed {
		obj, err := r.Read(ctx, namespace, name)
		addSecrets(r.secrets, obj)
		return obj, r.wrapError(err)
	}
	addSecrets(r.secrets, c.before, c.after)
	if c.after == nil || !r.Selects(c.after) {
		return nil, r.wrapError(r.CheckCovers(namespace, name))
	}
	return inVersion(c.after, r.Kind().GVK), nil
}

func (r reader) List(ctx context.Context, namespace string, match map[string]string) ([]*unstructured.Unstructured, error) {
	if !r.Namespaced() {
		namespace = ""
	}
	found, err := r.ReadAll(ctx, namespace, match)
	if err != nil {
		return nil, r.wrapError(err)
	}
	addSecrets(r.secrets, found...)
	found = slices.DeleteFunc(found, func(obj *unstructured.Unstructured) bool {
		_, changed := r.overlay[keyOf(obj)]
		return changed
	})
	selector := labels.SelectorFromValidatedSet(match)
	for key, c := range r.overlay {
		inNamespace := namespace == "" || namespace == key.Namespace
		inScope := key.Kind == r.Kind().GVK.GroupKind() && inNamespace
		if inScope && c.after != nil && selector.Matches(labels.Set(c.after.GetLabels())) {
			addSecrets(r.secrets, c.after)
			found = append(found, inVersion(c.after, r.Kind().GVK))
		}
	}
	return found, nil
}

// Names implements pipeline.NameLister.
func (r reader) Names() ([]string, error) {
	names := sets.New[string]()
	for _, entry := range r.Entries("", nil) {
		names.Insert(entry.GetName())
	}
	for key := range r.overlay {
		if key.Kind == r.Kind().GVK.GroupKind() {
			names.Insert(key.Name)
		}
	}
	return sets.List(names), r.wrapError(r.CheckCoversAll("", nil))
}

func (r reader) wrapError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("cannot read %s: %w", r.Resource().GroupResource(), apierror.Stable(err))
}
