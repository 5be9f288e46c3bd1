// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package diff

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
	"github.com/crosswatch-io/crosswatch/internal/preview"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Values of xrReport.Status.
const (
	statusChanged   = "changed"
	statusUnchanged = "unchanged"
	statusError     = "error"
	statusUnknown   = "unknown"
)

// report is the result of a preview. Its JSON form extends that of "crossplane-diff xr".
type report struct {
	// Crossplane is true if the report predicts Crossplane instead of Crosswatch.
	Crossplane bool `json:"crossplane,omitempty"`

	Summary summary       `json:"summary"`
	Errors  []reportError `json:"errors"`
	XRs     []xrReport    `json:"xrs"`
	// Proposed lists the changes to proposed objects that are not XRs or claims.
	Proposed []change `json:"proposed,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
	// Partial is true if affected XRs may be missing.
	Partial bool `json:"partial,omitempty"`

	// err is why the report is partial.
	err error
}

type summary struct {
	Added    int `json:"added"`
	Modified int `json:"modified"`
	Removed  int `json:"removed"`
	// Each removed object counts in at most one of these.
	Destroyed int `json:"destroyed"`
	Orphaned  int `json:"orphaned"`
	Held      int `json:"held"`
	// LosingKeys counts the modified objects that have lost keys.
	LosingKeys int `json:"losingKeys"`
}

type reportError struct {
	// ResourceID is empty if the error concerns the whole preview.
	ResourceID string `json:"resourceID,omitempty"`
	Message    string `json:"message"`
	// CannotPreview is true if a function or kind is yet to be installed, and the change may be correct.
	CannotPreview bool `json:"cannotPreview,omitempty"`
	// Denied is true if the object's deletion needs a confirmation.
	Denied bool `json:"denied,omitempty"`

	invalid bool
}

type xrReport struct {
	XR        queryv1alpha1.ObjectReference  `json:"xr"`
	Parent    *queryv1alpha1.ObjectReference `json:"parent,omitempty"`
	Status    string                         `json:"status"`
	Summary   summary                        `json:"summary"`
	Changes   []change                       `json:"changes"`
	Skipped   string                         `json:"skipped,omitempty"`
	Warnings  []string                       `json:"warnings,omitempty"`
	Protected []preview.ProtectedResource    `json:"protected,omitempty"`
}

type change struct {
	Type preview.ChangeType `json:"type"`
	queryv1alpha1.ObjectReference
	ResourceName string    `json:"resourceName,omitempty"`
	Delay        string    `json:"delay,omitempty"`
	Effect       xr.Effect `json:"effect,omitempty"`
	Holds        []string  `json:"holds,omitempty"`
	LostKeys     []string  `json:"lostKeys,omitempty"`
	// BeforeRollout is true for a loss that no rollout would delay.
	BeforeRollout bool `json:"beforeRollout,omitempty"`
	// Diff has the keys "old" and "new" for a modified object, and otherwise "spec".
	Diff map[string]any `json:"diff"`

	before, after map[string]any
	// cause is "proposed", or names the XR that would make the change.
	cause  string
	denied bool
}

func newChange(c preview.ResourceChange, cause string) change {
	result := change{
		Type: c.Type, ObjectReference: c.ObjectReference, ResourceName: c.ResourceName, Delay: c.Delay, Effect: xr.Effect(c.Effect), Holds: c.Holds,
		LostKeys: c.LostKeys, BeforeRollout: c.BeforeRollout, before: c.Before, after: c.After, cause: cause, denied: c.Denied != "",
	}
	if c.BeforeRollout {
		result.cause += " before the rollout"
	}
	switch c.Type {
	case preview.ChangeAdded:
		result.Diff = map[string]any{"spec": c.After}
	case preview.ChangeRemoved:
		result.Diff = map[string]any{"spec": c.Before}
	case preview.ChangeModified:
		result.Diff = map[string]any{"old": c.Before, "new": c.After}
	}
	return result
}

// newReport summarizes a result. err is why the result is incomplete, or nil.
func newReport(result preview.Result, err error) *report {
	r := &report{Crossplane: result.Crossplane, Errors: []reportError{}, XRs: []xrReport{}, Warnings: result.Warnings, Partial: err != nil, err: err}
	if err != nil {
		_, invalid := errors.AsType[preview.InvalidError](err)
		r.Errors = append(r.Errors, reportError{
			Message: err.Error(), invalid: invalid, CannotPreview: errors.Is(err, preview.ErrKindNotInstalled),
		})
	}
	for _, c := range result.Proposed {
		r.Proposed = append(r.Proposed, newChange(c, "proposed"))
		if c.Denied != "" {
			r.Errors = append(r.Errors, reportError{ResourceID: c.ObjectReference.String(), Message: c.Denied, Denied: true, invalid: true})
		}
	}
	for _, x := range result.XRs {
		r.addXR(x)
	}
	r.Summary = summarize(r.changes())
	return r
}

func (r *report) addXR(x preview.XRDiff) {
	entry := xrReport{XR: x.XR, Parent: x.Parent, Status: statusUnchanged, Changes: []change{}, Skipped: x.Skipped, Warnings: x.Warnings, Protected: x.Protected}
	for _, c := range x.Changes {
		cause := "by " + x.XR.String()
		if c.ObjectReference == x.XR {
			cause = "by its own pipeline"
		}
		entry.Changes = append(entry.Changes, newChange(c, cause))
	}
	// As in crossplane-diff, a proposed XR is one of its own changes.
	if i := slices.IndexFunc(r.Proposed, func(c change) bool { return c.ObjectReference == x.XR }); i >= 0 {
		entry.Changes = append(entry.Changes, r.Proposed[i])
		r.Proposed = slices.Delete(r.Proposed, i, i+1)
	}
	entry.Summary = summarize(entry.Changes)
	if x.Error != "" {
		entry.Status = statusError
		if x.WaitingForFunction {
			entry.Status = statusUnknown
		}
		r.Errors = append(r.Errors, reportError{ResourceID: x.XR.String(), Message: x.Error, invalid: x.Invalid, CannotPreview: x.WaitingForFunction})
	} else if len(entry.Changes) > 0 {
		entry.Status = statusChanged
	}
	r.XRs = append(r.XRs, entry)
}

func (r *report) changes() []change {
	all := slices.Clone(r.Proposed)
	for _, x := range r.XRs {
		all = append(all, x.Changes...)
	}
	return all
}

// summarize counts objects. An XR can have two changes: one to its spec and one to its status.
func summarize(changes []change) summary {
	types := map[queryv1alpha1.ObjectReference]preview.ChangeType{}
	losingKeys := map[queryv1alpha1.ObjectReference]bool{}
	for _, c := range changes {
		if len(c.LostKeys) > 0 {
			losingKeys[c.ObjectReference] = true
		}
		if types[c.ObjectReference] == "" || c.Type != preview.ChangeModified {
			types[c.ObjectReference] = c.Type
		}
	}
	count := map[preview.ChangeType]int{}
	for _, changeType := range types {
		count[changeType]++
	}
	s := summary{Added: count[preview.ChangeAdded], Modified: count[preview.ChangeModified], LosingKeys: len(losingKeys)}
	// A deletion counts even if an XR would create the object again, because its state does not return.
	counted := map[queryv1alpha1.ObjectReference]bool{}
	for _, c := range changes {
		if c.Type == preview.ChangeRemoved && !counted[c.ObjectReference] {
			counted[c.ObjectReference] = true
			s.addRemoval(c)
		}
	}
	return s
}

func (s *summary) addRemoval(c change) {
	s.Removed++
	switch {
	case len(c.Holds) > 0:
		s.Held++
	case c.Effect == xr.EffectDestroys:
		s.Destroyed++
	case c.Effect == xr.EffectOrphans:
		s.Orphaned++
	}
}

// exitError ranks a failure first, then an invalid object or a denial, a missing preview, and differences.
func (r *report) exitError() error {
	if len(r.Errors) == 0 {
		if r.Summary == (summary{}) {
			return nil
		}
		return &cli.ExitError{Code: cli.ExitDifferences}
	}
	failures := slices.DeleteFunc(slices.Clone(r.Errors), func(e reportError) bool { return e.CannotPreview })
	if len(failures) == 0 {
		return &cli.ExitError{Code: cli.ExitCannotPreview, Err: cmp.Or(r.err,
			fmt.Errorf("cannot preview %d of %d affected XRs until their functions run: install the functions first", len(r.Errors), len(r.XRs)))}
	}
	exit := &cli.ExitError{Code: cli.ExitInvalid, Err: r.err}
	if slices.ContainsFunc(failures, func(e reportError) bool { return !e.invalid }) {
		exit.Code = cli.ExitFailure
	}
	switch failed := len(r.Errors) - r.denials(); {
	case exit.Err != nil:
	case failed > 0:
		exit.Err = fmt.Errorf("%d of %d affected XRs would fail or could not be previewed", failed, len(r.XRs))
	default:
		exit.Err = errors.New("a deletion would be denied: confirm it in an earlier change, or keep the object")
	}
	return exit
}

func (r *report) denials() (n int) {
	for _, e := range r.Errors {
		if e.Denied {
			n++
		}
	}
	return n
}
