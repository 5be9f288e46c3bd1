// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"flag"
	"os"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/crosswatch-io/crosswatch/internal/version"
	"github.com/crosswatch-io/crosswatch/internal/xpkg"
)

// RegistryOptions configures how packages are pulled.
type RegistryOptions struct {
	// CacheDir stores package content. If empty, a temporary directory is used.
	CacheDir string
	// CABundlePath is a PEM file of additional CAs for registries.
	CABundlePath string
	// ServiceAccount is the operator's ServiceAccount, whose imagePullSecrets apply to all packages.
	ServiceAccount string
	// Timeout is how long a registry request may make no progress.
	Timeout time.Duration
	// TrustedRootPath is a Sigstore trusted root, from which the caller of Run builds Verifier.
	TrustedRootPath string

	// Keychain supplies cloud credentials and Verifier checks signatures. The caller of Run sets
	// them, which keeps their large dependencies out of most test binaries.
	Keychain authn.Keychain
	Verifier xpkg.Verifier
}

func defaultRegistryOptions() RegistryOptions {
	return RegistryOptions{CABundlePath: os.Getenv("CA_BUNDLE_PATH"), ServiceAccount: "crosswatch", Timeout: xpkg.DefaultTimeout}
}

func (o *RegistryOptions) addFlags(fs *flag.FlagSet) {
	fs.StringVar(&o.CacheDir, "xpkg-cache-dir", o.CacheDir,
		"Directory for cached package content. Defaults to a temporary directory.")
	fs.StringVar(&o.CABundlePath, "ca-bundle-path", o.CABundlePath,
		"PEM file of additional CA certificates for package registries. Defaults to $CA_BUNDLE_PATH.")
	fs.StringVar(&o.ServiceAccount, "service-account", o.ServiceAccount,
		"The operator's ServiceAccount. Its imagePullSecrets apply to all packages.")
	fs.DurationVar(&o.Timeout, "registry-timeout", o.Timeout,
		"How long a request to a package registry may make no progress.")
	fs.StringVar(&o.TrustedRootPath, "sigstore-trusted-root", o.TrustedRootPath,
		"Sigstore trusted_root.json for signature verification. Defaults to the public Sigstore instance.")
}

// newPackageClient returns a package client that is closed when the manager stops.
func newPackageClient(mgr ctrl.Manager, o Options) (*xpkg.Client, error) {
	packages, err := xpkg.NewClient(xpkg.Options{
		Configs:        mgr.GetClient(),
		Live:           mgr.GetAPIReader(),
		Namespace:      o.Namespace,
		ServiceAccount: o.Registry.ServiceAccount,
		Keychain:       o.Registry.Keychain,
		Verifier:       o.Registry.Verifier,
		CacheDir:       o.Registry.CacheDir,
		CABundlePath:   o.Registry.CABundlePath,
		Timeout:        o.Registry.Timeout,
		UserAgent:      "crosswatch/" + version.Get(),
		Metrics:        o.Metrics.xpkg,
	})
	if err != nil {
		return nil, err
	}
	return packages, mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		<-ctx.Done()
		packages.Close()
		return nil
	}))
}
