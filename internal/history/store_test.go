// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package history

import (
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
)

func uid(i int) types.UID { return types.UID(strconv.Itoa(i)) }

func withWrites(n int) v1alpha1.Reconcile {
	var r v1alpha1.Reconcile
	for range n {
		r.Writes = append(r.Writes, v1alpha1.Write{Action: v1alpha1.WriteUpdate, Object: v1alpha1.ObjectReference{Name: strings.Repeat("n", 50)}})
	}
	return r
}

func TestLastChangeOutlastsNoOps(t *testing.T) {
	s := NewStore(DefaultBytes, NewMetrics(nil))
	s.add("team", "xr", withWrites(1))
	for range 99 {
		s.add("team", "xr", withWrites(0))
	}
	got := s.Reconciles("xr")
	if len(got) != maxReconciles || got[0].Number != 100 || got[maxReconciles-1].Number != 1 {
		t.Errorf("want %d reconciles from number 100 to 1, got %+v", maxReconciles, got)
	}
}

func TestNewNoOpDisplacesOldChange(t *testing.T) {
	s := NewStore(DefaultBytes, NewMetrics(nil))
	for range maxReconciles {
		s.add("team", "xr", withWrites(1))
	}
	s.add("team", "xr", withWrites(0))
	if got := s.Reconciles("xr")[0].Number; got != maxReconciles+1 {
		t.Errorf("the newest reconcile is number %d", got)
	}
}

func TestEvictionIsFair(t *testing.T) {
	const limit = 128 << 10
	cases := map[string]func(i int) (string, types.UID){
		"BusyXRInSameTenant":  func(int) (string, types.UID) { return "quiet", "busy" },
		"ManyXRsInOneTenant":  func(i int) (string, types.UID) { return "busy", uid(i) },
		"ManyXRsInTwoTenants": func(i int) (string, types.UID) { return strconv.Itoa(i % 2), uid(i) },
	}
	for name, next := range cases {
		t.Run(name, func(t *testing.T) {
			s := NewStore(limit, NewMetrics(nil))
			s.add("quiet", "quiet", withWrites(0))
			for i := range 200 {
				tenant, xr := next(i)
				s.add(tenant, xr, withWrites(maxWrites))
				if s.bytes > limit || len(s.Reconciles(xr)) == 0 {
					t.Fatalf("after %d reconciles: %d bytes, and %d reconciles of the last XR", i+1, s.bytes, len(s.Reconciles(xr)))
				}
			}
			if len(s.Reconciles("quiet")) != 1 {
				t.Error("the quiet XR's history was evicted")
			}
		})
	}
}

func TestForgetReleasesEverything(t *testing.T) {
	for _, limit := range []int{1, 20 << 10, DefaultBytes} {
		s := NewStore(limit, NewMetrics(nil))
		for i := range 1000 {
			s.add(strconv.Itoa(i%7), uid(i%30), withWrites(i%4))
		}
		for i := range 30 {
			s.forget(uid(i))
		}
		if got := []int{s.bytes, len(s.xrs), len(s.tenants), len(s.bySize)}; !slices.Equal(got, []int{0, 0, 0, 0}) {
			t.Errorf("limit %d: bytes, XRs, tenants and heap entries = %v", limit, got)
		}
	}
}

func TestHeapStaysWithinLimit(t *testing.T) {
	const limit = 4 << 20
	liveHeap := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}
	for _, xrs := range []int{400, 20000} {
		before := liveHeap()
		s := NewStore(limit, NewMetrics(nil))
		for i := range 20000 {
			s.add(strconv.Itoa(i%xrs), uid(i%xrs), withWrites(i%7))
		}
		if used := liveHeap() - before; used > limit || used < limit/2 {
			t.Errorf("%d XRs use %d bytes with a limit of %d", xrs, used, limit)
		}
		runtime.KeepAlive(s)
	}
}

func TestReconcilesReturnsCopy(t *testing.T) {
	s := NewStore(DefaultBytes, NewMetrics(nil))
	s.add("team", "xr", withWrites(1))
	s.Reconciles("xr")[0].Writes[0].Object.Name = ""
	if s.Reconciles("xr")[0].Writes[0].Object.Name == "" {
		t.Error("redacting a result changed the Store")
	}
}
