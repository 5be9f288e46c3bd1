// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"fmt"
	"testing"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

func TestNamedSecrets(t *testing.T) {
	t.Parallel()
	const spec = `, spec: {
  forProvider: {
    passwordSecretRef: {namespace: b, name: password}, keyRef: {namespace: b, name: key}, localSecretRef: {name: local},
    users: [{auth: [{secretRef: {namespace: b, name: nested}, passwordsSecretRef: [{namespace: c, name: listed}, text]}]}],
    tokenSecretRefs: [{namespace: b, name: plural}, {namespace: b, name: "a; b"}, {namespace: b}, {namespace: b, name: 1}]},
  initProvider: {passwordSecretRef: {namespace: b, name: password}, initialSecretRef: {namespace: b, name: initial}},
  writeConnectionSecretToRef: {namespace: b, name: connection}}`
	for metadata, want := range map[string]string{
		"{}":             "[b/password b/plural c/listed b/nested b/initial b/connection]",
		"{namespace: a}": "[a/local a/password a/plural a/text a/listed a/nested a/initial a/connection]",
	} {
		if got := fmt.Sprint(NamedSecrets(object(t, bucket+", metadata: "+metadata+spec))); got != want {
			t.Errorf("metadata %s: got %s, want %s", metadata, got, want)
		}
	}
}

func TestOwnsSecret(t *testing.T) {
	t.Parallel()
	mr := object(t, bucket+", metadata: {uid: mr}")
	for owners, want := range map[string]bool{
		"{uid: mr}": true, "{uid: mr, controller: true}": true, "{uid: other}, {uid: mr}": true,
		"": false, "{uid: other}": false, "{uid: mr}, {uid: other, controller: true}": false,
	} {
		if got := OwnsSecret(mr, object(t, "metadata: {ownerReferences: ["+owners+"]}")); got != want {
			t.Errorf("owners [%s]: got %t, want %t", owners, got, want)
		}
	}
}

func TestReferenceMayName(t *testing.T) {
	t.Parallel()
	key := xr.ObjectID{Kind: "Key", Namespace: "a", Name: "old"}
	for spec, want := range map[string]bool{
		"forProvider: {keyRef: {name: old}}":                       true,
		"forProvider: {rule: [{keyRefs: [{name: old}]}]}":          true,
		"forProvider: {}, initProvider: {keyRef: {name: old}}":     true,
		"forProvider: {keyRef: {name: new}}":                       false,
		"forProvider: {keyRef: {namespace: b, name: old}}":         false,
		"forProvider: {key: {name: old}}":                          false,
		"forProvider: {passwordSecretRef: {name: old}}":            false,
		"forProvider: {}, providerConfigRef: {name: old}":          false,
		"forProvider: {}, writeConnectionSecretToRef: {name: old}": false,
	} {
		mr, got := object(t, bucket+", metadata: {namespace: a}, spec: {"+spec+"}"), false
		for _, ref := range References(mr) {
			got = got || ref.MayName(mr, key)
		}
		if got != want {
			t.Errorf("%s: got %t, want %t", spec, got, want)
		}
	}
}
