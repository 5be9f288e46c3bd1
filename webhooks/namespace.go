// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"encoding/json"
	"fmt"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

const namespaceUsagesPath = "/namespace-usages"

// namespaceUsagesWebhook matches deletions of namespaces. It needs no state from the leader.
func namespaceUsagesWebhook(e endpoint) admissionv1.ValidatingWebhook {
	w := newWebhook("namespace-usages", deletionTimeout, e.clientConfig(validationService, namespaceUsagesPath))
	w.Rules = []admissionv1.RuleWithOperations{deleteRule("", "namespaces")}
	return w
}

// namespaceUsagesHandler warns that a namespace's Usages are deleted with it, after which they
// protect nothing. It never denies a request.
func namespaceUsagesHandler(index UsageIndex, isVisible visibility) admission.HandlerFunc {
	return func(ctx context.Context, req admission.Request) admission.Response {
		ctx, cancel := context.WithTimeout(ctx, deletionTimeout/2)
		defer cancel()
		namespace := &metav1.PartialObjectMetadata{}
		if err := json.Unmarshal(req.OldObject.Raw, namespace); err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "Cannot decode the object being deleted")
			return admission.Allowed("")
		}
		usages, err := index.InNamespace(ctx, namespace.Name)
		if err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "Cannot list the Usages of a namespace", "namespace", namespace.Name)
		}
		if len(usages) == 0 {
			return admission.Allowed("")
		}
		warning := fmt.Sprintf("Namespace %s: contains %s, and deleting the namespace ends the protection", namespace.Name, plural(len(usages), "Usage"))
		if u := usages[0]; isVisible(ctx, req, resourceOf(u), u.Namespace) {
			warning += fmt.Sprintf(", including that of %s by Usage %q", u.Used(), u.Name)
		}
		return admission.Allowed("").WithWarnings(warning)
	}
}
