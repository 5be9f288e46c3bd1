// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

const holdIDLength = 10

// gatherFacts returns what the composer knows about the undesired objects, and sets s.leaving. The
// objects that it reads become dependencies, so a change to one of them revises the decision.
func (s *scope) gatherFacts(ctx context.Context, undesired []*render.Observation) (deletion.Input, error) {
	if len(undesired) == 0 {
		return deletion.Input{Next: xr.Hold{XR: xr.ObjectID{UID: s.in.XR.GetUID()}}}, nil
	}
	rules, err := s.in.Deletions.ProtectionRules(ctx)
	if err != nil {
		return deletion.Input{}, err
	}
	in := deletion.Input{
		Teardown: s.in.XR.IsDeleting(), Previous: s.in.Hold, Confirmed: xr.PruneEntries(s.in.XR.Unstructured), Remaining: sets.New[string](),
		Next: xr.Hold{ID: strings.ToLower(rand.Text()[:holdIDLength]), XR: xr.IDOf(s.in.XR.Unstructured), Composition: s.in.Revision.Labels[v1.LabelCompositionName]},
	}
	synced := (&commonv1.ConditionedStatus{Conditions: s.in.XR.Conditions()}).GetCondition(commonv1.TypeSynced)
	in.RenameRefused, in.Failing = s.refusesName, synced.Reason == commonv1.ReasonReconcileError
	starts := map[types.UID]time.Time{}
	for _, d := range s.in.XR.Records().Deletions {
		starts[d.UID] = d.StartedAt.Time
	}
	for _, o := range undesired {
		c, err := s.candidateFor(ctx, o, rules)
		if err != nil {
			return in, err
		}
		c.StartedAt = starts[o.Object.GetUID()]
		in.Candidates = append(in.Candidates, c)
	}
	if in.Teardown {
		return in, nil
	}
	unknown, err := asUnknown(s.addRemaining(ctx, &in, rules), "the other resources under its root XR")
	for i, c := range in.Candidates {
		if mayHaveData(c) || in.Previous.Lists(c.Objects[0].UID) {
			in.Candidates[i].Unknown = cmp.Or(c.Unknown, unknown)
		}
	}
	return in, err
}

// mayHaveData reports whether the deletion must wait until all objects under the root XR can be read.
func mayHaveData(c deletion.Candidate) bool {
	return slices.ContainsFunc(c.Objects, func(o deletion.Object) bool {
		return o.External != "" || o.Reason != "" || o.Class == protect.Protected
	})
}

// asUnknown turns a failed read into the cause of a hold, so that creates and updates go on. A watch
// that is starting remains an error: it enqueues the XR, whose status must not change in each restart.
func asUnknown(err error, subject string) (string, error) {
	if err == nil || apierror.IsWatchStarting(err) {
		return "", err
	}
	return fmt.Sprintf("it cannot determine %s: %s", subject, err), nil
}

func (s *scope) candidateFor(ctx context.Context, o *render.Observation, rules *protect.Rules) (c deletion.Candidate, err error) {
	nodes := []*node{{Observation: o}}
	if !s.in.XR.IsDeleting() {
		nodes, err = s.walk(ctx, o, s.readLeaving)
	}
	s.leaving = append(s.leaving, nodes)
	held := map[string]xr.HoldReason{}
	for _, n := range nodes {
		object := s.objectFor(n, rules)
		if object.Reason = held[string(object.UID)]; n.parent != nil {
			object.Below = o.Object.GetUID()
		}
		c.Objects = append(c.Objects, object)
		for _, r := range heldBy(n) {
			held[string(r.UID)] = r.Reason
		}
	}
	if o.Unmoved != "" {
		s.out.Unmoved = append(s.out.Unmoved, o.Unmoved)
	}
	s.protectReplaced(o, &c.Objects[0])
	c.Incomplete, c.HeldInBackup = s.incompleteFor(o), o.Restored && o.IsMarkedHeld()
	c.Unknown, err = asUnknown(err, "the resources below a nested XR or claim, all of which stay")
	return c, err
}

// protectReplaced protects an object whose resource has changed its kind, despite any exemption, because Crossplane
// keeps it. Its successor may manage the same data, unless it is a built-in kind that has none.
func (s *scope) protectReplaced(o *render.Observation, object *deletion.Object) {
	if s.draft.ChangesKind(o) || s.in.Hold.Resource(object.UID).Replaced {
		object.Class, object.Replaced = protect.Protected, isCustom(o.Ref) || object.Class == protect.Protected
	}
}

func heldBy(n *node) []xr.HeldResource {
	if hold := xr.Of(n.Object).OwnHold(); hold != nil {
		return hold.Resources
	}
	return nil
}

