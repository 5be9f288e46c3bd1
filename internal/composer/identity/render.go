// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// render converts the desired resources to complete objects. An invalid resource fails the
// reconcile before any write.
func (d *renderer) render() error {
	objects := make(map[string]*unstructured.Unstructured, len(d.Desired))
	for name, desired := range d.Desired {
		objects[name] = &unstructured.Unstructured{Object: xr.FromStruct(desired.GetResource(), toNumber)}
	}
	observed := d.counterparts(objects)
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(d.Desired)) {
		res, err := d.renderOne(name, objects[name], observed[name])
		if err != nil {
			errs = append(errs, fmt.Errorf("resource %q: %w", name, err))
			continue
		}
		d.Resources = append(d.Resources, res)
	}
	return errors.Join(errs...)
}

// counterparts sets d.named, and returns the counterpart of each desired object. A resource without a
// metadata.name or an object takes back one that had its resource name, and that no other resource uses.
func (d *renderer) counterparts(objects map[string]*unstructured.Unstructured) map[string]*model.Observation {
	d.named = d.namesOf(objects)
	out := d.holders()
	used := map[*model.Observation]bool{}
	var vacant []string
	for name, object := range objects {
		o := d.counterpart(name, object, out[name])
		out[name] = o
		if o != nil && d.isSameObject(object, o) {
			used[o] = true
		} else if object.GetName() == "" {
			vacant = append(vacant, name)
		}
	}
	slices.Sort(vacant)
	for _, name := range vacant {
		i := slices.IndexFunc(d.State.Composed, func(o *model.Observation) bool {
			return d.canReturn(o, name) && !used[o] && d.isSameObject(objects[name], o)
		})
		if i >= 0 {
			out[name] = d.State.Composed[i]
			used[d.State.Composed[i]] = true
		}
	}
	return out
}

// canReturn reports whether the object has had the resource name. One whose own name desires another
// kind stays for a revert, because that kind may be a typo.
func (d *renderer) canReturn(o *model.Observation, name string) bool {
	if o.Name == name {
		return o.Object.GetDeletionTimestamp() == nil
	}
	own := d.Desired[o.Name]
	changesKind := own != nil && !isKindOf(o, own)
	return slices.Contains(FormerNames(o), name) && holdsName(o) && !changesKind
}

// counterpart returns the observation that a desired object corresponds to, or nil. After a
// resource changes its kind, two objects have its resource name, and it may change back.
func (d *renderer) counterpart(name string, object *unstructured.Unstructured, observed *model.Observation) *model.Observation {
	isOfKind := func(o *model.Observation) bool { return o.Ref.GVK.GroupKind() == object.GroupVersionKind().GroupKind() }
	if observed != nil && isOfKind(observed) {
		if !isPredecessor(observed, object.GetName()) {
			return observed
		}
		observed = nil
	}
	for _, o := range d.State.Composed {
		if o.Name == name && isOfKind(o) && o.Object.GetDeletionTimestamp() == nil && !isPredecessor(o, object.GetName()) {
			return o
		}
	}
	return observed
}

// numbered matches resource names such as "user0" and "user-0-grant", but not "s3-bucket".
var numbered = regexp.MustCompile(`\d$|\b\d+\b`)

// mayBeListEntry is false if the resource name identifies the object, whatever its metadata.name.
func mayBeListEntry(o *model.Observation) bool {
	return o.Object.GetGenerateName() == "" && numbered.MatchString(o.Name)
}

// isPredecessor reports whether a resource with the metadata.name is a new entry of a numbered list,
// in the position of an undesired object. That object holds other data, and must not be overwritten.
// A revert differs in that it asks for a name under which the pipeline has already used the object.
func isPredecessor(o *model.Observation, objectName string) bool {
	return o.WasUndesired && objectName != "" && objectName != o.Ref.Name && mayBeListEntry(o) &&
		!slices.Contains(aliasesOf(o), aliasPrefix+objectName)
}

// namesOf returns the identities of the explicitly named objects.
func (d *renderer) namesOf(objects map[string]*unstructured.Unstructured) map[model.Identity]bool {
	named := map[model.Identity]bool{}
	for _, object := range objects {
		if object.GetName() == "" {
			continue
		}
		desiredRef := model.IdentityOf(d.desiredRef(object))
		named[desiredRef] = true
		desiredRef.Namespace = "" // The kind may turn out to be cluster-scoped.
		named[desiredRef] = true
	}
	return named
}

