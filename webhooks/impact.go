// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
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
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

const impactPath = "/impact"

// impactWebhook matches deletions of definitions, Configurations and Functions. Only the leader
// caches XRs.
func impactWebhook(e endpoint) admissionv1.ValidatingWebhook {
	w := newLeaderWebhook(e, impactPath)
	w.Rules = []admissionv1.RuleWithOperations{
		deleteRule(v1.Group, "compositeresourcedefinitions", "compositionrevisions", "compositions"),
		deleteRule(pkgv1.GroupVersion.Group, "configurations", "functions"),
	}
	return w
}

// impactHandler warns that a deleted XRD either deletes its XRs or waits for them. It denies the
// deletion of a Composition, revision or Function whose XRs keep a deleted XRD waiting.
type impactHandler struct {
	client, live client.Reader
	xrs          func(xrd string) []*unstructured.Unstructured
}

// An xrFilter selects the XRs that a deletion affects.
type xrFilter func(*v1.CompositeResourceDefinition, xr.XR) bool

// Handle implements admission.Handler.
func (h *impactHandler) Handle(ctx context.Context, req admission.Request) admission.Response {
	obj := &metav1.PartialObjectMetadata{}
	if err := json.Unmarshal(req.OldObject.Raw, obj); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot decode the object being deleted")
		return admission.Allowed("")
	}
	subject := req.Kind.Kind + " " + obj.Name
	policy, _ := propagationOf(req) // Options that cannot be decoded get the warnings.
	switch kind := req.Kind.Kind; {
	case kind != v1.KindCompositeResourceDefinition && kind != pkgv1.KindConfiguration:
		return h.checkUsers(ctx, subject, kind, obj)
	case policy == metav1.DeletePropagationOrphan:
		return admission.Allowed("")
	}
	warnings := slices.Concat(h.cascadeWarnings(ctx, subject, obj), h.waitWarnings(ctx, obj))
	return admission.Allowed("").WithWarnings(warnings...)
}

// checkUsers checks the deletion of a Composition, a revision or a Function.
func (h *impactHandler) checkUsers(ctx context.Context, subject, kind string, obj metav1.Object) admission.Response {
	uses, err := h.usersOf(ctx, kind, obj)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot find the XRs that the deletion affects")
	}
	if uses == nil {
		return admission.Allowed("")
	}
	counts := h.count(ctx, uses)
	for _, xrd := range slices.Sorted(maps.Keys(counts)) {
		if h.isWaiting(ctx, xrd) {
			return deny(http.StatusForbidden, metav1.StatusReasonForbidden, fmt.Sprintf(
				"%s: in use by %s, for which the deletion of XRD %s is waiting: delete it after them", subject, textlimit.Count(counts[xrd], "XR"), xrd))
		}
	}
	return admission.Allowed("")
}

// cascadeWarnings warns if deleting an XRD, or the Configuration that owns it, also deletes XRs.
func (h *impactHandler) cascadeWarnings(ctx context.Context, subject string, obj metav1.Object) []string {
	cascades := func(xrd *v1.CompositeResourceDefinition, _ xr.XR) bool {
		return xrd.CascadesDeletion() && isDeletedWith(xrd, obj)
	}
	total := 0
	for _, n := range h.count(ctx, cascades) {
		total += n
	}
	if total == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s: in use by %s, which will be deleted with all composed resources", subject, textlimit.Count(total, "XR"))}
}

// waitWarnings warns about each XRD whose deletion will wait for its XRs. It counts deleting XRs
// too, because the XRD waits until they are gone.
func (h *impactHandler) waitWarnings(ctx context.Context, obj metav1.Object) (warnings []string) {
	xrds := h.definitions(ctx)
	for i := range xrds {
		xrd := &xrds[i]
		if xrd.CascadesDeletion() || !isDeletedWith(xrd, obj) {
			continue
		}
		count := len(h.xrs(xrd.Name))
		if count == 0 {
			continue
		}
		instances := "XRs"
		if xrd.Spec.ClaimNames != nil {
			instances = "claims and XRs"
		}
		warnings = append(warnings, fmt.Sprintf("the deletion of XRD %s waits for %s: delete its %s. "+
			"To keep them, see docs/compose/xrds.md#recover-from-a-mistaken-deletion", xrd.Name, textlimit.Count(count, "XR"), instances))
	}
	slices.Sort(warnings)
	return warnings
}

