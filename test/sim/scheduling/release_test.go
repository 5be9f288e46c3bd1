// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"fmt"
	"strings"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// A largeChange concerns every XR of a fleet. The name is new each time.
type largeChange func(o *overload, name string)

// release makes each member write its Gadget and its status.
func (o *overload) release(name string) {
	framework.Update(o.Env, o.composition, func(c *v1.Composition) {
		c.Spec.Pipeline[0] = framework.Step(o.FunctionName("platform"), object{"release": name})
	})
}

// upgradeFunction activates a newer revision that has the same server. On a real server, the package
// manager owns the revisions, so a new TTL enqueues the XRs instead.
func (o *overload) upgradeFunction(name string) {
	function := &pkgv1.Function{ObjectMeta: metav1.ObjectMeta{Name: o.FunctionName("platform")}}
	if !framework.IsSimulated() {
		o.MergePatch(function, `{"metadata":{"annotations":{%q:"%ds"}}}`, pkgv1.AnnotationResponseTTL, 60+o.idle)
		return
	}
	first := &pkgv1.FunctionRevision{}
	o.Must(o.Client.Get(o.T.Context(), client.ObjectKey{Name: function.Name + "-1"}, first))
	next := &pkgv1.FunctionRevision{ObjectMeta: metav1.ObjectMeta{Name: function.Name + "-" + name, Labels: first.Labels}, Spec: first.Spec}
	next.Spec.Revision = int64(o.idle)
	o.Create(next)
	next.Status = first.Status
	o.Must(o.Client.Status().Update(o.T.Context(), next))
}

// addGadgetField adds a field with a default, which changes every Gadget without a write.
func (o *overload) addGadgetField(name string) {
	edit := func(change func(fields map[string]extv1.JSONSchemaProps)) {
		crd := &extv1.CustomResourceDefinition{}
		ctx := framework.CleanupContext(o.T)
		o.Must(o.Client.Get(ctx, client.ObjectKey{Name: "gadgets." + framework.Group}, crd))
		patch := client.MergeFrom(crd.DeepCopy())
		change(crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["status"].Properties)
		o.Must(o.Client.Patch(ctx, crd, patch))
	}
	edit(func(fields map[string]extv1.JSONSchemaProps) {
		fields[name] = extv1.JSONSchemaProps{Type: "string", Default: &extv1.JSON{Raw: []byte(`"new"`)}}
	})
	o.T.Cleanup(func() { edit(func(fields map[string]extv1.JSONSchemaProps) { delete(fields, name) }) })
}

// settleQuickly lets the queues drain while calls take no time.
func (o *overload) settleQuickly() {
	o.mu.Lock()
	cost := o.cost
	o.mu.Unlock()
	o.setCost(0)
	o.Settle(o.tenants...)
	o.setCost(cost)
}

func (o *overload) totalCalls() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.calls
}

// awaitValue waits until the status of each XR has the value, with any release.
func (o *overload) awaitValue(value string, xrs ...*unstructured.Unstructured) {
	o.T.Helper()
	for _, xr := range xrs {
		o.await(func() (bool, string) {
			got := text(o.Get(xr).Object, "status", "value")
			return strings.HasPrefix(got, value), got
		})
	}
}

func TestSmallChangeDoesNotWaitForALargeOne(t *testing.T) {
	type testCase struct {
		shape
		large largeChange
	}
	cases := map[string]testCase{
		"OneNamespace":    {shape{gadgets: true}, (*overload).release},
		"FiftyNamespaces": {shape{gadgets: true, namespaces: 50}, (*overload).release},
		"NestedClaims":    {shape{gadgets: true, nested: true}, (*overload).release},
		"FunctionUpgrade": {shape{}, (*overload).upgradeFunction},
		"ProviderUpgrade": {shape{gadgets: true}, (*overload).addGadgetField},
	}
	sizes := []int{600, 1200}
	if testing.Short() {
		cases = map[string]testCase{"OneNamespace": cases["OneNamespace"]}
		sizes = []int{250}
	}
	parallelIfSimulated(t)
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) { changeDuringALargeOne(newOverload(t, tc.shape, 2), sizes, tc.large) })
		})
	}
}

