// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package queue

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// BenchmarkFanOut passes a routine event to each XR while a turn is held, frees the turn, and runs
// all XRs. It compares the time for one XR in a fleet of 100,000 with that in a fleet of 1,000:
//
//	make bench BENCH=queue | grep ^figure
func BenchmarkFanOut(b *testing.B) {
	perXR := map[int]float64{}
	for _, size := range []int{1_000, 100_000} {
		b.Run(strconv.Itoa(size), func(b *testing.B) {
			keys := make([]types.NamespacedName, size)
			for i := range keys {
				keys[i] = keyOf(fmt.Sprintf("tenant-%d/xr-%d", i%100, i))
			}
			for b.Loop() {
				fanOut(keys)
			}
			perXR[size] = float64(b.Elapsed()/time.Duration(b.N)) / float64(size)
		})
	}
	fmt.Printf("figure queue_fan_out=%.4g ns/XR\n", perXR[100_000])
	fmt.Printf("figure queue_fan_out_growth=%.3g x\n", perXR[100_000]/perXR[1_000])
}

func fanOut(keys []types.NamespacedName) {
	q := New(Config{
		Workers:  32,
		Describe: func(key types.NamespacedName) Object { return Object{Tenant: key.Namespace} },
	})
	defer q.ShutDown()
	q.Notify(keyOf("holder"), urgent)
	holder, _ := q.Get()
	q.Yield(holder.NamespacedName, Turn{})
	q.Done(holder)
	q.Get()
	for _, key := range keys {
		q.Notify(key, routine)
	}
	// The way to this XR parks all others.
	q.Notify(keyOf("tenant-99/last"), bulk)
	last, _ := q.Get()
	q.Done(last)
	q.Done(holder)
	for range keys {
		req, _ := q.Get()
		q.Done(req)
	}
}
