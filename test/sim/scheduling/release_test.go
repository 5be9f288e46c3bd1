// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"bytes"
	"fmt"
	"strconv"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// A largeChange concerns every XR of a fleet. The name is new each time.
type largeChange func(o *overload, name string)

// release edits the Composition of each kind, and makes each member write its Gadget and its status.
func (o *overload) release(name string) {
	for _, composition := range o.compositions {
		framework.Update(o.Env, composition, func(c *v1.Composition) {
			c.Spec.Pipeline[0] = framework.Step(o.FunctionName("platform"), object{"release": name})
		})
	}
}

// releaseWithSchema first adds a field to the XRD, so that the operator lists all XRs again.
func (o *overload) releaseWithSchema(name string) {
	if framework.IsSimulated() { // The tests on a real server share the XRD.
		framework.Update(o.Env, framework.XRD(framework.AppKind.Kind, v1.ScopeNamespaced, framework.OpenSchema), func(d *v1.CompositeResourceDefinition) {
			schema := &d.Spec.Versions[0].Schema.OpenAPIV3Schema
			schema.Raw = bytes.Replace(schema.Raw, []byte(`"value":`), fmt.Appendf(nil, `%q:{"type":"string"},"value":`, name), 1)
		})
	}
	o.release(name)
}

// upgradeFunction activates a newer revision that has the same server. On a real server, the package
// manager owns the revisions, so a new TTL enqueues the XRs instead.
func (o *overload) upgradeFunction(name string) {
	function := &pkgv1.Function{Name: o.FunctionName("platform")}
	if !framework.IsSimulated() {
		o.MergePatch(function, `{"metadata":{"annotations":{%q:"%ds"}}}`, pkgv1.AnnotationResponseTTL, 60+o.totalCalls())
		return
	}
	first := &pkgv1.FunctionRevision{}
	o.Must(o.Client.Get(o.T.Context(), client.ObjectKey{Name: function.Name + "-1"}, first))
	next := &pkgv1.FunctionRevision{Name: function.Name + "-" + name, Labels: first.Labels, Spec: first.Spec}
	next.Spec.Revision = int64(o.totalCalls()) // Each upgrade needs a higher one.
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

// calledWith counts the XRs whose last call had the release.
func (o *overload) calledWith(release string) (count int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, last := range o.releases {
		if last == release {
			count++
		}
	}
	return count
}

// awaitValue waits until the status of each XR has the value, with any release.
func (o *overload) awaitValue(value string, xrs ...*unstructured.Unstructured) {
	o.T.Helper()
	for _, xr := range xrs {
		o.await(o.shows(value, xr))
	}
}

func TestSmallChangeDoesNotWaitForALargeOne(t *testing.T) {
	label.Mark(t, label.Long)
	type testCase struct {
		shape
		large largeChange
	}
	cases := map[string]testCase{
		"OneNamespace":    {shape{gadgets: true}, (*overload).release},
		"FiftyNamespaces": {shape{gadgets: true, namespaces: 50}, (*overload).release},
		"NestedClaims":    {shape{gadgets: true, nested: true}, (*overload).release},
		"XRDUpgrade":      {shape{gadgets: true}, (*overload).releaseWithSchema},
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
			if name != "OneNamespace" {
				label.Mark(t, label.Largest)
			}
			framework.ExclusiveScenario(t, func(t *testing.T) { changeDuringALargeOne(newOverload(t, tc.shape, 2), sizes, tc.large) })
		})
	}
}

func changeDuringALargeOne(o *overload, sizes []int, large largeChange) {
	// A change waits for the reconciles that have started, and then shares the calls with the large one.
	limit := 80
	if o.namespaces > 1 {
		limit *= 6 // The readers' namespace gets three of the 30 workers, and each reader makes two calls.
	}
	spec := object{"gadget": "database"}
	if o.nested {
		limit *= 4 // A change goes down to the nested XR, and its result goes up again.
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
		noise := limit / 2 // A change that waited for the added XRs would see 600 more.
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
		measure("a provider's status", limit, func() {
			setReading(o.Env, o.Object(framework.GadgetKind, "database"), value)
			o.await(o.HasField(database, value, "status", "reading"))
		})
		measure("a revocation", graceCalls+limit, func() {
			o.MergePatch(team, `{"spec":{"grantUntil":""}}`)
			o.await(o.Gone(grant))
		})
		if left := o.calledBefore(began); left < size/3 && framework.IsSimulated() {
			o.T.Errorf("the large change has only %d XRs left", left)
		}
		measure("a setting that 20 XRs require", limit, func() {
			o.MergePatch(settings, `{"data":{"value":%q}}`, value)
			o.awaitValue(value, readers...)
		})
	}
}

func TestLargeChangeKeepsHalfOfTheCalls(t *testing.T) {
	label.Mark(t, label.Long)
	skipLargeFleetIfShort(t)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		const databases = 30
		o := newOverload(t, shape{gadgets: true}, 2)
		small, readers := o.addReaders(20)
		medium, moreReaders := o.addReaders(40)
		readers = append(readers, moreReaders...)
		for i := range databases {
			o.add(fmt.Sprint("database-", i), object{"gadget": fmt.Sprint("database-", i)})
		}
		o.grow(200, callCost)
		fleet := o.idle + databases + len(readers)
		// A FIFO queue would need these calls. On a new revision, a reader needs a second call for its
		// requirement. The reconciles that have started before the release must end.
		inOrder := fleet + len(readers) + 30

		measure := func(release string, limit int, meanwhile func(second int)) {
			o.settleQuickly()
			began := time.Now()
			before := o.totalCalls()
			o.release(release)
			for second := 0; o.calledWith(release) < fleet; second++ {
				if time.Since(began) > framework.SimulatedTimeout {
					t.Fatalf("the release %s has reached %d of %d XRs", release, o.calledWith(release), fleet)
				}
				<-time.After(time.Second)
				meanwhile(second)
			}
			calls := o.totalCalls() - before
			t.Logf("The release %s took %s, and %d calls", release, time.Since(began).Round(time.Second), calls)
			if calls > limit && framework.IsSimulated() {
				t.Errorf("want at most %d calls", limit)
			}
		}
		measure("alone", inOrder, func(int) {})
		measure("beside-others", 2*inOrder, func(second int) {
			o.MergePatch(small, `{"data":{"note":"%d"}}`, second)
			o.MergePatch(medium, `{"data":{"note":"%d"}}`, second)
			for i := range 3 {
				gadget := o.Object(framework.GadgetKind, fmt.Sprint("database-", (3*second+i)%databases))
				setReading(o.Env, gadget, strconv.Itoa(second))
			}
		})
	})
}
