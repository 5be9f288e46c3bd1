// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// An external resource that stays keeps its passwords. The garbage collector can reach a Secret before the XR
// learns of a deletion, so the XR labels the Secret in advance, and admission then detaches it instead.

// labelSecret returns the write that gives a Secret its labels, if it lacks one.
func (m *marker) labelSecret(s model.UsedSecret) []model.Step {
	if s.IsTerminating() || m.Rivals[s.Object.GetUID()] != protection.Different {
		return nil
	}
	labels, annotations := xr.KeptMigration(s.Object)
	keeper := m.keeperOf(s)
	setIfChanged(labels, xr.LabelKeptFor, string(xr.KeptFor(s.Object)), string(keeper))
	if protection.IsSecret(s.Object) && (keeper != "" || protection.IsKept(s.Object)) {
		setIfChanged(labels, v1.LabelClaimNamespace, s.Object.GetLabels()[v1.LabelClaimNamespace], m.teamOf(s.Object, keeper))
		m.markLeftover(s, keeper, labels, annotations)
	}
	if len(labels)+len(annotations) == 0 {
		return nil
	}
	patch := map[string]any{"metadata": map[string]any{"labels": labels, "annotations": annotations}}
	return []model.Step{{Object: s.Observation, Writes: []model.Write{update(s.Observation, patch)}, Failure: "cannot update the label " + xr.LabelKeptFor + " of " + s.Ref.String()}}
}

// setIfChanged adds a label or annotation to a patch if its value changes. An empty value removes it.
func setIfChanged(patch map[string]any, key, from, to string) {
	if from != to && to == "" {
		patch[key] = nil
	} else if from != to {
		patch[key] = to
	}
}

// keeperOf returns the value of xr.LabelKeptFor. A tenant can name any Secret, so the XR labels only one that would be
// deleted with its root XR, or that is its team's already.
func (m *marker) keeperOf(s model.UsedSecret) types.UID {
	keeper := xr.KeptFor(s.Object)
	isOfTeam := guard.Existing{State: &m.State, Object: s.Object}.IsKeptForTeam()
	if mr := m.own[keeper]; mr != nil && !m.goesOnKeeping(mr, s) {
		keeper = ""
	}
	for _, mr := range s.Users {
		// A shared resource keeps its label if the operator, and no user, has set it to orphan.
		needs := m.keepsOwnData(mr) || !isRivaled(mr) && guard.KeepsSecrets(m.job, m.Rules, &model.Node{Observation: mr})
		if needs && (isOfTeam || m.isUnderRoot(s)) {
			keeper = xr.KeptAlsoFor(keeper, mr.Object.GetUID())
		}
	}
	return keeper
}

// goesOnKeeping is also true for a managed resource that only observes by now, and for a Secret that it has written
// under a former name.
func (m *marker) goesOnKeeping(mr *model.Observation, s model.UsedSecret) bool {
	switch {
	case xr.IsPausedByHold(m.XR.Unstructured):
		return true // A prune labels the Secrets before it sets their resources to orphan.
	case isLeaving(mr.Object):
		return protection.OrphansWithXR(mr.Object)
	}
	uses := slices.Contains(s.Users, mr) || protection.OwnsSecret(mr.Object, s.Object)
	if m.keepsOwnData(mr) {
		return uses
	}
	return uses && protection.Orphans(mr.Object) && guard.ClassOf(m.job, m.Rules, &model.Node{Observation: mr}) != protection.Exempt
}

func (m *marker) isOwn(uid types.UID) bool { return uid == m.XR.GetUID() || m.own[uid] != nil }

// isUnderRoot reports whether the XR's root XR, or an XR or resource below that, has composed or written the Secret.
func (m *marker) isUnderRoot(s model.UsedSecret) bool {
	hasSameRoot := func(o *model.Observation) bool {
		labels := o.Object.GetLabels()
		if m.XR.GetNamespace() != "" {
			return labels[v1.LabelComposite] == m.XR.CompositeLabel() && o.Object.GetNamespace() == m.XR.GetNamespace()
		}
		return labels[v1.LabelComposite] == m.XR.CompositeLabel() && labels[v1.LabelClaimNamespace] == xr.TeamOf(m.XR.Unstructured)
	}
	return slices.ContainsFunc(s.Object.GetOwnerReferences(), func(o metav1.OwnerReference) bool { return m.isOwn(o.UID) }) ||
		xr.Of(s.Object).IsComposed() && hasSameRoot(s.Observation) || slices.ContainsFunc(s.Owners, hasSameRoot)
}

