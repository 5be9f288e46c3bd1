// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// A fleetOperation ends when the rollout is complete, or waits for an administrator.
type fleetOperation struct {
	name string
	run  func(*fleet)
}

// releases start a rollout, and interventions act on an unfinished one. Consecutive seeds start with
// consecutive entries of both lists, so neither may have more entries than the default number of seeds.
var (
	releases = []fleetOperation{
		{"release that adds or drops a resource", (*fleet).toggleResource},
		{"release that renames a key of a required object", func(f *fleet) { f.renameInput(&f.target.Key) }},
		{"release with a typo in a status field", func(f *fleet) { f.releaseTypo("id") }},
		{"release that the provider rejects late", (*fleet).releaseRejectedLate},
		{"release that renames a field of the XRD", func(f *fleet) { f.renameInput(&f.target.Field) }},
		{"release with a typo in the consumer's input", func(f *fleet) { f.releaseTypo("endpoint") }},
		{"release that the provider rejects", (*fleet).releaseRejected},
		{"release that does not render", (*fleet).releaseFatal},
		{"release with a long trial", (*fleet).releaseSlowly},
		{"release that omits a provider config", (*fleet).releaseMisaddressed},
	}
	interventions = []fleetOperation{
		{"fix or approve the release", (*fleet).finish},
		{"abort", (*fleet).abort},
		{"delete the policy", (*fleet).deletePolicy},
		{"label-only release", (*fleet).relabel},
		{"revert the release", (*fleet).revert},
		{"teardown", (*fleet).tearDown},
	}
)

func (f *fleet) step() {
	choices := interventions
	if len(f.assigned) > 0 {
		choices, f.assigned = f.assigned[:1], f.assigned[1:]
	} else if f.target == f.stable {
		choices = releases
	}
	op := choices[f.random.IntN(len(choices))]
	f.T.Log("fleet:", op.name)
	f.Cluster.Notef("FLEET STEP: %s", op.name)
	op.run(f)
	f.verify()
	f.revokeOutsideTrials(false)
}

func (f *fleet) patchPolicy(spec string, args ...any) {
	f.MergePatch(f.policy.DeepCopy(), `{"spec":%s}`, fmt.Sprintf(spec, args...))
}

// prepare gives the target a new version, and chooses limits whose sum is below the size of the fleet.
func (f *fleet) prepare(maxFailed int, settlingTime string) {
	f.target.Version, f.broken = f.nextEdit(), sets.New[types.UID]()
	f.patchPolicy(`{"maxFailed":%d,"maxInFlight":%d,"settlingTime":%q}`, maxFailed, 1+f.random.IntN(len(members)-1-maxFailed), settlingTime)
	f.await("the policy's new limits", func() bool { return true })
}

func (f *fleet) editComposition(change func(*v1.Composition)) {
	before := f.policy.Status.TargetRevision
	framework.Update(f.Env, f.composition, change)
	f.await("the policy to see the revision", func() bool { return f.policy.Status.TargetRevision != before })
}

func (f *fleet) publish() {
	f.editComposition(func(c *v1.Composition) { c.Spec = f.newComposition("member").Spec })
}

func (f *fleet) dropsExtra() bool { return f.stable.Extra && !f.target.Extra }

// approveStep approves the Manual step if the rollout waits for it.
func (f *fleet) approveStep() {
	if f.reason() == watchv1alpha1.ReasonApprovalRequired {
		approval := f.policy.CurrentApproval()
		approval.Step = f.policy.Status.Step
		f.approve(approval)
	}
}

func (f *fleet) approve(approval watchv1alpha1.RolloutApproval) {
	approval.Rollout = f.policy.Status.ID
	framework.Update(f.Env, f.policy.DeepCopy(), func(p *watchv1alpha1.RolloutPolicy) { p.Spec.Approval = &approval })
}

// awaitHalt approves the Manual step, so that only the operator stops a bad release.
func (f *fleet) awaitHalt(reason string) {
	f.await("a halt with reason "+reason, func() bool {
		f.approveStep()
		return f.reason() == reason
	})
	f.park()
}

func (f *fleet) expectNoHalt() {
	if f.policy.Status.Phase == watchv1alpha1.RolloutHalted {
		f.T.Fatalf("a good release halted%s", f.describe())
	}
}

func (f *fleet) awaitManualStep() {
	f.await("the canaries to pass", func() bool {
		f.expectNoHalt()
		return f.reason() == watchv1alpha1.ReasonApprovalRequired
	})
	f.park()
}

func (f *fleet) toggleResource() {
	f.prepare(0, shortPeriod)
	f.target.Extra = !f.target.Extra
	if f.publish(); f.dropsExtra() {
		f.awaitHalt(watchv1alpha1.ReasonWouldDelete)
	} else {
		f.awaitManualStep()
	}
}

