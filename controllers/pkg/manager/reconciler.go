// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package manager

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/xpkg"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
)

// pollInterval is how often the tag of a package with pull policy Always is resolved, and how
// often public keys are read. Their Secrets are not watched, to keep credentials out of the cache.
const pollInterval = time.Minute

// Event reasons.
const (
	ReasonUnpack         = "UnpackPackage"
	ReasonInstall        = "InstallPackageRevision"
	ReasonTransition     = "TransitionRevision"
	ReasonGarbageCollect = "GarbageCollect"
)

type reconciler struct{ Config }

// Reconcile ensures that the package has a revision for its spec, and deactivates the others.
func (r *reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	pkg := r.Kind.NewPackage()
	if err := r.Client.Get(ctx, req.NamespacedName, pkg); err != nil || pkg.GetDeletionTimestamp() != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	before := pkgreconcile.Copy(pkg)
	var delay time.Duration
	var err error
	if pkgreconcile.SyncPaused(pkg, &pkg.CommonStatus().ConditionedStatus) {
		reportPaused(pkg)
	} else if fn, ok := pkg.(*pkgv1.Function); ok {
		delay, err = r.syncFunction(ctx, fn)
	} else {
		delay, err = r.sync(ctx, pkg)
	}
	if patch.IsStale(err) {
		return reconcile.Result{}, err
	}
	if err := errors.Join(err, patch.Status(ctx, r.Client, before, pkg)); err != nil {
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: delay}, nil
}

// sync reconciles the revisions, sets the package's status in memory and returns the requeue delay.
func (r *reconciler) sync(ctx context.Context, pkg pkgv1.Package) (time.Duration, error) {
	revisions, err := r.claimRevisions(ctx, pkg)
	if err != nil {
		return 0, r.reportFailure(pkg, nil, ReasonInstall, err)
	}
	if r.AllowDevelopment && isDevelopment(pkg) {
		reportDevelopment(pkg)
		return 0, r.setState(ctx, pkg, pkgv1.RevisionInactive, revisions...)
	}
	current := upToDateRevision(pkg, revisions)
	image, err := r.resolve(ctx, pkg, current)
	if err != nil {
		return 0, r.reportFailure(pkg, revisions, ReasonUnpack, err)
	}
	current, err = r.ensureRevision(ctx, pkg, revisions, current, image.digest)
	if err != nil {
		return 0, r.reportFailure(pkg, revisions, ReasonInstall, err)
	}
	others := without(revisions, current)
	if err := r.activate(ctx, pkg, current, others); err != nil {
		return 0, r.reportFailure(pkg, revisions, ReasonTransition, err)
	}
	r.report(ctx, pkg, current, others, image.config)
	delay, err := r.prune(ctx, pkg, current, others)
	if pullPolicy(pkg) == corev1.PullAlways || image.config.Verification != nil {
		delay = min(cmp.Or(delay, pollInterval), pollInterval)
	}
	return delay, errors.Join(err, image.outage)
}

// resolvedImage is the result of resolving spec.package.
type resolvedImage struct {
	// digest is empty if the image has never been read.
	digest string
	config xpkg.Config
	// outage is a registry error that must be retried, but does not affect the installed revision.
	outage error
}

// resolve determines the digest to install. current is the revision for the package's spec, or nil.
func (r *reconciler) resolve(ctx context.Context, pkg pkgv1.Package, current pkgv1.Revision) (resolvedImage, error) {
	spec := pkg.CommonSpec()
	config, err := xpkg.ConfigFor(ctx, r.Client, spec.Package)
	if err != nil {
		return resolvedImage{}, err
	}
	image := resolvedImage{digest: digestOf(current), config: config}
	request := xpkg.Request{Image: spec.Package, PullSecrets: spec.PackagePullSecrets, PullPolicy: pullPolicy(pkg)}
	if request.PullPolicy != corev1.PullAlways {
		request.Digest = image.digest
	}
	if request.Digest != "" && config.Verification == nil {
		return image, nil
	}
	content, err := pkgreconcile.Pull(ctx, r.Puller, r.Client, r.Kind, request)
	if err == nil {
		return resolvedImage{digest: content.Digest, config: content.Config}, nil
	}
	if current == nil || !errors.Is(err, xpkg.ErrUnavailable) {
		return resolvedImage{}, err
	}
	// The current revision outlasts a registry outage, unless its signature is still unverified.
	if config.Verification == nil || wasVerified(pkg, config) {
		image.outage = err
		return image, nil
	}
	return resolvedImage{}, err
}

// wasVerified reports whether the package's last reconcile succeeded with the same ImageConfigs.
func wasVerified(pkg pkgv1.Package, config xpkg.Config) bool {
	status := pkg.CommonStatus()
	return status.GetCondition(commonv1.TypeInstalled).Reason != commonv1.ReasonUnpackingPackage &&
		slices.Equal(status.AppliedImageConfigRefs, config.Applied)
}

func pullPolicy(pkg pkgv1.Package) corev1.PullPolicy {
	return ptr.Deref(pkg.CommonSpec().PackagePullPolicy, corev1.PullIfNotPresent)
}

func isDevelopment(pkg pkgv1.Package) bool {
	return pkg.PackageKind() == pkgv1.Functions && pkg.GetAnnotations()[pkgv1.AnnotationRuntime] == pkgv1.RuntimeDevelopment
}
