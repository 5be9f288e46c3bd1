// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"cmp"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/protection"
)

// describeAddress sets ExternalName and Abandons. It quotes only Before and After, which are redacted.
func (c *ResourceChange) describeAddress(raw change) {
	before := &unstructured.Unstructured{Object: c.Before}
	after := &unstructured.Unstructured{Object: c.After}
	if protection.IsManaged(cmp.Or(raw.before, raw.after)) {
		c.ExternalName = cmp.Or(protection.ExternalName.In(before), protection.ExternalName.In(after))
	}
	var causes []string
	if raw.leaves != "" {
		causes = append(causes, fmt.Sprintf("the kind changes, and %s stays until the XR is deleted", raw.leaves))
	}
	for _, part := range movedParts(raw) {
		if part.In(raw.after) == "" {
			causes = append(causes, fmt.Sprintf("the %s %q is removed", part.Name, part.In(before)))
		} else {
			causes = append(causes, fmt.Sprintf("the %s changes from %q to %q", part.Name, part.In(before), part.In(after)))
		}
	}
	c.Abandons = strings.Join(causes, ", and ")
}

// movedParts returns the parts of an address whose update makes a provider lose its external resource.
func movedParts(c change) (parts []*protection.AddressPart) {
	if c.before == nil || c.after == nil || protection.MayChangeAddress(c.before, c.after) {
		return nil
	}
	for _, part := range protection.AddressOf(c.before) {
		value := part.In(c.after)
		if part == protection.ExternalName {
			value = cmp.Or(value, c.after.GetName()) // This is the providers' default.
		}
		if part.Changes(c.before, value) && !part.MayCorrect(c.before) {
			parts = append(parts, part)
		}
	}
	return parts
}
