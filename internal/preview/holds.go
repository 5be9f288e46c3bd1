// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/hold"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// predictStuck records for the XRs below whether this one would fail before it reaches them.
func (b *Sandbox) predictStuck(v *model.Values) {
	if b.Stored == nil {
		return
	}
	b.Walk.stuck[b.Stored.GetUID()] = !v.Results.ReachedNestedXRs()
}

// stopsReading reports whether the walk has predicted that a reader of an undesired Secret no longer names it.
// The desired version of a new reader has no UID, and is current.
func (w *Walk) stopsReading(r model.Reader) bool {
	c, isChanged := w.Changes.Get(NewKey(schema.FromAPIVersionAndKind(r.APIVersion, r.Kind).GroupKind(), r.Namespace, r.Name))
	if !isChanged || r.UID == "" {
		return false
	}
	if c.After == nil {
		return !w.isHeld(r.UID)
	}
	return !slices.ContainsFunc(protection.SecretUses(c.After), func(s protection.SecretUse) bool { return s.Name == r.Secret.Name && !s.IsConnection() })
}

// isHeld reports whether an XR would keep the undesired object, because it is protected.
func (w *Walk) isHeld(uid types.UID) bool {
	isProtected := func(o model.ObjectFacts) bool { return o.UID == uid && o.Class == protection.Protected }
	return slices.ContainsFunc(w.facts, func(f *model.DeletionFacts) bool {
		return slices.ContainsFunc(f.Candidates, func(c model.Candidate) bool { return slices.ContainsFunc(c.Objects, isProtected) })
	})
}

// sharerFor describes an object that the XR would write.
func (b *Sandbox) sharerFor(c Change) model.Sharer {
	name := c.After.GetAnnotations()[v1.AnnotationCompositionResourceName]
	class := b.rules.Classify(protection.Subject{Object: c.After, XR: b.Object, ResourceName: name, ForAddress: true})
	return model.Sharer{Address: protection.AddressAfter(c.Before, c.After), Name: xr.IDOf(c.After).String(), Kept: class == protection.Protected}
}

// Settle completes the Facts of each Sandbox of a finished walk. The caller must repeat each decision,
// as the XR would before the deletion is due, because the XRs that were previewed later can import a
// resource, hold one, or stop naming a Secret.
func (w *Walk) Settle() {
	w.shareOmissions()
	for _, f := range w.facts {
		for i := range f.Candidates {
			c := &f.Candidates[i]
			c.Readers = slices.DeleteFunc(c.Readers, w.stopsReading)
		}
		if len(f.Candidates) > 0 {
			f.Remaining.Add(w.sharers...)
		}
	}
}

// shareOmissions replaces what the XRs have stored about each other's omissions with the predictions. All new
// omissions start at once, except that no two XRs are together without a grace period.
func (w *Walk) shareOmissions() {
	now := time.Now()
	for _, f := range w.facts {
		f.Now = now
	}
	for _, from := range w.facts {
		uid := from.Next.XR.UID
		starts := hold.ProtectedStarts(*from)
		for _, to := range w.facts {
			delete(to.Elsewhere, uid)
			if to.Window > 0 && to.Elsewhere != nil && to.Root == from.Root {
				to.Elsewhere[uid] = starts
			}
		}
	}
}
