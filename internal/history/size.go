// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package history

import (
	"unsafe"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
)

// xrOverhead is the most that an xrHistory, its tenant and their index entries use, in bytes.
const xrOverhead = 768

// sizeOf estimates the bytes that a reconcile retains, assuming that it shares no strings.
func sizeOf(r *v1alpha1.Reconcile) int {
	size := int(unsafe.Sizeof(*r)) + stringBytes(r.Trigger.Object) + len(r.Revision) + len(r.Error) + len(r.TraceID)
	size += cap(r.Steps)*int(unsafe.Sizeof(v1alpha1.ReconcileStep{})) + cap(r.Writes)*int(unsafe.Sizeof(v1alpha1.Write{}))
	for _, step := range r.Steps {
		size += len(step.Name) + len(step.Function)
	}
	for _, write := range r.Writes {
		size += stringBytes(write.Object)
	}
	return size + size/8 // the allocator rounds up to a size class
}

func stringBytes(o v1alpha1.ObjectReference) int {
	return len(o.APIVersion) + len(o.Kind) + len(o.Namespace) + len(o.Name)
}
