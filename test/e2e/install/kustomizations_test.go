// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package install

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// strict makes kubectl fail on unknown fields and on warnings, such as deprecations and Pod
// Security violations.
var strict = []string{"--validate=strict", "--warnings-as-errors"}

// A second client-side apply must be a no-op, and a server-side apply must not conflict with it.
func TestDefaultIsApplied(t *testing.T) {
	objects := len(render(t, "default"))
	tests := []struct {
		side, outcome string
	}{
		{"--server-side=false", " unchanged"},
		{"--server-side=true", " serverside-applied"},
	}
	for _, tc := range tests {
		out := kubectl(t, append(strict, "apply", tc.side, "-k", configDir+"/default")...)
		lines := strings.Split(strings.TrimSpace(out), "\n")
		for _, line := range lines {
			if !strings.HasSuffix(line, tc.outcome) {
				t.Errorf("apply %s: got %q, want it to end with %q", tc.side, line, tc.outcome)
			}
		}
		if len(lines) != objects {
			t.Errorf("apply %s named %d objects, config/default has %d", tc.side, len(lines), objects)
		}
	}
}

// An object that differed would be changed when a user adds shards to the README's installation.
func TestShardedOverlayOnlyAddsToTheQuickstart(t *testing.T) {
	sharded := render(t, "overlays/sharded")
	for _, want := range render(t, "overlays/quickstart") {
		if !slices.ContainsFunc(sharded, func(got unstructured.Unstructured) bool { return reflect.DeepEqual(got, want) }) {
			t.Errorf("the sharded overlay changes or omits %s %q", want.GetKind(), want.GetName())
		}
	}
	for _, object := range sharded {
		isShard := object.GetKind() == "Deployment" && object.GetLabels()[shard.Label] != ""
		if isShard && !strings.Contains(fmt.Sprint(object.Object["spec"]), "--query-bind-address") {
			t.Errorf("Deployment %q does not serve the query API", object.GetName())
		}
	}
}

func TestArgoCDComponentExtendsItsConfigMap(t *testing.T) {
	dir := t.TempDir()
	framework.Must(t, os.CopyFS(filepath.Join(dir, "crosswatch"), os.DirFS(configDir+"/argocd")))
	for file, content := range map[string]string{
		"kustomization.yaml": "{namespace: argocd, resources: [argocd.yaml], components: [crosswatch]}",
		"argocd.yaml":        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: argocd-cm}\ndata: {url: kept}",
	} {
		framework.Must(t, os.WriteFile(filepath.Join(dir, file), []byte(content), 0o600))
	}
	out := kubectl(t, "kustomize", dir)
	for _, want := range []string{"name: argocd-cm\n", "url: kept", "resource.customizations.health.pkg.crossplane.io_Provider: |"} {
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %q:\n%s", want, out)
		}
	}
}

func TestSamples(t *testing.T) {
	kubectl(t, append(strict, "apply", "--dry-run=server", "-k", configDir+"/samples")...)
}

// rendered caches the results of render by directory. Tests in this package do not run in parallel.
var rendered = map[string][]unstructured.Unstructured{}

// render runs kubectl kustomize on a directory under config. Callers must not modify the result.
func render(t *testing.T, dir string) []unstructured.Unstructured {
	t.Helper()
	if objects, ok := rendered[dir]; ok {
		return objects
	}
	decoder := yaml.NewYAMLOrJSONDecoder(strings.NewReader(kubectl(t, "kustomize", filepath.Join(configDir, dir))), 1<<16)
	for {
		var object unstructured.Unstructured
		err := decoder.Decode(&object)
		if errors.Is(err, io.EOF) {
			return rendered[dir]
		}
		if err != nil {
			t.Fatalf("config/%s: %v", dir, err)
		}
		rendered[dir] = append(rendered[dir], object)
	}
}

// find returns the first object of the kind whose name starts with the operator's name.
func find[T any](t *testing.T, dir, kind string) *T {
	t.Helper()
	for _, object := range render(t, dir) {
		if object.GetKind() != kind || !strings.HasPrefix(object.GetName(), name) {
			continue
		}
		typed := new(T)
		if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(object.Object, typed, true); err != nil {
			t.Fatalf("config/%s, %s %q: %v", dir, kind, object.GetName(), err)
		}
		return typed
	}
	t.Fatalf("config/%s has no %s of the operator", dir, kind)
	return nil
}

func kubectl(t *testing.T, args ...string) string {
	t.Helper()
	out, err := plane.Kubectl(t.Context(), args...)
	if err != nil {
		t.Fatal(err)
	}
	return out
}