func (d *renderer) renderOne(name string, object *unstructured.Unstructured, observed *model.Observation) (*model.Resource, error) {
	if object.GetAPIVersion() == "" || object.GetKind() == "" {
		return nil, errors.New("it has no apiVersion or no kind")
	}
	requested := object.GetName()
	requestedNamespace := object.GetNamespace()
	if err := d.setName(object, name, observed); err != nil {
		return nil, err
	}
	d.setNamespace(object, name)
	if err := d.setMetadata(object, name); err != nil {
		return nil, err
	}
	res := &model.Resource{
		Name: name,
		Ref: dependency.Reference{
			GVK: object.GroupVersionKind(), Namespace: object.GetNamespace(), Name: object.GetName(),
		},
		Object:    object,
		Generated: requested == "",
		Requested: requested,
		Ready:     d.Desired[name].GetReady() == fnv1.Ready_READY_TRUE,
	}
	res.OtherNamespace = d.otherNamespace(res, requestedNamespace)
	res.Impostor = d.State.Impostors[name]
	return res, nil
}

// desiredRef returns the reference of a desired object. Its name may be empty.
func (d *renderer) desiredRef(object *unstructured.Unstructured) dependency.Reference {
	namespace := object.GetNamespace()
	if d.State.Scope == v1.ScopeNamespaced {
		namespace = d.State.XR.GetNamespace()
	}
	return dependency.Reference{GVK: object.GroupVersionKind(), Namespace: namespace, Name: object.GetName()}
}

// desiredRefFor is like desiredRef, but clears the namespace if the observed object is
// cluster-scoped.
func (d *renderer) desiredRefFor(object *unstructured.Unstructured, observed *model.Observation) dependency.Reference {
	desiredRef := d.desiredRef(object)
	if observed.Ref.Namespace == "" {
		desiredRef.Namespace = ""
	}
	return desiredRef
}

// setName uses the observed name, then the desired name, then a generated one. The observed name
// wins because renaming would replace the object and lose its data.
func (d *renderer) setName(object *unstructured.Unstructured, name string, observed *model.Observation) error {
	generated := object.GetName() == ""
	prefix := d.prefix(object)
	if observed != nil && d.isSameObject(object, observed) {
		d.keepName(object, name, observed)
	} else if generated {
		object.SetName(cmp.Or(inheritedName(object, observed), d.generateName(name, prefix)))
		object.SetGenerateName("")
	}
	if generated {
		setGenerateName(object, prefix)
	}
	// The API server validates kind-specific naming rules.
	if errs := content.IsPathSegmentName(object.GetName()); len(errs) > 0 {
		return fmt.Errorf("its name %q is invalid: it %s", object.GetName(), errs[0])
	}
	if len(object.GetName()) > validation.DNS1123SubdomainMaxLength {
		return fmt.Errorf("its name %q is longer than %d characters", object.GetName(), validation.DNS1123SubdomainMaxLength)
	}
	return nil
}

// inheritedName returns the name of the object that a resource had before it changed its kind, as in
// Crossplane, because providers default the external name to it. A tenant may have created a
// namespaced object, so its name is never inherited.
func inheritedName(object *unstructured.Unstructured, observed *model.Observation) string {
	if observed == nil || observed.Ref.Namespace != "" || observed.Ref.GVK.GroupKind() == object.GroupVersionKind().GroupKind() {
		return ""
	}
	return observed.Ref.Name
}

// isSameObject reports whether the desired object is the observed one. They can differ if a
// function numbers its resources and the numbers shift. Objects are then matched by metadata.name.
func (d *renderer) isSameObject(object *unstructured.Unstructured, observed *model.Observation) bool {
	observedID := model.IdentityOf(observed.Ref)
	desiredRef := d.desiredRefFor(object, observed)
	desiredID := model.IdentityOf(desiredRef)
	switch {
	case observedID.Kind != desiredID.Kind:
		return false
	case observedID == desiredID:
		return true
	case desiredID.Name == "":
		return !d.named[observedID]
	case observed.Object.GetDeletionTimestamp() != nil:
		return false // A terminating object can be replaced.
	}
	isAnother := slices.ContainsFunc(d.State.Composed, func(o *model.Observation) bool { return model.IdentityOf(o.Ref) == desiredID })
	// A deleted object is created again, and does not take the place of an undesired one.
	isMissing := d.State.IsMissing(desiredRef)
	return !isAnother && !isMissing && !d.named[observedID]
}

