// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"context"
	"fmt"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Hold explains why an XR does not use the target revision of a rollout.
type Hold struct {
	Policy string                `json:"policy"`
	Phase  v1alpha1.RolloutPhase `json:"phase"`
	// Revision is the one that the XR uses.
	Revision       string `json:"revision"`
	TargetRevision string `json:"targetRevision"`
	Cause          string `json:"cause"`
}

func (h *Hold) String() string {
	return fmt.Sprintf("held on revision %s by RolloutPolicy/%s: %s", h.Revision, h.Policy, h.Cause)
}

// Holds finds the Holds of XRs, as of its first request. It is safe for concurrent use.
type Holds struct {
	client *Client
	list   func() (*v1alpha1.RolloutPolicyList, error)
	// revisions caches the labels of revisions, by name.
	revisions sync.Map
}

// Holds returns a Holds that lists the policies with ctx, once an XR shows that it has one.
func (c *Client) Holds(ctx context.Context) *Holds {
	return &Holds{client: c, list: sync.OnceValues(func() (*v1alpha1.RolloutPolicyList, error) {
		return decode[v1alpha1.RolloutPolicyList](c.Dynamic.Resource(Policies).List(ctx, metav1.ListOptions{}))
	})}
}

// Of returns the Hold of an XR, or nil. governed is true if the XR has a policy that the user can
// read. Errors are not reported, because tenants usually cannot read policies.
func (h *Holds) Of(ctx context.Context, object *unstructured.Unstructured) (hold *Hold, governed bool) {
	x := xr.New(object, xr.New(object, false).CompositionRef() == "")
	if !slices.ContainsFunc(x.Conditions(), func(c commonv1.Condition) bool { return c.Type == commonv1.TypeRevisionAssigned }) {
		return nil, false
	}
	all, err := h.list()
	if err != nil {
		return nil, false
	}
	p := rollout.Governing(all.Items, x.CompositionRef())
	if p == nil {
		return nil, false
	}
	// The XRD is not needed, because a reconciled XR has its defaults.
	m, isMember := rollout.MemberOf(p, x, &v1.CompositeResourceDefinition{})
	s := &p.Status
	if !isMember || s.TargetRevision == "" || m.Revision == s.TargetRevision || !h.selectsTarget(ctx, p, &m) {
		return nil, true
	}
	return &Hold{Policy: p.Name, Phase: s.Phase, Revision: m.Revision, TargetRevision: s.TargetRevision, Cause: holdCause(p, &m)}, true
}

// selectsTarget reports whether the member would use the target revision without the policy.
func (h *Holds) selectsTarget(ctx context.Context, p *v1alpha1.RolloutPolicy, m *rollout.Member) bool {
	matches := func(revision string) bool {
		return len(m.Selector) == 0 || labels.SelectorFromSet(m.Selector).Matches(h.labelsOf(ctx, p, revision))
	}
	// While a rollout catches up, the stable revision is newer than the target.
	return matches(p.Status.TargetRevision) && (!p.Status.CatchingUp || !matches(p.Status.StableRevision))
}

// labelsOf returns nil if the revision cannot be read.
func (h *Holds) labelsOf(ctx context.Context, p *v1alpha1.RolloutPolicy, revision string) (found labels.Set) {
	if cached, ok := h.revisions.Load(revision); ok {
		return cached.(labels.Set)
	}
	if composition, err := h.client.composition(ctx, p.Spec.CompositionRef.Name); err == nil {
		found, _ = h.client.revisionLabels(ctx, composition, revision)
	}
	h.revisions.Store(revision, found)
	return found
}

func holdCause(p *v1alpha1.RolloutPolicy, m *rollout.Member) string {
	s := &p.Status
	for _, f := range s.Failures {
		if f.RolloutXR == m.RolloutXR {
			return fmt.Sprintf("%s on %s: %s", f.Reason, s.TargetRevision, f.Message)
		}
	}
	switch {
	case m.Paused:
		return "the XR is paused"
	case s.Phase == v1alpha1.RolloutInvalid:
		return "the policy is invalid: " + ready(p).Message
	case s.Phase == v1alpha1.RolloutComplete:
		return "the XR has not passed a preview of " + s.TargetRevision
	case s.Phase.IsStalled(), s.Phase == v1alpha1.RolloutRollingBack:
		return fmt.Sprintf("the rollout of %s is %s (%s)", s.TargetRevision, activity(p), ready(p).Reason)
	}
	return fmt.Sprintf("the rollout of %s is %s at step %d of %d", s.TargetRevision, activity(p), s.Step, finalStep(p))
}
