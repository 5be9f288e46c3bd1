// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// prepare makes the deletion of an undesired object have the effects that the verdict lists for it and the
// objects below it. It takes one step in each reconcile, and reports ready only if it finds nothing left to do but
// detach Secrets. The deletion therefore follows a read of every change, and an interrupted preparation continues
// where it stopped.
func (p *planner) prepare(o omission) (steps []model.Step, ready bool) {
	steps, ready = p.pauseOrResumeSharers(o)
	if !ready || !o.IsDue() || !o.NeedsConsent {
		return steps, ready
	}
	// First stop the nested XRs above each object to orphan, which would undo the writes below.
	aboveOrphan := o.above(func(r xr.HeldResource) bool { return r.Effect == xr.EffectOrphans })
	aboveData := o.above(func(r xr.HeldResource) bool { return r.Effect == xr.EffectDestroys && r.Reason == xr.HoldProtected })
	for _, n := range o.nodes {
		if !aboveOrphan[n] {
			continue
		}
		if writes, stopped, err := stopPipeline(n.Observation, aboveData[n]); !stopped {
			return append(steps, o.step("stop the pipeline of", n, err, writes...)), false
		}
	}
	for i, n := range o.nodes {
		if o.Resources[i].Effect == xr.EffectOrphans {
			write, err := orphan(n.Observation)
			steps = append(steps, o.step("orphan", n, err, write))
			ready = ready && write.Op == model.DetachSecret
		}
	}
	return steps, ready
}

func (o *omission) step(action string, n *model.Node, err error, writes ...model.Write) model.Step {
	return model.Step{
		Object: n.Observation, Writes: writes, Err: err,
		Failure: fmt.Sprintf("resource %q, which is no longer desired: cannot %s %s", o.top().Name, action, n.Ref),
	}
}

// above returns the ancestors of the nodes whose resource matches.
func (o *omission) above(matches func(xr.HeldResource) bool) map[*model.Node]bool {
	found := map[*model.Node]bool{}
	for i, n := range o.nodes {
		if n.Parent == nil || !matches(o.Resources[i]) {
			continue
		}
		for parent := n.Parent; parent != nil; parent = parent.Parent {
			found[parent] = true
		}
	}
	return found
}

// stopPipeline keeps a nested XR or claim from restoring the policies and owner references of its resources.
// The XR's own report of the pause proves that no reconcile of it is still in progress.
func stopPipeline(o *model.Observation, destroysData bool) (writes []model.Write, stopped bool, err error) {
	switch x := xr.Of(o.Object); {
	case x.IsDeleting():
		return nil, false, errors.New("it is being deleted: wait until it is gone")
	case !x.Paused():
		return []model.Write{update(o, protection.PausePatch(true))}, false, nil
	case xr.Of(o.Object).Condition(commonv1.TypeSynced).Reason != commonv1.ReasonReconcilePaused:
		return nil, false, nil
	case x.EffectiveDeletionPolicy() != v1.DeletionPipeline:
		return nil, true, nil
	case destroysData:
		return nil, false, errors.New("its teardown could destroy the resources to orphan, and may have to back up the others: run `kubectl crosswatch prune --orphan`, " +
			"or have an administrator set its status.crossplane.deletionPolicy to Background")
	}
	write := update(o, map[string]any{"status": map[string]any{"crossplane": map[string]any{"deletionPolicy": v1.DeletionBackground}}})
	write.Subresource = "status"
	return []model.Write{write}, false, nil
}

// orphan returns the next write that keeps the data of an object. A managed resource takes two:
// Orphan, and then DetachSecret, because its Secrets may have the only copy of a generated password.
// Any other object takes one Detach, after which it is absent from the next decision.
func orphan(o *model.Observation) (model.Write, error) {
	_, isManaged := protection.OrphanSpec(o.Object)
	switch orphans := protection.Orphans(o.Object); {
	case orphans && xr.Of(o.Object).Paused():
		return model.Write{Op: model.DetachSecret, Object: o}, nil
	case !orphans && !isManaged:
		return detach(o), nil
	}
	patch, err := protection.OrphanPatch(o.Object)
	return model.Write{Op: model.Orphan, Object: o, Patch: patch}, err
}

