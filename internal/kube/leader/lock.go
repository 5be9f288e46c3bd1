// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package leader

import (
	"context"
	"fmt"
	"os"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/utils/ptr"

	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/internal/kube/transport"
)

const (
	// minLeaseTimeout is the lower bound of the Lease request timeout.
	minLeaseTimeout = time.Second
	// catchUpTimeout limits how long a candidate waits for outdated caches before it rebuilds them.
	catchUpTimeout = 5 * time.Second
)

// NewIdentity returns a leader election identity: the hostname and a suffix unique to this process.
func NewIdentity() (string, error) {
	host, err := os.Hostname()
	if err != nil {
		return "", fmt.Errorf("cannot get the hostname for leader election: %w", err)
	}
	return host + "_" + string(uuid.NewUUID()), nil
}

// Timing holds the durations of leader election, as defined by client-go.
type Timing struct {
	LeaseDuration, RenewDeadline, RetryPeriod time.Duration
}

// DefaultTiming returns the defaults of the --leader-elect flags. The renew deadline outlasts a
// connection that is dropped silently: client-go replaces it after 45 seconds, when it has been idle
// for 30 and an HTTP/2 ping has gone unanswered for 15.
func DefaultTiming() Timing {
	return Timing{LeaseDuration: 60 * time.Second, RenewDeadline: 50 * time.Second, RetryPeriod: time.Second}
}

// A CacheMonitor decides whether the caches of this process can be trusted.
type CacheMonitor interface {
	// CheckVersion invalidates the caches if the subject's resource version has decreased.
	CheckVersion(subject, observed, current string)
	// Relist waits until all caches have caught up, and invalidates them after the timeout.
	Relist(ctx context.Context, timeout time.Duration) error
	// Err returns an error once the caches are invalid.
	Err() error
}

// LockConfig configures a leader election lock. All fields except QueryAddress are required.
type LockConfig struct {
	// Namespace and Name identify the Lease.
	Namespace, Name string
	// Identity is the result of NewIdentity.
	Identity string
	// Shard labels the Lease, unless it is the default shard.
	Shard shard.Name
	// QueryAddress is the host:port to which other replicas forward queries while this one leads.
	QueryAddress string
	Timing       Timing
	Monitor      CacheMonitor
	Fence        *Fence
}

// NewLock returns the leader election lock. Unlike the manager's default lock, it has a known
// identity, which DependencyWatchStatus reports, and it records no events.
func NewLock(cfg *rest.Config, c LockConfig) (resourcelock.Interface, error) {
	cfg = rest.CopyConfig(cfg)
	cfg.UserAgent += transport.LeaderElectionAgent
	// A hung request must leave time for a retry before the Lease is lost.
	cfg.Timeout = c.Timing.leaseTimeout()
	client, err := coordinationclient.NewForConfig(cfg)
	if err != nil {
		return nil, fmt.Errorf("cannot create the client for lease %q: %w", c.Name, err)
	}
	var labels map[string]string
	if c.Shard != shard.Default {
		labels = map[string]string{shard.Label: string(c.Shard)}
	}
	return &resourcelock.LeaseLock{
		Labels:    labels,
		LeaseMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: c.Name},
		Client: &monitoredLeases{
			LeaseInterface: client.Leases(c.Namespace),
			identity:       c.Identity, monitor: c.Monitor, fence: c.Fence, queryAddress: c.QueryAddress,
		},
		LockConfig: resourcelock.ResourceLockConfig{Identity: c.Identity},
	}, nil
}

// leaseTimeout limits one Lease request. After a missed renew deadline, client-go 0.37 tries to
// release the Lease, with up to two requests, before it stops the controllers. Both requests must
// end before the Lease expires, or two replicas could reconcile at once.
func (t Timing) leaseTimeout() time.Duration {
	untilExpiry := t.LeaseDuration - t.RenewDeadline - t.RetryPeriod
	return max(min(t.RenewDeadline, untilExpiry)/2, minLeaseTimeout)
}

// monitoredLeases is the leader elector's client, which it calls from one goroutine. It keeps a
// standby with stale caches from acquiring the Lease. It also detects etcd restores: the Lease is
// renewed so often that every backup has an older version.
type monitoredLeases struct {
	coordinationclient.LeaseInterface

	// queryAddress is published with each write, so that it changes together with the holder.
	queryAddress string

	identity string
	monitor  CacheMonitor
	fence    *Fence
	version  string // last observed resource version
	attempts int    // calls to Get; each attempt to acquire the Lease makes one
	acquired bool
}

// Leases implements coordinationclient.LeasesGetter.
func (l *monitoredLeases) Leases(string) coordinationclient.LeaseInterface { return l }

// Get implements coordinationclient.LeaseInterface.
func (l *monitoredLeases) Get(ctx context.Context, name string, o metav1.GetOptions) (*coordinationv1.Lease, error) {
	l.attempts++
	lease, err := l.LeaseInterface.Get(ctx, name, o)
	if err != nil {
		return nil, err
	}
	l.monitor.CheckVersion("Lease "+name, l.version, lease.ResourceVersion)
	l.version = lease.ResourceVersion

	// client-go would keep a replaced leader running until its renew deadline, and could release the
	// successor's Lease. After an etcd restore, the monitor restarts the manager instead.
	holder := ptr.Deref(lease.Spec.HolderIdentity, "")
	if l.acquired && holder != "" && holder != l.identity && l.monitor.Err() == nil {
		l.fence.expire()
		return nil, errLeaseLost
	}
	return lease, nil
}

// Create implements coordinationclient.LeaseInterface.
func (l *monitoredLeases) Create(ctx context.Context, lease *coordinationv1.Lease, o metav1.CreateOptions) (*coordinationv1.Lease, error) {
	return l.write(ctx, lease, func() (*coordinationv1.Lease, error) { return l.LeaseInterface.Create(ctx, lease, o) })
}

// Update implements coordinationclient.LeaseInterface.
func (l *monitoredLeases) Update(ctx context.Context, lease *coordinationv1.Lease, o metav1.UpdateOptions) (*coordinationv1.Lease, error) {
	return l.write(ctx, lease, func() (*coordinationv1.Lease, error) { return l.LeaseInterface.Update(ctx, lease, o) })
}

func (l *monitoredLeases) write(ctx context.Context, desired *coordinationv1.Lease, request func() (*coordinationv1.Lease, error)) (*coordinationv1.Lease, error) {
	// The first attempt directly follows the initial lists.
	if !l.acquired && l.attempts > 1 {
		if err := l.monitor.Relist(ctx, catchUpTimeout); err != nil {
			return nil, fmt.Errorf("cannot verify the caches before leading: %w", err)
		}
	}
	delete(desired.Annotations, shard.AnnotationQueryAddress)
	if l.queryAddress != "" {
		metav1.SetMetaDataAnnotation(&desired.ObjectMeta, shard.AnnotationQueryAddress, l.queryAddress)
	}
	if ptr.Deref(desired.Spec.HolderIdentity, "") == "" {
		l.fence.release()
	}
	sent := time.Now()
	lease, err := request()
	if err == nil {
		l.fence.renewed(sent)
		l.acquired = true
		l.version = lease.ResourceVersion
	}
	return lease, err
}
