// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package predict

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/preview"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/redact"
)

// describe returns the redacted form of a change, or false if the view of the object is unchanged.
func describe(c preview.Change, view preview.Part, secrets *redact.Redactor) (ResourceChange, bool) {
	before := view(c.Before)
	after := view(c.After)
	if reflect.DeepEqual(before, after) {
		return ResourceChange{}, false
	}
	obj := cmp.Or(c.After, c.Before)
	out := ResourceChange{
		Type: ChangeModified, ObjectReference: preview.Identify(obj), Delay: c.Delay,
		ResourceName: obj.GetAnnotations()[v1.AnnotationCompositionResourceName],
	}
	switch {
	case c.Before == nil:
		out.Type = ChangeAdded
	case c.After == nil:
		out.Type = ChangeRemoved
		out.Effect = string(model.EffectOf(c.Before))
	case reflect.DeepEqual(before["status"], after["status"]):
		delete(before, "status")
		delete(after, "status")
	}
	preview.AddPublicNames(secrets, obj)
	out.Before, out.After = secrets.Diff(before, after)
	out.describeAddress(c)
	out.StopsOrphaning = stopsOrphaning(c)
	return out, true
}

// stopsOrphaning counts the policies that the end of a hold restores, which follows any apply.
func stopsOrphaning(c preview.Change) bool {
	return c.Before != nil && c.After != nil && protection.Orphans(c.Before) && !guard.OrphansAfterResume(c.After, &unstructured.Unstructured{})
}

// describeAddress sets ExternalName and Abandons. It quotes only Before and After, which are redacted.
func (c *ResourceChange) describeAddress(raw preview.Change) {
	before := &unstructured.Unstructured{Object: c.Before}
	after := &unstructured.Unstructured{Object: c.After}
	if protection.IsManaged(cmp.Or(raw.Before, raw.After)) {
		c.ExternalName = cmp.Or(protection.ExternalName.In(before), protection.ExternalName.In(after))
	}
	var causes []string
	for _, part := range movedParts(raw) {
		if part.In(raw.After) == "" {
			causes = append(causes, fmt.Sprintf("the %s %q is removed", part.Name, part.In(before)))
		} else {
			causes = append(causes, fmt.Sprintf("the %s changes from %q to %q", part.Name, part.In(before), part.In(after)))
		}
	}
	c.Abandons = strings.Join(causes, ", and ")
}

// movedParts returns the parts of an address whose update makes a provider lose its external resource.
func movedParts(c preview.Change) (parts []*protection.AddressPart) {
	if c.Before == nil || c.After == nil || protection.MayChangeAddress(c.Before, c.After) {
		return nil
	}
	for _, part := range protection.PartsOf(c.Before) {
		value := part.In(c.After)
		if part == protection.ExternalName {
			value = cmp.Or(value, c.After.GetName()) // This is the providers' default.
		}
		if part.Changes(c.Before, value) && !part.MayCorrect(c.Before) {
			parts = append(parts, part)
		}
	}
	return parts
}

// abandonKind adds the cause that an object of another kind, which is not deleted, is replaced.
func (c *ResourceChange) abandonKind(left string) {
	cause := fmt.Sprintf("the kind changes, and %s stays until the XR is deleted", left)
	if c.Abandons != "" {
		cause += ", and " + c.Abandons
	}
	c.Abandons = cause
}
