// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

const finalizerPath = "/teardown-finalizer"

// finalizerWebhooks matches the updates in which a user removes the operator's finalizer from a
// deleting XR. It fails open, so that XRs can be removed when no operator runs.
func finalizerWebhooks(e endpoint, operator string, xrds []v1.CompositeResourceDefinition) []admissionv1.ValidatingWebhook {
	xrds = slices.DeleteFunc(slices.Clone(xrds), func(d v1.CompositeResourceDefinition) bool { return d.GetScope() == v1.ScopeLegacyCluster })
	w := newWebhook("teardown-finalizer", validationTimeout, e.clientConfig(validationService, finalizerPath))
	w.MatchPolicy = new(admissionv1.Exact) // the rules match all versions
	w.Rules = deleteRules(merge(definedResources(xrds), nil))
	if len(w.Rules) == 0 {
		return nil
	}
	for i := range w.Rules {
		w.Rules[i].Operations = []admissionv1.OperationType{admissionv1.Update}
	}
	w.MatchConditions = []admissionv1.MatchCondition{{Name: "user-removes-the-finalizer", Expression: fmt.Sprintf(
		`has(oldObject.metadata.deletionTimestamp) && request.userInfo.username != %q && `+
			`%[2]q in oldObject.metadata.?finalizers.orValue([]) && !(%[2]q in object.metadata.?finalizers.orValue([]))`,
		operator, v1.FinalizerComposite)}}
	return []admissionv1.ValidatingWebhook{w}
}

// keepFinalizer denies a request that finalizerWebhooks matched if it would end a teardown. kubectl
// replace sends such a request for any manifest, so it does not show that the user means to.
func keepFinalizer(_ context.Context, req admission.Request) admission.Response {
	old := &unstructured.Unstructured{}
	if err := old.UnmarshalJSON(req.OldObject.Raw); err != nil {
		return admission.Errored(http.StatusBadRequest, fmt.Errorf("cannot decode the XR being updated: %w", err))
	}
	x := xr.New(old, false)
	if !x.IsTearingDown() {
		return admission.Allowed("")
	}
	return admission.Denied(fmt.Sprintf("cannot remove the finalizer %s from %s %q during its %s teardown: keep it in metadata.finalizers. %s",
		v1.FinalizerComposite, x.GetKind(), x.GetName(), x.DeletionPolicy(),
		xr.ReleaseHint(schema.GroupVersionResource(req.Resource).GroupResource(), client.ObjectKeyFromObject(old))))
}
