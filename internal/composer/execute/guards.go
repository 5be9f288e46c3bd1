// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package execute

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/protection"
)

func updateOf(req apply.Request) guard.Update {
	return guard.Update{Live: req.Live, Desired: req.Object, Manager: req.FieldManager}
}

// guardUpdate applies the plan's guards to the version on which the apply is conditional. It returns the request
// to send, unless it defers the task. It may be called concurrently.
func (e *executor) guardUpdate(ctx context.Context, t *task, req apply.Request) (_ apply.Request, err error) {
	if req.Live == nil || e.values.Job.Mode == model.Crossplane {
		return req, nil
	}
	if req, err = e.guardAddress(ctx, t, req); err != nil {
		return req, err
	}
	if t.deferred || !updateOf(req).IsDestructive() {
		return req, nil
	}
	obstacle, planned := e.values.Plan.Guards.Updates[req.Live.GetUID()]
	decided := planned || e.values.Job.IsPreview()
	if decided && obstacle == nil {
		return req, nil
	}
	t.deferred = true
	t.unplanned = !planned
	t.waiting = !planned || errors.Is(obstacle, model.ErrWaiting)
	if t.waiting {
		return req, nil
	}
	return req, fmt.Errorf("cannot update %s so that its deletion destroys its external resource: %w. "+
		"To confirm the update, change the policy with `kubectl edit %s`", t.resource.Ref, obstacle, model.KubectlTarget(t.resource.Ref))
}

// guardAddress repeats the plan's check, because the object may have changed since.
func (e *executor) guardAddress(ctx context.Context, t *task, req apply.Request) (_ apply.Request, err error) {
	req.Object = withoutEmptyExternalName(req)
	verdict := updateOf(req).CheckAddress(e.values.Observed.ConfigDefaults)
	dropsName := updateOf(req).DropsName()
	if verdict.IsZero() && !dropsName {
		return req, nil
	}
	node := model.Overwrite{Resource: t.resource, Live: req.Live, Observed: t.observed}.Node()
	class := guard.AddressClassOf(&e.values.Job, e.values.Observed.Rules, node)
	moves := len(verdict.Refused) > 0
	verdict = verdict.For(class)
	if len(verdict.Refused) > 0 {
		e.refuse(t, class, verdict.Refused)
		return req, nil
	}
	for _, c := range verdict.Ignored {
		req.Object = without(req.Object, c.AddressPart)
	}
	if moves && e.values.Observed.Rules.MayProtectNamesake(req.Live) {
		if req, err = e.forgetCreation(ctx, t, req); err != nil {
			return req, err
		}
	}
	if dropsName && class != protection.Exempt {
		return e.keepExternalName(ctx, t, req)
	}
	return req, nil
}

// forgetCreation precedes an allowed change of the address. At the new one, the resource may find another XR's data.
func (e *executor) forgetCreation(ctx context.Context, t *task, req apply.Request) (apply.Request, error) {
	annotations := protection.CreationAnnotations(req.Live)
	if len(annotations) == 0 || e.values.Job.IsPreview() {
		return req, nil
	}
	removed := map[string]any{}
	for _, key := range annotations {
		removed[key] = nil
	}
	live := &model.Observation{Ref: t.resource.Ref, Resource: t.objects.Resource(), Object: req.Live}
	stored, err := e.patch(ctx, model.Write{Object: live, Patch: model.MetadataPatch("annotations", removed)}, true)
	if err != nil {
		return req, fmt.Errorf("cannot remove the provider's record of a creation from %s, whose address changes: %w", t.resource.Ref, err)
	}
	req.Live = cmp.Or(stored, req.Live)
	return req, nil
}

// refuse skips the update. It also ends all writes, with two exceptions: a teardown must go on, and
// a pipeline that only repeated an outdated address may return the stored one in its next run.
func (e *executor) refuse(t *task, class protection.Class, changes []guard.Change) {
	t.deferred = true
	isNew := func(c guard.Change) bool { return t.observed == nil || c.To != c.In(t.observed.Object) }
	if !e.values.Job.XR.IsDeleting() && slices.ContainsFunc(changes, isNew) {
		t.refusal = guard.Refusal(e.values, t.resource, class, changes)
		e.refused.Store(true)
	}
}

// withoutEmptyExternalName treats an empty name as omitted. A provider would fill it in after each apply.
func withoutEmptyExternalName(req apply.Request) *unstructured.Unstructured {
	if guard.ExternalNameOf(req.Live) != "" && guard.ExternalNameOf(req.Object) == "" && protection.IsManaged(req.Live) {
		return without(req.Object, protection.ExternalName)
	}
	return req.Object
}

func without(obj *unstructured.Unstructured, part *protection.AddressPart) *unstructured.Unstructured {
	if _, found, _ := unstructured.NestedFieldNoCopy(obj.Object, part.Path...); found {
		obj = obj.DeepCopy()
		unstructured.RemoveNestedField(obj.Object, part.Path...)
	}
	return obj
}

// keepExternalName gives the stored name a second owner, so that the request only releases it.
func (e *executor) keepExternalName(ctx context.Context, t *task, req apply.Request) (_ apply.Request, err error) {
	name := guard.ExternalNameOf(req.Live)
	t.keptName = true
	if e.values.Job.IsPreview() { // A dry run would not see the second owner.
		req.Object = req.Object.DeepCopy()
		return req, unstructured.SetNestedField(req.Object.Object, name, protection.ExternalName.Path...)
	}
	keep := req
	keep.Object = cluster.IdentityOnly(req.Live)
	keep.FieldManager = v1.ExternalNameFieldManager
	keep.Always = true
	keep.Object.SetAnnotations(map[string]string{v1.AnnotationExternalName: name})
	if req.Live, _, err = e.client.Applier.Apply(ctx, keep); err != nil {
		return req, fmt.Errorf("cannot keep the external name of %s: %w", t.resource.Ref, err)
	}
	return req, nil
}

// recordGuards adds the effects of guardUpdate to the results.
func (e *executor) recordGuards(t *task) {
	res := t.resource
	before := t.request.Live
	out := &e.results
	if t.unplanned || t.deleted {
		out.Postponed = true
	}
	if t.deferred {
		e.deferred = append(e.deferred, model.IdentityOf(res.Ref))
	}
	// A dry run keeps the resource version, so its outcome is always Unchanged.
	unchanged := t.outcome == apply.Unchanged && !e.values.Job.IsPreview()
	if before == nil || t.stored == nil || unchanged {
		return
	}
	// Providers default the external name to the object's name.
	old := guard.ExternalNameOf(before)
	now := cmp.Or(guard.ExternalNameOf(t.stored), t.stored.GetName())
	if old != "" && old != now && protection.ReadsExternalName(before) {
		out.Abandoned = append(out.Abandoned, guard.Abandonment(e.values, res, old, now))
	}
	if e.values.Job.IsPreview() && t.keptName {
		out.Notes = append(out.Notes, fmt.Sprintf("resource %q: the pipeline no longer sets the external name of %s, which keeps it", res.Name, res.Ref))
	}
}
