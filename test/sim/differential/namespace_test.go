// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	group                  = "differential.crosswatch.io"
	xrName                 = "app"
	resourceNameAnnotation = "crossplane.io/composition-resource-name"
	composedManagerPrefix  = "apiextensions.crossplane.io/composed/"
)

var (
	operatorXR  = schema.GroupVersionKind{Group: group, Version: "v1", Kind: "App"}
	referenceXR = schema.GroupVersionKind{Group: group, Version: "v1", Kind: "ReferenceApp"}

	composedKinds = []schema.GroupVersionKind{
		{Version: "v1", Kind: "Secret"},
		{Version: "v1", Kind: "ConfigMap"},
		{Version: "v1", Kind: "Service"},
		{Group: "apps", Version: "v1", Kind: "Deployment"},
		{Group: group, Version: "v1", Kind: "Widget"},
	}
)

type object = unstructured.Unstructured

// A snapshot holds the objects of a namespace. The key is the composition resource name of a
// composed resource, and the name of any other object.
type snapshot map[string]*object

// A namespace is one side of a scenario: one XR with its composed and required resources.
type namespace struct {
	client.Client

	name   string
	xrKind schema.GroupVersionKind
	// objects is the snapshot of the last checkpoint, updated by the operations since then.
	objects snapshot
}

func (n namespace) list(ctx context.Context) (snapshot, error) {
	objects := snapshot{}
	for _, kind := range append([]schema.GroupVersionKind{n.xrKind}, composedKinds...) {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind)
		if err := n.List(ctx, list, client.InNamespace(n.name)); err != nil {
			return nil, err
		}
		for _, item := range list.Items {
			key := cmp.Or(item.GetAnnotations()[resourceNameAnnotation], item.GetName())
			if other := objects[key]; other != nil {
				return nil, fmt.Errorf("resource %q exists twice: %s and %s", key, other.GetName(), item.GetName())
			}
			objects[key] = &item
		}
	}
	return objects, nil
}

func (n namespace) create(ctx context.Context, name string, content map[string]any) error {
	obj := (&object{Object: content}).DeepCopy()
	obj.SetNamespace(n.name)
	obj.SetName(name)
	if name == xrName {
		obj.SetGroupVersionKind(n.xrKind)
	}
	n.objects[name] = obj
	return n.Create(ctx, obj)
}

func (n namespace) delete(ctx context.Context, key string) error {
	defer delete(n.objects, key)
	return client.IgnoreNotFound(n.Delete(ctx, n.objects[key]))
}

// apply sends a forced server-side apply and stores the response in obj. For the XR, it applies
// the status.
func (n namespace) apply(ctx context.Context, obj *object, manager string) error {
	config := client.ApplyConfigurationFromUnstructured(obj)
	if obj.GroupVersionKind() == n.xrKind {
		return n.Status().Apply(ctx, config, client.FieldOwner(manager), client.ForceOwnership)
	}
	return n.Apply(ctx, config, client.FieldOwner(manager), client.ForceOwnership)
}

// setField sets or removes one field, with a merge patch or an update.
func (n namespace) setField(ctx context.Context, key, path string, value any, update bool) error {
	before := withIdentity(map[string]any{}, n.objects[key])
	if err := n.Get(ctx, client.ObjectKeyFromObject(before), before); err != nil {
		return err
	}
	obj := before.DeepCopy()
	set(obj.Object, path, value)
	var err error
	switch {
	case strings.HasPrefix(path, "status."):
		err = n.Status().Patch(ctx, obj, client.MergeFrom(before))
	case update:
		err = n.Update(ctx, obj)
	default:
		err = n.Patch(ctx, obj, client.MergeFrom(before))
	}
	if err == nil {
		n.objects[key] = obj
	}
	return err
}

// withIdentity returns a copy of content with the kind, namespace and name of another object.
func withIdentity(content map[string]any, of *object) *object {
	obj := (&object{Object: content}).DeepCopy()
	obj.SetGroupVersionKind(of.GroupVersionKind())
	obj.SetNamespace(of.GetNamespace())
	obj.SetName(of.GetName())
	return obj
}

var derivedName = regexp.MustCompile(xrName + `-[0-9a-f]{12}`)

// normalize returns a copy of the objects without server-assigned and UID-derived values.
func (s snapshot) normalize() map[string]any {
	var objects map[string]any
	text := strings.NewReplacer(string(s[xrName].GetUID()), "XR-UID", referenceXR.Kind, operatorXR.Kind).Replace(toJSON(s))
	utilruntime.Must(json.Unmarshal([]byte(derivedName.ReplaceAllString(text, "DERIVED")), &objects))
	objects[xrName] = normalizeXR(objects[xrName])
	for _, obj := range objects {
		// The engine's field ownership decides what its next apply removes, so it must match too.
		for _, entry := range get[[]any](obj, "metadata.managedFields") {
			if strings.HasPrefix(get[string](entry, "manager"), composedManagerPrefix) && get[string](entry, "operation") == "Apply" {
				set(obj, "ownedFields", get[any](entry, "fieldsV1"))
			}
		}
		for _, path := range []string{
			"metadata.namespace", "metadata.uid", "metadata.resourceVersion", "metadata.generation",
			"metadata.creationTimestamp", "metadata.managedFields", "spec.clusterIP", "spec.clusterIPs",
		} {
			set(obj, path, nil)
		}
	}
	return objects
}

// normalizeXR reduces an XR to its resource references, its status fields, and its Synced and Ready
// conditions. Ready counts only if it refers to the current generation.
func normalizeXR(xr any) map[string]any {
	var refs []string
	for _, ref := range get[[]any](xr, "spec.crossplane.resourceRefs") {
		refs = append(refs, toJSON(ref))
	}
	slices.Sort(refs)
	out := map[string]any{"resourceRefs": refs}
	for _, c := range get[[]any](xr, "status.conditions") {
		kind := get[string](c, "type")
		if kind == "Synced" || kind == "Ready" && get[int64](c, "observedGeneration") == get[int64](xr, "metadata.generation") {
			out[kind] = get[string](c, "status")
		}
	}
	status := get[any](xr, "status")
	for _, field := range []string{"conditions", "observedGeneration", "crosswatch"} { // No pipeline sets these.
		status = set(status, field, nil)
	}
	out["status"] = status
	return out
}
