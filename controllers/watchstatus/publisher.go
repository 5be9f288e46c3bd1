// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watchstatus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/go-logr/logr"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

// +kubebuilder:rbac:groups=crosswatch.io,resources=dependencywatchstatuses,verbs=list;watch;create;patch;delete
// +kubebuilder:rbac:groups=crosswatch.io,resources=dependencywatchstatuses/status,verbs=patch

const (
	// Heartbeat is how often an unchanged object is rewritten. A much older lastPublishedTime means
	// that no operator is publishing.
	Heartbeat = 5 * time.Minute
	// jitter is the maximum fraction added to an interval, to spread writes over time.
	jitter = 0.1
	// roundsPerInterval limits the calls to Publish per interval, regardless of the number of
	// objects.
	roundsPerInterval = 10
)

// Engine lists the running watches and XR controllers. Each controller is named after its XRD.
type Engine interface {
	Controllers(role engine.Role) []*engine.Controller
	Watches() []watch.Info
}

// Config holds the dependencies of a Publisher. All fields are required.
type Config struct {
	// Client reads the metadata of CRDs and DependencyWatchStatuses from the cache, and writes the latter.
	Client   client.Client
	Engine   Engine
	Topology shard.TopologyFunc
	// Operator identifies this replica.
	Operator v1alpha1.OperatorInfo
	// Interval is the minimum time between two publications of an object.
	Interval time.Duration
	Metrics  *Metrics
	Clock    clock.Clock
	Log      logr.Logger
}

func (c Config) validate() error {
	switch {
	case c.Client == nil:
		return errors.New("cannot publish dependency watch statuses without a client")
	case c.Engine == nil:
		return errors.New("cannot publish dependency watch statuses without an engine")
	case c.Topology == nil:
		return errors.New("cannot publish dependency watch statuses without a topology")
	case c.Operator.Version == "" || c.Operator.Leader == "":
		return errors.New("cannot publish dependency watch statuses without a version and an identity")
	case c.Interval <= 0:
		return errors.New("cannot publish dependency watch statuses without an interval")
	case c.Metrics == nil:
		return errors.New("cannot publish dependency watch statuses without metrics")
	case c.Clock == nil:
		return errors.New("cannot publish dependency watch statuses without a clock")
	}
	return nil
}

// Publisher keeps the DependencyWatchStatuses up to date, on the leader only.
type Publisher struct {
	client   client.Client
	engine   Engine
	topology shard.TopologyFunc
	operator v1alpha1.OperatorInfo
	interval time.Duration
	metrics  *Metrics
	clock    clock.Clock
	log      logr.Logger

	collector *collector
	// due is the next publication time of each object, by name. This field and those below are used
	// only by the goroutine that runs Start.
	due map[string]time.Time
	// failing holds the names of the objects whose last write failed.
	failing map[string]bool
	// deleteAttempts holds the time of the last attempt to delete each orphaned object.
	deleteAttempts map[string]time.Time
}

// NewPublisher returns a Publisher that publishes once it is started.
func NewPublisher(c Config) (*Publisher, error) {
	if err := c.validate(); err != nil {
		return nil, err
	}
	return &Publisher{
		client: c.Client, engine: c.Engine, operator: c.Operator, interval: c.Interval, metrics: c.Metrics, clock: c.Clock, log: c.Log,
		topology:  c.Topology,
		collector: &collector{engine: c.Engine, interval: c.Interval},
		due:       map[string]time.Time{},
		failing:   map[string]bool{},
	}, nil
}

// Setup adds a Publisher to the manager.
func Setup(mgr ctrl.Manager, c Config) error {
	p, err := NewPublisher(c)
	if err != nil {
		return err
	}
	if err := mgr.Add(p); err != nil {
		return fmt.Errorf("cannot set up the publisher of dependency watch statuses: %w", err)
	}
	return nil
}

// NeedLeaderElection is true: only the leader's trackers know what XRs depend on.
func (p *Publisher) NeedLeaderElection() bool { return true }

// Start publishes each object when it is due, until ctx is canceled. A failed write is retried in
// the next interval.
func (p *Publisher) Start(ctx context.Context) error {
	p.metrics.source.Store(p.collector)
	defer p.metrics.source.Store(nil)
	for {
		err := p.Publish(ctx)
		if err == nil && len(p.failing) == 0 {
			p.collector.lastSuccess.Store(p.clock.Now().UnixNano())
		}
		if err != nil && ctx.Err() == nil {
			p.log.Error(err, "Cannot publish dependency watch statuses")
		}
		timer := p.clock.NewTimer(p.nextDelay())
		select {
		case <-timer.C():
		case <-ctx.Done():
			timer.Stop()
			return nil
		}
	}
}

