// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
)

type anyHost struct{}

func (anyHost) Get(string) (string, string, error) { return "user", "token", nil }

func TestLookalikeHostGetsNoCredentials(t *testing.T) {
	for host, want := range map[string]bool{
		"acme.azurecr.io":             true,
		"acme.azurecr.cn:443":         true,
		"gcr.io":                      true,
		"acme.azurecr.io.example.com": false,
		"acme.azurecr.dev":            false,
	} {
		registry, err := name.NewRegistry(host)
		if err != nil {
			t.Fatal(err)
		}
		auth, err := keychain{authn.NewKeychainFromHelper(anyHost{})}.Resolve(registry)
		if got := auth != authn.Anonymous; err != nil || got != want {
			t.Errorf("%s gets credentials: %t (%v), want %t", host, got, err, want)
		}
	}
}
