// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package install

import (
	"net/http"
	"os/exec"
	"path/filepath"
	"testing"

	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
)

// build builds a program as make does, and returns its path.
func build(t *testing.T, dir, program string) string {
	t.Helper()
	binary, err := framework.Build(t.Context(), dir, program)
	framework.Must(t, err)
	return binary
}

// The demo runs against config/default under the operator's ServiceAccount. No operator request may
// be forbidden.
func TestDemoRunsOnDefaultInstallation(t *testing.T) {
	dir := t.TempDir()
	auditLog := filepath.Join(dir, "audit.log")
	build(t, dir, "./examples/packages/cmd/function")
	demo := exec.CommandContext(t.Context(), build(t, dir, "./examples/demo"), "--rounds=3", "--binaries="+dir, "--query-api=false", "--audit-log="+auditLog)
	demo.Dir = framework.Path(".")
	if out, err := demo.CombinedOutput(); err != nil {
		t.Fatalf("the demo failed: %v\n%s", err, out)
	}

	log := controlplane.AuditLog{Path: auditLog}
	requests, err := log.Entries(func(e *auditv1.Event) bool { return e.User.Username == operatorUser }, operatorUser)
	if err != nil {
		t.Fatal(err)
	}
	if len(requests) == 0 {
		t.Error("the audit log has no request of the operator")
	}
	for _, entry := range requests {
		if entry.ResponseStatus != nil && entry.ResponseStatus.Code == http.StatusForbidden {
			t.Errorf("forbidden: %s %s: %s", entry.Verb, entry.RequestURI, entry.ResponseStatus.Message)
		}
	}
	t.Logf("%d requests of the operator", len(requests))
}
