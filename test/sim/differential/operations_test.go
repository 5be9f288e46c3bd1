// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// An operation runs once in each namespace. All its random choices are made beforehand.
type operation struct {
	description string
	run         func(context.Context, namespace) error
}

// randomOperation returns nil if the chosen operation does not apply to the current objects.
func (s *scenario) randomOperation() *operation {
	var choices []func() *operation
	for _, c := range []struct {
		weight   int
		generate func() *operation
	}{
		{6, s.editResource}, {2, s.replaceResource}, {4, s.editSpec}, {3, s.revertEdit}, {1, s.editInBurst},
		{5, s.changeRequired}, {1, s.reportStatus},
		{6, s.overwriteField}, {9, s.corruptField}, {2, s.stripMetadata},
		{2, s.deleteComposed}, {1, s.recreateXR},
	} {
		choices = append(choices, slices.Repeat([]func() *operation{c.generate}, c.weight)...)
	}
	return pick(s, choices...)()
}

func pick[T any](s *scenario, choices ...T) T { return choices[s.rand.IntN(len(choices))] }

// pickComposed prefers the previous resource, because most bugs need several operations on one
// object.
func (s *scenario) pickComposed() string {
	if s.target == "" || s.rand.IntN(3) == 0 {
		s.target = pick(s, sortedKeys(composed)...)
	}
	return s.target
}

// pickDriftTarget returns a composed resource, or the XR with the template of its status.
func (s *scenario) pickDriftTarget() (string, template) {
	if s.rand.IntN(6) == 0 {
		return xrName, statusTemplate
	}
	key := s.pickComposed()
	return key, composed[key]
}

func (s *scenario) pickField(t template) (path string, value any) {
	path = pick(s, sortedKeys(t.fields)...)
	return path, pick(s, fromYAML[[]any](t.fields[path])...)
}

func (s *scenario) variant(t template) map[string]any {
	obj := fromYAML[map[string]any](t.base)
	for _, path := range sortedKeys(t.fields) {
		set(obj, path, pick(s, fromYAML[[]any](t.fields[path])...))
	}
	return obj
}

func (s *scenario) randomXR() map[string]any {
	spec := s.variant(specTemplate)
	set(spec, "status", s.variant(statusTemplate)["status"])
	for _, key := range sortedKeys(composed) {
		set(spec, "resources."+key, s.variant(composed[key]))
	}
	return map[string]any{"spec": spec}
}

// current returns the value of a field in the reference's namespace, or nil.
func (s *scenario) current(key, path string) any {
	if obj := s.want.objects[key]; obj != nil {
		return get[any](obj.Object, path)
	}
	return nil
}

func setOperation(key, path string, value any, update bool) *operation {
	return &operation{
		fmt.Sprintf("set %s %s = %s (update: %t)", key, path, toJSON(value), update),
		func(ctx context.Context, n namespace) error { return n.setField(ctx, key, path, value, update) },
	}
}

func (s *scenario) change(key, path string, value any) *operation {
	if s.want.objects[key] == nil || toJSON(s.current(key, path)) == toJSON(value) {
		return nil
	}
	return setOperation(key, path, value, key != xrName && pick(s, true, false))
}

func (s *scenario) remove(key string) *operation {
	if s.want.objects[key] == nil {
		return nil
	}
	return &operation{"delete " + key, func(ctx context.Context, n namespace) error { return n.delete(ctx, key) }}
}

func (s *scenario) editXR(path string, value any) *operation {
	op := s.change(xrName, path, value)
	if op != nil {
		s.undo = setOperation(xrName, path, s.current(xrName, path), false)
	}
	return op
}

// editResource changes one field of a desired resource, or desires the resource again.
func (s *scenario) editResource() *operation {
	key := s.pickComposed()
	resource := "spec.resources." + key
	if s.current(xrName, resource) == nil {
		return s.editXR(resource, s.variant(composed[key]))
	}
	path, value := s.pickField(composed[key])
	return s.editXR(resource+"."+path, value)
}

// replaceResource changes all fields of a desired resource, or stops desiring it.
func (s *scenario) replaceResource() *operation {
	key := s.pickComposed()
	return s.editXR("spec.resources."+key, pick[any](s, nil, s.variant(composed[key])))
}

// editSpec changes the requirements, the Composition or the desired status.
func (s *scenario) editSpec() *operation {
	path, value := s.pickField(pick(s, specTemplate, statusTemplate))
	return s.editXR("spec."+path, value)
}

func (s *scenario) revertEdit() *operation {
	op := s.undo
	s.undo = nil
	return op
}

