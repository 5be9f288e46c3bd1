// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"slices"

	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
)

// A Service whose settings have the mode model.Crossplane predicts Crossplane. Its XRs are composed by
// composer.ComposeAsCrossplane. This file has what else Crossplane does, and the operator refuses.

func (s *Service) predictsCrossplane() bool { return s.config.Composite.Mode == model.Crossplane }

func (b *Sandbox) composeAsCrossplane(ctx context.Context, r *composer.Request) error {
	err := composer.ComposeAsCrossplane(ctx, r)
	if t := &r.Values; t.Results.Complete {
		for _, res := range t.Desired.Draft.Resources {
			if !slices.Contains(t.Plan.Apply, res) {
				b.recreated = append(b.recreated, res.Object)
			}
			c, written := b.writes[keyOf(res.Object)]
			if old := t.Desired.Draft.Left[res.Name]; written && old != nil {
				c.leaves = identify(old.Object).String()
				b.writes[keyOf(res.Object)] = c
			}
		}
	}
	addSecrets(b.walk.secrets, b.recreated...)
	return err
}

// addRecreations adds the desired objects that Crossplane first deletes, because their resource names have changed.
// The XRs among them are not followed.
func (b *Sandbox) addRecreations(r *xrResult) {
	for _, obj := range b.recreated {
		created, _ := describe(change{after: asCreated(obj)}, withoutStatus, b.walk.secrets)
		r.Changes = append(r.Changes, created)
	}
}
