// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// An external resource that is also managed outside the root XR outlasts this XR, whose owner cannot consent for
// the other. Its managed resource has its own UID in xr.LabelKeptFor, because the other's may be secret.

// isRivaled also accepts the UID that a restored resource had before.
func isRivaled(o *model.Observation) bool {
	keeper := xr.KeptFor(o.Object)
	_, isSecret := protection.SecretOf(o.Object)
	return keeper == o.Object.GetUID() || keeper != "" && !isSecret
}

// labelRivaled adds or removes that label, given the rival or nil. A deleting XR orphans the resource at once, unless
// it will apply it again, or leaves it in place.
func labelRivaled(job *model.Job, o, rival *model.Observation) []model.Step {
	orphans := protection.Orphans(o.Object)
	mustLabel := rival != nil && !orphans
	teardown, _ := TeardownOf(job)
	var write model.Write
	switch {
	case o.IsTerminating(), orphans && job.XR.IsDeleting():
		return nil
	case mustLabel && job.XR.IsDeleting() && teardown != ByPipeline && !job.XR.HasFinalizer(metav1.FinalizerOrphanDependents):
		write = model.Write{Op: model.Orphan, Object: o, Patch: keptFor(o.Object.GetUID())}
		write.Patch["spec"], _ = protection.OrphanSpec(o.Object)
	case mustLabel == isRivaled(o):
		return nil
	case mustLabel:
		write = update(o, keptFor(o.Object.GetUID()))
	default:
		write = update(o, keptFor(nil))
	}
	failure := fmt.Sprintf("cannot keep the external resource of %s, which is also managed outside this XR", o.Ref)
	steps := []model.Step{{Object: o, Writes: []model.Write{write}, Failure: failure}}
	// No event tells the XR of the older resource about the pair. This write does, once, and that XR decides on the label.
	if mustLabel && xr.Of(rival.Object).IsComposed() && xr.KeptFor(rival.Object) == "" && !protection.Orphans(rival.Object) {
		notice := model.Write{Op: model.Notify, Object: rival, Patch: keptFor(rival.Object.GetUID())}
		steps = append([]model.Step{{Object: rival, Writes: []model.Write{notice}, Failure: failure}}, steps...)
	}
	return steps
}

func keptFor(uid any) map[string]any {
	return model.MetadataPatch("labels", map[string]any{xr.LabelKeptFor: uid})
}
