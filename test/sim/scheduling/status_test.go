// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// A network has XRs that record an IP range in their status, and compose a subnet that uses it at once.
// They select the XRs of all its kinds.
type network struct {
	*framework.Env

	kinds []schema.GroupVersionKind
	// silent makes the pipeline stop returning the range, and keep its subnet.
	silent atomic.Bool
	// violations lists the subnets that got the range of another one.
	violations func() []string
}

func newNetwork(env *framework.Env, kinds ...schema.GroupVersionKind) *network {
	n := &network{Env: env, kinds: kinds}
	labels := map[string]string{roleLabel: env.Namespace}
	env.ServeFunction("subnets", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		free := map[string]int{}
		for i := range 99 {
			free[fmt.Sprintf("10.0.%d.0/24", i)] = 1
		}
		for _, kind := range kinds {
			respond.Require(rsp, kind.Kind, selectorOf(xrKindOf(kind), labels))
			peers, _ := respond.Required(req, kind.Kind)
			for _, peer := range peers {
				free[text(peer, "status", "value")]--
			}
		}
		own := text(respond.Observed(req), "status", "value")
		if own == "" {
			own = firstWithRoom(free)
		}
		if n.silent.Load() {
			observed, _ := respond.ObservedComposed(req, "subnet")
			own = text(observed, "data", "range")
		} else {
			respond.Status(rsp, object{"value": own})
		}
		subnet := env.Object(scenario.ConfigMapKind, nameOf(req))
		subnet.SetLabels(labels)
		subnet.Object["data"] = object{"range": own}
		respond.Desire(rsp, "subnet", subnet.Object, fnv1.Ready_READY_TRUE)
		return rsp, nil
	}).CountOnly()
	for _, kind := range kinds {
		env.CreateComposition(xrKindOf(kind), framework.Step("subnets", nil))
	}
	n.violations = watchPool(env, scenario.ConfigMapKind, labels, func(object) int { return 1 }, "data", "range")
	return n
}

func (n *network) add(i int) *unstructured.Unstructured {
	x := n.XRObject(n.kinds[i%len(n.kinds)], fmt.Sprint("subnet-", i), object{})
	x.SetLabels(map[string]string{roleLabel: n.Namespace})
	n.Create(x)
	return x
}

func (n *network) subnetOf(x *unstructured.Unstructured) *unstructured.Unstructured {
	return n.Object(scenario.ConfigMapKind, x.GetName())
}

// expectRanges waits until the subnet of each XR has the range in that XR's status.
func (n *network) expectRanges(xrs ...*unstructured.Unstructured) {
	n.T.Helper()
	for _, x := range xrs {
		n.WaitUID(n.subnetOf(x))
		n.Eventually("the subnet to have the XR's range", func() (bool, string) {
			return n.HasField(n.subnetOf(x), n.Field(x, "status", "value"), "data", "range")()
		})
	}
	for _, violation := range n.violations() {
		n.T.Error(violation)
	}
}

func failStatusOf(name string) faults.Fault {
	return faults.Fault{Status: http.StatusServiceUnavailable, On: func(r faults.Request) bool {
		return faults.Writes(r) && strings.Contains(r.Path, "/"+name) && strings.HasSuffix(r.Path, "/status")
	}}
}

func TestNoResourceUsesARangeThatTheStatusLacks(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		n := newNetwork(framework.New(t).AsShipped(), framework.AppKind)
		fault := n.Cluster.Operator.Proxy.Inject(failStatusOf("subnet-0"))
		defer fault.Heal()
		first := n.add(0)
		n.Eventually("a write to fail", func() (bool, string) { return fault.Hits() > 0, "none" })
		second := n.add(1)
		n.WaitReady(second)
		fault.Heal()
		n.expectRanges(first, second)
	})
}

func TestSubnetsOfSeveralXRDsNeverShareARange(t *testing.T) {
	label.Mark(t, label.Long)
	forEachSeed(t, func(t *testing.T, random *rand.Rand) {
		n := newNetwork(framework.Parallel(t), framework.AppKind, framework.TeamKind, framework.ClusterAppKind)
		var xrs []*unstructured.Unstructured
		heal := func() {}
		disturbed(n.Env, random, func(int) {
			heal()
			heal = n.Cluster.Operator.Proxy.Inject(failStatusOf(fmt.Sprint("subnet-", len(xrs)+random.IntN(2)))).Heal
			xrs = append(xrs, n.add(len(xrs)), n.add(len(xrs)+1))
		})
		heal()
		n.expectRanges(xrs...)
	})
}

