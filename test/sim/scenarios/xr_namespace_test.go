// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/tenanttest"
)

const configMapIn = "{apiVersion: v1, kind: ConfigMap, metadata: {namespace: %s, name: %s}, data: {value: %s}}"

func TestTeardownSkipsAResourceThatChangesItsNamespace(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.Env{Env: framework.Parallel(t)}
		other := framework.New(t)
		env.ServeFunction("spec", framework.FromSpecFunction)
		composition := installation.Composition(framework.ClusterAppKind, framework.Step(env.FunctionName("spec"), nil))
		composition.Name = env.Namespace
		composition.Spec.DeletionPolicy = v1.DeletionPipeline
		env.Create(composition)
		xr := env.CreateXR(framework.ClusterAppKind, env.Namespace, framework.ComposedBy(composition.Name))
		env.Merge(xr, "spec: {resources: {data: "+configMapIn+"}}", env.Namespace, "data", "public")
		data := env.ConfigMap("data", nil, nil)
		env.WaitUID(data)

		env.Merge(xr, "spec: {resources: {data: "+configMapIn+", backup: "+configMapIn+"}}", other.Namespace, "data", "private", env.Namespace, "backup", "public")
		env.WaitSyncError(xr, other.Namespace)
		backup := env.ConfigMap("backup", nil, nil)
		env.ExpectField(backup, nil, "data")

		env.Must(env.Client.Delete(t.Context(), xr))
		env.WaitUID(backup)
		env.WaitCondition(xr, "Synced", "True", "ReconcileSuccess")
		env.ExpectField(data, "public", "data", "value")
		env.Merge(xr, "spec: {resources: null}")
		env.WaitDeleted(xr, data, backup)
	})
}

func TestNewResourceNameMovesAResourceToAnotherNamespace(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.Env{Env: framework.Parallel(t)}
		other := framework.New(t)
		xr := env.CreateXR(framework.ClusterAppKind, env.Namespace, framework.ComposedBy(env.Compose(framework.ClusterAppKind, "spec", framework.FromSpecFunction)))
		env.Merge(xr, "spec: {resources: {old: "+configMapIn+"}}", env.Namespace, "data", "one")
		env.WaitUID(env.ConfigMap("data", nil, nil))
		env.Merge(xr, "spec: {resources: {old: null, new: "+configMapIn+"}}", other.Namespace, "data", "one")
		env.WaitUID(other.ConfigMap("data", nil, nil))
		env.WaitDeleted(env.ConfigMap("data", nil, nil))
		env.WaitReady(xr)
	})
}

func TestObjectCannotPoseAsAResourceOfAnotherNamespace(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.Env{Env: framework.Parallel(t)}
		other := framework.New(t)
		xr := env.CreateXR(framework.ClusterAppKind, env.Namespace, framework.ComposedBy(env.Compose(framework.ClusterAppKind, "echo", framework.EchoingFunction)))
		env.Merge(xr, "spec: {resources: {a: "+configMapIn+", b: "+configMapIn+"}}", env.Namespace, "a", "a", other.Namespace, "b", "b")
		// Each object poses as the other in turn, so that the order of the references does not matter.
		for _, tc := range []struct {
			owner        *framework.Env
			name, forged string
		}{{env.Env, "a", "b"}, {other, "b", "a"}} {
			object := tc.owner.ConfigMap(tc.name, nil, nil)
			env.WaitUID(object)
			env.Settle(other.Namespace)
			env.Merge(object, "metadata: {annotations: {%s: %s}}", v1.AnnotationCompositionResourceName, tc.forged)
			env.WaitField(object, tc.name, "metadata", "annotations", v1.AnnotationCompositionResourceName)
			env.ExpectField(object, tc.name, "data", "value")
		}
	})
}

