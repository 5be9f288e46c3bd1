// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package replicas

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

func statusNamed(name string) *v1alpha1.DependencyWatchStatus {
	return &v1alpha1.DependencyWatchStatus{Name: name}
}

func webhookConfiguration(name string) *admissionv1.ValidatingWebhookConfiguration {
	return &admissionv1.ValidatingWebhookConfiguration{Name: name}
}

func (env *testEnv) startShardWithWebhooks(name shard.Name) *framework.Process {
	address := framework.FreeAddress(env.T)
	return env.startShard(name, "--sweep-interval=1s",
		"--webhook-bind-address="+address, "--webhook-url=https://localhost"+address[strings.LastIndex(address, ":"):])
}

type warningRecorder []string

func (r *warningRecorder) HandleWarningHeader(_ int, _, text string) { *r = append(*r, text) }

// waitDeletion repeats a dry run until it has exactly one warning or error for each text.
func (env *testEnv) waitDeletion(cfg *rest.Config, obj client.Object, want ...string) {
	env.T.Helper()
	env.waitAdmission(cfg, "the deletion of "+obj.GetName(), want, func(c client.Client) error {
		return c.Delete(env.T.Context(), obj, client.DryRunAll)
	})
}

// waitAdmission repeats a request until it has exactly one warning or error for each text.
func (env *testEnv) waitAdmission(cfg *rest.Config, what string, want []string, request func(client.Client) error) {
	env.T.Helper()
	var got warningRecorder
	cfg = rest.CopyConfig(cfg)
	cfg.WarningHandler, cfg.WarningHandlerWithContext = &got, nil
	c, err := client.New(cfg, client.Options{Scheme: env.Client.Scheme(), Mapper: env.Client.RESTMapper()})
	env.Must(err)
	env.Eventually(fmt.Sprintf("%s to report %q", what, want), func() (bool, string) {
		got = nil
		if err := request(c); err != nil {
			got = append(got, "error: "+err.Error())
		}
		got = slices.DeleteFunc(got, func(text string) bool { return strings.Contains(text, "deprecated") })
		all := strings.Join(got, "\n")
		return len(got) == len(want) && containsAll(all, want), all
	})
}

func containsAll(text string, parts []string) bool {
	return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(text, part) })
}

// waitUsage waits for a summary of the policy's cached objects, in total and by shard.
func (env *testEnv) waitUsage(name, want string) {
	env.T.Helper()
	env.Eventually("the usage "+want, func() (bool, string) {
		policy := &v1alpha1.WatchPolicy{}
		env.Must(env.Client.Get(env.T.Context(), client.ObjectKey{Name: name}, policy))
		var got strings.Builder
		fmt.Fprintf(&got, "total=%d", policy.Status.Objects)
		for _, s := range policy.Status.Shards {
			fmt.Fprintf(&got, " %s=%d", s.Name, s.Objects)
			if s.Missing {
				got.WriteString("(missing)")
			}
		}
		return got.String() == want, got.String()
	})
}

// sharedVersions returns the resource versions of the objects that several shards could write.
func (env *testEnv) sharedVersions(policy client.Object) string {
	statuses := &v1alpha1.DependencyWatchStatusList{}
	env.Must(env.Client.List(env.T.Context(), statuses))
	versions := map[string]string{}
	for _, obj := range []client.Object{policy, webhookConfiguration(webhooks.DeletionName), webhookConfiguration(webhooks.ValidationName)} {
		versions[obj.GetName()] = env.Get(obj).GetResourceVersion()
	}
	for _, status := range statuses.Items {
		versions[status.Name] = status.ResourceVersion
	}
	return fmt.Sprint(versions)
}

// unregisterWebhooks empties the configurations when the test ends. Call it before newEnv, so that the
// shards stop first.
func unregisterWebhooks(t *testing.T) {
	t.Helper()
	t.Cleanup(func() {
		for _, name := range []string{webhooks.DeletionName, webhooks.ValidationName, webhooks.UsageName} {
			patch := client.RawPatch(types.MergePatchType, []byte(`{"webhooks":null}`))
			framework.Must(t, framework.SharedCluster().Admin.Patch(framework.CleanupContext(t), webhookConfiguration(name), patch))
		}
	})
}

