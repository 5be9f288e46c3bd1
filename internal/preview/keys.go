// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/redact"
)

// lostKeys returns the redacted keys that a change removes from a Release or Workspace that is
// protected before or after it. owner is the XR that makes the change, or nil.
func (s *session) lostKeys(ctx context.Context, c change, owner *unstructured.Unstructured, secrets *redact.Redactor) []string {
	if c.before == nil || c.after == nil {
		return nil
	}
	keys := protection.LostKeys(c.before, c.after)
	if len(keys) == 0 {
		return nil
	}
	if !s.isProtected(ctx, c.before, owner) && !s.isProtected(ctx, c.after, owner) {
		return nil
	}
	for i, key := range keys {
		keys[i] = secrets.Text(key)
	}
	return keys
}

// isProtected is also true if the policies cannot be read.
func (s *session) isProtected(ctx context.Context, obj, owner *unstructured.Unstructured) bool {
	var policies v1alpha1.ProtectionPolicyList
	if err := s.config.Composite.Cache.List(ctx, &policies); err != nil {
		return true
	}
	subject := protection.Subject{Object: obj, XR: owner, ResourceName: obj.GetAnnotations()[v1.AnnotationCompositionResourceName]}
	return protection.NewRules(policies.Items).Classify(subject) == protection.Protected
}
