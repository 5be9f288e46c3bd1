// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package operator

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/autoready"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/templates"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

// TestExamplePlatform follows examples/platform/README.md.
func TestExamplePlatform(t *testing.T) {
	f := newUsageEnv(t)
	f.installPlatform()
	_, err := f.Cluster.Plane.Kubectl(t.Context(), "apply", "--namespace", f.Namespace, "-f", framework.Path("examples/platform/claim.yaml"))
	f.Must(err)
	claim := f.Object(schema.FromAPIVersionAndKind("platform.example.org/v1", "Shop"), "books")
	f.WaitAvailable(claim)

	composed := func(apiVersion, kind, suffix string) *unstructured.Unstructured {
		obj := f.Object(schema.FromAPIVersionAndKind(apiVersion, kind), fmt.Sprint(f.Field(claim, "spec", "resourceRef", "name"))+suffix)
		obj.SetNamespace("")
		return obj
	}
	database, usage := composed("platform.example.org/v1", "XDatabase", "-database"), composed("protection.crossplane.io/v1beta1", "ClusterUsage", "")
	frontend := composed("platform.example.org/v1", "XFrontend", "-frontend")
	f.WaitAvailable(usage, database, frontend)
	data, site := f.Object(usagetest.ConfigMapKind, "books-database"), f.Object(usagetest.ConfigMapKind, "books-frontend")
	f.Eventually("the claim's size to reach the database", f.HasField(data, "large", "data", "size"))
	f.AssertConflict(f.Client.Delete(t.Context(), database, client.DryRunAll), "XFrontend")

	f.Patch(site, usagetest.Hold)
	f.Must(f.Client.Delete(t.Context(), claim))
	f.WaitTerminating(site)
	f.WaitAttempt(database, "Foreground")
	f.WaitCondition(usage, "Ready", "False", "Deleting")
	f.AssertIntact(database, data)
	f.Patch(site, usagetest.Release)
	f.WaitDeleted(site, frontend, usage, data, database, claim)
}

// installPlatform installs the example with stand-in functions until the test ends.
func (f *usageEnv) installPlatform() {
	f.T.Helper()
	f.ServeFunction("function-go-templating", templates.Handle)
	f.ServeFunction("function-auto-ready", autoready.Handle)
	plane, dir := f.Cluster.Plane, framework.Path("examples/platform")
	f.Must(plane.ApplyKustomize(f.T.Context(), dir))
	f.T.Cleanup(func() {
		_, err := plane.Kubectl(framework.CleanupContext(f.T), "delete", "--timeout=2m", "-k", dir)
		f.Must(err)
	})
	xrd := func(kind string) client.Object {
		return installation.Definition("platform.example.org", kind, v1.ScopeLegacyCluster, "")
	}
	for _, kind := range []string{"XDatabase", "XFrontend", "XShop"} {
		f.WaitCondition(xrd(kind), "Established", "True", "WatchingCompositeResource")
	}
	f.WaitCondition(xrd("XShop"), "Offered", "True", "WatchingCompositeResourceClaim")
	// Foreground deletion requires that the garbage collector knows the kinds.
	f.Must(plane.RestartControllerManager(f.T.Context()))
}
