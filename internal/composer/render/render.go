// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package render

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
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// render converts the desired resources to complete objects. An invalid resource fails the
// reconcile before any write.
func (d *Draft) render() error {
	objects := make(map[string]*unstructured.Unstructured, len(d.desired))
	for name, desired := range d.desired {
		objects[name] = &unstructured.Unstructured{Object: toMap(desired.GetResource())}
	}
	observed := d.counterparts(objects)
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(d.desired)) {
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
func (d *Draft) counterparts(objects map[string]*unstructured.Unstructured) map[string]*Observation {
	d.named = d.namesOf(objects)
	out, used := d.holders(), map[*Observation]bool{}
	var vacant []string
	for name, object := range objects {
		o := d.counterpart(name, object, out[name])
		if out[name] = o; o != nil && d.isSameObject(object, o) {
			used[o] = true
		} else if object.GetName() == "" {
			vacant = append(vacant, name)
		}
	}
	slices.Sort(vacant)
	for _, name := range vacant {
		i := slices.IndexFunc(d.state.Observed, func(o *Observation) bool {
			return d.canReturn(o, name) && !used[o] && d.isSameObject(objects[name], o)
		})
		if i >= 0 {
			out[name], used[d.state.Observed[i]] = d.state.Observed[i], true
		}
	}
	return out
}

// canReturn reports whether the object has had the resource name. One whose own name desires another
// kind stays for a revert, because that kind may be a typo.
func (d *Draft) canReturn(o *Observation, name string) bool {
	if o.Name == name {
		return o.Object.GetDeletionTimestamp() == nil
	}
	own := d.desired[o.Name]
	return slices.Contains(o.FormerNames(), name) && o.holdsName() && (own == nil || isKindOf(o, own))
}

// counterpart returns the observation that a desired object corresponds to, or nil. After a
// resource changes its kind, two objects have its resource name, and it may change back.
func (d *Draft) counterpart(name string, object *unstructured.Unstructured, observed *Observation) *Observation {
	isOfKind := func(o *Observation) bool { return o.Ref.GVK.GroupKind() == object.GroupVersionKind().GroupKind() }
	if observed != nil && isOfKind(observed) {
		if !isPredecessor(observed, object.GetName()) {
			return observed
		}
		observed = nil
	}
	for _, o := range d.state.Observed {
		if o.Name == name && isOfKind(o) && o.Object.GetDeletionTimestamp() == nil && !isPredecessor(o, object.GetName()) {
			return o
		}
	}
	return observed
}

// numbered matches resource names such as "user0" and "user-0-grant", but not "s3-bucket".
var numbered = regexp.MustCompile(`\d$|\b\d+\b`)

// mayBeListEntry is false if the resource name identifies the object, whatever its metadata.name.
func (o *Observation) mayBeListEntry() bool {
	return o.Object.GetGenerateName() == "" && numbered.MatchString(o.Name)
}

// isPredecessor reports whether a resource with the metadata.name is a new entry of a numbered list,
// in the position of an undesired object. That object holds other data, and must not be overwritten.
// A revert differs in that it asks for a name under which the pipeline has already used the object.
func isPredecessor(o *Observation, objectName string) bool {
	return o.WasUndesired && objectName != "" && objectName != o.Ref.Name && o.mayBeListEntry() &&
		!slices.Contains(o.aliases(), aliasPrefix+objectName)
}

// namesOf returns the identities of the explicitly named objects.
func (d *Draft) namesOf(objects map[string]*unstructured.Unstructured) map[Identity]bool {
	named := map[Identity]bool{}
	for _, object := range objects {
		if object.GetName() == "" {
			continue
		}
		desiredRef := IdentityOf(d.desiredRef(object))
		named[desiredRef] = true
		desiredRef.namespace = "" // The kind may turn out to be cluster-scoped.
		named[desiredRef] = true
	}
	return named
}

func (d *Draft) renderOne(name string, object *unstructured.Unstructured, observed *Observation) (*Resource, error) {
	if object.GetAPIVersion() == "" || object.GetKind() == "" {
		return nil, errors.New("it has no apiVersion or no kind")
	}
	requested := object.GetName()
	if err := d.setName(object, name, observed); err != nil {
		return nil, err
	}
	d.setNamespace(object, name)
	if err := d.setMetadata(object, name, observed); err != nil {
		return nil, err
	}
	return &Resource{
		Name: name,
		Ref: dependency.Reference{
			GVK: object.GroupVersionKind(), Namespace: object.GetNamespace(), Name: object.GetName(),
		},
		Object:    object,
		generated: requested == "",
		requested: requested,
		Ready:     d.desired[name].GetReady() == fnv1.Ready_READY_TRUE,
	}, nil
}

// desiredRef returns the reference of a desired object. Its name may be empty.
func (d *Draft) desiredRef(object *unstructured.Unstructured) dependency.Reference {
	namespace := object.GetNamespace()
	if d.state.Scope == v1.ScopeNamespaced {
		namespace = d.state.XR.GetNamespace()
	}
	return dependency.Reference{GVK: object.GroupVersionKind(), Namespace: namespace, Name: object.GetName()}
}

// desiredRefFor is like desiredRef, but clears the namespace if the observed object is
// cluster-scoped.
func (d *Draft) desiredRefFor(object *unstructured.Unstructured, observed *Observation) dependency.Reference {
	desiredRef := d.desiredRef(object)
	if observed.Ref.Namespace == "" {
		desiredRef.Namespace = ""
	}
	return desiredRef
}

// setName uses the observed name, then the desired name, then a generated one. The observed name
// wins because renaming would replace the object and lose its data.
func (d *Draft) setName(object *unstructured.Unstructured, name string, observed *Observation) error {
	generated, prefix := object.GetName() == "", d.prefix(object)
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
func inheritedName(object *unstructured.Unstructured, observed *Observation) string {
	if observed == nil || observed.Ref.Namespace != "" || observed.Ref.GVK.GroupKind() == object.GroupVersionKind().GroupKind() {
		return ""
	}
	return observed.Ref.Name
}

// isSameObject reports whether the desired object is the observed one. They can differ if a
// function numbers its resources and the numbers shift. Objects are then matched by metadata.name.
func (d *Draft) isSameObject(object *unstructured.Unstructured, observed *Observation) bool {
	observedID, desiredID := IdentityOf(observed.Ref), IdentityOf(d.desiredRefFor(object, observed))
	switch {
	case observedID.kind != desiredID.kind:
		return false
	case observedID == desiredID:
		return true
	case desiredID.name == "":
		return !d.named[observedID]
	case observed.Object.GetDeletionTimestamp() != nil:
		return false // A terminating object can be replaced.
	}
	isAnother := slices.ContainsFunc(d.state.Observed, func(o *Observation) bool { return IdentityOf(o.Ref) == desiredID })
	// A deleted object is created again, and does not take the place of an undesired one.
	isMissing := slices.ContainsFunc(d.state.Missing, func(ref dependency.Reference) bool { return IdentityOf(ref) == desiredID })
	return !isAnother && !isMissing && !d.named[observedID]
}

// keepName copies the observed name and generateName, and the namespace if the XR is
// cluster-scoped.
func (d *Draft) keepName(object *unstructured.Unstructured, name string, observed *Observation) {
	current, desiredRef := observed.Ref, d.desiredRefFor(object, observed)
	if desiredRef.Name != "" && IdentityOf(desiredRef) != IdentityOf(current) {
		d.warn(ReasonRenameIgnored, "resource %q cannot be renamed to %s; keeping %s", name, desiredRef, current)
	}
	object.SetName(current.Name)
	object.SetGenerateName(observed.Object.GetGenerateName())
	if d.state.Scope != v1.ScopeNamespaced && current.Namespace != "" {
		object.SetNamespace(current.Namespace)
	}
}

func (d *Draft) prefix(object *unstructured.Unstructured) string {
	if prefix := object.GetGenerateName(); prefix != "" {
		return prefix
	}
	return d.state.XR.CompositeLabel() + "-"
}

// setNamespace confines the resources of a namespaced XR to its namespace.
func (d *Draft) setNamespace(object *unstructured.Unstructured, name string) {
	if d.state.Scope != v1.ScopeNamespaced {
		return
	}
	if namespace := object.GetNamespace(); namespace != "" && namespace != d.state.XR.GetNamespace() {
		d.warn(ReasonNamespaceOverride, "resource %q specifies namespace %q, but is composed in the XR's namespace %q",
			name, namespace, d.state.XR.GetNamespace())
	}
	object.SetNamespace(d.state.XR.GetNamespace())
}

// setMetadata links the object to the XR. It drops server-set metadata, because functions often
// return observed objects.
func (d *Draft) setMetadata(object *unstructured.Unstructured, name string, observed *Observation) error {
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
		dropHoldAnnotations(annotations)
	}
	if err := d.setLabels(metadata); err != nil {
		return err
	}
	if err := setIn(metadata, "annotations", v1.AnnotationCompositionResourceName, name); err != nil {
		return err
	}
	if observed != nil && d.state.isDetached(observed.Object) && IdentityOf(observed.Ref) == IdentityOf(d.desiredRefFor(object, observed)) {
		return nil // The garbage collector would remove the reference again.
	}
	return d.state.SetController(object)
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
func (d *Draft) setLabels(metadata map[string]any) error {
	labels := map[string]string{v1.LabelComposite: d.state.XR.CompositeLabel()}
	xrLabels := d.state.XR.GetLabels()
	if xrLabels[v1.LabelClaimName] != "" && xrLabels[v1.LabelClaimNamespace] != "" {
		labels[v1.LabelClaimName], labels[v1.LabelClaimNamespace] = xrLabels[v1.LabelClaimName], xrLabels[v1.LabelClaimNamespace]
	}
	unstructured.RemoveNestedField(metadata, "labels", xr.LabelTeardownGuard) // Functions echo observed labels.
	if d.state.Guarded {
		labels[xr.LabelTeardownGuard] = string(d.state.XR.GetUID())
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
