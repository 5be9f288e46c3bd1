// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

func TestCommandThatSavesATerminatingResourceKeepsItsPassword(t *testing.T) {
	t.Parallel()
	for xrKind, loginKind := range map[schema.GroupVersionKind]schema.GroupVersionKind{
		framework.AppKind: buckettest.LoginKind, framework.XTeamKind: buckettest.ClusterLoginKind,
	} {
		t.Run(xrKind.Kind, func(t *testing.T) {
			env := newAccessEnv(t, xrKind)
			x := env.startWithLogins(map[string]any{"db": env.database("db"), "owner": env.login(loginKind, "owner")}, "owner")
			owner, secret := env.managed("owner"), env.Get(env.secret("owner"))
			composite := env.Object(xrKind, metav1.GetControllerOf(owner).Name)
			composite.SetNamespace(owner.GetNamespace())
			env.Must(env.Client.Delete(t.Context(), owner))

			message := env.WaitCondition(composite, "Ready", "False", commonv1.ReasonWaiting)
			command := regexp.MustCompile("`(kubectl .*)`").FindStringSubmatch(message)
			if command == nil {
				t.Fatalf("the Ready condition has no command: %s", message)
			}
			shell := exec.CommandContext(t.Context(), "sh", "-c", `kubectl() { "$KUBECTL" "$@"; }; `+command[1])
			shell.Env = append(os.Environ(), "KUBECTL="+env.Cluster.Plane.KubectlPath(), "KUBECONFIG="+env.Cluster.Plane.Kubeconfig(), "KUBECACHEDIR="+t.TempDir())
			if out, err := shell.CombinedOutput(); err != nil {
				t.Fatalf("%s: %v\n%s", command[1], err, out)
			}

			env.Eventually("a new Login to control the Secret", func() (bool, string) {
				controller := metav1.GetControllerOf(env.Get(secret))
				return controller != nil && controller.UID != owner.GetUID(), fmt.Sprint(controller)
			})
			env.WaitReady(x)
			env.expectIntact(secret)
			env.expectAccess("owner")
		})
	}
}

func TestChangeOfKindKeepsDataAndAccess(t *testing.T) {
	t.Parallel()
	for name, reverts := range map[string]bool{"completed": false, "reverted": true} {
		t.Run(name, func(t *testing.T) {
			env := newAccessEnv(t, framework.XTeamKind)
			// As with a real grant, nothing shows that the two objects manage the same privilege.
			legacy := map[string]any{
				"db":    env.provider.Manifest(buckettest.ClusterBucketKind, "", "db", nil),
				"owner": env.login(buckettest.ClusterLoginKind, "owner"), "reader": env.login(buckettest.ClusterLoginKind, "reader"),
				"grant": env.provider.Manifest(buckettest.ClusterCacheKind, "", "old-grant", nil),
			}
			namespaced := env.resources("db", "owner", "reader")
			namespaced["grant"] = env.cache("new-grant")
			claim := env.startWithLogins(legacy, "owner", "reader")
			kept, held := env.provider.List(), []string{"db Protected Orphans", "owner Protected Orphans", "reader Protected Orphans", "grant Protected Destroys"}

			env.desire(claim, namespaced)
			id := env.waitHeld(claim, held...)
			if message := env.WaitCondition(claim, "DeletionsHeld", "True", commonv1.ReasonResourcesShared); !strings.Contains(message, "prune --orphan`") {
				t.Errorf("the condition does not advise --orphan: %s", message)
			}
			env.provider.Write("new-grant", "privilege")
			unowned := `Cache.cache.example.org "old-grant"`
			if reverts {
				env.desire(claim, legacy)
				env.Eventually("a hold of the new objects", func() (bool, string) { return env.waitHeld(claim, held...) != id, id })
				unowned = `Cache.cache.m.example.org "new-grant"`
			} else {
				kept = slices.DeleteFunc(env.provider.List(), func(o *unstructured.Unstructured) bool { return o.GetNamespace() == "" })
			}
			env.expectAccess("owner", "reader")

			plugin := withPlugin(env.Env)
			plugin.run("prune team/root", 1, "replaced by another kind", "run it with --orphan instead", "not a terminal")
			out := plugin.run("prune team/root --orphan --yes", 0, "destroys 0, orphans 4", unowned)
			if strings.Count(out, "formerly") != 1 {
				t.Errorf("the output lists an external resource that still has a managed resource:\n%s", out)
			}
			env.waitManaged(4)
			env.waitHealthy(claim)
			env.expectIntact(kept...)
			env.expectAccess("owner", "reader")
			if destroyed := env.provider.Destroyed(); len(destroyed) > 0 {
				t.Errorf("the provider destroyed %q", destroyed)
			}
		})
	}
}
