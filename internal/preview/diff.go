// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"fmt"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// Diff predicts the effects of a request. The Service's engine needs no controllers, and its clients
// are the user's. If ctx ends, Diff returns the XRs that it has previewed with the error. Other errors
// can wrap an InvalidError or ErrKindNotInstalled. No work continues after Diff returns.
func (s *Service) Diff(ctx context.Context, request *Request, progress Progress) (Result, error) {
	var xrds v1.CompositeResourceDefinitionList
	if err := s.config.Client.List(ctx, &xrds); err != nil {
		return Result{}, fmt.Errorf("cannot list XRDs: %w", err)
	}
	current := s.newSession(ctx, xrds.Items, request)
	defer current.view.Close()
	for _, k := range current.kinds {
		informer, err := current.view.Informer(k.gvk)
		if err != nil {
			return Result{}, fmt.Errorf("cannot find the XRs that the change affects: %w", err)
		}
		k.informer = informer
	}
	current.baseline = newBaseline(current)
	proposals, err := current.propose(ctx)
	if err != nil {
		return Result{}, err
	}
	trees, err := current.affectedTrees(ctx, progress)
	if err != nil {
		return Result{}, err
	}
	current.addDenials(ctx, proposals)
	out := current.describeProposals(ctx, proposals)
	out.XRs = current.previewAll(ctx, trees, progress)
	return out, ctx.Err()
}

func (s *session) affectedTrees(ctx context.Context, progress Progress) ([]tree, error) {
	if len(s.proposed) == 0 {
		return nil, nil
	}
	untracked, err := s.baseline.track(ctx, progress)
	if err != nil {
		return nil, err
	}
	keys := s.affected()
	if s.mayBeRequired() {
		keys.Insert(untracked...) // Their previews report why they failed.
	}
	return s.treesOf(keys), nil
}

// mayBeRequired is false if the proposal changes only Compositions and XRDs, whose XRs are known without a tracker.
func (s *session) mayBeRequired() bool {
	for key := range s.proposed {
		if key.Kind.Group != v1.Group || key.Kind.Kind != v1.KindComposition && key.Kind.Kind != v1.KindCompositeResourceDefinition {
			return true
		}
	}
	return false
}

func (s *session) describeProposals(ctx context.Context, proposals []*proposal) Result {
	secrets := &s.baseline.secrets
	for _, p := range proposals {
		addSecrets(secrets, p.before, p.after)
	}
	out := Result{Crossplane: s.predictsCrossplane()}
	for _, p := range proposals {
		view := editable
		if p.isDelete {
			view = withoutStatus
		}
		if described, differs := describe(p.change, view, secrets); differs {
			described.LostKeys = s.lostKeys(ctx, p.change, nil, secrets)
			out.Proposed = append(out.Proposed, described)
		}
		out.Warnings = append(out.Warnings, p.warnings...)
	}
	return out
}
