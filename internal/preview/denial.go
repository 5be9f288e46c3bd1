// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// addDenials sets the denial of each requested deletion. A dry run cannot tell it, because admission allows
// the operator's requests. The other proposals confirm nothing, because the deletion may come before them.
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
	kind := obj.GroupVersionKind().GroupKind()
	// The admission policy needs no webhook, and covers XRs, claims and CRDs.
	if s.config.WebhooksDisabled && s.kinds[kind] == nil && kind != extv1.Kind("CustomResourceDefinition") {
		return "", nil
	}
	// Each shard's webhook checks its own XRs in a namespace. The proposals have those of all shards.
	checker := *s.config.Consent
	checker.ObjectsIn = func(ctx context.Context, namespace string) ([]*unstructured.Unstructured, error) {
		objects, err := s.config.Consent.ObjectsIn(ctx, namespace)
		for _, p := range proposals {
			if k := s.kinds[keyOf(p.manifest).Kind]; k != nil && !k.isLocal() && p.before != nil && p.before.GetNamespace() == namespace {
				objects = append(objects, p.before)
			}
		}
		return objects, err
	}
	return checker.Denial(ctx, obj, "")
}
