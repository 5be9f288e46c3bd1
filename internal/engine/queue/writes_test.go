// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package queue

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestEventIsAttributedToItsWriter(t *testing.T) {
	t.Parallel()
	operator := &Writer{}
	for name, tc := range map[string]struct {
		// The event has version 2, and the response arrives after one second.
		response string
		arrival  time.Duration
		want     []*Writer
	}{
		"own write":                         {"2", 2 * time.Second, []*Writer{operator}},
		"own write before its response":     {"2", 0, []*Writer{operator}},
		"own write after a long time":       {"2", time.Hour, []*Writer{nil}},
		"other client":                      {"1", 2 * time.Second, []*Writer{nil}},
		"other client during a write":       {"3", 0, []*Writer{operator, nil}},
		"other client causes a write error": {"", 0, []*Writer{operator, nil}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var writes Writes
			end := writes.Begin(Target{}, operator)
			notified := make(chan *Writer, 2)
			time.AfterFunc(time.Second, func() { end(tc.response) })
			<-time.After(tc.arrival)
			writes.Attribute(Target{}, "2", func(w *Writer) { notified <- w })
			<-time.After(time.Hour)
			synctest.Wait()
			var got []*Writer
			for len(notified) > 0 {
				got = append(got, <-notified)
			}
			if !slices.Equal(got, tc.want) || len(writes.byTarget) > 0 {
				t.Errorf("%s: got the writers %v and %d records, want %v and none", name, got, len(writes.byTarget), tc.want)
			}
		})
	}
}
