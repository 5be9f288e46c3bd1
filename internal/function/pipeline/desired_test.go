// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"bytes"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

func responseDesiring(tb testing.TB, name string, object *structpb.Struct) []byte {
	tb.Helper()
	resource := &fnv1.Resource{Resource: object, Ready: fnv1.Ready_READY_TRUE, ConnectionDetails: map[string][]byte{"a": {1}, "b": {2}}}
	return wireFormat(tb, &fnv1.RunFunctionResponse{Desired: &fnv1.State{
		Composite: &fnv1.Resource{Resource: contextWith(tb, name)},
		Resources: map[string]*fnv1.Resource{name: resource, "other": {Resource: fleetContext(tb, 1)}},
	}})
}

func TestDesiredStateEqualsThatOfTheProtobufLibrary(t *testing.T) {
	usual := responseDesiring(t, "bucket", fleetContext(t, 50))
	for name, encoded := range map[string][]byte{
		"Usual":        usual,
		"EmptyState":   wireFormat(t, &fnv1.RunFunctionResponse{Desired: &fnv1.State{}}),
		"NoObject":     responseDesiring(t, "bucket", nil),
		"EmptyObject":  responseDesiring(t, "bucket", &structpb.Struct{}),
		"EmptyName":    responseDesiring(t, "", fleetContext(t, 1)),
		"RepeatedName": slices.Concat(usual, responseDesiring(t, "bucket", nil)),
	} {
		t.Run(name, func(t *testing.T) {
			want := &fnv1.RunFunctionResponse{}
			if err := proto.Unmarshal(encoded, want); err != nil {
				t.Fatal(err)
			}
			resp, err := NewResponse(encoded)
			if err != nil {
				t.Fatal(err)
			}
			final, err := decodeObjects(resp.Message().GetDesired())
			if err != nil || !proto.Equal(final, want.GetDesired()) {
				t.Errorf("got the final state %v and the error %v, want %v", final, err, want.GetDesired())
			}
			gotNext, gotErr := NewRequest(&fnv1.RunFunctionRequest{Desired: resp.Message().GetDesired()})
			wantNext, wantErr := NewRequest(&fnv1.RunFunctionRequest{Desired: want.GetDesired()})
			if gotErr != nil || wantErr != nil || gotNext.Tag() != wantNext.Tag() {
				t.Errorf("the requests of the next step differ (errors: %v, %v)", gotErr, wantErr)
			}
		})
	}
}

func TestMalformedDesiredStateIsRejected(t *testing.T) {
	valid := responseDesiring(t, "bucket", fleetContext(t, 1))
	state, _, _ := cutField(valid, responseDesired)
	for name, encoded := range map[string][]byte{
		"truncated state": appendField(nil, responseDesired, state[:len(state)-1]),
		"invalid name":    bytes.ReplaceAll(valid, []byte("other"), []byte("othe\xff")),
		"invalid value":   bytes.ReplaceAll(valid, []byte("é"), []byte("\xff\xff")),
	} {
		if _, err := NewResponse(encoded); err == nil {
			t.Errorf("%s: got no error", name)
		}
	}
}

func TestDesiredObjectsArePassedOnWithoutDecodingThem(t *testing.T) {
	const items = 1000
	encoded := responseDesiring(t, "bucket", fleetContext(t, items))
	allocations := testing.AllocsPerRun(3, func() {
		resp, err := NewResponse(encoded)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := NewRequest(&fnv1.RunFunctionRequest{Desired: resp.Message().GetDesired()}); err != nil {
			t.Fatal(err)
		}
	})
	if allocations >= items {
		t.Errorf("got %.0f allocations for %d items, want fewer than one for each", allocations, items)
	}
}
