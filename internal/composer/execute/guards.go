// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package execute

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/redact"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// externalNameFieldManager owns an external name that the pipeline has stopped setting, so that no later
// apply removes it, not even Crossplane's after a rollback.
const externalNameFieldManager = "crosswatch.io/external-name"

var externalNamePath = []string{"metadata", "annotations", v1.AnnotationExternalName}

func updateOf(req apply.Request) guard.Update {
	return guard.Update{Live: req.Live, Desired: req.Object, Manager: req.FieldManager}
}

// guardUpdate applies the plan's guards to the version on which the apply is conditional. It returns the request
// to send, unless it defers the task. It may be called concurrently.
func (e *executor) guardUpdate(ctx context.Context, t *task, req apply.Request) (_ apply.Request, err error) {
	if req.Live == nil || e.trace.Job.Mode == model.Crossplane {
		return req, nil
	}
	if req, err = e.guardExternalName(ctx, t, req); err != nil || t.deferred || !updateOf(req).IsDestructive() {
		return req, err
	}
	verdict, planned := e.trace.Plan.Guards.Updates[req.Live.GetUID()]
	if verdict == nil && (planned || e.trace.Job.IsPreview()) {
		return req, nil
	}
	if t.deferred, t.unplanned, t.waiting = true, !planned, !planned || errors.Is(verdict, model.ErrWaiting); t.waiting {
		return req, nil
	}
	return req, fmt.Errorf("cannot update %s so that its deletion destroys its external resource: %w. "+
		"To confirm the update, change the policy with `kubectl edit %s`", t.resource.Ref, verdict, model.KubectlTarget(t.resource.Ref))
}

func (e *executor) guardExternalName(ctx context.Context, t *task, req apply.Request) (apply.Request, error) {
	if guard.ExternalNameOf(req.Live) != "" && guard.ExternalNameOf(req.Object) == "" && protect.IsManaged(req.Live) {
		req.Object = withoutEmptyExternalName(req.Object)
	}
	if !updateOf(req).Abandons() {
		return req, nil
	}
	n := &model.Node{Observation: cmp.Or(t.observed, &render.Observation{Name: t.resource.Name, Ref: t.resource.Ref, Resource: req.Resource, Object: req.Live})}
	switch updateOf(req).Rename(guard.AddressClassOf(&e.trace.Job, e.trace.Observed.Rules, n), e.trace.Plan.Guards) {
	case guard.AllowRename:
	case guard.KeepName:
		return e.keepExternalName(ctx, t, req)
	case guard.RefuseRename:
		t.deferred = true
		return req, e.refuseRename(n, guard.ExternalNameOf(req.Live), guard.ExternalNameOf(req.Object))
	case guard.DeferRename:
		t.deferred = true
	}
	return req, nil
}

// withoutEmptyExternalName treats an empty name as omitted. A provider would fill it in after each apply.
func withoutEmptyExternalName(obj *unstructured.Unstructured) *unstructured.Unstructured {
	if _, found, _ := unstructured.NestedFieldNoCopy(obj.Object, externalNamePath...); found {
		obj = obj.DeepCopy()
		unstructured.RemoveNestedField(obj.Object, externalNamePath...)
	}
	return obj
}

// keepExternalName gives the stored name a second owner, so that the request only releases it.
func (e *executor) keepExternalName(ctx context.Context, t *task, req apply.Request) (_ apply.Request, err error) {
	name := guard.ExternalNameOf(req.Live)
	t.keptName = true
	if e.trace.Job.IsPreview() { // A dry run would not see the second owner.
		req.Object = req.Object.DeepCopy()
		return req, unstructured.SetNestedField(req.Object.Object, name, externalNamePath...)
	}
	keep := req
	keep.Object, keep.FieldManager, keep.Always = cluster.IdentityOnly(req.Live), externalNameFieldManager, true
	keep.Object.SetAnnotations(map[string]string{v1.AnnotationExternalName: name})
	if req.Live, _, err = e.client.Applier.Apply(ctx, keep); err != nil {
		return req, fmt.Errorf("cannot keep the external name of %s: %w", t.resource.Ref, err)
	}
	return req, nil
}

func (e *executor) refuseRename(n *model.Node, stored, desired string) error {
	if desired == guard.ExternalNameOf(n.Object) {
		return nil // The pipeline has yet to observe the stored name, which it may return.
	}
	return renameError(n.Ref, stored, desired, e.printableName(desired, stored))
}

// printableName redacts a desired external name, which may come from a Secret. It spares the parts that
// are in the XR or in a stored external name, because connection details often repeat those.
func (e *executor) printableName(desired, stored string) string {
	x := e.trace.Job.XR
	public := []string{stored, x.GetNamespace(), x.GetName(), fmt.Sprint(x.Object["spec"]), guard.ExternalNameOf(x.Unstructured)}
	for _, o := range e.trace.Observed.Observed {
		if protect.IsManaged(o.Object) {
			public = append(public, guard.ExternalNameOf(o.Object))
		}
	}
	return e.trace.Desired.Pipeline.Secrets.TextExcept(desired, public...)
}

func renameError(ref dependency.Reference, stored, desired, printable string) error {
	argument := shellQuote(desired)
	if printable != desired {
		argument = "<new name>"
	}
	return redact.SafeError(fmt.Sprintf("cannot change the external name of the protected %s from %q to %q, which would abandon its data: "+
		"revert the change, omit the name if the provider assigns it, or confirm it with `kubectl annotate %s --overwrite %s=%s`",
		ref, stored, printable, model.KubectlTarget(ref), v1.AnnotationExternalName, argument))
}

var shellWord = regexp.MustCompile(`^[\w./:@-]+$`)

// shellQuote keeps a tenant's input from adding to a command that an administrator copies.
func shellQuote(word string) string {
	if shellWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// recordGuards adds the effects of guardUpdate to the results.
func (e *executor) recordGuards(t *task) {
	res, before, out := t.resource, t.request.Live, &e.results
	if out.Postponed = out.Postponed || t.unplanned; t.deferred {
		e.deferred = append(e.deferred, render.IdentityOf(res.Ref))
	}
	// A dry run keeps the resource version, so its outcome is always Unchanged.
	if before == nil || t.stored == nil || t.outcome == apply.Unchanged && !e.trace.Job.IsPreview() {
		return
	}
	// Providers default the external name to the object's name.
	if old, now := guard.ExternalNameOf(before), cmp.Or(guard.ExternalNameOf(t.stored), t.stored.GetName()); old != "" && old != now && protect.IsManaged(before) {
		out.Abandoned = append(out.Abandoned, e.trace.Desired.Pipeline.Secrets.Text(fmt.Sprintf(
			"resource %q: the external name of %s changes from %q to %q, which abandons the external resource and its data: revert the change to go on using them",
			res.Name, res.Ref, old, now)))
	}
	if e.trace.Job.IsPreview() {
		out.Notes = append(out.Notes, notesOf(t)...)
	}
}

func notesOf(t *task) (notes []string) {
	res := t.resource
	if t.keptName {
		notes = append(notes, fmt.Sprintf("resource %q: the pipeline no longer sets the external name of the protected %s, which keeps it", res.Name, res.Ref))
	}
	if protect.Orphans(t.request.Live) && !guard.OrphansAfterResume(t.stored, res.Object) {
		notes = append(notes, fmt.Sprintf(
			"resource %q: deleting %s would no longer orphan its external resource, but destroy it", res.Name, res.Ref))
	}
	return notes
}
