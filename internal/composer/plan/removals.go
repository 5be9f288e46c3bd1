// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// removals returns the writes to the undesired objects: it marks those that are held, prepares the confirmed
// deletions, and deletes what is due. It deletes no object that a user has confirmed until all of those that are due
// are prepared.
func (p *planner) removals(deletions *model.Deletions, omissions []omission) (steps []model.Step) {
	var needNoConsent, confirmed []*model.Observation
	if p.Job.IsPreview() {
		for _, o := range omissions {
			if o.facts.Incomplete == "" {
				needNoConsent = append(needNoConsent, o.top())
			}
		}
		return p.deleteAll(slices.Concat(needNoConsent, deletions.Terminating()))
	}
	for _, o := range omissions {
		steps = append(steps, p.markOrAdopt(o)...)
	}
	prepared := true
	for _, o := range omissions {
		if o.facts.Unknown != "" {
			continue
		}
		preparations, ready := p.prepare(o)
		steps = append(steps, preparations...)
		if !o.IsDue() {
			continue
		}
		switch {
		case !ready:
			prepared = false
		case o.NeedsConsent:
			confirmed = append(confirmed, o.top())
		default:
			needNoConsent = append(needNoConsent, o.top())
		}
	}
	if !prepared {
		confirmed = nil
		p.wakeIn(model.RetryDelay)
	}
	confirmed = p.withoutCredentials(deletions, confirmed)
	confirmed = slices.DeleteFunc(confirmed, p.awaitsItsUser)
	needNoConsent = slices.DeleteFunc(needNoConsent, p.awaitsItsUser)
	return append(steps, p.inWaves(deletions, needNoConsent, confirmed)...)
}

// markOrAdopt annotates a held object, so that its hold survives a backup and restore. It adopts a
// restored object only once no hold depends on the fact that it was restored.
func (p *planner) markOrAdopt(o omission) []model.Step {
	top := o.top()
	step := model.Step{Object: top, Failure: fmt.Sprintf("resource %q: cannot update %s, which is no longer desired", top.Name, top.Ref)}
	switch {
	case !top.Restored && o.NeedsConsent && !o.IsDue() && !top.IsMarkedHeld():
		step.Writes = []model.Write{update(top, model.MetadataPatch("annotations", map[string]any{v1.AnnotationHeld: "true"}))}
	case top.Restored && o.facts.Unknown == "" && p.mayAdopt(o):
		adopted := top.Object.DeepCopy()
		step.Err = p.Observed.SetController(adopted)
		step.Writes = []model.Write{{Op: model.VerifyXR, Object: top}, update(top, model.MetadataPatch("ownerReferences", adopted.GetOwnerReferences()))}
	default:
		return nil
	}
	return []model.Step{step}
}

func (p *planner) mayAdopt(o omission) bool {
	if o.NeedsConsent {
		return p.Job.XR.OwnHold().Lists(o.top().Object.GetUID())
	}
	return o.facts.Incomplete == ""
}

func update(o *model.Observation, patch map[string]any) model.Write {
	return model.Write{Op: model.Update, Object: o, Patch: patch}
}

func detach(o *model.Observation) model.Write {
	return model.Write{Op: model.Detach, Object: o, Patch: protection.DetachPatch(o.Object)}
}

// deleteAll leaves a Secret that must stay. A preview shows that as a deletion whose effect is Orphans.
func (p *planner) deleteAll(objects []*model.Observation) []model.Step {
	steps := make([]model.Step, len(objects))
	for i, o := range objects {
		step := &steps[i]
		step.Object = o
		step.Failure = fmt.Sprintf("resource %q: cannot delete %s, which is no longer desired", o.Name, o.Ref)
		if p.secrets.keeps(o) && !p.Job.IsPreview() {
			step.Writes = keepWrites(&p.Job, o)
			continue
		}
		step.Writes, step.Err = p.detachUsage(o)
		step.Writes = append(step.Writes, deleteWrites(&p.Job, model.Delete, o)...)
	}
	return steps
}

// deleteWrites deletes an object, and then lets its controller finish that.
func deleteWrites(job *model.Job, op model.Op, o *model.Observation) []model.Write {
	return append([]model.Write{{Op: op, Object: o, Options: deleteOptions(job, o.Object)}}, resumeDeleted(o)...)
}

