// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"cmp"
	"fmt"
	"maps"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// FieldRecords is the status field that holds an XR's Records. A claim has a copy of its XR's.
const FieldRecords = "crosswatch"

// Records holds the facts that admission, rollouts and the plugin read from an XR, and that must outlast a restart.
// The XR's own pipeline does not receive them, and writing them does not enqueue the XR.
type Records struct {
	// Deletions has the XR's own deletions, followed by those of the XRs below it.
	Deletions []Deletion `json:"deletions,omitempty"`
	// HealthLostAt is when the Healthy condition last stopped being True.
	HealthLostAt metav1.MicroTime `json:"healthLostAt,omitzero"`
	// Namespaces is the stored form of the XR's Places.
	Namespaces []string `json:"namespaces,omitempty"`
	// PassedOn is the generation that has reached the XR's nested XRs. It is set only if the last reconcile
	// has reached them, and has failed for another resource.
	PassedOn int64 `json:"passedOn,omitempty"`
	// ProtectedData is what deleting the XR would destroy or orphan. An admission policy reads it.
	ProtectedData ProtectedData `json:"protectedData,omitzero"`
	// Revision is set only while the XR's Composition has a RolloutPolicy.
	Revision RevisionRecord `json:"revision,omitzero"`
}

// ProtectedData summarizes protected resources, at any depth.
type ProtectedData struct {
	Count int `json:"count"`
	// Resources has "Kind/name" of the first few, sorted.
	Resources []string `json:"resources"`
	// Orphans is true if all of them are managed resources that leave their external resources and keep
	// their Secrets. It changes only the message of a denial.
	Orphans bool `json:"orphans,omitempty"`
}

// String lists the resources, and counts those that are not listed.
func (d ProtectedData) String() string {
	if d.Count > 0 && len(d.Resources) == 0 {
		return fmt.Sprintf("%d unnamed", d.Count)
	}
	names := strings.Join(d.Resources, ", ")
	if others := d.Count - len(d.Resources); others > 0 {
		return fmt.Sprintf("%s and %d more", names, others)
	}
	return names
}

// A Deletion describes a composed resource that a pipeline has stopped desiring. It is stored before the
// resource is deleted, and removed if the resource is desired again.
type Deletion struct {
	ObjectID `json:",inline"`

	ResourceName string `json:"resourceName,omitempty"`
	// Of is "Kind/name" of the nested XR or claim that composed the resource. It is empty for the XR's own.
	Of string `json:"of,omitempty"`
	// Effect and Protected also cover the objects below the resource.
	Effect    Effect        `json:"effect"`
	Protected bool          `json:"protected,omitempty"`
	State     DeletionState `json:"state"`
	// Recreated is true if the deletion is done, and another object has the resource name.
	Recreated bool `json:"recreated,omitempty"`
	// StartedAt never changes. DueAt is one grace period later. The deletion can come after DueAt, because
	// a restart repeats the wait.
	StartedAt metav1.MicroTime `json:"startedAt,omitzero"`
	DueAt     metav1.MicroTime `json:"dueAt,omitzero"`
}

// A DeletionState is the progress of a Deletion.
type DeletionState string

const (
	// DeletionPending waits only for the grace period.
	DeletionPending DeletionState = "Pending"
	// DeletionHeld waits for complete inputs.
	DeletionHeld DeletionState = "Held"
	// DeletionAwaitsPrune is listed in a Hold that no user has confirmed.
	DeletionAwaitsPrune DeletionState = "AwaitsPrune"
	// DeletionDone means that the resource is gone or terminating.
	DeletionDone DeletionState = "Done"
)

