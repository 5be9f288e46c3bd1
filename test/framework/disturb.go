// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"

	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
)

// A Disturbance starts one kind of fault with random parameters, and returns a description and a function
// that ends it.
type Disturbance func(env *Env, random *rand.Rand) (what string, end func())

// Delays affect the whole operator, but make no reconcile fail. Failures affect only the functions and
// objects of one Env, and RolloutPolicies, because a canary that fails would rightly halt a good release.
var (
	Delays   = []Disturbance{crashOperator, LagWatches, expireWatches, slowGarbageCollector}
	Failures = []Disturbance{rejectWrites, dropResponses, failCalls}
)

// Disturb starts up to two of the disturbances. They end after a random time, or when end is called. No
// test that shares the operator may be running.
func (env *Env) Disturb(random *rand.Rand, choices ...Disturbance) (end func()) {
	duration := time.Duration(1+random.IntN(20)) * time.Second
	var ends []func()
	for _, i := range random.Perm(len(choices))[:min(random.IntN(3), len(choices))] {
		what, end := choices[i](env, random)
		env.Cluster.Notef("FAULT: %s", what)
		ends = append(ends, end, func() { env.Cluster.Notef("END OF FAULT: %s", what) })
	}
	end = sync.OnceFunc(func() {
		for _, end := range ends {
			end()
		}
	})
	timer := time.AfterFunc(duration, end)
	env.T.Cleanup(func() {
		timer.Stop()
		end()
	})
	return end
}

func crashOperator(env *Env, random *rand.Rand) (string, func()) {
	c := Crash{Write: 1 + random.IntN(1+random.IntN(30)), After: random.IntN(2) == 0, Downtime: []time.Duration{0, 0, 2 * time.Second, time.Minute}[random.IntN(4)]}
	end := env.PlanCrash(c)
	return fmt.Sprint("a ", c, " with a downtime of ", c.Downtime), func() { end() }
}

// someWatches matches the watches of about every other kind, so that the operator sees the changes of
// different kinds out of order.
func someWatches(random *rand.Rand) faults.Predicate {
	salt := random.Uint64()
	return func(r faults.Request) bool {
		hash := fnv.New32a()
		_, _ = fmt.Fprint(hash, r.Resource, salt)
		return faults.Watches(r) && hash.Sum32()>>16%2 == 0
	}
}

// LagWatches is a Disturbance that delays the events, and the first lists, of some kinds.
func LagWatches(env *Env, random *rand.Rand) (string, func()) {
	lag := []time.Duration{10 * time.Millisecond, 100 * time.Millisecond, time.Second}[random.IntN(3)]
	return fmt.Sprint("some watches lag by ", lag), env.Cluster.Operator.Proxy.Inject(faults.Fault{On: someWatches(random), Lag: lag}).Heal
}

// expireWatches freezes watches for a moment, and then makes their informers relist.
func expireWatches(env *Env, random *rand.Rand) (string, func()) {
	proxy, some, after := env.Cluster.Operator.Proxy, someWatches(random), time.Duration(random.IntN(1000))*time.Millisecond
	expired := proxy.Inject(faults.Fault{On: faults.All(some, faults.Continuing), Status: http.StatusGone})
	proxy.Freeze(some)
	cut := sync.OnceFunc(func() { proxy.Cut(faults.Abruptly, some) })
	timer := time.AfterFunc(after, cut)
	return fmt.Sprint("some watches freeze, and relist after ", after), func() {
		timer.Stop()
		cut()
		expired.Heal()
	}
}

func slowGarbageCollector(env *Env, random *rand.Rand) (string, func()) {
	delay := time.Duration(random.IntN(2000)) * time.Millisecond
	env.Cluster.SlowGarbageCollector(delay)
	return fmt.Sprint("the garbage collector needs ", delay, " for each write"), func() { env.Cluster.SlowGarbageCollector(0) }
}

func (env *Env) ownWrites(r faults.Request) bool {
	return faults.Persists(r) && (strings.Contains(r.Path, env.Namespace) || r.Resource == "rolloutpolicies")
}

func rejectWrites(env *Env, random *rand.Rand) (string, func()) {
	code := []int{http.StatusInternalServerError, http.StatusServiceUnavailable, http.StatusGatewayTimeout, http.StatusConflict}[random.IntN(4)]
	return fmt.Sprint("some writes fail with status ", code), env.Cluster.Operator.Proxy.Inject(faults.Fault{On: env.ownWrites, Probability: 0.25, Status: code}).Heal
}

func dropResponses(env *Env, _ *rand.Rand) (string, func()) {
	return "some writes succeed with an error", env.Cluster.Operator.Proxy.Inject(faults.Fault{On: env.ownWrites, Probability: 0.25, DropResponse: true}).Heal
}

func failCalls(env *Env, random *rand.Rand) (string, func()) {
	var calls atomic.Int64
	period := 2 + random.Int64N(3)
	env.failCall.Store(new(func() bool { return calls.Add(1)%period == 0 }))
	return fmt.Sprintf("1 in %d function calls fails", period), func() { env.failCall.Store(nil) }
}

// WaitAtRest waits until the operator stops writing. On a simulated cluster it must not write for longer
// than its longest backoff. On a real one, only a few seconds and the test's own objects count.
// It ignores the heartbeats of DependencyWatchStatus objects, because a few staggered ones leave no such pause.
func (env *Env) WaitAtRest() {
	env.T.Helper()
	quiet, words := 3*time.Second, []string{OperatorUser, env.Namespace}
	if env.Cluster.IsSimulated() {
		quiet, words = 2*time.Minute, words[:1]
	}
	log, err := env.Cluster.AuditLog.FromNow()
	env.Must(err)
	published := env.lastPublications()
	since, last := time.Now(), "none"
	env.Eventually("the operator to stop writing", func() (bool, string) {
		writes, err := log.Entries(func(e *auditv1.Event) bool {
			return IsOperatorRequest(e) && e.ObjectRef != nil && faults.Writes(faults.Request{Verb: e.Verb})
		}, words...)
		env.Must(err)
		for _, write := range writes {
			if isHeartbeat := published.record(write.ObjectRef); !isHeartbeat {
				since, last = time.Now(), write.Verb+" "+write.RequestURI
			}
		}
		if len(writes) > 0 {
			log, err = log.FromNow()
			env.Must(err)
		}
		return time.Since(since) > quiet, "the last write was " + last
	})
}

// statusHeartbeat is how often the operator rewrites an unchanged DependencyWatchStatus.
const statusHeartbeat = 5 * time.Minute

// publications has the time of the last write to each DependencyWatchStatus, by name.
type publications map[string]time.Time

func (env *Env) lastPublications() publications {
	env.T.Helper()
	statuses := &watchv1alpha1.DependencyWatchStatusList{}
	env.Must(env.Client.List(env.T.Context(), statuses))
	published := publications{}
	for _, status := range statuses.Items {
		if at := status.Status.LastPublishedTime; at != nil {
			published[status.Name] = at.Time
		}
	}
	return published
}

// record notes a write that has just happened, and reports whether the object's heartbeat was due.
func (p publications) record(object *auditv1.ObjectReference) (isHeartbeat bool) {
	if object.Resource != "dependencywatchstatuses" {
		return false
	}
	// The publisher rounds its times down to seconds, and the caller sees a write only at its next poll.
	const tolerance = 10 * time.Second
	previous, exists := p[object.Name]
	p[object.Name] = time.Now()
	return exists && time.Since(previous) > statusHeartbeat-tolerance
}
