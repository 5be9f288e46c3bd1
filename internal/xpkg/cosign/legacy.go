// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package cosign

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"time"

	rekorpb "github.com/sigstore/protobuf-specs/gen/pb-go/rekor/v1"
	"github.com/sigstore/sigstore-go/pkg/bundle"
	"github.com/sigstore/sigstore-go/pkg/root"
	"github.com/sigstore/sigstore-go/pkg/verify"
	"github.com/sigstore/sigstore/pkg/cryptoutils"
)

// isLegacy reports whether the log entry has a type that sigstore-go does not verify: rekord, which
// early versions of Cosign used for signatures, or intoto 0.0.1, which it used for attestations.
func isLegacy(entry *rekorpb.TransparencyLogEntry) bool {
	kind := entry.GetKindVersion()
	legacyKind := kind.GetKind() == "rekord" || kind.GetKind() == "intoto"
	return legacyKind && kind.GetVersion() == "0.0.1"
}

// legacyBody holds the fields of both legacy types. Their schemas are published at
// https://github.com/sigstore/rekor/tree/main/pkg/types.
type legacyBody struct {
	Spec struct {
		// Data and Signature are the fields of rekord.
		Data      struct{ Hash loggedHash }
		Signature struct {
			Content   []byte
			PublicKey struct{ Content []byte }
		}
		// Content and PublicKey are the fields of intoto. The hash is that of the whole envelope.
		Content   struct{ Hash loggedHash }
		PublicKey []byte
	}
}

type loggedHash struct{ Algorithm, Value string }

// legacyVerifier checks that a trusted log recorded the entry for this layer, and returns a verifier
// for the rest of the policy.
func (p *policy) legacyVerifier(entry *rekorpb.TransparencyLogEntry, b *bundle.Bundle, blob []byte) (*verify.Verifier, error) {
	loggedAt := time.Unix(entry.GetIntegratedTime(), 0)
	if !isPromised(entry, p.trusted.RekorLogs(), loggedAt) {
		return nil, errors.New("the transparency log entry is not signed by a trusted log")
	}
	if err := p.checkLegacyBody(entry.GetCanonicalizedBody(), b, blob); err != nil {
		return nil, fmt.Errorf("the transparency log entry does not match: %w", err)
	}
	// The verifier needs a time source, whose value trustedAt replaces.
	return verify.NewVerifier(trustedAt{p.trusted, loggedAt}, append(p.verifierOptions(), verify.WithCurrentTime())...)
}

// isPromised verifies the log's signed entry timestamp.
func isPromised(entry *rekorpb.TransparencyLogEntry, logs map[string]*root.TransparencyLog, loggedAt time.Time) bool {
	id := hex.EncodeToString(entry.GetLogId().GetKeyId())
	log := logs[id]
	if log == nil || loggedAt.Before(log.ValidityPeriodStart) {
		return false
	}
	if !log.ValidityPeriodEnd.IsZero() && loggedAt.After(log.ValidityPeriodEnd) {
		return false
	}
	// The log signs canonical JSON (RFC 8785). For these values, that is a map's default encoding.
	signed, err := json.Marshal(map[string]any{
		"body": entry.GetCanonicalizedBody(), "integratedTime": entry.GetIntegratedTime(), "logID": id, "logIndex": entry.GetLogIndex(),
	})
	digest := sha256.Sum256(signed)
	key, ok := log.PublicKey.(*ecdsa.PublicKey)
	return err == nil && ok && ecdsa.VerifyASN1(key, digest[:], entry.GetInclusionPromise().GetSignedEntryTimestamp())
}

// checkLegacyBody checks that the entry records the layer's content, signature and signer.
func (p *policy) checkLegacyBody(encoded []byte, b *bundle.Bundle, blob []byte) error {
	var body legacyBody
	if err := json.Unmarshal(encoded, &body); err != nil {
		return err
	}
	hash := body.Spec.Content.Hash
	signer := body.Spec.PublicKey
	if message := b.GetMessageSignature(); message != nil {
		hash = body.Spec.Data.Hash
		signer = body.Spec.Signature.PublicKey.Content
		if !bytes.Equal(body.Spec.Signature.Content, message.GetSignature()) {
			return errors.New("it records another signature")
		}
	}
	if digest := sha256.Sum256(blob); hash != (loggedHash{"sha256", hex.EncodeToString(digest[:])}) {
		return errors.New("it records other content")
	}
	if !p.isSigner(signer, b) {
		return errors.New("it records another key or certificate")
	}
	return nil
}

// isSigner reports whether logged is the bundle's certificate, or else the authority's key, in PEM.
func (p *policy) isSigner(logged []byte, b *bundle.Bundle) bool {
	if certificate := b.GetVerificationMaterial().GetCertificate(); certificate != nil {
		block, _ := pem.Decode(logged)
		return block != nil && bytes.Equal(block.Bytes, certificate.GetRawBytes())
	}
	key, err := cryptoutils.UnmarshalPEMToPublicKey(logged)
	return err == nil && p.key != nil && cryptoutils.EqualKeys(key, p.key) == nil
}

// trustedAt verifies certificates at the time at which their signature was logged.
type trustedAt struct {
	root.TrustedMaterial
	time time.Time
}

func (t trustedAt) FulcioCertificateAuthorities() []root.CertificateAuthority {
	authorities := t.TrustedMaterial.FulcioCertificateAuthorities()
	pinned := make([]root.CertificateAuthority, len(authorities))
	for i, authority := range authorities {
		pinned[i] = authorityAt{authority, t.time}
	}
	return pinned
}

type authorityAt struct {
	authority root.CertificateAuthority
	time      time.Time
}

func (a authorityAt) Verify(certificate *x509.Certificate, _ time.Time) ([][]*x509.Certificate, error) {
	return a.authority.Verify(certificate, a.time)
}
