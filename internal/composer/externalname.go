// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/redact"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// externalNameFieldManager owns an external name that the pipeline has stopped setting, so that no later
// apply removes it, not even Crossplane's after a rollback.
const externalNameFieldManager = "crosswatch.io/external-name"

var externalNamePath = []string{"metadata", "annotations", v1.AnnotationExternalName}

func externalNameOf(obj *unstructured.Unstructured) string {
	name, _, _ := unstructured.NestedString(obj.Object, externalNamePath...)
	return name
}

// hasApplied reports whether the request's field manager owns a field of the stored object. An apply
// that omits such a field removes it.
func hasApplied(req apply.Request, path ...string) bool {
	return slices.ContainsFunc(xr.ManagedFields(req.Live), func(e xr.ManagedFieldsEntry) bool {
		return e.Applied && e.Manager == req.FieldManager && e.Owns(path...)
	})
}

// abandons reports whether the request would point a managed resource away from an external resource.
func abandons(req apply.Request) bool {
	stored, desired := externalNameOf(req.Live), externalNameOf(req.Object)
	return stored != "" && stored != desired && protect.IsManaged(req.Live) &&
		(desired != "" || hasApplied(req, externalNamePath...)) && !protect.MayRename(req.Live, req.Object)
}

// findRenames sets s.keepsName and s.refusesName before any write, because the mistake that renames a database
// usually renames or omits its logins too.
func (s *scope) findRenames(ctx context.Context) error {
	s.rules = sync.OnceValues(func() (*protect.Rules, error) { return s.in.Deletions.ProtectionRules(ctx) })
	for _, res := range s.plan.Apply {
		o := s.observations[render.IdentityOf(res.Ref)]
		if o == nil || externalNameOf(o.Object) == externalNameOf(res.Object) {
			continue
		}
		req := s.applyRequest(res.Object, o.Resource)
		if req.Live = o.Object; !abandons(req) {
			continue
		}
		switch class, err := s.classOfOwn(o); {
		case err != nil:
			return err
		case class == protect.Protected:
			s.keepsName, s.refusesName = true, s.refusesName || externalNameOf(res.Object) != ""
		}
	}
	return nil
}

// guardExternalName returns a request that leaves a protected managed resource on its external resource, and
// the others of the XR while it does that.
// It returns an error if the pipeline desires another one. It may be called concurrently.
func (s *scope) guardExternalName(ctx context.Context, task *applyTask, req apply.Request) (apply.Request, error) {
	if externalNameOf(req.Live) != "" && externalNameOf(req.Object) == "" && protect.IsManaged(req.Live) {
		req.Object = withoutEmptyExternalName(req.Object)
	}
	if !abandons(req) {
		return req, nil
	}
	res := task.resource
	o := cmp.Or(s.observations[render.IdentityOf(res.Ref)], &render.Observation{Name: res.Name, Ref: res.Ref, Resource: req.Resource, Object: req.Live})
	class, err := s.classOfOwn(o)
	switch {
	case err != nil, class == protect.Exempt:
		return req, err
	case externalNameOf(req.Object) == "" && (class == protect.Protected || s.keepsName):
		return s.keepExternalName(ctx, task, req)
	case class == protect.Protected:
		task.deferred = true
		return req, s.refuseRename(ctx, o, externalNameOf(req.Live), externalNameOf(req.Object))
	}
	task.deferred = s.refusesName // The protected resource reports the failure.
	return req, nil
}

func (s *scope) classOfOwn(o *render.Observation) (protect.Class, error) {
	rules, err := s.rules()
	n := &node{Observation: o}
	present, former := s.compositionsOf(n)
	return s.classOf(n, rules, present, former), err
}

func (s *scope) refuseRename(ctx context.Context, o *render.Observation, stored, desired string) (err error) {
	if desired == externalNameOf(o.Object) {
		return nil // The pipeline has yet to observe the stored name, which it may return.
	}
	if present, former := s.compositionsOf(&node{Observation: o}); former != present && !o.IsMarkedHeld() && !s.in.Preview {
		// The next reconcile would not know the former Composition, whose rules may be the only protection.
		err = s.patchMetadata(ctx, o, "annotations", object{v1.AnnotationHeld: former})
	}
	return cmp.Or(err, renameError(o.Ref, stored, desired, s.printableName(desired, stored)))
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
func (s *scope) keepExternalName(ctx context.Context, task *applyTask, req apply.Request) (_ apply.Request, err error) {
	name := externalNameOf(req.Live)
	task.keptName = true
	if s.in.Preview { // A dry run would not see the second owner.
		req.Object = req.Object.DeepCopy()
		return req, unstructured.SetNestedField(req.Object.Object, name, externalNamePath...)
	}
	keep := req
	keep.Object, keep.FieldManager, keep.Always = identityOnly(req.Live), externalNameFieldManager, true
	keep.Object.SetAnnotations(map[string]string{v1.AnnotationExternalName: name})
	if req.Live, _, err = s.applier.Apply(ctx, keep); err != nil {
		return req, fmt.Errorf("cannot keep the external name of %s: %w", task.resource.Ref, err)
	}
	return req, nil
}

// printableName redacts a desired external name, which may come from a Secret. It spares the parts that
// are in the XR or in a stored external name, because connection details often repeat those.
func (s *scope) printableName(desired, stored string) string {
	public := []string{stored, s.key.Namespace, s.key.Name, fmt.Sprint(s.in.XR.Object["spec"]), externalNameOf(s.in.XR.Unstructured)}
	for _, o := range s.state.Observed {
		if protect.IsManaged(o.Object) {
			public = append(public, externalNameOf(o.Object))
		}
	}
	return s.out.Secrets.TextExcept(desired, public...)
}

func renameError(ref dependency.Reference, stored, desired, printable string) error {
	argument := shellQuote(desired)
	if printable != desired {
		argument = "<new name>"
	}
	return redact.SafeError(fmt.Sprintf("cannot change the external name of the protected %s from %q to %q, which would abandon its data: "+
		"revert the change, omit the name if the provider assigns it, or confirm it with `kubectl annotate %s --overwrite %s=%s`",
		ref, stored, printable, KubectlTarget(ref), v1.AnnotationExternalName, argument))
}

var shellWord = regexp.MustCompile(`^[\w./:@-]+$`)

// shellQuote keeps a tenant's input from adding to a command that an administrator copies.
func shellQuote(word string) string {
	if shellWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// KubectlTarget returns the arguments that name an object for kubectl, as in "kind.group/name -n namespace".
func KubectlTarget(ref dependency.Reference) string {
	target := strings.ToLower(ref.GVK.GroupKind().String()) + "/" + ref.Name
	if ref.Namespace != "" {
		target += " -n " + ref.Namespace
	}
	return target
}

// reportExternalName reports an apply that points a managed resource away from its external resource.
func (s *scope) reportExternalName(res *render.Resource, before, after *unstructured.Unstructured) {
	if before == nil || after == nil || !protect.IsManaged(before) {
		return
	}
	// Providers default the external name to the object's name.
	old, now := externalNameOf(before), cmp.Or(externalNameOf(after), after.GetName())
	if old != "" && old != now {
		s.out.Abandoned = append(s.out.Abandoned, s.out.Secrets.Text(fmt.Sprintf(
			"resource %q: the external name of %s changes from %q to %q, which abandons the external resource and its data: revert the change to go on using them",
			res.Name, res.Ref, old, now)))
	}
}
