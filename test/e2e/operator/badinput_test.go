// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package operator

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestCreatingMissingFunctionEnqueuesXR(t *testing.T) {
	env := newEnv(t)
	env.StartOperator(framework.RetryAfter(time.Hour))
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("missing", nil))
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitSyncError(xr, `"missing"`)
	env.ServeFunction("missing", framework.ReaderFunction)
	env.WaitReady(xr)
}

func TestInvalidXRDSchemaIsReportedAndRecovers(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	const bad = `{"type":"object","properties":{"spec":{"type":"object","properties":{"size":{"type":"nonsense"}}}}}`
	xrd := framework.XRD("Refused", v1.ScopeNamespaced, bad)
	env.Create(xrd)
	env.WaitConditionMessage(xrd, "Established", "refuseds."+framework.Group, "size")

	framework.Update(env.Env, xrd, func(x *v1.CompositeResourceDefinition) {
		x.Spec.Versions[0].Schema.OpenAPIV3Schema = runtime.RawExtension{Raw: []byte(framework.OpenSchema)}
	})
	env.WaitCondition(xrd, "Established", "True", "WatchingCompositeResource")
}
