// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestParentFieldsDependOnTheKind(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		group, kind, field string
		isAddress          bool
	}{
		{"dbforpostgresql.azure.m.upbound.io", "FlexibleServer", "resourceGroupName", true},
		{"dbforpostgresql.azure.m.upbound.io", "FlexibleServer", "zone", false},
		{"dbforpostgresql.azure.upbound.io", "FlexibleServerDatabase", "serverId", true},
		{"keyvault.azure.m.upbound.io", "Key", "keyVaultId", true},
		{"compute.gcp.m.upbound.io", "Disk", "zone", true},
		{"sql.gcp.upbound.io", "Database", "instance", true},
		{"postgresql.sql.m.crossplane.io", "Schema", "database", true},
		{"s3.aws.upbound.io", "Object", "bucket", true},
		{"ec2.aws.m.upbound.io", "EIP", "instance", false},
		{"rds.aws.m.upbound.io", "Cluster", "databaseName", true},
		{"dbforpostgresql.azure.m.upbound.io", "FlexibleServer", "location", true},
		{"eventhub.azure.m.upbound.io", "EventHub", "namespaceId", true},
		{"storage.azure.m.upbound.io", "Blob", "storageContainerId", true},
	} {
		stored := object(t, fmt.Sprintf("apiVersion: %s/v1beta1, kind: %s, spec: {forProvider: {%s: first}}", tc.group, tc.kind, tc.field))
		for value, isOther := range map[string]bool{"second": true, "FIRST": false} {
			got := slices.ContainsFunc(PartsOf(stored), func(p *AddressPart) bool { return p.Name == tc.field && p.Changes(stored, value) })
			if got != (tc.isAddress && isOther) {
				t.Errorf("%s %s: setting %s to %q changes the address: %t", tc.group, tc.kind, tc.field, value, got)
			}
		}
	}
}

// A misspelled kind or field would silently have no effect.
func TestEachEntryOfTheProvidersFileHasAnEffect(t *testing.T) {
	t.Parallel()
	known := knownProviders()
	for group, kinds := range known.Kinds {
		for kind, entry := range kinds {
			isProtected := slices.Contains(builtinKinds()[strings.TrimSuffix(group, "core")], kind)
			if kind != anyKind && !isProtected && !entry.IgnoresExternalName {
				t.Errorf("the built-in list lacks %s of %s", kind, group)
			}
			for _, field := range slices.Concat(entry.Attributes, entry.Movable) {
				if !slices.Contains(known.Places, field) && !slices.Contains(known.Parents, field) {
					t.Errorf("%s of %s: %s is no place or parent of every kind", kind, group, field)
				}
			}
		}
	}
}
