// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/releasetest"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

func TestRolloutLosesNoProtectedDataToARenamedInput(t *testing.T) {
	t.Parallel()
	// rename ships a release that renames a key in both the EnvironmentConfig and the template.
	rename := func(env *releasetest.Env, bucket, text string) {
		config := env.CreateEnvironment("before: set")
		env.DefineTemplate("main", releasetest.VersionLine("a"), text)
		env.Start(bucket)
		env.Govern(rollouttest.CanaryThenApproval)
		target := env.Release(releasetest.VersionLine("b"), strings.ReplaceAll(text, `"before"`, `"after"`))
		env.MergePatch(config, `{"data": {"before": null, "after": "set"}}`)
		env.Settle()
		env.Resume() // Under load, the two edits can be more than the grace period apart.
		env.ExpectUpdated(1, v1alpha1.ReasonApprovalRequired)
		env.WaitDeletions("data AwaitsMove 1")
		// The new input makes each XR unhealthy for a moment, so either one can be the canary.
		behind := env.App("db-1")
		if xr.Of(env.Get(behind)).CompositionRevisionRef() == target {
			behind = env.App("db-0")
		}
		env.WaitHold(behind)
		withPlugin(env.Env.Env).run("prune app/"+behind.GetName()+" --dry-run", 0, "has yet to move to revision")
		env.ExpectKept()

		env.Abort(target)
		env.WaitDeletions("data AwaitsMove 2")
		env.ExpectKept()

		env.MergePatch(env.Policy, `{"spec": {"abort": null, "steps": null}}`)
		env.ExpectUpdated(2, v1alpha1.ReasonRolloutComplete)
		env.WaitDeletions()
		env.Data.ExpectData(env.Buckets...)
	}
	const id = `value: "{{environment "before"}}"`
	t.Run("direct", func(t *testing.T) {
		rename(releasetest.New(t, buckettest.BucketKind), "data", releasetest.LineIf(`environment "before"`, releasetest.DataLine))
	})
	t.Run("status", func(t *testing.T) {
		rename(releasetest.New(t, buckettest.BucketKind), "data", "status: {"+id+"}\n"+releasetest.LineIf(`xr "status.value"`, releasetest.DataLine))
	})
	t.Run("nested", func(t *testing.T) {
		env := releasetest.New(t, buckettest.BucketKind)
		rename(env, "nested-data", releasetest.NestedLine(env.DefineTemplate("inner", releasetest.LineIf(`xr "spec.value"`, releasetest.DataLine)), id))
	})
}
