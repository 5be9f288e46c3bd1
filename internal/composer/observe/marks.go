// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"cmp"
	"context"
	"errors"
	"slices"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Marked reads what the XR's marks depend on. It reads no resource again that the stages in v have observed or applied.
func Marked(ctx context.Context, c *cluster.Client, job *model.Job, v *model.Values) *model.Marked {
	s := &markReader{client: c, skims: true, job: job, state: job.State()}
	out := &s.out
	if out.Rules = v.Observed.Rules; out.Rules == nil {
		out.Rules, _, out.Err = readRules(ctx, c)
	}
	if out.Err == nil {
		out.Err = s.readResources(ctx, v)
	}
	if out.Err == nil {
		out.Err = s.readRivalries(ctx)
	}
	if out.Err == nil {
		out.Err = s.readSecrets(ctx)
	}
	out.Err = cmp.Or(out.Err, s.budgetErr())
	out.Related = s.related
	return out
}

// A markReader builds one model.Marked.
type markReader struct {
	reader
	job   *model.Job
	state model.State
	out   model.Marked
	// own has the resources that the XR controls, and its connection Secret.
	own []*model.Observation
}

// readResources skips the objects that it cannot read, which must not block the XR's deletion.
func (s *markReader) readResources(ctx context.Context, v *model.Values) error {
	known := s.addKnown(v)
	if published := &v.Observed.ConnectionSecret; published.Object != nil {
		s.own = append(s.own, published)
	}
	if checkLimit(s.job) != nil {
		return nil //nolint:nilerr // The observe stage reports it.
	}
	x := s.job.XR
	anyKind := x.DeletionPolicy() != "" || x.OwnHold() != nil
	// kubectl replace removes the references, and only a run of the pipeline restores them.
	complete := v.Results.Complete || x.ResourceRefsAppliedBy(v1.CompositeFieldManager)
	var failure error
	for _, ref := range s.state.ResourceRefs() {
		if known[model.IdentityOf(ref)] || !anyKind && !s.out.Rules.MayProtect(ref.GVK.GroupKind()) {
			continue
		}
		o, err := s.read(ctx, ref)
		complete = complete && (err == nil || errors.Is(err, errUnserved))
		if apierror.IsWatchStarting(err) {
			failure = err
		}
		if o != nil {
			failure = cmp.Or(s.addLatest(ctx, o), failure)
		}
	}
	s.out.Complete = complete && s.client.Budget.Err() == nil // An outline does not show all data.
	return failure
}

// addKnown adds the latest version of each object in v. It also returns those that are known not to exist.
func (s *markReader) addKnown(v *model.Values) map[model.Identity]bool {
	known := map[model.Identity]bool{}
	add := func(ref dependency.Reference, o *model.Observation) {
		if id := model.IdentityOf(ref); !known[id] {
			known[id] = true
			if o != nil {
				s.add(o)
			}
		}
	}
	for _, res := range v.Results.Resources {
		if objects := s.client.Informer(res.Ref); objects != nil {
			add(res.Ref, observationOf(res.Ref, objects, res.Object))
		}
	}
	for _, o := range v.Results.Deleted {
		add(o.Ref, nil)
	}
	for _, o := range slices.Concat(v.Observed.Composed, v.Observed.Unproven, v.Observed.Found) {
		add(o.Ref, o)
	}
	for _, ref := range v.Observed.Missing {
		add(ref, nil)
	}
	return known
}

func (s *markReader) add(o *model.Observation) {
	s.out.Resources = append(s.out.Resources, o)
	if s.state.Controls(o.Object) {
		s.own = append(s.own, o)
	}
}

// addLatest reads a resource of a deleting XR from the API server if its marks cannot be corrected later. A user
// often sets it to orphan just before the deletion, and that deletion may have removed its owner. If that read finds
// nothing, the cached version may only add labels.
func (s *markReader) addLatest(ctx context.Context, o *model.Observation) error {
	isPaused := xr.IsPausedByHold(o.Object)
	if !s.job.XR.IsDeleting() || len(protection.ManagedSecretUses(o.Object)) == 0 && !isPaused {
		s.add(o)
		return nil
	}
	live, err := s.live(ctx, o.Ref, o.Resource)
	if err != nil && isPaused {
		return err
	}
	o.Object = cmp.Or(live, o.Object)
	if live != nil || protection.Orphans(o.Object) {
		s.add(o)
	}
	return nil
}
