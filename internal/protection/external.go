// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// External is what an MR says about its external resource. An empty field is unknown.
type External struct {
	// Identity is the ExternalIdentity.
	Identity string
	// ID is status.atProvider.id, and Region is spec.forProvider.region. Both are in lower case.
	ID, Region string
}

// ExternalOf returns the zero value for an object without an ExternalIdentity.
func ExternalOf(obj *unstructured.Unstructured) External {
	e := External{Identity: ExternalIdentity(obj)}
	if e.Identity == "" {
		return e
	}
	// Some providers have numeric IDs, and report 0 until they have observed the resource.
	if id, _, _ := unstructured.NestedFieldNoCopy(obj.Object, "status", "atProvider", "id"); id != nil && fmt.Sprint(id) != "0" {
		e.ID = strings.ToLower(fmt.Sprint(id))
	}
	e.Region = strings.ToLower(specString(obj, "forProvider", "region"))
	return e
}

// ExternalAfter returns the External that an MR has after an update. stored is nil for a creation.
// The stored ID says nothing about an external resource with another name or region.
func ExternalAfter(stored, desired *unstructured.Unstructured) External {
	after := ExternalOf(desired)
	after.ID = ""
	if stored != nil && ExternalOf(stored).MayBe(after) {
		return ExternalOf(stored)
	}
	return after
}

// MayBe reports whether two MRs may manage one external resource. The relation is not transitive.
func (e External) MayBe(other External) bool {
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	return e.Identity != "" && e.Identity == other.Identity && !differ(e.ID, other.ID) && !differ(e.Region, other.Region)
}
