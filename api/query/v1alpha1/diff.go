// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Diffs previews changes. Its spec is a DiffRequest and its status a DiffResponse.
var Diffs = Resource{Name: "diffs", Kind: "Diff"}

// DefaultMaxNestedDepth is the default of DiffRequest.MaxNestedDepth.
const DefaultMaxNestedDepth = 10

// A DiffRequest proposes changes that are made together. Nothing is stored.
//
// The server responds with one page of results, normally within a few seconds. Repeat the request
// with the response's Continue token until that is empty. The status code is 422 if a proposed
// object is invalid, and 400 for an unknown kind or the deletion of an object that does not exist.
type DiffRequest struct {
	// Apply lists manifests, which are merged into the stored objects as by kubectl apply.
	Apply  []*unstructured.Unstructured `json:"apply,omitempty"`
	Delete []ObjectReference            `json:"delete,omitempty"`
	// DefaultNamespace applies to objects of namespaced kinds that have no namespace.
	DefaultNamespace string `json:"defaultNamespace,omitempty"`

	// IncludeManual previews XRs with the Manual update policy as if they were moved to the revision
	// of a proposed Composition.
	IncludeManual bool `json:"includeManual,omitempty"`
	// MaxNestedDepth limits how many levels of nested XRs are followed. Zero means the default.
	MaxNestedDepth int `json:"maxNestedDepth,omitempty"`

	// Limit is the most top-level XRs in a page. Zero lets the server choose.
	Limit    int    `json:"limit,omitempty"`
	Continue string `json:"continue,omitempty"`
}

// A DiffResponse is one page of the predicted effects of a DiffRequest.
type DiffResponse struct {
	Page `json:",inline"`

	// Crossplane is true if the page predicts Crossplane instead of Crosswatch. Only the plugin sets it.
	Crossplane bool `json:"crossplane,omitempty"`
	// Proposed lists the changes to the proposed objects themselves, on the first page only.
	Proposed []ResourceChange `json:"proposed,omitempty"`
	// XRs lists the affected XRs and claims, including unchanged ones. A parent precedes its children.
	XRs []XRDiff `json:"xrs,omitempty"`
	// Warnings concern the proposal as a whole, and are on the first page only.
	Warnings []string `json:"warnings,omitempty"`

	// Done and Total count top-level XRs. Done includes earlier pages.
	Done  int `json:"done"`
	Total int `json:"total"`
}

// ReasonCannotPreview is the reason of the API error for a request that both defines and uses a kind.
const ReasonCannotPreview = "CannotPreview"

// An XRDiff predicts the next reconcile of an XR or claim.
type XRDiff struct {
	XR ObjectReference `json:"xr"`
	// Parent is the XR or claim whose predicted write affects this XR, if any.
	Parent *ObjectReference `json:"parent,omitempty"`
	// Changes lists deletions first.
	Changes []ResourceChange `json:"changes,omitempty"`
	// Skipped explains why the XR would not follow the proposal: it is paused, or pinned to a revision.
	Skipped string `json:"skipped,omitempty"`
	// Protected lists the desired resources that are protected. Only a rehearsal sets it.
	Protected []ProtectedResource `json:"protected,omitempty"`
	// Warnings include those that functions returned.
	Warnings []string `json:"warnings,omitempty"`
	// Error is why the reconcile would fail, or could not be predicted. Changes still apply.
	Error string `json:"error,omitempty"`
	// Invalid is true if Error reports a composed resource that fails validation.
	Invalid bool `json:"invalid,omitempty"`
	// WaitingForFunction is true if Error only reports that a function is not running yet. A preview
	// does not install the function.
	WaitingForFunction bool `json:"waitingForFunction,omitempty"`
}

// A ProtectedResource is a resource that its XR would keep if the pipeline omitted it.
type ProtectedResource struct {
	Composition  string `json:"composition"`
	ResourceName string `json:"resourceName"`
	Kind         string `json:"kind"`
}

// ChangeType is the kind of write that a ResourceChange predicts.
type ChangeType string

// The values match the JSON output of crossplane-diff.
const (
	ChangeAdded    ChangeType = "added"
	ChangeModified ChangeType = "modified"
	ChangeRemoved  ChangeType = "removed"
)

// A ResourceChange is a predicted write to one object.
type ResourceChange struct {
	Type            ChangeType `json:"type"`
	ObjectReference `json:",inline"`
	// ResourceName is the object's name in the desired state, if it has one.
	ResourceName string `json:"resourceName,omitempty"`
	// Before is nil for an added object, and After for a removed one. Both omit server-set metadata
	// and an unchanged status. Secret values are redacted, but differ if they would change.
	Before map[string]any `json:"before,omitempty"`
	After  map[string]any `json:"after,omitempty"`
	// Effect is set for a removed object: "Destroys", "Orphans" if it or its external resource stays, or
	// "Deletes" for an XR, a claim or a Usage. For an object with Holds, it is the effect once they have ended.
	Effect string `json:"effect,omitempty"`
	// Holds lists the reasons for which an XR would keep a removed object: "IncompleteInputs", "Shared"
	// or "Protected". With the first of them, Before can be nil.
	Holds []string `json:"holds,omitempty"`
	// Delay explains what else would delay or block a deletion.
	Delay string `json:"delay,omitempty"`
	// Denied is set for a requested deletion that admission would deny until a user confirms it. It names the
	// data and the remedies. The other changes are those of the confirmed deletion.
	Denied string `json:"denied,omitempty"`
	// BeforeRollout is true for a deletion that does not wait for the rollout of a proposed Composition:
	// the other proposed objects cause it while the XRs are on their present revisions.
	BeforeRollout bool `json:"beforeRollout,omitempty"`
}
