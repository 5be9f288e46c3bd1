// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

// maxDepth limits the nesting of a desired object, to bound the cost of applying it.
const maxDepth = 1000

// validateDesired checks the final desired state of a pipeline. Intermediate states are not
// validated, because a later iteration or step may complete them.
func validateDesired(desired *fnv1.State) error {
	if exceedsDepth(desired.GetComposite().GetResource().GetFields()["status"], maxDepth) {
		return fmt.Errorf("the desired XR status is nested more than %d levels deep", maxDepth)
	}
	resources := desired.GetResources()
	for _, name := range slices.Sorted(maps.Keys(resources)) {
		if name == "" {
			// The next reconcile could not match the composed resource to its entry.
			return errors.New("a desired resource has an empty name: the function must name it")
		}
		if exceedsDepth(structpb.NewStructValue(resources[name].GetResource()), maxDepth) {
			return fmt.Errorf("desired resource %s is nested more than %d levels deep", quote(name), maxDepth)
		}
	}
	return nil
}

func exceedsDepth(v *structpb.Value, limit int) bool {
	if limit < 0 {
		return true
	}
	for _, child := range v.GetStructValue().GetFields() {
		if exceedsDepth(child, limit-1) {
			return true
		}
	}
	return slices.ContainsFunc(v.GetListValue().GetValues(), func(child *structpb.Value) bool {
		return exceedsDepth(child, limit-1)
	})
}
