// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package lock adds package revisions to the Lock, removes them and checks their dependencies.
// It keeps at most one entry per source.
package lock

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/semaphore"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	pkggraph "github.com/crosswatch-io/crosswatch/internal/xpkg/graph"
)

// MaxProblems limits the number of dependency problems in a condition message.
const MaxProblems = 10

var (
	lockKey = client.ObjectKey{Name: pkgv1beta1.LockName}
	// conflictBackoff covers conflicts with the writes of the Lock's own controller.
	conflictBackoff = wait.Backoff{Steps: 12, Duration: 10 * time.Millisecond, Factor: 1.5, Jitter: 1}
)

type unresolvedError struct{ error }

// IsUnresolved reports whether an error from Enter persists until the Lock changes, so that a
// caller that watches the Lock need not retry.
func IsUnresolved(err error) bool { return errors.As(err, &unresolvedError{}) }

// Lock updates the Lock object. It is safe for concurrent use.
type Lock struct {
	client client.Client
	live   client.Reader
	// turn queues this process's updates. If they raced, one that needs more reads, such as an
	// upgrade's, would lose for as long as other packages are being installed.
	turn *semaphore.Weighted
}

// New returns a Lock. c must cache the Lock, packages and revisions; live must bypass the cache.
func New(c client.Client, live client.Reader) *Lock {
	return &Lock{client: c, live: live, turn: semaphore.NewWeighted(1)}
}

// Enter records the entry and returns an error unless its dependencies are satisfied. It rejects an
// entry whose source another package has installed. It sends no request if the entry is up to date.
func (l *Lock) Enter(ctx context.Context, entry pkgv1beta1.LockPackage) (pkggraph.Counts, error) {
	lock := &pkgv1beta1.Lock{}
	err := l.client.Get(ctx, lockKey, lock)
	i := slices.IndexFunc(lock.Packages, func(e pkgv1beta1.LockPackage) bool { return sourceOf(e.Source) == entry.Source })
	if i < 0 || !equality.Semantic.DeepEqual(lock.Packages[i], entry) {
		lock, err = l.update(ctx, func(lock *pkgv1beta1.Lock) error { return l.insert(ctx, lock, entry) })
	}
	if err != nil {
		return pkggraph.Counts{}, err
	}
	if len(entry.Dependencies) == 0 {
		return pkggraph.Counts{}, nil
	}
	// A superseded revision is not in the Lock, but is still judged by its own dependencies.
	graph, err := Graph(ctx, l.client, slices.Insert(lock.Packages, 0, entry))
	if err != nil {
		return pkggraph.Counts{}, err
	}
	counts, problems := graph.Check(entry.Source)
	if len(problems) > 0 {
		message := strings.Join(problems[:min(len(problems), MaxProblems)], "; ")
		return counts, unresolvedError{fmt.Errorf("%s; see the Resolved condition of the Lock", message)}
	}
	return counts, nil
}

// Leave removes the entry of the named revision, if there is one.
func (l *Lock) Leave(ctx context.Context, revision string) error {
	_, err := l.update(ctx, func(lock *pkgv1beta1.Lock) error {
		lock.Packages = slices.DeleteFunc(lock.Packages, func(e pkgv1beta1.LockPackage) bool { return e.Name == revision })
		return nil
	})
	return err
}

