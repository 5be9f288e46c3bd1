// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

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
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
)

func TestCommandThatSavesATerminatingResourceKeepsItsPassword(t *testing.T) {
	t.Parallel()
	for xrKind, loginKind := range map[schema.GroupVersionKind]schema.GroupVersionKind{
		framework.AppKind: buckettest.LoginKind, framework.XTeamKind: buckettest.ClusterLoginKind,
	} {
		t.Run(xrKind.Kind, func(t *testing.T) {
			env := holdtest.NewAccess(t, xrKind)
			x := env.StartWithLogins(map[string]any{"db": env.Database("db"), "owner": env.Login(loginKind, "owner")}, "owner")
			owner, secret := env.Managed("owner"), env.Get(env.Secret("owner"))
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
			env.ExpectIntact(secret)
			env.ExpectAccess("owner")
		})
	}
}

func TestChangeOfKindKeepsDataAndAccess(t *testing.T) {
	t.Parallel()
	for name, reverts := range map[string]bool{"completed": false, "reverted": true} {
		t.Run(name, func(t *testing.T) {
			env := holdtest.NewAccess(t, framework.XTeamKind)
			// As with a real grant, nothing shows that the two objects manage the same privilege.
			legacy := map[string]any{
				"db":    env.Provider.Manifest(buckettest.ClusterBucketKind, "", "db", nil),
				"owner": env.Login(buckettest.ClusterLoginKind, "owner"), "reader": env.Login(buckettest.ClusterLoginKind, "reader"),
				"grant": env.Provider.Manifest(buckettest.ClusterCacheKind, "", "old-grant", nil),
			}
			namespaced := env.Resources("db", "owner", "reader")
			namespaced["grant"] = env.Cache("new-grant")
			claim := env.StartWithLogins(legacy, "owner", "reader")
			kept, held := env.Provider.List(), []string{"db Protected Orphans", "owner Protected Orphans", "reader Protected Orphans", "grant Protected Destroys"}

			env.Desire(claim, namespaced)
			id := env.WaitHeld(claim, held...)
			if message := env.WaitCondition(claim, "DeletionsHeld", "True", commonv1.ReasonResourcesShared); !strings.Contains(message, "prune --orphan`") {
				t.Errorf("the condition does not advise --orphan: %s", message)
			}
			env.Provider.Write("new-grant", "privilege")
			unowned := `Cache.cache.example.org "old-grant"`
			if reverts {
				env.Desire(claim, legacy)
				env.Eventually("a hold of the new objects", func() (bool, string) { return env.WaitHeld(claim, held...) != id, id })
				unowned = `Cache.cache.m.example.org "new-grant"`
			} else {
				kept = slices.DeleteFunc(env.Provider.List(), func(o *unstructured.Unstructured) bool { return o.GetNamespace() == "" })
			}
			env.ExpectAccess("owner", "reader")

			plugin := withPlugin(env.Env)
			plugin.run("prune team/root", 1, "replaced by another kind", "run it with --orphan instead", "not a terminal")
			out := plugin.run("prune team/root --orphan --yes", 0, "destroys 0, orphans 4", unowned)
			if strings.Count(out, "formerly") != 1 {
				t.Errorf("the output lists an external resource that still has a managed resource:\n%s", out)
			}
			env.WaitManaged(4)
			env.WaitHealthy(claim)
			env.ExpectIntact(kept...)
			env.ExpectAccess("owner", "reader")
			if destroyed := env.Provider.Destroyed(); len(destroyed) > 0 {
				t.Errorf("the provider destroyed %q", destroyed)
			}
		})
	}
}