// renameInput leaves the waiting XRs with a revision that no longer desires the queue. It adds the new
// input before the revision and removes the old one after it, because a loaded machine cannot deliver
// them all within a short grace period.
func (f *fleet) renameInput(name *string) {
	f.prepare(0, shortPeriod)
	*name = "input" + f.target.Version
	f.provideInputs(f.stable, f.target)
	f.publish()
	f.provideInputs(f.target, f.target)
	f.awaitManualStep()
	f.await("the waiting XRs to keep their queues", func() bool {
		return slices.ContainsFunc(f.policy.Status.Deletions, func(d watchv1alpha1.RolloutDeletion) bool {
			return d.ResourceName == "queue" && d.State == watchv1alpha1.DeletionAwaitsMove && d.Started == f.policy.Status.Behind
		})
	})
}

// provideInputs makes the required object and the XRD suit only the two releases.
func (f *fleet) provideInputs(a, b release) {
	framework.Update(f.Env, f.ConfigMap("settings", nil, nil), func(c *corev1.ConfigMap) { c.Data = map[string]string{a.Key: "true", b.Key: "true"} })
	if f.stable.Field == f.target.Field {
		return
	}
	framework.Update(f.Env, f.xrd, func(d *v1.CompositeResourceDefinition) {
		// A field of a reverted release stays until the next edit of the XRD.
		erasable := fmt.Sprintf("spec.%s,spec.%s,%s", a.Field, b.Field, d.Annotations[v1.AnnotationAllowErasure])
		metav1.SetMetaDataAnnotation(&d.ObjectMeta, v1.AnnotationAllowErasure, strings.TrimSuffix(erasable, ","))
		d.Spec.Versions[0].Schema.OpenAPIV3Schema.Raw = []byte(schemaWith(a.Field, b.Field))
	})
	f.await("the XRD's defaults", func() bool {
		return stringAt(f.xrs[0].Object, "spec", a.Field) != "" && stringAt(f.xrs[0].Object, "spec", b.Field) != ""
	})
}

// releaseTypo causes an omission that no preview shows, because it takes a second reconcile. Meanwhile,
// the consumer's user makes unrelated edits, which must release nothing.
func (f *fleet) releaseTypo(field string) {
	f.prepare(0, shortPeriod)
	f.target.Typo = field
	f.publish()
	f.await("a halt during edits", func() bool {
		// Edits that outpace the consumer's reconciles would keep it from reporting.
		if x := f.Get(f.Object(f.kind, consumerName)); framework.FindCondition(x, commonv1.TypeSynced)["observedGeneration"] == x.GetGeneration() {
			f.MergePatch(x, `{"spec":{%q:%q}}`, f.target.Field, f.nextEdit())
		}
		f.approveStep()
		return f.policy.Status.Phase == watchv1alpha1.RolloutHalted
	})
	f.awaitHalt(watchv1alpha1.ReasonWouldDelete)
}

func (f *fleet) releaseFatal() {
	f.prepare(0, shortPeriod)
	f.target.Fatal = true
	f.publish()
	f.awaitHalt(watchv1alpha1.ReasonTooManyFailures)
}

func (f *fleet) releaseMisaddressed() {
	f.prepare(0, shortPeriod)
	f.target.Misaddressed = true
	f.publish()
	f.awaitHalt(watchv1alpha1.ReasonTooManyFailures)
	f.await("all XRs to be healthy on the stable release", func() bool { return f.allRun(f.stable) })
}

// releaseSlowly revokes logins while a good release is progressing and paused. Only the revocation from
// an XR on trial halts it.
func (f *fleet) releaseSlowly() {
	f.prepare(0, longGrace)
	f.publish()
	f.await("the trials to start", func() bool {
		return len(f.policy.Status.Moves) == min(f.policy.Spec.Steps[0].Count, f.policy.Spec.MaxInFlight)
	})
	f.park()
	f.revokeOutsideTrials(false)

	f.patchPolicy(`{"paused":true}`)
	f.await("the pause", func() bool { return f.policy.Status.Phase == watchv1alpha1.RolloutPaused })
	f.park()
	f.revokeOutsideTrials(false)

	f.patchPolicy(`{"paused":false}`)
	f.await("the end of the pause", func() bool { return f.policy.Status.Phase == watchv1alpha1.RolloutProgressing })
	f.revoke(stateOnTrial, false, f.policy.Status.Moves[0].Name)
	f.awaitHalt(watchv1alpha1.ReasonWouldDelete)

	f.MergePatch(f.policy.DeepCopy(), `{"metadata":{"annotations":{%q:%q}},"spec":{"settlingTime":%q}}`,
		v1.AnnotationReconcileRequestedAt, f.nextEdit(), shortPeriod)
	f.awaitManualStep()
}