func TestMisspelledStatusFieldChangesNoSubnet(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := framework.New(t).AsShipped()
		xrd := installation.Definition(framework.Group, "Network", v1.ScopeNamespaced, framework.OpenSchema)
		n := newNetwork(env, env.DefineKind("Network"))
		setField := func(name string) {
			framework.Update(env, xrd, func(edited *v1.CompositeResourceDefinition) {
				edited.Spec.Versions[0].Schema.OpenAPIV3Schema.Raw = []byte(strings.Replace(framework.OpenSchema, `"value"`, `"`+name+`"`, 1))
			})
		}
		crdHas := func(field string, want bool) framework.Check {
			return func() (bool, string) {
				crd := &extv1.CustomResourceDefinition{Name: xrd.Name}
				version := env.Field(crd, "spec", "versions").([]any)[0].(object)
				_, found, _ := unstructured.NestedMap(version, "schema", "openAPIV3Schema", "properties", "status", "properties", field)
				return found == want, fmt.Sprint("the CRD has ", field, ": ", found)
			}
		}
		var xrs []*unstructured.Unstructured
		versions := map[string]string{}
		for i := range 5 {
			x := n.add(i)
			env.WaitReady(x)
			xrs = append(xrs, x)
			versions[x.GetName()] = env.Get(n.subnetOf(x)).GetResourceVersion()
		}
		expectUnchanged := func() {
			t.Helper()
			for _, x := range xrs {
				env.Reconcile(x)
				if subnet := env.Get(n.subnetOf(x)); subnet.GetResourceVersion() != versions[x.GetName()] {
					t.Errorf("%s was changed to %v", x.GetName(), subnet.Object["data"])
				}
			}
		}

		setField("valeu")
		env.Eventually("the new field", crdHas("valeu", true))
		expectUnchanged()
		env.Eventually("the XRD to name the field", func() (bool, string) {
			established := fmt.Sprint(env.Condition(xrd, "Established"))
			return strings.Contains(established, "status.value"), established
		})
		env.Cluster.Operator.Restart()
		expectUnchanged()
		setField("value")
		env.Eventually("the unused field to go", crdHas("valeu", false))
		expectUnchanged()
		n.expectRanges(xrs...)

		t.Log("An output goes without a confirmation once no pipeline returns it.")
		setField("other")
		env.Eventually("the new field", crdHas("other", true))
		env.Consistently("the used field stays", time.Second, crdHas("value", true))
		n.silent.Store(true)
		expectUnchanged()
		env.Eventually("the unused field to go", crdHas("value", false))
	})
}

func TestRangeSurvivesANewTypeOfItsStatusField(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		const item = `{"type":"object","properties":{"range":{"type":"string"}}}`
		schemaWith := func(field string) string {
			return `{"type":"object","properties":{"status":{"type":"object","properties":{"net":` + field + `}}}}`
		}
		env := framework.New(t).AsShipped()
		xrd := installation.Definition(env.Namespace+".example.org", "Retyped", v1.ScopeNamespaced, schemaWith(item))
		env.Create(xrd)
		env.WaitCondition(xrd, "Established", "True", "WatchingCompositeResource")
		kind := xrd.GetCompositeGroupVersionKind()
		stored := object{"range": "10.0.0.0/24"}
		x := env.CreateXR(kind, "xr", framework.ComposedBy(env.Compose(kind, "object", scenario.Reporting(object{"net": stored}))))
		env.WaitReady(x)
		keepsField := func(want bool) framework.Check {
			return func() (bool, string) {
				established := fmt.Sprint(env.Condition(xrd, "Established"))
				return strings.Contains(established, "status.net") == want, established
			}
		}

		framework.Update(env, xrd, func(edited *v1.CompositeResourceDefinition) {
			edited.Spec.Versions[0].Schema.OpenAPIV3Schema.Raw = []byte(schemaWith(`{"type":"array","items":` + item + `}`))
		})
		env.Eventually("the XRD to name the field", keepsField(true))
		env.Reconcile(x)
		env.Consistently("the range stays", time.Second, env.HasField(x, stored, "status", "net"))

		list := env.Compose(kind, "list", scenario.Reporting(object{"net": []any{stored}}))
		env.MergePatch(x, `{"spec":{"crossplane":{"compositionRef":{"name":%q}}}}`, list)
		env.Eventually("the list", env.HasField(x, []any{stored}, "status", "net"))
		env.Eventually("the CRD to get the new type", keepsField(false))
	})
}