// isDeletedWith reports whether obj is the XRD or one of its owners.
func isDeletedWith(xrd *v1.CompositeResourceDefinition, obj metav1.Object) bool {
	isDeleted := func(owner metav1.OwnerReference) bool { return owner.UID == obj.GetUID() }
	return xrd.UID == obj.GetUID() || slices.ContainsFunc(xrd.OwnerReferences, isDeleted)
}

// usersOf returns the filter for the XRs that use a Composition, revision or Function, or nil.
func (h *impactHandler) usersOf(ctx context.Context, kind string, obj metav1.Object) (xrFilter, error) {
	names := sets.New[string]() // of revisions
	switch kind {
	case v1.KindComposition:
		return func(_ *v1.CompositeResourceDefinition, x xr.XR) bool { return x.CompositionRef() == obj.GetName() }, nil
	case v1.KindCompositionRevision:
		// A revision that outlived its Composition would keep a new one from creating its own.
		composition := &v1.Composition{}
		err := h.client.Get(ctx, client.ObjectKey{Name: obj.GetLabels()[v1.LabelCompositionName]}, composition, client.UnsafeDisableDeepCopy)
		if err != nil || composition.DeletionTimestamp != nil || !metav1.IsControlledBy(obj, composition) {
			return nil, client.IgnoreNotFound(err)
		}
		names.Insert(obj.GetName())
	default:
		revisions := &v1.CompositionRevisionList{}
		if err := h.client.List(ctx, revisions, client.UnsafeDisableDeepCopy); err != nil {
			return nil, err
		}
		for _, revision := range revisions.Items {
			if slices.ContainsFunc(revision.Spec.Pipeline, func(s v1.PipelineStep) bool { return s.FunctionRef.Name == obj.GetName() }) {
				names.Insert(revision.Name)
			}
		}
	}
	return func(_ *v1.CompositeResourceDefinition, x xr.XR) bool { return names.Has(x.CompositionRevisionRef()) }, nil
}

// isWaiting reports whether the XRD is being deleted without its XRs. It reads from the API server,
// because one command can delete an XRD and its Compositions faster than the cache is updated.
func (h *impactHandler) isWaiting(ctx context.Context, name string) bool {
	xrd := &v1.CompositeResourceDefinition{}
	if err := h.live.Get(ctx, client.ObjectKey{Name: name}, xrd); client.IgnoreNotFound(err) != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot check whether an XRD is being deleted", "xrd", name)
	}
	if xrd.CascadesDeletion() {
		return false
	}
	return xrd.DeletionTimestamp != nil || h.isUninstalled(ctx, xrd)
}

// isUninstalled reports whether the XRD's Configurations were all deleted. One command can delete a
// Configuration and its dependencies before the garbage collector reaches the XRD.
func (h *impactHandler) isUninstalled(ctx context.Context, xrd *v1.CompositeResourceDefinition) bool {
	packaged := false
	for _, owner := range xrd.OwnerReferences {
		if owner.Kind != pkgv1.KindConfiguration || owner.APIVersion != pkgv1.GroupVersion.String() {
			continue
		}
		pkg := &pkgv1.Configuration{}
		if err := h.live.Get(ctx, client.ObjectKey{Name: owner.Name}, pkg); client.IgnoreNotFound(err) != nil {
			return false
		}
		keepsXRD := pkg.DeletionTimestamp == nil || slices.Contains(pkg.Finalizers, metav1.FinalizerOrphanDependents)
		if pkg.UID == owner.UID && keepsXRD {
			return false
		}
		packaged = true
	}
	return packaged
}

// count returns the number of matching XRs of each XRD that has any, except for deleting XRs that
// run no pipeline.
func (h *impactHandler) count(ctx context.Context, matches xrFilter) map[string]int {
	xrds := h.definitions(ctx)
	counts := map[string]int{}
	for i := range xrds {
		xrd := &xrds[i]
		for _, obj := range h.xrs(xrd.Name) {
			if x := xr.New(obj, xrd.GetScope() == v1.ScopeLegacyCluster); x.NeedsPipeline() && matches(xrd, x) {
				counts[xrd.Name]++
			}
		}
	}
	return counts
}

// definitions returns the cached XRDs, which must not be modified.
func (h *impactHandler) definitions(ctx context.Context) []v1.CompositeResourceDefinition {
	xrds := &v1.CompositeResourceDefinitionList{}
	if err := h.client.List(ctx, xrds, client.UnsafeDisableDeepCopy); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot count the XRs that the deletion affects")
	}
	return xrds.Items
}
