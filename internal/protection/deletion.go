// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// The rule in this file is published in docs/protect/safeguards.md. For the admission policy,
// consent.CompositeValidation repeats DeniedData in CEL.

const (
	maxNamedResources = 3
	// maxCount ends the counting in a cycle of XRs, which a tenant can build from owner references.
	maxCount = 1000
)

// IsConfirmed reports whether the object's own deletion is confirmed.
func IsConfirmed(obj metav1.Object) bool {
	return obj.GetAnnotations()[v1alpha1.AnnotationAllowDeletion] == "true"
}

// IsCascading reports whether the object is being deleted with its dependents. A second request can
// turn an orphaning deletion into that, so it is checked like the first.
func IsCascading(obj metav1.Object) bool {
	return obj.GetDeletionTimestamp() != nil && !slices.Contains(obj.GetFinalizers(), metav1.FinalizerOrphanDependents)
}

// DeniedData returns the data because of which admission denies the deletion of an XR or claim. It is
// zero for any other object, and if the deletion is allowed. The policy may be empty.
func DeniedData(obj *unstructured.Unstructured, policy metav1.DeletionPropagation) xr.ProtectedData {
	if NeedsNoConfirmation(obj, policy) {
		return xr.ProtectedData{}
	}
	return xr.New(obj, false).Records().ProtectedData
}

// NeedsNoConfirmation reports whether the deletion of an XR or claim is allowed, whatever its data.
func NeedsNoConfirmation(obj *unstructured.Unstructured, policy metav1.DeletionPropagation) bool {
	return IsConfirmed(obj) || IsCascading(obj) || orphansResources(obj, policy)
}

// dataBelow returns the protected data that a nested XR or claim reports. An XR has no status while its
// pipeline omits a required status field. Any custom resource that it references may then compose data.
func (r *Rules) dataBelow(obj *unstructured.Unstructured) xr.ProtectedData {
	if obj.Object["status"] != nil {
		return xr.New(obj, false).Records().ProtectedData
	}
	return r.ReferencedData(obj, func(kind schema.GroupKind) bool { return strings.Contains(kind.Group, ".") || r.ProtectsKind(kind) })
}

// ReferencedData counts the resources that an XR references, if their kinds may have data and are not exempt.
func (r *Rules) ReferencedData(x *unstructured.Unstructured, mayHaveData func(schema.GroupKind) bool) xr.ProtectedData {
	var names []string
	for _, ref := range xr.Of(x).ResourceRefs() {
		resource := &unstructured.Unstructured{Object: map[string]any{"apiVersion": ref.APIVersion, "kind": ref.Kind}}
		if mayHaveData(ref.GroupVersionKind().GroupKind()) && r.Classify(Subject{Object: resource, XR: x}) != Exempt {
			names = append(names, ref.Kind+"/"+ref.Name)
		}
	}
	return Summarize(names)
}

// Summarize returns the summary of the protected resources, each named as "Kind/name".
func Summarize(names []string) xr.ProtectedData {
	return xr.ProtectedData{Count: min(len(names), maxCount), Resources: slices.Sorted(slices.Values(names))[:min(len(names), maxNamedResources)]}
}

// orphansResources is false for a claim, which deletes its XR with every propagation policy.
func orphansResources(obj *unstructured.Unstructured, policy metav1.DeletionPropagation) bool {
	return policy == metav1.DeletePropagationOrphan && !slices.Contains(obj.GetFinalizers(), v1.FinalizerClaim)
}

