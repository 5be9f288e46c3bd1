// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"encoding/json"
	"strings"
	"testing"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/releasetest"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

func TestFallbackToTheDefaultProviderConfigHaltsARolloutInItsPreview(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.BucketKind)
		env.Data.Provider.AddAlias("production")
		env.DefineTemplate("main", `data: {{mr "data" "providerConfigRef: {kind: ClusterProviderConfig, name: production}"}}`)
		env.Start("data")
		env.Govern(rollouttest.CanaryThenApproval)

		env.Release(releasetest.DataLine)
		env.ExpectUpdated(0, v1alpha1.ReasonTooManyFailures, `from "production" to "default"`)
		env.ExpectUpdated(0, v1alpha1.ReasonTooManyFailures, `"Rename a ProviderConfig"`)
	})
}

func TestFallbackToTheDefaultProviderConfigStopsTheXRAndTellsItsClaim(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.XTeamKind, "0s")
		db := func(spec string) map[string]any {
			return env.Provider.Manifest(buckettest.ClusterBucketKind, "", "db", env.ParseYAML("%s", spec))
		}
		working := map[string]any{"db": db("providerConfigRef: {name: production}"), "role": env.Cache("role")}
		claim := env.Start(working, "role")

		env.Desire(claim, map[string]any{"db": db("{}"), "new": env.Cache("new")})
		message := env.WaitCondition(claim, "Synced", "False", commonv1.ReasonCompositeFailed)
		if !strings.Contains(message, `the ProviderConfig of the protected resource "db"`) || strings.Contains(message, "production") {
			t.Errorf("got the message %q, want the cause without the address", message)
		}
		env.WaitCondition(claim, "Stalled", "True", commonv1.ReasonFatalResult)
		env.ExpectData("role")
		deletions := xr.New(env.Get(claim), true).Records().Deletions
		if all := env.Provider.List(); len(all) != 2 || env.Provider.Exists("db") || len(deletions) > 0 {
			t.Fatalf("got the resources %v and the deletions %v, want no change", all, deletions)
		}

		env.Desire(claim, working)
		env.WaitHealthy(claim)
	})
}

func TestOmittedProviderConfigCountsAsTheDefaultOfItsCRD(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		local := env.ManagedWith("local", "providerConfigRef: {kind: ProviderConfig, name: default}")
		global := env.ManagedWith("global", "providerConfigRef: {kind: ClusterProviderConfig, name: default}")
		x := env.Start(map[string]any{"local": local, "global": global}, "local", "global")

		global = env.ManagedWith("global", "forProvider: {size: large}")
		for _, spec := range []string{"{}", "providerConfigRef: {name: default}"} {
			env.Desire(x, map[string]any{"local": env.ManagedWith("local", spec), "global": global})
			env.WaitSyncError(x, `from "ProviderConfig" to "ClusterProviderConfig"`, `"Rename a ProviderConfig"`)
			env.Desire(x, map[string]any{"local": local, "global": global})
			env.WaitSynced(x)
		}
		env.ExpectField(env.Managed("global"), "large", "spec", "forProvider", "size")
	})
}

func TestAddressThatAProviderWroteStaysAndBlocksNoEdit(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		x := env.Start(map[string]any{"db": env.Database("orders")}, "orders")
		db := env.Managed("db")
		env.Eventually("the late initialization", env.HasField(db, buckettest.DefaultRegion, "spec", "forProvider", "region"))
		env.MergePatch(db, `{"metadata":{"annotations":{%q:"id-7"}}}`, v1.AnnotationExternalName)

		for size, region := range map[string]string{"large": "", "huge": `, region: ""`} {
			env.Desire(x, map[string]any{"db": env.ManagedWith("orders", "forProvider: {size: "+size+region+"}")})
			env.Eventually("the edit", env.HasField(db, size, "spec", "forProvider", "size"))
			env.ExpectExternalName(x, db, "id-7")
			env.WaitSynced(x)
			for _, e := range xr.ManagedFields(env.Get(db)) {
				if e.Applied && (e.Owns("metadata", "annotations", v1.AnnotationExternalName) || e.Owns("spec", "forProvider", "region")) {
					t.Errorf("%s owns a field that the provider wrote: %v", e.Manager, e.Fields)
				}
			}
		}
		env.Eventually("the warning", func() (bool, string) {
			events := strings.Join(env.EventsFor(x), "\n")
			return strings.Contains(events, `keeps the external name "id-7"`), events
		})
	})
}

func TestExternalNameThatWasOmittedStillBelongsToThePipeline(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		x := env.Start(map[string]any{"db": env.Database("db")}, "db")
		env.Desire(x, map[string]any{"db": env.Database("")})
		env.ExpectExternalName(x, env.Managed("db"), "db")
		env.Desire(x, map[string]any{"db": env.Database("other")})
		env.WaitSyncError(x, `from "db" to "other"`)
	})
}

func TestNewNameForADefaultedExternalNameMovesNoLogin(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		resources := func(db, owner string) map[string]any {
			return map[string]any{
				"db":    env.Provider.Manifest(buckettest.BucketKind, "db", db, nil),
				"owner": env.Login(buckettest.LoginKind, owner),
			}
		}
		x := env.StartWithLogins(resources("", "owner"), "owner")

		env.Desire(x, resources("prod-db", "prod-owner"))
		env.WaitSyncError(x, `from "db" to "prod-db"`)
		env.ExpectExternalName(x, env.Managed("owner"), "owner")
		env.ExpectAccess("owner")

		env.Desire(x, resources("", "owner"))
		env.WaitHealthy(x)
		env.ExpectAccess("owner")
	})
}

func TestNewNameForADefaultedExternalNameHaltsARolloutInItsPreview(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.BucketKind)
		const name = `{{xr "metadata.name"}}-data`
		manifest, err := json.Marshal(env.Data.Provider.Manifest(buckettest.BucketKind, "NAME", "", nil))
		env.Must(err)
		env.DefineTemplate("main", "data: "+strings.Replace(string(manifest), "NAME", name, 1))
		env.Start("data")
		env.Govern(rollouttest.CanaryThenApproval)

		env.Release(`data: {{mr "other" ""}}`)
		env.ExpectUpdated(0, v1alpha1.ReasonTooManyFailures, "cannot change the external name")
		env.ExpectKept()
	})
}

func TestMissingProviderConfigOfANewResourceCanBeCorrected(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		desired := func(name, config, region string) map[string]any {
			spec := "{providerConfigRef: {kind: ClusterProviderConfig, name: " + config + "}, forProvider: {region: " + region + "}}"
			return map[string]any{"db": env.ManagedWith(name, spec)}
		}
		x := env.Composite("root", desired("db", buckettest.MissingConfig, "north"))
		env.Create(x)
		db := env.Managed("db")
		env.Provider.Poll()
		env.ExpectField(db, nil, "status")
		env.ExpectField(db, nil, "metadata", "finalizers")

		env.Desire(x, desired("db", "default", "south"))
		env.WaitSyncError(x, `cannot change the region`)
		env.Desire(x, desired("other", "default", "north"))
		env.WaitSyncError(x, `cannot change the external name`)
		env.ExpectField(db, buckettest.MissingConfig, "spec", "providerConfigRef", "name")

		env.Desire(x, desired("", "default", "north"))
		env.Provider.Write("db", "rows of db")
		env.WaitHealthy(x)
		env.ExpectIntact(db)
		env.ExpectExternalName(x, db, "db")

		env.Desire(x, desired("db", buckettest.MissingConfig, "north"))
		env.WaitSyncError(x, `cannot change the ProviderConfig`)
		env.ExpectData("db")
	})
}
