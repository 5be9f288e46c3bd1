// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/crosswatch-io/crosswatch/internal/redact"
)

// takeAll empties the queue.
func takeAll(q *queue) []parsedLine {
	var all []parsedLine
	for {
		t, ok := q.take()
		if !ok {
			return all
		}
		if t.dropped > 0 {
			all = append(all, parsedLine{Dropped: int(t.dropped)})
		}
		if t.call != nil {
			all = append(all, parsedLine{Iteration: t.call.Iteration, TooLarge: t.call.tooLarge})
		}
	}
}

func TestFullQueueDropsOldest(t *testing.T) {
	const quarter = maxBytes/4 - 1000
	cases := map[string]struct {
		sizes []int // request sizes; calls are numbered from zero
		want  []parsedLine
	}{
		"NotFull":  {sizes: []int{1, 1}, want: []parsedLine{{Iteration: 0}, {Iteration: 1}}},
		"Bytes":    {sizes: []int{1, quarter, quarter, quarter, quarter, 2000}, want: []parsedLine{{Dropped: 2}, {Iteration: 2}, {Iteration: 3}, {Iteration: 4}, {Iteration: 5}}},
		"TooLarge": {sizes: []int{1, maxBytes, 1}, want: []parsedLine{{Iteration: 0}, {Iteration: 1, TooLarge: true}, {Iteration: 2}}},
		"Empty":    {},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			q := newQueue(NewMetrics(nil))
			for n, bytes := range tc.sizes {
				q.put(newInspection(t, n, bytes))
			}
			if diff := cmp.Diff(tc.want, takeAll(q)); diff != "" {
				t.Errorf("taken (-want +got):\n%s", diff)
			}
			if q.bytes != 0 {
				t.Errorf("the empty queue still accounts for %d bytes", q.bytes)
			}
		})
	}
	t.Run("Length", func(t *testing.T) {
		q := newQueue(NewMetrics(nil))
		for n := range maxCalls + 7 {
			q.put(newInspection(t, n, 1))
		}
		got := takeAll(q)
		if diff := cmp.Diff([]parsedLine{{Dropped: 7}, {Iteration: 7}}, got[:2]); diff != "" || len(got) != 1+maxCalls {
			t.Errorf("%d are taken, first (-want +got):\n%s", len(got), diff)
		}
	})
}

func TestSizeIncludesTheEarlierCallsThatARequestRetains(t *testing.T) {
	const earlier = 1 << 20
	i := newInspection(t, 1, 100)
	alone, live := sizeOf(i), i.Request
	live.Secrets().Add(redact.Value{Data: make([]byte, earlier)})
	i.Request = live.Compact()
	live.Secrets().Add(redact.Value{Data: []byte("a later value")})
	if got := sizeOf(i); got != alone+earlier {
		t.Errorf("got %d bytes, want %d", got, alone+earlier)
	}
	if i.Request.Secrets().Text("a later value") == redact.Marker {
		t.Error("the queued request retains a later call, which is not counted")
	}
}

func TestOversizedCallIdentifiesXR(t *testing.T) {
	r := newCall(newInspection(t, 1, maxBytes))
	got, err := lineOf(&r)
	if err != nil {
		t.Fatal(err)
	}
	if got.XR.Kind != "Greeting" || got.XR.APIVersion != "example.org/v1" || got.Request != nil {
		t.Errorf("want the XR's kind without the request, got %+v", got)
	}
}
