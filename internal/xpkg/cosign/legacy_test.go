// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package cosign

import (
	"errors"
	"strings"
	"testing"

	imagev1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/xpkg"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

func TestEveryLogEntryTypeIsVerified(t *testing.T) {
	const spdx = "https://spdx.dev/Document"
	certified, foreignCA := sigstore.KeylessSigner(issuer, subject, true), registry.NewSigstore().KeylessSigner(issuer, subject, true)
	foreignLog, misattributed, withoutSCT := keySigner, keySigner, sigstore.KeylessSigner(issuer, subject, false)
	foreignCA.Log, foreignLog.Log, misattributed.PEM = sigstore, registry.NewSigstore(), sigstore.KeySigner().PEM
	for entryType, at := range map[registry.EntryType]registry.Location{
		registry.Rekord: registry.SignatureTag, registry.HashedRekord: registry.SignatureTag,
		registry.InToto1: registry.AttestationTag, registry.InToto2: registry.AttestationTag, registry.DSSE: registry.AttestationTag,
	} {
		key, keyless := byKey("key", ""), byIdentity(false, v1beta1.Identity{Issuer: issuer, Subject: subject})
		if at == registry.AttestationTag {
			key = byKey("key", "", spdx)
			keyless.Attestations = key.Attestations
		}
		sign := func(signer registry.Signer, image imagev1.Image) mutate.Addendum {
			if signer.EntryType = entryType; at == registry.AttestationTag {
				return signer.Attestation(image, spdx)
			}
			return signer.Signature(image)
		}
		borrowed, edited := sign(keySigner, image), sign(certified, image)
		borrowed.Annotations[annotationLogEntry] = sign(keySigner, otherImage).Annotations[annotationLogEntry]
		edited.Annotations[annotationLogEntry] = strings.Replace(edited.Annotations[annotationLogEntry], `"logIndex":0`, `"logIndex":1`, 1)
		for name, tc := range map[string]struct {
			authority authority
			signature mutate.Addendum
			valid     bool
		}{
			"key":                         {key, sign(keySigner, image), true},
			"keyless":                     {keyless, sign(certified, image), true},
			"another key":                 {key, sign(sigstore.KeySigner(), image), false},
			"another subject":             {keyless, sign(sigstore.KeylessSigner(issuer, "x@acme.test", true), image), false},
			"another image":               {key, sign(keySigner, otherImage), false},
			"key in place of certificate": {keyless, sign(keySigner, image), false},
			"certificate in place of key": {key, sign(certified, image), false},
			"untrusted CA":                {keyless, sign(foreignCA, image), false},
			"untrusted log":               {key, sign(foreignLog, image), false},
			"no SCT":                      {keyless, sign(withoutSCT, image), false},
			"entry of another signature":  {key, borrowed, false},
			"entry of another signer":     {key, sign(misattributed, image), false},
			"edited entry":                {keyless, edited, false},
		} {
			t.Run(string(entryType)+"/"+name, func(t *testing.T) {
				r := registry.NewPrivate(t)
				ref := r.MustPush(t, "acme/p:v1", image)
				r.Attach(t, "acme/p", image, at, tc.signature)
				c, _ := newClient(t, r, tc.authority)
				if _, err := c.Pull(t.Context(), xpkg.Request{Image: ref}); tc.valid && err != nil || !tc.valid && !errors.Is(err, xpkg.ErrVerification) {
					t.Errorf("got %v, want verified=%t", err, tc.valid)
				}
			})
		}
	}
}
