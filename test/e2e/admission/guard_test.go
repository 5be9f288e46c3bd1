// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package admission

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/discovery"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/protection/consent"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestStandbyChecksDeletionsForData(t *testing.T) {
	label.Mark(t, label.Safety)
	startOperator(t, inCluster(t, "leader"))
	waitForLeader(t, "leader")
	// The network selects the first pod by name.
	standby := startOperator(t, inCluster(t, "a-standby"))
	framework.Eventually(t, "the standby to be ready", standby.ready)
	cluster.network.closeConnections()
	cluster.network.routedPods("crosswatch-webhook")

	env := framework.New(t)
	composed := namespace(env.Namespace + "-composed")
	composed.Annotations = map[string]string{v1.AnnotationCompositionResourceName: "namespace"}
	create(t, composed)
	env.ExpectDeletionDenied(composed)
	env.WaitDeletionAllowed(env.NamespaceObject())
	if pods := cluster.network.routedPods("crosswatch-webhook"); !slices.Equal(pods, []string{"a-standby"}) {
		t.Errorf("pods %v received the reviews", pods)
	}
}

func TestBrokenAggregatedAPIDeniesANamespaceOnlyIfItHasProtectedKinds(t *testing.T) {
	label.Mark(t, label.Safety)
	startOperator(t).waitForWebhooks()
	env := framework.New(t)
	api := discovery.NewDiscoveryClientForConfigOrDie(cluster.Plane.AdminConfig())
	breakGroup := func(group string) {
		create(t, &unstructured.Unstructured{Object: env.ParseYAML(`{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.%s},
  spec: {group: %[1]s, version: v1, groupPriorityMinimum: 1, versionPriority: 1, service: {namespace: default, name: missing}}}`, group)})
		env.Eventually("the discovery of "+group+" to fail", func() (bool, string) {
			served, err := consent.Discover(t.Context(), api)
			env.Must(err)
			return served.Failed.Has(group), "no failure"
		})
	}
	breakGroup("metrics.example.org")
	env.WaitDeletionAllowed(env.NamespaceObject())
	breakGroup("snapshot.storage.k8s.io")
	waitForDeletionOutput(t, "namespace "+env.Namespace, `cannot read the kinds of API group "snapshot.storage.k8s.io"`)
}
