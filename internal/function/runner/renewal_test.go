// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"strconv"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

func TestExpiredResponsesAreCountedAsSameOrDifferent(t *testing.T) {
	t.Parallel()
	message, in := "first", newCluster()
	desired := manyKeys(t, "first")
	k := newCacheFixture(t, func(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		return &fnv1.RunFunctionResponse{
			Meta:         &fnv1.ResponseMeta{Ttl: durationpb.New(time.Minute)},
			Requirements: sample.Resources(map[string]*fnv1.ResourceSelector{"it": sample.ByName("ns", "a")}),
			Results:      []*fnv1.Result{{Severity: fnv1.Severity_SEVERITY_NORMAL, Message: message}},
			Desired:      &fnv1.State{Resources: map[string]*fnv1.Resource{"a": {Resource: desired}, "b": {}, "c": {}}},
			Context:      manyKeys(t, "constant"),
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
		{"new desired resource", time.Minute, func() { desired = manyKeys(t, "second") }, 3, 2},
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

// manyKeys returns an object whose keys are in another order each time that it is encoded.
func manyKeys(t *testing.T, value string) *structpb.Struct {
	t.Helper()
	data := map[string]any{}
	for i := range 50 {
		data[strconv.Itoa(i)] = value
	}
	object, err := structpb.NewStruct(map[string]any{"data": data})
	if err != nil {
		t.Fatal(err)
	}
	return object
}
