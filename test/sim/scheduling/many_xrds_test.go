// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/priority"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

const (
	manyXRDs = 40
	// poolSize is the number of workers that controllers can borrow with the shipped options.
	poolSize = 64
	// bulkPoolSize omits the workers that are reserved for urgent XRs.
	bulkPoolSize = 60
)

// newWidePlatform has many XRDs, whose idle XRs all require one ConfigMap.
func newWidePlatform(t *testing.T, xrds int) *overload {
	t.Helper()
	o := newOverload(t, shape{xrds: xrds, shared: "shared"}, 2)
	o.Create(o.ConfigMap(o.shared, nil, map[string]string{"value": "first"}))
	return o
}

func (o *overload) changeShared(value string) {
	o.MergePatch(o.ConfigMap(o.shared, nil, nil), `{"data":{"value":%q}}`, value)
}

// repeat calls do at the interval, in a goroutine of its own, until stop is called or the test ends.
func repeat(t *testing.T, interval time.Duration, do func(ctx context.Context, i int)) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			do(ctx, i)
			<-time.After(interval)
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)
	return stop
}

// editNonstop edits one of the XRs after the other.
func (o *overload) editNonstop(interval time.Duration, xrs []*unstructured.Unstructured) (stop func()) {
	return repeat(o.T, interval, func(ctx context.Context, i int) {
		patch := fmt.Appendf(nil, `{"spec":{"value":"edit-%d"}}`, i)
		err := o.Client.Patch(ctx, xrs[i%len(xrs)].DeepCopy(), client.RawPatch(types.MergePatchType, patch))
		if err != nil && ctx.Err() == nil {
			o.T.Error(err)
		}
	})
}

func total(running engine.RunningCounts, level priority.Level) (count int) {
	for _, byPriority := range running {
		count += byPriority[level]
	}
	return count
}

// expectBoundedWork checks the number of running reconciles during an event, which must fill the pool.
func (o *overload) expectBoundedWork(what string, event func()) {
	o.T.Helper()
	var controllers, changes, periodic int
	stop := repeat(o.T, 100*time.Millisecond, func(context.Context, int) {
		running := o.RunningReconciles()
		controllers = max(controllers, len(running))
		changes = max(changes, total(running, priority.Urgent)+total(running, priority.Bulk))
		periodic = max(periodic, total(running, priority.Periodic))
	})
	event()
	stop()
	o.T.Logf("%d XRs in %d controllers: during %s, up to %d changes and %d periodic reconciles ran", o.idle, controllers, what, changes, periodic)
	if changes > 2*controllers+poolSize || periodic > controllers+poolSize {
		o.T.Error("too many reconciles ran at once")
	}
	if changes < bulkPoolSize && framework.IsSimulated() {
		o.T.Error("the event has not filled the pool")
	}
}

const (
	anEdit   = "an edit"
	aSetting = "a setting"
	aStatus  = "a provider's status"
)

// A smallChange is made during a large one. It returns the check that it has arrived.
type smallChange func(value string) framework.Check

func (o *overload) smallChanges() (_ map[string]smallChange, concerned []*unstructured.Unstructured) {
	settings, readers := o.addReaders(20)
	database := o.add("database", object{"gadget": "database"})
	team := o.add("team", object{})
	return map[string]smallChange{
		anEdit: func(value string) framework.Check {
			o.MergePatch(team, `{"spec":{"value":%q}}`, value)
			return o.shows(value, team)
		},
		aSetting: func(value string) framework.Check {
			o.MergePatch(settings, `{"data":{"value":%q}}`, value)
			return o.shows(value, readers...)
		},
		aStatus: func(value string) framework.Check {
			setReading(o.Env, o.Object(framework.GadgetKind, "database"), value)
			return o.HasField(database, value, "status", "reading")
		},
	}, append(readers, database, team)
}

