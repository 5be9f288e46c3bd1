// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	authorizationv1 "k8s.io/client-go/kubernetes/typed/authorization/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

// authorizationTTL is how long the result of a SubjectAccessReview is cached.
const authorizationTTL = 10 * time.Second

// A visibility reports whether the response to a request may name objects of a resource in a
// namespace. It returns false if that cannot be determined before ctx ends.
type visibility func(ctx context.Context, req admission.Request, resource schema.GroupResource, namespace string) bool

// newVisibility returns a visibility that requires the requesting user's permission to list.
func newVisibility(mgr ctrl.Manager, operatorNamespace string) (visibility, error) {
	reviews, err := authorizationv1.NewForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return nil, err
	}
	delegate, err := authorizerfactory.DelegatingAuthorizerConfig{
		SubjectAccessReviewClient: reviews, WebhookRetryBackoff: &wait.Backoff{Steps: 1},
		AllowCacheTTL: authorizationTTL, DenyCacheTTL: authorizationTTL,
	}.New()
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, req admission.Request, resource schema.GroupResource, namespace string) bool {
		leaksToTenants := namespace != "" && namespace != req.Namespace && isController(req, operatorNamespace)
		if req.UserInfo.Username == "" || leaksToTenants {
			return false
		}
		decision, _, err := delegate.Authorize(ctx, authorizer.AttributesRecord{
			User: userOf(req), Verb: "list", ResourceRequest: true, APIGroup: resource.Group, Resource: resource.Resource, Namespace: namespace,
		})
		return err == nil && decision == authorizer.DecisionAllow
	}, nil
}

// isController reports whether the request is from the operator, a provider or a Kubernetes
// controller. These copy denials to conditions that tenants can read.
func isController(req admission.Request, operatorNamespace string) bool {
	namespace, _, err := serviceaccount.SplitUsername(req.UserInfo.Username)
	return err == nil && slices.Contains([]string{operatorNamespace, "kube-system"}, namespace)
}

func userOf(req admission.Request) user.Info {
	extra := make(map[string][]string, len(req.UserInfo.Extra))
	for key, values := range req.UserInfo.Extra {
		extra[key] = values
	}
	return &user.DefaultInfo{Name: req.UserInfo.Username, UID: req.UserInfo.UID, Groups: req.UserInfo.Groups, Extra: extra}
}
