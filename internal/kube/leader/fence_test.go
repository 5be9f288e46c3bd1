// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package leader

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/crosswatch-io/crosswatch/internal/kube/transport"
)

func TestFenceClosesBeforeLeaseExpiresAndStaysClosed(t *testing.T) {
	for _, renewsAfterPause := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			o := DefaultTiming()
			f := NewFence(o)
			<-time.After(time.Hour) // on standby
			for range 2 {
				f.renewed(time.Now())
				<-time.After(o.RetryPeriod + o.RenewDeadline)
				if err := f.Check(nil); err != nil {
					t.Fatalf("within the renew deadline: %v", err)
				}
			}
			f.renewed(time.Now())
			<-time.After(o.LeaseDuration - time.Second)
			if renewsAfterPause {
				f.renewed(time.Now())
			}
			if f.Check(nil) == nil || !errors.Is(f.Start(t.Context()), errLeaseLost) {
				t.Error("the leader continues after a pause")
			}
		})
	}
}

// validCaches is a CacheMonitor that never invalidates the caches.
type validCaches struct{}

func (validCaches) CheckVersion(_, _, _ string)                 {}
func (validCaches) Relist(context.Context, time.Duration) error { return nil }
func (validCaches) Err() error                                  { return nil }

func TestFenceClosesWhenLeaderSeesAnotherHolder(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(`{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","spec":{"holderIdentity":"other"}}`))
	}))
	defer server.Close()
	fence := NewFence(DefaultTiming())
	ctx := t.Context()
	lock, err := NewLock(&rest.Config{Host: server.URL}, lockConfig(validCaches{}, fence))
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err = lock.Get(ctx); err != nil || fence.Check(nil) != nil {
		t.Fatalf("on standby, Get returned %v and the fence returned %v", err, fence.Check(nil))
	}
	if err = lock.Create(ctx, resourcelock.LeaderElectionRecord{HolderIdentity: "leader"}); err != nil {
		t.Fatal(err)
	}
	if _, _, err = lock.Get(ctx); !errors.Is(err, errLeaseLost) || fence.Check(nil) == nil {
		t.Errorf("after a takeover, Get returned %v and the fence returned %v", err, fence.Check(nil))
	}
}

func TestFenceRejectsWritesAfterRelease(t *testing.T) {
	f := NewFence(DefaultTiming())
	f.release()
	f.renewed(time.Now())
	if f.Check(nil) == nil {
		t.Error("a write was allowed")
	}
}

func TestFenceExemptsOnlyLeaderElection(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	fence, cfg := NewFence(DefaultTiming()), &rest.Config{Host: server.URL}
	cfg.Wrap(transport.GuardWrites(fence.Check))
	lock, err := NewLock(cfg, lockConfig(nil, fence))
	if err != nil {
		t.Fatal(err)
	}
	fence.release()

	if err = lock.(*resourcelock.LeaseLock).Client.Leases("crossplane-system").Delete(t.Context(), "own", metav1.DeleteOptions{}); err != nil {
		t.Errorf("a write by leader election failed: %v", err)
	}
	err = coordinationclient.NewForConfigOrDie(cfg).Leases("shop").Delete(t.Context(), "composed", metav1.DeleteOptions{})
	if !errors.Is(err, errLeaseLost) {
		t.Errorf("deleting a composed Lease returned %v, want %v", err, errLeaseLost)
	}
}