// shows checks that the status of each XR has the value, with any release.
func (o *overload) shows(value string, xrs ...*unstructured.Unstructured) framework.Check {
	return func() (bool, string) {
		for _, xr := range xrs {
			if got := text(o.Get(xr).Object, "status", "value"); !strings.HasPrefix(got, value) {
				return false, got
			}
		}
		return true, ""
	}
}

// callsAhead makes the named changes at once, and counts the calls of idle XRs until each has arrived.
func (o *overload) callsAhead(changes map[string]smallChange, value string, names ...string) map[string]float64 {
	before, _ := o.counts()
	pending := map[string]framework.Check{}
	for _, what := range names {
		pending[what] = changes[what](value)
	}
	ahead := map[string]float64{}
	o.await(func() (bool, string) {
		calls, _ := o.counts()
		for what, arrived := range pending {
			if ok, _ := arrived(); ok {
				ahead[what] = float64(calls - before)
				delete(pending, what)
			}
		}
		return len(pending) == 0, fmt.Sprint("only these have arrived: ", ahead)
	})
	return ahead
}

// A wideChange concerns the XRs of all XRDs.
type wideChange struct {
	start largeChange
	// renews is true if it meets a backlog of renewals.
	renews bool
	// callsPerXR is the number of calls in each of its reconciles.
	callsPerXR float64
}

// alreadyStarted returns the calls that can be ahead of each small change in a fleet of any size. A lower
// count depends on the order in which the running reconciles end, so it is no basis for a comparison.
func (c wideChange) alreadyStarted() map[string]float64 {
	const running = 2*manyXRDs + poolSize
	return map[string]float64{
		anEdit:   4, // The function gets up to twice as many bulk calls as it serves at once.
		aStatus:  c.callsPerXR * running,
		aSetting: c.callsPerXR * (running + 20), // The readers alternate with the large change.
	}
}

func TestSmallChangeDoesNotWaitForAFanOutToManyXRDs(t *testing.T) {
	label.Mark(t, label.Long)
	skipLargeFleetIfShort(t)
	parallelIfSimulated(t)
	for name, tc := range map[string]wideChange{
		"SharedObject": {start: (*overload).changeShared, renews: true, callsPerXR: 1},
		// Both revisions have one server here, so the old one's renewals would make the new one look slow.
		// A new revision is not seeded, so its first call only returns the requirements.
		"FunctionUpgrade": {start: (*overload).upgradeFunction, callsPerXR: 2},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "FunctionUpgrade" {
				label.Mark(t, label.Largest)
			}
			framework.ExclusiveScenario(t, func(t *testing.T) {
				o := newWidePlatform(t, manyXRDs+1)
				// A change also waits for a running renewal of its own XR. That would double some counts by
				// chance, so the first XRD never renews its responses.
				for i, composition := range o.compositions {
					if i == 0 || !tc.renews {
						o.MergePatch(composition, `{"metadata":{"annotations":{%q:"4h"}}}`, pkgv1.AnnotationResponseTTL)
					}
				}
				changes, concerned := o.smallChanges()
				if !tc.renews {
					o.kinds = o.kinds[1:] // Idle XRs of the first kind could take its workers, and slow the edits below.
				}
				smaller := o.changeDuringAWideOne(15, tc, changes, concerned)
				larger := o.changeDuringAWideOne(30, tc, changes, concerned)
				for what := range changes {
					t.Logf("The calls ahead of %s: %.1f with 15 XRs of each kind, and %.1f with 30", what, smaller[what], larger[what])
					if larger[what] > 1.25*max(smaller[what], tc.alreadyStarted()[what]) && framework.IsSimulated() {
						t.Error("want at most 1.25 times as many")
					}
				}
			})
		})
	}
}