// nextDelay returns the time until the next object is due.
func (p *Publisher) nextDelay() time.Duration {
	delay := p.interval
	for _, due := range p.due {
		delay = min(delay, due.Sub(p.clock.Now()))
	}
	return max(delay, p.interval/roundsPerInterval)
}

// Publish updates every DependencyWatchStatus that is due and deletes those whose XRD was deleted.
// An error on one object does not block the others. Publish must not be called concurrently.
func (p *Publisher) Publish(ctx context.Context) error {
	t, err := p.topology(ctx)
	if err != nil {
		return err
	}
	published, err := p.published(ctx)
	if err != nil {
		return err
	}
	xrds := assignedXRDs(t)
	p.schedule(aggregateNames(t), xrds, published)
	var errs []error
	if t.Self == shard.Default {
		p.collector.setShards(t)
		errs = append(errs, p.deleteStale(ctx, published, foreignNames(t)))
	}
	if len(xrds) == 0 {
		p.collector.setStalled(nil) // A named shard without XRDs takes no more snapshots.
	}

	desired, err := p.duePublications(ctx, aggregateNames(t), xrds)
	errs = append(errs, err)
	for _, w := range desired {
		if w.name == v1alpha1.NameCluster {
			addShards(&w.status, t, published)
		}
		err := p.write(ctx, w, published[w.name])
		errs = append(errs, err)
		p.recordResult(w.name, err)
		p.due[w.name] = p.clock.Now().Add(wait.Jitter(p.interval, jitter))
	}
	return errors.Join(errs...)
}

func (p *Publisher) recordResult(name string, err error) {
	if err != nil {
		p.failing[name] = true
		return
	}
	delete(p.failing, name)
}

// assignedXRDs returns the XRDs of this shard, sorted by name. They must not be modified.
func assignedXRDs(t shard.Topology) []*v1.CompositeResourceDefinition {
	xrds := make([]*v1.CompositeResourceDefinition, 0, len(t.XRDs))
	for i := range t.XRDs {
		if shard.Assigned(&t.XRDs[i]) == t.Self {
			xrds = append(xrds, &t.XRDs[i])
		}
	}
	slices.SortFunc(xrds, func(a, b *v1.CompositeResourceDefinition) int { return cmp.Compare(a.Name, b.Name) })
	return xrds
}

// published returns the stored statuses by name. They are shared with the cache and must not be
// modified.
func (p *Publisher) published(ctx context.Context) (map[string]*v1alpha1.DependencyWatchStatus, error) {
	list := &v1alpha1.DependencyWatchStatusList{}
	if err := p.client.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list DependencyWatchStatuses: %w", err)
	}
	published := make(map[string]*v1alpha1.DependencyWatchStatus, len(list.Items))
	for i := range list.Items {
		published[list.Items[i].Name] = &list.Items[i]
	}
	return published, nil
}

// schedule updates p.due to contain exactly the objects that this shard should publish.
func (p *Publisher) schedule(aggregates []string, xrds []*v1.CompositeResourceDefinition, published map[string]*v1alpha1.DependencyWatchStatus) {
	due := make(map[string]time.Time, len(xrds)+1)
	add := func(name string) {
		at, ok := p.due[name]
		if !ok {
			at = p.firstDue(published[name])
		}
		due[name] = at
	}
	for _, name := range aggregates {
		add(name)
	}
	for _, xrd := range xrds {
		// Foreground deletion removes the object before its XRD. Do not recreate it.
		if xrd.DeletionTimestamp == nil || published[xrd.Name] != nil {
			add(xrd.Name)
		}
	}
	p.due = due
	maps.DeleteFunc(p.failing, func(name string, _ bool) bool { _, ok := due[name]; return !ok })
}

// firstDue returns when this process first publishes an object: one interval after the previous
// leader's write. The stored time is truncated to seconds and may come from a clock that is ahead.
// A published object is never due immediately, because the trackers are empty until XRs have been
// reconciled.
func (p *Publisher) firstDue(published *v1alpha1.DependencyWatchStatus) time.Time {
	now := p.clock.Now()
	if published == nil || published.Status.LastPublishedTime == nil {
		return now
	}
	written := published.Status.LastPublishedTime.Add(time.Second)
	if written.After(now) {
		written = now
	}
	due := written.Add(p.interval)
	soon := now.Add(p.interval / roundsPerInterval)
	if due.Before(soon) {
		return soon
	}
	return due
}