func (s *scope) objectFor(n *node, rules *protect.Rules) deletion.Object {
	present, former := s.compositionsOf(n)
	o := deletion.Object{
		HeldResource: xr.HeldResource{ObjectID: xr.IDOf(n.Object), ResourceName: n.Name, Composition: former, Effect: EffectOf(n.Object)},
		Class:        s.classOf(n, rules, present, former), External: protect.ExternalIdentity(n.Object), Prune: xr.PruneEntries(n.Object),
	}
	o.Retired = o.Class != protect.Protected && xr.IsPausedByHold(n.Object)
	if protect.IsManaged(n.Object) {
		o.ExternalName = n.Object.GetAnnotations()[v1.AnnotationExternalName]
	}
	if protectionv1beta1.IsUsage(n.Ref.GVK.GroupKind()) {
		using, used := usageObject(n.Observation, "by"), usageObject(n.Observation, "of")
		o.Using, o.Used = using.GVK.Kind+"/"+using.Name, used.GVK.Kind+"/"+used.Name
	}
	return o
}

// compositionsOf returns the Composition of the object's XR, and the one that last desired the object.
func (s *scope) compositionsOf(n *node) (present, former string) {
	marked := n.Object.GetAnnotations()[v1.AnnotationHeld]
	if n.parent != nil {
		present = xr.CompositionOf(xr.Of(n.parent.Object).CompositionRevisionRef())
		return present, cmp.Or(marked, present)
	}
	present = s.in.Revision.Labels[v1.LabelCompositionName]
	return present, cmp.Or(s.in.Hold.Resource(n.Object.GetUID()).Composition, marked, xr.CompositionOf(s.in.FormerRevision), present)
}

// classOf returns the object's strongest protection under the Compositions, so that a switch between them
// neither evades a rule nor gains an exemption. A rename evades no rule either.
func (s *scope) classOf(n *node, rules *protect.Rules, compositions ...string) protect.Class {
	switch {
	case n.Name == "" && n.Ref.GVK == secretKind:
		return protect.Unprotected // The connection Secret of a nested XR is no reason to hold that XR.
	case n.Unmoved != "":
		return protect.Protected // The move was meant to keep the object.
	}
	class, parent := protect.Exempt, s.in.XR.Unstructured
	if n.parent != nil {
		parent = n.parent.Object
	}
	for _, name := range append([]string{n.Name}, n.FormerNames()...) {
		for _, composition := range compositions {
			class = max(class, rules.Classify(protect.Subject{Object: n.Object, XR: parent, Composition: composition, ResourceName: name}))
		}
		if class == protect.Exempt {
			break
		}
	}
	return class
}

// EffectOf returns the effect of deleting the object as it is.
func EffectOf(obj *unstructured.Unstructured) xr.Effect {
	switch _, isClaim := render.BoundXR(obj); {
	case protect.Orphans(obj):
		return xr.EffectOrphans
	case isClaim && xr.Of(obj).HasFinalizer(v1.FinalizerClaim), render.IsComposite(obj), protectionv1beta1.IsUsage(obj.GroupVersionKind().GroupKind()):
		return xr.EffectDeletes
	}
	return xr.EffectDestroys
}

// incompleteFor returns the reason to doubt that the pipeline's omission of the object is final, or "".
func (s *scope) incompleteFor(o *render.Observation) string {
	if s.in.XR.IsReselected() {
		return fmt.Sprintf("the operator selected Composition %q again after a reference was emptied. To accept that, remove the annotation %s from the XR",
			s.in.XR.CompositionRef(), v1.AnnotationReselected)
	}
	if i := slices.IndexFunc(s.plan.Apply, func(res *render.Resource) bool { return res.Err != nil }); i >= 0 {
		res := s.plan.Apply[i]
		return fmt.Sprintf("kind %q of %s, which resource %q needs, is not served or cannot be watched. The XR's Synced condition has the cause",
			res.Ref.GVK.Kind, res.Ref.GVK.GroupVersion(), res.Name)
	}
	if o.Restored && !s.draft.IsReady() {
		return "it was restored, and its pipeline may desire more resources once the present ones are ready"
	}
	return s.withheldFor(o)
}

