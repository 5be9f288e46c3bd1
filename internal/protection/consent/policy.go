// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// The user names of Kubernetes' controllers depend on whether they run with ServiceAccount credentials.
const (
	controllerManager   = "system:kube-controller-manager"
	garbageCollector    = "system:serviceaccount:kube-system:generic-garbage-collector"
	namespaceController = "system:serviceaccount:kube-system:namespace-controller"
)

// confirmation is a CEL expression for the optional value of the annotation that confirms a deletion.
const confirmation = `oldObject.metadata.?annotations[?"` + v1alpha1.AnnotationAllowDeletion + `"]`

// NotConfirmed is the negation of protection.IsConfirmed as a CEL expression.
const NotConfirmed = confirmation + `.orValue("") != "true"`

// wrongConfirmation is a CEL expression for what protection.HowToConfirm adds about the annotation of an unconfirmed object.
const wrongConfirmation = `(` + confirmation + `.hasValue() ? "` + protection.WrongConfirmation + `" + strings.quote(string(` + confirmation + `.value())) : "")`

// NotACascade returns a CEL expression that is false for the deletions that follow from another decision:
// those of the operator, the garbage collector and the namespace controller.
func NotACascade(operator string) string {
	return fmt.Sprintf("!(request.userInfo.username in [%q, %q, %q, %q])", operator, controllerManager, garbageCollector, namespaceController)
}

// IsComposed is a CEL expression that is true if the object has the annotation of a composed resource.
const IsComposed = `oldObject.metadata.?annotations[?"` + v1.AnnotationCompositionResourceName + `"].hasValue()`

// FollowsItsXR returns a CEL expression that is true for Kubernetes' deletion of an object that an XR in one of
// the API groups has composed. Admission has checked the deletion of that XR, but not that of any other owner.
// The annotation alone proves nothing, because controllers copy annotations to their dependents.
func FollowsItsXR(groups []string) string {
	return fmt.Sprintf(`(%s && %s && oldObject.metadata.?ownerReferences.orValue([]).exists(o, string(o.apiVersion).split("/")[0] in %s))`,
		IsCascade, IsComposed, ListOf(groups))
}

