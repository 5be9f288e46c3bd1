// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/protection/consent"
)

// The webhooks in ValidationName that deny the deletion of namespaces and composed resources.
const (
	ProtectedDataWebhook = "protected-data.crosswatch.io"
	HeldDataWebhook      = "held-data.crosswatch.io"
)

// remedyPath ends the path of each webhook that a confirmation skips. If the API server cannot reach
// a webhook, its error has the URL but no message of ours. A Service's path cannot contain "=".
const remedyPath = "/to-delete-without-this-check/set-annotation/" + v1alpha1.AnnotationAllowDeletion + "/to-true"

const guardPath = "/data" + remedyPath

const isNamespace = `(request.kind.group == "" && request.kind.kind == "Namespace")`

// consentTimeout leaves time to respond with a remedy after a list has timed out.
const consentTimeout = consent.Timeout + 2*time.Second

// maxSearches limits the concurrent checks of namespaces, each of which lists many kinds at once.
const maxSearches = 8

// guardWebhooks returns the webhooks for the protected resources, and for held objects of the custom
// resources. A hold can make a managed resource of any kind count as data. The second webhook also
// matches the XRs and claims that have no status. defined has the resources of XRs and claims.
func guardWebhooks(e endpoint, operator string, protected, custom, defined sets.Set[schema.GroupResource]) []admissionv1.ValidatingWebhook {
	// No admission has checked the deletion of an owner that is not an XR.
	isChecked := fmt.Sprintf("%s && %s || %s && (%s || %s) && !%s", consent.NotACascade(operator), notKubernetes.Expression,
		consent.IsCollected, isNamespace, consent.LacksStatus, consent.FollowsItsXR(consent.GroupsOf(defined)))
	data := guardWebhook(e, ProtectedDataWebhook, isChecked, fmt.Sprintf("%s || %s || %s && !%s && oldObject.spec.group in %s",
		isNamespace, consent.IsComposed, consent.IsUnpackagedMRD, consent.IsOrphaning, consent.ListOf(consent.GroupsOf(protected))))
	data.Rules = deleteRules(merge(protected.UnsortedList(), []schema.GroupResource{{Resource: "namespaces"}}))

	held := guardWebhook(e, HeldDataWebhook, isChecked, fmt.Sprintf("%s || %s && (%s || %s)", consent.LacksStatus,
		consent.IsComposed, hasAnnotation(v1.AnnotationHeld), hasAnnotation(v1.AnnotationPausedByHold)))
	for _, group := range consent.GroupsOf(custom) {
		held.Rules = append(held.Rules, deleteRule(group, "*"))
	}
	return []admissionv1.ValidatingWebhook{data, held}
}

func hasGuard(webhooks []admissionv1.ValidatingWebhook) bool {
	return slices.ContainsFunc(webhooks, func(w admissionv1.ValidatingWebhook) bool { return w.Name == ProtectedDataWebhook })
}

// IsGuardPending reports whether the default shard has yet to add the guard webhooks to
// ValidationName. It is false if an administrator has deleted that configuration to disable them.
func IsGuardPending(ctx context.Context, reader client.Reader) (bool, error) {
	live := &admissionv1.ValidatingWebhookConfiguration{}
	if err := reader.Get(ctx, client.ObjectKey{Name: ValidationName}, live); err != nil {
		return false, client.IgnoreNotFound(err)
	}
	return !hasGuard(live.Webhooks), nil
}

// guardWebhook fails closed. The requests that its match conditions exclude also succeed while the
// operator is down.
func guardWebhook(e endpoint, name, isChecked, isGuarded string) admissionv1.ValidatingWebhook {
	w := newWebhook(name, consentTimeout, e.clientConfig(validationService, guardPath))
	w.Name = name
	w.FailurePolicy = new(admissionv1.Fail)
	w.MatchConditions = []admissionv1.MatchCondition{
		{Name: "guarded", Expression: isGuarded},
		{Name: "not-confirmed", Expression: consent.NotConfirmed},
		{Name: "not-terminating", Expression: "!has(oldObject.metadata.deletionTimestamp)"},
		{Name: "not-a-cascade", Expression: isChecked},
	}
	return w
}

func hasAnnotation(key string) string {
	return fmt.Sprintf("oldObject.metadata.?annotations[?%q].hasValue()", key)
}

// guardHandler denies a deletion if it would destroy protected data, or if the handler cannot decide
// that in time.
type guardHandler struct {
	denial func(context.Context, *unstructured.Unstructured, metav1.DeletionPropagation) (string, error)
	// searches has an element for each running check of a namespace. A request waits for its turn,
	// because a GitOps tool prunes in parallel.
	searches chan struct{}
}

// handle is a deletionCheck that needs more than the object's metadata.
func (h *guardHandler) handle(ctx context.Context, req admission.Request, _ *metav1.PartialObjectMetadata) admission.Response {
	obj := &unstructured.Unstructured{}
	if err := utiljson.Unmarshal(req.OldObject.Raw, &obj.Object); err != nil {
		return admission.Errored(http.StatusBadRequest, fmt.Errorf("cannot decode the object being deleted: %w", err))
	}
	obj.SetGroupVersionKind(schema.GroupVersionKind(req.Kind))
	denial, err := h.check(ctx, req, obj)
	if denial != "" {
		return deny(http.StatusForbidden, metav1.StatusReasonForbidden, denial)
	}
	if err == nil {
		return admission.Allowed("")
	}
	// The error can name an object that the user may not see.
	ctrl.LoggerFrom(ctx).Error(err, "Cannot check a deletion for protected data", "kind", obj.GetKind(), "name", cache.NewObjectName(obj.GetNamespace(), obj.GetName()).String())
	cause := "cannot check it"
	if unread, ok := errors.AsType[*consent.ReadError](err); ok {
		cause = "cannot read " + unread.Subject
	}
	return deny(http.StatusServiceUnavailable, metav1.StatusReasonServiceUnavailable, fmt.Sprintf(
		"%s %q may contain data, and the operator %s. To keep the data safe, try again later, or see the operator's log. %s",
		obj.GetKind(), obj.GetName(), cause, protection.HowToConfirm(obj.GetKind(), obj.GetAnnotations())))
}

func (h *guardHandler) check(ctx context.Context, req admission.Request, obj *unstructured.Unstructured) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, consent.Timeout)
	defer cancel()
	policy, err := propagationOf(req)
	if err != nil {
		return "", err
	}
	if obj.GroupVersionKind().GroupKind() == namespaceKind {
		select {
		case h.searches <- struct{}{}:
			defer func() { <-h.searches }()
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
	return h.denial(ctx, obj, policy)
}
