// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/hold"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// holds reports whether the XR would keep an undesired object.
func (b *Sandbox) holds(uid types.UID) bool {
	return b.deletions != nil && slices.ContainsFunc(b.deletions.Verdicts, func(v model.Verdict) bool { return v.IsHeld() && v.Resources[0].UID == uid })
}

// sharerFor describes an object that the XR would write.
func (b *Sandbox) sharerFor(c change) model.Sharer {
	name := c.after.GetAnnotations()[v1.AnnotationCompositionResourceName]
	class := b.rules.Classify(protection.Subject{Object: c.after, XR: b.Object, ResourceName: name, ForAddress: true})
	return model.Sharer{External: protection.ExternalAfter(c.before, c.after), Name: xr.IDOf(c.after).String(), Kept: class == protection.Protected}
}

// addVerdicts adds the holds and effects to the deletions of a finished walk. It repeats each decision,
// as the XR would before the deletion is due, because the XRs that were previewed later can import a
// resource or hold one.
func (w *walk) addVerdicts() {
	w.shareOmissions()
	decided := map[objectKey]ResourceChange{}
	for i := range w.results {
		r := &w.results[i]
		if len(r.facts.Candidates) > 0 {
			r.facts.Remaining.Add(w.sharers...)
			r.decide(decided)
		}
		for j := range r.Changes {
			c := &r.Changes[j]
			if d, ok := decided[keyOfReference(c.ObjectReference)]; ok && c.Type == ChangeRemoved {
				c.Effect = d.Effect
				c.Holds = d.Holds
			}
		}
	}
}

// shareOmissions replaces what the XRs have stored about each other's omissions with the predictions. All new
// omissions start at once, except that no two XRs are together without a grace period.
func (w *walk) shareOmissions() {
	now := time.Now()
	for i := range w.results {
		w.results[i].facts.Now = now
	}
	for _, from := range w.results {
		uid := from.facts.Next.XR.UID
		starts := hold.ProtectedStarts(from.facts)
		for _, to := range w.results {
			delete(to.facts.Elsewhere, uid)
			if to.facts.Window > 0 && to.facts.Elsewhere != nil && to.facts.Root == from.facts.Root {
				to.facts.Elsewhere[uid] = starts
			}
		}
	}
}

// decide adds the XR's deletions to decided, unless an ancestor has decided on them.
func (r *xrResult) decide(decided map[objectKey]ResourceChange) {
	for i, v := range hold.Decide(r.facts).Verdicts {
		var holds []string
		for _, h := range v.Holds {
			holds = append(holds, string(h.Kind))
		}
		for _, res := range v.Resources {
			ref := queryv1alpha1.ObjectReference{APIVersion: res.APIVersion, Kind: res.Kind, Namespace: res.Namespace, Name: res.Name}
			if _, ok := decided[keyOfReference(ref)]; ok {
				continue
			}
			c := ResourceChange{
				Type: ChangeRemoved, ObjectReference: ref, ResourceName: res.ResourceName, Effect: string(res.Effect), Holds: holds,
			}
			decided[keyOfReference(ref)] = c
			// The sandbox does not follow a deletion that complete inputs might not cause.
			if r.facts.Candidates[i].Incomplete != "" {
				r.Changes = slices.Insert(r.Changes, 0, c)
			}
		}
	}
}

func keyOfReference(ref queryv1alpha1.ObjectReference) objectKey {
	return newKey(ref.GroupVersionKind().GroupKind(), ref.Namespace, ref.Name)
}