// ListOf returns a CEL expression for a list of strings.
func ListOf(texts []string) string {
	quoted := make([]string, len(texts))
	for i, text := range texts {
		quoted[i] = strconv.Quote(text)
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}

// IsCollected is a CEL expression that is true for a deletion by the garbage collector. It can have the user name
// of the namespace controller, which sends no preconditions.
var IsCollected = fmt.Sprintf("(request.userInfo.username in [%q, %q] && has(request.options.preconditions))", controllerManager, garbageCollector)

// IsCascade is a CEL expression that is true for a deletion by the garbage collector or the namespace controller.
var IsCascade = fmt.Sprintf("(request.userInfo.username in [%q, %q, %q])", controllerManager, garbageCollector, namespaceController)

// IsOrphaning is a CEL expression that is true if the request orphans the object's dependents.
const IsOrphaning = `(request.?options.?propagationPolicy.orValue("") == "Orphan" || request.?options.?orphanDependents.orValue(false))`

var crdKind = extv1.SchemeGroupVersion.WithKind("CustomResourceDefinition").GroupKind()

// A CRD with an owner of one of these kinds is that of an XRD or of a provider.
var crdOwners = []string{v1.KindCompositeResourceDefinition, pkgv1.KindProviderRevision, extv1alpha1.ManagedResourceDefinitionKind}

func crdMessage(annotations map[string]string) string {
	return "deleting the CRD of an XRD or a provider would delete all its objects, which may contain data. " +
		"To keep the data, keep the CRD until you have orphaned or moved its objects. " + protection.HowToConfirm("CRD", annotations)
}

func crdDenial(crd metav1.Object) string {
	isDefinition := func(o metav1.OwnerReference) bool { return slices.Contains(crdOwners, o.Kind) }
	if crd.GetDeletionTimestamp() == nil && slices.ContainsFunc(crd.GetOwnerReferences(), isDefinition) {
		return crdMessage(crd.GetAnnotations())
	}
	return ""
}

const (
	finalizers = "oldObject.metadata.?finalizers.orValue([])"
	// keepCommand is a CEL expression for the command that deletes an XR or claim, and keeps its resources.
	keepCommand = `"'kubectl crosswatch prune --orphan " + (request.kind.kind + "." + request.kind.group).lowerAscii() + "/" + ` +
		`string(oldObject.metadata.name) + (has(oldObject.metadata.namespace) ? " -n " + string(oldObject.metadata.namespace) : "") + " --all-resources'"`
)

// ClaimValidation is the denial with protection.ClaimCannotOrphan, for the unconfirmed deletions that an admission policy matches.
func ClaimValidation() admissionv1.Validation {
	return admissionv1.Validation{
		Expression:        fmt.Sprintf(`!%s || !(%q in %s) || has(oldObject.metadata.deletionTimestamp)`, IsOrphaning, v1.FinalizerClaim, finalizers),
		Reason:            new(metav1.StatusReasonForbidden),
		Message:           protection.ClaimCannotOrphan + "'kubectl crosswatch prune --orphan --all-resources'",
		MessageExpression: strconv.Quote(protection.ClaimCannotOrphan) + " + " + keepCommand,
	}
}

// CompositeValidation is protection.DeniedData and its message, for the unconfirmed deletions that an admission
// policy matches. It allows the deletion of any object that lacks the status field. groups are those of the XRDs.
func CompositeValidation(operator string, groups []string) admissionv1.Validation {
	const data = "oldObject.status." + xr.FieldRecords + ".protectedData"
	allowed := []string{
		`!has(oldObject.status) || type(oldObject.status) != map || !oldObject.status.?` + xr.FieldRecords + `.?protectedData.hasValue()`,
		fmt.Sprintf("request.userInfo.username == %q", operator),
		FollowsItsXR(groups),
		`namespaceObject != null && has(namespaceObject.metadata.deletionTimestamp)`,
		fmt.Sprintf(`has(oldObject.metadata.deletionTimestamp) && !(%q in %s)`, metav1.FinalizerOrphanDependents, finalizers),
		fmt.Sprintf(`%s && !(%q in %s)`, IsOrphaning, v1.FinalizerClaim, finalizers),
	}
	resources := strings.ReplaceAll(`DATA.resources.join(", ") + `+
		`(DATA.count > size(DATA.resources) ? " and " + string(DATA.count - size(DATA.resources)) + " more" : "")`, "DATA", data)
	message := func(orphans bool) string {
		return `"` + protection.DataMessage(orphans, `" + string(oldObject.kind) + "`, `\"" + string(oldObject.metadata.name) + "\"`,
			`" + `+resources+` + "`, `" + `+keepCommand+` + "`) + `"`
	}
	return admissionv1.Validation{
		Expression: strings.Join(allowed, " || "),
		Reason:     new(metav1.StatusReasonForbidden),
		Message: "the deletion would remove resources that may contain data. To keep the data, use 'kubectl crosswatch prune --orphan --all-resources'. " +
			protection.HowToConfirm("object", nil),
		MessageExpression: fmt.Sprintf("(%s.?orphans.orValue(false) == true ? %s : %s) + %s", data, message(true), message(false), wrongConfirmation),
	}
}

// CRDValidations deny the unconfirmed deletion of the CRD of an XRD and, with providers, of a
// provider. Only the operator deletes an XRD's CRD, because the garbage collector would do so as soon as
// the XRD is deleted in the foreground.
func CRDValidations(operator string, providers bool) []admissionv1.Validation {
	deny := func(request, owner string) admissionv1.Validation {
		return admissionv1.Validation{
			Expression: fmt.Sprintf(`!(request.resource.group == %q && !has(oldObject.metadata.deletionTimestamp) && %s && `+
				`oldObject.metadata.?ownerReferences.orValue([]).exists(o, %s))`, crdKind.Group, request, owner),
			Reason: new(metav1.StatusReasonForbidden), Message: crdMessage(nil), MessageExpression: strconv.Quote(crdMessage(nil)) + " + " + wrongConfirmation,
		}
	}
	all := []admissionv1.Validation{deny(fmt.Sprintf("request.userInfo.username != %q", operator),
		fmt.Sprintf("o.kind == %q && o.apiVersion.startsWith(%q)", crdOwners[0], v1.Group+"/"))}
	if providers {
		all = append(all, deny(NotACascade(operator), fmt.Sprintf(`o.kind in [%q, %q] && o.apiVersion.contains(".crossplane.io/")`, crdOwners[1], crdOwners[2])))
	}
	return all
}
