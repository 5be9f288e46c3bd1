// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package teardowntest provides a Composition for tests that delete an XR or its revision.
package teardowntest

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

// A delete option, and resources for AddApp.
const (
	InForeground = client.PropagationPolicy(metav1.DeletePropagationForeground)
	DataResource = "resources: {data: {apiVersion: v1, kind: ConfigMap}}"
)

// Env has a Composition that calls Echo, so a test drives a teardown by editing the XR.
type Env struct {
	usagetest.Fixture

	Composition *v1.Composition
	Function    *functions.Server
}

// New starts a parallel test with a Composition that has the deletion policy and grace period.
func New(t *testing.T, policy v1.DeletionPolicy, grace string) Env {
	t.Helper()
	f := Env{Fixture: usagetest.New(t)}
	f.Function = f.ServeFunction("echo", usagetest.Echo)
	f.Composition = installation.Composition(framework.AppKind, framework.Step(f.FunctionName("echo"), nil))
	f.Composition.Name, f.Composition.Spec.DeletionPolicy = f.Namespace, policy
	f.Composition.Annotations = map[string]string{v1.AnnotationDeletionGracePeriod: grace}
	f.Create(f.Composition)
	return f
}

// AddApp returns a new XR and the ConfigMap named data, which it must compose at some depth.
func (f Env) AddApp(resources string) (app, data *unstructured.Unstructured) {
	app, data = f.Add(framework.AppKind, "xr", "%s", usagetest.XRSpec(f.Composition.Name, resources)), f.Object(usagetest.ConfigMapKind, "data")
	f.WaitAvailable(app)
	f.WaitUID(data)
	return app, data
}

// WaitGuard waits until the teardown guard label has the value, or is absent if want is nil.
func (f Env) WaitGuard(obj *unstructured.Unstructured, want any) {
	f.T.Helper()
	f.Eventually("the guard of "+obj.GetName(), f.HasField(obj, want, "metadata", "labels", xr.LabelTeardownGuard))
}
