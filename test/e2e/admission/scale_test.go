// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package admission

import (
	"fmt"
	"strings"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// No garbage collector runs, so the check is the first to make the API server start each kind's storage.
func TestNamespaceIsCheckedInTimeAmongHundredsOfProtectedKinds(t *testing.T) {
	// A parallel test starts after the serial ones, which these CRDs would slow down.
	t.Parallel()
	const kinds = 400
	env := framework.New(t)
	fields := make([]string, 50)
	for i := range fields {
		fields[i] = fmt.Sprintf("field%d: {type: string}", i)
	}
	groups := make([]string, kinds/10)
	for i := range groups {
		groups[i] = fmt.Sprintf("service%d.m.%s.example.org", i, env.Namespace)
	}
	role := framework.ClusterRole(env.Namespace)
	role.Rules = []rbacv1.PolicyRule{{APIGroups: groups, Resources: []string{"*"}, Verbs: []string{"list"}}}
	create(t, role)
	runKubectl(t, fmt.Sprintf("create clusterrolebinding %s --clusterrole=%[1]s --user=%s", role.Name, framework.OperatorUser))
	env.Concurrently(kinds, func(i int) error {
		return env.Client.Create(t.Context(), &unstructured.Unstructured{Object: env.ParseYAML(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
  metadata: {name: k%[1]ddatabases.%[2]s}, spec: {group: %[2]s, scope: Namespaced, names: {kind: K%[1]dDatabase, plural: k%[1]ddatabases},
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {
  forProvider: {type: object, properties: {%[3]s}}}}}}}}]}}`, i, groups[i/10], strings.Join(fields, ", "))})
	})
	startOperator(t).waitForWebhooks()
	env.Eventually("the webhook to match all kinds", func() (bool, string) {
		all := configuration(t, webhooks.ValidationName)
		for i := range kinds {
			if resource := fmt.Sprintf("k%ddatabases", i); !covers(all, resource) {
				return false, "no rule for " + resource
			}
		}
		return true, ""
	})

	started := time.Now()
	env.WaitDeletionAllowed(env.NamespaceObject())
	t.Logf("figure first_namespace_check=%.1f s", time.Since(started).Seconds())

	db := env.Object(schema.GroupVersionKind{Group: groups[9], Version: "v1", Kind: "K99Database"}, "db")
	db.SetAnnotations(map[string]string{v1.AnnotationCompositionResourceName: "db"})
	db.Object["spec"] = env.ParseYAML("{forProvider: {}}")
	env.Create(db)
	if denial := env.ExpectDeletionDenied(env.NamespaceObject()); !strings.Contains(denial, "1 K99Database.") {
		t.Errorf("the denial %q does not count the database", denial)
	}
}
