// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package outage

import (
	"fmt"
	"net/http"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestLoneReplicaRecoversFromEtcdRestore(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newReplicaEnv(t, "Loner")
	env.startReplica()
	env.populate()
	uid, backup := env.gadgetUID(), t.TempDir()
	env.Must(cluster.Plane.BackUpEtcd(backup))
	env.setEmpty(true)
	// The RBAC manager must also forget the changes after the backup.
	xrd := installation.Definition(framework.Group, "Lost", v1.ScopeNamespaced, `{"type":"object"}`)
	env.createShared(xrd.DeepCopy())
	env.waitRoles(xrd.Name)

	env.restore(backup)
	env.expectPreserved(uid)
	env.createShared(xrd)
	env.waitRoles(xrd.Name)
}

func TestStandbyPreservesRestoredObject(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newReplicaEnv(t, "Heir")
	leader := env.startReplica(elected, func(o *app.Options, _ *rest.Config) {
		// The standby must wait for the restored Lease to expire.
		o.LeaderElectLeaseDuration, o.LeaderElectRenewDeadline = 20*time.Second, 10*time.Second
	})
	env.populate()
	env.startReplica(elected, proxied)
	uid, backup := env.gadgetUID(), t.TempDir()
	env.Must(cluster.Plane.BackUpEtcd(backup))
	env.setEmpty(true)

	cluster.proxy.Down()
	t.Cleanup(func() { env.Must(cluster.proxy.Up()) })
	leader.Stop()
	env.restore(backup)
	env.Must(cluster.proxy.Up())
	env.expectPreserved(uid)
}

// No resource version decreases here, so only the lists before the election reveal the stale cache.
func TestStandbyRelistsOnElection(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newReplicaEnv(t, "Candidate")
	leader := env.startReplica(elected)
	env.populate()
	env.setEmpty(true)
	env.startReplica(elected, proxied)
	env.freeze(nil)
	env.setEmpty(false)
	uid := env.gadgetUID()

	leader.Stop()
	env.expectPreserved(uid)
}

func TestStaleXRDoesNotAdoptItsOrphanedResources(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newReplicaEnv(t, "Parent")
	env.startReplica(proxied)
	env.populate()
	env.Must(cluster.Plane.RestartControllerManager(t.Context()))
	uid, xr, xrWatch := env.gadgetUID(), env.Object(env.kind, "xr"), faults.Resource(framework.Group, "parents")
	outdated := func() float64 {
		return framework.Metric(t, "crosswatch_reconciles_total", map[string]string{"controller": "composite/" + env.name, "result": "outdated"})
	}
	env.WaitReady(xr)
	env.Settle()

	env.freeze(xrWatch)
	before := outdated()
	env.Must(env.Client.Delete(t.Context(), xr, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	env.Eventually("a reconcile to find that the XR was deleted", func() (bool, string) {
		return outdated() > before, fmt.Sprint(env.list(framework.GadgetKind))
	})
	cluster.proxy.Cut(faults.Gracefully, xrWatch)
	env.Eventually("the XR to be deleted", env.HasField(xr, nil, "metadata", "uid"))

	gadget := env.Object(framework.GadgetKind, env.gadgetField("metadata", "name"))
	if got := env.gadgetUID(); got != uid {
		t.Fatalf("the Gadget was deleted: its UID changed from %q to %q", uid, got)
	}
	if owners := env.Get(gadget).GetOwnerReferences(); len(owners) > 0 {
		t.Errorf("the Gadget has owners %v, want none", owners)
	}
}

// This is the procedure in docs/protect/safeguards.md. The function's input changes
// while the XR is paused, so any later reconcile of the XR would update the Gadget and restore its
// owner reference.
func TestPausedXRCanBeDeletedWithoutItsResources(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newReplicaEnv(t, "Guardian")
	env.startReplica(proxied)
	env.populate()
	env.Must(cluster.Plane.RestartControllerManager(t.Context()))
	uid, xr := env.gadgetUID(), env.Object(env.kind, "xr")
	gadget := env.Object(framework.GadgetKind, env.gadgetField("metadata", "name"))

	framework.Update(env.Env, xr, func(xr *unstructured.Unstructured) { xr.SetAnnotations(map[string]string{v1.AnnotationPaused: "true"}) })
	env.WaitCondition(xr, "Synced", "False", "ReconcilePaused")
	framework.Update(env.Env, env.ConfigMap("settings", nil, nil), func(cm *corev1.ConfigMap) { cm.Data["value"] = "changed" })
	env.Must(env.Client.Delete(t.Context(), xr, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	framework.Update(env.Env, xr, func(xr *unstructured.Unstructured) { xr.SetAnnotations(nil) })
	env.Eventually("the XR to be deleted", env.HasField(xr, nil, "metadata", "uid"))

	if got := env.Get(gadget); string(got.GetUID()) != uid || len(got.GetOwnerReferences()) > 0 {
		t.Errorf("the Gadget has UID %q and owners %v, want UID %q and no owners", got.GetUID(), got.GetOwnerReferences(), uid)
	}
}

// replicaEnv has one XR that composes a Gadget, and runs its own operators instead of the shared one.
type replicaEnv struct {
	*testEnv

	changes int
}

func newReplicaEnv(t *testing.T, kind string) *replicaEnv {
	t.Helper()
	cluster.operator.Stop()
	t.Cleanup(func() { framework.Must(t, cluster.runOperator(framework.CleanupContext(t))) })
	return &replicaEnv{testEnv: newEnv(t, kind, func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		if empty, _ := req.GetInput().AsMap()["empty"].(bool); empty {
			return respond.To(req), nil
		}
		return mirror(req)
	})}
}

// elected enables leader election with the default timing.
func elected(o *app.Options, _ *rest.Config) { o.LeaderElect = true }

func proxied(_ *app.Options, cfg *rest.Config) { *cfg = *cluster.proxy.Config() }

// startReplica starts an operator and waits until its caches have synced.
func (env *replicaEnv) startReplica(options ...framework.OperatorOption) *framework.Operator {
	env.T.Helper()
	probes := framework.FreeAddress(env.T)
	op := env.StartOperator(append(options, framework.NoGracePeriod, framework.ExactCounts, func(o *app.Options, _ *rest.Config) { o.HealthProbeBindAddress = probes })...)
	env.WaitHTTPStatus("http://"+probes+"/readyz", "", http.StatusOK)
	return op
}

func (env *replicaEnv) populate() {
	env.T.Helper()
	env.define()
	env.createShared(env.ConfigMap("settings", nil, map[string]string{"value": "0"}))
	xr := env.Object(env.kind, "xr")
	xr.Object["spec"] = map[string]any{"settings": "settings", "color": "red"}
	env.createFirstXR(xr)
	env.expectPropagation()
}

// gadgetField returns a field of the composed Gadget, or "" if it is deleted or terminating.
func (env *replicaEnv) gadgetField(path ...string) string {
	env.T.Helper()
	for _, gadget := range env.list(framework.GadgetKind) {
		if gadget.GetDeletionTimestamp() == nil {
			return fieldOf(gadget, path...)
		}
	}
	return ""
}

func (env *replicaEnv) gadgetUID() string { return env.gadgetField("metadata", "uid") }

// setEmpty sets whether the Composition desires nothing, and waits for the effect.
func (env *replicaEnv) setEmpty(empty bool) {
	env.T.Helper()
	framework.Update(env.Env, installation.Composition(env.kind), func(c *v1.Composition) {
		c.Spec.Pipeline[0].Input = &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"apiVersion":"example.org/v1","kind":"Input","empty":%t}`, empty)}
	})
	env.Eventually("the Composition to take effect", func() (bool, string) {
		uid := env.gadgetUID()
		return (uid == "") == empty, "Gadget UID: " + uid
	})
}

// expectPropagation changes the required ConfigMap and waits for the Gadget to follow.
func (env *replicaEnv) expectPropagation() {
	env.T.Helper()
	env.changes++
	want := strconv.Itoa(env.changes)
	framework.Update(env.Env, env.ConfigMap("settings", nil, nil), func(cm *corev1.ConfigMap) { cm.Data["value"] = want })
	env.Eventually("the Gadget to have size "+want, func() (bool, string) {
		got := env.gadgetField("spec", "size")
		return got == want, got
	})
}

// expectPreserved checks that the Gadget is reconciled and was not recreated.
func (env *replicaEnv) expectPreserved(uid string) {
	env.T.Helper()
	env.expectPropagation()
	if got := env.gadgetUID(); got != uid {
		env.T.Errorf("the Gadget was deleted: its UID changed from %q to %q", uid, got)
	}
}

func (env *replicaEnv) restore(backup string) {
	env.T.Helper()
	env.Must(cluster.Plane.RestoreEtcd(env.T.Context(), backup))
}

func (env *replicaEnv) freeze(on faults.Predicate) {
	env.T.Helper()
	env.Eventually("a watch to freeze", func() (bool, string) { return cluster.proxy.Freeze(on) > 0, "no open watch" })
}

// waitRoles waits until the RBAC manager has created a ClusterRole for the XRD's current UID.
func (env *replicaEnv) waitRoles(name string) {
	env.T.Helper()
	xrd := &v1.CompositeResourceDefinition{}
	env.Must(env.Client.Get(env.T.Context(), types.NamespacedName{Name: name}, xrd))
	env.Eventually("the ClusterRoles of "+name, func() (bool, string) {
		roles := &rbacv1.ClusterRoleList{}
		env.Must(env.Client.List(env.T.Context(), roles))
		for _, role := range roles.Items {
			if len(role.OwnerReferences) > 0 && role.OwnerReferences[0].UID == xrd.UID {
				return true, ""
			}
		}
		return false, "none"
	})
}
