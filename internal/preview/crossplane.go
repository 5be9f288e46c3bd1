// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
)

// A Service whose settings have the mode model.Crossplane predicts Crossplane. Its XRs are composed by
// composer.ComposeAsCrossplane. This file has what else Crossplane does, and the operator refuses.

func (s *Service) predictsCrossplane() bool { return s.config.Composite.Mode == model.Crossplane }

// definitionEffects returns the changes to the XRs and claims that follow from the proposed XRDs. Deleting an XRD
// deletes them, and the API server prunes the fields that leave its schema.
func (s *session) definitionEffects() (effects []*proposal) {
	for _, k := range s.kinds {
		xrd, isProposed := s.proposed[newKey(v1.GroupVersion.WithKind(v1.KindCompositeResourceDefinition).GroupKind(), "", k.definition.Name)]
		if !isProposed || xrd.after != nil && k.proposed == nil {
			continue
		}
		for _, obj := range k.informer.List("", nil) {
			if p := k.effectOn(obj); !s.requested.Has(keyOf(obj)) && !reflect.DeepEqual(p.before, p.after) {
				effects = append(effects, p)
			}
		}
	}
	slices.SortFunc(effects, func(a, b *proposal) int { return compareKeys(keyOf(a.manifest), keyOf(b.manifest)) })
	return effects
}

func (k *reconciledKind) effectOn(obj *unstructured.Unstructured) *proposal {
	if k.proposed == nil {
		return &proposal{manifest: obj, isDelete: true, change: deletionOf(obj)}
	}
	return &proposal{manifest: obj, change: change{before: obj, after: k.proposed.Apply(obj)}}
}

func (b *Sandbox) composeAsCrossplane(ctx context.Context, r *composer.Request) error {
	err := composer.ComposeAsCrossplane(ctx, r)
	if t := &r.Trace; t.Results.Complete {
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
