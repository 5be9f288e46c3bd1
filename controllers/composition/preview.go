// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composition

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr/revision"
)

// PreviewRevisions returns the validated revisions that c would have if it were stored.
func PreviewRevisions(ctx context.Context, reader client.Reader, c *v1.Composition) ([]v1.CompositionRevision, error) {
	hash, err := revision.Hash(c)
	if err != nil {
		return nil, err
	}
	revisions, err := listRevisions(ctx, reader, c)
	if err != nil {
		return nil, err
	}
	p := planFor(c, hash, revisions)
	if p.isNoop() {
		return revisions, nil
	}
	functions := &pkgv1.FunctionRevisionList{}
	if err := reader.List(ctx, functions); err != nil {
		return nil, fmt.Errorf("cannot list FunctionRevisions: %w", err)
	}
	current := Snapshot(c, hash, p.number)
	current.Status.SetConditions(validPipeline(current.Spec.Pipeline, functions.Items))
	others := slices.DeleteFunc(revisions, func(r v1.CompositionRevision) bool { return r.Name == current.Name })
	return append(others, *current), nil
}