// deleteOptions returns the options for deleting a composed resource. The UID protects a recreated one. The
// teardown webhook tells these requests from the operator's others by their foreground propagation or, failing
// that, by their grace period, which custom resources ignore.
func deleteOptions(job *model.Job, obj *unstructured.Unstructured) metav1.DeleteOptions {
	options := *metav1.NewPreconditionDeleteOptions(string(obj.GetUID()))
	options.PropagationPolicy = new(metav1.DeletePropagationForeground)
	if needsDependents(job, obj) {
		options.PropagationPolicy = new(metav1.DeletePropagationBackground)
		options.GracePeriodSeconds = new(int64(0))
	}
	return options
}

// needsDependents reports whether the garbage collector must leave the object's dependents alone
// while its controller finalizes it. An XR with a deletion policy deletes them itself. A managed
// resource owns the ProviderConfigUsage that keeps its ProviderConfig.
func needsDependents(job *model.Job, obj *unstructured.Unstructured) bool {
	x := xr.New(obj, false)
	switch policy := x.EffectiveDeletionPolicy(); {
	case policy == v1.DeletionPipeline:
		return true
	case obj.GetLabels()[protectionv1beta1.LabelInUse] == "true" && !job.XR.IsDeleting():
		return false // A Usage denies the request, and the execute stage must recognize its record if the object returns.
	case x.HasFinalizer(v1.FinalizerComposite), x.HasFinalizer(v1.FinalizerClaim):
		return policy == v1.DeletionForeground
	}
	return protection.IsManaged(obj)
}

func isUsage(o *model.Observation) bool { return protectionv1beta1.IsUsage(o.Ref.GVK.GroupKind()) }

func isComposedUsage(o *model.Observation) bool {
	return isUsage(o) && o.Object.GetLabels()[v1.LabelComposite] != ""
}

// usageObject returns the object in a Usage's spec.by or spec.of, as "Kind/name".
func usageObject(usage *model.Observation, side string) string {
	ref := model.UsageObject(usage, side)
	return ref.GVK.Kind + "/" + ref.Name
}

// awaitsItsUser reports whether the object is a Usage whose using object the XR has yet to delete. That
// deletion can be denied, and then reverted. A Usage that was deleted first would wait for it forever.
func (p *planner) awaitsItsUser(o *model.Observation) bool {
	return slices.ContainsFunc(p.surroundings.Users[o.Object.GetUID()].Objects, func(user *model.Observation) bool {
		return slices.ContainsFunc(p.Delete, func(undesired *model.Observation) bool {
			return undesired.Object.GetUID() == user.Object.GetUID() && undesired != o && !undesired.IsTerminating()
		})
	})
}

// detachUsage removes the labels that mark an undesired Usage as composed. With them, its deletion
// waits for its using object. They therefore stay while that object is on its way out too, so that the used
// object outlives it. That object can itself outlive the nested XR or claim with which it is deleted.
// Other kinds keep the labels, which saves a write.
func (p *planner) detachUsage(o *model.Observation) ([]model.Write, error) {
	users := p.surroundings.Users[o.Object.GetUID()]
	if !isComposedUsage(o) || users.ParentGone || slices.ContainsFunc(users.Objects, p.isLeaving) {
		return nil, nil
	}
	labels := map[string]any{v1.LabelComposite: nil, v1.LabelClaimName: nil, v1.LabelClaimNamespace: nil}
	return []model.Write{{Op: model.Patch, Object: o, Patch: model.MetadataPatch("labels", labels)}}, users.Err
}

// isLeaving reports whether an object from the cache is a composed resource that the XR does not keep. The
// XR may have seen on the API server that it is gone, in which case p.Delete no longer has it.
func (p *planner) isLeaving(cached *model.Observation) bool {
	same := func(o *model.Observation) bool { return o.Object.GetUID() == cached.Object.GetUID() }
	if slices.ContainsFunc(p.Delete, same) {
		return true
	}
	isComposed := cached.Name != "" && p.Observed.Controls(cached.Object)
	return isComposed && !slices.ContainsFunc(p.Observed.Composed, same)
}
