// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/protection/consent"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// +kubebuilder:rbac:groups="",resources=namespaces,verbs=get

const teardownPath = "/teardown"

// maxGuardDepth limits the search through owner references, which users can make cyclic.
const maxGuardDepth = 10

// ofComposedResource matches the options with which internal/composer deletes an object.
const ofComposedResource = `(has(request.options.gracePeriodSeconds) || ` +
	`has(request.options.propagationPolicy) && request.options.propagationPolicy == "Foreground")`

// teardownWebhook fails closed for labeled objects, like the Usage webhook. The API server evaluates
// the match conditions, so the requests that they exclude also succeed while the operator is down.
func teardownWebhook(e endpoint, operator string) admissionv1.ValidatingWebhook {
	w := newWebhook("teardown", usageTimeout, e.clientConfig(validationService, teardownPath))
	w.FailurePolicy = new(admissionv1.Fail)
	w.SideEffects = new(admissionv1.SideEffectClassNoneOnDryRun)
	w.ObjectSelector.MatchExpressions = []metav1.LabelSelectorRequirement{{Key: xr.LabelTeardownGuard, Operator: metav1.LabelSelectorOpExists}}
	w.Rules = []admissionv1.RuleWithOperations{deleteRule("*", "*")}
	w.MatchConditions = []admissionv1.MatchCondition{
		{Name: "not-terminating", Expression: "!has(oldObject.metadata.deletionTimestamp)"},
		{Name: "label-names-an-owner", Expression: fmt.Sprintf(
			"has(oldObject.metadata.ownerReferences) && oldObject.metadata.ownerReferences.exists(o, o.uid == oldObject.metadata.labels[%q])",
			xr.LabelTeardownGuard)},
		// The usernames of Kubernetes' controllers vary, but the garbage collector always sends
		// preconditions, and the namespace controller deletes collections if the kind allows it.
		{Name: "cascading", Expression: `has(request.options.preconditions) || !has(request.name) || request.name == "" || ` +
			`request.userInfo.username in ["system:kube-controller-manager", "system:serviceaccount:kube-system:namespace-controller"]`},
		// The operator's other deletions, such as the replay of a Usage, must keep the order too.
		{Name: "not-an-xr-controller", Expression: fmt.Sprintf("request.userInfo.username != %q || !%s", operator, ofComposedResource)},
	}
	return w
}

// teardownHandler denies the deletion of a resource while its XR's pipeline decides on it. It reads
// XRs from the API server, so it needs no leader and covers all shards.
type teardownHandler struct {
	xrds   client.Reader
	client dynamic.Interface
}

// A guardingXR is an XR with the Pipeline policy, and the client for it.
type guardingXR struct {
	xr.XR

	client dynamic.ResourceInterface
}

func (h *teardownHandler) handle(ctx context.Context, req admission.Request, obj *metav1.PartialObjectMetadata) admission.Response {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()
	owner, err := h.holder(ctx, obj)
	if err != nil {
		return admission.Errored(http.StatusInternalServerError, fmt.Errorf("cannot check the deletion policy of the object's XR: %w", err))
	}
	if owner == nil {
		return admission.Allowed("")
	}
	if !ptr.Deref(req.DryRun, false) {
		if err := h.startTeardown(ctx, owner); err != nil {
			ctrl.LoggerFrom(ctx).Info("Cannot delete an XR in a terminating namespace", "error", err.Error())
		}
	}
	return deny(http.StatusConflict, metav1.StatusReasonConflict, fmt.Sprintf(
		"%s %q is kept for the teardown of %s %q, which has the deletion policy Pipeline: delete that XR, and see its conditions",
		req.Kind.Kind, obj.Name, owner.GetKind(), owner.GetName()))
}

// holder returns the XR that guards the object, if the XR or the object's namespace is being deleted.
// The namespace controller can reach a resource before its XR.
func (h *teardownHandler) holder(ctx context.Context, obj client.Object) (*guardingXR, error) {
	owner, err := h.guardOf(ctx, obj)
	if owner == nil || owner.IsDeleting() {
		return owner, err
	}
	if obj.GetNamespace() == "" {
		return nil, nil
	}
	namespace, err := h.client.Resource(corev1.SchemeGroupVersion.WithResource("namespaces")).Get(ctx, obj.GetNamespace(), metav1.GetOptions{})
	if err != nil || namespace.GetDeletionTimestamp() == nil {
		return nil, err
	}
	return owner, nil
}

// guardOf returns the object's controller if that is an XR with the Pipeline policy, or nil.
func (h *teardownHandler) guardOf(ctx context.Context, obj client.Object) (*guardingXR, error) {
	ref := metav1.GetControllerOfNoCopy(obj)
	if ref == nil || obj.GetLabels()[xr.LabelTeardownGuard] != string(ref.UID) {
		return nil, nil
	}
	xrs, scope, err := consent.ClientFor(ctx, h.xrds, h.client, schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind).GroupKind(), obj.GetNamespace(), ref.Name)
	if xrs == nil || scope == v1.ScopeLegacyCluster {
		return nil, err
	}
	stored, err := xrs.Get(ctx, ref.Name, metav1.GetOptions{})
	switch {
	case apierror.IsObjectNotFound(err):
		return nil, nil
	case err != nil:
		return nil, err
	}
	owner := xr.New(stored, false)
	if owner.GetUID() != ref.UID || owner.EffectiveDeletionPolicy() != v1.DeletionPipeline || !mayCompose(owner, obj) {
		return nil, nil
	}
	return &guardingXR{owner, xrs}, nil
}

// mayCompose is false for a copy of a composed resource, which the teardown would never delete.
func mayCompose(x xr.XR, obj client.Object) bool {
	if !x.ResourceRefsAppliedBy(v1.CompositeFieldManager) {
		return true // The references may be incomplete.
	}
	return slices.ContainsFunc(x.ResourceRefs(), func(r xr.Ref) bool {
		sameNamespace := r.Namespace == "" || r.Namespace == obj.GetNamespace()
		return r.Name == obj.GetName() && r.Kind == obj.GetObjectKind().GroupVersionKind().Kind && sameNamespace
	})
}

// startTeardown deletes the outermost guarding XR in a terminating namespace. The namespace controller
// stops deleting a collection at the first denial, so it may never reach the parent of a nested XR.
func (h *teardownHandler) startTeardown(ctx context.Context, owner *guardingXR) error {
	for depth := 0; depth < maxGuardDepth && !owner.IsDeleting() && owner.GetNamespace() != ""; depth++ {
		parent, err := h.guardOf(ctx, owner)
		if err != nil {
			return err
		}
		if parent == nil {
			return owner.client.Delete(ctx, owner.GetName(), *metav1.NewPreconditionDeleteOptions(string(owner.GetUID())))
		}
		owner = parent
	}
	return nil
}
