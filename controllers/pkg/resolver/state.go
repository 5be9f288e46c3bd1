// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package resolver

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	pkggraph "github.com/crosswatch-io/crosswatch/internal/xpkg/graph"
	pkglock "github.com/crosswatch-io/crosswatch/internal/xpkg/lock"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
)

// state is a snapshot of the Lock and of the packages, which the Lock lags behind.
type state struct {
	*pkggraph.Graph
	entries []pkgv1beta1.LockPackage
	// packages maps a source to the packages that specify it, sorted by kind and name.
	packages map[string][]pkgv1.Package
}

// loadState reads the Lock and the packages through reader, and revisions from the cache.
func (r *dependencyReconciler) loadState(ctx context.Context, reader client.Reader) (*state, error) {
	lock := &pkgv1beta1.Lock{}
	if err := reader.Get(ctx, lockKey, lock); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("cannot get the Lock: %w", err)
	}
	graph, err := pkglock.Graph(ctx, r.Client, lock.Packages)
	if err != nil {
		return nil, err
	}
	s := &state{Graph: graph, entries: lock.Packages, packages: map[string][]pkgv1.Package{}}
	for _, kind := range pkgv1.PackageKinds() {
		list := kind.NewPackageList()
		if err := reader.List(ctx, list); err != nil {
			return nil, fmt.Errorf("cannot list %ss: %w", kind.Name, err)
		}
		packages := list.Packages()
		slices.SortFunc(packages, func(a, b pkgv1.Package) int { return strings.Compare(a.GetName(), b.GetName()) })
		for _, p := range packages {
			source, _ := pkggraph.SplitImage(p.CommonSpec().Package)
			s.packages[source] = append(s.packages[source], p)
		}
	}
	return s, nil
}

func (s *state) isSatisfied(source string) bool {
	requirements := s.Requirements(source)
	version, installed := s.Version(source)
	if len(requirements) == 0 {
		return true
	}
	return installed && requirements.SatisfiedBy(version)
}

// nameHolders returns the packages whose names a new package of the kind must avoid. For a Provider
// they include the Functions that are yet to be created: pipelines refer to those by name, and the
// API server detects no conflict between concurrent creates of different kinds.
func (s *state) nameHolders(kind *pkgv1.PackageKind) []pkgv1.Package {
	holders := slices.Concat(slices.Collect(maps.Values(s.packages))...)
	if kind != pkgv1.Providers {
		return holders
	}
	for _, source := range s.Unsatisfied() {
		if r := s.Requirements(source)[0]; cmp.Or(r.Kind, r.Type) == pkgv1.KindFunction && len(s.packages[source]) == 0 {
			fn := &pkgv1.Function{}
			fn.Name, _ = pkgreconcile.Names(source)
			fn.Spec.Package = source
			holders = append(holders, fn)
		}
	}
	return holders
}

// blocker returns the reason why an unsatisfied source must not be installed or changed, or "".
func (s *state) blocker(source string, upgrades bool) string {
	version, installed := s.Version(source)
	switch {
	case !installed:
		return s.installBlocker(source)
	case !upgrades && s.isCurrent(source):
		return version.Image(source) + " is incompatible; change its spec.package or enable dependency version upgrades"
	}
	return s.upgradeBlocker(source)
}

func (s *state) installBlocker(source string) string {
	// A package is not in the Lock before its first revision, or between two revisions.
	if existing := s.packages[source]; len(existing) > 0 {
		if ptr.Deref(existing[0].CommonSpec().SkipDependencyResolution, false) {
			return describe(existing[0]) + " cannot satisfy a dependency while it sets skipDependencyResolution"
		}
		return "waiting for " + describe(existing[0]) + " to enter the Lock; see its conditions"
	}
	// Do not reinstall a dependency that was deleted together with all of its dependents.
	for _, r := range s.Requirements(source) {
		if slices.ContainsFunc(s.packages[r.Dependent], func(p pkgv1.Package) bool { return p.GetDeletionTimestamp() == nil }) {
			return ""
		}
	}
	return "waiting for its deleted dependents to leave the Lock"
}

func (s *state) upgradeBlocker(source string) string {
	if !s.isCurrent(source) {
		return "waiting for its latest change to reach the Lock"
	}
	// Outdated constraints could revert a change that a user made to several packages at once.
	for _, r := range s.Requirements(source) {
		if !s.isCurrent(r.Dependent) {
			return "waiting for the latest change to " + r.Dependent + " to reach the Lock"
		}
	}
	existing := s.packages[source]
	if len(existing) > 1 {
		return fmt.Sprintf("it is installed as both %s and %s; delete the unhealthy duplicate", describe(existing[0]), describe(existing[1]))
	}
	if existing[0].GetAnnotations()[v1.AnnotationPaused] == "true" {
		return describe(existing[0]) + " is incompatible, but paused"
	}
	return ""
}

// isCurrent reports whether a package still specifies the version in the source's Lock entry.
func (s *state) isCurrent(source string) bool {
	version, _ := s.Version(source)
	return slices.ContainsFunc(s.packages[source], func(p pkgv1.Package) bool {
		return p.GetDeletionTimestamp() == nil && p.CommonSpec().Package == version.Image(source)
	})
}

func describe(p pkgv1.Package) string { return fmt.Sprintf("%s %q", p.PackageKind().Name, p.GetName()) }
