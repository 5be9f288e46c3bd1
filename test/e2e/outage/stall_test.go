// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package outage

import (
	"strconv"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

func TestLeaderSurvivesSuspendedAPIServer(t *testing.T) {
	env := newReplicaEnv(t, "Survivor")
	env.startReplica(elected) // fails the test if it exits
	env.populate()
	leader := env.leader()

	resume, err := cluster.Plane.SuspendAPIServer()
	env.Must(err)
	<-time.After(30 * time.Second)
	env.Must(resume())

	env.expectPropagation()
	if got := env.leader(); got != leader {
		t.Errorf("the leader changed from %q to %q", leader, got)
	}
}

func TestLeaderSurvivesSilentlyDroppedConnections(t *testing.T) {
	env := newReplicaEnv(t, "Silenced")
	env.startReplica(elected, proxied) // fails the test if it exits
	env.populate()
	leader := env.leader()

	cluster.proxy.Silence()

	// The change arrives only after the client has given up the silent connection.
	env.expectPropagation()
	reconnected := time.Now()
	env.Eventually("the Lease to be renewed", func() (bool, string) {
		renewed := env.lease().Spec.RenewTime
		return renewed.After(reconnected), renewed.String()
	})
	if got := env.leader(); got != leader {
		t.Errorf("the leader changed from %q to %q", leader, got)
	}
}

func TestFrozenWatchIsReportedAsIdle(t *testing.T) {
	env := newReplicaEnv(t, "Sleeper")
	env.startReplica(proxied)
	env.populate()
	idle := func() int { return env.gauge("crosswatch_watch_idle_seconds", "kind", "ConfigMap") }
	env.expectPropagation() // The API server sends no bookmark until the resource version has advanced.
	env.Eventually("the first bookmark, after about a minute", func() (bool, string) { return idle() > 0, "" })

	env.freeze(faults.Resource("", "configmaps"))
	env.Eventually("the idle time to grow", func() (bool, string) { return idle() >= 2, strconv.Itoa(idle()) })
	changed := time.Now()
	cluster.proxy.Cut(faults.Gracefully, faults.Resource("", "configmaps"))
	env.expectPropagation()
	if got := idle(); got > int(time.Since(changed).Seconds()) {
		t.Errorf("the idle time is %d s, want it reset by the event", got)
	}
}

func (env *replicaEnv) leader() string {
	env.T.Helper()
	return ptr.Deref(env.lease().Spec.HolderIdentity, "")
}

func (env *replicaEnv) lease() *coordinationv1.Lease {
	env.T.Helper()
	lease := &coordinationv1.Lease{}
	env.Must(env.Client.Get(env.T.Context(), client.ObjectKey{Namespace: installation.Namespace, Name: "crosswatch-leader-election"}, lease))
	return lease
}
