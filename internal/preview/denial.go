// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// addDenials sets the denial of each requested deletion. The other proposals confirm nothing, because
// the deletion may come before them.
func (s *session) addDenials(ctx context.Context, proposals []*proposal) {
	for _, p := range proposals {
		if s.config.Consent == nil || !p.isDelete || !s.requested.Has(keyOf(p.manifest)) {
			continue
		}
		var err error
		if p.denied, err = s.denial(ctx, p.before, proposals); err != nil {
			p.warnf("cannot check whether the deletion needs a confirmation: %v", err)
		}
	}
}

func (s *session) denial(ctx context.Context, obj *unstructured.Unstructured, proposals []*proposal) (string, error) {
	checker := *s.config.Consent
	// The proposals include the XRs and claims of each deleted namespace.
	checker.ObjectsIn = func(_ context.Context, namespace string) ([]*unstructured.Unstructured, error) {
		var objects []*unstructured.Unstructured
		for _, p := range proposals {
			if s.kinds[keyOf(p.manifest).Kind] != nil && p.before != nil && p.before.GetNamespace() == namespace {
				objects = append(objects, p.before)
			}
		}
		return objects, nil
	}
	return checker.Denial(ctx, obj, "")
}
