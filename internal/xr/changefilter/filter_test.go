// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package changefilter

import (
	"reflect"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestNewRejectsInvalidPaths(t *testing.T) {
	for _, path := range []string{"", ".status[", "{.status}", ".status.conditions[*]", `.a[?(@.b=="c")]`, "status", "'status'", "{.a}{.b}", "..a..b.c", ".a['b','c'].d", ".a[?(@.b[0,0]==1)].c", "status.free", ".metadata.labels['a.b/c']"} {
		if _, err := New(nil, []string{path}); err == nil || !strings.Contains(err.Error(), strconv.Quote(path)) {
			t.Errorf("want an error naming ignore path %q, got %v", path, err)
		}
	}
	if _, err := New([]string{".status["}, nil); err == nil {
		t.Error("an unterminated reactTo path was accepted")
	}
}

func TestFilterComparesValuesWithTheirPositions(t *testing.T) {
	const ready = `c: [{type: Ready, status: "True"}, {type: Degraded, status: "False"}]`
	for name, tc := range map[string]struct {
		reactTo, ignore, before, after string
		want                           bool
	}{
		"swapped statuses":         {reactTo: `.c[*].status`, before: ready, after: `c: [{type: Ready, status: "False"}, {type: Degraded, status: "True"}]`, want: true},
		"swapped and reordered":    {reactTo: `.c[*].status`, before: ready, after: `c: [{type: Degraded, status: "True"}, {type: Ready, status: "False"}]`, want: true},
		"other field of an item":   {reactTo: `.c[*].status`, before: ready, after: `c: [{type: Ready, status: "True", beat: 1}, {type: Degraded, status: "False"}]`},
		"swapped map values":       {reactTo: `.m.*`, before: `m: {a: 1, b: 2}`, after: `m: {a: 2, b: 1}`, want: true},
		"renamed key":              {reactTo: `.m.*.v`, before: `m: {a: {v: 1}}`, after: `m: {b: {v: 1}}`, want: true},
		"moved to another item":    {reactTo: `.c[*].v`, before: `c: [{v: 1}, {}]`, after: `c: [{}, {v: 1}]`, want: true},
		"moved to another depth":   {reactTo: `..v`, before: `a: {v: 1}`, after: `a: {b: {v: 1}}`, want: true},
		"swapped in a range":       {reactTo: `.c[1:]`, before: `c: [0, 1, 2]`, after: `c: [0, 2, 1]`, want: true},
		"outside a range":          {reactTo: `.c[1:]`, before: `c: [0, 1, 2]`, after: `c: [3, 1, 2]`},
		"another item selected":    {reactTo: `.c[?(@.s=="up")].v`, before: `c: [{s: up, v: 1}, {v: 1}]`, after: `c: [{v: 1}, {s: up, v: 1}]`, want: true},
		"item not selected":        {reactTo: `.c[?(@.s=="up")].v`, before: `c: [{s: up, v: 1}, {v: 1}]`, after: `c: [{s: up, v: 1}, {v: 2}]`},
		"after an empty list":      {reactTo: `.c[*].d[*]`, before: `c: [{d: []}, {d: [1]}]`, after: `c: [{d: []}, {d: [2]}]`, want: true},
		"not a list":               {reactTo: `.c[*].v`, before: `c: {w: 1}`, after: `c: {w: 2}`, want: true},
		"generation":               {reactTo: `.metadata.generation`, before: `metadata: {generation: 1}`, after: `metadata: {generation: 2}`, want: true},
		"ignored after empty list": {ignore: `.c[*][*].v`, before: `c: [[], [{v: 1}]]`, after: `c: [[], [{v: 2}]]`},
		"ignored at any depth":     {ignore: `..v`, before: `c: [{v: 1}]`, after: `c: [{v: 2}]`},
		"ignored with its manager": {ignore: `.v`, before: `metadata: {}`, after: `{v: 1, metadata: {managedFields: [{}]}}`},
	} {
		filter, err := New(strings.Fields(tc.reactTo), strings.Fields(tc.ignore))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		relevant := func(text string) any {
			obj := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(text), &obj.Object); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			return filter.Relevant(obj)
		}
		if got := !reflect.DeepEqual(relevant(tc.before), relevant(tc.after)); got != tc.want {
			t.Errorf("%s: relevant = %t, want %t", name, got, tc.want)
		}
	}
}
