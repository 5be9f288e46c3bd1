// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package chart

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	"helm.sh/helm/v4/pkg/engine"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/util/jsonpath"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

const (
	root             = "../../"
	source           = root + "charts/crosswatch"
	defaultNamespace = "crossplane-system"
	resourcePolicy   = "helm.sh/resource-policy"
)

// objects is keyed by "Kind/name".
type objects map[string]*unstructured.Unstructured

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// manifest validates the values and renders the chart at the path, as helm template does.
func manifest(t *testing.T, path, namespace, valuesYAML string) (string, error) {
	t.Helper()
	return renderFiles(t, path, namespace, valuesYAML, ".yaml")
}

func renderFiles(t *testing.T, path, namespace, valuesYAML, suffix string) (string, error) {
	t.Helper()
	chart, err := loader.Load(path)
	must(t, err)
	values, err := common.ReadValues([]byte(valuesYAML))
	must(t, err)
	values, err = util.ToRenderValues(chart, values, common.ReleaseOptions{Name: "test", Namespace: namespace}, nil)
	if err != nil {
		return "", err
	}
	files, err := engine.Engine{}.RenderWithContext(t.Context(), chart, values)
	var documents []string
	for name, content := range files {
		if strings.HasSuffix(name, suffix) {
			documents = append(documents, content)
		}
	}
	return strings.Join(documents, "\n"), err
}

func render(t *testing.T, path, namespace, values string) objects {
	t.Helper()
	text, err := manifest(t, path, namespace, values)
	must(t, err)
	return decode(t, text)
}

func decode(t *testing.T, text string) objects {
	t.Helper()
	all, decoder := objects{}, yaml.NewYAMLToJSONDecoder(strings.NewReader(text))
	for {
		object := &unstructured.Unstructured{}
		err := decoder.Decode(&object.Object)
		if errors.Is(err, io.EOF) {
			return all
		}
		must(t, err)
		id := object.GetKind() + "/" + object.GetName()
		if all[id] != nil {
			t.Fatalf("%s occurs twice", id)
		}
		if object.Object != nil {
			all[id] = object
		}
	}
}

// get evaluates a query of the form "Kind/name JSONPATH". It returns "absent" for a missing object.
func (o objects) get(t *testing.T, query string) string {
	t.Helper()
	id, template, _ := strings.Cut(query, " ")
	if o[id] == nil {
		return "absent"
	}
	path := jsonpath.New(id).AllowMissingKeys(true)
	must(t, path.Parse(template))
	var out strings.Builder
	must(t, path.Execute(&out, o[id].Object))
	return out.String()
}

func TestChartMatchesKustomize(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ config, namespace, values string }{
		{root + "config/default", defaultNamespace, ""},
		{root + "config/overlays/quickstart", defaultNamespace, "queryAPI: {enabled: true}"},
		{"testdata/namespace", "platform", "queryAPI: {enabled: true}"},
	} {
		resources, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), tc.config)
		must(t, err)
		text, err := resources.AsYaml()
		must(t, err)
		want, got := decode(t, string(text)), render(t, source, tc.namespace, tc.values)
		delete(want, "Namespace/"+tc.namespace)
		for _, id := range certificateSecrets {
			delete(got, id)
		}
		containers, _, err := unstructured.NestedFieldNoCopy(want["Deployment/crosswatch"].Object, "spec", "template", "spec", "containers")
		must(t, err)
		container := containers.([]any)[0].(map[string]any)
		container["args"] = append(container["args"].([]any), "--keep-namespace=false")
		for _, object := range want {
			// kustomize 5.8 does not know that these kinds are cluster-scoped.
			if kind := object.GetKind(); kind == "FlowSchema" || strings.HasPrefix(kind, "ValidatingAdmissionPolicy") {
				object.SetNamespace("")
			}
			if object.GetKind() == "CustomResourceDefinition" || object.GetName() == "crossplane-no-usages" || object.Object["aggregationRule"] != nil {
				must(t, unstructured.SetNestedField(object.Object, "keep", "metadata", "annotations", resourcePolicy))
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: run make generate, or update values.yaml (-kustomize +chart):\n%s", tc.config, diff)
		}
	}
}

