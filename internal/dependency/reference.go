// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

// An XR is the key of a composite resource. Its kind is that of the controller
// that owns the Tracker. The namespace of a cluster-scoped XR is empty.
type XR = types.NamespacedName

// A Reference identifies objects that an XR depends on. See the package comment for matching rules.
type Reference struct {
	GVK schema.GroupVersionKind

	Namespace, Name string

	// Labels are ignored if Name is set. Nil and empty are equivalent.
	Labels map[string]string
}

// String describes the reference for errors and logs. It is the same for equal
// references.
func (r Reference) String() string {
	kind := r.GVK.GroupVersion().String() + " " + r.GVK.Kind
	switch {
	case r.Name != "" && r.Namespace != "":
		return fmt.Sprintf("%s %q", kind, r.Namespace+"/"+r.Name)
	case r.Name != "":
		return fmt.Sprintf("%s %q", kind, r.Name)
	}

	which := "all of " + kind
	if len(r.Labels) > 0 {
		which = kind + " with labels " + canonical(r.Labels)
	}
	if r.Namespace != "" {
		which += fmt.Sprintf(" in namespace %q", r.Namespace)
	}
	return which
}

// canonical formats labels deterministically and unambiguously, even if they contain invalid
// characters.
func canonical(labels map[string]string) string {
	var b []byte
	for i, key := range slices.Sorted(maps.Keys(labels)) {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendQuote(b, key)
		b = append(b, '=')
		b = strconv.AppendQuote(b, labels[key])
	}
	return string(b)
}

// A Source identifies how a requirement was declared, which determines the request field that
// carries the result.
type Source uint8

// The sources. Seeded relies on their order.
const (
	// Resources is the field of that name in a function's requirements.
	Resources Source = iota
	// ExtraResources is the older field that Resources supersedes.
	ExtraResources
	// Schema requests the schema of a kind, and refers to the kind's
	// CustomResourceDefinition.
	Schema
	// Bootstrap is declared by the Composition, and known before any function
	// runs.
	Bootstrap
	// Credential is a Secret that the Composition passes to a function.
	Credential
	// Connection is a Secret that holds the connection details of an observed resource.
	Connection
	// Intermediate is a requirement from an earlier iteration that the function dropped by the
	// final one. The response may still depend on it, but it is not seeded because the function
	// would not expect it.
	Intermediate
)

// Seeded reports whether requirements from this source are included in the first request of the
// next reconcile. Bootstrap requirements come from the Composition, and Secrets have their own
// request fields.
func (s Source) Seeded() bool {
	return s <= Schema
}

// String names the source.
func (s Source) String() string {
	names := [...]string{"Resources", "ExtraResources", "Schema", "Bootstrap", "Credential", "Connection", "Intermediate"}
	if int(s) < len(names) {
		return names[s]
	}
	return "Source(" + strconv.Itoa(int(s)) + ")"
}

// A Requirement is a Reference together with the pipeline step, name and source that requested it.
type Requirement struct {
	Step, Name string
	From       Source
	Reference  Reference

	// Subject of a Schema requirement is the kind whose schema was requested.
	// It is empty for every other source.
	Subject schema.GroupVersionKind

	// MatchesNothing is true for a request by name whose name is empty, as for an unset optional field.
	// Its Reference is zero, and it must not be passed to a Tracker.
	MatchesNothing bool
}
