// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"flag"
	"fmt"

	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/crosswatch-io/crosswatch/internal/shard"
)

// +kubebuilder:rbac:groups=coordination.k8s.io,namespace=crosswatch-system,resources=leases,verbs=get;list;watch

func (o *Options) addShardFlags(fs *flag.FlagSet) {
	fs.StringVar((*string)(&o.Shard), "shard", string(o.Shard),
		"Reconcile the XRDs whose crosswatch.io/shard label has this value. The default shard also runs unlabeled XRDs, webhooks and all other controllers.")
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

// shardLeases selects the Leases of all shards except the default, so an unsharded installation
// receives no events.
func shardLeases(namespace string) cache.ByObject {
	hasShard, _ := labels.Parse(shard.Label) // The constant is a valid selector.
	return cache.ByObject{Namespaces: map[string]cache.Config{namespace: {LabelSelector: hasShard}}}
}