// A RevisionRecord describes the revision that an XR uses, and how the XR got it.
type RevisionRecord struct {
	Name string `json:"name"`
	// Content and Reason are as in a RolloutMove.
	Content string `json:"content,omitempty"`
	Reason  string `json:"reason,omitempty"`
	// From, LeftAt and StartedAt are those of the XR's last RolloutMove. They are zero if Reason is NotMoved.
	From      string           `json:"from,omitempty"`
	LeftAt    metav1.MicroTime `json:"leftAt,omitzero"`
	StartedAt metav1.MicroTime `json:"startedAt,omitzero"`
	// Checksum shows that the RolloutPolicy issued the record.
	Checksum string `json:"checksum,omitempty"`
}

// Records returns the Records of an XR or claim. A malformed value affects no other field or entry. It is
// dropped, unless its absence would lift a safeguard.
func (x XR) Records() Records {
	stored := nestedValue(x.Object, "status", FieldRecords)
	if stored == nil {
		return Records{}
	}
	fields, isObject := stored.(map[string]any)
	if !isObject {
		return Records{ProtectedData: readProtectedData(stored)}
	}
	passedOn, _ := fields["passedOn"].(int64)
	r := Records{
		Deletions:     readDeletions(fields["deletions"]),
		Namespaces:    readNamespaces(fields["namespaces"]),
		PassedOn:      passedOn,
		ProtectedData: readProtectedData(fields["protectedData"]),
		Revision:      readFields[RevisionRecord](fields["revision"]),
	}
	if at := fields["healthLostAt"]; at != nil { // Most XRs lack it, and the conversion is slow.
		r.HealthLostAt = readFields[Records](map[string]any{"healthLostAt": at}).HealthLostAt
	}
	return r
}

// readDeletions drops an entry whose object is unreadable. That only delays a deletion, which must be listed first.
func readDeletions(stored any) (deletions []Deletion) {
	entries, _ := stored.([]any)
	for _, entry := range entries {
		fields, isObject := entry.(map[string]any)
		if !isObject || !isValid[ObjectID](fields) {
			continue
		}
		d := readFields[Deletion](fields)
		// Other XRs hold the resources that they omitted at about the same time as a protected one.
		d.Protected = fields["protected"] != nil && fields["protected"] != false
		d.StartedAt = cmp.Or(d.StartedAt, d.DueAt)
		deletions = append(deletions, d)
	}
	return deletions
}

func readNamespaces(stored any) []string {
	if records := readStrings(stored); len(records) > 0 {
		return records
	}
	return nil
}

// readProtectedData counts at least one resource if the field is present, because its absence allows a
// deletion. The admission policy also tests only its presence.
func readProtectedData(stored any) ProtectedData {
	if stored == nil {
		return ProtectedData{}
	}
	fields, _ := stored.(map[string]any)
	resources := readStrings(fields["resources"])
	data := readFields[ProtectedData](fields)
	return ProtectedData{Count: max(data.Count, len(resources), 1), Resources: resources, Orphans: data.Orphans}
}

// readStrings returns the strings in a list. The result is not nil, so it is stored as a list again.
func readStrings(stored any) []string {
	entries, _ := stored.([]any)
	texts := make([]string, 0, len(entries))
	for _, entry := range entries {
		if text, ok := entry.(string); ok {
			texts = append(texts, text)
		}
	}
	return texts
}

// readFields decodes an object without its malformed fields.
func readFields[T any](stored any) T {
	var whole, rest T
	fields, _ := stored.(map[string]any)
	if len(fields) == 0 || runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &whole) == nil {
		return whole
	}
	valid := maps.Clone(fields)
	maps.DeleteFunc(valid, func(name string, value any) bool { return !isValid[T](map[string]any{name: value}) })
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(valid, &rest) // Each remaining field is valid.
	return rest
}

func isValid[T any](fields map[string]any) bool {
	return runtime.DefaultUnstructuredConverter.FromUnstructured(fields, new(T)) == nil
}

// SetRecords replaces the Records in an XR's next status, or removes the field if they are empty.
func SetRecords(status map[string]any, r Records) {
	fields, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&r) // Converting Records cannot fail.
	if len(fields) == 0 {
		delete(status, FieldRecords)
		return
	}
	status[FieldRecords] = fields
}
