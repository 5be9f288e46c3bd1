// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Teardown says who deletes the resources of a deleting XR.
type Teardown uint8

const (
	// ByGarbageCollector releases the resources; see Release.
	ByGarbageCollector Teardown = iota
	// ByOperator deletes all resources at once; see DeleteAll.
	ByOperator
	// ByPipeline deletes the resources that the pipeline omits; see Make.
	ByPipeline
)

// TeardownOf returns the teardown of a deleting XR. If that ignores the XR's deletion policy, it also returns the cause.
func TeardownOf(job *model.Job) (_ Teardown, ignoredBecause string) {
	switch policy := job.XR.EffectiveDeletionPolicy(); {
	case job.XR.HasFinalizer(metav1.FinalizerOrphanDependents):
		return ByGarbageCollector, model.ErrOrphaned.Error()
	case policy == v1.DeletionBackground:
		return ByGarbageCollector, ""
	case policy == v1.DeletionForeground:
		return ByOperator, ""
	case !job.Guarded && job.XR.HasFinalizer(metav1.FinalizerDeleteDependents):
		// The garbage collector would delete each resource as soon as the pipeline creates it.
		return ByGarbageCollector, "the XR was deleted with foreground propagation while admission webhooks are disabled"
	}
	return ByPipeline, ""
}

// DeleteAll deletes the resources that a deleting XR controls, and ends the teardown once none is left. Composed
// Usages keep their labels, and therefore protect their objects until the using objects are gone.
func DeleteAll(job *model.Job, observed *model.Observed) model.Plan {
	plan := deleting(job, observed, observed.Controlled())
	plan.EndsTeardown = len(plan.Removals) == 0
	return plan
}

// Release leaves the resources of a deleting XR to the garbage collector. Under foreground propagation it deletes
// the guarded resources instead, because the garbage collector backs off for many minutes after denials.
func Release(job *model.Job, observed *model.Observed) model.Plan {
	return deleting(job, observed, slices.DeleteFunc(observed.Controlled(), func(o *model.Observation) bool {
		return !job.XR.HasFinalizer(metav1.FinalizerDeleteDependents) || !xr.IsGuardedBy(o.Object, job.XR)
	}))
}

func deleting(job *model.Job, observed *model.Observed, objects []*model.Observation) (plan model.Plan) {
	for _, o := range observed.Found {
		plan.Dependencies = append(plan.Dependencies, o.Ref)
	}
	for _, o := range objects {
		writes := deleteWrites(job, model.Delete, o)
		if protection.IsKept(o.Object) && !o.IsTerminating() && !job.IsPreview() {
			writes = keepWrites(job, o)
		}
		plan.Removals = append(plan.Removals, model.Step{Object: o, Writes: writes, Failure: fmt.Sprintf("resource %q: cannot delete %s", o.Name, o.Ref)})
	}
	return plan
}
