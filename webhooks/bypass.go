// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/schemachange"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

const bypassPath = "/bypass"

// bypassWebhook matches the edits that change XRs without a new CompositionRevision. It skips the
// operator's own writes, whose warnings no user would see.
func bypassWebhook(e endpoint, group v1.Group, operator string) admissionv1.ValidatingWebhook {
	rule := func(version schema.GroupVersion, resource string, operations ...admissionv1.OperationType) admissionv1.RuleWithOperations {
		return admissionv1.RuleWithOperations{Operations: operations, Rule: admissionv1.Rule{
			APIGroups: []string{version.Group}, APIVersions: []string{version.Version}, Resources: []string{resource}, Scope: new(admissionv1.AllScopes),
		}}
	}
	w := newLeaderWebhook(e, "bypass", bypassPath)
	w.Rules = []admissionv1.RuleWithOperations{
		rule(group.GroupVersion(), "compositeresourcedefinitions", admissionv1.Update),
		rule(pkgv1.GroupVersion, "functions", admissionv1.Update),
		rule(schema.GroupVersion{Group: string(v1.DefaultGroup), Version: "*"}, "environmentconfigs", admissionv1.Create, admissionv1.Update),
	}
	w.MatchConditions = []admissionv1.MatchCondition{
		{Name: "not-the-operator", Expression: fmt.Sprintf("request.userInfo.username != %q", operator)},
		{Name: "input-changed", Expression: `request.operation == "CREATE" || object.?spec != oldObject.?spec || ` +
			`object.?data != oldObject.?data || object.metadata.?labels != oldObject.metadata.?labels`},
	}
	return w
}

func (c *Config) registerBypass(s *server) {
	h := &bypassHandler{client: c.Client, engine: c.Engine, impact: &impactHandler{client: c.Client, xrs: c.XRs}}
	s.Register(bypassPath, &admission.Webhook{Handler: newFailOpenHandler(withShardName(c.Shard, h), c.IsSynced, allowSilently)})
}

// bypassHandler warns about an edit that reaches the XRs under a RolloutPolicy at once. It reads
// only caches, and never denies a request.
type bypassHandler struct {
	client client.Reader
	engine Engine
	impact *impactHandler // finds XRs
}

// Handle implements admission.Handler.
func (h *bypassHandler) Handle(ctx context.Context, req admission.Request) admission.Response {
	warnings, err := h.warnings(ctx, req)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot check whether the edit bypasses a RolloutPolicy")
	}
	return admission.Allowed("").WithWarnings(warnings...)
}

func (h *bypassHandler) warnings(ctx context.Context, req admission.Request) (warnings []string, err error) {
	policies := &v1alpha1.RolloutPolicyList{}
	if err := h.client.List(ctx, policies, client.UnsafeDisableDeepCopy); err != nil || len(policies.Items) == 0 {
		return nil, err
	}
	var reaches xrFilter // nil if the edit reaches no XR
	switch req.Kind.Kind {
	case v1.KindCompositeResourceDefinition:
		reaches, err = reachOfXRD(req)
	case pkgv1.KindFunction:
		reaches, err = h.reachOfFunction(ctx, req)
	default:
		reaches, err = h.reachOfEnvironmentConfig(req)
	}
	if err != nil || reaches == nil {
		return nil, err
	}
	byComposition := map[string]int{}
	h.impact.forEachXR(ctx, func(xrd *v1.CompositeResourceDefinition, x xr.XR) {
		if reaches(xrd, x) {
			byComposition[x.CompositionRef()]++
		}
	})
	for _, policy := range policies.Items {
		if count := byComposition[policy.Spec.CompositionRef.Name]; count > 0 {
			warnings = append(warnings, fmt.Sprintf("%s %s: this change bypasses RolloutPolicy %s, and can reach %s at once",
				req.Kind.Kind, req.Name, policy.Name, plural(count, "XR")))
		}
	}
	slices.Sort(warnings)
	return warnings, nil
}

// decodeEdit returns a zero object as the predecessor of a new one.
func decodeEdit[T any](req admission.Request) (before, after *T, err error) {
	before, after = new(T), new(T)
	if len(req.OldObject.Raw) > 0 {
		err = json.Unmarshal(req.OldObject.Raw, before)
	}
	return before, after, errors.Join(err, json.Unmarshal(req.Object.Raw, after))
}

// reachOfFunction omits the steps that name an image, because their revision pins its digest.
func (h *bypassHandler) reachOfFunction(ctx context.Context, req admission.Request) (reaches xrFilter, err error) {
	before, after, err := decodeEdit[pkgv1.Function](req)
	if err != nil || before.Spec.Package == after.Spec.Package {
		return nil, err
	}
	return h.impact.usersOf(ctx, pkgv1.KindFunction, after)
}

func (h *bypassHandler) reachOfEnvironmentConfig(req admission.Request) (xrFilter, error) {
	before, after, err := decodeEdit[struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
		Data     any               `json:"data"`
	}](req)
	if err != nil {
		return nil, err
	}
	type key struct {
		kind schema.GroupKind
		name types.NamespacedName
	}
	requiring := func(obj metav1.Object) sets.Set[key] {
		xrs := sets.New[key]()
		if obj.GetName() != "" {
			for _, d := range h.engine.Requiring(schema.GroupKind{Group: req.Kind.Group, Kind: req.Kind.Kind}, obj) {
				xrs.Insert(key{d.Kind.GroupKind(), d.XR})
			}
		}
		return xrs
	}
	old, current := requiring(&before.Metadata), requiring(&after.Metadata)
	reached := old.Union(current)
	if equality.Semantic.DeepEqual(before.Data, after.Data) {
		reached = old.SymmetricDifference(current) // Labels change only which XRs select the object.
	}
	return func(xrd *v1.CompositeResourceDefinition, x xr.XR) bool {
		return reached.Has(key{xrd.GetCompositeGroupVersionKind().GroupKind(), client.ObjectKeyFromObject(x.Unstructured)})
	}, nil
}

// reachOfXRD ignores defaultCompositionRef, which applies only to XRs that have no Composition yet.
func reachOfXRD(req admission.Request) (xrFilter, error) {
	before, after, err := decodeEdit[v1.CompositeResourceDefinition](req)
	if err != nil {
		return nil, err
	}
	// An invalid schema changes no default, and the validation webhook reports it.
	present, _ := xcrd.CompositeKind(before).CRD()
	change, _ := schemachange.Compare(xcrd.CompositeKind(after), present)
	changesDefaults := change.ChangesDefaults() ||
		!equality.Semantic.DeepEqual(before.Spec.DefaultCompositionRevisionSelector, after.Spec.DefaultCompositionRevisionSelector)
	enforced := after.Spec.EnforcedCompositionRef
	enforces := enforced != nil && !equality.Semantic.DeepEqual(before.Spec.EnforcedCompositionRef, enforced)
	return func(xrd *v1.CompositeResourceDefinition, x xr.XR) bool {
		return xrd.Name == after.Name && (changesDefaults || enforces && x.CompositionRef() != enforced.Name)
	}, nil
}
