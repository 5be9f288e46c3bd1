// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package format1

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
	"github.com/crosswatch-io/crosswatch/test/framework/storedtest"
)

// Values from the recording.
const (
	holdID         = "lqjxpmv24u"
	heldArchive    = "held-35afc71f0ca3" // is set to orphan
	heldCache      = "held-f1b3b13e3e92"
	heldDatabase   = "held-5521fd6554b1"
	heldPassword   = "held-ff8c1c10e7c9"
	targetRevision = "fleet-1351039"
)

var (
	heldArchiveSecrets = []string{"held-archive-connection", "held-archive-password"}
	compositeKinds     = []string{"App", "ClusterApp", "XTeam"}
)

type upgrade struct{ storedtest.Upgrade }

func TestOperatorKeepsWhatFormat1Stored(t *testing.T) {
	env := storedtest.New(t, recording)
	acceptRelease := env.Provider.Reject("size", "large") // This halted the rollout.
	u := upgrade{env.Load()}
	u.StartShippedOperator()

	t.Log("The upgrade changes only the records of places, and adds whether the protected resources orphan.")
	u.waitPackages()
	u.WaitReconciled(u.Stored.OfKind(compositeKinds...))
	u.ExpectObjects(u.Stored)
	u.ExpectNoAdditions()
	u.ExpectBuckets()
	u.ExpectStatuses(u.Stored, keptFields, "network")
	u.expectPlaces()
	u.expectProtection()
	if t.Failed() {
		return
	}

	t.Log("The rollout and the hold can be finished.")
	u.pruneHold()
	acceptRelease()
	u.finishRollout()
	u.waitPruned()

	t.Log("All else is still unchanged.")
	u.Settle()
	u.ExpectObjects(u.Stored.Without(isChangedByFinishing))
	u.ExpectIntact(u.Stored.Without(isPruned))
	u.ExpectNoAdditions()
	u.ExpectBuckets(heldCache, heldDatabase)
}

func (u upgrade) waitPackages() {
	for _, kind := range []*pkgv1.PackageKind{pkgv1.Providers, pkgv1.Configurations} {
		for _, stored := range u.Stored.OfKind(kind.Name) {
			u.waitPackage(kind, stored.GetName())
		}
	}
}

// waitPackage waits for a new pull, because the stored conditions already report success. It relies on the
// registry's address, which differs from that in the recording.
func (u upgrade) waitPackage(kind *pkgv1.PackageKind, name string) {
	p := kind.NewPackage()
	p.SetName(name)
	u.Eventually("a pull of "+name, func() (bool, string) {
		revision := pkgtest.CurrentRevision(u.Env.Env, p)
		image := fmt.Sprint(u.Field(revision, "status", "resolvedImage"))
		return strings.HasPrefix(image, u.Registry.Host+"/"), image
	})
	pkgtest.WaitEstablished(u.Env.Env, p)
	pkgtest.WaitHealthy(u.Env.Env, p)
}

// expectProtection checks that admission still denies the deletions that would lose data.
func (u upgrade) expectProtection() {
	u.ExpectDeletionDenied(u.Stored.Named("App", "shop"))
	u.ExpectDeletionDenied(u.Stored.Named("Team", "payments"))
	u.ExpectDeletionDenied(u.Stored.Named("Bucket", heldDatabase))
	u.Eventually("the Usage to protect its ConfigMap", func() (bool, string) {
		err := u.Client.Delete(u.T.Context(), u.Stored.Named("ConfigMap", "shop-settings"), client.DryRunAll)
		message := fmt.Sprint(err)
		return strings.Contains(message, u.Stored.OfKind("Usage")[0].GetName()), message
	})
}

func (u upgrade) finishRollout() {
	u.Provider.Poll()
	u.WaitCondition(u.Stored.Named("App", "fleet-1"), commonv1.TypeHealthy, "True", "ResourcesHealthy")
	rollout := &rollouttest.Env{Env: u.Env.Env, Policy: u.Stored.Named(v1alpha1.KindRolloutPolicy, "fleet")}
	rollout.Resume()
	if status := rollout.Wait(v1alpha1.ReasonRolloutComplete); status.StableRevision != targetRevision {
		u.T.Errorf("the stable revision is %s, want %s", status.StableRevision, targetRevision)
	}
	for _, bucket := range u.Stored.OfKind("Bucket") {
		if isInFleet(bucket) {
			u.Eventually("the release to reach "+bucket.GetName(), u.HasField(bucket, "large", "status", "atProvider", "size"))
		}
	}
}

func (u upgrade) pruneHold() {
	holdtest.Fixture{Env: u.Env.Env}.Prune(u.Stored.Named("App", "held"), holdID)
}

func (u upgrade) waitPruned() {
	for _, o := range u.Stored {
		if isPruned(o) {
			u.Eventually(o.GetName()+" to be pruned", u.Gone(o))
		}
	}
	holdtest.Fixture{Env: u.Env.Env}.WaitHeld(u.Stored.Named("App", "held"))

	// The bucket of the orphaned resource stays, so its passwords must outlive their former owner.
	for _, name := range heldArchiveSecrets {
		stored := u.Stored.Named("Secret", name)
		live := u.Get(stored)
		u.ExpectEqual(stored, "content", storedtest.ContentOf(stored), storedtest.ContentOf(live))
		if owners := live.GetOwnerReferences(); len(owners) > 0 {
			u.T.Errorf("Secret %s is still owned by %v", name, owners)
		}
	}
}

func isInFleet(o *unstructured.Unstructured) bool {
	return strings.HasPrefix(o.GetLabels()[v1.LabelComposite], "fleet-")
}

func isPruned(o *unstructured.Unstructured) bool {
	return slices.Contains([]string{heldArchive, heldCache, heldDatabase, heldPassword}, o.GetName())
}

func isChangedByFinishing(o *unstructured.Unstructured) bool {
	isFinished := o.GetKind() == v1alpha1.KindRolloutPolicy || o.GetKind() == "App" && o.GetName() == "held"
	return isFinished || isInFleet(o) || isPruned(o) || slices.Contains(heldArchiveSecrets, o.GetName())
}
