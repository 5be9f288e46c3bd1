// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/metadata"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	kubeusage "github.com/crosswatch-io/crosswatch/internal/kube/usage"
	"github.com/crosswatch-io/crosswatch/internal/protection/consent"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
)

// UsageName is the name of the ValidatingWebhookConfiguration that enforces Usages. Crossplane uses
// the same name, so used objects stay protected while Crosswatch replaces it.
const UsageName = "crossplane-no-usages"

const (
	usagePath    = "/validate-no-usages"
	usageTimeout = 10 * time.Second
)

// UsageIndex finds the Usages that protect an object.
type UsageIndex interface {
	// Protecting reads from a cache.
	Protecting(ctx context.Context, used kubeusage.Key) ([]*kubeusage.Usage, error)
	// ProtectingLive reads from the API server.
	ProtectingLive(ctx context.Context, used kubeusage.Key) ([]*kubeusage.Usage, error)
}

// usageWebhooks returns a webhook that fails closed. Its object selector limits an outage to
// used objects.
func usageWebhooks(e endpoint) []admissionv1.ValidatingWebhook {
	w := newWebhook("", usageTimeout, e.clientConfig(validationService, usagePath))
	w.Name = "nousages." + v1beta1.GroupVersion.Group
	w.FailurePolicy = new(admissionv1.Fail)
	w.SideEffects = new(admissionv1.SideEffectClassNoneOnDryRun)
	w.ObjectSelector.MatchLabels = map[string]string{v1beta1.LabelInUse: "true"}
	w.Rules = []admissionv1.RuleWithOperations{deleteRule("*", "*")}
	return []admissionv1.ValidatingWebhook{w}
}

// usageHandler denies the deletion of used objects. It needs no state from the leader.
type usageHandler struct {
	usages    UsageIndex
	client    metadata.Interface
	isSynced  func() bool
	isVisible visibility
	operator  consent.UsernameFunc
	teardown  *teardownHandler
}

func (h *usageHandler) check(ctx context.Context, req admission.Request, obj *metav1.PartialObjectMetadata) admission.Response {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()
	kind := schema.GroupKind{Group: req.Kind.Group, Kind: req.Kind.Kind}
	usages, err := h.find(ctx, kubeusage.Key{GroupKind: kind, Namespace: obj.Namespace, Name: obj.Name})
	if err != nil {
		return admission.Errored(http.StatusInternalServerError, fmt.Errorf("cannot check whether the object is in use: %w", err))
	}
	if len(usages) == 0 {
		return admission.Allowed("")
	}
	message := h.denial(ctx, req, usages)
	if err := h.recordAttempt(ctx, req, obj); err != nil {
		return admission.Errored(http.StatusInternalServerError, fmt.Errorf("%s; cannot record the deletion attempt: %w", message, err))
	}
	return deny(http.StatusConflict, metav1.StatusReasonConflict, message)
}

// find trusts the cache only to deny. The leader may have labeled the object for a Usage that this
// replica has not seen yet. A label without a Usage is rare, so the API server is seldom listed.
func (h *usageHandler) find(ctx context.Context, used kubeusage.Key) ([]*kubeusage.Usage, error) {
	if h.isSynced() {
		if usages, err := h.usages.Protecting(ctx, used); err != nil || len(usages) > 0 {
			return usages, err
		}
	}
	return h.usages.ProtectingLive(ctx, used)
}

// recordAttempt annotates the object with the request's propagation policy, for replayDeletion.
//
// The operator's own attempts are not recorded. Its controllers retry a deletion only while it is
// still desired and their safeguards allow it, which a replay would not check. Neither are attempts
// during a Pipeline teardown, whose order a replay would break.
func (h *usageHandler) recordAttempt(ctx context.Context, req admission.Request, obj *metav1.PartialObjectMetadata) error {
	policy, err := propagationOf(req)
	if err != nil || ptr.Deref(req.DryRun, false) || obj.Annotations[v1beta1.AnnotationDeletionAttempt] == string(policy) {
		return err
	}
	if operator, err := h.operator(ctx); err != nil || req.UserInfo.Username == operator {
		return err
	}
	if holder, err := h.teardown.holder(ctx, obj); err != nil || holder != nil {
		return err
	}
	resource := h.client.Resource(schema.GroupVersionResource(req.Resource)).Namespace(obj.Namespace)
	_, err = kubeusage.UpdateMetadata(ctx, resource, obj.Name, func(m *metav1.ObjectMeta) {
		// If the object was released meanwhile, no controller would remove the annotation.
		if m.UID == obj.UID && kubeusage.IsLabeled(m) {
			metav1.SetMetaDataAnnotation(m, v1beta1.AnnotationDeletionAttempt, string(policy))
		}
	})
	return err
}

// propagationOf returns the propagation policy of a delete request.
func propagationOf(req admission.Request) (metav1.DeletionPropagation, error) {
	var options metav1.DeleteOptions
	if len(req.Options.Raw) > 0 {
		if err := json.Unmarshal(req.Options.Raw, &options); err != nil {
			return "", err
		}
	}
	if ptr.Deref(options.OrphanDependents, false) { //nolint:staticcheck // the API server still honors it
		return metav1.DeletePropagationOrphan, nil
	}
	return ptr.Deref(options.PropagationPolicy, metav1.DeletePropagationBackground), nil
}

// denial counts the Usages, and describes the first that the user may list.
func (h *usageHandler) denial(ctx context.Context, req admission.Request, usages []*kubeusage.Usage) string {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout/2)
	defer cancel()
	i := slices.IndexFunc(usages, func(u *kubeusage.Usage) bool {
		return h.isVisible(ctx, req, resourceOf(u), u.Namespace)
	})
	if i < 0 {
		return fmt.Sprintf("%s is in use and protected by %s: for details, ask an administrator who can list Usages", usages[0].Used(), textlimit.Count(len(usages), "Usage"))
	}
	u := usages[i]
	message := fmt.Sprintf("%s is in use and protected by %s, including %s", u.Used(), textlimit.Count(len(usages), "Usage"), u.Self())
	if len(usages) == 1 {
		message = fmt.Sprintf("%s is in use and protected by 1 Usage, %s", u.Used(), u.Self())
	}
	if u.Spec.Reason != nil {
		message += fmt.Sprintf(" (reason: %s)", *u.Spec.Reason)
	}
	if using := u.Using(); using.Name != "" {
		return fmt.Sprintf("%s: first delete %s %q, which uses it", message, using.Kind, using.Name)
	}
	return message + ": first delete the " + u.Kind
}

func resourceOf(u *kubeusage.Usage) schema.GroupResource {
	return schema.GroupResource{Group: u.GroupVersionKind().Group, Resource: strings.ToLower(u.Kind) + "s"}
}
