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
	digest string
	// trusted includes key, which is nil for a keyless authority.
	trusted    root.TrustedMaterial
	key        crypto.PublicKey
	requireSCT bool
	signer     []verify.PolicyOption
	hash       crypto.Hash
	predicates []string
}

func newPolicy(trusted root.TrustedMaterial, authority xpkg.Authority, digest string) (*policy, error) {
	p := &policy{digest: digest, trusted: trusted, hash: crypto.SHA256}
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
		return p, p.requireKey(authority.Key, authority.PublicKey)
	}
	return p, p.requireIdentity(authority.Keyless)
}

func (p *policy) requireKey(ref *v1beta1.KeyRef, pem []byte) error {
	p.hash = hashes[strings.ToLower(ref.HashAlgorithm)]
	if p.hash == 0 {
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
	p.key = public
	p.trusted = root.TrustedMaterialCollection{keys, p.trusted}
	return nil
}

func (p *policy) requireIdentity(keyless *v1beta1.KeylessRef) error {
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
	p.requireSCT = !ptr.Deref(keyless.InsecureIgnoreSCT, false)
	return nil
}

// matcher applies Cosign's rules: a pattern takes precedence, and an omitted field matches anything.
func matcher(value, pattern string) (string, string) {
	if value != "" && pattern == "" {
		return value, ""
	}
	return "", cmp.Or(pattern, ".*")
}

// verifierOptions returns the options that do not depend on the type of the log entry.
func (p *policy) verifierOptions() []verify.VerifierOption {
	options := []verify.VerifierOption{verify.WithoutStatementPredicate()}
	if p.requireSCT {
		options = append(options, verify.WithSignedCertificateTimestamps(1))
	}
	return options
}

// logVerifier returns a verifier that requires a transparency log entry. Only a certificate needs a
// timestamp, which an entry of Rekor 2 lacks.
func (p *policy) logVerifier() (*verify.Verifier, error) {
	timestamps := verify.WithObserverTimestamps(1)
	if p.key != nil {
		timestamps = verify.WithNoObserverTimestamps()
	}
	return verify.NewVerifier(p.trusted, append(p.verifierOptions(), verify.WithTransparencyLog(1), timestamps)...)
}

// parse returns the bundle of a layer and the verifier for it.
func (p *policy) parse(layer v1.Descriptor, blob []byte) (*bundle.Bundle, *verify.Verifier, error) {
	b, legacy, err := toBundle(layer, blob, p.hash)
	if err != nil {
		return nil, nil, err
	}
	if legacy != nil {
		verifier, err := p.legacyVerifier(legacy, b, blob)
		return b, verifier, err
	}
	verifier, err := p.logVerifier()
	return b, verifier, err
}

// check verifies one layer of a signature manifest. The registry controls the media type, so each
// format must enforce the whole policy.
func (p *policy) check(layer v1.Descriptor, blob []byte) error {
	b, verifier, err := p.parse(layer, blob)
	switch {
	case err != nil:
		return err
	case b.GetDsseEnvelope() != nil:
		return p.checkStatement(verifier, b)
	case !slices.Contains(p.predicates, signaturePredicate):
		return errors.New("found a signature instead of an attestation")
	}
	if _, err := verifier.Verify(b, verify.NewPolicy(verify.WithArtifact(bytes.NewReader(blob)), p.signer...)); err != nil {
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

func (p *policy) checkStatement(verifier *verify.Verifier, b *bundle.Bundle) error {
	algorithm, encoded, _ := strings.Cut(p.digest, ":")
	digest, err := hex.DecodeString(encoded)
	if err != nil {
		return err
	}
	result, err := verifier.Verify(b, verify.NewPolicy(verify.WithArtifactDigest(algorithm, digest), p.signer...))
	if err != nil {
		return fmt.Errorf("the signed statement is not from this authority or not for this image: %w", err)
	}
	if predicate := result.Statement.GetPredicateType(); !slices.Contains(p.predicates, predicate) {
		return fmt.Errorf("the predicate type is %q, not one of %q", predicate, p.predicates)
	}
	return nil
}
