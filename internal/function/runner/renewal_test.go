// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

func TestExpiredResponsesAreCountedAsSameOrDifferent(t *testing.T) {
	t.Parallel()
	message, in := "first", newCluster()
	k := newCacheFixture(t, func(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		return &fnv1.RunFunctionResponse{
			Meta:         &fnv1.ResponseMeta{Ttl: durationpb.New(time.Minute)},
			Requirements: sample.Resources(map[string]*fnv1.ResourceSelector{"it": sample.ByName("ns", "a")}),
			Results:      []*fnv1.Result{{Severity: fnv1.Severity_SEVERITY_NORMAL, Message: message}},
		}, nil
	})
	evict := func() { k.Evict(step(in).UID) }
	for _, s := range []struct {
		name            string
		wait            time.Duration
		change          func()
		same, different int // totals
	}{
		{"first call", 0, func() {}, 0, 0},
		{"cache hit", time.Second, func() {}, 0, 0},
		{"eviction before expiry", time.Second, evict, 0, 0},
		{"expiry", time.Minute, func() {}, 1, 0},
		{"expiry of a dropped entry", time.Minute, evict, 2, 0},
		{"new response", time.Minute, func() { message = "second" }, 2, 1},
		{"new request", time.Minute, func() { in = newCluster(sample.ConfigMap("ns", "a", nil)) }, 2, 1},
		{"new function version", time.Minute, func() { k.installed.Revisions["f-1"].Spec.Image = "f:v2" }, 2, 1},
		{"next expiry", time.Minute, func() {}, 3, 1},
	} {
		k.advance(s.wait)
		s.change()
		k.run(t, in)
		m := k.config.Metrics.Cache("f")
		if same, different := metricValue(t, m.ExpiredSame), metricValue(t, m.ExpiredDifferent); same != s.same || different != s.different {
			t.Fatalf("%s: got %d same and %d different, want %d and %d", s.name, same, different, s.same, s.different)
		}
	}
}

// encodeStruct encodes the union of JSON objects, in the order of the arguments.
func encodeStruct(tb testing.TB, objects ...string) (encoded []byte) {
	tb.Helper()
	for _, object := range objects {
		s := &structpb.Struct{}
		err := s.UnmarshalJSON([]byte(object))
		if err == nil {
			encoded, err = proto.MarshalOptions{}.MarshalAppend(encoded, s)
		}
		if err != nil {
			tb.Fatal(err)
		}
	}
	return encoded
}

func TestFingerprintIgnoresOnlyTheOrderOfMapEntries(t *testing.T) {
	t.Parallel()
	of := func(objects ...string) uint64 {
		return fingerprint(encodeStruct(t, objects...), (&structpb.Struct{}).ProtoReflect().Descriptor())
	}
	const a, b = `{"a":[{"k":1,"l":2,"m":3,"n":4}]}`, `{"b":true}`
	for range 20 { // The order of the nested entries is random.
		if of(a, b) != of(b, a) {
			t.Fatal("the fingerprint depends on the order of map entries")
		}
	}
	seen := map[uint64]string{}
	for _, object := range []string{
		`{}`, `{"a":{}}`, `{"a":[]}`, `{"a":""}`, `{"a":null}`, `{"a":[1,2]}`, `{"a":[2,1]}`, `{"a":[1,1]}`,
		`{"a":1,"b":2}`, `{"a":2,"b":1}`, `{"a":{"b":1}}`, `{"b":{"a":1}}`,
	} {
		if other, ok := seen[of(object)]; ok {
			t.Errorf("%s and %s have the same fingerprint", object, other)
		}
		seen[of(object)] = object
	}
}