// DataOf returns what deleting an XR would destroy, given its resources. Of two versions of a resource,
// the first counts. A nested XR or claim contributes the summary in its status.
func (r *Rules) DataOf(parent *unstructured.Unstructured, resources []*unstructured.Unstructured) (data xr.ProtectedData) {
	subject := newParent(parent)
	seen := sets.New(parent.GetUID())
	allOrphan := true
	for _, obj := range resources {
		if seen.Has(obj.GetUID()) {
			continue
		}
		seen.Insert(obj.GetUID())
		if obj.GetDeletionTimestamp() != nil || !metav1.IsControlledBy(obj, parent) {
			continue
		}
		if nested := r.dataBelow(obj); nested.Count > 0 {
			data.Count += min(nested.Count, maxCount)
			data.Resources = append(data.Resources, nested.Resources...)
			allOrphan = allOrphan && nested.Orphans
		} else if r.losesData(subject, obj) {
			data.Count++
			data.Resources = append(data.Resources, xr.IDOf(obj).String())
			allOrphan = allOrphan && OrphansWithXR(obj) && MayHavePassword(obj)
		}
	}
	slices.Sort(data.Resources)
	named := data.Resources[:min(len(data.Resources), maxNamedResources)]
	return xr.ProtectedData{Count: min(data.Count, maxCount), Resources: named, Orphans: allOrphan && data.Count > 0}
}

// LosesData reports whether a resource counts as protected data for the deletion of its XR, claim
// or namespace. An MR that orphans counts too, because its logins would go. parent may be nil.
func (r *Rules) LosesData(parent, resource *unstructured.Unstructured) bool {
	return r.losesData(newParent(parent), resource)
}

// A parentXR has what is read once for all resources of an XR.
type parentXR struct {
	object *unstructured.Unstructured
	hold   *xr.Hold
}

func newParent(obj *unstructured.Unstructured) parentXR {
	if obj == nil {
		return parentXR{}
	}
	return parentXR{obj, xr.Of(obj).OwnHold()}
}

// losesData follows the XR's hold, which also knows a resource's former name and kind.
func (r *Rules) losesData(parent parentXR, obj *unstructured.Unstructured) bool {
	name := obj.GetAnnotations()[v1.AnnotationCompositionResourceName]
	class := r.Classify(Subject{Object: obj, XR: parent.object, ResourceName: name})
	if class == Exempt {
		return false
	}
	return class == Protected || parent.hold.Resource(obj.GetUID()).Reason == xr.HoldProtected
}

// OrphansWithXR is like Orphans for the deletion of an MR's XR, which first orphans the sharers that a hold
// has paused.
func OrphansWithXR(obj *unstructured.Unstructured) bool {
	_, canOrphan := OrphanSpec(obj)
	isOrphanedFirst := canOrphan && xr.IsPausedByHold(obj)
	return Orphans(obj) || isOrphanedFirst
}

// MayProtect is false if no object of the kind can be classified as Protected.
func (r *Rules) MayProtect(kind schema.GroupKind) bool {
	mayBeManaged := strings.Contains(kind.Group, ".")
	hasProtectRules := r != nil && len(r.protect) > 0
	return mayBeManaged || slices.Contains(builtinKinds()[kind.Group], kind.Kind) || hasProtectRules
}

// Denial returns the message with which admission denies the deletion of an XR, a claim or a composed
// resource, or "". parent is the XR that controls the object, or nil. The policy may be empty.
func (r *Rules) Denial(obj, parent *unstructured.Unstructured, policy metav1.DeletionPropagation) string {
	goesWithParent := parent != nil && IsCascading(parent)
	if IsConfirmed(obj) || goesWithParent {
		return ""
	}
	kind := obj.GetKind()
	if data := DeniedData(obj, policy); data.Count > 0 {
		return DataDenial(obj, data)
	}
	if policy == metav1.DeletePropagationOrphan && !orphansResources(obj, policy) && obj.GetDeletionTimestamp() == nil {
		return fmt.Sprintf("%s'%s --all-resources'", ClaimCannotOrphan, orphanCommand(obj))
	}
	loss := r.lossOf(newParent(parent), obj, policy)
	switch {
	case loss == "":
		return ""
	case parent == nil:
		return fmt.Sprintf("%s %q, which an XR composed, %s. To keep the data, leave the %[1]s in place, or let an XR adopt it. %[4]s",
			kind, obj.GetName(), loss, HowToConfirm(kind, obj.GetAnnotations()))
	}
	return fmt.Sprintf("%s %q of %s %q %s. To keep the data, let the pipeline omit the %s, and then run '%s'. %s",
		kind, obj.GetName(), parent.GetKind(), parent.GetName(), loss, kind, orphanCommand(parent), HowToConfirm(kind, obj.GetAnnotations()))
}

