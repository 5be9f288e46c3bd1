// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package replicas

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// outerFunction composes an Inner XR and copies its status.value.
func outerFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	respond.Desire(rsp, "inner", map[string]any{
		"apiVersion": framework.Group + "/v1", "kind": "Inner", "spec": map[string]any{"settings": "settings"},
	}, fnv1.Ready_READY_TRUE)
	inner, _ := respond.ObservedComposed(req, "inner")
	value, _, _ := unstructured.NestedString(inner, "status", "value")
	respond.Status(rsp, map[string]any{"value": value})
	return rsp, nil
}

// innerFunction copies the value of a ConfigMap to the XR's status and to a Gadget.
func innerFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, err := framework.ReaderFunction(req)
	found, _ := respond.Required(req, "settings")
	respond.Desire(rsp, "gadget", framework.Gadget(functions.XR(req).Name, map[string]any{"color": framework.Value(found)}), fnv1.Ready_READY_TRUE)
	return rsp, err
}

// underLoad changes the ConfigMap continuously while disrupt runs, and then waits until every XR
// shows the last value. No later change or resync can hide a missed one.
func (env *testEnv) underLoad(cm *corev1.ConfigMap, xrs *framework.XRSet, disrupt func()) {
	env.T.Helper()
	before := env.Field(xrs.XR(0), "status", "value")
	ctx, stop := context.WithCancel(env.T.Context())
	var load sync.WaitGroup
	defer load.Wait()
	defer stop()
	var value string
	load.Go(func() {
		wait.Until(func() {
			value = strconv.FormatInt(time.Now().UnixNano(), 10)
			patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"data":{"value":%q}}`, value))
			if err := env.Client.Patch(env.T.Context(), cm.DeepCopy(), patch); err != nil {
				env.T.Error(err)
			}
		}, 250*time.Millisecond, ctx.Done())
	})
	env.Eventually("the load to reach the XRs", func() (bool, string) { return env.Field(xrs.XR(0), "status", "value") != before, "no change" })
	disrupt()
	stop()
	load.Wait()
	xrs.WaitValue(value)
}

// Each change passes from a ConfigMap through an Inner XR to an Outer XR on another shard.
func TestMoveKillAndAddShardsUnderLoad(t *testing.T) {
	env := newEnv(t)
	env.startShard(shard.Default)
	env.startShard("a")
	b := env.startShard("b", shortLease...)
	outer, inner := env.defineKind("Outer", shard.Default), env.defineKind("Inner", "a")
	env.ServeFunction("outer", outerFunction)
	env.ServeFunction("inner", innerFunction)
	env.CreateComposition(outer, framework.Step("outer", nil))
	env.CreateComposition(inner, framework.Step("inner", nil))
	cm := env.ConfigMap("settings", nil, map[string]string{"value": "initial"})
	env.Create(cm)
	xrs := env.CreateXRs(outer, "xr", 20, func(int) map[string]any { return map[string]any{} })
	xrs.WaitValue("initial")
	watched, written := []string{"outers", "inners", "gadgets", "configmaps"}, []string{"inners", "gadgets"}
	env.waitWatches(watched, "default/outers", "default/inners", "a/inners", "a/gadgets", "a/configmaps")
	// From now on, the default shard has no reason to apply the Inner XRs.
	steady := newEnv(t)

	t.Log("Move the XRD from a to b")
	env.underLoad(cm, xrs, func() {
		env.assign(inner, "b")
		env.waitOwner(inner, "b")
	})
	env.waitWatches(watched, "default/outers", "default/inners", "b/inners", "b/gadgets", "b/configmaps")
	steady.expectReleaseLast("a", written)

	t.Log("Kill b, and add c to take over")
	var c *framework.Process
	env.underLoad(cm, xrs, func() {
		b.Kill()
		env.assign(inner, "c")
		env.waitMissing("c")
		c = env.startShard("c", shortLease...)
		env.waitOwner(inner, "c")
	})

	// c is paused while idle, because a request that it was already sending could not be stopped.
	t.Log("Pause c until a has taken over")
	c.Signal(syscall.SIGSTOP)
	defer c.Signal(syscall.SIGCONT)
	framework.Update(env.Env, cm, func(cm *corev1.ConfigMap) { cm.Data["value"] = "paused" })
	env.assign(inner, "a")
	env.waitOwner(inner, "a")
	xrs.WaitValue("paused")
	c.Signal(syscall.SIGCONT)
	env.Eventually("the resumed shard to exit", c.Exited)

	steady.expectWriters(written, "a", "b", "c", "a")
	env.expectWriters([]string{"outers", "compositionrevisions"}, shard.Default)
	if condition := env.Condition(xrdOf(outer), shard.TypeAcquired); len(condition) > 0 {
		t.Errorf("an unlabeled XRD has the condition %v", condition)
	}
}
