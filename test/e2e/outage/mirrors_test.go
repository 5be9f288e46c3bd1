// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package outage

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

var (
	configMaps = schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"}
	statuses   = watchv1alpha1.GroupVersion.WithKind("DependencyWatchStatus")
)

// xrState holds the values that an XR derives from its dependencies.
type xrState struct {
	Value   string // value of the ConfigMap named by spec.settings, or "none"
	Colored string // ConfigMaps whose color label equals spec.color
	Reading string // the Gadget's status.reading
	Size    string // the Gadget's spec.size, which should equal Value
}

// mirror composes a Gadget whose size is the required ConfigMap's value, and copies its inputs to
// the XR's status.
func mirror(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	xr := functions.XR(req)
	spec, _ := respond.Observed(req)["spec"].(map[string]any)
	settings, _ := spec["settings"].(string)
	color, _ := spec["color"].(string)
	if ttl, ok := spec["ttlSeconds"].(float64); ok {
		respond.TTL(rsp, time.Duration(ttl)*time.Second)
	}
	respond.Ready(rsp, fnv1.Ready_READY_TRUE)
	respond.Require(rsp, "settings", respond.Selector{APIVersion: "v1", Kind: "ConfigMap", Namespace: xr.Namespace, Name: settings})
	respond.Require(rsp, "colored", respond.Selector{
		APIVersion: "v1", Kind: "ConfigMap", Namespace: xr.Namespace, Labels: map[string]string{"color": color},
	})
	named, _ := respond.Required(req, "settings")
	colored, _ := respond.Required(req, "colored")
	value := valueOf(named)
	composed := req.GetObserved().GetResources()["gadget"].GetResource().AsMap()
	reading, _, _ := unstructured.NestedString(composed, "status", "reading")
	respond.Status(rsp, map[string]any{"value": value, "colored": namesOf(colored), "reading": reading})
	respond.Desire(rsp, "gadget", map[string]any{
		"apiVersion": framework.GadgetKind.GroupVersion().String(), "kind": framework.GadgetKind.Kind,
		"metadata": map[string]any{"name": gadgetOf(respond.Observed(req)), "namespace": xr.Namespace},
		"spec":     map[string]any{"size": value},
	}, fnv1.Ready_READY_TRUE)
	return rsp, nil
}

// gadgetOf returns the name of an XR's Gadget. It includes the UID, so that a recreated XR need not
// wait for garbage collection.
func gadgetOf(xr map[string]any) string {
	u := unstructured.Unstructured{Object: xr}
	return u.GetName() + "-" + string(u.GetUID())
}

func valueOf(found []map[string]any) string {
	if len(found) == 0 {
		return "none"
	}
	value, _, _ := unstructured.NestedString(found[0], "data", "value")
	return value
}

// namesOf lists the objects, each with its value.
func namesOf(found []map[string]any) string {
	names := make([]string, 0, len(found))
	for _, o := range found {
		names = append(names, (&unstructured.Unstructured{Object: o}).GetName()+"="+valueOf([]map[string]any{o}))
	}
	return strings.Join(names, ",")
}

// mirrorEnv has XRs that use the mirror function. Its state carries over between tests.
type mirrorEnv struct {
	*testEnv

	round int // number of calls to mutate
}

// sharedMirrorEnv returns the shared environment once all its XRs have converged.
func sharedMirrorEnv(t *testing.T) *mirrorEnv {
	t.Helper()
	if cluster.mirrors == nil {
		m := &mirrorEnv{testEnv: newEnv(t, "Mirror", mirror)}
		m.populate()
		cluster.mirrors = m
	}
	cluster.mirrors.T = t
	cluster.mirrors.waitConverged()
	return cluster.mirrors
}

// populate creates twelve XRs and some of the ConfigMaps that they require.
func (m *mirrorEnv) populate() {
	m.T.Helper()
	m.define()
	for _, name := range []string{"a", "b", "c"} {
		m.createShared(m.ConfigMap(name, nil, map[string]string{"value": "0"}))
	}
	for i := range 3 {
		m.createShared(m.ConfigMap("pool-"+strconv.Itoa(i), colorOf(i), map[string]string{"value": "0"}))
	}
	m.createFirstXR(m.xr(0))
	for i := 1; i < 12; i++ {
		m.createShared(m.xr(i))
	}
}

func colorOf(i int) map[string]string {
	return map[string]string{"color": []string{"red", "blue"}[i%2]}
}

// xr returns the XR with index i. ConfigMaps d and e do not exist initially.
func (m *mirrorEnv) xr(i int) *unstructured.Unstructured {
	xr := m.Object(m.kind, "xr-"+strconv.Itoa(i))
	xr.Object["spec"] = map[string]any{"settings": string(rune('a' + i%5)), "color": colorOf(i)["color"]}
	return xr
}

