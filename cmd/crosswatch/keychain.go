// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/authn/k8schain"
)

var azureHost = regexp.MustCompile(`\.azurecr\.(io|cn|de|us)(:\d+)?$`)

// newCloudKeychain supplies registry credentials from the pod's AWS, Google Cloud or Azure identity.
// It contacts a cloud only to pull from that cloud's registries.
func newCloudKeychain(ctx context.Context) (authn.Keychain, error) {
	clouds, err := k8schain.NewNoClient(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot set up cloud credentials for registries: %w", err)
	}
	return keychain{clouds}, nil
}

type keychain struct{ clouds authn.Keychain }

func (k keychain) Resolve(target authn.Resource) (authn.Authenticator, error) {
	return k.ResolveContext(context.Background(), target)
}

// ResolveContext keeps a host such as x.azurecr.io.example.com from the Azure credential helper,
// whatever that helper checks itself. Any package can name such a host in a dependency.
func (k keychain) ResolveContext(ctx context.Context, target authn.Resource) (authn.Authenticator, error) {
	if host := target.RegistryStr(); strings.Contains(host, ".azurecr.") && !azureHost.MatchString(host) {
		return authn.Anonymous, nil
	}
	return authn.Resolve(ctx, k.clouds, target)
}
