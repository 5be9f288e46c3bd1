// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

const impactPath = "/impact"

// impactWebhook matches deletions of XRDs, Compositions and Functions. Only the leader caches XRs.
func impactWebhook(e endpoint, group v1.Group) admissionv1.ValidatingWebhook {
	w := newLeaderWebhook(e, "impact", impactPath)
	w.Rules = []admissionv1.RuleWithOperations{
		deleteRule(string(group), "compositeresourcedefinitions", "compositions"),
		deleteRule(pkgv1.GroupVersion.Group, "functions"),
	}
	return w
}

// impactHandler warns about the deletion of an XRD, Composition or Function that XRs use.
type impactHandler struct {
	client client.Reader
	xrs    func(xrd string) []*unstructured.Unstructured
}

// Handle implements admission.Handler. It never denies a request.
func (h *impactHandler) Handle(ctx context.Context, req admission.Request) admission.Response {
	obj := &metav1.PartialObjectMetadata{}
	if err := json.Unmarshal(req.OldObject.Raw, obj); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot decode the object being deleted")
		return admission.Allowed("")
	}
	var count int
	var err error
	consequence := "which cannot be reconciled without it"
	switch req.Kind.Kind {
	case v1.KindCompositeResourceDefinition:
		count, consequence = len(h.xrs(obj.Name)), "which will be deleted with all composed resources"
	case v1.KindComposition:
		count, err = h.count(ctx, func(x xr.XR) bool { return x.CompositionRef() == obj.Name })
	default:
		count, err = h.countCallers(ctx, obj.Name)
	}
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot count the XRs that the deletion affects")
	}
	if count == 0 {
		return admission.Allowed("")
	}
	return admission.Allowed("").WithWarnings(fmt.Sprintf("%s %s: in use by %s, %s", req.Kind.Kind, obj.Name, plural(count, "XR"), consequence))
}

// countCallers counts the XRs whose current CompositionRevision calls the function.
func (h *impactHandler) countCallers(ctx context.Context, function string) (int, error) {
	revisions := &v1.CompositionRevisionList{}
	if err := h.client.List(ctx, revisions, client.UnsafeDisableDeepCopy); err != nil {
		return 0, err
	}
	calling := sets.New[string]()
	for _, revision := range revisions.Items {
		if slices.ContainsFunc(revision.Spec.Pipeline, func(s v1.PipelineStep) bool { return s.FunctionRef.Name == function }) {
			calling.Insert(revision.Name)
		}
	}
	return h.count(ctx, func(x xr.XR) bool { return calling.Has(x.CompositionRevisionRef()) })
}

// count counts the matching XRs of all kinds. XRs that are being deleted need no pipeline.
func (h *impactHandler) count(ctx context.Context, matches func(xr.XR) bool) (int, error) {
	xrds := &v1.CompositeResourceDefinitionList{}
	if err := h.client.List(ctx, xrds, client.UnsafeDisableDeepCopy); err != nil {
		return 0, err
	}
	count := 0
	for _, xrd := range xrds.Items {
		for _, obj := range h.xrs(xrd.Name) {
			if matches(xr.New(obj, xrd.GetScope() == v1.ScopeLegacyCluster)) && obj.GetDeletionTimestamp() == nil {
				count++
			}
		}
	}
	return count, nil
}
