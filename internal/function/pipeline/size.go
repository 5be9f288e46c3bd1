// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"cmp"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

// LargestPart describes the part that contributes most to the request's size.
func (r *Request) LargestPart() string { return largest(r.message, r.required) }

// A part of a request.
type part struct {
	name string
	size int
}

// tieRatio is the fraction of the largest size at which a part counts as tied.
const tieRatio = 0.75

// largest names the largest part of a request. Near ties are broken by name to keep messages
// stable.
func largest(req *fnv1.RunFunctionRequest, required []item) string {
	parts := partsOf(req, required)
	most := slices.MaxFunc(parts, func(a, b part) int { return cmp.Compare(a.size, b.size) })
	parts = slices.DeleteFunc(parts, func(p part) bool { return float64(p.size) < tieRatio*float64(most.size) })
	return slices.MinFunc(parts, func(a, b part) int { return cmp.Compare(a.name, b.name) }).name
}

func partsOf(req *fnv1.RunFunctionRequest, required []item) []part {
	parts := make([]part, 0, 4+len(required)+len(req.GetRequiredSchemas()))
	parts = append(parts, []part{
		{"the observed state", proto.Size(req.GetObserved())},
		{"the desired state of previous steps", proto.Size(req.GetDesired())},
		{"the context of previous steps", proto.Size(req.GetContext())},
		{"the step's input", proto.Size(req.GetInput())},
	}...)
	for _, it := range required {
		parts = append(parts, part{fmt.Sprintf("requirement %s in %s", quote(it.requirement.Name), field(it.requirement)), it.resources.Size()})
	}
	for name, found := range req.GetRequiredSchemas() {
		parts = append(parts, part{fmt.Sprintf("requirement %s in %s", quote(name), fieldSchemas), proto.Size(found)})
	}
	return parts
}
