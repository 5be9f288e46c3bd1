// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package cosign

import (
	"bytes"
	"cmp"
	"crypto"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/sigstore/sigstore-go/pkg/bundle"
	"github.com/sigstore/sigstore-go/pkg/root"
	"github.com/sigstore/sigstore-go/pkg/verify"
	"github.com/sigstore/sigstore/pkg/cryptoutils"
	"github.com/sigstore/sigstore/pkg/signature"
	"github.com/sigstore/sigstore/pkg/signature/payload"
	"k8s.io/utils/ptr"

	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/xpkg"
)

// signaturePredicate is the type of the statement that Cosign 3 uses as a plain signature.
const signaturePredicate = "https://sigstore.dev/cosign/sign/v1"

// predicateTypes are the short names that cosign attest accepts.
var predicateTypes = map[string]string{
	"custom":           "https://cosign.sigstore.dev/attestation/v1",
	"cyclonedx":        "https://cyclonedx.org/bom",
	"link":             "https://in-toto.io/Link/v1",
	"openvex":          "https://openvex.dev/ns",
	"slsaprovenance":   "https://slsa.dev/provenance/v0.2",
	"slsaprovenance02": "https://slsa.dev/provenance/v0.2",
	"slsaprovenance1":  "https://slsa.dev/provenance/v1",
	"spdx":             "https://spdx.dev/Document",
	"spdxjson":         "https://spdx.dev/Document",
	"vuln":             "https://cosign.sigstore.dev/attestation/vuln/v1",
}

// hashes omits sha224, because the transparency log cannot record such signatures.
var hashes = map[string]crypto.Hash{"": crypto.SHA256, "sha256": crypto.SHA256, "sha384": crypto.SHA384, "sha512": crypto.SHA512}

// policy is what one authority requires of one image.
type policy struct {
	digest     string
	verifier   *verify.Verifier
	signer     []verify.PolicyOption
	hash       crypto.Hash
	predicates []string
}

func newPolicy(trusted root.TrustedMaterial, authority xpkg.Authority, digest string) (*policy, error) {
	p := &policy{digest: digest, hash: crypto.SHA256}
	for _, attestation := range authority.Attestations {
		p.predicates = append(p.predicates, cmp.Or(predicateTypes[attestation.PredicateType], attestation.PredicateType))
	}
	if len(p.predicates) == 0 {
		p.predicates = []string{signaturePredicate}
	}
	switch {
	case (authority.Key == nil) == (authority.Keyless == nil):
		return nil, errors.New("set exactly one of key and keyless")
	case authority.Key != nil:
		return p, p.requireKey(trusted, authority.Key, authority.PublicKey)
	}
	return p, p.requireIdentity(trusted, authority.Keyless)
}

func (p *policy) requireKey(trusted root.TrustedMaterial, ref *v1beta1.KeyRef, pem []byte) error {
	if p.hash = hashes[strings.ToLower(ref.HashAlgorithm)]; p.hash == 0 {
		return fmt.Errorf("hashAlgorithm %q is not implemented; use sha256, sha384 or sha512", ref.HashAlgorithm)
	}
	public, err := cryptoutils.UnmarshalPEMToPublicKey(pem)
	if err != nil {
		return fmt.Errorf("key %q of Secret %q is not a PEM public key: %w", ref.SecretRef.Key, ref.SecretRef.Name, err)
	}
	key, err := signature.LoadVerifier(public, p.hash)
	if err != nil {
		return fmt.Errorf("cannot use the public key in Secret %q: %w", ref.SecretRef.Name, err)
	}
	keys := root.NewTrustedPublicKeyMaterial(func(string) (root.TimeConstrainedVerifier, error) {
		return root.NewExpiringKey(key, time.Time{}, time.Time{}), nil
	})
	p.signer = []verify.PolicyOption{verify.WithKey()}
	p.verifier, err = newLogVerifier(root.TrustedMaterialCollection{keys, trusted})
	return err
}

func (p *policy) requireIdentity(trusted root.TrustedMaterial, keyless *v1beta1.KeylessRef) (err error) {
	if len(keyless.Identities) == 0 || slices.Contains(keyless.Identities, v1beta1.Identity{}) {
		return errors.New("keyless.identities must not be empty, and each needs an issuer or a subject")
	}
	for i, id := range keyless.Identities {
		issuer, issuerPattern := matcher(id.Issuer, id.IssuerRegExp)
		subject, subjectPattern := matcher(id.Subject, id.SubjectRegExp)
		identity, err := verify.NewShortCertificateIdentity(issuer, issuerPattern, subject, subjectPattern)
		if err != nil {
			return fmt.Errorf("keyless.identities[%d]: %w", i, err)
		}
		p.signer = append(p.signer, verify.WithCertificateIdentity(identity))
	}
	var options []verify.VerifierOption
	if !ptr.Deref(keyless.InsecureIgnoreSCT, false) {
		options = append(options, verify.WithSignedCertificateTimestamps(1))
	}
	p.verifier, err = newLogVerifier(trusted, options...)
	return err
}

// matcher applies Cosign's rules: a pattern takes precedence, and an omitted field matches anything.
func matcher(value, pattern string) (string, string) {
	if value != "" && pattern == "" {
		return value, ""
	}
	return "", cmp.Or(pattern, ".*")
}

// newLogVerifier returns a verifier that requires a transparency log entry.
func newLogVerifier(trusted root.TrustedMaterial, options ...verify.VerifierOption) (*verify.Verifier, error) {
	return verify.NewVerifier(trusted, append(options,
		verify.WithTransparencyLog(1), verify.WithObserverTimestamps(1), verify.WithoutStatementPredicate())...)
}

// check verifies one layer of a signature manifest. The registry controls the media type, so each
// format must enforce the whole policy.
func (p *policy) check(layer v1.Descriptor, blob []byte) error {
	b, err := toBundle(layer, blob, p.hash)
	switch {
	case err != nil:
		return err
	case b.GetDsseEnvelope() != nil:
		return p.checkStatement(b)
	case !slices.Contains(p.predicates, signaturePredicate):
		return errors.New("found a signature instead of an attestation")
	}
	if _, err := p.verifier.Verify(b, verify.NewPolicy(verify.WithArtifact(bytes.NewReader(blob)), p.signer...)); err != nil {
		return fmt.Errorf("the signature is not from this authority: %w", err)
	}
	var signed payload.SimpleContainerImage
	if err := json.Unmarshal(blob, &signed); err != nil {
		return fmt.Errorf("cannot parse the signed payload: %w", err)
	}
	if digest := signed.Critical.Image.DockerManifestDigest; digest != p.digest {
		return fmt.Errorf("the signature is for another image, %q", digest)
	}
	return nil
}

func (p *policy) checkStatement(b *bundle.Bundle) error {
	algorithm, encoded, _ := strings.Cut(p.digest, ":")
	digest, err := hex.DecodeString(encoded)
	if err != nil {
		return err
	}
	result, err := p.verifier.Verify(b, verify.NewPolicy(verify.WithArtifactDigest(algorithm, digest), p.signer...))
	if err != nil {
		return fmt.Errorf("the signed statement is not from this authority or not for this image: %w", err)
	}
	if predicate := result.Statement.GetPredicateType(); !slices.Contains(p.predicates, predicate) {
		return fmt.Errorf("the predicate type is %q, not one of %q", predicate, p.predicates)
	}
	return nil
}
