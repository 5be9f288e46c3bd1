// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package outage

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework/faults"
)

func TestOutageOf5Seconds(t *testing.T) { outage(t, 5*time.Second) }

func TestSoakOutageOf2Minutes(t *testing.T) {
	skipUnlessSoak(t)
	outage(t, 2*time.Minute)
}

// outage makes the API server unreachable for at least the duration, and until the operator reports
// it.
func outage(t *testing.T, duration time.Duration) {
	m := sharedMirrorEnv(t)
	began := time.Now()
	cluster.proxy.Down()
	t.Cleanup(func() { m.Must(cluster.proxy.Up()) })
	m.mutate()
	m.waitOutageReported()
	m.mutate()
	m.Consistently("the operator reports the outage", duration-time.Since(began), m.reportsOutage)
	m.Must(cluster.proxy.Up())
	m.waitConverged()
}

// waitOutageReported waits until the readiness probe and the metrics report the outage.
func (m *mirrorEnv) waitOutageReported() {
	m.T.Helper()
	m.Eventually("the operator to report the outage", m.reportsOutage)
	if ok, body := ready(m.T); ok || !strings.Contains(body, "[-]api-server failed") {
		m.T.Errorf("the readiness probe does not name the API server:\n%s", body)
	}
}

// reportsOutage reports whether the operator is unready and has no active watches.
func (m *mirrorEnv) reportsOutage() (bool, string) {
	m.T.Helper()
	ok, _ := ready(m.T)
	active := m.watches("Active")
	return !ok && active == 0, fmt.Sprintf("ready is %t, and %d watches are Active", ok, active)
}

func TestSoakAPIServerRestart(t *testing.T) {
	skipUnlessSoak(t)
	m := sharedMirrorEnv(t)
	m.Must(cluster.Plane.StopAPIServer())
	m.Must(cluster.Plane.StartAPIServer(t.Context()))
	m.mutate()
	m.waitConverged()
}

func TestFlappingFor5Seconds(t *testing.T) { flapping(t, 5*time.Second) }

func TestSoakFlappingFor30Seconds(t *testing.T) {
	skipUnlessSoak(t)
	flapping(t, 30*time.Second)
}

// flapping toggles the API server's reachability every few hundred milliseconds.
func flapping(t *testing.T, duration time.Duration) {
	m := sharedMirrorEnv(t)
	stop, done := make(chan struct{}), make(chan error, 1)
	go func() { done <- flap(stop) }()
	for began := time.Now(); time.Since(began) < duration; {
		m.mutate()
	}
	close(stop)
	m.Must(<-done)
	m.waitConverged()
}

func flap(stop <-chan struct{}) error {
	const down, up = 300 * time.Millisecond, 200 * time.Millisecond
	for {
		cluster.proxy.Down()
		<-time.After(down)
		if err := cluster.proxy.Up(); err != nil {
			return err
		}
		select {
		case <-stop:
			return nil
		case <-time.After(up):
		}
	}
}

// Latency alone must not fail watches or readiness.
func TestSlowAPIServer(t *testing.T) {
	m := sharedMirrorEnv(t)
	slow := cluster.proxy.Inject(faults.Fault{Delay: 2 * time.Second})
	t.Cleanup(slow.Heal)
	cluster.proxy.Cut(faults.Gracefully, nil)
	m.mutate()
	m.Consistently("the operator is ready, and watches", 4*time.Second, func() (bool, string) {
		ok, body := ready(t)
		watching := m.condition(statuses, m.name, "Watching")
		return ok && watching["status"] == "True", body + fmt.Sprint(watching)
	})
	m.waitConverged()
	if slow.Hits() == 0 {
		t.Error("no request was slow")
	}
}

func TestAPIServerThrottling(t *testing.T) {
	m := sharedMirrorEnv(t)
	storm := cluster.proxy.Inject(faults.Fault{Status: http.StatusTooManyRequests, RetryAfter: time.Second, Probability: 0.8})
	t.Cleanup(storm.Heal)
	cluster.proxy.Cut(faults.Abruptly, nil)
	for began := time.Now(); time.Since(began) < 3*time.Second; {
		m.mutate()
	}
	storm.Heal()
	m.waitConverged()
	if storm.Hits() == 0 {
		t.Error("no request was throttled")
	}
}

// If only one kind's watch fails, the operator stays ready and reports it in the Watching
// condition.
func TestFailedWatchIsReported(t *testing.T) {
	m := sharedMirrorEnv(t)
	throttled := cluster.proxy.Inject(faults.Fault{Status: http.StatusTooManyRequests, On: faults.Resource("", "configmaps")})
	t.Cleanup(throttled.Heal)
	cluster.proxy.Cut(faults.MidObject, faults.Resource("", "configmaps"))
	m.mutate()
	c := m.waitCondition(statuses, m.name, "Watching", "False")
	if message, _ := c["message"].(string); c["reason"] != "WatchesFailed" || !strings.Contains(message, `kind "ConfigMap" of v1 (Failed: `) {
		t.Errorf("Watching does not say which watch failed: %v", c)
	}
	if ok, body := ready(t); !ok {
		t.Errorf("the operator is not ready although the API server is reachable:\n%s", body)
	}
	throttled.Heal()
	m.waitConverged()
}

// Compacting etcd and restarting the API server expires all earlier resource versions.
func TestRecoveryFromExpiredResourceVersions(t *testing.T) {
	m := sharedMirrorEnv(t)
	before := &corev1.ConfigMapList{}
	m.Must(m.Client.List(t.Context(), before))
	cluster.proxy.Down()
	t.Cleanup(func() { m.Must(cluster.proxy.Up()) })
	m.mutate()
	m.Must(cluster.Plane.CompactEtcd(t.Context()))
	m.Must(cluster.Plane.StopAPIServer())
	m.Must(cluster.Plane.StartAPIServer(t.Context()))
	m.expectExpired(before.ResourceVersion)
	m.Must(cluster.proxy.Up())
	m.waitConverged()
}

// expectExpired fails unless a watch from the resource version is rejected as expired.
func (m *mirrorEnv) expectExpired(version string) {
	m.T.Helper()
	w, err := m.Client.Watch(m.T.Context(), &corev1.ConfigMapList{}, &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: version}})
	if err == nil {
		defer w.Stop()
		event := <-w.ResultChan()
		if event.Type != watch.Error {
			m.T.Fatalf("a watch from version %s succeeded with event %s", version, event.Type)
		}
		err = apierrors.FromObject(event.Object)
	}
	if !apierrors.IsResourceExpired(err) && !apierrors.IsGone(err) {
		m.T.Fatalf("a watch from version %s failed with %v, want an expiry error", version, err)
	}
}