// update applies edit to the live Lock and writes it if its entries changed.
func (l *Lock) update(ctx context.Context, edit func(*pkgv1beta1.Lock) error) (*pkgv1beta1.Lock, error) {
	if err := l.turn.Acquire(ctx, 1); err != nil {
		return nil, fmt.Errorf("cannot update the Lock: %w", err)
	}
	defer l.turn.Release(1)
	var lock *pkgv1beta1.Lock
	err := retry.OnError(conflictBackoff, patch.IsStale, func() error {
		before := &pkgv1beta1.Lock{}
		if err := l.live.Get(ctx, lockKey, before); client.IgnoreNotFound(err) != nil {
			return err
		}
		lock = before.DeepCopy()
		if err := edit(lock); err != nil || equality.Semantic.DeepEqual(before.Packages, lock.Packages) {
			return err
		}
		if lock.UID == "" {
			lock.Name = pkgv1beta1.LockName
			return patch.MarkStale(l.client.Create(ctx, lock))
		}
		return patch.Changes(ctx, l.client, before, lock)
	})
	// retry.OnError can return nil when the context is canceled.
	if err == nil {
		err = ctx.Err()
	}
	if err != nil {
		return nil, fmt.Errorf("cannot update the Lock: %w", err)
	}
	return lock, nil
}

// insert makes entry the only one of its source, unless a later revision of the same package has
// entered. That happens while a Function's old revision serves calls during an upgrade.
func (l *Lock) insert(ctx context.Context, lock *pkgv1beta1.Lock, entry pkgv1beta1.LockPackage) error {
	self, err := Revision(ctx, l.client, entry)
	if err != nil {
		return err
	}
	if self == nil {
		return fmt.Errorf("revision %q no longer exists", entry.Name)
	}
	holder, err := l.holder(ctx, lock, entry.Source)
	switch {
	case err != nil:
		return err
	case holder == nil:
		if err := l.checkIncumbent(ctx, self, entry.Source); err != nil {
			return err
		}
	case parentOf(holder) != parentOf(self):
		return unresolvedError{duplicateError(entry.Source, parentOf(holder))}
	case holder.GetName() != self.GetName() && holder.CommonSpec().Revision >= self.CommonSpec().Revision:
		return nil
	}
	lock.Packages = append(slices.DeleteFunc(lock.Packages, func(e pkgv1beta1.LockPackage) bool {
		return e.Name == entry.Name || sourceOf(e.Source) == entry.Source
	}), entry)
	return nil
}

// holder returns the first existing revision that has an entry for the source, or nil.
func (l *Lock) holder(ctx context.Context, lock *pkgv1beta1.Lock, source string) (pkgv1.Revision, error) {
	for _, entry := range lock.Packages {
		if sourceOf(entry.Source) != source {
			continue
		}
		if revision, err := Revision(ctx, l.live, entry); revision != nil || err != nil {
			return revision, err
		}
	}
	return nil, nil
}

// checkIncumbent keeps a duplicate from taking the place of a package that has established its
// objects and is out of the Lock between two revisions. The error is not an unresolvedError, because
// deleting the incumbent in that state does not change the Lock.
func (l *Lock) checkIncumbent(ctx context.Context, self pkgv1.Revision, source string) error {
	kind := self.PackageKind()
	revisions := kind.NewRevisionList()
	packages := kind.NewPackageList()
	if err := errors.Join(l.client.List(ctx, revisions), l.client.List(ctx, packages)); err != nil {
		return err
	}
	established := map[string]bool{}
	for _, r := range revisions.Revisions() {
		if sourceOf(r.CommonSpec().Image) == source && len(r.CommonStatus().ObjectRefs) > 0 {
			established[parentOf(r).name] = true
		}
	}
	if established[parentOf(self).name] {
		return nil
	}
	for _, p := range packages.Packages() {
		spec := p.CommonSpec()
		if established[p.GetName()] && sourceOf(spec.Package) == source && !ptr.Deref(spec.SkipDependencyResolution, false) {
			return duplicateError(source, parent{kind.Name, p.GetName()})
		}
	}
	return nil
}

// parent identifies the package of a revision.
type parent struct{ kind, name string }

func parentOf(r pkgv1.Revision) parent {
	return parent{r.PackageKind().Name, cmp.Or(r.GetLabels()[pkgv1.LabelParentPackage], r.GetName())}
}

func duplicateError(source string, other parent) error {
	return fmt.Errorf("%s is already installed as %s %q; delete this duplicate and change that package instead", source, other.kind, other.name)
}
