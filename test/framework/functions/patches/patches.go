// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package patches is a patch-and-transform test function. It copies fields between the XR and base
// resources.
package patches

import (
	"fmt"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// Input is the function's input in a pipeline step.
type Input struct {
	Resources []Resource `json:"resources"`
}

// Resource is composed of its base and its patches.
type Resource struct {
	Name    string         `json:"name"`
	Base    map[string]any `json:"base"`
	Patches []Patch        `json:"patches"`
}

// Patch copies one field. It is skipped if the source field is absent.
type Patch struct {
	// Type is FromCompositeFieldPath, which is the default, CombineFromComposite, or
	// ToCompositeFieldPath: from the resource as it was observed to the XR's status.
	Type          string      `json:"type"`
	FromFieldPath string      `json:"fromFieldPath"`
	ToFieldPath   string      `json:"toFieldPath"`
	Transforms    []Transform `json:"transforms"`
	Combine       *Combine    `json:"combine"`
}

// Combine formats several fields as one string.
type Combine struct {
	Variables []struct {
		FromFieldPath string `json:"fromFieldPath"`
	} `json:"variables"`
	Strategy string `json:"strategy"` // always string
	String   struct {
		Fmt string `json:"fmt"`
	} `json:"string"`
}

// Transform converts a value with a map lookup or a format string.
type Transform struct {
	Type   string         `json:"type"` // map or string
	Map    map[string]any `json:"map"`
	String struct {
		Fmt string `json:"fmt"`
	} `json:"string"`
}

// Handle is a functions.Handler.
func Handle(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	in := &Input{}
	if err := respond.Input(req, in); err != nil {
		return nil, err
	}
	rsp := respond.To(req)
	xr, status := respond.Observed(req), map[string]any{}
	for _, r := range in.Resources {
		object := r.Base
		for _, p := range r.Patches {
			from, to := xr, object
			if p.Type == "ToCompositeFieldPath" {
				from, _ = respond.ObservedComposed(req, r.Name)
				to = map[string]any{"status": status}
			}
			if err := p.apply(from, to); err != nil {
				respond.Fatal(rsp, "resource %q: %v", r.Name, err)
				return rsp, nil
			}
		}
		respond.Desire(rsp, r.Name, object, fnv1.Ready_READY_UNSPECIFIED)
	}
	respond.Status(rsp, status)
	return rsp, nil
}

func (p Patch) source(from map[string]any) (any, bool) {
	if p.Combine == nil {
		return get(from, p.FromFieldPath)
	}
	values := make([]any, len(p.Combine.Variables))
	for i, v := range p.Combine.Variables {
		value, ok := get(from, v.FromFieldPath)
		if !ok {
			return nil, false
		}
		values[i] = value
	}
	return fmt.Sprintf(p.Combine.String.Fmt, values...), true
}

func (p Patch) apply(from, to map[string]any) error {
	value, ok := p.source(from)
	if !ok {
		return nil
	}
	for _, t := range p.Transforms {
		var err error
		if value, err = t.apply(value); err != nil {
			return fmt.Errorf("patch from %s: %w", p.FromFieldPath, err)
		}
	}
	target := p.ToFieldPath
	if target == "" {
		target = p.FromFieldPath
	}
	return set(to, target, value)
}

func (t Transform) apply(value any) (any, error) {
	switch t.Type {
	case "map":
		out, ok := t.Map[fmt.Sprint(value)]
		if !ok {
			return nil, fmt.Errorf("%v is not in the map", value)
		}
		return out, nil
	case "string":
		return fmt.Sprintf(t.String.Fmt, value), nil
	}
	return nil, fmt.Errorf("unknown transform %q", t.Type)
}
