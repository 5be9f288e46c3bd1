// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/identity"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// gatherFacts returns the input of hold.Decide, except for the grace periods. The candidates are in the order
// of the undesired objects.
func (p *planner) gatherFacts(undesired []*model.Observation) model.DeletionFacts {
	x := p.Job.XR
	in := model.DeletionFacts{Now: p.Now, Window: p.Job.GracePeriod, Next: xr.Hold{XR: xr.ObjectID{UID: x.GetUID()}}}
	if len(undesired) == 0 {
		return in
	}
	in.Teardown = x.IsDeleting()
	in.Previous = p.Job.Hold
	in.Confirmed = xr.PruneEntries(x.Unstructured)
	in.Remaining = model.Sharers{}
	in.Next = xr.Hold{ID: p.HoldID, XR: xr.IDOf(x.Unstructured), Composition: p.Job.Revision.Labels[v1.LabelCompositionName]}
	starts := map[types.UID]time.Time{}
	for _, d := range x.Records().Deletions {
		starts[d.UID] = d.StartedAt.Time
	}
	for _, o := range undesired {
		c := p.candidateFor(o)
		c.StartedAt = starts[o.Object.GetUID()]
		in.Candidates = append(in.Candidates, c)
	}
	if !in.Teardown {
		p.addRemaining(&in)
		p.addUnknown(in)
		p.addReaders(in.Candidates, undesired)
		if !p.Job.IsPreview() {
			p.awaitExternalNames(in, undesired)
		}
	}
	return in
}

// treeOf returns the undesired object and what is below it. A teardown does not look below.
func (p *planner) treeOf(o *model.Observation) model.Tree {
	if tree, ok := p.surroundings.Leaving[o.Object.GetUID()]; ok {
		return tree
	}
	return model.Tree{Nodes: []*model.Node{{Observation: o}}}
}

// unknown turns a failed read into the cause of a hold, so that creates and updates go on.
func unknown(subject string, err error) string {
	if err == nil {
		return ""
	}
	return fmt.Sprintf("it cannot determine %s: %s", subject, err)
}

func (p *planner) candidateFor(o *model.Observation) model.Candidate {
	tree := p.treeOf(o)
	c := model.Candidate{
		Incomplete: p.incompleteFor(o), HeldInBackup: o.Restored && o.IsMarkedHeld(),
		Unknown: unknown("the resources below a nested XR or claim, all of which stay", tree.Err),
	}
	heldByNested := map[types.UID]xr.HoldReason{} // A nested XR precedes the objects that it holds.
	for _, n := range tree.Nodes {
		object := p.objectFor(n)
		object.Reason = heldByNested[object.UID]
		if n.Parent != nil {
			object.Below = o.Object.GetUID()
		}
		c.Objects = append(c.Objects, object)
		for _, r := range cmp.Or(xr.Of(n.Object).OwnHold(), &xr.Hold{}).Resources {
			heldByNested[r.UID] = r.Reason
		}
	}
	listed := p.Job.Hold.Resource(o.Object.GetUID())
	wasReplaced := listed.Replaced || listed.Reason == xr.HoldReplaced
	if wasReplaced || identity.ChangesKind(p.Desired.Draft, o) {
		markReplaced(&c.Objects[0], o)
	}
	return c
}

// markReplaced holds an object whose resource has changed its kind, because Crossplane keeps it.
// Its successor may manage the same data, unless it is a built-in kind that has none.
func markReplaced(facts *model.ObjectFacts, o *model.Observation) {
	if facts.Class == protection.Unprotected && protection.IsManaged(o.Object) && !protection.IsObserver(o.Object) {
		facts.Class = protection.Protected
	}
	facts.ChangesKind = true
	facts.Replaced = model.IsCustom(o.Ref) || facts.Class == protection.Protected
}

func (p *planner) objectFor(n *model.Node) model.ObjectFacts {
	o := model.ObjectFacts{
		ObjectID: xr.IDOf(n.Object), ResourceName: n.Name, Effect: model.EffectOf(n.Object),
		Class: guard.ClassOf(&p.Job, p.Observed.Rules, n), Address: protection.AddressOf(n.Object), Prune: xr.PruneEntries(n.Object),
	}
	if p.secrets.keeps(n.Observation) {
		o.Effect = xr.EffectOrphans
	}
	o.PausedUnprotected = o.Class != protection.Protected && xr.IsPausedByHold(n.Object)
	if protection.IsManaged(n.Object) {
		o.ExternalName = guard.ExternalNameOf(n.Object)
	}
	if isUsage(n.Observation) {
		o.Using = usageObject(n.Observation, "by")
		o.Used = usageObject(n.Observation, "of")
	}
	return o
}

