// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"crypto/rand"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/tools/cache"
)

// Any user who can write one object of a kind can make it too deep or too large to decode. Such an
// object must neither fail the list or watch that all tenants share, nor appear to be absent. An
// informer therefore caches a placeholder for it, which yields an error instead of its content.

const (
	// DefaultMaxDecodedBytes is the default limit for the estimated memory of a decoded object.
	DefaultMaxDecodedBytes = 16 << 20
	// largeBytes is the estimated memory above which an Entry is Large.
	largeBytes = 2 << 20
	// maxDepth leaves room for the managed fields of the deepest object that a function may return.
	maxDepth = 2000
)

// noteKey is a top-level field in which limits.apply passes a note to the transformer. A placeholder
// keeps it. It is random, so that no real object has it.
var noteKey = "\x00note" + rand.Text()

// The fields of a note.
const (
	noteProblem = "problem" // why the object is a placeholder
	noteLarge   = "large"   // true if the object exceeds largeBytes
	noteTrimmed = "trimmed" // true if managed fields entries were dropped
)

// An UnreadableError reports that an object exists, but exceeds the limits for decoding it.
type UnreadableError struct {
	Kind    string
	Name    cache.ObjectName
	Problem string
}

func (e *UnreadableError) Error() string {
	return fmt.Sprintf("%s %q %s", e.Kind, e.Name, e.Problem)
}

// CheckReadable returns an *UnreadableError if a cached object is a placeholder. A placeholder is
// partial. It has the object's metadata, its conditions, and the references that bind an XR to its
// claim and Composition. obj may be nil.
func CheckReadable(obj *unstructured.Unstructured) error {
	if obj == nil {
		return nil
	}
	if problem := field[string](obj.Object, noteKey, noteProblem); problem != "" {
		return &UnreadableError{Kind: obj.GetKind(), Name: cache.MetaObjectToName(obj), Problem: problem}
	}
	return nil
}

// limits bounds the cost of decoding an object. The zero value limits only the depth.
type limits struct{ decodedBytes int64 }

// problem returns why a value must not be decoded, or "". The text does not depend on the value's
// exact size, because it becomes a condition message.
func (l limits) problem(v rawValue) string {
	switch {
	case v.depth > maxDepth:
		return fmt.Sprintf("is nested more than %d levels deep: remove the nested field, or delete the object", maxDepth)
	case l.decodedBytes > 0 && v.decodedSize > l.decodedBytes:
		return fmt.Sprintf("would take more than %d bytes of memory when decoded: "+
			"remove list items or fields, or raise --max-decoded-object-bytes", l.decodedBytes)
	case v.mayOverflow && utiljson.Unmarshal(v.data, new(any)) != nil:
		return "has a number that is out of range: correct it, or delete the object"
	}
	return ""
}

// apply returns an object that is safe to decode: v itself, v without the managed fields entries
// that cannot be decoded, or a placeholder. It has a note if it is not v, or is large.
func (l limits) apply(v rawValue, kind string) []byte {
	if v.decodedSize <= largeBytes && l.problem(v) == "" {
		return v.data
	}
	fields := v.fields()
	if kind == "" {
		kind = fields["kind"].text()
	}
	if kind == "CustomResourceDefinition" {
		l = limits{} // Only administrators write CRDs, and those of providers can be very large.
	}
	note := map[string]any{}
	if dropUndecodableEntries(fields) {
		v = rawObject(fields)
		note[noteTrimmed] = true
	}
	if problem := l.problem(v); problem != "" {
		fields = placeholderOf(fields)
		note[noteProblem] = problem
	}
	note[noteLarge] = v.decodedSize > largeBytes
	fields[noteKey] = rawValue{data: marshal(note)}
	return rawObject(fields).data
}

// dropUndecodableEntries removes such managed fields entries from an object, and reports whether
// there were any. Functions never receive managed fields, so the object counts as complete.
func dropUndecodableEntries(object map[string]rawValue) bool {
	const entryDepth = 3 // the levels above an entry
	metadata := object["metadata"].fields()
	entries := metadata["managedFields"].elements()
	kept := slices.DeleteFunc(slices.Clone(entries), func(entry rawValue) bool {
		entry.depth += entryDepth
		return limits{}.problem(entry) != ""
	})
	if len(kept) == len(entries) {
		return false
	}
	metadata["managedFields"] = rawArray(kept)
	object["metadata"] = rawObject(metadata)
	return true
}

// placeholderOf keeps the fields that identify and index an object; see relationsOf and summarize.
// Apart from managed fields, the API server validates metadata, so it can always be decoded.
func placeholderOf(object map[string]rawValue) map[string]rawValue {
	metadata := object["metadata"].fields()
	delete(metadata, "managedFields")
	spec := object["spec"].fields()
	references := pickSmall(spec, append([]string{"claimRef", "resourceRef"}, compositionFields...)...)
	references["crossplane"] = rawObject(pickSmall(spec["crossplane"].fields(), compositionFields...))

	placeholder := pickSmall(object, "apiVersion", "kind")
	placeholder["metadata"] = rawObject(metadata)
	placeholder["spec"] = rawObject(references)
	placeholder["status"] = rawObject(pickSmall(object["status"].fields(), "conditions"))
	return placeholder
}

// pickSmall returns those of the named fields that are cheap to decode.
func pickSmall(fields map[string]rawValue, names ...string) map[string]rawValue {
	const maxBytes = 256 << 10
	picked := map[string]rawValue{}
	for _, name := range names {
		if v, ok := fields[name]; ok && (limits{maxBytes}).problem(v) == "" {
			picked[name] = v
		}
	}
	return picked
}