// editInBurst edits the XR from A to B and back, twice, without waiting for the operator. The
// field is always desired, so the result does not depend on which states the operator sees.
func (s *scenario) editInBurst() *operation {
	a, b := pick(s, "one", "two"), "transient"
	return &operation{"alternate spec.revision, ending at " + a, func(ctx context.Context, n namespace) error {
		var errs []error
		for _, value := range []string{a, b, a, b, a} {
			errs = append(errs, n.setField(ctx, xrName, "spec.revision", value, false))
		}
		return errors.Join(errs...)
	}}
}

func (s *scenario) changeRequired() *operation {
	name := pick(s, sortedKeys(required)...)
	if s.want.objects[name] == nil {
		content := s.variant(required[name])
		return &operation{"create " + name + " " + toJSON(content), func(ctx context.Context, n namespace) error {
			return n.create(ctx, name, content)
		}}
	}
	if s.rand.IntN(4) == 0 {
		return s.remove(name)
	}
	path, value := s.pickField(required[name])
	return s.change(name, path, value)
}

// reportStatus acts as the controller of the composed custom resource.
func (s *scenario) reportStatus() *operation {
	return s.change("widget", "status.endpoint", pick(s, "one", "two"))
}

// overwriteField writes a value that the function might desire too, as another field manager.
func (s *scenario) overwriteField() *operation {
	key, t := s.pickDriftTarget()
	path, value := s.pickField(t)
	if s.want.objects[key] == nil || pick(s, true, false) {
		return s.change(key, path, value)
	}
	content := fromYAML[map[string]any](t.base)
	set(content, path, value)
	return &operation{fmt.Sprintf("force apply %s %s = %s", key, path, toJSON(value)), func(ctx context.Context, n namespace) error {
		return n.apply(ctx, withIdentity(content, n.objects[key]), "competitor")
	}}
}

// corruptField removes or alters one stored value at any depth, defaulted values included.
func (s *scenario) corruptField() *operation {
	key, t := s.pickDriftTarget()
	if s.want.objects[key] == nil {
		return nil
	}
	paths := descendants(s.want.objects[key].Object, pick(s, sortedKeys(t.fields)...))
	if len(paths) == 0 {
		return nil
	}
	path := pick(s, paths[0], pick(s, paths...), pick(s, paths...))
	var altered any
	switch value := s.current(key, path).(type) {
	case string:
		altered = "1234" // also valid as base64, as a quantity and as a label value
	case int64:
		altered = value + 1
	case bool:
		altered = !value
	case map[string]any:
		if keys := sortedKeys(value); len(keys) > 0 && pick(s, true, false) {
			return s.change(key, path+".added", value[keys[0]])
		}
		altered = map[string]any{}
	case []any:
		reversed := slices.Clone(value)
		slices.Reverse(reversed)
		altered = pick(s, reversed, reversed, append(slices.Clone(value), value...), []any{})
	}
	return s.change(key, path, pick(s, altered, altered, nil))
}

// stripMetadata removes the field managers, labels or owner references of a composed resource.
func (s *scenario) stripMetadata() *operation {
	key := s.pickComposed()
	switch {
	case pick(s, true, false):
		return s.change(key, "metadata.managedFields", []any{map[string]any{}})
	case s.stopped:
		return nil // A later edit could orphan the resource, which the reference does not model.
	}
	return s.change(key, pick(s, "metadata.labels", "metadata.ownerReferences"), nil)
}

func (s *scenario) deleteComposed() *operation {
	return s.remove(pick(s, s.pickComposed(), s.pickComposed(), "summary"))
}

// recreateXR deletes the XR and its composed resources, and creates another XR of the same name.
func (s *scenario) recreateXR() *operation {
	if s.stopped {
		return nil // Only the operator removes the XR's finalizer.
	}
	s.undo = nil
	content := s.randomXR()
	return &operation{"recreate the XR as " + toJSON(content), func(ctx context.Context, n namespace) error {
		xr := n.objects[xrName]
		errs := []error{n.delete(ctx, xrName), eventually(ctx, func(ctx context.Context) error {
			if err := n.Get(ctx, client.ObjectKeyFromObject(xr), xr); err != nil {
				return client.IgnoreNotFound(err)
			}
			return errors.New("the deleted XR still exists")
		})}
		for key, obj := range n.objects {
			if obj.GetAnnotations()[resourceNameAnnotation] != "" {
				errs = append(errs, n.delete(ctx, key))
			}
		}
		return errors.Join(append(errs, n.create(ctx, xrName, content))...)
	}}
}
