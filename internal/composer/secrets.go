// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	corev1 "k8s.io/api/core/v1"

	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

var secretKind = corev1.SchemeGroupVersion.WithKind("Secret")

// connectionOf returns the data of an observed resource's connection Secret, or nil if there is
// none.
func (s *scope) connectionOf(ctx context.Context, o *render.Observation) (map[string][]byte, error) {
	secret, ok := o.ConnectionSecretRef()
	if !ok {
		return nil, nil
	}
	requirement := pipeline.SecretRequirement(dependency.Connection, "", o.Name, secret)
	s.out.Required = append(s.out.Required, requirement)
	data, err := pipeline.ReadSecret(ctx, s, requirement)
	if err != nil {
		return nil, fmt.Errorf("cannot read the connection details of resource %q: %w", o.Name, err)
	}
	return data, nil
}

// secretOfTerminating returns the connection Secret of a terminating object, if that Secret has data.
// The object may be nil.
func (s *scope) secretOfTerminating(obj *unstructured.Unstructured) (secret types.NamespacedName) {
	if obj == nil || obj.GetDeletionTimestamp() == nil {
		return secret
	}
	for _, o := range s.state.Observed {
		if o.Object.GetUID() == obj.GetUID() && len(o.ConnectionDetails) > 0 {
			secret, _ = protect.ConnectionSecret(obj)
		}
	}
	return secret
}

// warnOfNewSecrets reports each new managed resource that takes the place of one with another connection Secret.
// A provider that imports a login and finds no Secret may reset its password, which no revert restores.
func (s *scope) warnOfNewSecrets() {
	for _, o := range s.plan.Delete {
		old, _ := protect.ConnectionSecret(o.Object)
		if len(o.ConnectionDetails) == 0 || !protect.IsManaged(o.Object) {
			continue
		}
		for _, res := range s.plan.Apply {
			external := protect.ExternalIdentity(res.Object)
			replaces := o.HasName(res.Name) && s.draft.ChangesKind(o) || external != "" && external == protect.ExternalIdentity(o.Object)
			if secret, ok := protect.ConnectionSecret(res.Object); replaces && ok && secret != old && s.state.ObservedAt(res.Ref) == nil {
				s.warn(ReasonUnpublished, "resource %q replaces %s, but has the connection Secret %q instead of %q: copy the Secret first, "+
					"or the provider may reset its password", res.Name, o.Ref, secret, old)
			}
		}
	}
}