// incompleteFor returns the reason to doubt that the pipeline's omission of the object is final, or "".
func (p *planner) incompleteFor(o *model.Observation) string {
	if p.Job.XR.IsReselected() {
		return fmt.Sprintf("the operator selected Composition %q again after a reference was emptied. To accept that, remove the annotation %s from the XR",
			p.Job.XR.CompositionRef(), v1.AnnotationReselected)
	}
	if i := slices.IndexFunc(p.Apply, func(res *model.Resource) bool { return res.Err != nil }); i >= 0 {
		res := p.Apply[i]
		return fmt.Sprintf("kind %q of %s, which resource %q needs, is not served or cannot be watched. The XR's Synced condition has the cause",
			res.Ref.GVK.Kind, res.Ref.GVK.GroupVersion(), res.Name)
	}
	if o.Restored && !p.Desired.Draft.IsReady() {
		return "it was restored, and its pipeline may desire more resources once the present ones are ready"
	}
	return p.replaced[o.Object.GetUID()]
}

// addRemaining adds the facts about the objects under the root XR that this XR does not delete.
func (p *planner) addRemaining(in *model.DeletionFacts) {
	p.addDesired(in)
	in.Root = p.Job.XR.GetUID()
	in.Reverted = slices.ContainsFunc(p.staying(), p.isReverted)
	for _, ancestor := range p.surroundings.Ancestors.Objects {
		in.Root = ancestor.Object.GetUID()
		in.Confirmed = append(in.Confirmed, xr.PruneEntries(ancestor.Object)...)
	}
	in.Elsewhere = map[types.UID][]time.Time{}
	for _, c := range in.Candidates {
		p.addOmissions(in, p.surroundings.Leaving[c.Objects[0].UID].Nodes)
	}
	p.addOmissions(in, p.surroundings.Remaining.Nodes)
	for _, n := range p.surroundings.Remaining.Nodes {
		if !p.isPausedElsewhere(n) {
			in.Remaining.Add(p.sharerFor(n, protection.AddressOf(n.Object)))
		}
		// The Ready condition of an XR or claim has an observed generation once it has completed a reconcile.
		if !n.IsTerminating() && xr.Of(n.Object).Condition(commonv1.TypeReady).ObservedGeneration == 0 {
			// A change that creates several levels of XRs can reach the lowest one much later.
			for level := n; level != nil; level = level.Parent {
				p.addUncomposed(in, n.Ref, level.Object.GetCreationTimestamp().Time)
			}
		}
	}
}

// addDesired adds the facts about the desired resources, which may not exist yet.
func (p *planner) addDesired(in *model.DeletionFacts) {
	// If a nested XR cannot be created, the start of that failure stands for its creation.
	creation := p.Now
	if synced := xr.Of(p.Job.XR.Unstructured).Condition(commonv1.TypeSynced); synced.Reason == commonv1.ReasonReconcileError {
		creation = synced.LastTransitionTime.Time
	}
	for _, res := range p.Apply {
		stored := p.Observed.ObservedAt(res.Ref)
		if stored == nil {
			p.addUncomposed(in, res.Ref, creation)
		}
		in.Remaining.Add(p.sharerFor(desiredNode(res), protection.AddressAfter(stored, res.Object)))
	}
}

// sharerFor also keeps the data that a managed resource of a protected kind only observes.
func (p *planner) sharerFor(n *model.Node, address *protection.Address) model.Sharer {
	kept := guard.AddressClassOf(&p.Job, p.Observed.Rules, n) == protection.Protected
	return model.Sharer{Address: address, Name: xr.IDOf(n.Object).String(), Kept: kept}
}

// addUncomposed adds the object if it is an XR or claim. A preview waits for none.
func (p *planner) addUncomposed(in *model.DeletionFacts, ref dependency.Reference, createdAt time.Time) {
	if p.Job.IsPreview() || !model.IsCustom(ref) || !p.surroundings.Definitions.Defines(ref.GVK.GroupKind()) {
		return
	}
	cause := fmt.Sprintf("%s/%s has yet to compose its resources, which may need them. If this persists, check the Synced conditions of both objects", ref.GVK.Kind, ref.Name)
	in.Uncomposed = append(in.Uncomposed, model.Uncomposed{CreatedAt: createdAt, Cause: cause})
}

// isReverted reports whether an object that is not undesired was held, and has not been detached by a prune.
func (p *planner) isReverted(o *model.Observation) bool {
	if !p.Job.Hold.Lists(o.Object.GetUID()) {
		return false
	}
	isDetached := p.Observed.HasDetached(o.Object) && !p.Observed.Controls(o.Object)
	return !isDetached || p.desiredAs(o) != nil
}