// changeDuringAWideOne returns the calls ahead of each small change. For the edit, that is a mean.
func (o *overload) changeDuringAWideOne(xrsOfEachKind int, wide wideChange, changes map[string]smallChange,
	concerned []*unstructured.Unstructured,
) (ahead map[string]float64) {
	value := fmt.Sprint("at", xrsOfEachKind)
	const cost = callCost / 2
	o.grow(xrsOfEachKind*manyXRDs, cost)
	if !wide.renews {
		waitSimulated(3 * time.Minute) // The periodic work of the new XRs ends.
	}
	o.expectBoundedWork("the large change", func() {
		began := time.Now()
		wide.start(o, value)
		// An edit takes each XR out of the large change, in which it could be running by chance.
		waitSimulated(time.Second)
		for _, xr := range concerned {
			o.MergePatch(xr, `{"spec":{"value":%q}}`, value)
			waitSimulated(cost)
		}
		// The edits last until the first reconciles have ended, including the renewals that the change has
		// raised, and those that follow the edits above.
		var edits, aheadOfEdits float64
		for edits == 0 || time.Since(began) < 30*time.Second && framework.IsSimulated() {
			waitSimulated(cost)
			aheadOfEdits += o.callsAhead(changes, fmt.Sprint(value, "-", edits, "-"), anEdit)[anEdit]
			edits++
		}
		if left := o.calledBefore(began); left < o.idle/2 && framework.IsSimulated() {
			o.T.Errorf("the large change has only %d of %d XRs left", left, o.idle)
		}
		ahead = o.callsAhead(changes, value, aSetting, aStatus)
		ahead[anEdit] = aheadOfEdits / edits
	})
	o.settleQuickly()
	return ahead
}

func TestManyXRDsRunFewReconcilesAtOnce(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		o := newWidePlatform(t, manyXRDs)
		xrsOfEachKind := 30
		if testing.Short() {
			xrsOfEachKind = 8
		}
		o.grow(xrsOfEachKind*manyXRDs, callCost)
		for _, event := range []struct {
			what   string
			change largeChange
		}{
			{"an edit of every Composition", (*overload).release},
			{"a restart", func(o *overload, _ string) { o.Cluster.Operator.Restart() }},
		} {
			o.expectBoundedWork(event.what, func() {
				event.change(o, "next")
				waitSimulated(2 * time.Minute)
				o.settleQuickly()
			})
		}
	})
}

func TestChangesBorrowBesideRenewalsAndEditsInManyXRDs(t *testing.T) {
	label.Mark(t, label.Long)
	skipLargeFleetIfShort(t)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		o := newWidePlatform(t, manyXRDs)
		settings, readers := o.addReaders(20)
		var edited []*unstructured.Unstructured
		for i := range 4 * manyXRDs {
			edited = append(edited, o.member(o.kinds[i%manyXRDs], o.Namespace, fmt.Sprint("edited-", i), object{}))
			o.Create(edited[i])
		}
		o.WaitReady(edited...)
		o.grow(6*manyXRDs, callCost)
		waitSimulated(framework.SDKTTL)

		if framework.IsSimulated() {
			if renewing := total(o.RunningReconciles(), priority.Periodic); renewing < poolSize+manyXRDs/2 {
				t.Errorf("only %d renewals run", renewing)
			}
			o.MergePatch(settings, `{"data":{"value":"borrows"}}`)
			<-time.After(callCost / 2)
			// A reader whose renewal has started continues as that.
			running := o.RunningReconciles()[engine.CompositeID("apps."+framework.Group)]
			if running[priority.Bulk] < len(readers)-running[priority.Periodic] || running[priority.Bulk] < len(readers)/2 {
				t.Errorf("the readers' controller runs %v, want all readers at once", running)
			}
			o.awaitValue("borrows", readers...)
		}

		o.setCost(callCost / 5)
		o.editNonstop(callCost/20, edited) // That is twice what the function can serve.
		o.expectBoundedWork("nonstop edits", func() {
			waitSimulated(10 * time.Second)
			began := time.Now()
			o.changeShared("beside-edits")
			o.await(func() (bool, string) {
				left := o.calledBefore(began)
				return left == 0, fmt.Sprint(left, " XRs have had no call")
			})
		})
	})
}
