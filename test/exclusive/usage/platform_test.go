// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package usage

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

// TestExamplePlatform follows examples/platform/README.md.
func TestExamplePlatform(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	_, err := f.Cluster.Plane.Kubectl(t.Context(), "apply", "--namespace", f.Namespace, "-f", framework.Path("examples/platform/claim.yaml"))
	f.Must(err)
	claim := f.Object(schema.FromAPIVersionAndKind("platform.example.org/v1", "Shop"), "books")
	f.waitAvailable(claim)

	composed := func(apiVersion, kind, suffix string) object {
		obj := f.Object(schema.FromAPIVersionAndKind(apiVersion, kind), fmt.Sprint(f.Field(claim, "spec", "resourceRef", "name"))+suffix)
		obj.SetNamespace("")
		return obj
	}
	database, usage := composed("platform.example.org/v1", "XDatabase", "-database"), composed("protection.crossplane.io/v1beta1", "ClusterUsage", "")
	frontend := composed("platform.example.org/v1", "XFrontend", "-frontend")
	f.waitAvailable(usage, database, frontend)
	data, site := f.Object(configMapKind, "books-database"), f.Object(configMapKind, "books-frontend")
	f.Eventually("the claim's size to reach the database", f.HasField(data, "large", "data", "size"))
	f.assertConflict(f.Client.Delete(t.Context(), database, client.DryRunAll), "XFrontend")
	f.assertDeletionWarnings()

	f.patch(site, hold)
	f.Must(f.Client.Delete(t.Context(), claim))
	f.waitTerminating(site)
	f.waitAttempt(database, "Foreground")
	f.WaitCondition(usage, "Ready", "False", "Deleting")
	f.assertIntact(database, data)
	f.patch(site, unhold)
	f.waitDeleted(site, frontend, usage, data, database, claim)
}

// assertDeletionWarnings expects that the example platform has exactly one claim.
func (f fixture) assertDeletionWarnings() {
	f.T.Helper()
	var warnings strings.Builder
	cfg := rest.CopyConfig(f.Cluster.Plane.AdminConfig())
	cfg.WarningHandler, cfg.WarningHandlerWithContext = rest.NewWarningWriter(&warnings, rest.WarningWriterOptions{}), nil
	c, err := client.New(cfg, client.Options{Mapper: f.Client.RESTMapper()})
	f.Must(err)
	unused := f.AddComposition(schema.FromAPIVersionAndKind("platform.example.org/v1", "Unused"), "unused", framework.Step("echo", nil))
	for _, tc := range []struct{ apiVersion, kind, name, want string }{
		{"apiextensions.crossplane.io/v2", "CompositeResourceDefinition", "xshops.platform.example.org", "in use by 1 XR, whose XRD will remain"},
		{"apiextensions.crossplane.io/v1", "Composition", "xdatabases.platform.example.org", "in use by 1 XR,"},
		{"pkg.crossplane.io/v1", "Function", "function-go-templating", "in use by 3 XRs,"},
		{"apiextensions.crossplane.io/v1", "Composition", unused, ""},
	} {
		// The webhook fails open, so a slow call has no warning.
		f.Eventually("the warning for "+tc.name, func() (bool, string) {
			warnings.Reset()
			f.Must(c.Delete(f.T.Context(), f.Object(schema.FromAPIVersionAndKind(tc.apiVersion, tc.kind), tc.name), client.DryRunAll))
			return strings.Contains(warnings.String(), tc.want) && (tc.want != "" || warnings.Len() == 0), warnings.String()
		})
	}
}
