// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package storedtest

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

// SkipIfRecorded skips the test that wrote the recording in dir.
func SkipIfRecorded(t *testing.T, dir string) {
	t.Helper()
	if _, err := os.Stat(dir); err == nil {
		t.Skip("a recording is never regenerated")
	}
}

// Input returns the path of a manifest in the test's package.
func Input(name string) string { return filepath.Join("testdata", "inputs", name+".yaml") }

// Apply applies an Input. It retries until the kinds are served.
func (env *Env) Apply(name string) {
	env.T.Helper()
	env.Eventually("the input "+name, framework.Succeeds(func() error {
		_, err := env.Cluster.Plane.Kubectl(env.T.Context(), "apply", "--server-side", "--filename", Input(name))
		return err
	}))
}

// Composite returns an empty XR or claim of a kind that the inputs define.
func (env *Env) Composite(kind, name string) *unstructured.Unstructured {
	return env.Object(schema.GroupVersionKind{Group: "platform.example.org", Version: "v1", Kind: kind}, name)
}

// WaitHealthy waits until an XR or claim is ready and healthy.
func (env *Env) WaitHealthy(x *unstructured.Unstructured) {
	env.T.Helper()
	env.WaitReady(x)
	env.Eventually(x.GetName()+" to be healthy", func() (bool, string) {
		c := env.Condition(x, "Healthy")
		return c["status"] == "True", fmt.Sprint(c)
	})
}
