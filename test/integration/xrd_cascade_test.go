// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// store is an XRD with one XR, which composes a ConfigMap.
type store struct {
	*framework.Env

	kind     schema.GroupVersionKind
	xrd      *v1.CompositeResourceDefinition
	resource *corev1.ConfigMap
}

// newStore creates a claim if the scope is LegacyCluster, and otherwise the XR.
func newStore(env *framework.Env, scope v1.Scope) store {
	s := store{Env: env, resource: env.ConfigMap("composed", nil, nil)}
	s.kind = schema.GroupVersionKind{Group: env.Namespace + ".example.org", Version: "v1", Kind: "XStore"}
	s.xrd = installation.Definition(s.kind.Group, s.kind.Kind, scope, framework.OpenSchema)
	instance := env.Object(s.kind, "one")
	instance.Object["spec"] = map[string]any{}
	if scope == v1.ScopeLegacyCluster {
		s.xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: "Store", Plural: "stores"}
		instance.SetKind("Store")
	}
	env.ExpectForbidden("xstores")
	env.ExpectForbidden("stores")
	data := scenario.NewResource(corev1.SchemeGroupVersion.WithKind("ConfigMap"), s.resource.Name)
	scenario.ComposeScript(env, s.kind, "store", scenario.Script{Resources: scenario.Resources{"data": data}})
	env.Create(s.xrd.DeepCopy())
	env.Eventually("the kind to be served", framework.Succeeds(func() error { return env.Client.Create(env.T.Context(), instance) }))
	env.WaitReady(instance)
	return s
}

func (s store) crd() *extv1.CustomResourceDefinition {
	return &extv1.CustomResourceDefinition{Name: s.xrd.Name}
}

// The test is serial, because it stops the garbage collector.
func TestCascadingXRDOutlivesComposedResources(t *testing.T) {
	label.Mark(t, label.Safety)
	stores := []store{newStore(framework.New(t), v1.ScopeNamespaced), newStore(framework.New(t), v1.ScopeLegacyCluster)}
	plane := framework.SharedCluster().Plane
	framework.Must(t, plane.StopControllerManager())
	t.Cleanup(func() { framework.Must(t, plane.RestartControllerManager(framework.CleanupContext(t))) })
	for _, s := range stores {
		xr := s.Object(s.kind, metav1.GetControllerOf(s.Get(s.resource)).Name)
		s.AllowCascade(s.xrd)
		s.Must(s.Client.Delete(t.Context(), s.xrd))
		s.Eventually("the XR to wait for its resources", s.HasField(xr, "[foregroundDeletion]", "metadata", "finalizers"))
		s.Consistently("the CRD to remain", time.Second, s.Intact(s.crd(), s.WaitUID(s.crd())))
	}
	framework.Must(t, plane.RestartControllerManager(t.Context()))
	for _, s := range stores {
		for _, object := range []client.Object{s.resource, s.xrd, s.crd()} {
			s.Eventually("the deletion to complete", s.Gone(object))
		}
	}
}
