// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"testing"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/tenanttest"
)

func TestConnectionSecretOfANamespacedObjectIsInItsNamespace(t *testing.T) {
	platform := tenanttest.NewPlatform(t)
	tenant := platform.AddTenant()
	platform.Create(platform.PlainSecret("db-child-app", map[string]string{"password": tenanttest.Marker(platform.Namespace)}))
	claim := tenant.AddClaim("db", "child: true")
	tenant.WaitOwnPassword("db")

	child := tenant.Object(framework.AppKind, "db-child")
	tenant.Must(tenant.Edit(child, "spec: {writeConnectionSecretToRef: {namespace: "+platform.Namespace+"}}"))
	tenant.Settle(platform.Namespace)
	tenant.Reconcile(tenant.XROf(claim))
	tenant.WaitReady(claim)
	tenant.ExpectField(child, platform.Namespace, "spec", "writeConnectionSecretToRef", "namespace")
	for _, name := range []string{"db", "db-copy"} {
		tenant.ExpectField(tenant.Secret(name), tenanttest.EncodedMarker(tenant.Namespace), "data", "password")
	}
}

func TestForgedResourceNameDoesNotRedirectASecret(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ annotation, spec string }{
		"FormerName":      {v1.AnnotationFormerResourceNames, "named: true"},
		"SharedName":      {v1.AnnotationSharedResourceNames, "named: false"},
		"EchoedNamespace": {v1.AnnotationFormerResourceNames, "echo: true"},
	} {
		t.Run(name, func(t *testing.T) {
			platform := tenanttest.NewPlatform(t)
			tenant := platform.AddTenant()
			claim := tenant.AddClaim("db", "app: true, "+tc.spec)
			tenant.WaitReady(claim)
			app := &tenant.Claimed(tenanttest.SecretKind)[0]

			tenant.Must(tenant.Edit(app, fmt.Sprintf(`metadata: {annotations: {%s: '["admin"]'}}`, tc.annotation)))
			tenant.Settle(platform.Namespace)
			tenant.Must(tenant.Edit(claim, "spec: {app: false, admin: true}"))
			tenant.WaitSyncError(tenant.XROf(claim), platform.Namespace, "kubectl delete secret/"+app.GetName()+" -n "+tenant.Namespace)
			tenant.ExpectField(app, tenanttest.EncodedMarker(tenant.Namespace), "data", "password")
			if secrets := tenant.Claimed(tenanttest.SecretKind); len(secrets) != 1 {
				t.Errorf("got %v, want no new Secret", secrets)
			}

			t.Log("The command in the message lets the XR go on")
			tenant.Delete(app)
			tenant.WaitReady(tenant.XROf(claim), claim)
			if secrets := tenant.Claimed(tenanttest.SecretKind); len(secrets) != 1 || secrets[0].GetNamespace() != platform.Namespace {
				t.Errorf("got %v, want one Secret in the platform's namespace", secrets)
			}
		})
	}
}