func changeDuringALargeOne(o *overload, sizes []int, large largeChange) {
	// A change waits for the reconciles that have started, and then shares the calls with the large one.
	limit := 80
	spec := object{"gadget": "database"}
	if o.nested {
		limit *= 3
		spec["writeConnectionSecretToRef"] = object{"name": "connection"}
	}
	settings, readers := o.addReaders(20)
	database := o.add("database", spec)
	team := o.add("team", object{})

	inSmallerFleet := map[string]int{}
	measure := func(what string, limit int, change func()) {
		before, _ := o.counts()
		began := time.Now()
		change()
		after, _ := o.counts()
		ahead := after - before
		o.T.Logf("%d XRs: %s took %s, beside %d other calls", o.idle, what, time.Since(began).Round(time.Second/10), ahead)
		const noise = 40 // A change that waited for the added XRs would see hundreds more.
		if smaller, ok := inSmallerFleet[what]; ok {
			limit = min(limit, smaller+noise)
		}
		if ahead > limit && framework.IsSimulated() {
			o.T.Errorf("want at most %d other calls", limit)
		}
		inSmallerFleet[what] = ahead
	}
	for _, size := range sizes {
		value := fmt.Sprint("at", size)
		grant := o.grant(team, 24*time.Hour)
		o.grow(size, callCost)
		began := time.Now()
		large(o, value)
		waitSimulated(15 * time.Second) // The first XRs that it has changed are due again.
		measure("a setting that 20 XRs require", limit, func() {
			o.MergePatch(settings, `{"data":{"value":%q}}`, value)
			o.awaitValue(value, readers...)
		})
		measure("a provider's status", limit, func() {
			setReading(o.Env, o.Object(framework.GadgetKind, "database"), value)
			o.await(o.HasField(database, value, "status", "reading"))
		})
		measure("a revocation", graceCalls+limit, func() {
			o.MergePatch(team, `{"spec":{"grantUntil":""}}`)
			o.await(o.Gone(grant))
		})
		if o.calledBefore(began) == 0 && framework.IsSimulated() {
			o.T.Error("the large change has ended before the small ones")
		}
	}
}

// In a FIFO queue, a release would take one call for each XR. It may take two.
func TestLargeChangeKeepsHalfOfTheCalls(t *testing.T) {
	skipLargeFleetIfShort(t)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		o := newOverload(t, shape{gadgets: true}, 2)
		small, readers := o.addReaders(20)
		medium, _ := o.addReaders(40)
		var databases []string
		for i := range 30 {
			databases = append(databases, o.add(fmt.Sprint("database-", i), object{"gadget": fmt.Sprint("database-", i)}).GetName())
		}
		o.grow(300, callCost)
		fleet := o.idle + len(databases) // The readers are last in the release.

		measure := func(release string, callsPerXR int, meanwhile func(second int)) {
			o.settleQuickly()
			o.release(release)
			waitSimulated(time.Second) // The Composition has a new revision.
			began := time.Now()
			before := o.totalCalls()
			for second := 0; o.calledBefore(began.Add(-time.Second)) > 0; second++ {
				if time.Since(began) > framework.SimulatedTimeout {
					t.Fatalf("the release %s has not reached %d XRs", release, o.calledBefore(began))
				}
				meanwhile(second)
				<-time.After(time.Second)
			}
			calls := o.totalCalls() - before
			t.Logf("The release %s took %s, and %d calls", release, time.Since(began).Round(time.Second), calls)
			const started = 30 // The calls of the reconciles that run at the end.
			if limit := callsPerXR*fleet + started; calls > limit && framework.IsSimulated() {
				t.Errorf("want at most %d calls", limit)
			}
		}
		measure("alone", 1, func(int) {})
		measure("beside-others", 2, func(second int) {
			o.MergePatch(small, `{"data":{"note":"%d"}}`, second)
			o.MergePatch(medium, `{"data":{"note":"%d"}}`, second)
			for i := range 3 {
				setReading(o.Env, o.Object(framework.GadgetKind, databases[(3*second+i)%len(databases)]), fmt.Sprint(second))
			}
		})
		o.settleQuickly()
		o.awaitValue("firstbeside-others", readers...)
	})
}
