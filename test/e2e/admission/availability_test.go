// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package admission

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// A standby replica whose informers have not synced allows requests immediately, with a
// warning. Only the informer check keeps it unready.
func TestUnsyncedStandbyAllowsCompositionEdits(t *testing.T) {
	before := startOperator(t)
	createApps(t, "standby", "art")
	before.waitForWebhooks("configmaps")
	framework.Eventually(t, "the deletion webhook to be called", func() (bool, string) {
		output := dryRunDelete(t, "configmap", "settings", "-n", "standby-common")
		return strings.Contains(output, "Warning:"), output
	})
	before.Stop()
	lease := &coordinationv1.Lease{
		Namespace: installation.Namespace, Name: "crosswatch-leader-election",
		Spec: coordinationv1.LeaseSpec{
			HolderIdentity: new("other-replica"), LeaseDurationSeconds: new(int32(3600)), RenewTime: new(metav1.NowMicro()),
		},
	}
	create(t, lease)
	opened := make(chan struct{})
	op := startOperator(t, func(o *app.Options, cfg *rest.Config) {
		o.WebhookBindAddress, o.WebhookURL = strings.TrimPrefix(strings.Replace(before.url, "localhost", "127.0.0.1", 1), "https://"), before.url
		o.LeaderElect = true
		cfg.Wrap(holdUntil(opened, "/functions"))
	})
	framework.Eventually(t, "all readiness checks except the informers to pass", func() (bool, string) {
		_, output := op.ready()
		return strings.Contains(output, "[+]webhooks ok") && strings.Contains(output, "[-]synced failed"), output
	})

	output := ""
	edit := func() {
		var err error
		output, err = cluster.Plane.KubectlCombinedOutput(t.Context(), "apply", "--server-side", "--dry-run=server", "-f", "testdata/compositions/unknown-type.yaml")
		if err != nil {
			t.Errorf("request denied: %s", output)
		}
	}
	// The informers cannot sync yet, so this warning proves that the webhook does not wait for them.
	framework.Eventually(t, "the webhook to respond", func() (bool, string) {
		edit()
		return strings.Contains(output, "validation was skipped"), output
	})
	framework.Must(t, cluster.Admin.Delete(t.Context(), configMap("standby-common", "settings"), client.DryRunAll))

	close(opened)
	framework.Eventually(t, "the operator to be ready", op.ready)
	framework.Eventually(t, "the standby replica to validate", func() (bool, string) {
		edit()
		return strings.Contains(output, `no XRD defines kind "Bill"`), output
	})

	// The standby replica recreates the Lease, so it may never be seen missing.
	framework.Must(t, cluster.Admin.Delete(t.Context(), lease))
	remove(t, newApp("standby", "art", "")) // finalizing the XR needs a leader
}

// The API server opens a connection for each concurrent request, and the port reads only a few new ones at once.
func TestBurstOfDeletionsReachesAWebhookThatFailsClosed(t *testing.T) {
	op := startOperator(t)
	op.waitForWebhooks()
	ns := &corev1.Namespace{GenerateName: "burst-"}
	create(t, ns)
	labeled := configMap(ns.Name, "labeled")
	labeled.Labels = map[string]string{v1beta1.LabelInUse: "true"}
	create(t, labeled)
	cfg := cluster.Plane.AdminConfig()
	cfg.QPS = -1
	user, err := client.New(cfg, client.Options{Scheme: cluster.Scheme})
	framework.Must(t, err)
	var burst sync.WaitGroup
	for range 200 {
		burst.Go(func() {
			if err := user.Delete(t.Context(), labeled.DeepCopy(), client.DryRunAll); err != nil {
				t.Error(err)
			}
		})
	}
	burst.Wait()
}

// holdUntil blocks requests whose URL path contains path until opened is closed.
func holdUntil(opened <-chan struct{}, path string) func(http.RoundTripper) http.RoundTripper {
	return func(next http.RoundTripper) http.RoundTripper {
		return framework.RoundTripperFunc(func(r *http.Request) (*http.Response, error) {
			if strings.Contains(r.URL.Path, path) {
				select {
				case <-opened:
				case <-r.Context().Done():
					return nil, r.Context().Err()
				}
			}
			return next.RoundTrip(r)
		})
	}
}

// inCluster registers the operator as a pod behind the webhook Services.
func inCluster(t *testing.T, name string) framework.OperatorOption {
	t.Helper()
	create(t, &corev1.Pod{
		Namespace: installation.Namespace, Name: name, Labels: map[string]string{"app.kubernetes.io/name": "crosswatch"},
		Spec: corev1.PodSpec{
			SecurityContext: &corev1.PodSecurityContext{RunAsNonRoot: new(true), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault}},
			Containers: []corev1.Container{{
				Name: "crosswatch", Image: "crosswatch",
				SecurityContext: &corev1.SecurityContext{AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}}},
			}},
		},
	})
	return func(o *app.Options, _ *rest.Config) {
		o.WebhookURL, o.PodName, o.LeaderElect = "", name, true
		cluster.network.addPod(name, o.WebhookBindAddress)
	}
}

// waitForLeader waits until only the named pod has the leader label.
func waitForLeader(t *testing.T, name string) {
	t.Helper()
	framework.Eventually(t, fmt.Sprintf("pod %s to have the leader's label", name), func() (bool, string) {
		pods := &corev1.PodList{}
		framework.Must(t, cluster.Admin.List(t.Context(), pods, client.InNamespace(installation.Namespace), client.MatchingLabels{"crosswatch.io/leader": "true"}))
		names := make([]string, 0, len(pods.Items))
		for _, pod := range pods.Items {
			names = append(names, pod.Name)
		}
		return slices.Equal(names, []string{name}), fmt.Sprint(names)
	})
}

func TestDeletionWebhookFollowsLeader(t *testing.T) {
	first := startOperator(t, inCluster(t, "first"))
	waitForLeader(t, "first")
	second := startOperator(t, inCluster(t, "second"))
	framework.Eventually(t, "the second replica to be ready", second.ready)
	createApps(t, "ha", "art")
	warned := func() {
		framework.Eventually(t, "a warning for the ConfigMap deletion", func() (bool, string) {
			output := dryRunDelete(t, "configmap", "settings", "-n", "ha-common")
			return strings.Contains(output, "required by App ha/art"), output
		})
	}
	warned()
	if pods := cluster.network.routedPods("crosswatch-webhook-leader"); !slices.Equal(pods, []string{"first"}) {
		t.Errorf("pods %v received deletion reviews while the first replica was the leader", pods)
	}

	changes, err := cluster.Admin.Watch(t.Context(), &admissionv1.ValidatingWebhookConfigurationList{}, client.MatchingFields{"metadata.name": webhooks.DeletionName})
	framework.Must(t, err)
	defer changes.Stop()
	first.Stop()
	waitForLeader(t, "second")
	cluster.network.closeConnections()
	warned()
	if pods := cluster.network.routedPods("crosswatch-webhook-leader"); !slices.Equal(pods, []string{"second"}) {
		t.Errorf("pods %v received deletion reviews while the second replica was the leader", pods)
	}
	_, err = cluster.Plane.Kubectl(t.Context(), "annotate", "--overwrite", "validatingwebhookconfiguration", webhooks.DeletionName, "seen=all")
	framework.Must(t, err)
	for change := range changes.ResultChan() {
		c := change.Object.(*admissionv1.ValidatingWebhookConfiguration)
		if !covers(c.Webhooks, "configmaps") {
			t.Error("the new leader temporarily removed configmaps from the webhook rules")
		}
		if c.Annotations["seen"] == "all" {
			break
		}
	}
}
