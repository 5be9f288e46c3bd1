// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"path"
	"strings"
	"time"

	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"

	"github.com/crosswatch-io/crosswatch/test/bench/comparison"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

const (
	// Functions that are built with the Go SDK export both metrics.
	callsMetric = "grpc_server_started_total"
	cpuMetric   = "process_cpu_seconds_total"

	// An engine is quiet after quietPeriod without a pipeline run. That may never happen, because
	// the responses of different XRs expire at different times, so quietLimit ends the wait.
	quietPeriod = 5 * time.Second
	quietLimit  = 20 * time.Second
	// requestsLimit ends the wait for a quietPeriod without requests.
	requestsLimit = 3 * time.Minute
)

// A scraper returns the metrics of one process.
type scraper func(context.Context) (metrics, error)

// A timedAction makes a change, and returns the time until it took effect.
type timedAction func(context.Context) (time.Duration, error)

type platformPhase struct {
	name   string
	result *comparison.Phase
	action timedAction
	// settle, if set, extends the counts after the action. It reports whether the engine became quiet.
	settle func(context.Context) (bool, error)
	// limit, if set, ends the action without failing the benchmark.
	limit time.Duration
	// mayBeSilent is true if the action need not cause any API request.
	mayBeSilent bool
}

func (p platformPhase) runAction(ctx context.Context) (took time.Duration, timedOut bool, err error) {
	if p.limit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, p.limit)
		defer cancel()
	}
	took, err = p.action(ctx)
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return p.limit, true, nil
	}
	return took, false, err
}

// fleetPhase returns a phase whose action affects all XRs of the platform.
func (r *platformRun) fleetPhase(name string, result *comparison.Phase, action timedAction) platformPhase {
	return platformPhase{name: name, result: result, action: action, settle: r.waitQuiet, limit: r.limit}
}

// sample times an action on one XR. It returns the short limit if the action did not finish by then.
func (r *platformRun) sample(ctx context.Context, action timedAction) (time.Duration, error) {
	took, _, err := platformPhase{action: action, limit: r.shortLimit()}.runAction(ctx)
	return took, err
}

// platformCounters are totals since each process started. CPU times are in seconds.
type platformCounters struct {
	engineCPU, functionCPU, apiServerCPU float64
	runs, calls, reconciles              float64
}

func (r *platformRun) readCounters(ctx context.Context) (platformCounters, error) {
	cpu, err := r.engine.cpu()
	c := platformCounters{engineCPU: cpu.Seconds()}
	if err != nil {
		return c, err
	}
	for _, scrape := range r.functions {
		m, err := scrape(ctx)
		if err != nil {
			return c, fmt.Errorf("cannot read a function's metrics: %w", err)
		}
		c.runs = m.sum(callsMetric, "") // the last step's value remains
		if c.runs == 0 || m.sum(cpuMetric, "") == 0 {
			return c, fmt.Errorf("a function does not report %s and %s: check whether it restarted", callsMetric, cpuMetric)
		}
		c.calls += c.runs
		c.functionCPU += m.sum(cpuMetric, "")
	}
	if r.cluster == "" {
		m, err := r.engine.scrape(ctx)
		if err != nil {
			return c, fmt.Errorf("cannot read the operator's metrics: %w", err)
		}
		c.reconciles = m.sum("crosswatch_reconciles_total", "")
	}
	raw, err := r.kube.CoreV1().RESTClient().Get().AbsPath("/metrics").DoRaw(ctx)
	if err != nil {
		return c, fmt.Errorf("cannot read the API server's metrics: %w", err)
	}
	c.apiServerCPU = metrics(raw).sum(cpuMetric, "")
	return c, nil
}