// mutate changes XRs and every type of dependency, bypassing the proxy. The operator can detect
// these changes only through its watches.
func (m *mirrorEnv) mutate() {
	m.T.Helper()
	m.round++
	value := strconv.Itoa(m.round)
	set := func(cm *corev1.ConfigMap) { cm.Data["value"] = value }
	framework.Update(m.Env, m.ConfigMap("a", nil, nil), set)
	framework.Update(m.Env, m.ConfigMap("pool-0", nil, nil), set)
	framework.Update(m.Env, m.ConfigMap("pool-1", nil, nil), func(cm *corev1.ConfigMap) { cm.Labels = colorOf(m.round) })
	m.toggle(m.ConfigMap("d", nil, map[string]string{"value": value}))
	m.toggle(m.ConfigMap("b", nil, map[string]string{"value": value}))
	m.toggle(m.ConfigMap("pool-2", colorOf(m.round), map[string]string{"value": value}))

	xrs := m.list(m.kind)
	framework.Update(m.Env, m.Object(framework.GadgetKind, gadgetOf(xrs["xr-0"].Object)), func(u *unstructured.Unstructured) {
		u.Object["spec"] = map[string]any{"size": "wrong"}
	})
	m.deleteAsync(m.Object(framework.GadgetKind, gadgetOf(xrs["xr-1"].Object)))
	m.setReading(gadgetOf(xrs["xr-2"].Object), value)

	m.replace(m.xr(3))
	m.toggle(m.xr(4))
	m.toggle(m.xr(20 + m.round%8))
	framework.Update(m.Env, m.xr(5), func(u *unstructured.Unstructured) { u.Object["spec"] = m.xr(5 + m.round).Object["spec"] })
}

// replace force-deletes an XR and recreates it with a different spec.
func (m *mirrorEnv) replace(xr *unstructured.Unstructured) {
	m.T.Helper()
	noFinalizers := client.RawPatch("application/merge-patch+json", []byte(`{"metadata":{"finalizers":null}}`))
	m.Eventually("the XR to be deleted", func() (bool, string) {
		m.Must(client.IgnoreNotFound(m.Client.Patch(m.T.Context(), xr.DeepCopy(), noFinalizers)))
		m.deleteAsync(xr)
		return m.list(m.kind)[xr.GetName()] == nil, "it exists"
	})
	xr.Object["spec"] = m.xr(m.round).Object["spec"]
	m.createShared(xr)
}

// toggle deletes the object if it exists, and creates it otherwise.
func (m *mirrorEnv) toggle(obj client.Object) {
	m.T.Helper()
	err := m.Client.Delete(m.T.Context(), obj)
	if client.IgnoreNotFound(err) != nil {
		m.T.Fatal(err)
	}
	if err != nil {
		m.createShared(obj)
	}
}

func (m *mirrorEnv) deleteAndWait(xr *unstructured.Unstructured) {
	m.T.Helper()
	ctx := context.WithoutCancel(m.T.Context())
	m.Must(client.IgnoreNotFound(m.Client.Delete(ctx, xr)))
	m.Eventually("the XR to be deleted", func() (bool, string) {
		err := m.Client.Get(ctx, client.ObjectKeyFromObject(xr), xr)
		return apierrors.IsNotFound(err), fmt.Sprint(err)
	})
}

func (m *mirrorEnv) setReading(gadget, reading string) {
	m.T.Helper()
	patch := []byte(`{"status":{"reading":"` + reading + `"}}`)
	m.Must(m.Client.Status().Patch(m.T.Context(), m.Object(framework.GadgetKind, gadget), client.RawPatch("application/merge-patch+json", patch)))
}

// waitConverged waits until all XRs match their dependencies, and the operator is ready and tracks
// exactly those XRs.
func (m *mirrorEnv) waitConverged() {
	m.T.Helper()
	var want, got map[string]xrState
	m.Eventually("all XRs to converge", func() (bool, string) {
		for name, xr := range m.list(m.kind) {
			if xr.GetDeletionTimestamp() != nil {
				return false, name + " is terminating"
			}
		}
		want, got = m.wanted(), m.got()
		diff := cmp.Diff(want, got)
		return diff == "", "(-want +got):\n" + diff
	})
	m.Eventually("the operator to be ready", func() (bool, string) { return ready(m.T) })
	m.waitCondition(statuses, m.name, "Watching", "True")
	m.waitCondition(statuses, m.name, "Converged", "True")
	m.waitTracked(len(want))
}

// wanted computes each XR's expected state from the live objects.
func (m *mirrorEnv) wanted() map[string]xrState {
	m.T.Helper()
	objects, composed := m.list(configMaps), m.list(framework.GadgetKind)
	want := map[string]xrState{}
	for name, xr := range m.list(m.kind) {
		settings, _, _ := unstructured.NestedString(xr.Object, "spec", "settings")
		color, _, _ := unstructured.NestedString(xr.Object, "spec", "color")
		var named, colored []map[string]any
		if cm := objects[settings]; cm != nil {
			named = append(named, cm.Object)
		}
		for _, key := range slices.Sorted(maps.Keys(objects)) {
			if objects[key].GetLabels()["color"] == color {
				colored = append(colored, objects[key].Object)
			}
		}
		value := valueOf(named)
		want[name] = xrState{Value: value, Colored: namesOf(colored), Reading: fieldOf(composed[gadgetOf(xr.Object)], "status", "reading"), Size: value}
	}
	return want
}

// got returns each XR's actual state.
func (m *mirrorEnv) got() map[string]xrState {
	m.T.Helper()
	composed := m.list(framework.GadgetKind)
	got := map[string]xrState{}
	for name, xr := range m.list(m.kind) {
		got[name] = xrState{
			Value: fieldOf(xr, "status", "value"), Colored: fieldOf(xr, "status", "colored"), Reading: fieldOf(xr, "status", "reading"),
			Size: fieldOf(composed[gadgetOf(xr.Object)], "spec", "size"),
		}
	}
	return got
}

func fieldOf(u *unstructured.Unstructured, path ...string) string {
	if u == nil {
		return ""
	}
	value, _, _ := unstructured.NestedString(u.Object, path...)
	return value
}
