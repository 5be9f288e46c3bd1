// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/crosswatch-io/crosswatch/controllers/definition"
	"github.com/crosswatch-io/crosswatch/internal/engine/convergence"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

// handoffCatchUpTimeout limits how long a failing watch can delay the handoff of an XRD.
const handoffCatchUpTimeout = 30 * time.Second

// +kubebuilder:rbac:groups=coordination.k8s.io,namespace=crossplane-system,resources=leases,verbs=get;list;watch

func (o *Options) addShardFlags(fs *flag.FlagSet) {
	fs.StringVar((*string)(&o.Shard), "shard", string(o.Shard),
		"Reconcile the XRDs whose crosswatch.io/shard label has this value. The default shard also runs unlabeled XRDs and all other controllers.")
}

func (o *Options) isDefaultShard() bool { return o.Shard == shard.Default }

func (o *Options) validateShard() error {
	if err := o.Shard.Validate(); err != nil {
		return fmt.Errorf("--shard: %w", err)
	}
	if !o.isDefaultShard() && !o.LeaderElect {
		return errors.New("--shard: requires --leader-elect, because a shard without a Lease counts as not running")
	}
	return nil
}

func (op *operator) shardConfig() definition.ShardConfig {
	o := op.options
	return definition.ShardConfig{Name: o.Shard, Namespace: o.Namespace, LeaseDuration: o.LeaderElectLeaseDuration, CatchUp: op.catchUp}
}

// topology implements shard.TopologyFunc.
func (op *operator) topology(ctx context.Context) (shard.Topology, error) {
	o := op.options
	return shard.ReadTopology(ctx, op.mgr.GetClient(), o.Namespace, o.Shard, o.Clock.Now())
}

func (op *operator) shardEngine() convergence.Engine {
	return convergence.Engine{Engine: op.engine, Topology: op.topology}
}

// catchUp waits for the running informers, which may lag behind those of another shard.
func (op *operator) catchUp(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, handoffCatchUpTimeout)
	defer cancel()
	// The context ends first, so one slow informer does not restart all controllers.
	if err := op.monitor.Relist(ctx, 2*handoffCatchUpTimeout); err != nil {
		log.FromContext(ctx).Error(err, "Cannot verify every cache before acquiring the XRD, continuing")
	}
}

// shardLeases selects the Leases of all shards except the default, so an unsharded installation
// receives no events.
func shardLeases(namespace string) cache.ByObject {
	hasShard, _ := labels.Parse(shard.Label) // The constant is a valid selector.
	return cache.ByObject{Namespaces: map[string]cache.Config{namespace: {LabelSelector: hasShard}}}
}
