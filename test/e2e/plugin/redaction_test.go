// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// This test is not parallel, because it restarts the operator with --inspect.
func TestEchoedSecretIsNotDisclosed(t *testing.T) {
	label.Mark(t, label.Safety)
	setup, calls := framework.New(t), filepath.Join(t.TempDir(), "calls.jsonl")
	allowSecrets(setup)
	restart := func(edits ...func(*app.Options)) {
		sharedOperator.Stop()
		setup.Must(startSharedOperatorWith(framework.CleanupContext(t), setup.Cluster, edits...))
	}
	restart(func(o *app.Options) { o.Inspect = "file:" + calls })
	t.Cleanup(func() { restart() })

	const password = "Zq81mXv0 p@ss/Lk2Pw9sT4+rBn7Yc3&Hd6Jf5"
	forms := []string{password[:12] + "...", url.QueryEscape(password), base64.StdEncoding.EncodeToString([]byte("user:" + password))}
	echo := "denied " + strings.Join(forms, " ")
	const want = "denied [redacted]... [redacted] [redacted]"
	check := func(where, text string) {
		t.Helper()
		for _, part := range []string{password[:6], password[len(password)-6:], forms[2][8:16]} {
			if strings.Contains(text, part) {
				t.Errorf("%s contains %q: %s", where, part, text)
			}
		}
	}

	env := newPreviewEnv(t, "EchoedFleet")
	env.function.Handle(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Require(rsp, "login", respond.Selector{APIVersion: "v1", Kind: "Secret", Namespace: env.Namespace, Name: "login"})
		if found, _ := respond.Required(req, "login"); len(found) == 0 {
			return rsp, nil
		}
		switch how, _, _ := unstructured.NestedString(respond.Observed(req), "spec", "team"); how {
		case "error":
			// The operator's limit for an error would cut the last copy after 7 bytes.
			return nil, errors.New(echo + strings.Repeat(" ", 1024-len("…")-len(echo)-7) + password)
		case "fatal":
			respond.Fatal(rsp, "%s", echo)
		case "warning":
			respond.Warning(rsp, "%s", echo)
		case "invalid":
			respond.Desire(rsp, "gadget", map[string]any{
				"apiVersion": framework.GadgetKind.GroupVersion().String(), "kind": "Gadget",
				"metadata": map[string]any{"labels": map[string]any{"login": echo}},
			}, fnv1.Ready_READY_TRUE)
		}
		return rsp, nil
	})
	login := env.Object(corev1.SchemeGroupVersion.WithKind("Secret"), "login")
	login.Object["stringData"] = map[string]any{"password": password}
	env.Create(login)

	expect := func(where string, read func() string) {
		t.Helper()
		env.Eventually("the redacted message in "+where, func() (bool, string) {
			text := read()
			check(where, text)
			return strings.Contains(text, want) || t.Failed(), text
		})
	}
	// The desired resource of the last XR has the value in a field, which inspection shows.
	for _, how := range []string{"error", "fatal", "warning", "invalid"} {
		xr := env.CreateXR(env.kind, how, map[string]any{"team": how})
		expect(how+": events", func() string { return fmt.Sprint(env.EventsFor(xr)) })
		if how != "warning" {
			expect(how+": status", func() string { return fmt.Sprint(env.Field(xr, "status")) })
		}
		proposed := how
		if how == "warning" {
			proposed = "new" // diff omits a warning that an XR already has.
		}
		expect(how+": diff", func() string {
			return fmt.Sprintf("%+v", env.diff(proposeApply(env.xr(proposed, map[string]any{"team": how, "flagship": "a"}))))
		})
		if how == "invalid" {
			continue
		}
		expect(how+": inspection", func() string {
			content, _ := os.ReadFile(calls)
			_, ofXR, _ := strings.Cut(string(content), `"name":"`+how+`"`)
			return ofXR
		})
		env.Delete(xr)
	}
}
