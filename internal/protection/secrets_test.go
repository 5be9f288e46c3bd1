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
