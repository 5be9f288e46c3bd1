// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"encoding/base64"
	"reflect"
)

// The two sides of a changed value get different markers, so that a diff shows the change.
const (
	markerOld = "[redacted: old value]"
	markerNew = "[redacted: new value]"
)

// lastApplied is the annotation in which kubectl apply stores a copy of the object.
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

// A position describes where a value is in an object.
type position int

const (
	exposed        position = iota
	secret                  // a Secret, or a list of them
	secretList              // a SecretList, whose items may omit their kind
	secretMetadata          // a Secret's metadata
	entries                 // a map whose keys are visible and whose values are hidden
	hidden
)

// refine recognizes Secrets by their kind, at any depth, even if they lack an apiVersion.
func (at position) refine(object map[string]any) position {
	version, _ := object["apiVersion"].(string)
	mayBeCoreKind := version == "v1" || version == ""
	if at != exposed || !mayBeCoreKind {
		return at
	}
	switch object["kind"] {
	case "Secret":
		return secret
	case "SecretList":
		return secretList
	}
	return at
}

// child returns the position of a field of the map at this position.
func (at position) child(key string) position {
	isData := key == "data" || key == "stringData"
	switch {
	case at == entries:
		return hidden
	case at == secret && isData:
		return entries
	case at == secretMetadata && key == "annotations":
		return entries // Several tools store a copy of a Secret in its annotations.
	case at == secret && key == "metadata":
		return secretMetadata
	case at == secretList && key == "items":
		return secret
	}
	return exposed
}

// Values returns the data and stringData of the Secrets at any depth of a decoded JSON object.
func Values(object map[string]any) []Value { return appendValues(nil, object, exposed) }

func appendValues(values []Value, value any, at position) []Value {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			values = appendValues(values, item, at)
		}
	case map[string]any:
		at = at.refine(value)
		for key, child := range value {
			if at == secret && at.child(key) == entries {
				values = appendEntries(values, child, key == "data")
			} else {
				values = appendValues(values, child, at.child(key))
			}
		}
	}
	return values
}

// appendEntries appends the values of a Secret's data or stringData. It keeps invalid base64 as it is.
func appendEntries(values []Value, data any, encoded bool) []Value {
	byKey, _ := data.(map[string]any)
	for key, value := range byKey {
		text, _ := value.(string)
		if decoded, err := base64.StdEncoding.DecodeString(text); encoded && err == nil {
			values = append(values, Value{key, decoded})
		} else {
			values = append(values, Value{key, []byte(text)})
		}
	}
	return values
}

// Object returns a copy of a decoded JSON object in which the marker replaces the data and annotation
// values of all Secrets. It omits kubectl's last-applied annotation from objects of other kinds,
// because they can embed a Secret.
func Object(object map[string]any, marker string) map[string]any {
	return walker{same: marker, changed: marker, omitCopies: true}.object(object, nil, exposed)
}

// Diff returns copies of two states of an object, either of which may be nil. It hides the data and
// annotation values of all Secrets, and the other strings that contain a known value. The markers of
// a hidden value differ if it has changed. A public string, such as a template, loses only the value.
func (r *Redactor) Diff(before, after map[string]any) (redactedBefore, redactedAfter map[string]any) {
	r.inOnePass(func(redact func(string) string) {
		redactedBefore = walker{redact: redact, isPublic: r.isPublic, same: Marker, changed: markerOld}.object(before, after, exposed)
		redactedAfter = walker{redact: redact, isPublic: r.isPublic, same: Marker, changed: markerNew}.object(after, before, exposed)
	})
	return redactedBefore, redactedAfter
}

// A walker copies an object without its secrets, and compares it with another state of it.
type walker struct {
	redact        func(string) string // optional
	isPublic      func(any) bool      // required with redact
	same, changed string              // markers
	omitCopies    bool
}

func (w walker) object(object, other map[string]any, at position) map[string]any {
	if object == nil {
		return nil
	}
	at = at.refine(object)
	out := make(map[string]any, len(object))
	for key, value := range object {
		if !w.omitCopies || key != lastApplied || at == entries {
			out[key] = w.value(value, other[key], at.child(key))
		}
	}
	return out
}

func (w walker) value(value, other any, at position) any {
	if object, ok := value.(map[string]any); ok && at != hidden {
		others, _ := other.(map[string]any)
		return w.object(object, others, at)
	}
	isHidden := at == entries || at == hidden
	if list, ok := value.([]any); ok && !isHidden {
		return w.list(list, other, at)
	}
	switch {
	// If one side has a secret, the other may have that of a Secret that is no longer read.
	case !isHidden && !w.isKnown(value) && !w.isKnown(other):
		return value
	case !isHidden && w.keepsText(value, other):
		return w.redact(value.(string))
	case other == nil || reflect.DeepEqual(value, other):
		return w.same
	}
	return w.changed
}

func (w walker) list(list []any, other any, at position) []any {
	others, _ := other.([]any)
	out := make([]any, len(list))
	copy(out, others)
	for i := range list {
		out[i] = w.value(list[i], out[i], at)
	}
	return out
}

// keepsText reports whether both states are public strings, and any change shows without their secrets.
func (w walker) keepsText(value, other any) bool {
	if other == nil || reflect.DeepEqual(value, other) {
		return w.isPublic(value)
	}
	return w.isPublic(value) && w.isPublic(other) && w.redact(value.(string)) != w.redact(other.(string))
}

func (w walker) isKnown(value any) bool {
	text, _ := value.(string)
	return w.redact != nil && w.redact(text) != text
}
