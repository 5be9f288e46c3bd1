// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package resolver

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	pkggraph "github.com/crosswatch-io/crosswatch/internal/xpkg/graph"
	pkglock "github.com/crosswatch-io/crosswatch/internal/xpkg/lock"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
)

// fieldManager is the manager of the packages that the resolver creates and changes.
const fieldManager = "crosswatch"

// blocker returns the reason why an unsatisfied source must not be installed or changed, or "".
func (r *dependencyReconciler) blocker(ctx context.Context, s *state, source string) (string, error) {
	if r.Upgrades {
		return s.blocker(source, true), nil
	}
	follows, err := r.followsDependent(ctx, s, source)
	return s.blocker(source, follows), err
}

// followsDependent reports whether the source is a Function that is in effect a part of its only
// dependent: the dependent pins its digest, and only a resolver has written the Function.
func (r *dependencyReconciler) followsDependent(ctx context.Context, s *state, source string) (bool, error) {
	dependent := pinnedBy(s.Requirements(source))
	packages := s.packages[source]
	if dependent == "" || len(packages) != 1 || packages[0].PackageKind() != pkgv1.Functions || r.isListed(source) {
		return false, nil
	}
	if waiting, err := r.awaitsManualActivation(ctx, s, dependent); waiting || err != nil {
		return false, err
	}
	fn := &pkgv1.Function{} // The cache has no managed fields.
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(packages[0]), fn); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("cannot get %s: %w", describe(packages[0]), err)
	}
	return isAsResolved(fn), nil
}

// pinnedBy returns the only dependent if it requires a digest, or "".
func pinnedBy(requirements pkggraph.Requirements) string {
	digest, _ := requirements.Digest()
	if digest == "" || slices.ContainsFunc(requirements, func(r pkggraph.Requirement) bool { return r.Dependent != requirements[0].Dependent }) {
		return ""
	}
	return requirements[0].Dependent
}

func (r *dependencyReconciler) isListed(source string) bool {
	return slices.ContainsFunc(r.ListedFunctions, func(image string) bool {
		listed, _ := pkggraph.SplitImage(image)
		return listed == source
	})
}

// awaitsManualActivation reports whether the user has yet to activate the source's locked revision.
func (r *dependencyReconciler) awaitsManualActivation(ctx context.Context, s *state, source string) (bool, error) {
	i := slices.IndexFunc(s.entries, func(e pkgv1beta1.LockPackage) bool { return e.Source == source })
	if i < 0 || slices.ContainsFunc(s.packages[source], pkgreconcile.IsAutomatic) {
		return false, nil
	}
	revision, err := pkglock.Revision(ctx, r.Client, s.entries[i])
	return revision == nil || !pkgreconcile.IsActive(revision), err
}

// isAsResolved reports whether only a resolver has written the Function. It uses managed fields
// because they also cover the Functions of Crossplane. Crossplane's CLI shares
// the manager of Crossplane's resolver, so those count only if they have a digest and no tag.
func isAsResolved(fn *pkgv1.Function) bool {
	source, version := pkggraph.SplitImage(fn.Spec.Package)
	if preferred, unique := pkgreconcile.Names(source); fn.Name != preferred && fn.Name != unique {
		return false
	}
	for _, e := range fn.ManagedFields {
		if e.Subresource != "" {
			continue
		}
		byCrossplaneResolver := e.Manager == v1.ClientSideManager && version.Tag == ""
		byResolver := e.Manager == fieldManager || byCrossplaneResolver
		if !byResolver || e.Operation != metav1.ManagedFieldsOperationUpdate {
			return false
		}
	}
	return len(fn.ManagedFields) > 0
}
