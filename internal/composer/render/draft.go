// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package render

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Reasons of the warnings in Draft.Results.
const (
	ReasonNamespaceOverride = "NamespaceOverridden"
	ReasonRenameIgnored     = "RenameIgnored"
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

	// generated is true if the pipeline did not name the object.
	generated bool
	// requested is the metadata.name that the pipeline returned.
	requested string
}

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
	// referencing them, and does not delete them. Only AsCrossplane sets it.
	Left map[string]*Observation

	state   *State
	desired map[string]*fnv1.Resource
	named   map[Identity]bool // the objects that the pipeline named explicitly
}

// Render converts the output of a successful pipeline. The caller must resolve the scope of each resource, and
// then call Finish. The Draft is never nil, but after an error only its Status and Results are valid.
func Render(state *State, out pipeline.Output) (*Draft, error) {
	d := &Draft{state: state, desired: out.Desired.GetResources(), Status: statusOf(out)}
	if err := d.render(); err != nil {
		return d, err
	}
	if err := d.checkEchoedNames(); err != nil {
		return d, err
	}
	return d, d.restoreNames()
}

// Finish records the moves of the resources, and finds those that are the same object.
func (d *Draft) Finish() error {
	if err := d.recordMoves(); err != nil {
		return err
	}
	return d.shareDuplicates()
}

// statusOf extracts the status of the desired XR. A response's own conditions take precedence over
// those in the status. System conditions are ignored without a warning, because many functions copy
// the observed status.
func statusOf(out pipeline.Output) Status {
	composite := out.Desired.GetComposite()
	s := Status{
		Fields:     toMap(composite.GetResource().GetFields()["status"].GetStructValue()),
		Conditions: slices.Clone(out.Conditions),
	}
	desired := xr.New(&unstructured.Unstructured{Object: map[string]any{"status": s.Fields}}, false)
	for _, c := range desired.Conditions() {
		i, found := slices.BinarySearchFunc(s.Conditions, c, func(a, b commonv1.Condition) int {
			return strings.Compare(a.Type, b.Type)
		})
		if !found && !commonv1.IsSystemConditionType(c.Type) {
			s.Conditions = slices.Insert(s.Conditions, i, c)
		}
	}
	delete(s.Fields, "conditions")
	delete(s.Fields, xr.FieldDeletionHolds)
	delete(s.Fields, xr.FieldRecords)
	delete(s.Fields, "lastHandledReconcileAt")
	if ready := composite.GetReady(); ready == fnv1.Ready_READY_TRUE || ready == fnv1.Ready_READY_FALSE {
		s.Ready = ptr.To(ready == fnv1.Ready_READY_TRUE)
	}
	return s
}

func (d *Draft) warn(reason, format string, args ...any) {
	d.Results = append(d.Results, pipeline.Warningf(reason, format, args...))
}
