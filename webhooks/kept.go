// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/event"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/protection/consent"
	"github.com/crosswatch-io/crosswatch/internal/protection/notice"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

const keptPath = "/kept"

const (
	isSecret = `(request.resource.group == "" && request.resource.resource == "secrets")`
	// isComposedMR leaves out the objects to which a controller has only copied the label.
	isComposedMR = `(oldObject.metadata.?annotations[?"` + v1.AnnotationCompositionResourceName + `"].hasValue() && has(oldObject.spec) && ` +
		`type(oldObject.spec) == map && (has(oldObject.spec.forProvider) || has(oldObject.spec.providerConfigRef)))`
)

// keptWebhook fails closed, but only for Kubernetes' controllers. A user can delete a labeled object, and the
// namespace controller a labeled Secret, also while the operator is down.
func keptWebhook(e endpoint) admissionv1.ValidatingWebhook {
	w := newWebhook("kept", usageTimeout, e.clientConfig(validationService, keptPath))
	w.FailurePolicy = new(admissionv1.Fail)
	w.SideEffects = new(admissionv1.SideEffectClassNoneOnDryRun)
	w.ObjectSelector.MatchExpressions = []metav1.LabelSelectorRequirement{{Key: xr.LabelKeptFor, Operator: metav1.LabelSelectorOpExists}}
	w.Rules = []admissionv1.RuleWithOperations{deleteRule("*", "*")}
	w.MatchConditions = []admissionv1.MatchCondition{
		{Name: "not-terminating", Expression: "!has(oldObject.metadata.deletionTimestamp)"},
		{Name: "cascading", Expression: fmt.Sprintf("%s && %s || %s && %s", isSecret, consent.IsCollected, isComposedMR, consent.IsCascade)},
	}
	return w
}

// keptHandler applies protection.KeepPatch instead of letting Kubernetes delete a labeled object. The next
// attempt then finds a Secret without an owner, or a managed resource that orphans.
type keptHandler struct {
	xrds     client.Reader
	client   dynamic.Interface
	events   event.Recorder
	teardown *teardownHandler
}

// handle reveals nothing without the UID, because a client can forge a request.
func (h *keptHandler) handle(ctx context.Context, req admission.Request, old *metav1.PartialObjectMetadata) admission.Response {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()
	objects := h.client.Resource(schema.GroupVersionResource(req.Resource)).Namespace(old.Namespace)
	obj, err := objects.Get(ctx, old.Name, metav1.GetOptions{})
	if err == nil && obj.GetUID() == old.UID {
		isKept := protection.IsKept(obj)
		if !isKept && xr.KeptFor(obj) != "" {
			return admission.Allowed("")
		}
		if isKept && !ptr.Deref(req.DryRun, false) {
			err = h.keep(ctx, objects, obj)
		}
	}
	if client.IgnoreNotFound(err) != nil {
		ctrl.LoggerFrom(ctx).Info("Cannot keep an object whose owner is deleted", "kind", req.Kind.Kind, "object", cache.NewObjectName(old.Namespace, old.Name).String(), "error", err.Error())
	}
	return deny(http.StatusConflict, metav1.StatusReasonConflict, fmt.Sprintf(
		"%s %q is kept, because it may have a password or data that must outlast its owner: delete it with kubectl if it does not", req.Kind.Kind, old.Name))
}

func (h *keptHandler) keep(ctx context.Context, objects dynamic.ResourceInterface, obj *unstructured.Unstructured) error {
	// A Pipeline teardown may still need the object, and keeps it itself.
	if holder, err := h.teardown.holder(ctx, obj); holder != nil || err != nil {
		return err
	}
	patch := protection.KeepPatch(obj)
	if err := unstructured.SetNestedField(patch, obj.GetResourceVersion(), "metadata", "resourceVersion"); err != nil {
		return err
	}
	body, err := json.Marshal(patch)
	if err != nil {
		return err
	}
	if _, err = objects.Patch(ctx, obj.GetName(), types.MergePatchType, body, metav1.PatchOptions{}); err != nil {
		return err
	}
	if controller := metav1.GetControllerOfNoCopy(obj); controller != nil && protection.IsManaged(obj) {
		notice.Orphaned(ctx, h.events, h.client, h.xrOf(ctx, obj, controller), obj)
	}
	return nil
}

// xrOf returns the XR that controls the object. If that cannot be read any more, the result only identifies it.
func (h *keptHandler) xrOf(ctx context.Context, obj *unstructured.Unstructured, controller *metav1.OwnerReference) xr.XR {
	kind := schema.FromAPIVersionAndKind(controller.APIVersion, controller.Kind)
	xrs, scope, _ := consent.ClientFor(ctx, h.xrds, h.client, kind.GroupKind(), obj.GetNamespace(), controller.Name)
	if xrs != nil {
		if stored, err := xrs.Get(ctx, controller.Name, metav1.GetOptions{}); err == nil && stored.GetUID() == controller.UID {
			return xr.Of(stored)
		}
	}
	gone := &unstructured.Unstructured{}
	gone.SetGroupVersionKind(kind)
	gone.SetName(controller.Name)
	gone.SetUID(controller.UID)
	if scope != v1.ScopeCluster && scope != v1.ScopeLegacyCluster {
		gone.SetNamespace(obj.GetNamespace())
	}
	return xr.Of(gone)
}
