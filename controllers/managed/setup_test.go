// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package managed

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/kube/managedkind"
)

func TestCachedDefinitionIsSmall(t *testing.T) {
	mrd := &extv1alpha1.ManagedResourceDefinition{}
	err := json.Unmarshal(fmt.Appendf(nil, `{
		"metadata": {
			"name": "buckets.example.org",
			"annotations": {"kubectl.kubernetes.io/last-applied-configuration": %[1]q},
			"managedFields": [{"manager": %[1]q}]
		},
		"spec": {
			"state": "Active",
			"conversion": {"webhook": {"clientConfig": {"caBundle": %[1]q}}},
			"versions": [
				{"name": "v1", "served": true},
				{"name": "v2", "served": true, "storage": true, "schema": {"openAPIV3Schema": {"description": %[1]q}}}
			]
		}
	}`, strings.Repeat("x", 50<<10)), mrd)
	if err != nil {
		t.Fatal(err)
	}
	cached, err := StripDefinition(mrd)
	if err != nil {
		t.Fatal(err)
	}
	if encoded, err := json.Marshal(cached); err != nil || len(encoded) > 1024 {
		t.Errorf("the cached MRD has %d bytes (%v), want at most 1024", len(encoded), err)
	}
	if !mrd.IsActive() || managedkind.OfMRD(mrd).Version != "v2" {
		t.Errorf("the cached MRD lost its state or versions: %+v", mrd.Spec)
	}
}