// teamOf returns the team's label of a Secret that is or was kept. Without an approval, it changes only with the team
// of the XR, as when a claim binds that. This needs all owners, so that two XRs do not overwrite each other's value.
func (m *marker) teamOf(secret *unstructured.Unstructured, keeper types.UID) string {
	labels, owners := secret.GetLabels(), secret.GetOwnerReferences()
	stored, mr := labels[v1.LabelClaimNamespace], m.own[keeper]
	hasAllOwners := !slices.ContainsFunc(owners, func(o metav1.OwnerReference) bool { return !m.isOwn(o.UID) })
	switch {
	case keeper == "" && labels[v1.LabelClaimName] == "":
		return ""
	case xr.Of(secret).IsComposed() && stored != "": // Its apply has priority.
		return stored
	case xr.KeptFor(secret) == "",
		hasAllOwners && stored == "" && (len(owners) > 0 || mr != nil),
		hasAllOwners && len(owners) > 0 && mr != nil && m.stays(mr):
		return xr.TeamOf(m.XR.Unstructured)
	}
	return stored
}

// markLeftover adds or removes xr.LabelLeftover. Detaching a Secret adds it too, but a generated password can have no
// owner to lose. An XR marks that only once, because another XR that names it would remove the label each time.
func (m *marker) markLeftover(s model.UsedSecret, keeper types.UID, labels, annotations map[string]any) {
	owners := s.Object.GetOwnerReferences()
	marked, detachedBy := s.Object.GetLabels()[xr.LabelLeftover], s.Object.GetAnnotations()[v1.AnnotationDetached]
	isOwned := slices.ContainsFunc(owners, func(o metav1.OwnerReference) bool { return m.isOwn(o.UID) && m.stays(m.own[o.UID]) })
	isOwnMark := m.own[types.UID(detachedBy)] != nil
	switch {
	case keeper == "", isOwned, slices.ContainsFunc(s.Users, m.stays):
		delete(labels, xr.LabelLeftover)
		setIfChanged(labels, xr.LabelLeftover, marked, "")
		if isOwned || isOwnMark {
			setIfChanged(annotations, v1.AnnotationDetached, detachedBy, "")
		}
	case len(owners) > 0, len(s.Users) == 0, marked != "":
	case xr.KeptFor(s.Object) == "":
		labels[xr.LabelLeftover] = "true"
	case !isOwnMark:
		labels[xr.LabelLeftover] = "true"
		annotations[v1.AnnotationDetached] = s.Users[0].Object.GetUID()
	}
}

// isLeaving is also true for an object that a prune or a hold has paused.
func isLeaving(obj *unstructured.Unstructured) bool {
	return obj.GetDeletionTimestamp() != nil || xr.IsPausedByHold(obj)
}

// stays reports whether nothing is about to delete the XR and, unless it is nil, one of its resources.
func (m *marker) stays(o *model.Observation) bool {
	return !isLeaving(m.XR.Unstructured) && (o == nil || !isLeaving(o.Object))
}

// takeovers saves the kept Secrets that the applies may overwrite, and gives the approved ones to the XR's team.
func (p *planner) takeovers() (steps []model.Step) {
	for _, t := range p.Observed.Takeovers {
		if p.refusals.Block(t.User.Namespace) {
			continue
		}
		step := model.Step{Object: t.Secret, Failure: "cannot take over " + t.Secret.Ref.String() + ", which has the password of an orphaned external resource"}
		if t.Copy != nil {
			step.Writes = append(step.Writes, model.Write{Op: model.Copy, Object: t.Secret, Desired: t.Copy})
		}
		if t.Approved && !p.Job.IsPreview() {
			labels := map[string]any{}
			setIfChanged(labels, v1.LabelClaimNamespace, t.Secret.Object.GetLabels()[v1.LabelClaimNamespace], xr.TeamOf(p.Job.XR.Unstructured))
			step.Writes = append(step.Writes, model.Write{Op: model.Patch, Object: t.Secret, Patch: model.MetadataPatch("labels", labels)})
		}
		steps = append(steps, step)
	}
	return steps
}
