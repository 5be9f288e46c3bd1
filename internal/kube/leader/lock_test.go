// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package leader

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

func lockConfig(monitor CacheMonitor, fence *Fence) LockConfig {
	return LockConfig{
		Namespace: "crossplane-system", Name: shard.Default.LeaseName(), Identity: "leader", Shard: shard.Default,
		Timing: DefaultTiming(), Monitor: monitor, Fence: fence,
	}
}

func TestIdentityIsHostnameWithUniqueSuffix(t *testing.T) {
	host, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for range 2 {
		identity, err := NewIdentity()
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(identity, host+"_") || seen[identity] {
			t.Errorf("identity %q: want the host %q and a unique suffix; already seen: %v", identity, host, seen)
		}
		seen[identity] = true
	}
}

// The Lease request timeout must not apply to watches.
func TestNewLockDoesNotMutateConfig(t *testing.T) {
	cfg := &rest.Config{Host: "https://127.0.0.1:1", UserAgent: "crosswatch"}
	agent, timeout := cfg.UserAgent, cfg.Timeout
	lock, err := NewLock(cfg, lockConfig(nil, nil))
	if err != nil {
		t.Fatal(err)
	}
	if cfg.UserAgent != agent || cfg.Timeout != timeout {
		t.Errorf("the lock changed the clients' configuration to user agent %q and timeout %s", cfg.UserAgent, cfg.Timeout)
	}
	got := []string{lock.Identity(), lock.Describe()}
	if diff := cmp.Diff([]string{"leader", "crossplane-system/crosswatch-leader-election"}, got); diff != "" {
		t.Errorf("identity and lease (-want +got):\n%s", diff)
	}
}

// fakeLock is a resource lock that simulates an API server outage.
type fakeLock struct {
	resourcelock.Interface

	record resourcelock.LeaderElectionRecord
	writes []time.Time
	// From outageStart on, requests fail after blocking for hangs.
	outageStart time.Time
	hangs       time.Duration
	lastTry     time.Time
}

var errUnreachable = errors.New("unreachable")

func (*fakeLock) Identity() string     { return "a" }
func (*fakeLock) Describe() string     { return "the lease" }
func (*fakeLock) RecordEvent(_ string) {}

func (l *fakeLock) ping(ctx context.Context) error {
	l.lastTry = time.Now()
	if l.outageStart.IsZero() || l.lastTry.Before(l.outageStart) {
		return nil
	}
	select {
	case <-time.After(l.hangs):
		return errUnreachable
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (l *fakeLock) Get(ctx context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	if err := l.ping(ctx); err != nil {
		return nil, nil, err
	}
	raw, err := json.Marshal(l.record)
	return &l.record, raw, err
}

func (l *fakeLock) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	if err := l.ping(ctx); err != nil {
		return err
	}
	l.record, l.writes = record, append(l.writes, time.Now())
	return nil
}

func TestLeaderStopsBeforeLeaseExpires(t *testing.T) {
	o := DefaultTiming()
	for _, hangs := range []time.Duration{0, o.leaseTimeout()} {
		synctest.Test(t, func(t *testing.T) {
			stored := &fakeLock{outageStart: time.Now().Add(time.Minute), hangs: hangs}
			var stopped time.Time
			elector, err := leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
				Lock: stored, ReleaseOnCancel: true,
				LeaseDuration: o.LeaseDuration, RenewDeadline: o.RenewDeadline, RetryPeriod: o.RetryPeriod,
				Callbacks: leaderelection.LeaderCallbacks{OnStartedLeading: func(context.Context) {}, OnStoppedLeading: func() { stopped = time.Now() }},
			})
			if err != nil {
				t.Fatal(err)
			}
			elector.Run(t.Context())
			last := stored.writes[len(stored.writes)-1]
			if held := stopped.Sub(last); held >= o.LeaseDuration {
				t.Errorf("requests hang for %s: leader stopped %s after its last renewal, past Lease expiry", hangs, held)
			}
			if tried := stored.lastTry.Sub(last); tried < o.RenewDeadline/2 {
				t.Errorf("requests hang for %s: leader retried for only %s", hangs, tried)
			}
		})
	}
}
