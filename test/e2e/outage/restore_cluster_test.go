// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package outage

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/agent"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/nameserver"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// restoreCluster is a control plane that runs until the test ends. Only one can exist at a time,
// because it replaces the DNS server of the process.
type restoreCluster struct {
	t      *testing.T
	plane  *controlplane.ControlPlane
	client client.WithWatch
	dns    *nameserver.Server
	// pods holds the names of the function Deployments that are being served.
	pods map[string]bool
	// calls holds each databaseCall that the database function received.
	calls sync.Map
}

func newRestoreCluster(t *testing.T) *restoreCluster {
	t.Helper()
	c := &restoreCluster{t: t, dns: nameserver.Start(t), pods: map[string]bool{}}
	scheme, err := app.NewScheme()
	framework.Must(c.t, err)
	c.plane = framework.StartControlPlane(t, controlplane.Config{ControllerManager: true})
	c.client, err = client.NewWithWatch(c.plane.AdminConfig(), client.Options{Scheme: scheme})
	framework.Must(c.t, err)
	t.Cleanup(agent.Start(t.Context(), c.client, 0))
	return c
}

func (c *restoreCluster) kubectl(args ...string) {
	c.t.Helper()
	_, err := c.plane.Kubectl(c.t.Context(), args...)
	framework.Must(c.t, err)
}

func (c *restoreCluster) eventually(check func() error) {
	c.t.Helper()
	framework.Eventually(c.t, "the cluster to converge", framework.Succeeds(check))
}

func (c *restoreCluster) install() {
	c.t.Helper()
	framework.Must(c.t, c.plane.ApplyKustomize(c.t.Context(), "../../../config/default"))
}

// startOperator runs the operator with the shipped RBAC, and waits until it has configured its
// admission webhooks.
func (c *restoreCluster) startOperator() {
	c.t.Helper()
	cfg, err := c.plane.ServiceAccountConfig(c.t.Context(), installation.Namespace, installation.ServiceAccount)
	framework.Must(c.t, err)
	o := framework.OperatorOptions()
	_, err = installation.StartRBACManager(c.t.Context(), c.plane, o)
	framework.Must(c.t, err)
	o.StatusInterval = time.Second
	o.RetryMaxDelay = 2 * time.Second
	o.WebhookBindAddress, err = controlplane.FreeAddress(c.t.Context())
	framework.Must(c.t, err)
	_, port, err := net.SplitHostPort(o.WebhookBindAddress)
	framework.Must(c.t, err)
	o.WebhookURL = "https://localhost:" + port
	c.t.Cleanup(framework.RunOperator(cfg, o, c.t.Errorf).Stop)
	c.eventually(func() error {
		config := &admissionv1.ValidatingWebhookConfiguration{}
		framework.Must(c.t, c.client.Get(c.t.Context(), client.ObjectKey{Name: webhooks.ValidationName}, config))
		if !slices.ContainsFunc(config.Webhooks, func(w admissionv1.ValidatingWebhook) bool {
			return *w.ClientConfig.URL == o.WebhookURL+"/validation/compositeresourcedefinitions"
		}) {
			return errors.New("the admission webhooks do not point to this operator")
		}
		return nil
	})
}

func (c *restoreCluster) list(gvk schema.GroupVersionKind, opts ...client.ListOption) ([]unstructured.Unstructured, error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(gvk)
	err := c.client.List(c.t.Context(), list, opts...)
	return list.Items, err
}

// waitHealthy runs the function pods and waits until all XRDs, Functions, XRs, claims and Usages
// are healthy, except those with the given names.
func (c *restoreCluster) waitHealthy(except ...string) {
	c.t.Helper()
	kinds := []struct {
		apiVersion, kind string
		conditions       []string
	}{
		{"apiextensions.crossplane.io/v2", "CompositeResourceDefinition", []string{"Established"}},
		{"pkg.crossplane.io/v1", "Function", []string{"Installed", "Healthy"}},
		{"apiextensions.crossplane.io/v1", "CompositionRevision", []string{"ValidPipeline"}},
		{"example.org/v1", "Stack", []string{"Synced", "Ready"}},
		{"example.org/v1", "Database", []string{"Synced", "Ready"}},
		{"example.org/v1", "DatabaseClaim", []string{"Synced", "Ready"}},
		{"protection.crossplane.io/v1beta1", "ClusterUsage", []string{"Ready"}},
		{"example.org/v1", "Website", []string{"Synced", "Ready"}},
		{"inference.example.org/v1alpha1", "InferenceCluster", []string{"Synced", "Ready"}},
		{"inference.example.org/v1alpha1", "ModelReplica", []string{"Synced", "Ready"}},
		{"inference.example.org/v1alpha1", "ModelDeployment", []string{"Synced", "Ready"}},
	}
	for _, k := range kinds {
		c.eventually(func() error {
			c.runPods()
			objects, err := c.list(schema.FromAPIVersionAndKind(k.apiVersion, k.kind))
			for _, object := range objects {
				if !slices.Contains(except, object.GetName()) {
					err = errors.Join(err, checkConditions(&object, k.conditions...))
				}
			}
			return err
		})
	}
}

// checkConditions fails unless the conditions are True for the object's current generation.
func checkConditions(object *unstructured.Unstructured, types ...string) error {
	conditions, _, _ := unstructured.NestedSlice(object.Object, "status", "conditions")
	for _, want := range types {
		if !slices.ContainsFunc(conditions, func(item any) bool {
			c, _ := item.(map[string]any)
			return c["type"] == want && c["status"] == "True" && c["observedGeneration"] == object.GetGeneration()
		}) {
			return fmt.Errorf("%s is not %s at generation %d: %v", keyOf(object), want, object.GetGeneration(), conditions)
		}
	}
	return nil
}
