// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/controllers/managed"
	"github.com/crosswatch-io/crosswatch/controllers/pkg/external"
	pkgmanager "github.com/crosswatch-io/crosswatch/controllers/pkg/manager"
	"github.com/crosswatch-io/crosswatch/controllers/pkg/resolver"
	pkgrevision "github.com/crosswatch-io/crosswatch/controllers/pkg/revision"
	"github.com/crosswatch-io/crosswatch/internal/protection/consent"
	"github.com/crosswatch-io/crosswatch/internal/xpkg"
	pkglock "github.com/crosswatch-io/crosswatch/internal/xpkg/lock"
)

// PackageOptions configures the package manager.
type PackageOptions struct {
	// Providers, Configurations and Functions are images to install.
	Providers, Configurations, Functions []string
	// DefaultActivations are the comma-separated patterns of the default activation policy. If empty,
	// no policy is created.
	DefaultActivations string
	// DependencyUpgrades allows upgrading a package to satisfy its dependents. DependencyDowngrades
	// extends that to downgrades.
	DependencyUpgrades, DependencyDowngrades bool
	// ProviderDeletionProtection blocks the deletion of a Provider that has managed resources.
	ProviderDeletionProtection bool
}

func (o *PackageOptions) addFlags(fs *flag.FlagSet) {
	fs.Func("provider", "Install the Provider with this `image` at startup. Can be repeated.", appendImage(&o.Providers))
	fs.Func("configuration", "Install the Configuration with this `image` at startup. Can be repeated.", appendImage(&o.Configurations))
	fs.Func("function", "Install the Function with this `image` at startup. Can be repeated.", appendImage(&o.Functions))
	fs.StringVar(&o.DefaultActivations, "default-activations", o.DefaultActivations,
		"Comma-separated patterns of the default ManagedResourceActivationPolicy, which is created if absent. Set to an empty string to create none.")
	fs.BoolVar(&o.DependencyUpgrades, "enable-dependency-version-upgrades", o.DependencyUpgrades,
		"Upgrade an installed package whose version does not satisfy its dependents.")
	fs.BoolVar(&o.DependencyDowngrades, "enable-dependency-version-downgrades", o.DependencyDowngrades,
		"Downgrade a package if no upgrade satisfies its dependents. Has no effect unless upgrades are enabled.")
	fs.BoolVar(&o.ProviderDeletionProtection, "enable-provider-deletion-protection", o.ProviderDeletionProtection,
		"Deny the deletion of a Provider while its managed resources exist. Requires the admission webhooks.")
}

func appendImage(images *[]string) func(string) error {
	return func(image string) error {
		ref, err := xpkg.ParseReference(image)
		if err != nil {
			return err
		}
		if ref.Tag == "" && ref.Digest == "" {
			return errors.New("the image must have a tag or a digest")
		}
		*images = append(*images, image)
		return nil
	}
}

// packageKinds returns the kinds that the package manager adds to the cache.
func packageKinds() []client.Object {
	return []client.Object{
		&pkgv1.Provider{}, &pkgv1.ProviderRevision{}, &pkgv1.Configuration{}, &pkgv1.ConfigurationRevision{},
		&pkgv1beta1.Lock{}, &pkgv1beta1.ImageConfig{}, &pkgv1beta1.DeploymentRuntimeConfig{},
		&extv1alpha1.ManagedResourceDefinition{}, &extv1alpha1.ManagedResourceActivationPolicy{},
	}
}

// providerCheck returns the check for deletions of Providers, or nil if the package manager is
// disabled.
func (op *operator) providerCheck() *consent.Providers {
	if op.options.DisablePackageManager {
		return nil
	}
	return &consent.Providers{Cache: op.mgr.GetClient(), Live: op.mgr.GetAPIReader(), Metadata: op.clients.metadata}
}

// setUpPackages adds the package manager, unless it is disabled.
func (op *operator) setUpPackages(ctx context.Context) error {
	mgr := op.mgr
	o := op.options
	if o.DisablePackageManager {
		return nil
	}
	puller, err := newPackageClient(mgr, o)
	if err != nil {
		return err
	}
	c := mgr.GetClient()
	live := mgr.GetAPIReader()
	recorder := mgr.GetEventRecorder("crosswatch")
	lock := pkglock.New(c, live)
	for _, kind := range pkgv1.PackageKinds() {
		hasRuntime := slices.Contains(o.deployedKinds(), kind)
		err := errors.Join(
			pkgmanager.Setup(mgr, pkgmanager.Config{
				Kind: kind, Client: c, Live: live, Puller: puller, Events: recorder, Clock: o.Clock,
				HasRuntime: hasRuntime, AllowDevelopment: o.AllowDevelopmentFunctions, Metrics: o.Metrics.packages,
			}),
			pkgrevision.Setup(mgr, pkgrevision.Config{
				Kind: kind, Client: c, Live: live, Puller: puller, Events: recorder, Clock: o.Clock,
				HasRuntime: hasRuntime, Lock: lock, Namespace: o.Namespace, DryRunCRD: managed.CRDDryRun(c, live),
			}),
		)
		if err != nil {
			return fmt.Errorf("cannot set up the %s controllers: %w", kind.Name, err)
		}
	}
	err = errors.Join(managed.Setup(mgr), resolver.Setup(mgr, resolver.Config{
		Client: c, Live: live, Registry: puller, Events: recorder,
		Upgrades: o.Packages.DependencyUpgrades, Downgrades: o.Packages.DependencyDowngrades, ListedFunctions: o.Packages.Functions,
	}), external.Setup(ctx, mgr, external.Config{Client: c, Events: recorder, Operations: o.runsOperations()}))
	if o.Packages.ProviderDeletionProtection {
		err = errors.Join(err, managed.SetupProtection(mgr, op.clients.metadata, op.clients.store.Streamer))
	}
	if err != nil {
		return err
	}
	return mgr.Add(pkgmanager.Bootstrap{
		Client:      c,
		Live:        live,
		Activations: strings.Fields(strings.ReplaceAll(o.Packages.DefaultActivations, ",", " ")),
		Images: map[*pkgv1.PackageKind][]string{
			pkgv1.Providers: o.Packages.Providers, pkgv1.Configurations: o.Packages.Configurations, pkgv1.Functions: o.Packages.Functions,
		},
	})
}
