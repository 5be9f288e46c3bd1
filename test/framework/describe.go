// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// volatileFields differ between two runs of one scenario. Messages list objects by their generated names,
// and the example provider reports the path of a temporary directory.
var volatileFields = sets.New("namespaces", "managedFields", "resourceVersion", "generation", "observedGeneration", "message", "id", "password", "path", "endpoint",
	"lastHandledReconcileAt", v1.AnnotationReconcileRequestedAt, v1.AnnotationPrune)

// volatileText matches UIDs, times and hashes.
var volatileText = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\d{4}-\d\d-\d\dT[\d:.]+Z|\b[0-9a-f]{7,}\b`)

// Describe returns the test's objects of the kinds as YAML, for a comparison with another run of the same
// scenario. It leaves out what may differ: generated names, UIDs, IDs, times, versions, messages,
// passwords and the order of lists.
func (env *Env) Describe(kinds ...schema.GroupVersionKind) string {
	env.T.Helper()
	var objects []any
	generated := map[string]string{}
	for _, kind := range kinds {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind)
		if err := env.Client.List(env.T.Context(), list); !meta.IsNoMatchError(err) {
			env.Must(err)
		}
		for _, o := range list.Items {
			if v1.TenantOf(&o) != env.Namespace && o.GetName() != env.Namespace {
				continue
			}
			objects = append(objects, o.Object)
			if claim := o.GetLabels()[v1.LabelClaimName]; o.GetNamespace() == "" && claim != "" {
				generated[o.GetName()] = "xr-of-" + claim
			}
		}
	}
	encoded, err := json.Marshal(objects)
	env.Must(err)
	text := strings.ReplaceAll(string(encoded), env.Namespace, "test")
	for name, replacement := range generated {
		text = strings.ReplaceAll(text, name, replacement)
	}
	env.Must(json.Unmarshal([]byte(volatileText.ReplaceAllString(text, "*")), &objects))
	encoded, err = yaml.Marshal(stable(objects))
	env.Must(err)
	return string(encoded)
}

// stable removes the volatile fields from a JSON value, and sorts its lists.
func stable(value any) any {
	switch v := value.(type) {
	case map[string]any:
		delete(v, "healthLostAt") // It is absent if no reconcile happened to see a resource being updated.
		for key, field := range v {
			if v[key] = stable(field); volatileFields.Has(key) {
				v[key] = "*"
			}
		}
	case []any:
		for _, item := range v {
			stable(item)
		}
		slices.SortFunc(v, func(a, b any) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	}
	return value
}