// DataDenial returns the message that denies the deletion of an XR or claim with the data.
func DataDenial(obj *unstructured.Unstructured, data xr.ProtectedData) string {
	command := "'" + orphanCommand(obj) + " --all-resources'"
	return DataMessage(data.Orphans, obj.GetKind(), strconv.Quote(obj.GetName()), data.String(), command) + wrongConfirmation(obj.GetAnnotations())
}

// DataMessage builds the text of DataDenial. It copies the strings unchanged, so they can be parts of a CEL expression.
func DataMessage(orphans bool, kind, name, resources, command string) string {
	const who = "That command needs permission to get and patch all its resources and their Secrets, and to delete its XRs, " +
		"managed resources and Usages, so you may have to ask an administrator"
	if orphans {
		return fmt.Sprintf("deleting %s %s would keep the external resources and the Secrets of %s, but would delete those managed resources "+
			"and all its other resources, including any logins. To keep the other resources too, as for a rename or a move, run %s. %s. %s",
			kind, name, resources, command, who, howToAnnotate(kind))
	}
	return fmt.Sprintf("deleting %s %s would remove resources that may contain data: %s. To keep the data, run %s. %s. %s",
		kind, name, resources, command, who, HowToConfirm(kind, nil))
}

// ClaimCannotOrphan precedes the command in the denial of a request to orphan the resources of a claim.
const ClaimCannotOrphan = "deleting a claim deletes its XR and that XR's resources, even with --cascade=orphan. To keep the resources, run "

// lossOf says why the direct deletion of a composed resource needs a confirmation, or returns "".
func (r *Rules) lossOf(parent parentXR, obj *unstructured.Unstructured, policy metav1.DeletionPropagation) string {
	x := xr.Of(obj)
	switch {
	case parent.object == nil && !x.IsComposed(), obj.GetDeletionTimestamp() != nil:
		return ""
	case x.HasResourceRefs() && orphansResources(obj, policy):
		return ""
	case Orphans(obj):
		// The external resource stays, but only this MR may know its name. The XR would then create
		// an empty one. An observer creates nothing, and no XR replaces an MR that a hold has paused.
		if onlyObserves(obj) || xr.IsPausedByHold(obj) || !r.losesData(parent, obj) {
			return ""
		}
		return "is set to orphan, but may contain data that its replacement would not find"
	case parent.hold.Resource(obj.GetUID()).SharedWith != "", IsManaged(obj) && (xr.IsPausedByHold(obj) || xr.KeptFor(obj) == obj.GetUID() && IsKept(obj)):
		return "may contain data that another resource also manages"
	case r.losesData(parent, obj):
		return "may contain data"
	}
	return ""
}

// WrongConfirmation precedes the value of an annotation that does not confirm the deletion.
const WrongConfirmation = ". The annotation is there, but only the exact value true confirms, so overwrite its value "

// HowToConfirm returns the text, without a final period, with which a denial ends. annotations are those of the
// unconfirmed object, and may be nil.
func HowToConfirm(kind string, annotations map[string]string) string {
	return "If you are recreating this object to rename or move it, do not confirm the deletion: it can destroy data that the new object needs. " +
		howToAnnotate(kind) + wrongConfirmation(annotations)
}

func howToAnnotate(kind string) string {
	return fmt.Sprintf("To confirm the deletion, first annotate the %s with %s=true", kind, v1alpha1.AnnotationAllowDeletion)
}

func wrongConfirmation(annotations map[string]string) string {
	if value, isSet := annotations[v1alpha1.AnnotationAllowDeletion]; isSet && value != "true" {
		return fmt.Sprintf("%s%.64q", WrongConfirmation, value)
	}
	return ""
}

func orphanCommand(x *unstructured.Unstructured) string {
	command := fmt.Sprintf("kubectl crosswatch prune --orphan %s/%s", strings.ToLower(x.GroupVersionKind().GroupKind().String()), x.GetName())
	if x.GetNamespace() != "" {
		command += " -n " + x.GetNamespace()
	}
	return command
}
