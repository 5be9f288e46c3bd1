// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func specWithRefs(refs ...any) map[string]any {
	return map[string]any{"crossplane": map[string]any{"resourceRefs": refs}}
}

func TestInventedKindsAffectOnlyTheirXR(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.New(t)
	env.StartOperator(framework.RetryAfter(time.Hour))
	env.ServeFunction("reader", framework.ReaderFunction)
	kind := env.DefineKind("Inventor")
	env.CreateComposition(kind, framework.Step("reader", nil))
	env.WaitReady(env.CreateXR(kind, "honest", nil))
	env.ExpectForbidden("persistentvolumeclaims")

	var kinds, versions []any
	for i := range 300 {
		name := fmt.Sprint("x", i)
		kinds = append(kinds, map[string]any{"apiVersion": name + ".invented.example.org/v1", "kind": "Invented", "name": name})
		versions = append(versions, map[string]any{"apiVersion": "apps/" + name, "kind": "Deployment", "name": name})
	}
	hostile := env.CreateXR(kind, "kinds", specWithRefs(kinds...))
	env.WaitSyncError(hostile, "resourceRefs", "does not serve")
	env.WaitSyncError(env.CreateXR(kind, "versions", specWithRefs(versions...)), "resourceRefs", "does not serve")
	forbidden := map[string]any{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "name": "x"}
	env.WaitSyncError(env.CreateXR(kind, "forbidden", specWithRefs(forbidden)), "forbidden to list")
	// The annotation makes the XR keep its reference, as after an approved restore.
	env.ApproveRestore(kind)
	retained := env.Object(kind, "retained")
	retained.Object["spec"] = specWithRefs(kinds[0])
	retained.SetAnnotations(map[string]string{v1.AnnotationGeneratedNames: `{"later":"x0"}`})
	env.Create(retained)
	env.WaitReady(retained)

	status := framework.WatchStatus(kind)
	env.Eventually("all XRs to be counted", env.HasField(status, 5, "status", "composites", "known"))
	for _, name := range []string{status.Name, "cluster"} {
		status.Name = name
		env.WaitCondition(status, "Converged", "True", "Tracked")
		env.WaitCondition(status, "Watching", "True", "WatchesActive")
	}
	if watches := fmt.Sprint(env.Field(status, "status", "sharedWatches")); strings.Contains(watches, "Invented") || strings.Contains(watches, "PersistentVolumeClaim") {
		t.Errorf("a reference started a failing watch: %s", watches)
	}
	requests, err := env.AuditLog.Entries(framework.IsOperatorRequest, ".invented.example.org")
	env.Must(err)
	if n := len(requests); n == 0 || n >= len(kinds) {
		t.Errorf("got %d discovery requests, want some, but fewer than one per kind", n)
	}

	framework.Update(env, hostile, func(u *unstructured.Unstructured) { u.Object["spec"] = map[string]any{} })
	env.WaitReady(hostile)
}

func TestRejectedCredentialsAreNotReportedAsRBAC(t *testing.T) {
	proxy := framework.StartFaultProxy(t)
	fault := proxy.Inject(faults.Fault{On: faults.Resource("", "configmaps"), Status: http.StatusUnauthorized})

	env := framework.New(t)
	env.StartOperator(func(_ *app.Options, cfg *rest.Config) { *cfg = *proxy.Config() })
	env.ServeFunction("reader", framework.ReaderFunction)
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("reader", nil))
	xr := env.CreateXR(kind, "rejected", map[string]any{"settings": "settings"})
	env.WaitSyncError(xr, "rejected the operator's credentials")
	fault.Heal()
	env.WaitReady(xr)
}
