// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package conformance

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// absent matches a field that is not set.
const absent = "~absent"

// anything matches any non-null value.
const anything = "~any"

// match describes the first mismatch, or returns "". Maps and lists match as subsets, except that
// an empty list requires an empty list. A string between slashes is a regular expression.
func match(path string, want, have any) string {
	switch want := want.(type) {
	case map[string]any:
		actual, ok := have.(map[string]any)
		if !ok {
			return mismatch(path, want, have)
		}
		for _, key := range slices.Sorted(maps.Keys(want)) {
			value, found := actual[key]
			if want[key] == absent {
				if found {
					return fmt.Sprintf("%s.%s is unexpectedly set: %s", path, key, text(value))
				}
				continue
			}
			if diff := match(path+"."+key, want[key], value); diff != "" {
				return diff
			}
		}
		return ""
	case []any:
		return matchAll(path, want, have)
	case string:
		if want == anything && have != nil {
			return ""
		}
		if pattern, ok := strings.CutPrefix(want, "/"); ok && strings.HasSuffix(pattern, "/") && len(pattern) > 1 {
			if s, isText := have.(string); isText && regexp.MustCompile(strings.TrimSuffix(pattern, "/")).MatchString(s) {
				return ""
			}
			return mismatch(path, want, have)
		}
	}
	if reflect.DeepEqual(canonical(want), canonical(have)) {
		return ""
	}
	return mismatch(path, want, have)
}

func matchAll(path string, want []any, have any) string {
	actual, _ := have.([]any)
	if len(want) == 0 && len(actual) > 0 {
		return mismatch(path, want, have)
	}
	for i, one := range want {
		if !slices.ContainsFunc(actual, func(item any) bool { return match("", one, item) == "" }) {
			return mismatch(fmt.Sprintf("%s[%d]", path, i), one, have)
		}
	}
	return ""
}

func mismatch(path string, want, have any) string {
	return fmt.Sprintf("%s is %s, want %s", strings.TrimPrefix(path, "."), text(have), text(want))
}

func text(value any) string {
	raw, err := json.Marshal(value)
	if err != nil {
		return err.Error()
	}
	return string(raw)
}

// canonical normalizes numeric types through a JSON round trip.
func canonical(value any) any {
	var out any
	if err := json.Unmarshal([]byte(text(value)), &out); err != nil {
		return value
	}
	return out
}
