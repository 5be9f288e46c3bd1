// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

import (
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
)

const (
	nudgeManager        = "nudge"
	annotationRequested = "crossplane.io/reconcile-requested-at"
)

// isNudge reports whether a snapshot's path is one that nudge writes, or that acknowledges it.
func isNudge(path string) bool {
	return strings.Contains(path, ".spec.nudge") || strings.HasSuffix(path, annotationRequested) || strings.HasSuffix(path, ".status.lastHandledReconcileAt")
}

// nudge makes the engine reconcile the claim and then the root XR, and waits until it has.
// Both engines acknowledge a generation even if it fails, and Crosswatch also acknowledges the
// annotation.
func (r *run) nudge(ctx context.Context) error {
	r.nudges++
	token := strconv.Itoa(r.nudges)
	for _, kind := range []string{kindClaim, r.xrKind()} {
		patch := fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}},"spec":{"nudge":%[2]q}}`, annotationRequested, token)
		if kind == kindClaim {
			patch = fmt.Sprintf(`{"spec":{"nudgeClaim":%q}}`, token)
		}
		// An XR can appear or disappear in the meantime.
		generations := map[types.UID]int64{}
		if err := eventually(ctx, func() (pending error) {
			for _, o := range r.objects() {
				if o.GetKind() != kind || len(o.GetOwnerReferences()) > 0 {
					continue
				}
				if generations[o.GetUID()] == 0 {
					patched, err := r.cluster.patch(ctx, o, nudgeManager, patch)
					if err != nil {
						return err
					}
					generations[patched.GetUID()] = patched.GetGeneration()
				}
				if generation := generations[o.GetUID()]; generation == 0 || !acknowledges(o, generation, token) {
					pending = fmt.Errorf("%s was not reconciled: %s", keyOf(o), toJSON(o.Object["status"]))
				}
			}
			return pending
		}); err != nil {
			return err
		}
	}
	return nil
}

func acknowledges(o *object, generation int64, token string) bool {
	synced := conditionOf(o, "Synced")
	if o.GetAnnotations()[annotationPaused] == "true" {
		return o.GetGeneration() >= generation && synced["reason"] == "ReconcilePaused"
	}
	if isXR(o) && synced["status"] == "Unknown" {
		return false // The XR waits for a watch.
	}
	observed, _ := synced["observedGeneration"].(int64)
	return observed >= generation || isXR(o) && get[string](o, "status.lastHandledReconcileAt") == token
}

// checkIdle returns an error if a controller evidently has work left. That includes those that
// nudge does not reach: the garbage collector, the provider, and the controllers of revisions.
func checkIdle(objects []*object) error {
	uids := uidsOf(objects)
	for _, o := range objects {
		pending := o.GetDeletionTimestamp() != nil
		for _, owner := range o.GetOwnerReferences() {
			pending = pending || !uids.Has(owner.UID)
		}
		if ready := conditionOf(o, "Ready"); composed("child")(o) {
			pending = pending || ready["status"] != "True" || ready["observedGeneration"] != o.GetGeneration()
		}
		switch o.GetKind() {
		case kindNamespaced, kindCluster, kindLegacy:
			// Every resource becomes ready, but a nudged XR may have read it from a stale cache.
			pending = pending || isTrue(o, "Synced") && isTrue(o, "Ready") == get[bool](o, "spec.unready")
		case "Composition":
			pending = pending || latestEdition(o, objects) != o.GetLabels()["edition"]
		case kindRevision:
			pending = pending || conditionOf(o, "ValidPipeline") == nil
		case kindClaim:
			pending = pending || lagsBehindXR(o, objects)
		case "NopResource":
			pending = pending || !isProvisioned(o, objects)
		}
		if pending {
			return fmt.Errorf("%s has not settled: %s", keyOf(o), toJSON(o.Object))
		}
	}
	return nil
}

// lagsBehindXR reports whether a synced claim has yet to copy its XR's readiness. Crossplane can
// briefly write an XR's earlier conditions again, so a nudged claim may have seen those.
func lagsBehindXR(claim *object, objects []*object) bool {
	reason := conditionOf(claim, "Synced")["reason"]
	// Under Crosswatch, a claim's Synced condition follows its XR's too.
	follows := map[any]any{"WaitingForComposite": "ReconcilePaused", "CompositeFailed": "ReconcileError"}[reason]
	return (isTrue(claim, "Synced") || follows != nil) && slices.ContainsFunc(objects, func(o *object) bool {
		return isRootXR(o) && (isTrue(o, "Ready") != isTrue(claim, "Ready") || follows != nil && follows != conditionOf(o, "Synced")["reason"])
	})
}

func isTrue(o *object, conditionType string) bool {
	return conditionOf(o, conditionType)["status"] == "True"
}

func uidsOf(objects []*object) sets.Set[types.UID] {
	uids := sets.New[types.UID]()
	for _, o := range objects {
		uids.Insert(o.GetUID())
	}
	return uids
}

// latestEdition returns the edition of the Composition's revision with the highest number.
func latestEdition(composition *object, objects []*object) (label string) {
	var highest int64
	for _, o := range objects {
		if number := get[int64](o, "spec.revision"); o.GetLabels()["composition"] == composition.GetName() && number > highest {
			highest, label = number, o.GetLabels()["edition"]
		}
	}
	return label
}

// isProvisioned reports whether the provider has made a NopResource ready and published its
// password.
func isProvisioned(nop *object, objects []*object) bool {
	detail, _ := get[[]any](nop, "spec.forProvider.connectionDetails")[0].(map[string]any)
	password := base64.StdEncoding.EncodeToString(fmt.Append(nil, detail["value"]))
	return isTrue(nop, "Ready") && isTrue(nop, "Synced") &&
		slices.ContainsFunc(objects, func(o *object) bool { return keyOf(o) == "Secret nop" && get[string](o, "data.password") == password })
}

// settle nudges until two rounds of reconciles in a row change nothing, and returns that state. One
// round can read from a stale cache.
func (r *run) settle(ctx context.Context) (snapshot, error) {
	const maxRounds = 20
	var previous snapshot
	var change mismatch
	unchanged := 0
	for range maxRounds {
		if err := r.nudge(ctx); err != nil {
			return nil, err
		}
		var objects []*object
		if err := eventually(ctx, func() error {
			objects = r.objects()
			return checkIdle(objects)
		}); err != nil {
			return nil, err
		}
		current := takeSnapshot(objects, r.known)
		unchanged++
		if changes := slices.DeleteFunc(compare(previous, current), mismatch.isCausedByNudge); len(changes) > 0 {
			change, unchanged = changes[0], 0
		}
		if unchanged == 2 {
			r.known = uidsOf(objects)
			return current, nil
		}
		previous = current
	}
	return nil, fmt.Errorf("the objects still change after %d reconciles, for example %s: %s, from %q to %q",
		maxRounds, change.object, change.path, change.crossplane, change.crosswatch)
}

// isCausedByNudge reports whether a change between two snapshots of one engine can recur with every
// nudge. Crosswatch changes the health briefly. Crossplane updates the conditions for each generation,
// and its apply manager shares the changed fields again only after the next reconcile.
func (m mismatch) isCausedByNudge() bool {
	const updated = "crossplane Update status"
	isUpdated := func(owners string) bool { return owners == updated || owners == statusApply+", "+updated }
	return m.isHealth() || m.isXR() && m.isOwnership() && m.below(".status.conditions") && isUpdated(m.crossplane) && isUpdated(m.crosswatch)
}
