// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package operator

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// secretReader requires a Secret, and is given one as a credential.
func secretReader(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	respond.Ready(rsp, fnv1.Ready_READY_TRUE)
	respond.Require(rsp, "login", respond.Selector{APIVersion: "v1", Kind: "Secret", Namespace: functions.XR(req).Namespace, Name: "login"})
	return rsp, nil
}

func TestInspectRecordsCallsAndRedactsSecrets(t *testing.T) {
	label.Mark(t, label.Safety)
	path := filepath.Join(t.TempDir(), "iterations.jsonl")
	env := newEnv(t)
	env.GrantSecretRead()
	env.StartOperator(func(o *app.Options, _ *rest.Config) { o.Inspect = "file:" + path })
	env.ServeFunction("greeter", secretReader)
	kind := env.DefineKind("Inspected")
	env.Create(&corev1.Secret{
		Namespace: env.Namespace, Name: "login",
		StringData: map[string]string{"password": "dontlookatme"},
	})
	login := &v1.SecretReference{Namespace: env.Namespace, Name: "login"}
	greet := framework.Step("greeter", nil)
	greet.Credentials = []v1.FunctionCredentials{{Name: "cloud", Source: v1.CredentialsSourceSecret, SecretRef: login}}
	env.CreateComposition(kind, greet)
	env.WaitReady(env.CreateXR(kind, "hello", nil))
	var content []byte
	env.Eventually("both iterations", func() (bool, string) {
		var err error
		content, err = os.ReadFile(path)
		env.Must(err)
		content = content[:bytes.LastIndexByte(content, '\n')+1] // the last line may be half written
		return bytes.Count(content, []byte("\n")) >= 2, string(content)
	})
	for _, secret := range []string{"dontlookatme", "ZG9udGxvb2thdG1l"} {
		if strings.Contains(string(content), secret) {
			t.Errorf("the output contains the secret value %s", secret)
		}
	}
	lines := strings.Split(strings.TrimSpace(string(content)), "\n")
	var iterations []int
	for _, text := range lines {
		var line struct {
			XR struct {
				Kind, Namespace, Name string
			}
			Step      string
			Iteration int
			Tag       string
		}
		env.Must(json.Unmarshal([]byte(text), &line))
		if line.XR.Kind != kind.Kind || line.XR.Namespace != env.Namespace || line.XR.Name != "hello" || line.Step != "greeter" || line.Tag == "" {
			t.Errorf("want a call of step greeter for the XR, got %s", text)
		}
		iterations = append(iterations, line.Iteration)
	}
	if len(iterations) < 2 || iterations[0] != 1 || iterations[1] != 2 {
		t.Errorf("got iterations %v, want 1 and 2 first", iterations)
	}
	if !strings.Contains(lines[1], `"password":"[redacted]"`) {
		t.Errorf("want the keys of secrets, got %s", lines[1])
	}
}
