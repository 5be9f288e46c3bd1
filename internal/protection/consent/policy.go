// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"fmt"
	"slices"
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

// NotConfirmed is the negation of protection.IsConfirmed as a CEL expression.
const NotConfirmed = `oldObject.metadata.?annotations[?"` + v1alpha1.AnnotationAllowDeletion + `"].orValue("") != "true"`

// NotACascade returns a CEL expression that is false for the deletions that follow from another decision:
// those of the operator, the garbage collector and the namespace controller.
func NotACascade(operator string) string {
	return fmt.Sprintf("!(request.userInfo.username in [%q, %q, %q, %q])", operator, controllerManager, garbageCollector, namespaceController)
}

// IsOrphaning is a CEL expression that is true if the request orphans the object's dependents.
const IsOrphaning = `(request.?options.?propagationPolicy.orValue("") == "Orphan" || request.?options.?orphanDependents.orValue(false))`

var crdKind = extv1.SchemeGroupVersion.WithKind("CustomResourceDefinition").GroupKind()

// A CRD with an owner of one of these kinds is that of an XRD or of a provider.
var crdOwners = []string{v1.KindCompositeResourceDefinition, pkgv1.KindProviderRevision, extv1alpha1.ManagedResourceDefinitionKind}

var crdMessage = "deleting the CRD of an XRD or a provider would delete all its objects, which may contain data. " +
	"To keep the data, keep the CRD until you have orphaned or moved its objects. " + protection.HowToConfirm("CRD")

func crdDenial(crd metav1.Object) string {
	isDefinition := func(o metav1.OwnerReference) bool { return slices.Contains(crdOwners, o.Kind) }
	if crd.GetDeletionTimestamp() == nil && slices.ContainsFunc(crd.GetOwnerReferences(), isDefinition) {
		return crdMessage
	}
	return ""
}

// CompositeValidation is protection.DeniedData and its message, for the unconfirmed deletions that an admission
// policy matches. It allows the deletion of any object that lacks the status field.
func CompositeValidation(operator string) admissionv1.Validation {
	const data = "oldObject.status." + xr.FieldRecords + ".protectedData"
	const finalizers = "oldObject.metadata.?finalizers.orValue([])"
	allowed := []string{
		`!has(oldObject.status) || type(oldObject.status) != map || !oldObject.status.?` + xr.FieldRecords + `.?protectedData.hasValue()`,
		`!(` + NotACascade(operator) + `)`,
		`namespaceObject != null && has(namespaceObject.metadata.deletionTimestamp)`,
		fmt.Sprintf(`has(oldObject.metadata.deletionTimestamp) && !(%q in %s)`, metav1.FinalizerOrphanDependents, finalizers),
		fmt.Sprintf(`%s && !(%q in %s)`, IsOrphaning, v1.FinalizerClaim, finalizers),
	}
	return admissionv1.Validation{
		Expression: strings.Join(allowed, " || "),
		Reason:     new(metav1.StatusReasonForbidden),
		Message: "the deletion would remove resources that may contain data. To keep the data, use 'kubectl crosswatch prune --orphan --all-resources'. " +
			protection.HowToConfirm("object"),
		MessageExpression: strings.NewReplacer("DATA", data, "CONFIRM", protection.HowToConfirm(`" + string(oldObject.kind) + "`)).Replace(
			`"deleting " + string(oldObject.kind) + " \"" + string(oldObject.metadata.name) + "\" would remove resources that may contain data: " + DATA.resources.join(", ") + ` +
				`(DATA.count > size(DATA.resources) ? " and " + string(DATA.count - size(DATA.resources)) + " more" : "") + ". ` +
				`To keep the data, run 'kubectl crosswatch prune --orphan " + (request.kind.kind + "." + request.kind.group).lowerAscii() + "/" + ` +
				`string(oldObject.metadata.name) + (has(oldObject.metadata.namespace) ? " -n " + string(oldObject.metadata.namespace) : "") + " --all-resources'. CONFIRM"`),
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
			Reason: new(metav1.StatusReasonForbidden), Message: crdMessage,
		}
	}
	all := []admissionv1.Validation{deny(fmt.Sprintf("request.userInfo.username != %q", operator),
		fmt.Sprintf("o.kind == %q && o.apiVersion.startsWith(%q)", crdOwners[0], v1.Group+"/"))}
	if providers {
		all = append(all, deny(NotACascade(operator), fmt.Sprintf(`o.kind in [%q, %q] && o.apiVersion.contains(".crossplane.io/")`, crdOwners[1], crdOwners[2])))
	}
	return all
}
