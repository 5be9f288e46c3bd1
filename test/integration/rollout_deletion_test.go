// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

func TestRolloutLosesNoProtectedDataToARenamedInput(t *testing.T) {
	t.Parallel()
	// rename ships a release that renames a key in both the EnvironmentConfig and the template.
	rename := func(env *releaseEnv, bucket, text string) {
		config := env.createEnvironment("before: set")
		env.composition("main", versionLine("a"), text)
		env.start(bucket)
		env.Govern(canaryThenApproval)
		target := env.release(versionLine("b"), strings.ReplaceAll(text, `"before"`, `"after"`))
		env.MergePatch(config, `{"data": {"before": null, "after": "set"}}`)
		env.Settle()
		env.Resume() // Under load, the two edits can be more than the grace period apart.
		env.expectUpdated(1, v1alpha1.ReasonApprovalRequired)
		env.waitDeletions("data AwaitsMove 1")
		// The new input makes each XR unhealthy for a moment, so either one can be the canary.
		behind := env.app("db-1")
		if xr.Of(env.Get(behind)).CompositionRevisionRef() == target {
			behind = env.app("db-0")
		}
		env.WaitHold(behind)
		withPlugin(env.Env.Env).run("prune app/"+behind.GetName()+" --dry-run", 0, "has yet to move to revision")
		env.expectKept()

		env.Abort(target)
		env.waitDeletions("data AwaitsMove 2")
		env.expectKept()

		env.MergePatch(env.Policy, `{"spec": {"abort": null, "steps": null}}`)
		env.expectUpdated(2, v1alpha1.ReasonRolloutComplete)
		env.waitDeletions()
		env.data.expectData(env.buckets...)
	}
	const id = `value: "{{environment "before"}}"`
	t.Run("direct", func(t *testing.T) {
		rename(newReleaseEnv(t, buckettest.BucketKind), "data", lineIf(`environment "before"`, dataLine))
	})
	t.Run("status", func(t *testing.T) {
		rename(newReleaseEnv(t, buckettest.BucketKind), "data", "status: {"+id+"}\n"+lineIf(`xr "status.value"`, dataLine))
	})
	t.Run("nested", func(t *testing.T) {
		env := newReleaseEnv(t, buckettest.BucketKind)
		rename(env, "nested-data", nestedLine(env.composition("inner", lineIf(`xr "spec.value"`, dataLine)), id))
	})
}