// measurePhase reads the counters outside the interval in which it counts requests, because the
// operator sends requests to authorize a scrape.
func (r *platformRun) measurePhase(ctx context.Context, p platformPhase) error {
	engine := r.engine
	before, beforeErr := r.readCounters(ctx)
	log, logErr := r.env.audit.FromNow()
	if err := errors.Join(beforeErr, logErr); err != nil {
		return err
	}
	started := time.Now()
	took, timedOut, err := p.runAction(ctx)
	quiet := true
	if err == nil && !timedOut && p.settle != nil {
		quiet, err = p.settle(ctx)
	}
	if err != nil {
		return err
	}
	ended := time.Now()
	if r.engine != engine { // The counters of the new process started at zero.
		before.engineCPU = 0
		before.reconciles = 0
	}
	after, afterErr := r.readCounters(ctx)
	resident, residentErr := r.engine.memory()
	peak, peakErr := r.engine.peakMemory()
	user := r.engineUser()
	entries, logErr := log.Entries(func(e *auditv1.Event) bool {
		return e.User.Username == user && e.RequestReceivedTimestamp.Time.Before(ended)
	}, user)
	if err := errors.Join(afterErr, residentErr, peakErr, logErr); err != nil {
		return err
	}
	*p.result = comparison.Phase{
		Seconds: round(took.Seconds()), CountedSeconds: round(ended.Sub(started).Seconds()), NeverQuiet: !quiet, TimedOut: timedOut,
		PipelineRuns: after.runs - before.runs, FunctionCalls: after.calls - before.calls, Reconciles: after.reconciles - before.reconciles,
		OperatorCPU: round(after.engineCPU - before.engineCPU), FunctionCPU: round(after.functionCPU - before.functionCPU),
		APIServerCPU: round(after.apiServerCPU - before.apiServerCPU), ResidentMiB: round(resident), PeakMiB: round(peak),
	}
	p.result.Requests, p.result.RequestsByType = countRequests(entries)
	if p.settle != nil && !p.mayBeSilent && !timedOut && p.result.Requests == 0 {
		return fmt.Errorf("%s has no requests of %s: log all requests at level Metadata, without rotation", log.Path, user)
	}
	fmt.Printf("%s: %s: %s\n", r.result.Engine, p.name, p.result)
	return nil
}

func round(value float64) float64 { return math.Round(value*100) / 100 }

func (r *platformRun) engineUser() string {
	return "system:serviceaccount:" + installation.Namespace + ":" + r.serviceAccount
}

// countRequests counts completed requests, except watches and those for Leases, in total and by verb
// and resource. Dry runs have keys of their own.
func countRequests(entries []auditv1.Event) (total float64, byType map[string]int) {
	byType = map[string]int{}
	for i := range entries {
		entry, resource := &entries[i], "non-resource"
		if entry.ObjectRef != nil {
			resource = path.Join(entry.ObjectRef.Resource, entry.ObjectRef.Subresource)
		}
		if entry.Stage == auditv1.StageResponseComplete && entry.Verb != "watch" && resource != "leases" {
			if strings.Contains(entry.RequestURI, "dryRun=") {
				resource += comparison.DryRunSuffix
			}
			total++
			byType[entry.Verb+" "+resource]++
		}
	}
	return total, byType
}

// waitNoRequests reports whether, within requestsLimit, the engine sent no request for a quietPeriod.
func (r *platformRun) waitNoRequests(ctx context.Context) (bool, error) {
	user := r.engineUser()
	for started := time.Now(); time.Since(started) < requestsLimit; {
		log, err := r.env.audit.FromNow()
		if err := errors.Join(err, sleep(ctx, quietPeriod)); err != nil {
			return false, err
		}
		entries, err := log.Entries(func(e *auditv1.Event) bool { return e.User.Username == user }, user)
		if total, _ := countRequests(entries); err != nil || total == 0 {
			return err == nil, err
		}
	}
	return false, nil
}

// waitQuiet reports whether the engine became quiet within quietLimit.
func (r *platformRun) waitQuiet(ctx context.Context) (bool, error) {
	return waitFunctionQuiet(ctx, r.functions[len(r.functions)-1], quietPeriod, quietLimit)
}

// waitFunctionQuiet reports whether, within the limit, a function was idle for the period.
func waitFunctionQuiet(ctx context.Context, scrape scraper, period, limit time.Duration) (bool, error) {
	// An overloaded function can work on its calls for seconds without receiving another.
	const idleCPUSeconds = 0.2
	var previous metrics
	lastBusy := time.Now()
	for started := lastBusy; time.Since(started) < limit; {
		m, err := scrape(ctx)
		if err != nil {
			return false, fmt.Errorf("cannot read a function's metrics: %w", err)
		}
		if m.sum(callsMetric, "") != previous.sum(callsMetric, "") || m.sum(cpuMetric, "")-previous.sum(cpuMetric, "") > idleCPUSeconds {
			lastBusy = time.Now()
		}
		previous = m
		if time.Since(lastBusy) >= period {
			return true, nil
		}
		if err := sleep(ctx, time.Second); err != nil {
			return false, err
		}
	}
	return false, nil
}
