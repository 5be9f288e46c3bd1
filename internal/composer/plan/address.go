// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"

	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/identity"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// addresses is the decision on the addresses of the XR's managed resources.
type addresses struct {
	refusals []model.Refusal
	warnings []pipeline.Result
}

// checkAddresses precedes all other decisions, because the change that moves a database usually
// affects its logins and policies too.
func (p *planner) checkAddresses(updates []model.Overwrite) (a addresses) {
	for _, u := range updates {
		update := guard.Update{Live: u.Live, Desired: u.Object}
		verdict := update.CheckAddress(p.Observed.ConfigDefaults)
		if verdict.IsZero() || !p.mayWrite(u) {
			continue
		}
		class := guard.AddressClassOf(&p.Job, p.Observed.Rules, u.Node())
		verdict = verdict.For(class)
		switch {
		case len(verdict.Refused) == 0:
			a.warnings = append(a.warnings, warnOfIgnored(u, verdict.Ignored)...)
		case p.Job.XR.IsDeleting():
			a.warnings = append(a.warnings, pipeline.Warningf(identity.ReasonRenameIgnored,
				"resource %q: the teardown skips the update of %s, which would change its %s", u.Name, u.Ref, verdict.Refused[0].Name))
		default:
			err := guard.Refusal(p.Values, u.Resource, class, verdict.Refused)
			a.refusals = append(a.refusals, model.Refusal{Object: u.Ref, Err: err, NeedsEdit: true})
		}
	}
	return a
}

// holdBesideChangedAddress holds the deletions where a changed address blocks the applies, because the same mistake
// may have omitted those resources.
func (p *planner) holdBesideChangedAddress(candidates []model.Candidate, undesired []*model.Observation) {
	for i, o := range undesired {
		if p.misaddressed.Block(o.Ref.Namespace) {
			candidates[i].Incomplete = cmp.Or(candidates[i].Incomplete, "the pipeline also changes the address of a resource, which may be a mistake. The XR's Synced condition has the cause")
		}
	}
}

// mayWrite is false for an object that the XR may not write, whose address it must not disclose.
func (p *planner) mayWrite(u model.Overwrite) bool {
	_, err := p.existing(u).CheckOwner()
	return err == nil
}

func warnOfIgnored(u model.Overwrite, ignored []guard.Change) (warnings []pipeline.Result) {
	for _, c := range ignored {
		if c.To != "" {
			warnings = append(warnings, pipeline.Warningf(identity.ReasonRenameIgnored,
				"resource %q: %s keeps the %s %q, which its provider or a user wrote, instead of %q", u.Name, u.Ref, c.Name, c.From, c.To))
		}
	}
	return warnings
}
