// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

// A SeedHint records that a step's last evaluation ended with a request that one seeded request
// can reproduce. Without a hint the step is not seeded. The seeds themselves are in Step.Seeds.
// A SeedHint is immutable.
type SeedHint struct {
	// seeds is the digest of the final requirements. After a failed reconcile the tracker also
	// returns older ones, which must not be sent.
	seeds [sha256.Size]byte
	// untracked are the seeds that match nothing, which Step.Seeds lacks.
	untracked []dependency.Requirement

	// writesContext is true if the final response changed the context. A function that starts to
	// do so may also do so in the iterations that seeding skips.
	writesContext bool

	// basis lists the required resources from which the function derived further requirements,
	// and basisTag is the tag of a request with only those. Derived requirements can keep each
	// other alive, so they are seeded only while that request is unchanged.
	basis    map[slot]bool
	basisTag string
}

// newSeedHint returns the hint for an unseeded evaluation, or nil if seeding would not reproduce it.
func (e *evaluation) newSeedHint(history []*iteration, final outcome) *SeedHint {
	if len(history) < 2 || final.isFatal {
		return nil
	}
	for i, next := range history[1:] {
		dropped := without(requirementsOf(history[i].requested), requirementsOf(next.requested))
		if len(dropped) > 0 || !sameContext(next.context, e.first.context) {
			return nil
		}
	}
	hint := &SeedHint{
		seeds:         digestOf(requirementsOf(history[len(history)-1].requested)),
		writesContext: !sameContext(final.message.GetContext(), e.first.context),
	}
	if digestOf(final.requested) != hint.seeds {
		return nil
	}
	for _, r := range final.requested {
		if r.MatchesNothing {
			hint.untracked = append(hint.untracked, r)
		}
	}
	if basis := history[len(history)-2].requested; len(basis) > 0 {
		req, err := e.first.with(basis).request(e.step.Request)
		if err != nil {
			return nil
		}
		hint.basis = map[slot]bool{}
		hint.basisTag = req.Tag()
		for _, it := range basis {
			hint.basis[slotOf(it.requirement)] = true
		}
	}
	return hint
}

// seededIteration reads the seeds. It returns nil if the step must start without them.
func (e *evaluation) seededIteration(ctx context.Context, hint *SeedHint) *iteration {
	if hint == nil {
		return nil
	}
	seeds := e.step.Seeds
	if len(hint.untracked) > 0 {
		seeds = merge(seeds, hint.untracked)
	}
	if digestOf(seeds) != hint.seeds {
		return nil
	}
	items := e.reads.fetch(ctx, seeds)
	if firstError(items) != nil {
		return nil // The error is reported if the function still requires the resource.
	}
	if hint.basis != nil {
		basis := slices.DeleteFunc(slices.Clone(items), func(it item) bool { return !hint.basis[slotOf(it.requirement)] })
		if req, err := e.first.with(basis).request(e.step.Request); err != nil || req.Tag() != hint.basisTag {
			return nil
		}
	}
	return e.first.with(items)
}

// runSeeded tries to evaluate the step with one request. It returns no result and no error if the
// step must be evaluated without seeds; nothing of the seeded response is used then.
func (e *evaluation) runSeeded(ctx context.Context, hint *SeedHint) (*StepResult, error) {
	seeded := e.seededIteration(ctx, hint)
	if seeded == nil {
		return nil, nil
	}
	got, err := e.iterate(ctx, seeded)
	if err != nil && isUnavailable(ctx, err) {
		return nil, err
	}
	succeeded := err == nil && got.invalid == nil && !got.isFatal
	if !succeeded || digestOf(got.requested) != hint.seeds {
		return nil, nil
	}
	if hint.writesContext || sameContext(got.message.GetContext(), seeded.context) {
		return e.result(got, seeded.requirements(), hint), nil
	}
	return nil, nil
}

// digestOf hashes the names and selectors of requirements that are sorted by source and name.
func digestOf(requirements []dependency.Requirement) [sha256.Size]byte {
	var text []byte
	for _, r := range requirements {
		var selector fmt.Stringer = r.Reference
		if field(r) == fieldSchemas {
			selector = r.Subject
		}
		text = fmt.Appendf(text, "%s %q %q\n", field(r), r.Name, selector)
	}
	return sha256.Sum256(text)
}

// sameContext treats an absent context like an empty one. It compares encodings, because the context
// of a response is not decoded.
func sameContext(a, b *structpb.Struct) bool {
	encodedA, errA := proto.MarshalOptions{Deterministic: true}.Marshal(a)
	encodedB, errB := proto.MarshalOptions{Deterministic: true}.Marshal(b)
	return errA == nil && errB == nil && bytes.Equal(encodedA, encodedB)
}
