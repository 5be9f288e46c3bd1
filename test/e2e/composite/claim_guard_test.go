// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"fmt"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

const misspelledSize = `{"type":"object","properties":{"spec":{"type":"object","properties":{
	"sise":{"type":"string"},"tags":{"type":"object","additionalProperties":{"type":"string"}}}}}}`

func TestXRDEditedWhileTheOperatorIsStoppedErasesNothing(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newClaimEnv(t)
	operator := env.StartOperator()
	xrd := claimtest.XRD(env.Namespace+".example.org", "Vault")
	narrow := xrd.Spec.Versions[0].DeepCopy()
	narrow.Name, narrow.Referenceable, narrow.Schema.OpenAPIV3Schema.Raw = "v2", false, []byte(misspelledSize)
	xrd.Spec.Versions = append(xrd.Spec.Versions, *narrow)
	claim := env.Offer(xrd)
	operator.Stop()

	framework.Update(env.Env.Env, xrd, func(d *v1.CompositeResourceDefinition) {
		d.Spec.Versions[0].Referenceable, d.Spec.Versions[1].Referenceable = false, true
	})
	// After a takeover, the present CRD lacks status fields that the operator writes.
	framework.Update(env.Env.Env, claimtest.CRD(xrd, "xvaults"), func(crd *extv1.CustomResourceDefinition) {
		root := crd.Spec.Versions[0].Schema.OpenAPIV3Schema
		status := root.Properties["status"]
		delete(status.Properties, "observedGeneration")
		status.Default = nil
		root.Properties["status"] = status
	})
	env.StartOperator()
	t.Cleanup(func() { // before the second operator stops
		env.AllowCascade(xrd)
		env.Delete(xrd)
	})
	env.WaitConditionMessage(xrd, "Established", "would erase spec.size from 1 XR and 1 claim")
	env.WaitCondition(xrd, "Stalled", "True", "ChangeRefused")
	env.ExpectField(claim, "s", "spec", "size")
	env.Merge(claim, "spec: {size: m}")
	env.WaitField(claim, "m", "status", "value")
	xr := env.XROf(claim)
	env.WaitField(xr, env.Get(xr).GetGeneration(), "status", "observedGeneration")
	env.ExpectField(claimtest.CRD(xrd, "xvaults"), []any{"v1"}, "status", "storedVersions")

	// A timer that outlasts the last XR event would show here, because each check reads the CRDs.
	last, since := 0, time.Now()
	env.Eventually("the operator to make no more requests for CRDs", func() (bool, string) {
		if requests, _ := env.Requests("customresourcedefinitions"); len(requests) != last {
			last, since = len(requests), time.Now()
		}
		return time.Since(since) > 3*time.Second, fmt.Sprint(last, " requests")
	})
}
