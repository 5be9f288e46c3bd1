// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// verdictOf classifies an XR's result, which is followed by those of the nested XRs that it changes.
// Unlike a rollout, a diff has no preview of the stable revision to compare with.
func verdictOf(results []result) rollout.Verdict {
	var e Effect
	var deletes bool
	for i := range results {
		e.add(&results[i], i == 0)
		deletes = deletes || results[i].deletes()
	}
	switch {
	case results[0].WaitingForFunction:
		return rollout.Unknown
	case e.Err != nil && results[0].trial.mayFail:
		return rollout.Broken
	case e.Err != nil:
		return rollout.Fails
	case deletes:
		return rollout.Deletes
	case e.Changed:
		return rollout.Changes
	}
	return rollout.Unchanged
}

// verdicts holds the verdicts of XRs by verdictKey. To keep the continue token small, it omits
// rollout.Changes.
type verdicts map[string]rollout.Verdict

func verdictKey(kind schema.GroupKind, namespace, name string) string {
	sum := sha256.Sum256(fmt.Appendln(nil, kind, namespace, name))
	return base64.RawURLEncoding.EncodeToString(sum[:9])
}

func (v verdicts) add(results []result) {
	for _, r := range results {
		if r.Verdict != rollout.Changes {
			v[verdictKey(r.XR.GroupVersionKind().GroupKind(), r.XR.Namespace, r.XR.Name)] = r.Verdict
		}
	}
}

func (v verdicts) previewOf(kind schema.GroupKind, m *rollout.Member) rollout.Preview {
	switch verdict, ok := v[verdictKey(kind, m.Namespace, m.Name)]; {
	case !ok:
		return rollout.Preview{Verdict: rollout.Changes}
	case verdict == rollout.Unknown:
		return rollout.Preview{}
	case verdict == rollout.Deletes:
		return rollout.Preview{Verdict: verdict, Deletions: []rollout.Deletion{{UID: m.UID, ResourceName: "resources of XRs", Effect: "see their diffs"}}}
	default:
		return rollout.Preview{Verdict: verdict, Message: "see its diff"}
	}
}

// forecastRollouts records the verdicts of a page in the cursor. On the last page, it adds the
// forecasts for the applied Compositions that have a RolloutPolicy.
func (s *session) forecastRollouts(ctx context.Context, proposals []*proposal, position *cursor, page []result, response *queryv1alpha1.DiffResponse) error {
	var policies v1alpha1.RolloutPolicyList
	if err := s.config.Composite.Cache.List(ctx, &policies, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("cannot list RolloutPolicies: %w", err)
	}
	var governing []*v1alpha1.RolloutPolicy
	for _, p := range proposals {
		if policy := rollout.Governing(policies.Items, p.manifest.GetName()); policy != nil && s.isComposition(p) && !p.isDelete {
			governing = append(governing, policy)
		}
	}
	if len(governing) > 0 {
		position.Verdicts.add(page)
	}
	if response.Done < response.Total {
		return nil
	}
	for _, policy := range governing {
		forecast, err := s.forecast(ctx, rollout.Input{Policy: policy, Problem: rollout.Check(policy, policies.Items)}, position.Verdicts)
		if err != nil {
			return fmt.Errorf("cannot predict the rollout of RolloutPolicy %q: %w", policy.Name, err)
		}
		if forecast != nil {
			response.Rollouts = append(response.Rollouts, *forecast)
		}
	}
	return nil
}

// forecast returns nil if there would be no rollout.
func (s *session) forecast(ctx context.Context, in rollout.Input, known verdicts) (*queryv1alpha1.RolloutForecast, error) {
	proposed, changes := s.compositions[in.Policy.Spec.CompositionRef.Name]
	if !changes {
		return ongoingRollout(in.Policy), nil
	}
	k := s.kinds[proposed.Object.Spec.CompositeTypeRef.GroupVersionKind().GroupKind()]
	if k == nil {
		return nil, nil
	}
	in.Revisions = proposed.Revisions
	if err := s.readFleet(ctx, k, &in); err != nil {
		return nil, err
	}
	f := rollout.Predict(clock.RealClock{}, in, func(m *rollout.Member) rollout.Preview { return known.previewOf(k.gvk.GroupKind(), m) })
	if f.Status.ObservedRevision == in.Policy.Status.ObservedRevision {
		return ongoingRollout(in.Policy), nil // The change creates no revision.
	}
	out := describeRollout(in.Policy, &f.Status)
	for _, x := range f.First {
		out.First = append(out.First, queryv1alpha1.NewObjectReference(k.gvk, x.Namespace, x.Name))
	}
	return out, nil
}

// readFleet sets in.Members and in.Namespaces.
func (s *session) readFleet(ctx context.Context, k *reconciledKind, in *rollout.Input) error {
	informer, err := s.view.Informer(k.gvk)
	if err != nil {
		return err
	}
	for _, entry := range informer.Entries("", nil) {
		if m, ok := rollout.MemberOf(in.Policy, xr.New(entry.Object(), k.definition.GetScope() == v1.ScopeLegacyCluster), k.definition); ok {
			in.Members = append(in.Members, m)
		}
	}
	if !slices.ContainsFunc(in.Policy.Spec.Steps, func(step v1alpha1.RolloutStep) bool { return step.NamespaceSelector != nil }) {
		return nil
	}
	namespaces, err := s.config.Dynamic.Resource(corev1.SchemeGroupVersion.WithResource("namespaces")).List(ctx, metav1.ListOptions{})
	if err != nil {
		return fmt.Errorf("cannot list namespaces: %w", err)
	}
	in.Namespaces = map[string]labels.Set{}
	for _, namespace := range namespaces.Items {
		in.Namespaces[namespace.GetName()] = namespace.GetLabels()
	}
	return nil
}

// ongoingRollout describes the policy's unfinished rollout, or returns nil.
func ongoingRollout(p *v1alpha1.RolloutPolicy) *queryv1alpha1.RolloutForecast {
	if p.Status.Phase == "" || p.Status.Phase == v1alpha1.RolloutComplete {
		return nil
	}
	out := describeRollout(p, &p.Status)
	out.Ongoing = true
	return out
}

func describeRollout(p *v1alpha1.RolloutPolicy, status *v1alpha1.RolloutPolicyStatus) *queryv1alpha1.RolloutForecast {
	c := status.GetCondition(v1alpha1.TypeRolledOut)
	return &queryv1alpha1.RolloutForecast{
		Policy: p.Name, Composition: p.Spec.CompositionRef.Name, Phase: string(status.Phase), Reason: c.Reason, Message: c.Message,
		Step: status.Step, Steps: len(p.Spec.Steps) + 1, Total: status.Total,
	}
}