var certificateSecrets = []string{"Secret/crossplane-root-ca", "Secret/crossplane-tls-client"}

func TestUsageWebhookIsNeverPruned(t *testing.T) {
	t.Parallel()
	got := render(t, source, "platform", "").get(t, `ValidatingWebhookConfiguration/crossplane-no-usages {.metadata.annotations.argocd\.argoproj\.io/sync-options}`)
	if want := "Prune=false,Delete=false"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestZeroReplicasOmitOnlyTheAPIService(t *testing.T) {
	t.Parallel()
	const apiService = "APIService/v1alpha1.query.crosswatch.io"
	want := render(t, source, "platform", "queryAPI: {enabled: true}")
	if want[apiService] == nil {
		t.Fatalf("with one replica, the chart lacks %s", apiService)
	}
	delete(want, apiService)
	for _, id := range []string{"Deployment/crosswatch", "Deployment/crosswatch-rbac-manager"} {
		want[id].Object["spec"].(map[string]any)["replicas"] = float64(0)
	}
	got := render(t, source, "platform", "{queryAPI: {enabled: true}, replicas: 0, rbacManager: {replicas: 0}}")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("objects with zero replicas (-want +got):\n%s", diff)
	}
}

func TestTemplateKeepsTheSecretsOfCrossplanesChart(t *testing.T) {
	t.Parallel()
	all := render(t, source, "platform", "")
	for _, id := range certificateSecrets {
		got := all.get(t, id+` {.metadata.namespace} {.metadata.annotations.argocd\.argoproj\.io/sync-options}{.data}`)
		if want := "platform Prune=false,Delete=false"; got != want {
			t.Errorf("%s: got %q, want %q", id, got, want)
		}
	}
}

// Helm stores the chart and its manifest in one Secret, as JSON with gzip and base64 encoding.
func TestReleaseLeavesHalfOfItsSecretForValues(t *testing.T) {
	t.Parallel()
	chart, err := loader.Load(source)
	must(t, err)
	text, err := manifest(t, source, defaultNamespace, "")
	must(t, err)
	var compressed bytes.Buffer
	writer := gzip.NewWriter(&compressed)
	must(t, errors.Join(json.NewEncoder(writer).Encode([]any{chart, text}), writer.Close()))
	if size := base64.StdEncoding.EncodedLen(compressed.Len()); size > corev1.MaxSecretSize/2 {
		t.Errorf("the release takes %d of %d bytes", size, corev1.MaxSecretSize)
	}
}

func TestPackagedChartRunsTheReleaseImage(t *testing.T) {
	t.Parallel()
	for _, image := range []string{"r.example.org:5000/crosswatch:1.20", "r.example.org/crosswatch@sha256:" + strings.Repeat("a", 64)} {
		dir := t.TempDir()
		cmd := exec.CommandContext(t.Context(), "hack/chart/package.sh", "v1.2.3-rc.1", image, dir)
		cmd.Dir, cmd.Stderr = root, t.Output()
		must(t, cmd.Run())
		archive := dir + "/crosswatch-1.2.3-rc.1.tgz"
		chart, err := loader.Load(archive)
		must(t, err)
		got := render(t, archive, defaultNamespace, "").get(t, operator+"{..image}")
		if got != image || chart.Metadata.Version != "1.2.3-rc.1" {
			t.Errorf("chart %s runs %s, want 1.2.3-rc.1 and %s", chart.Metadata.Version, got, image)
		}
	}
}

func TestMonitoringMatchesKustomize(t *testing.T) {
	t.Parallel()
	resources, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), root+"config/prometheus")
	must(t, err)
	text, err := resources.AsYaml()
	must(t, err)
	got := render(t, source, "platform", "monitoring: {serviceMonitor: {enabled: true}, alerts: {enabled: true}, dashboard: {enabled: true}}")
	for id, want := range decode(t, string(text)) {
		want.SetNamespace("platform")
		if diff := cmp.Diff(want, got[id]); diff != "" {
			t.Errorf("%s: run make generate (-kustomize +chart):\n%s", id, diff)
		}
	}
}
