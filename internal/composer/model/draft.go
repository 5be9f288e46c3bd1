// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Resource is a desired composed resource.
type Resource struct {
	// Name is the resource's key in the desired state.
	Name   string
	Ref    dependency.Reference
	Object *unstructured.Unstructured
	Ready  bool
	// Err is set if the kind cannot be watched. The resource must then not be applied.
	Err error
	// Conflict is set if another resource desires other content for the same object. The resource
	// must then not be applied, because the two would overwrite each other forever.
	Conflict error
	// SameAs is the equal resource that is applied in place of this one, or nil.
	SameAs *Resource
	// Pinned is a stored version that needs no write, or nil. The apply then ignores later versions.
	Pinned *unstructured.Unstructured

	// Generated is true if the pipeline did not name the object.
	Generated bool
	// Requested is the metadata.name that the pipeline returned.
	Requested string
	// OtherNamespace is the namespace that the pipeline desires, if the resource's existing object is
	// not in it.
	OtherNamespace string
	// Impostor is the resource's entry in State.Impostors, or nil.
	Impostor *Observation
}

// IsMisplaced reports whether the resource must not be applied, because another tenant might read it.
func (r *Resource) IsMisplaced() bool { return r.OtherNamespace != "" || r.Impostor != nil }

// Status is the desired status of an XR.
type Status struct {
	// Fields are the status fields other than the conditions.
	Fields map[string]any
	// Conditions are the custom conditions, sorted by type.
	Conditions []commonv1.Condition
	// Ready is nil unless the pipeline sets the XR's readiness explicitly.
	Ready *bool
}

// A Draft is a pipeline's desired state as named Kubernetes objects that the XR owns.
type Draft struct {
	// Resources are sorted by name.
	Resources []*Resource
	Status    Status
	// Results are the warnings that rendering produced.
	Results []pipeline.Result
	// Left has the objects whose resources change their kind, by resource name. Crossplane stops
	// referencing them, and does not delete them. Only identity.AsCrossplane sets it.
	Left map[string]*Observation

	// State and Desired are the inputs from which the draft was rendered.
	State   *State
	Desired map[string]*fnv1.Resource
}

// IsReady reports whether the pipeline waits for nothing. Until then, a staged pipeline may go on to
// desire more resources.
func (d *Draft) IsReady() bool {
	if d.Status.Ready != nil {
		return *d.Status.Ready
	}
	return !slices.ContainsFunc(d.Resources, func(res *Resource) bool { return !res.Ready })
}

// References are the fields of an XR that lead to its resources. They must be stored before any resource is applied.
type References struct {
	Refs           []xr.Ref
	GeneratedNames map[string]string
	RestoreAfter   []string
}
