// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

const orderingPath = "/usage-ordering"

// orderingWebhooks matches users' deletions of XRs and claims. It needs no state from the leader.
func orderingWebhooks(e endpoint, operator string, xrds []v1.CompositeResourceDefinition) []admissionv1.ValidatingWebhook {
	all := deletionWebhooks(e, operator, merge(definedResources(xrds), nil))
	for i := range all {
		all[i].Name, all[i].ClientConfig = webhookName("usage-ordering", e.shard), e.clientConfig(validationService, orderingPath)
		all[i].NamespaceSelector = &metav1.LabelSelector{}
	}
	return all
}

// orderingHandler warns if a background deletion defeats composed Usages: an XR disappears before its
// resources do, which releases the Usages that have it in spec.by. It never denies a request.
type orderingHandler struct {
	usages      UsageIndex
	cache, live client.Reader
}

// Handle implements admission.Handler.
func (h *orderingHandler) Handle(ctx context.Context, req admission.Request) admission.Response {
	ctx, cancel := context.WithTimeout(ctx, deletionTimeout*3/4)
	defer cancel()
	warnings, err := h.check(ctx, req)
	if err != nil {
		ctrl.LoggerFrom(ctx).Info("Cannot check whether a deletion ignores Usages", "error", err.Error())
	}
	return admission.Allowed("").WithWarnings(warnings...)
}

func (h *orderingHandler) check(ctx context.Context, req admission.Request) ([]string, error) {
	obj, xrds := &unstructured.Unstructured{}, &v1.CompositeResourceDefinitionList{}
	propagation, err := propagationOf(req)
	if err := errors.Join(err, obj.UnmarshalJSON(req.OldObject.Raw), h.cache.List(ctx, xrds, client.UnsafeDisableDeepCopy)); err != nil {
		return nil, err
	}
	tree := newBackgroundTree(h.live, xrds.Items)
	kind, ok := tree.kinds[obj.GroupVersionKind().GroupKind()]
	if !ok || obj.GetDeletionTimestamp() != nil || !kind.IsClaim && propagation != metav1.DeletePropagationBackground {
		return nil, nil
	}
	usages, err := h.usages.Composed(ctx, cmp.Or(obj.GetLabels()[v1.LabelComposite], stringField(obj, "spec", "resourceRef", "name")))
	if len(usages) == 0 {
		return nil, err
	}
	if kind.IsClaim {
		err = tree.addClaim(ctx, obj, kind)
	} else {
		err = tree.addXR(ctx, obj, kind)
	}
	if usages = slices.DeleteFunc(usages, tree.honors); len(usages) == 0 {
		return nil, err
	}
	return []string{fmt.Sprintf("%s %s: a background deletion ignores %s, because the using XR disappears before its resources: to keep the order, %s",
		obj.GetKind(), formatName(obj.GetNamespace(), obj.GetName()), plural(len(usages), "composed Usage"), orderingRemedy(kind))}, err
}

func orderingRemedy(kind xcrd.Kind) string {
	switch {
	case kind.IsClaim:
		return "set spec.compositeDeletePolicy: Foreground before you delete a claim"
	case kind.XRD.GetScope() == v1.ScopeLegacyCluster:
		return "delete with --cascade=foreground"
	}
	return "delete with --cascade=foreground, or first set spec.deletionPolicy: Foreground in the Composition"
}

// A backgroundTree holds the objects that one deletion removes before their resources.
type backgroundTree struct {
	live  client.Reader
	kinds map[schema.GroupKind]xcrd.Kind
	keys  sets.Set[protection.Key]
	uids  sets.Set[types.UID]
}

func newBackgroundTree(live client.Reader, xrds []v1.CompositeResourceDefinition) *backgroundTree {
	t := &backgroundTree{live: live, kinds: map[schema.GroupKind]xcrd.Kind{}, keys: sets.New[protection.Key](), uids: sets.New[types.UID]()}
	for i := range xrds {
		for _, kind := range xcrd.KindsOf(&xrds[i]) {
			t.kinds[kind.GroupVersionKind().GroupKind()] = kind
		}
	}
	return t
}

// honors reports whether the Usage is unaffected by the deletion, or still orders it.
func (t *backgroundTree) honors(u *protection.Usage) bool {
	owner, using := metav1.GetControllerOfNoCopy(u), u.Using().Key()
	return owner == nil || !t.uids.Has(owner.UID) || !t.keys.HasAny(using, protection.Key{GroupKind: using.GroupKind, Name: using.Name})
}

func (t *backgroundTree) insert(obj *unstructured.Unstructured) {
	t.uids.Insert(obj.GetUID())
	t.keys.Insert(protection.Key{GroupKind: obj.GroupVersionKind().GroupKind(), Namespace: obj.GetNamespace(), Name: obj.GetName()})
}

func (t *backgroundTree) addClaim(ctx context.Context, claim *unstructured.Unstructured, kind xcrd.Kind) error {
	if stringField(claim, "spec", "compositeDeletePolicy") == string(metav1.DeletePropagationForeground) {
		return nil
	}
	kind = xcrd.CompositeKind(kind.XRD)
	bound, err := t.get(ctx, kind, "", stringField(claim, "spec", "resourceRef", "name"))
	if _, key := xr.New(bound, true).ClaimRef(); key != client.ObjectKeyFromObject(claim) {
		return err
	}
	t.insert(claim)
	return t.addXR(ctx, bound, kind)
}

func (t *backgroundTree) addXR(ctx context.Context, obj *unstructured.Unstructured, kind xcrd.Kind) error {
	legacy := kind.XRD.GetScope() == v1.ScopeLegacyCluster
	policy := cmp.Or(v1.DeletionPolicy(stringField(obj, "status", "crossplane", "deletionPolicy")), v1.DeletionBackground)
	refs := xr.New(obj, legacy).ResourceRefs()
	if !legacy && policy != v1.DeletionBackground || len(refs) == 0 || t.uids.Has(obj.GetUID()) {
		return nil
	}
	t.insert(obj)
	for _, ref := range refs {
		nested, ok := t.kinds[schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind).GroupKind()]
		if !ok || nested.IsClaim {
			continue
		}
		child, err := t.get(ctx, nested, cmp.Or(obj.GetNamespace(), ref.Namespace), ref.Name)
		if metav1.IsControlledBy(child, obj) {
			err = t.addXR(ctx, child, nested)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// get returns an empty object if the XR does not exist or cannot be read.
func (t *backgroundTree) get(ctx context.Context, kind xcrd.Kind, namespace, name string) (*unstructured.Unstructured, error) {
	obj := &unstructured.Unstructured{}
	obj.SetGroupVersionKind(kind.GroupVersionKind())
	return obj, client.IgnoreNotFound(t.live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, obj))
}

func stringField(obj *unstructured.Unstructured, path ...string) string {
	value, _, _ := unstructured.NestedString(obj.Object, path...)
	return value
}
