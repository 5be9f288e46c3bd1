// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"net/http"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/protection/consent"
)

const providerPath = "/providers" + remedyPath

// providerWebhook matches deletions of the objects that own the CRDs of managed resources, and fails
// closed. The requests that its match conditions exclude also succeed while the operator is down.
func providerWebhook(e endpoint, operator string) admissionv1.ValidatingWebhook {
	w := newWebhook("providers", consentTimeout, e.clientConfig(validationService, providerPath))
	w.FailurePolicy = new(admissionv1.Fail)
	w.Rules = []admissionv1.RuleWithOperations{
		deleteRule(extv1alpha1.GroupVersion.Group, "managedresourcedefinitions"),
		deleteRule(pkgv1.GroupVersion.Group, "providerrevisions", "providers"),
	}
	w.MatchConditions = []admissionv1.MatchCondition{
		{Name: "not-confirmed", Expression: consent.NotConfirmed},
		{Name: "not-a-cascade", Expression: consent.NotACascade(operator)},
		{Name: "not-orphaning", Expression: "!" + consent.IsOrphaning},
		{Name: "of-a-package", Expression: "!" + consent.IsUnpackagedMRD},
	}
	return w
}

// providerHandler denies the deletion of a Provider, a revision or an MRD that managed resources need.
func providerHandler(providers *consent.Providers) deletionCheck {
	return func(ctx context.Context, _ admission.Request, obj *metav1.PartialObjectMetadata) admission.Response {
		// The match conditions exclude the only propagation policy that changes the decision.
		if denial := providers.Denial(ctx, obj, metav1.DeletePropagationBackground); denial != "" {
			return deny(http.StatusForbidden, metav1.StatusReasonForbidden, denial)
		}
		return admission.Allowed("")
	}
}