// The shards run without the query API.
func TestStatusesAndDeletionChecksCoverAllShards(t *testing.T) {
	label.Mark(t, label.Safety)
	unregisterWebhooks(t)
	env := newEnv(t)
	env.startShardWithWebhooks(shard.Default)
	env.startShardWithWebhooks("west")
	east := env.startShardWithWebhooks("east")
	policy := &v1alpha1.WatchPolicy{
		Name: "settings",
		Spec: v1alpha1.WatchPolicySpec{Kinds: []v1alpha1.KindSelector{{Kind: "ConfigMap"}}, Namespaces: []string{env.Namespace}},
	}
	env.Create(policy)
	p := env.createPlatform()
	admin, tenant := env.Cluster.Plane.AdminConfig(), env.tenantConfig("delete", "configmaps")
	settings := env.ConfigMap("settings", nil, nil)
	cluster, shop := statusNamed(v1alpha1.NameCluster), env.Namespace+"/shop"

	t.Log("The totals include every shard.")
	p.place("west", "east")
	env.Eventually("the status of shard east", env.HasCounts(statusNamed("shard-east"), 1, 3, 1, 2, 3, 0, 2))
	env.Eventually("the status of shard default", env.HasCounts(statusNamed("shard-default"), 1, 1, 0, 1, 1, 0, 1))
	env.Eventually("the status of an XRD", env.HasCounts(framework.WatchStatus(p.stack), 1, 2, 1, 1, 2, 0, 2))
	env.Eventually("the totals", env.HasCounts(cluster, 3, 6, 2, 4, 6, 0, 5))
	env.WaitCondition(cluster, "Converged", "True", "Tracked")
	env.waitUsage(policy.Name, "total=4 default=0 east=2 west=2")

	t.Log("Every shard warns, and names only the XRs that the user may list.")
	env.waitDeletion(admin, settings, "required by Stack "+shop+" (shard west)", "required by Tier "+shop+" (shard east)")
	env.waitDeletion(tenant, settings, "required by 1 XR (shard west)", "required by 1 XR (shard east)")
	env.waitDeletion(admin, env.Object(framework.GadgetKind, "shop"), "required by Probe "+shop)
	env.AllowCascade(xrdOf(p.tier))
	env.waitDeletion(admin, xrdOf(p.tier), "in use by 1 XR, which will be deleted with all composed resources (shard east)")

	t.Log("The shards do not overwrite each other.")
	versions, since := "", time.Now()
	env.Eventually("four status intervals without a write", func() (bool, string) {
		if current := env.sharedVersions(policy); current != versions {
			versions, since = current, time.Now()
		}
		return time.Since(since) > 4*time.Second, versions
	})

	t.Log("A shard that stops is named.")
	east.Stop()
	if message := env.WaitCondition(cluster, "Converged", "False", "ShardMissing"); !strings.Contains(message, `omit shard "east"`) {
		t.Errorf("the condition does not name the shard: %s", message)
	}
	env.Eventually("the totals without east", env.HasCounts(cluster, 2, 3, 1, 2, 3, 0, 3))
	env.waitUsage(policy.Name, "total=2 default=0 east=2(missing) west=2")
	env.waitDeletion(admin, settings, "required by Stack "+shop)

	t.Log("Shards without XRDs leave nothing behind, whether or not they run.")
	p.place(shard.Default, shard.Default)
	env.Eventually("the unsharded totals", env.HasCounts(cluster, 3, 6, 2, 4, 6, 0, 3))
	env.waitUsage(policy.Name, "total=2")
	env.waitDeletion(admin, settings, "required by Stack "+shop+", Tier "+shop)
	env.Eventually("the shards' statuses and webhooks to be removed", func() (bool, string) {
		left := fmt.Sprint(env.sharedVersions(policy), env.Field(webhookConfiguration(webhooks.DeletionName), "webhooks"))
		return !strings.Contains(left, "shard"), left
	})
}
