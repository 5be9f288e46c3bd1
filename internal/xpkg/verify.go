// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
)

// Authority is a trusted signer.
type Authority struct {
	v1beta1.CosignAuthority
	// PublicKey is the PEM data that Key refers to.
	PublicKey []byte
}

// Verifier checks Cosign signatures. It must be safe for concurrent use.
type Verifier interface {
	// Verify returns nil if the authority signed the image with the given digest.
	Verify(ctx context.Context, repository *Repository, digest string, authority Authority) error
}

// verify succeeds if one authority signed the image. Successes are cached by image, authority and
// key, so an unchanged package needs no registry and a changed policy applies to cached content.
func (p *pull) verify(ctx context.Context, image Reference) error {
	policy := p.config.Verification
	switch {
	case policy.Provider != "Cosign" || p.options.Verifier == nil:
		return fmt.Errorf("provider %q is not implemented", policy.Provider)
	case policy.Cosign == nil || len(policy.Cosign.Authorities) == 0:
		return errors.New("spec.verification.cosign.authorities is empty")
	}
	checks := make([]signatureCheck, len(policy.Cosign.Authorities))
	for i, authority := range policy.Cosign.Authorities {
		checks[i] = p.newCheck(ctx, image, authority)
		if _, ok := p.verified.Get(checks[i].cacheKey); ok {
			return nil
		}
	}
	repository, err := p.repository()
	if err != nil {
		return err
	}
	failures := make([]error, len(checks))
	for i, check := range checks {
		if check.err == nil {
			check.err = p.options.Verifier.Verify(ctx, repository, image.Digest, check.authority)
		}
		if check.err == nil {
			p.verified.Add(check.cacheKey, nil)
			return nil
		}
		failures[i] = fmt.Errorf("authority %q: %w", check.authority.Name, check.err)
	}
	return errors.Join(failures...)
}

// signatureCheck is the verification of one image against one authority.
type signatureCheck struct {
	authority Authority
	cacheKey  [sha256.Size]byte
	err       error
}

func (c *Client) newCheck(ctx context.Context, image Reference, spec v1beta1.CosignAuthority) signatureCheck {
	authority := Authority{CosignAuthority: spec}
	if spec.Key != nil {
		ref := spec.Key.SecretRef
		var secret corev1.Secret
		if err := c.get(ctx, ref.Name, &secret); err != nil {
			return signatureCheck{authority: authority, err: fmt.Errorf("cannot get the public key in namespace %q: %w", c.options.Namespace, err)}
		}
		authority.PublicKey = secret.Data[ref.Key]
	}
	data, err := json.Marshal([]any{image, authority})
	return signatureCheck{authority: authority, cacheKey: sha256.Sum256(data), err: err}
}
