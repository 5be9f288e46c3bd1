// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"

	// The image contains only the binary, so it has no CA certificates for public registries.
	_ "golang.org/x/crypto/x509roots/fallback"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/xpkg/cosign"
)

// completeRegistryOptions adds cloud credentials and signature verification. It makes no request.
func completeRegistryOptions(ctx context.Context, o *app.RegistryOptions) (err error) {
	if o.Keychain, err = newCloudKeychain(ctx); err != nil {
		return err
	}
	o.Verifier, err = cosign.NewVerifier(o.TrustedRootPath)
	return err
}
