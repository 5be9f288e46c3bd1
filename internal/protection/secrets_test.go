// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"fmt"
	"testing"
)

func TestSecretUses(t *testing.T) {
	t.Parallel()
	for spec, want := range map[string]string{
		"forProvider: {passwordSecretRef: {name: a, key: password}}":              "[shop/a]",
		"forProvider: {passwordSecretRef: {name: a, namespace: other, key: b}}":   "[other/a]",
		"forProvider: {values: {auth: {existingSecret: a}}}":                      "[shop/a]",
		"valuesFrom: [{kind: Secret, name: a}, {kind: ConfigMap, name: b}]":       "[shop/a]",
		"forProvider: {secretIdRef: {name: a}}, secretStoreRef: {name: b}":        "[]",
		"writeConnectionSecretToRef: {name: a}, providerConfigRef: {name: cloud}": "[shop/a]",
		"manifest: {metadata: {namespace: other}, spec: {secret: {name: a}}}":     "[other/a]",
		"forProvider: {values: {clientSecret: 'Not a name'}}":                     "[]",
	} {
		if got := fmt.Sprint(SecretUses(object(t, "metadata: {namespace: shop}, spec: {"+spec+"}"))); got != want {
			t.Errorf("%s names the Secrets %s, want %s", spec, got, want)
		}
	}
}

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
		"{namespace: a}": "[a/local a/password a/plural a/listed a/nested a/initial a/connection]",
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

func TestGeneratedSecret(t *testing.T) {
	t.Parallel()
	const external = "apiVersion: external-secrets.io/v1, kind: ExternalSecret, "
	for content, want := range map[string]string{
		"spec: {forProvider: {}, writeConnectionSecretToRef: {name: a}}": "shop/a",
		"spec: {writeConnectionSecretToRef: {name: a}}":                  "",
		external + "spec: {}":                                 "shop/db",
		external + "spec: {target: {name: a}}":                "shop/a",
		external + "spec: {target: {creationPolicy: Orphan}}": "",
	} {
		got, ok := GeneratedSecret(object(t, "metadata: {namespace: shop, name: db}, "+content))
		if ok != (want != "") || ok && got.String() != want {
			t.Errorf("%s generates the Secret %s (%t), want %q", content, got, ok, want)
		}
	}
}
