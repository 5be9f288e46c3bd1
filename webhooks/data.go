// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"fmt"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// dataHandler denies a user's deletion of a composed resource or a namespace if it would destroy protected
// data, or if the handler cannot decide that in time. It passes all other requests to next.
type dataHandler struct {
	next      admission.Handler
	denial    func(context.Context, *unstructured.Unstructured, metav1.DeletionPropagation) (string, error)
	converged func() bool
	// slots limits the concurrent checks. A request waits for one, because a GitOps tool prunes in parallel.
	slots chan struct{}
}

// Handle implements admission.Handler.
func (h *dataHandler) Handle(ctx context.Context, req admission.Request) admission.Response {
	obj := &unstructured.Unstructured{}
	if err := utiljson.Unmarshal(req.OldObject.Raw, &obj.Object); err != nil {
		return h.next.Handle(ctx, req)
	}
	obj.SetGroupVersionKind(schema.GroupVersionKind(req.Kind))
	isNamespace := obj.GroupVersionKind().GroupKind() == namespaceKind
	if protect.IsConfirmed(obj) || !isNamespace && metav1.GetControllerOfNoCopy(obj) == nil {
		return h.next.Handle(ctx, req)
	}
	switch denial, err := h.check(ctx, req, obj); {
	case denial != "":
		return deny(http.StatusForbidden, metav1.StatusReasonForbidden, denial)
	case err != nil:
		// The error can name an object that the user may not see.
		ctrl.LoggerFrom(ctx).Error(err, "Cannot check a deletion for protected data", "kind", obj.GetKind(), "name", formatName(obj.GetNamespace(), obj.GetName()))
		return deny(http.StatusServiceUnavailable, metav1.StatusReasonServiceUnavailable, fmt.Sprintf(
			"cannot check whether deleting %s %q would destroy protected data: try again, or see the operator's log. To delete it anyway, annotate it with %s=true",
			obj.GetKind(), obj.GetName(), v1alpha1.AnnotationAllowDeletion))
	}
	response := h.next.Handle(ctx, req)
	// A denial would let one kind that cannot be watched block the deletion of all namespaces.
	if isNamespace && !h.converged() {
		return response.WithWarnings("Namespace " + obj.GetName() + ": not all XRs were checked for protected data, because the operator is starting")
	}
	return response
}

func (h *dataHandler) check(ctx context.Context, req admission.Request, obj *unstructured.Unstructured) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, dataTimeout-2*deletionTimeout)
	defer cancel()
	policy, err := propagationOf(req)
	if err != nil {
		return "", err
	}
	select {
	case h.slots <- struct{}{}:
		defer func() { <-h.slots }()
		return h.denial(ctx, obj, policy)
	case <-ctx.Done():
		return "", ctx.Err()
	}
}
