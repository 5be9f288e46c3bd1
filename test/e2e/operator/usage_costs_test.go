// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package operator

import (
	"errors"
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

func TestUsagesAtRest(t *testing.T) {
	const count = 50
	f := newUsageEnv(t)
	by := f.AddConfigMap("by")
	var used, usages []*unstructured.Unstructured
	for i := range count {
		used = append(used, f.Build(usagetest.ConfigMapKind, fmt.Sprint("n", i), ""))
		usages = append(usages, f.Build(usagetest.Kind, fmt.Sprint("n", i), fmt.Sprintf("spec: {of: %s, by: %s}", usagetest.Ref(used[i]), usagetest.Ref(by))))
	}
	f.Concurrently(count, func(i int) error {
		return errors.Join(f.Client.Create(t.Context(), used[i]), f.Client.Create(t.Context(), usages[i]))
	})
	f.WaitAvailable(usages...)

	reconciles := func() int {
		return int(framework.Metric(t, "crosswatch_reconciles_total", map[string]string{"controller": "usage/usage.protection.crossplane.io", "result": "synced"}))
	}
	assertNoRequests := func(when string, trigger func(), verbs ...string) {
		f.Settle()
		before, log := reconciles(), f.AuditFromNow()
		trigger()
		f.Eventually("all Usages to be reconciled", func() (bool, string) {
			return reconciles() >= before+count, fmt.Sprint(reconciles()-before, " reconciles")
		})
		f.Settle()
		if requests := f.OperatorRequests(log, verbs...); len(requests) > 0 {
			t.Errorf("%d requests %s, such as %s", len(requests), when, requests[0])
		}
	}
	assertNoRequests("at rest", func() { f.Patch(by, "data: {changed: x}") }, "list", "get", "create", "update", "patch", "delete")
	assertNoRequests("after a restart", func() { f.restart() }, "get", "create", "update", "patch", "delete")
}
