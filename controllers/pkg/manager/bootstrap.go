// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package manager

import (
	"context"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/xpkg"
	pkggraph "github.com/crosswatch-io/crosswatch/internal/xpkg/graph"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
)

// +kubebuilder:rbac:groups=pkg.crossplane.io,resources=locks;deploymentruntimeconfigs,verbs=list;watch;create,roleName=crosswatch-package-manager
// +kubebuilder:rbac:groups=apiextensions.crossplane.io,resources=managedresourceactivationpolicies,verbs=list;watch;create,roleName=crosswatch-package-manager

const bootstrapRetryInterval = 5 * time.Second

// Bootstrap is a runnable that creates the default objects and the packages listed at install time.
type Bootstrap struct {
	Client client.Client
	// Live reads from the API server, so that each package is named with regard to the previous ones.
	Live client.Reader
	// Activations are the patterns of the default activation policy. If empty, none is created.
	Activations []string
	// Images lists the packages to install.
	Images map[*pkgv1.PackageKind][]string
}

// Start retries each step until it has succeeded once. A failure does not stop the operator.
func (b Bootstrap) Start(ctx context.Context) error {
	steps := b.steps(ctx)
	// The only possible error is cancellation at shutdown.
	_ = wait.PollUntilContextCancel(ctx, bootstrapRetryInterval, true, func(context.Context) (bool, error) {
		steps = slices.DeleteFunc(steps, func(step func() error) bool {
			err := step()
			if err != nil && ctx.Err() == nil {
				ctrl.LoggerFrom(ctx).Error(err, "Cannot create a default object or package")
			}
			return err == nil
		})
		return len(steps) == 0, nil
	})
	return nil
}

func (b Bootstrap) steps(ctx context.Context) []func() error {
	steps := []func() error{
		func() error { return b.createIfAbsent(ctx, pkgv1beta1.LockName, &pkgv1beta1.Lock{}) },
		func() error { return b.createIfAbsent(ctx, "default", &pkgv1beta1.DeploymentRuntimeConfig{}) },
	}
	if len(b.Activations) > 0 {
		policy := &extv1alpha1.ManagedResourceActivationPolicy{}
		policy.Spec.Activate = slices.Clone(b.Activations)
		steps = append(steps, func() error { return b.createIfAbsent(ctx, "default", policy) })
	}
	// Functions choose their names first, because pipelines refer to them by name.
	for _, kind := range []*pkgv1.PackageKind{pkgv1.Functions, pkgv1.Providers, pkgv1.Configurations} {
		for _, image := range b.Images[kind] {
			steps = append(steps, func() error { return b.install(ctx, kind, image) })
		}
	}
	return steps
}

func (b Bootstrap) createIfAbsent(ctx context.Context, name string, object client.Object) error {
	if err := b.Client.Get(ctx, client.ObjectKey{Name: name}, object); !apierrors.IsNotFound(err) {
		return err
	}
	object.SetName(name)
	return client.IgnoreAlreadyExists(b.Client.Create(ctx, object))
}

// install updates the package that has the image's repository, or creates one.
func (b Bootstrap) install(ctx context.Context, kind *pkgv1.PackageKind, image string) error {
	ref, err := xpkg.ParseReference(image)
	if err != nil {
		return err
	}
	var existing []pkgv1.Package
	for _, k := range pkgv1.PackageKinds() {
		list := k.NewPackageList()
		if err := b.Live.List(ctx, list); err != nil {
			return err
		}
		existing = append(existing, list.Packages()...)
	}
	pkg, err := packageFor(kind, ref.Repository, existing)
	if err != nil {
		return fmt.Errorf("cannot install %s: %w", image, err)
	}
	if pkg.GetResourceVersion() != "" {
		return patch.Object(ctx, b.Client, pkg, func() { pkg.CommonSpec().Package = image })
	}
	pkg.CommonSpec().Package = image
	return b.Client.Create(ctx, pkg)
}

func packageFor(kind *pkgv1.PackageKind, source string, existing []pkgv1.Package) (pkgv1.Package, error) {
	for _, pkg := range existing {
		if other, _ := pkggraph.SplitImage(pkg.CommonSpec().Package); pkg.PackageKind() == kind && other == source {
			return pkg, nil
		}
	}
	return pkgreconcile.PackageFor(kind, source, existing)
}