// The restart shows that the proof is stored.
func TestRepeatedNamespaceDoesNotRedirectANewResource(t *testing.T) {
	label.Mark(t, label.Long)
	const renamed = v1.AnnotationCompositionResourceName + ": admin"
	for name, tc := range map[string]struct {
		kind             schema.GroupVersionKind
		annotation, spec string
	}{
		"Name":         {tenanttest.SecretKind, renamed, "admin: true"},
		"SharedName":   {tenanttest.SecretKind, v1.AnnotationSharedResourceNames + `: '["admin"]'`, "admin: true"},
		"AnotherKind":  {framework.AppKind, renamed, "admin: true"},
		"OnlyObserved": {tenanttest.SecretKind, renamed, "keep: admin"},
	} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				platform := tenanttest.NewPlatform(t)
				tenant := platform.AddTenant()
				claim := tenant.AddClaim("db", "app: true, child: true, echo: true")
				tenant.WaitReady(claim)
				impostor := tenant.Object(tc.kind, "db-child")
				if tc.kind == tenanttest.SecretKind {
					impostor.SetName("db-copy")
				}
				tenant.WaitOwnPassword("db-copy")
				tenant.Must(tenant.Edit(claim, "spec: {app: false, child: false}"))
				tenant.WaitField(tenant.XROf(claim), false, "spec", "app")
				tenant.Settle(platform.Namespace)
				tenant.Cluster.Operator.RestartAfter(func() {
					tenant.Must(tenant.Edit(impostor, "metadata: {annotations: {"+tc.annotation+"}}"))
					tenant.Must(tenant.Edit(claim, "spec: {"+tc.spec+"}"))
				})
				tenant.WaitSyncError(tenant.XROf(claim), impostor.GetName(), "resource names")
				for _, secret := range tenant.Claimed(tenanttest.SecretKind) {
					tenant.ExpectField(&secret, tenanttest.EncodedMarker(tenant.Namespace), "data", "password")
				}
			})
		})
	}
}

func TestRepeatedNameDoesNotChooseAnObjectInAnotherNamespace(t *testing.T) {
	label.Mark(t, label.Long)
	for name, tc := range map[string]struct {
		kind, annotation string
		wasDetached      bool
	}{
		"SameKind":       {kind: "Secret", annotation: v1.AnnotationCompositionResourceName + ": admin"},
		"AnotherKind":    {kind: "ConfigMap", annotation: v1.AnnotationCompositionResourceName + ": admin"},
		"SharedName":     {kind: "ConfigMap", annotation: v1.AnnotationSharedResourceNames + `: '["admin"]'`},
		"DetachedTarget": {kind: "ConfigMap", annotation: v1.AnnotationCompositionResourceName + ": admin", wasDetached: true},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				platform := tenanttest.NewPlatform(t)
				target := platform.Object(tenanttest.SecretKind, "unrelated")
				platform.Create(platform.PlainSecret(target.GetName(), map[string]string{"password": "unrelated"}))
				tenant := platform.AddTenant()
				claim := tenant.AddClaim("db", "app: true, echo: true, pinned: true, chosen: unrelated, chosenKind: "+tc.kind)
				impostor := tenant.Plant(claim, tc.kind, target.GetName())
				xr := tenant.XROf(claim)
				if tc.wasDetached {
					tenant.Merge(target, "metadata: {annotations: {%s: old, %s: '%s'}}",
						v1.AnnotationCompositionResourceName, v1.AnnotationDetached, tenant.WaitUID(xr))
				}
				tenant.Must(tenant.Edit(impostor, "metadata: {annotations: {"+tc.annotation+"}}"))
				tenant.Settle(platform.Namespace)
				tenant.Must(tenant.Edit(claim, "spec: {admin: true}"))
				tenant.WaitField(xr, true, "spec", "admin")
				tenant.Settle(platform.Namespace)
				platform.WaitSecretData(map[string]string{"password": "unrelated"}, target.GetName())
				tenant.ExpectField(target, nil, "metadata", "ownerReferences")
				tenant.WaitSyncError(xr, impostor.GetName(), "resource names")

				tenant.Must(tenant.Edit(impostor, "metadata: {finalizers: null}"))
				tenant.WaitCondition(xr, "Synced", "True", "ReconcileSuccess")
				tenant.Delete(claim)
				tenant.WaitDeleted(claim, xr)
				platform.WaitSecretData(map[string]string{"password": "unrelated"}, target.GetName())
			})
		})
	}
}