// isPausedElsewhere reports whether the hold of another XR has paused the unprotected object.
func (p *planner) isPausedElsewhere(n *model.Node) bool {
	return n.Parent != nil && n.IsMarkedHeld() && xr.Of(n.Parent.Object).OwnHold().Lists(n.Object.GetUID()) && p.objectFor(n).PausedUnprotected
}

// addOmissions adds the grace periods and the protected omissions of the XRs among the nodes. An orphaned
// resource still counts, so that pruning only its XR deletes no login that another XR holds for it.
func (p *planner) addOmissions(in *model.DeletionFacts, nodes []*model.Node) {
	for _, n := range nodes {
		if !xr.IsComposite(n.Object) {
			continue
		}
		x := xr.Of(n.Object)
		in.Window = max(in.Window, p.surroundings.GracePeriods[x.CompositionRevisionRef()])
		for _, d := range x.Records().Deletions {
			dataExists := d.State != xr.DeletionDone || d.Effect == xr.EffectOrphans
			if d.Of == "" && d.Protected && dataExists {
				in.Elsewhere[x.GetUID()] = append(in.Elsewhere[x.GetUID()], d.StartedAt.Time)
			}
		}
	}
}

// addUnknown holds the candidates that may have data until all objects under the root XR can be read. It holds all
// of them while an XRD has a change that is refused or not yet checked, because a Composition that expects the
// change reads fields that no XR has. It also does while an XR above is stuck.
func (p *planner) addUnknown(in model.DeletionFacts) {
	mayHaveData := func(o model.ObjectFacts) bool {
		return o.Address != nil || o.Reason != "" || o.Class == protection.Protected
	}
	incomplete, unknownXRD := p.pendingDefinition()
	stuck := p.stuckAncestor()
	for i := range in.Candidates {
		c := &in.Candidates[i]
		if slices.ContainsFunc(c.Objects, mayHaveData) || in.Previous.Lists(c.Objects[0].UID) {
			cause := unknown("the other resources under its root XR", p.surroundings.Remaining.Err)
			c.Unknown = cmp.Or(c.Unknown, cause)
		}
		c.Incomplete = cmp.Or(c.Incomplete, incomplete, stuck)
		c.Unknown = cmp.Or(c.Unknown, unknownXRD)
	}
}

// pendingDefinition returns the causes of holds if an XRD whose fields can reach the pipeline has, or may have, a
// change that has not reached its CRDs. A rehearsal finds none, because the status of the XRDs is Crossplane's.
func (p *planner) pendingDefinition() (incomplete, unknownXRD string) {
	pending := map[schema.GroupKind]string{}
	for i := range p.surroundings.Definitions {
		d := &p.surroundings.Definitions[i]
		if d.Name == p.Job.XRD.Name {
			d = p.Job.XRD // The pipeline ran under this version, which a preview may have proposed.
		}
		if d.HasPendingChange() && p.Job.Mode != model.Rehearsal {
			for _, k := range xcrd.KindsOf(d) {
				pending[k.GroupVersionKind().GroupKind()] = d.Name
			}
		}
	}
	if len(pending) == 0 {
		return "", ""
	}
	var xrd string
	for _, ref := range p.schemaSources() {
		xrd = max(xrd, pending[ref.GVK.GroupKind()]) // independent of the order, so that the message is stable
	}
	if xrd != "" {
		incomplete = fmt.Sprintf("the latest change to XRD %q has not taken effect. The XRD's Established condition has the cause. "+
			"Before you revert the XRD, revert any Composition that changed with it", xrd)
	}
	return incomplete, unknown("whether the XRD of an XR above it has a pending change", p.surroundings.Ancestors.Err)
}

// schemaSources returns the objects whose fields can reach the pipeline: the XR, what it requires or
// composes, its ancestors, and what those compose.
func (p *planner) schemaSources() []dependency.Reference {
	refs := make([]dependency.Reference, 0, len(p.Observed.Composed))
	refs = append(refs, model.ReferenceTo(p.Job.XR.Unstructured), model.ParentRef(p.Job.XR.Unstructured))
	for _, r := range p.Desired.Pipeline.Requirements {
		refs = append(refs, r.Reference)
	}
	for _, o := range p.Observed.Composed {
		refs = append(refs, o.Ref)
	}
	for _, ancestor := range p.surroundings.Ancestors.Objects {
		refs = append(refs, model.ParentRef(ancestor.Object))
		refs = append(refs, model.StoredRefs(ancestor.Object)...)
	}
	return refs
}
