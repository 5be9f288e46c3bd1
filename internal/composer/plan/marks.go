// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A marker derives one model.Marks.
type marker struct {
	*model.Marked
	model.State
	job *model.Job
	// own has the resources that the XR controls.
	own map[types.UID]*model.Observation
}

// Marks returns the XR's marks. It has no writes if they are all set, or if the read has failed.
func Marks(job *model.Job, in *model.Marked) model.Marks {
	m := &marker{Marked: in, State: job.State(), job: job, own: map[types.UID]*model.Observation{}}
	marks := model.Marks{ProtectedData: m.protectedData()}
	if in.Err != nil {
		return marks
	}
	releases := in.EndsTeardown && m.XR.HasFinalizer(v1.FinalizerComposite) && !m.XR.HasFinalizer(metav1.FinalizerOrphanDependents)
	var rivaled []model.Step
	for _, o := range in.Resources {
		marks.Guards = append(marks.Guards, m.labelGuarded(o)...)
		if !m.Controls(o.Object) {
			continue
		}
		m.own[o.Object.GetUID()] = o
		rivaled = append(rivaled, m.labelRivaled(o)...)
		if releases && xr.IsPausedByHold(o.Object) { // The garbage collector alone would leave it terminating forever.
			marks.Releases = append(marks.Releases, model.Step{Object: o, Writes: deleteWrites(job, model.Release, o), Failure: "cannot delete the paused " + o.Ref.String()})
		}
	}
	for _, secret := range in.Secrets {
		marks.Labels = append(marks.Labels, m.labelSecret(secret)...)
	}
	marks.Labels = append(marks.Labels, rivaled...) // The Secrets come first, because a resource that is set to orphan has no rival.
	marks.Notices = notify(in.Exposed)
	marks.Warnings = warnOfNamesakes(in.Suspects)
	return marks
}

// protectedData is no less than the stored value if some resources are unknown.
func (m *marker) protectedData() xr.ProtectedData {
	stored := m.XR.Records().ProtectedData
	if m.Rules == nil || m.XR.IsDeleting() {
		return stored
	}
	objects := make([]*unstructured.Unstructured, len(m.Resources))
	for i, o := range m.Resources {
		objects[i] = o.Object
	}
	if data := m.Rules.DataOf(m.XR.Unstructured, objects); m.Complete || data.Count >= stored.Count {
		data.Orphans = data.Orphans && m.Complete
		return data
	}
	return stored
}

// newData returns Plan.NewData. A new managed resource can import a database long before the other applies end.
// It leaves out the resources whose creation has failed before, so that each retry does not change the status twice.
func (p *planner) newData() xr.ProtectedData {
	x := p.Job.XR
	if p.Job.IsPreview() || x.IsDeleting() || x.Records().ProtectedData.Count > 0 {
		return xr.ProtectedData{}
	}
	referenced := map[model.Identity]bool{}
	if xr.Of(x.Unstructured).Condition(commonv1.TypeSynced).Status == corev1.ConditionFalse {
		for _, ref := range p.Observed.ResourceRefs() {
			referenced[model.IdentityOf(ref)] = true
		}
	}
	observed := p.Observed.ByIdentity()
	var names []string
	for _, res := range p.Apply {
		id := model.IdentityOf(res.Ref)
		isNew := observed[id] == nil && !referenced[id]
		isRestored := observed[id] != nil && observed[id].Restored
		if res.Err == nil && !p.refusals.Block(res.Ref.Namespace) && (isNew || isRestored) && guard.ClassOf(&p.Job, p.Observed.Rules, desiredNode(res)) == protection.Protected {
			names = append(names, xr.IDOf(res.Object).String())
		}
	}
	return protection.Summarize(names)
}

// labelGuarded adds or removes xr.LabelTeardownGuard.
func (m *marker) labelGuarded(o *model.Observation) []model.Step {
	want := m.Guarded && !m.EndsTeardown && m.Controls(o.Object)
	awaitsRelease := m.XR.IsDeleting() && !m.Guarded && !m.EndsTeardown // Release finds its objects by the label.
	if want == xr.IsGuardedBy(o.Object, m.XR) || o.IsTerminating() || awaitsRelease {
		return nil
	}
	labels := map[string]any{xr.LabelTeardownGuard: nil}
	writes := []model.Write{{Op: model.Patch, Object: o, Patch: model.MetadataPatch("labels", labels)}}
	switch {
	case want:
		labels[xr.LabelTeardownGuard] = m.XR.GetUID()
	case m.EndsTeardown:
		writes[0].Op = model.Notify // This is the way out of every stuck teardown, and the webhook ignores a label that remains.
	case m.Guarded && !m.XR.IsDeleting():
		// The garbage collector may have removed the owner reference for a deletion that the cache has
		// yet to see. The teardown then recognizes the object only by this label.
		writes = append([]model.Write{{Op: model.VerifyXR, Object: o}}, writes...)
	}
	return []model.Step{{Object: o, Writes: writes, Failure: fmt.Sprintf("resource %q: cannot update the label %s of %s", o.Name, xr.LabelTeardownGuard, o.Ref)}}
}
