// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package replicas

import (
	"fmt"
	"os"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestMain(m *testing.M) { os.Exit(framework.Main(m, framework.DefaultOptions())) }

// shortLease holds the flags of a replica whose Lease a test lets expire. Shorter values would
// also shorten the timeout of each Lease request.
var shortLease = []string{"--leader-elect-lease-duration=20s", "--leader-elect-renew-deadline=10s"}

// testEnv adds this package's helpers to framework.Env. Each test starts its own shards, so tests
// cannot run in parallel. Cleanup needs every XRD to be assigned to a running shard.
type testEnv struct{ *framework.Env }

func newEnv(t *testing.T) *testEnv {
	t.Helper()
	return &testEnv{framework.New(t)}
}

// startShard starts a process in which only events cause reconciles.
func (env *testEnv) startShard(name shard.Name, flags ...string) *framework.Process {
	env.T.Helper()
	return env.StartProcess(append([]string{"--shard=" + string(name), "--status-interval=1s", "--default-response-ttl=4h"}, flags...)...)
}

func xrdOf(kind schema.GroupVersionKind) *v1.CompositeResourceDefinition {
	return framework.XRD(kind.Kind, v1.ScopeNamespaced, framework.OpenSchema)
}

// defineKind creates a namespaced XRD on a running shard, and waits until it is established.
func (env *testEnv) defineKind(kind string, name shard.Name) schema.GroupVersionKind {
	env.T.Helper()
	xrd := xrdOf(schema.GroupVersionKind{Kind: kind})
	if name != shard.Default {
		xrd.Labels = map[string]string{shard.Label: string(name)}
	}
	env.Create(xrd)
	return env.WaitEstablished(kind)
}

func (env *testEnv) assign(kind schema.GroupVersionKind, name shard.Name) {
	env.T.Helper()
	patch := fmt.Appendf(nil, `{"metadata":{"labels":{%q:%q}}}`, shard.Label, name)
	env.Must(env.Client.Patch(env.T.Context(), xrdOf(kind), client.RawPatch(types.MergePatchType, patch)))
}

func (env *testEnv) waitOwner(kind schema.GroupVersionKind, name shard.Name) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("shard %s to own %s", name, kind.Kind), func() (bool, string) {
		xrd := xrdOf(kind)
		env.Must(env.Client.Get(env.T.Context(), client.ObjectKeyFromObject(xrd), xrd))
		return name.Owns(xrd), fmt.Sprint(xrd.Status.Conditions)
	})
}

// waitMissing waits until the default shard reports that no replica runs the named one.
func (env *testEnv) waitMissing(name shard.Name) {
	env.T.Helper()
	env.WaitConditionMessage(statusNamed(v1alpha1.NameCluster), "Converged", "the totals omit", fmt.Sprintf("%q", name))
}