// addRemaining adds the facts about the objects under the root XR that this XR does not delete.
func (s *scope) addRemaining(ctx context.Context, in *deletion.Input, rules *protect.Rules) error {
	for _, res := range s.plan.Apply {
		in.Remaining.Insert(protect.ExternalIdentity(res.Object)) // It may not exist yet.
		if s.state.ObservedAt(res.Ref) == nil && s.composesOthers(ctx, res.Ref) {
			in.Uncomposed = cmp.Or(in.Uncomposed, awaiting(res.Ref))
		}
	}
	leaving := sets.New(s.plan.Delete...)
	tops := slices.DeleteFunc(slices.Clone(s.state.Observed), func(o *render.Observation) bool {
		return leaving.Has(o) || o.Object.GetDeletionTimestamp() != nil
	})
	in.Reverted = slices.ContainsFunc(tops, s.isReverted)

	ancestors, failure := s.ancestors(ctx)
	in.Root = s.in.XR.GetUID()
	for _, ancestor := range ancestors {
		in.Root, in.Confirmed = ancestor.Object.GetUID(), append(in.Confirmed, xr.PruneEntries(ancestor.Object)...)
	}
	read := func(ctx context.Context, parent *node, ref dependency.Reference) (*render.Observation, error) {
		child, err := s.readRemaining(ctx, ref)
		s.pruningElsewhere = s.pruningElsewhere || child != nil && isBeingPruned(parent, child, in.Confirmed)
		return child, err
	}
	var remaining []*node
	for _, top := range append(tops, ancestors[max(0, len(ancestors)-1):]...) {
		nodes, err := s.walk(ctx, top, read)
		remaining, failure = append(remaining, nodes...), cmp.Or(failure, err)
	}
	for _, n := range remaining {
		if !s.isRetiredElsewhere(n, rules) {
			in.Remaining.Insert(protect.ExternalIdentity(n.Object))
		}
		if s.isUncomposed(ctx, n) {
			in.Uncomposed = cmp.Or(in.Uncomposed, awaiting(n.Ref))
		}
	}
	s.addOmissions(ctx, slices.Concat(append(s.leaving, remaining)...), in)
	return failure
}

// isReverted reports whether an object that is not undesired was held, and has not been detached by a prune.
func (s *scope) isReverted(o *render.Observation) bool {
	isDetached := s.state.HasDetached(o.Object) && !s.state.Controls(o.Object)
	desires := func(res *render.Resource) bool { return render.IdentityOf(res.Ref) == render.IdentityOf(o.Ref) }
	return s.in.Hold.Lists(o.Object.GetUID()) && (!isDetached || slices.ContainsFunc(s.plan.Apply, desires))
}

// isRetiredElsewhere reports whether another XR holds the object as a retired twin; see deletion.Object.
func (s *scope) isRetiredElsewhere(n *node, rules *protect.Rules) bool {
	return n.parent != nil && n.IsMarkedHeld() && xr.Of(n.parent.Object).OwnHold().Lists(n.Object.GetUID()) && s.objectFor(n, rules).Retired
}

// addOmissions adds the grace periods and the protected omissions of the XRs among the nodes. An orphaned
// resource still counts, so that pruning only its XR deletes no login that another XR holds for it.
func (s *scope) addOmissions(ctx context.Context, nodes []*node, in *deletion.Input) {
	in.Elsewhere = map[types.UID][]time.Time{}
	for _, n := range nodes {
		if !render.IsComposite(n.Object) {
			continue
		}
		x := xr.Of(n.Object)
		in.Window = max(in.Window, s.in.Deletions.GracePeriodOf(ctx, x.CompositionRevisionRef()))
		for _, d := range x.Records().Deletions {
			if d.Of == "" && d.Protected && (d.State != xr.DeletionDone || d.Effect == xr.EffectOrphans) {
				in.Elsewhere[x.GetUID()] = append(in.Elsewhere[x.GetUID()], d.StartedAt.Time)
			}
		}
	}
}

// isUncomposed reports whether the object is an XR or claim that has yet to complete a reconcile, after
// which its Ready condition has an observed generation.
func (s *scope) isUncomposed(ctx context.Context, n *node) bool {
	status := commonv1.ConditionedStatus{Conditions: xr.Of(n.Object).Conditions()}
	return n.Object.GetDeletionTimestamp() == nil && status.GetCondition(commonv1.TypeReady).ObservedGeneration == 0 && s.composesOthers(ctx, n.Ref)
}

// composesOthers reports whether the object is an XR or claim to wait for. A preview waits for none.
func (s *scope) composesOthers(ctx context.Context, ref dependency.Reference) bool {
	return !s.in.Preview && s.in.IsXROrClaim != nil && isCustom(ref) && s.in.IsXROrClaim(ctx, ref.GVK.GroupKind())
}

func awaiting(ref dependency.Reference) string {
	return fmt.Sprintf("%s/%s has yet to compose its resources, which may need them. If this persists, check the Synced conditions of both objects", ref.GVK.Kind, ref.Name)
}