func (f *fleet) releaseRejected() {
	f.prepare(f.random.IntN(2), shortPeriod)
	f.accept = f.provider.Reject("tier", f.target.Version)
	f.publish()
	f.awaitHalt(watchv1alpha1.ReasonTooManyFailures)
}

// releaseRejectedLate shortens the settling time only after the first failures, so that they show within
// it under any load. Each retry then has Synced=True for longer than the settling time.
func (f *fleet) releaseRejectedLate() {
	f.prepare(0, longGrace)
	f.accept = f.provider.AccountOf(asyncAccount).RejectAfter("tier", f.target.Version, 3*time.Second)
	f.publish()
	f.await("the canaries to report the failure", func() bool {
		moves := f.policy.Status.Moves
		return len(moves) > 0 && !slices.ContainsFunc(moves, func(m watchv1alpha1.RolloutMove) bool { return !m.Suspect })
	})
	f.patchPolicy(`{"settlingTime":%q}`, shortPeriod)
	f.awaitHalt(watchv1alpha1.ReasonTooManyFailures)
}

func (f *fleet) abort() {
	f.patchPolicy(`{"abort":{"revision":%q}}`, f.policy.Status.TargetRevision)
	f.await("the XRs to return", func() bool { return f.policy.Status.Phase == watchv1alpha1.RolloutRolledBack && f.allRun(f.stable) })
	f.park()
}

func (f *fleet) revert() {
	f.provideInputs(f.stable, f.target)
	f.target, f.accept = f.stable, nil
	f.publish()
	f.complete()
}

func (f *fleet) relabel() {
	id, label := f.policy.Status.ID, f.nextEdit()
	f.editComposition(func(c *v1.Composition) { c.Labels = map[string]string{"helm.sh/chart": label} })
	if f.policy.Status.ID != id {
		f.T.Fatalf("a new label started another rollout%s", f.describe())
	}
}

// deletePolicy leaves the policy terminating, or replaces one that already is.
func (f *fleet) deletePolicy() {
	if f.policy.DeletionTimestamp != nil {
		f.createPolicy()
		return
	}
	f.Must(f.Client.Delete(f.T.Context(), f.policy))
}

// tearDown deletes a member that has no consumer, and creates it again.
func (f *fleet) tearDown() {
	if f.policy.DeletionTimestamp != nil { // It would end with the last XR that it holds back.
		f.createPolicy()
		f.verify()
	}
	name := members[1+f.random.IntN(len(members)-1)]
	f.ExpectDeletionDenied(f.Object(f.kind, name))
	f.Delete(f.Object(f.kind, name))
	for resource := range f.resources() {
		if !strings.HasPrefix(resource, name+"-") {
			continue
		}
		if f.data.Delete(resource); f.accountOf(resource).Exists(resource) {
			f.T.Fatalf("the teardown left %s behind", resource)
		}
	}
	f.createXR(name, "member")
	f.await("the new XR to compose", func() bool { return f.provider.Exists(name + "-index") })
	f.versions[name] = f.stable.Version
}

// finish supersedes a bad or aborted release with a good one, and completes the rollout.
func (f *fleet) finish() {
	if f.accept != nil || f.target.Typo != "" || f.target.Fatal || f.target.Misaddressed || f.policy.IsAborted() {
		f.recoverCanaries()
		f.prepare(0, shortPeriod)
		f.target.Typo = ""
		f.target.Fatal, f.target.Misaddressed = false, false
		f.publish()
	}
	if f.dropsExtra() {
		f.awaitHalt(watchv1alpha1.ReasonWouldDelete)
		for _, name := range members {
			f.data.Delete(name + "-extra")
		}
		f.approve(watchv1alpha1.RolloutApproval{Deletions: []string{"extra"}})
	}
	f.complete()
}

// recoverCanaries ends a rejection, which must not end its halt. On a loaded machine, a fix could take
// longer than the short settling time to repair a canary.
func (f *fleet) recoverCanaries() {
	if f.accept == nil {
		return
	}
	f.accept()
	f.provider.Poll()
	f.await("the canaries to recover", f.isHealthy)
	f.verify()
	f.accept = nil
}

// complete checks that a good release finishes with only the approval of its Manual step.
func (f *fleet) complete() {
	f.await("the good release to finish", func() bool {
		f.expectNoHalt()
		f.approveStep()
		if !f.hasConverged() {
			return false
		}
		if f.policy.UID == "" {
			f.createPolicy()
		}
		return f.policy.DeletionTimestamp == nil && f.policy.Status.Phase == watchv1alpha1.RolloutComplete
	})
	f.stable = f.target
	for name, desired := range f.resources() {
		if desired && !f.data.Has(name) {
			f.accountOf(name).Write(name, name)
			f.data.Insert(name)
		}
	}
	f.park()
}
