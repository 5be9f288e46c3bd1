// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

// maxUnservedKinds limits the failed discovery requests that an XR's references cause in one
// reconcile. Some are normal after a provider is uninstalled.
const maxUnservedKinds = 10

// probeKinds sets s.versions. Tenants can edit resourceRefs, and watches are shared by all XRs, so
// a reference alone must not start a watch that fails.
func (s *scope) probeKinds(ctx context.Context, refs []dependency.Reference) error {
	// Tenants cannot write status. If it shows that these references worked, a missing permission
	// is the platform's error, and the failed watch reports it to administrators.
	verified := slices.ContainsFunc(s.in.XR.Conditions(), func(c commonv1.Condition) bool {
		return c.Type == commonv1.TypeSynced && c.Status == corev1.ConditionTrue && c.ObservedGeneration == s.in.XR.GetGeneration()
	})
	s.versions = map[schema.GroupVersionKind]string{}
	unserved := 0
	for _, ref := range refs {
		if _, ok := s.versions[ref.GVK]; ok {
			continue
		}
		version, err := s.probeKind(ctx, ref, !verified)
		if err != nil && !verified {
			return fmt.Errorf("cannot observe composed %s: %w", ref, err)
		}
		if err != nil {
			version = ref.GVK.Version
		}
		if s.versions[ref.GVK] = version; version != ref.GVK.Version && !verified {
			unserved++
		}
		if unserved > maxUnservedKinds {
			return fmt.Errorf("resourceRefs has more than %d kinds or versions that the API server does not serve, as in %s: "+
				"install their CRDs, or correct or remove these references", maxUnservedKinds, ref)
		}
	}
	return nil
}

// probeKind is like Recorder.Probe, but a cluster-scoped kind counts as not served for a namespaced
// XR. It has no object in the XR's namespace, so the operator needs no access to it.
func (s *scope) probeKind(ctx context.Context, ref dependency.Reference, checkAccess bool) (version string, err error) {
	version, err = s.in.Record.Probe(ctx, ref, checkAccess)
	if version == "" || s.key.Namespace == "" {
		return version, err
	}
	if namespaced, known := s.in.Record.Scope(ctx, ref.GVK.GroupKind().WithVersion(version)); known && !namespaced {
		return "", nil
	}
	return version, err
}

// isUnwatched reports whether the reference's kind is neither served nor desired. The XR may keep
// such a reference after a restore, but must not track it.
func (s *scope) isUnwatched(ref dependency.Reference) bool {
	version, probed := s.versions[ref.GVK]
	return probed && version == "" && !slices.ContainsFunc(s.plan.Apply, func(res *render.Resource) bool { return res.Ref.GVK == ref.GVK })
}
