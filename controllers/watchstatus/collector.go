// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watchstatus

import (
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/utils/ptr"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
)

// watchStates lists the states that are exported even when their count is zero.
var watchStates = []watch.State{
	watch.Starting, watch.Active, watch.Forbidden, watch.NotFound, watch.Unwatchable, watch.Failed,
}

var (
	knownDesc = prometheus.NewDesc("crosswatch_composites_known",
		"Number of XRs in the cache.", []string{"controller"}, nil)
	trackedDesc = prometheus.NewDesc("crosswatch_composites_tracked",
		"Number of XRs whose dependencies are recorded.", []string{"controller"}, nil)
	settledDesc = prometheus.NewDesc("crosswatch_composites_settled",
		"Number of XRs whose dependencies are known, including XRs that run no pipeline.", []string{"controller"}, nil)
	convergedDesc = prometheus.NewDesc("crosswatch_converged",
		"Whether every known XR has settled since the operator started. Also 0 if an XRD has a CRD but no running controller.", []string{"controller"}, nil)
	referencesDesc = prometheus.NewDesc("crosswatch_references",
		"Number of tracked references, by role.", []string{"controller", "role"}, nil)
	trackerBytesDesc = prometheus.NewDesc("crosswatch_tracker_bytes",
		"Estimated memory used by the dependency tracker, in bytes.", []string{"controller"}, nil)
	heldDesc = prometheus.NewDesc("crosswatch_deletions_held",
		"Number of composed resources whose deletion a DeletionBudget holds.", []string{"controller"}, nil)
	watchesDesc = prometheus.NewDesc("crosswatch_watches",
		"Number of watched kinds, by watch state.", []string{"state"}, nil)
	objectsDesc = prometheus.NewDesc("crosswatch_watch_objects",
		"Number of objects cached by all watches.", nil, nil)
	storeObjectsDesc = prometheus.NewDesc("crosswatch_store_objects",
		"Number of cached objects, by store mode.", []string{"store"}, nil)
	successDesc = prometheus.NewDesc("crosswatch_publication_success_timestamp_seconds",
		"Unix time at which every DependencyWatchStatus was last published without error, or 0 if never.", nil, nil)
	intervalDesc = prometheus.NewDesc("crosswatch_publication_interval_seconds",
		"Minimum time between two publications of a DependencyWatchStatus.", nil, nil)
)

// collector exports tracker and engine statistics at scrape time. Only the leader registers it, so
// a sum over replicas counts nothing twice.
type collector struct {
	engine   Engine
	interval time.Duration
	// lastSuccess is the last time that no publication was failing, in Unix nanoseconds.
	lastSuccess atomic.Int64
	// stalled lists the XRDs that had a CRD but no controller in the last full snapshot.
	stalled atomic.Pointer[[]string]
}

// setStalled records the XRDs that have a CRD but no controller. They are exported as not
// converged.
func (c *collector) setStalled(all []xrdState) {
	var stalled []string
	for _, f := range all {
		if f.DownReason != "" && !f.NoCRD {
			stalled = append(stalled, f.XRD)
		}
	}
	c.stalled.Store(&stalled)
}

// Describe implements prometheus.Collector.
func (*collector) Describe(ch chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{
		knownDesc, trackedDesc, settledDesc, convergedDesc, referencesDesc, trackerBytesDesc, heldDesc,
		watchesDesc, objectsDesc, storeObjectsDesc, successDesc, intervalDesc,
	} {
		ch <- desc
	}
}

// Collect implements prometheus.Collector.
func (c *collector) Collect(ch chan<- prometheus.Metric) {
	gauge := func(desc *prometheus.Desc, value float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...)
	}
	controllers, watches := c.engine.Controllers(engine.RoleComposite), c.engine.Watches()
	byKind := byKindOf(watches)
	running := make(map[string]bool, len(controllers))
	for _, xrController := range controllers {
		running[xrController.Name()] = true
		collectController(gauge, xrController, byKind.isActive(xrController.Kind()))
	}
	for _, xrd := range ptr.Deref(c.stalled.Load(), nil) {
		if !running[xrd] {
			gauge(convergedDesc, 0, xrd)
		}
	}

	states, objects, byMode := map[watch.State]int{}, 0, map[store.Mode]int{}
	for _, w := range watches {
		states[w.State]++
		objects += w.Objects
		byMode[w.Store] += w.Objects
	}
	for _, state := range watchStates {
		gauge(watchesDesc, float64(states[state]), string(state))
	}
	gauge(objectsDesc, float64(objects))
	for _, mode := range []store.Mode{store.Full, store.Projected, store.OnDemand} {
		gauge(storeObjectsDesc, float64(byMode[mode]), string(mode))
	}
	gauge(successDesc, time.Duration(c.lastSuccess.Load()).Seconds())
	gauge(intervalDesc, c.interval.Seconds())
}

// collectController exports the gauges of one controller. The caller must determine synced before
// the XRs are counted; see takeSnapshot.
func collectController(gauge func(*prometheus.Desc, float64, ...string), c controller, synced bool) {
	f := xrdState{Synced: synced, Stats: c.Tracker().Stats()}
	f.Known, f.Settled = c.Counts()
	name := c.Name()
	gauge(knownDesc, float64(f.Known), name)
	gauge(trackedDesc, float64(f.Stats.XRs), name)
	gauge(settledDesc, float64(f.Settled), name)
	gauge(convergedDesc, map[bool]float64{true: 1}[f.isConverged()], name)
	gauge(referencesDesc, float64(f.Stats.Composed), name, "composed")
	gauge(referencesDesc, float64(f.Stats.Required), name, "required")
	gauge(trackerBytesDesc, float64(f.Stats.Bytes), name)
	gauge(heldDesc, float64(c.HeldDeletions()), name)
}