// waveDelay is how long each wave of a prune waits for the managed resources of the previous one. A provider
// cannot delete a grant without its database, but can delete the database's owner only afterwards.
const waveDelay = 10 * time.Second

// The waves of a prune. Every other deletion is in the first.
const (
	waveFirst = iota // Usages, and managed resources and XRs that destroy no protected data
	waveData         // managed resources and XRs that destroy protected data
	waveLast         // other objects, such as Secrets
)

// inWaves deletes the due objects. Those of a confirmed hold go in three waves: managed resources and
// XRs without protected data, those with it, and the other objects, which they may need.
func (p *planner) inWaves(deletions *model.Deletions, free, confirmed []*model.Observation) []model.Step {
	steps := p.deleteAll(slices.Concat(free, confirmed, deletions.Terminating()))
	for i := range steps {
		step := &steps[i]
		since := step.Object.Object.GetDeletionTimestamp()
		delayHasPassed := since != nil && p.Now.Sub(since.Time) >= waveDelay
		step.DelaysNextWave = step.Object.IsMarkedHeld() && protection.IsManaged(step.Object.Object) && !delayHasPassed
		step.InPrune = slices.Contains(confirmed, step.Object)
		if step.InPrune {
			step.Wave = waveOf(deletions.Hold, step.Object)
		}
	}
	slices.SortStableFunc(steps, func(a, b model.Step) int { return a.Wave - b.Wave })
	return steps
}

func waveOf(held *xr.Hold, o *model.Observation) int {
	isItsData := func(r xr.HeldResource) bool {
		return cmp.Or(r.Below, r.UID) == o.Object.GetUID() && r.Reason == xr.HoldProtected && r.Effect == xr.EffectDestroys
	}
	switch {
	case !held.Lists(o.Object.GetUID()), isUsage(o):
		return waveFirst
	case !needsCredentials(o.Object):
		return waveLast
	case slices.ContainsFunc(held.Resources, isItsData):
		return waveData
	}
	return waveFirst
}

// withoutCredentials removes the credentials from the confirmed objects, for as long as a held managed resource
// exists under the root XR. Nothing else waits that long, because it can block that deletion, as a load balancer
// does for its network, or the using object of a Usage.
func (p *planner) withoutCredentials(deletions *model.Deletions, confirmed []*model.Observation) []*model.Observation {
	isHeld := func(o *model.Observation) bool { return deletions.Hold.Lists(o.Object.GetUID()) }
	waits := slices.ContainsFunc(p.surroundings.Referenced, func(n *model.Node) bool { return isBeingPruned(n, deletions.Facts.Confirmed) })
	using := sets.New[string]()
	for _, o := range p.Delete {
		wasHeld := isHeld(o) || o.IsMarkedHeld()
		if wasHeld && needsCredentials(o.Object) {
			waits = true
		}
		if isUsage(o) {
			using.Insert(usageObject(o, "by"))
		}
	}
	if !waits {
		return confirmed
	}
	return slices.DeleteFunc(confirmed, func(o *model.Observation) bool {
		isCredential := credentialKind.MatchString(o.Ref.GVK.Kind) && !needsCredentials(o.Object)
		return isCredential && isHeld(o) && !using.Has(xr.IDOf(o.Object).String())
	})
}

// credentialKind matches the kinds that configure a provider, and those that own or contain them.
var credentialKind = regexp.MustCompile(`(Secret|ProviderConfig|^ConfigMap|^ServiceAccount|^Namespace)$`)

func needsCredentials(obj *unstructured.Unstructured) bool {
	_, isClaim := xr.BoundXR(obj)
	return isClaim || xr.IsComposite(obj) || protection.IsManaged(obj)
}

// isBeingPruned reports whether another XR deletes a held object that needs credentials.
func isBeingPruned(n *model.Node, confirmed []string) bool {
	if !n.IsMarkedHeld() || !needsCredentials(n.Object) {
		return false
	}
	held := xr.Of(n.Parent.Object).OwnHold()
	inConfirmedHold := held.Lists(n.Object.GetUID()) && slices.Contains(confirmed, held.ID)
	return n.IsTerminating() || inConfirmedHold
}
