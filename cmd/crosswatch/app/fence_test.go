// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestFenceClosesBeforeLeaseExpiresAndStaysClosed(t *testing.T) {
	for _, renewsAfterPause := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			o := NewOptions()
			f := newLeaseFence(o)
			<-time.After(time.Hour) // on standby
			for range 2 {
				f.renewed(time.Now())
				<-time.After(o.LeaderElectRetryPeriod + o.LeaderElectRenewDeadline)
				if err := f.check(nil); err != nil {
					t.Fatalf("within the renew deadline: %v", err)
				}
			}
			f.renewed(time.Now())
			<-time.After(o.LeaderElectLeaseDuration - time.Second)
			if renewsAfterPause {
				f.renewed(time.Now())
			}
			if f.check(nil) == nil || !errors.Is(f.Start(t.Context()), errLeaseLost) {
				t.Error("the leader continues after a pause")
			}
		})
	}
}

func TestFenceRejectsWritesAfterRelease(t *testing.T) {
	f := newLeaseFence(NewOptions())
	f.release()
	f.renewed(time.Now())
	if f.check(nil) == nil {
		t.Error("a write was allowed")
	}
}
