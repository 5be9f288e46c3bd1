// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package format1

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
	"github.com/crosswatch-io/crosswatch/test/framework/storedtest"
)

// TestRecord wrote the recording.
func TestRecord(t *testing.T) {
	storedtest.SkipIfRecorded(t, recording)
	r := recorder{storedtest.New(t, recording)}
	r.Record(func() {
		r.installPackages()
		r.createComposites()
		r.omitResources()
		r.declareMove()
		r.haltRollout()
	})
}

type recorder struct{ *storedtest.Env }

func (r recorder) installPackages() {
	for _, name := range []string{"provider-queue", "platform"} {
		content, err := os.ReadFile(storedtest.Input("package-" + name))
		r.Must(err)
		r.Publish("acme/"+name+":v1.0.0", registry.Package(string(content)))
	}
	r.Apply("platform")
	provider := &pkgv1.Provider{}
	provider.Name = "acme-provider-queue"
	pkgtest.WaitHealthy(r.Env.Env, provider)
	platform := &pkgv1.Configuration{}
	platform.Name = "platform"
	pkgtest.WaitHealthy(r.Env.Env, platform)
}

func (r recorder) createComposites() {
	r.Apply("composites")
	for _, name := range []string{"shop", "held", "moved", "fleet-0", "fleet-1", "fleet-2"} {
		r.WaitHealthy(r.Composite("App", name))
	}
	r.WaitHealthy(r.Composite("ClusterApp", "network"))
	r.WaitHealthy(r.Composite("Team", "payments"))
	r.Eventually("the claim's password", func() (bool, string) {
		data, _ := r.Field(r.PlainSecret("payments-connection", nil), "data").(map[string]any)
		return data["db-password"] != nil, "none"
	})
}

func (r recorder) omitResources() {
	shop := r.Composite("App", "shop")
	r.MergePatch(shop, `{"spec": {"omit": ["cache"]}}`)
	held := r.Composite("App", "held")
	r.MergePatch(held, `{"spec": {"omit": ["archive", "cache", "db", "password"]}}`)
	r.waitDeletions(shop, xr.DeletionDone)
	r.waitDeletions(held, xr.DeletionAwaitsPrune)
}

func (r recorder) declareMove() {
	r.Apply("move")
	moved := r.Composite("App", "moved")
	r.Eventually("the move", func() (bool, string) {
		isMoved := func(o *unstructured.Unstructured) bool {
			return o.GetAnnotations()["crossplane.io/composition-resource-name"] == "database"
		}
		return slices.ContainsFunc(r.Provider.List(), isMoved), fmt.Sprint(r.Field(moved, "status"))
	})
	r.WaitHealthy(moved)
}

// haltRollout leaves one XR that has passed its trial, one that has failed it, and one on the stable revision.
func (r recorder) haltRollout() {
	rollout := &rollouttest.Env{Env: r.Env.Env, Policy: rollouttest.Policy(r.Env.Env, "fleet", "fleet", "")}
	r.Apply("policy")
	rollout.Wait(v1alpha1.ReasonRolloutComplete)
	target := rollout.Retarget(func() { r.Apply("release") })
	rollout.Wait(v1alpha1.ReasonApprovalRequired)
	r.Provider.Reject("size", "large")
	rollout.Approve(target, 2)
	rollout.Wait(v1alpha1.ReasonTooManyFailures)
}

func (r recorder) waitDeletions(x *unstructured.Unstructured, state xr.DeletionState) {
	r.Eventually(fmt.Sprintf("the deletions of %s to be %s", x.GetName(), state), func() (bool, string) {
		deletions := xr.New(r.Get(x), false).Records().Deletions
		differs := slices.ContainsFunc(deletions, func(d xr.Deletion) bool { return d.State != state })
		return len(deletions) > 0 && !differs, fmt.Sprint(deletions)
	})
}
