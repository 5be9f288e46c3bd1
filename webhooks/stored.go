// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// lookupTimeout leaves time to respond before the shortest call of a webhook that fails closed times out.
const lookupTimeout = usageTimeout - 2*time.Second

// storedObjects guards the webhooks that fail closed, and therefore cannot have tokens. Any pod can send them a
// request, but only the API server and the readers of an object know its UID.
type storedObjects struct {
	discovery store.Discovery
	client    metadata.Interface
}

// A deletionCheck decides on the deletion of obj, the request's old object. A deletecollection request has no name.
type deletionCheck func(ctx context.Context, req admission.Request, obj *metav1.PartialObjectMetadata) admission.Response

// require passes on only the deletions of stored objects. It allows any other, so the response reveals nothing. That is
// safe, because the API server deletes only the object that admission has seen, and asks again about its successor.
//
// remedy returns the advice for an object of a kind that cannot be read. It may be nil.
func (s storedObjects) require(next deletionCheck, remedy func(kind string, annotations map[string]string) string) admission.HandlerFunc {
	return decoding(func(ctx context.Context, req admission.Request, obj *metav1.PartialObjectMetadata) admission.Response {
		switch isStored, err := s.has(ctx, schema.GroupVersionKind(req.Kind), obj); {
		case apierrors.IsForbidden(err):
			// A denial could be false forever. The operator can read XRs and namespaces, so the handler can
			// decide, but it must not believe who asks.
			req.UserInfo = authenticationv1.UserInfo{}
		case err != nil:
			ctrl.LoggerFrom(ctx).Error(err, "Cannot read the object being deleted", "kind", req.Kind.Kind, "object", cache.NewObjectName(obj.Namespace, obj.Name).String())
			message := fmt.Sprintf("%s %q may contain data or be in use, and the operator cannot read it. Try again later, or see the operator's log.", req.Kind.Kind, obj.Name)
			if remedy != nil {
				message += " " + remedy(req.Kind.Kind, obj.Annotations)
			}
			return deny(http.StatusServiceUnavailable, metav1.StatusReasonServiceUnavailable, message)
		case !isStored:
			return admission.Allowed("")
		}
		return next(ctx, req, obj)
	})
}

func decoding(next deletionCheck) admission.HandlerFunc {
	return func(ctx context.Context, req admission.Request) admission.Response {
		obj := &metav1.PartialObjectMetadata{}
		if err := json.Unmarshal(req.OldObject.Raw, obj); err != nil {
			return admission.Errored(http.StatusBadRequest, fmt.Errorf("cannot decode the object being deleted: %w", err))
		}
		return next(ctx, req, obj)
	}
}

// has ignores the request's resource, with which a client could present the UID of its own object of another kind.
func (s storedObjects) has(ctx context.Context, gvk schema.GroupVersionKind, obj *metav1.PartialObjectMetadata) (bool, error) {
	leavesThePath := func(segment string) bool { return len(rest.IsValidPathSegmentName(segment)) > 0 }
	if obj.Name == "" || slices.ContainsFunc([]string{gvk.Group, gvk.Version, obj.Namespace, obj.Name}, leavesThePath) {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	kind, err := store.Resolve(ctx, s.discovery, gvk)
	if err != nil {
		return false, fmt.Errorf("cannot find the resource of the kind: %v", err) //nolint:errorlint // A forbidden discovery must not pass for a forbidden object.
	}
	if kind.Namespaced != (obj.Namespace != "") {
		return false, nil
	}
	stored, err := s.client.Resource(kind.Resource).Namespace(obj.Namespace).Get(ctx, obj.Name, metav1.GetOptions{})
	if apierror.IsObjectNotFound(err) {
		return false, nil
	}
	return err == nil && stored.UID == obj.UID, err
}
