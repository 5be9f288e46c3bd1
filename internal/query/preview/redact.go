// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

const (
	redacted = "[redacted]"
	// The two sides of a changed value get different markers, so that a diff shows the change.
	redactedOld = "[redacted: old value]"
	redactedNew = "[redacted: new value]"

	// minSecretLength is the length below which a value, such as a port, occurs in other objects by
	// coincidence. Shorter values are redacted only in Secrets.
	minSecretLength = 6
)

// A redactor hides the data of Secrets at any depth of an object, and copies of the values of the
// Secrets that were added to it. The zero value is ready for use by one goroutine.
type redactor struct {
	// values is sorted by descending length, because one value can contain another.
	values []string
}

// add ignores objects that are nil or not Secrets.
func (r *redactor) add(objects ...*unstructured.Unstructured) {
	for _, obj := range objects {
		if obj == nil || !isSecret(obj.Object) {
			continue
		}
		data, _ := pipeline.DecodeSecretData(obj) // The API server or the applier has validated it.
		for _, value := range data {
			if plain := strings.TrimSpace(string(value)); len(plain) >= minSecretLength {
				r.addValue(plain)
				r.addValue(base64.StdEncoding.EncodeToString(value))
				// Error messages quote values, and templates embed them in JSON and URLs.
				inJSON, _ := json.Marshal(plain) //nolint:errchkjson // a string is always encodable
				for _, quoted := range []string{string(inJSON), strconv.Quote(plain)} {
					r.addValue(quoted[1 : len(quoted)-1])
				}
				r.addValue(url.QueryEscape(plain))
			}
		}
	}
}

func (r *redactor) addValue(value string) {
	longestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(len(b), len(a)), cmp.Compare(a, b)) }
	if i, found := slices.BinarySearchFunc(r.values, value, longestFirst); !found {
		r.values = slices.Insert(r.values, i, value)
	}
}

func isSecret(obj map[string]any) bool {
	return obj["kind"] == "Secret" && (obj["apiVersion"] == "v1" || obj["apiVersion"] == nil)
}

func (r *redactor) text(text string) string {
	for _, value := range r.values {
		text = strings.ReplaceAll(text, value, redacted)
	}
	return text
}

// objects returns redacted copies of two states of an object. Either may be nil.
func (r *redactor) objects(before, after map[string]any) (redactedBefore, redactedAfter map[string]any) {
	return r.object(before, after, redactedOld, exposed), r.object(after, before, redactedNew, exposed)
}

// A sensitivity describes a position in an object.
type sensitivity int

const (
	exposed sensitivity = iota
	secretMetadata
	hidden
)

// object redacts obj. The marker replaces secret values that differ from those in other.
func (r *redactor) object(obj, other map[string]any, marker string, at sensitivity) map[string]any {
	if obj == nil {
		return nil
	}
	out := make(map[string]any, len(obj))
	for key, value := range obj {
		below := exposed
		switch {
		// Several tools store a copy of a Secret in its annotations.
		case at == hidden, at == secretMetadata && key == "annotations", isSecret(obj) && (key == "data" || key == "stringData"):
			below = hidden
		case isSecret(obj) && key == "metadata":
			below = secretMetadata
		}
		out[key] = r.value(value, other[key], marker, below)
	}
	return out
}

func (r *redactor) value(value, other any, marker string, at sensitivity) any {
	switch value := value.(type) {
	case map[string]any:
		others, _ := other.(map[string]any)
		return r.object(value, others, marker, at)
	case []any:
		others, _ := other.([]any)
		out := make([]any, len(value))
		copy(out, others)
		for i := range value {
			out[i] = r.value(value[i], out[i], marker, at)
		}
		return out
	}
	switch {
	// If one side has a secret, the other may have that of a Secret that the XR no longer reads.
	case at != hidden && !r.containsSecret(value) && !r.containsSecret(other):
		return value
	case other == nil || reflect.DeepEqual(value, other):
		return redacted
	}
	return marker
}

func (r *redactor) containsSecret(value any) bool {
	text, _ := value.(string)
	return slices.ContainsFunc(r.values, func(secret string) bool { return strings.Contains(text, secret) })
}
