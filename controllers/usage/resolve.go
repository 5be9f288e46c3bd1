// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package usage

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	"github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
)

// resolve sets the missing references of the working copy from its selectors.
func (s *scope) resolve(ctx context.Context) error {
	if err := s.resolveUsed(ctx); err != nil {
		return fmt.Errorf("cannot resolve spec.of: %w", err)
	}
	if err := s.resolveUsing(ctx); err != nil {
		return fmt.Errorf("cannot resolve spec.by: %w", err)
	}
	return nil
}

const errNoSelector = blockedError("set resourceRef.name or resourceSelector")

func (s *scope) resolveUsed(ctx context.Context) error {
	of := &s.usage.Spec.Of
	target := s.usage.Used()
	switch {
	case target.Name != "":
		return nil
	case of.ResourceSelector == nil:
		return errNoSelector
	}
	candidates, err := s.watchUsed(ctx, target, of.ResourceSelector.MatchLabels)
	if err != nil {
		return err
	}
	ref, err := s.firstMatch(candidates, &of.ResourceSelector.ResourceSelector)
	if err != nil {
		return err
	}
	of.ResourceRef = &v1beta1.NamespacedResourceRef{ResourceRef: *ref}
	if target.Namespace != s.usage.Namespace {
		of.ResourceRef.Namespace = target.Namespace
	}
	return nil
}

func (s *scope) resolveUsing(ctx context.Context) error {
	by := s.usage.Spec.By
	target := s.usage.Using()
	switch {
	case by == nil || target.Name != "":
		return nil
	case by.ResourceSelector == nil:
		return errNoSelector
	}
	// As in Crossplane, a cluster-scoped Usage matches a namespaced kind in all namespaces. It then
	// protects its object, and addOwner reports the mistake.
	candidates, err := s.watchKind(ctx, target, by.ResourceSelector.MatchLabels)
	if err != nil {
		return err
	}
	ref, err := s.firstMatch(candidates, by.ResourceSelector)
	switch {
	case err == nil:
		by.ResourceRef = ref
	case candidates.lacksNamespace():
		return candidates.usingScopeError()
	}
	return err
}

func (s *scope) firstMatch(candidates *watched, selector *v1beta1.ResourceSelector) (*v1beta1.ResourceRef, error) {
	if err := candidates.informer.CheckCoversAll(candidates.Namespace, selector.MatchLabels); err != nil {
		return nil, err
	}
	matchController := ptr.Deref(selector.MatchControllerRef, false)
	own := metav1.GetControllerOfNoCopy(s.usage)
	if matchController && own == nil {
		return nil, blockedf("matchControllerRef is set, but this %s has no controller", s.usage.Kind)
	}
	for _, obj := range candidates.informer.Entries(candidates.Namespace, selector.MatchLabels) {
		if !matchController || obj.Relations().ControllerUID == own.UID {
			return &v1beta1.ResourceRef{Name: obj.GetName()}, nil
		}
	}
	criteria := fmt.Sprintf("the labels {%s}", labels.Set(selector.MatchLabels))
	if matchController {
		criteria += fmt.Sprintf(" and the controller %s %q", own.Kind, own.Name)
	}
	return nil, blockedf("no %s has %s yet", candidates.Kind, criteria)
}
