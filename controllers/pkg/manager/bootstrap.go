// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package manager

import (
	"context"
	"fmt"
	"slices"
	"strings"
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
)

// +kubebuilder:rbac:groups=pkg.crossplane.io,resources=locks;deploymentruntimeconfigs,verbs=list;watch;create,roleName=crosswatch-package-manager
// +kubebuilder:rbac:groups=apiextensions.crossplane.io,resources=managedresourceactivationpolicies,verbs=list;watch;create,roleName=crosswatch-package-manager

const bootstrapRetryInterval = 5 * time.Second

// Bootstrap is a runnable that creates the default objects and the packages listed at install time.
type Bootstrap struct {
	Client client.Client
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
	for kind, images := range b.Images {
		for _, image := range images {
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
	list := kind.NewPackageList()
	if err := b.Client.List(ctx, list); err != nil {
		return err
	}
	for _, pkg := range list.Packages() {
		if existing, err := xpkg.ParseReference(pkg.CommonSpec().Package); err == nil && existing.Repository == ref.Repository {
			return patch.Object(ctx, b.Client, pkg, func() { pkg.CommonSpec().Package = image })
		}
	}
	_, path, _ := strings.Cut(ref.Repository, "/")
	pkg := kind.NewPackage()
	pkg.SetName(pkgv1.DNSLabel(path))
	if b.Client.Get(ctx, client.ObjectKeyFromObject(pkg), pkg) == nil {
		if other := pkg.CommonSpec().Package; other != "" {
			return fmt.Errorf("cannot install %s: %s %q already exists with the package %s", image, kind.Name, pkg.GetName(), other)
		}
		return patch.Object(ctx, b.Client, pkg, func() { pkg.CommonSpec().Package = image })
	}
	pkg.CommonSpec().Package = image
	return b.Client.Create(ctx, pkg)
}