// keepName copies the observed name and generateName, and the namespace if the XR is
// cluster-scoped.
func (d *renderer) keepName(object *unstructured.Unstructured, name string, observed *model.Observation) {
	current := observed.Ref
	desiredRef := d.desiredRefFor(object, observed)
	if desiredRef.Name != "" && model.IdentityOf(desiredRef) != model.IdentityOf(current) {
		d.warn(ReasonRenameIgnored, "resource %q cannot be renamed to %s; keeping %s", name, desiredRef, current)
	}
	object.SetName(current.Name)
	object.SetGenerateName(observed.Object.GetGenerateName())
	if d.State.Scope != v1.ScopeNamespaced && current.Namespace != "" {
		object.SetNamespace(current.Namespace)
	}
}

func (d *renderer) prefix(object *unstructured.Unstructured) string {
	if prefix := object.GetGenerateName(); prefix != "" {
		return prefix
	}
	return d.State.XR.CompositeLabel() + "-"
}

// setNamespace confines the resources of a namespaced XR to its namespace.
func (d *renderer) setNamespace(object *unstructured.Unstructured, name string) {
	if d.State.Scope != v1.ScopeNamespaced {
		return
	}
	if namespace := object.GetNamespace(); namespace != "" && namespace != d.State.XR.GetNamespace() {
		d.warn(ReasonNamespaceOverride, "resource %q specifies namespace %q, but is composed in the XR's namespace %q",
			name, namespace, d.State.XR.GetNamespace())
	}
	object.SetNamespace(d.State.XR.GetNamespace())
}

// setMetadata links the object to the XR. It drops server-set metadata, because functions often
// return observed objects.
func (d *renderer) setMetadata(object *unstructured.Unstructured, name string) error {
	metadata, ok := object.Object["metadata"].(map[string]any)
	if !ok {
		return errors.New("metadata must be an object")
	}
	for _, field := range []string{
		"uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp",
		"deletionGracePeriodSeconds", "managedFields", "selfLink",
	} {
		delete(metadata, field)
	}
	if annotations, ok := metadata["annotations"].(map[string]any); ok {
		// Informers strip this annotation, so it would always appear to have drifted.
		delete(annotations, corev1.LastAppliedConfigAnnotation)
		delete(annotations, v1.AnnotationSharedResourceNames) // See shareDuplicates.
		delete(annotations, v1.AnnotationFormerResourceNames) // See recordMoves.
		maps.DeleteFunc(annotations, func(key string, _ any) bool { return xr.IsKeptEntry(key) })
		dropHoldAnnotations(annotations)
	}
	if err := d.setLabels(metadata); err != nil {
		return err
	}
	if err := setIn(metadata, "annotations", v1.AnnotationCompositionResourceName, name); err != nil {
		return err
	}
	return d.State.SetController(object)
}

// dropHoldAnnotations keeps a pipeline from confirming a deletion, and from prolonging a hold's pause by
// returning an observed object.
func dropHoldAnnotations(annotations map[string]any) {
	delete(annotations, v1.AnnotationPrune)
	delete(annotations, v1.AnnotationHeld)
	delete(annotations, v1.AnnotationDetached)
	if annotations[v1.AnnotationPausedByHold] != nil {
		delete(annotations, v1.AnnotationPausedByHold)
		delete(annotations, v1.AnnotationPaused)
	}
}

// setLabels sets the composite label, the guard label, and the claim labels if the XR has them.
func (d *renderer) setLabels(metadata map[string]any) error {
	labels := map[string]string{v1.LabelComposite: d.State.XR.CompositeLabel()}
	xrLabels := d.State.XR.GetLabels()
	if xrLabels[v1.LabelClaimName] != "" && xrLabels[v1.LabelClaimNamespace] != "" {
		labels[v1.LabelClaimName] = xrLabels[v1.LabelClaimName]
		labels[v1.LabelClaimNamespace] = xrLabels[v1.LabelClaimNamespace]
	}
	// Functions echo observed labels.
	unstructured.RemoveNestedField(metadata, "labels", xr.LabelTeardownGuard)
	unstructured.RemoveNestedField(metadata, "labels", xr.LabelKeptFor)
	unstructured.RemoveNestedField(metadata, "labels", xr.LabelLeftover)
	if d.State.Guarded {
		labels[xr.LabelTeardownGuard] = string(d.State.XR.GetUID())
	}
	for key, value := range labels {
		if err := setIn(metadata, "labels", key, value); err != nil {
			return err
		}
	}
	return nil
}

// setIn sets a label or annotation. It preserves invalid entries, for the API server to report.
func setIn(metadata map[string]any, field, key, value string) error {
	entries, ok := metadata[field].(map[string]any)
	if !ok && metadata[field] != nil {
		return fmt.Errorf("metadata.%s must be a map", field)
	}
	if entries == nil {
		entries = map[string]any{}
	}
	entries[key] = value
	metadata[field] = entries
	return nil
}
