// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"fmt"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Diff predicts the effects of a request. The Service's engine needs no controllers, and its clients
// are the user's. If ctx ends, Diff returns the XRs that it has previewed with the error.
// No work continues after Diff returns.
func (s *Service) Diff(ctx context.Context, request *Request, progress Progress) (Result, error) {
	var xrds v1.CompositeResourceDefinitionList
	if err := s.config.Client.List(ctx, &xrds); err != nil {
		return Result{}, fmt.Errorf("cannot list XRDs: %w", err)
	}
	current := s.newSession(ctx, xrds.Items, request)
	defer current.view.Close()
	unlisted := current.listKinds()
	current.baseline = newBaseline(current)
	current.allowLocalWrites()
	proposals := current.propose(ctx)
	affected := current.findAffected(ctx, progress)
	current.addDenials(ctx, proposals)
	out := current.describeProposals(ctx, proposals)
	results := current.previewAll(ctx, current.treesOf(affected), progress)
	results, competing := current.addReactions(ctx, results, progress)
	out.XRs = diffsOf(current.dropUncreated(results))
	reportCompetition(&out, competing)
	current.reportUnlisted(&out, unlisted)
	current.reportStopped(&out)
	out.AdmissionSkipped = current.dryRuns.skipped.Load()
	return out, ctx.Err()
}

func (s *session) describeProposals(ctx context.Context, proposals []*proposal) Result {
	secrets := &s.baseline.secrets
	for _, p := range proposals {
		addSecrets(secrets, p.before, p.after)
		addPublicManifest(secrets, p)
	}
	out := Result{Crossplane: s.predictsCrossplane()}
	for _, p := range proposals {
		view := editable
		if p.after == nil {
			view = withoutStatus
		}
		if described, differs := describe(p.change, view, secrets); differs {
			described.LostKeys = s.lostKeys(ctx, p.change, nil, secrets)
			if p.harmless {
				described.Effect = string(xr.EffectDeletes)
			}
			out.Proposed = append(out.Proposed, described)
		}
		p.report(&out)
	}
	return out
}
