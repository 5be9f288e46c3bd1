// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// An external resource that is, or may be, also managed outside the root XR outlasts this XR, whose owner cannot consent for
// the other. Its managed resource has its own UID in xr.LabelKeptFor, because the other's may be secret.

// isRivaled also accepts the UID that a restored resource had before.
func isRivaled(o *model.Observation) bool {
	keeper := xr.KeptFor(o.Object)
	_, isSecret := protection.SecretOf(o.Object)
	return keeper == o.Object.GetUID() || keeper != "" && !isSecret
}

// labelRivaled adds or removes that label. A deleting XR orphans the resource at once, unless
// it will apply it again, or leaves it in place.
func (m *marker) labelRivaled(o *model.Observation) []model.Step {
	orphans := protection.Orphans(o.Object)
	mustLabel := m.Rivals[o.Object.GetUID()] != protection.Different
	teardown, _ := TeardownOf(m.job)
	var write model.Write
	switch {
	case o.IsTerminating(), orphans && m.XR.IsDeleting():
		return nil
	case mustLabel && m.XR.IsDeleting() && teardown != ByPipeline && !m.XR.HasFinalizer(metav1.FinalizerOrphanDependents):
		write = model.Write{Op: model.Orphan, Object: o, Patch: keptFor(o.Object.GetUID())}
		write.Patch["spec"], _ = protection.OrphanSpec(o.Object)
	case mustLabel == isRivaled(o):
		return nil
	case mustLabel:
		write = update(o, keptFor(o.Object.GetUID()))
	default:
		write = update(o, keptFor(nil))
	}
	return []model.Step{{Object: o, Writes: []model.Write{write}, Failure: fmt.Sprintf("cannot keep the external resource of %s, which may also be managed outside this XR", o.Ref)}}
}

// notify labels resources of other XRs, which no event has told about their rival. Each of those XRs then decides on the label.
func notify(exposed []*model.Observation) (steps []model.Step) {
	for _, o := range exposed {
		steps = append(steps, model.Step{Object: o, Writes: []model.Write{{Op: model.Notify, Object: o, Patch: keptFor(o.Object.GetUID())}}})
	}
	return steps
}

// keepsOwnData reports whether the operator will orphan a resource whose data no other XR may have the passwords for.
func (m *marker) keepsOwnData(o *model.Observation) bool {
	return m.Rivals[o.Object.GetUID()] == protection.Unknown && guard.ClassOf(m.job, m.Rules, &model.Node{Observation: o}) != protection.Exempt
}

func warnOfNamesakes(suspects []*model.Observation) (warnings []pipeline.Result) {
	for _, o := range suspects {
		warning := pipeline.Warningf(protection.ReasonPolicyIgnored, "resource %q: %s found the existing external resource %q, and a managed resource outside this XR has "+
			"that name too. Check whether the two are one. While the other exists, the operator will orphan the external resource instead of destroying it",
			o.Name, xr.IDOf(o.Object), protection.AddressOf(o.Object).Name().External)
		warnings = append(warnings, warning)
	}
	return warnings
}

func keptFor(uid any) map[string]any {
	return model.MetadataPatch("labels", map[string]any{xr.LabelKeptFor: uid})
}
