// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package conformance

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// InstallFunction packages program, a Linux build of cmd/function-scripted, and pushes it to the
// registry at host. It installs the package as the Suite's Function, and waits until that is healthy.
func (s *Suite) InstallFunction(ctx context.Context, host, program string) error {
	binary, err := os.ReadFile(program)
	if err != nil {
		return fmt.Errorf("cannot read the scripted function: %w", err)
	}
	// Nodes cache images by tag, so the tag follows the content.
	ref, err := name.ParseReference(fmt.Sprintf("%s/conformance/function-scripted:v0.0.0-h%.6x", host, sha256.Sum256(binary)))
	if err != nil {
		return err
	}
	image := registry.Package(registry.Meta("Function", object{"capabilities": []string{"composition", "operation"}}))
	image = registry.WithEntrypoint(image, binary, "/function-scripted")
	if err := remote.Write(ref, image, remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain)); err != nil {
		return fmt.Errorf("cannot push the scripted function: %w", err)
	}
	function := object{
		"apiVersion": "pkg.crossplane.io/v1", "kind": "Function",
		"metadata": object{"name": s.options.Function}, "spec": object{"package": ref.String()},
	}
	if err := s.apply(ctx, function); err != nil {
		return err
	}
	return s.await(ctx, func() (string, error) {
		return s.checkObject(ctx, function, object{"status": object{
			"currentIdentifier": ref.String(), "conditions": []any{object{"type": "Healthy", "status": "True"}},
		}})
	})
}
