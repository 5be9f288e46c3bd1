// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/shard"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

const cascadePath = "/protected-resources"

// maxProtectedNames limits the resources in one warning, because the API server truncates warnings
// that exceed 4,096 characters in total.
const maxProtectedNames = 10

// cascadeWebhooks matches users' deletions of XRs and claims. Only the leader caches their resources.
func cascadeWebhooks(e endpoint, operator string, xrds []v1.CompositeResourceDefinition) []admissionv1.ValidatingWebhook {
	all := deletionWebhooks(e, operator, merge(definedResources(xrds), nil))
	for i := range all {
		all[i].Name, all[i].ClientConfig = webhookName("protected-resources", e.shard), e.clientConfig(leaderService(e.shard), cascadePath)
		all[i].NamespaceSelector = &metav1.LabelSelector{}
	}
	return all
}

// cascadeHandler names the protected resources that are deleted with an XR or claim. It never denies a
// request.
type cascadeHandler struct {
	client    client.Client
	live      client.Reader
	informer  func(schema.GroupVersionKind) *store.Informer
	topology  shard.TopologyFunc
	isVisible visibility
}

// Handle implements admission.Handler.
func (h *cascadeHandler) Handle(ctx context.Context, req admission.Request) admission.Response {
	ctx, cancel := context.WithTimeout(ctx, deletionTimeout*3/4)
	defer cancel()
	obj, policies := &unstructured.Unstructured{}, &v1alpha1.ProtectionPolicyList{}
	if err := errors.Join(obj.UnmarshalJSON(req.OldObject.Raw), h.client.List(ctx, policies, client.UnsafeDisableDeepCopy)); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot check a deletion for protected resources")
		return admission.Allowed("")
	}
	// A claim deletes its XR with every propagation policy.
	if obj.GetDeletionTimestamp() != nil || isOrphaning(req) && !slices.Contains(obj.GetFinalizers(), v1.FinalizerClaim) {
		return admission.Allowed("")
	}
	subject := obj.GetKind() + " " + formatName(obj.GetNamespace(), obj.GetName())
	found, err := composer.ProtectedBelow(ctx, obj, protect.NewRules(policies.Items), h.get)
	var warnings []string
	for _, effect := range []xr.Effect{xr.EffectDestroys, xr.EffectOrphans, xr.EffectDeletes} {
		if affected := slices.DeleteFunc(slices.Clone(found), func(r xr.HeldResource) bool { return r.Effect != effect }); len(affected) > 0 {
			warnings = append(warnings, fmt.Sprintf("%s: its deletion %s %s: %s",
				subject, strings.ToLower(string(effect)), plural(len(affected), "protected resource"), h.format(ctx, req, affected)))
		}
	}
	if err != nil {
		// The error names an object that the user may not be allowed to see.
		ctrl.LoggerFrom(ctx).Info("Cannot find all protected resources of a deleted object", "error", err.Error())
		warnings = append(warnings, subject+": some of its resources could not be checked, and may be protected")
	}
	return admission.Allowed("").WithWarnings(warnings...)
}

// get sends a request only for a kind that another shard may be watching.
func (h *cascadeHandler) get(ctx context.Context, ref dependency.Reference) (*unstructured.Unstructured, error) {
	if informer := h.informer(ref.GVK); informer != nil {
		if !informer.Kind().Namespaced {
			ref.Namespace = ""
		}
		return informer.Read(ctx, ref.Namespace, ref.Name)
	}
	if t, err := h.topology(ctx); err != nil || !t.IsSharded() {
		return nil, errors.Join(err, errors.New("its kind is not watched"))
	}
	obj := &unstructured.Unstructured{}
	obj.SetGroupVersionKind(ref.GVK)
	if err := h.live.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, obj); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return obj, nil
}

// format omits the namespace and name of the objects that the user cannot list.
func (h *cascadeHandler) format(ctx context.Context, req admission.Request, resources []xr.HeldResource) string {
	names := make([]string, 0, maxProtectedNames+1)
	for _, r := range resources[:min(len(resources), maxProtectedNames)] {
		name, gvk := r.Kind, schema.FromAPIVersionAndKind(r.APIVersion, r.Kind)
		mapping, err := h.client.RESTMapper().RESTMapping(gvk.GroupKind(), gvk.Version)
		if err == nil && h.isVisible(ctx, req, mapping.Resource.GroupResource(), r.Namespace) {
			name += " " + formatName(r.Namespace, r.Name)
		}
		names = append(names, fmt.Sprintf("%s (resource %q)", name, r.ResourceName))
	}
	if others := len(resources) - len(names); others > 0 {
		names = append(names, fmt.Sprintf("and %d more", others))
	}
	return strings.Join(names, ", ")
}
