// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package hold

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// These limits keep the status of an XR writable.
const (
	// maxDone limits an XR's own completed deletions.
	maxDone = 10
	// maxNested limits the deletions that an XR repeats for the XRs below it.
	maxNested = 100
)

// A Listing holds the facts from which an XR lists its deletions, after a complete pipeline run.
type Listing struct {
	// Stored is the list in the XR's status.
	Stored   []xr.Deletion
	Decision model.Decision
	// Remaining has the XR's composed resources that are neither deleted nor terminating.
	Remaining   []*unstructured.Unstructured
	GracePeriod time.Duration
}

// Deletions returns the next value of xr.Records.Deletions.
func (l Listing) Deletions() []xr.Deletion {
	own := map[types.UID]xr.Deletion{}
	remaining := sets.New[types.UID]()
	names := sets.New[string]()
	for _, d := range l.Stored {
		if d.Of == "" {
			own[d.UID] = d
		}
	}
	if len(own)+len(l.Decision.Verdicts) == 0 {
		return latest(l.nested(), maxNested)
	}
	for _, obj := range l.Remaining {
		remaining.Insert(obj.GetUID())
		name, _, _ := unstructured.NestedString(obj.Object, "metadata", "annotations", v1.AnnotationCompositionResourceName)
		names.Insert(name)
	}
	var open, done []xr.Deletion
	for _, v := range l.Decision.Verdicts {
		d := entryFor(l.Decision, v)
		d.StartedAt = cmp.Or(own[d.UID].StartedAt, metav1.NewMicroTime(v.StartedAt))
		d.DueAt = metav1.NewMicroTime(d.StartedAt.Add(l.GracePeriod))
		own[d.UID] = d
		if remaining.Has(d.UID) {
			open = append(open, d)
		}
	}
	// An entry is done once its object is gone. One whose object is desired again is dropped.
	for _, d := range own {
		d.State = xr.DeletionDone
		d.Recreated = names.Has(d.ResourceName)
		if !remaining.Has(d.UID) {
			done = append(done, d)
		}
	}
	// An unlisted resource is not deleted, so held ones must not take the place of those that can go.
	slices.SortStableFunc(open, func(a, b xr.Deletion) int { return rank(a) - rank(b) })
	return slices.Concat(open[:min(len(open), MaxListed)], recent(done), latest(l.nested(), maxNested))
}

// rank sorts the held deletions last.
func rank(d xr.Deletion) int {
	if d.State == xr.DeletionHeld || d.State == xr.DeletionAwaitsPrune {
		return 1
	}
	return 0
}

// recent limits the orphaned protected resources separately. Other XRs hold the logins that were omitted
// together with such a resource only while it is listed, so its other members must not displace it.
func recent(done []xr.Deletion) []xr.Deletion {
	var orphaned, others []xr.Deletion
	for _, d := range done {
		if d.Protected && d.Effect == xr.EffectOrphans {
			orphaned = append(orphaned, d)
		} else {
			others = append(others, d)
		}
	}
	return slices.Concat(latest(others, maxDone), latest(orphaned, maxDone))
}

// nested omits the unfinished deletions of a paused XR, for which a rollout would wait forever.
func (l Listing) nested() (all []xr.Deletion) {
	for _, obj := range l.Remaining {
		x := xr.New(obj, false)
		for _, d := range x.Records().Deletions {
			d.Of = cmp.Or(d.Of, xr.IDOf(obj).String())
			if d.State == xr.DeletionDone || !x.Paused() {
				all = append(all, d)
			}
		}
	}
	return all
}

// latest returns the n deletions that started last, in a stable order. It reorders the list.
func latest(list []xr.Deletion, n int) []xr.Deletion {
	slices.SortStableFunc(list, func(a, b xr.Deletion) int {
		return cmp.Or(b.StartedAt.Compare(a.StartedAt.Time), cmp.Compare(a.UID, b.UID))
	})
	return list[:min(len(list), n)]
}

func entryFor(d model.Decision, v model.Verdict) xr.Deletion {
	top := v.Resources[0]
	entry := xr.Deletion{ObjectID: top.ObjectID, ResourceName: top.ResourceName, Effect: top.Effect, State: xr.DeletionPending}
	for _, r := range v.Resources {
		if r.Reason != xr.HoldProtected {
			continue
		}
		// The entry gets the most severe effect on a protected object: Destroys, Orphans, then Deletes.
		overrides := entry.Effect != xr.EffectDestroys && r.Effect != xr.EffectDeletes
		if !entry.Protected || overrides {
			entry.Effect = r.Effect
			entry.Protected = true
		}
	}
	switch {
	case v.NeedsConsent && !d.Confirmed:
		entry.State = xr.DeletionAwaitsPrune
	case v.IsHeld():
		entry.State = xr.DeletionHeld
	}
	return entry
}
