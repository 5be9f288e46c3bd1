// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"strings"
	"testing"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

func TestInvalidMovesAreRejected(t *testing.T) {
	for text, want := range map[string]string{
		`db: database`:                   "JSON object",
		`{"db": ""}`:                     "empty",
		`{"a-*": "b"}`:                   "one *",
		`{"a-*-*": "b-*-*"}`:             "one *",
		`{"a-*": "b-*", "a-1": "c"}`:     "the same resource name",
		`{"a-*": "b-*", "*-z": "c-*-y"}`: "the same resource name",
		`{"a": "a"}`:                     "cycle",
		`{"a": "b", "b": "c", "c": "a"}`: "cycle",
		`{"a-*": "a-new-*"}`:             "cycle",
		`{"a-*": "b-*", "b-1": "a-1"}`:   "cycle",
	} {
		if _, err := ParseMoves(map[string]string{v1.AnnotationMoved: text}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got error %v, want %q", text, err, want)
		}
	}
}

func TestMovesFormChains(t *testing.T) {
	moves, err := ParseMoves(map[string]string{v1.AnnotationMoved: `{"db": "database", "database": "main", "disk-*": "volume-*", "volume-0": "boot"}`})
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"db": "database main", "db2": "", "main": "", "disk-1": "volume-1", "disk-0": "volume-0 boot"} {
		if got := strings.Join(moves.Chain(name), " "); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
