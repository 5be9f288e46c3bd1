// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package cosign

import (
	"crypto"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	bundlepb "github.com/sigstore/protobuf-specs/gen/pb-go/bundle/v1"
	commonpb "github.com/sigstore/protobuf-specs/gen/pb-go/common/v1"
	dssepb "github.com/sigstore/protobuf-specs/gen/pb-go/dsse"
	rekorpb "github.com/sigstore/protobuf-specs/gen/pb-go/rekor/v1"
	"github.com/sigstore/sigstore-go/pkg/bundle"
	"google.golang.org/protobuf/encoding/protojson"
)

// Cosign 2 stores the signed data as a layer, and everything else in the layer's annotations.
const (
	annotationSignature   = "dev.cosignproject.cosign/signature"
	annotationCertificate = "dev.sigstore.cosign/certificate"
	annotationLogEntry    = "dev.sigstore.cosign/bundle"
	envelopeMediaType     = "application/vnd.dsse.envelope.v1+json"
)

var hashAlgorithms = map[crypto.Hash]commonpb.HashAlgorithm{
	crypto.SHA256: commonpb.HashAlgorithm_SHA2_256,
	crypto.SHA384: commonpb.HashAlgorithm_SHA2_384,
	crypto.SHA512: commonpb.HashAlgorithm_SHA2_512,
}

// toBundle converts a layer to a Sigstore bundle. It verifies nothing. A legacy log entry is returned
// separately, because a bundle cannot hold it.
func toBundle(layer v1.Descriptor, blob []byte, hash crypto.Hash) (b *bundle.Bundle, legacy *rekorpb.TransparencyLogEntry, err error) {
	if isBundle(layer) {
		b = &bundle.Bundle{}
		return b, nil, b.UnmarshalJSON(blob)
	}
	material, err := verificationMaterial(layer.Annotations)
	if err != nil {
		return nil, nil, err
	}
	if isLegacy(material.TlogEntries[0]) {
		legacy = material.TlogEntries[0]
		material.TlogEntries = nil
	}
	b, err = newBundle(layer, blob, hash, material)
	return b, legacy, err
}

func newBundle(layer v1.Descriptor, blob []byte, hash crypto.Hash, material *bundlepb.VerificationMaterial) (*bundle.Bundle, error) {
	// Version 0.1 accepts the log's signed promise of inclusion, which is all that Cosign 2 stores.
	b := &bundlepb.Bundle{MediaType: bundleMediaTypePrefix + "+json;version=0.1", VerificationMaterial: material}
	if layer.MediaType == envelopeMediaType {
		envelope := &dssepb.Envelope{}
		if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(blob, envelope); err != nil {
			return nil, fmt.Errorf("cannot parse the attestation: %w", err)
		}
		b.Content = &bundlepb.Bundle_DsseEnvelope{DsseEnvelope: envelope}
		return bundle.NewBundle(b)
	}
	signature, err := base64.StdEncoding.DecodeString(layer.Annotations[annotationSignature])
	if err != nil {
		return nil, fmt.Errorf("cannot decode the signature: %w", err)
	}
	digest := hash.New()
	digest.Write(blob)
	b.Content = &bundlepb.Bundle_MessageSignature{MessageSignature: &commonpb.MessageSignature{
		MessageDigest: &commonpb.HashOutput{Algorithm: hashAlgorithms[hash], Digest: digest.Sum(nil)},
		Signature:     signature,
	}}
	return bundle.NewBundle(b)
}

func verificationMaterial(annotations map[string]string) (*bundlepb.VerificationMaterial, error) {
	if annotations[annotationLogEntry] == "" {
		return nil, errors.New("the signature has no transparency log entry; sign without --tlog-upload=false")
	}
	entry, err := parseLogEntry(annotations[annotationLogEntry])
	if err != nil {
		return nil, fmt.Errorf("cannot parse the transparency log entry: %w", err)
	}
	material := &bundlepb.VerificationMaterial{
		TlogEntries: []*rekorpb.TransparencyLogEntry{entry},
		Content:     &bundlepb.VerificationMaterial_PublicKey{PublicKey: &commonpb.PublicKeyIdentifier{}},
	}
	if block, _ := pem.Decode([]byte(annotations[annotationCertificate])); block != nil {
		material.Content = &bundlepb.VerificationMaterial_Certificate{Certificate: &commonpb.X509Certificate{RawBytes: block.Bytes}}
	}
	return material, nil
}

func parseLogEntry(annotation string) (*rekorpb.TransparencyLogEntry, error) {
	var entry struct {
		SignedEntryTimestamp []byte
		Payload              struct {
			Body                     []byte
			IntegratedTime, LogIndex int64
			LogID                    string
		}
	}
	if err := json.Unmarshal([]byte(annotation), &entry); err != nil {
		return nil, err
	}
	var body struct{ APIVersion, Kind string }
	if err := json.Unmarshal(entry.Payload.Body, &body); err != nil {
		return nil, err
	}
	logID, err := hex.DecodeString(entry.Payload.LogID)
	if err != nil {
		return nil, err
	}
	return &rekorpb.TransparencyLogEntry{
		LogIndex:          entry.Payload.LogIndex,
		LogId:             &commonpb.LogId{KeyId: logID},
		KindVersion:       &rekorpb.KindVersion{Kind: body.Kind, Version: body.APIVersion},
		IntegratedTime:    entry.Payload.IntegratedTime,
		InclusionPromise:  &rekorpb.InclusionPromise{SignedEntryTimestamp: entry.SignedEntryTimestamp},
		CanonicalizedBody: entry.Payload.Body,
	}, nil
}
