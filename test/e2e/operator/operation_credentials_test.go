// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package operator

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/opstest"
)

func TestCredentialsAreNotDisclosed(t *testing.T) {
	label.Mark(t, label.Safety)
	const password = "correct-horse-battery"
	encoded := base64.StdEncoding.EncodeToString([]byte(password))
	f := newOperationFixture(t)
	f.CreateLogin(password)
	dir := t.TempDir()
	log, err := os.Create(filepath.Join(dir, "log"))
	f.Must(err)
	defer log.Close()
	logger := funcr.NewJSON(func(line string) { _, _ = fmt.Fprintln(log, line) }, funcr.Options{Verbosity: 5})
	o, cfg := framework.OperatorOptions(), f.operatorConfig()
	o.DisablePackageManager = true
	o.Inspect = "file:" + filepath.Join(dir, "calls")
	ctx, cancel := context.WithCancel(logr.NewContext(t.Context(), logger))
	done := make(chan error)
	go func() { done <- app.Run(ctx, cfg, o) }()
	defer func() {
		cancel()
		f.Must(<-done)
	}()
	check := func(text, marker string) {
		t.Helper()
		f.ExpectContains(text, marker)
		if strings.Contains(text, password) || strings.Contains(text, encoded) {
			t.Errorf("the password appears in %s", text)
		}
	}
	read := func(file string) string {
		content, _ := os.ReadFile(filepath.Join(dir, file))
		return string(content)
	}

	f.WaitSucceeded(f.CreateKind("Operation", "inspected", opstest.Steps(opstest.Step("one", "", opstest.Credentials))))
	f.Eventually("the inspected call", func() (bool, string) { return strings.Contains(read("calls"), f.Namespace+"-inspected"), "" })
	check(read("calls"), `"kind":"Operation"`)

	f.Function.Handle(func(req request) (response, error) {
		if len(req.GetCredentials()) == 0 {
			return nil, errors.New("cannot log in with " + password)
		}
		rsp := respond.To(req)
		respond.Warning(rsp, "using %s", encoded)
		rsp.Output = respond.Struct(map[string]any{password: []any{"user:" + password}})
		return rsp, nil
	})
	op := f.CreateKind("Operation", "echo", "retryLimit: 1", opstest.Steps(opstest.Step("one", "", opstest.Credentials), opstest.Step("two", "", "")))
	check(f.WaitFailed(op), "log in with [redacted]")
	check(fmt.Sprint(f.Field(op, "status")), "user:[redacted]")
	f.WaitEvent(op, "Warning", "RunPipelineStep")
	check(f.WaitEvent(op, "Warning", "FunctionInvocation"), "using [redacted]")
	check(read("log"), op.GetName())
}
