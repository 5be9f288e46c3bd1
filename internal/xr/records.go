// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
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
	// Namespaces has the NamespaceRecord of each namespaced resource of a cluster-scoped XR. Once it
	// has entries, it is never emptied.
	Namespaces []string `json:"namespaces,omitempty"`
	// ProtectedData is what deleting the XR would destroy. An admission policy reads it.
	ProtectedData ProtectedData `json:"protectedData,omitzero"`
	// Revision is set only while the XR's Composition has a RolloutPolicy.
	Revision RevisionRecord `json:"revision,omitzero"`
}

// NamespaceRecord stands for the fact that the pipeline has put a resource in a namespace. It is a
// hash, because tenants can read the records in their claims.
func NamespaceRecord(resourceName, namespace string) string {
	sum := sha256.Sum256([]byte(namespace + "/" + resourceName))
	return hex.EncodeToString(sum[:8])
}

// ProtectedData summarizes protected resources, at any depth.
type ProtectedData struct {
	Count int `json:"count"`
	// Resources has "Kind/name" of the first few, sorted.
	Resources []string `json:"resources"`
}

// String lists the resources, and counts those that are not listed.
func (d ProtectedData) String() string {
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

// Records returns the Records of an XR or claim, or the zero value if they are malformed.
func (x XR) Records() (r Records) {
	fields, ok := nestedValue(x.Object, "status", FieldRecords).(map[string]any)
	if !ok || runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &r) != nil {
		return Records{}
	}
	return r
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