// isDue reports whether the object should be published now. A due time more than one jittered
// interval away means that the clock moved backward, and also counts as due.
func (p *Publisher) isDue(name string) bool {
	due, ok := p.due[name]
	left := due.Sub(p.clock.Now())
	if !ok {
		return false
	}
	return left <= 0 || left > maxJittered(p.interval)
}

// maxJittered returns the upper bound of a jittered interval.
func maxJittered(interval time.Duration) time.Duration {
	return time.Duration(float64(interval) * (1 + jitter))
}

// deleteStale deletes the objects that no shard publishes, with at most one attempt per object and
// interval.
func (p *Publisher) deleteStale(ctx context.Context, published map[string]*v1alpha1.DependencyWatchStatus, foreign map[string]bool) error {
	var errs []error
	attempts := make(map[string]time.Time, len(p.deleteAttempts))
	for name, stale := range published {
		if _, ok := p.due[name]; ok || foreign[name] || stale.DeletionTimestamp != nil {
			continue
		}
		attempts[name] = p.deleteAttempts[name]
		if ago := p.clock.Since(p.deleteAttempts[name]); ago >= 0 && ago < p.interval {
			continue
		}
		attempts[name] = p.clock.Now()
		if err := p.client.Delete(ctx, stale, client.Preconditions{UID: ptr.To(stale.UID)}); client.IgnoreNotFound(err) != nil && !patch.IsStale(err) {
			errs = append(errs, fmt.Errorf("cannot delete orphaned DependencyWatchStatus %q: %w", name, err))
		}
	}
	p.deleteAttempts = attempts
	return errors.Join(errs...)
}

// publication is the desired state of one DependencyWatchStatus.
type publication struct {
	name   string
	owner  *metav1.OwnerReference // nil for an aggregate
	status v1alpha1.DependencyWatchStatusStatus
}

// duePublications returns the desired state of the objects that are due. It reads all controllers
// only if an aggregate is due.
func (p *Publisher) duePublications(ctx context.Context, aggregates []string, xrds []*v1.CompositeResourceDefinition) ([]publication, error) {
	due := slices.DeleteFunc(slices.Clone(xrds), func(xrd *v1.CompositeResourceDefinition) bool { return !p.isDue(xrd.Name) })
	aggregates = slices.DeleteFunc(aggregates, func(name string) bool { return !p.isDue(name) })
	aggregateDue := len(aggregates) > 0
	if len(due) == 0 && !aggregateDue {
		return nil, nil
	}
	seen := due
	if aggregateDue {
		seen = xrds
	}
	watchOperations := referencesOf(p.engine.Controllers(engine.RoleWatchOperation))
	v, err := takeSnapshot(seen, p.engine.Controllers(engine.RoleComposite), p.engine.Watches, p.hasCRD(ctx))
	if err != nil {
		return nil, err
	}
	if aggregateDue {
		v.watchOperations = watchOperations
		p.collector.setStalled(v.xrds)
	}

	desired := make([]publication, 0, len(due)+1)
	// The aggregates go first, because a takeover waits for them, and each write can be slow.
	for _, name := range aggregates {
		desired = append(desired, publication{name: name, status: clusterStatusOf(v, p.operator)})
	}
	for i, xrd := range seen {
		if p.isDue(xrd.Name) {
			owner := metav1.NewControllerRef(xrd, v1.GroupVersion.WithKind(v1.KindCompositeResourceDefinition))
			desired = append(desired, publication{name: xrd.Name, owner: owner, status: statusOf(v.xrds[i], v.byKind)})
		}
	}
	return desired, nil
}

func (p *Publisher) hasCRD(ctx context.Context) func(*v1.CompositeResourceDefinition) (bool, error) {
	return func(xrd *v1.CompositeResourceDefinition) (bool, error) {
		crd := &metav1.PartialObjectMetadata{}
		crd.SetGroupVersionKind(extv1.SchemeGroupVersion.WithKind("CustomResourceDefinition"))
		err := p.client.Get(ctx, client.ObjectKey{Name: xrd.Name}, crd)
		if apierrors.IsNotFound(err) {
			return false, nil
		}
		if err != nil {
			return false, fmt.Errorf("cannot get CRD %q: %w", xrd.Name, err)
		}
		return metav1.IsControlledBy(crd, xrd), nil
	}
}
