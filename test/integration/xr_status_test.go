// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

func TestXRReportsAndRecoversWhenAStatusFieldChangesItsType(t *testing.T) {
	env := framework.Parallel(t)
	schemaWith := func(portType string) []byte {
		return fmt.Appendf(nil, `{"type":"object","properties":{"status":{"type":"object","properties":{"id":{"type":"string"},"port":{"type":%q}}}}}`, portType)
	}
	xrd := ownXRD(env, "Retyped")
	xrd.Spec.Versions[0].Schema.OpenAPIV3Schema.Raw = schemaWith("string")
	env.Create(xrd)
	env.WaitCondition(xrd, "Established", "True", "WatchingCompositeResource")
	kind := xrd.GetCompositeGroupVersionKind()
	text := env.Compose(kind, "text", scenario.Reporting(map[string]any{"id": "a", "port": "80"}))
	number := env.Compose(kind, "number", scenario.Reporting(map[string]any{"id": "b", "port": 81}))
	xr := env.CreateXR(kind, "xr", framework.ComposedBy(text))
	env.WaitReady(xr)

	t.Log("While the stored value has the wrong type, no apply succeeds")
	framework.Update(env, xrd, func(d *v1.CompositeResourceDefinition) {
		d.Spec.Versions[0].Schema.OpenAPIV3Schema.Raw = schemaWith("integer")
	})
	requests := 0
	env.Eventually("the failure to be reported", func() (bool, string) {
		requests++
		env.MergePatch(xr, `{"metadata":{"annotations":{%q:"%d"}}}`, v1.AnnotationReconcileRequestedAt, requests/10)
		healthy := env.Condition(xr, "Healthy")
		return healthy["status"] == "False", fmt.Sprint(healthy)
	})
	env.WaitSyncError(xr, "status.port")
	env.Eventually("the other fields to stay", env.HasField(xr, "a", "status", "id"))

	t.Log("The function follows")
	env.MergePatch(xr, `{"spec":{"crossplane":{"compositionRef":{"name":%q}}}}`, number)
	env.Eventually("the new status", env.HasField(xr, "b", "status", "id"))
	env.Eventually("the new value", env.HasField(xr, int64(81), "status", "port"))
	waitForCleanConditions(env, xr)
}

func waitForCleanConditions(env *framework.Env, xr *unstructured.Unstructured) {
	env.T.Helper()
	env.WaitCondition(xr, "Healthy", "True", "ResourcesHealthy")
	env.Eventually("no outdated condition or message", func() (bool, string) {
		conditions := fmt.Sprint(env.Field(xr, "status", "conditions"))
		return !strings.Contains(conditions, "Reconciling") && !strings.Contains(conditions, "message"), conditions
	})
}

func TestConditionsAreRightWhicheverManagerOwnsThem(t *testing.T) {
	env := framework.Parallel(t)
	env.ServeFunction("empty", scenario.Reporting(nil))
	working := env.AddComposition(framework.AppKind, "working", framework.Step("empty", nil))
	for name, entries := range map[string]string{
		"unowned": `[{"manager":"restore","operation":"Update","apiVersion":%q,"fieldsType":"FieldsV1","fieldsV1":{"f:spec":{}}}]`,
		"foreign": `[{"manager":"restore","operation":"Update","apiVersion":%q,"subresource":"status","fieldsType":"FieldsV1",
			"fieldsV1":{"f:status":{"f:conditions":{"k:{\"type\":\"Reconciling\"}":{".":{},"f:type":{},"f:status":{},"f:reason":{},"f:lastTransitionTime":{}}}}}}]`,
	} {
		xr := env.CreateXR(framework.AppKind, name, framework.ComposedBy(working+"-missing"))
		env.WaitCondition(xr, "Reconciling", "True", "ResourcesFailing")
		env.MergePatch(xr, `{"metadata":{"managedFields":`+entries+`},"spec":{"crossplane":{"compositionRef":{"name":%q}}}}`, xr.GetAPIVersion(), working)
		waitForCleanConditions(env, xr)
	}
}

func TestPinnedXRReportsThatItIgnoresItsCompositionRef(t *testing.T) {
	env := framework.Parallel(t)
	first := env.Compose(framework.AppKind, "first", scenario.Reporting(map[string]any{"value": "first"}))
	second := env.Compose(framework.AppKind, "second", scenario.Reporting(map[string]any{"value": "second"}))
	xr := env.CreateXR(framework.AppKind, "xr", framework.ComposedBy(first))
	env.WaitReady(xr)
	env.MergePatch(xr, `{"spec":{"crossplane":{"compositionUpdatePolicy":"Manual","compositionRef":{"name":%q}}}}`, second)
	env.Eventually("Synced to name both Compositions", func() (bool, string) {
		message := fmt.Sprint(env.Condition(xr, "Synced")["message"])
		return strings.Contains(message, first) && strings.Contains(message, second), message
	})
	env.Eventually("the former pipeline", env.HasField(xr, "first", "status", "value"))

	env.MergePatch(xr, `{"spec":{"crossplane":{"compositionRevisionRef":null}}}`)
	env.Eventually("the new pipeline", env.HasField(xr, "second", "status", "value"))
	waitForCleanConditions(env, xr)
}

func TestSelectorWithAnUnknownFieldFailsTheStep(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	unknown := protowire.AppendString(protowire.AppendTag(nil, 99, protowire.BytesType), "narrower")
	outer, labels := &fnv1.ResourceSelector{ApiVersion: "v1", Kind: "ConfigMap"}, &fnv1.MatchLabels{}
	outer.ProtoReflect().SetUnknown(unknown)
	labels.ProtoReflect().SetUnknown(unknown)
	inner := &fnv1.ResourceSelector{ApiVersion: "v1", Kind: "ConfigMap", Match: &fnv1.ResourceSelector_MatchLabels{MatchLabels: labels}}
	for name, selector := range map[string]*fnv1.ResourceSelector{"outer": outer, "inner": inner} {
		composition := env.Compose(framework.AppKind, name, func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			rsp.Requirements = &fnv1.Requirements{Resources: map[string]*fnv1.ResourceSelector{"settings": selector}}
			return rsp, nil
		})
		env.WaitSyncError(env.CreateXR(framework.AppKind, name, framework.ComposedBy(composition)), "settings", "does not support")
	}
}
