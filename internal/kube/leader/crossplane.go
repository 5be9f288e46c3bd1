// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package leader

import (
	"context"
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

// Names of the leader election Leases of Crossplane and of its RBAC manager.
const (
	CrossplaneLease     = "crossplane-leader-election-core"
	CrossplaneRBACLease = "crossplane-leader-election-rbac"
)

// CheckCrossplaneStopped returns an error if Crossplane holds the named Lease.
func CheckCrossplaneStopped(ctx context.Context, reader client.Reader, namespace, name string, clock clock.PassiveClock) error {
	held, err := isHeld(ctx, reader, namespace, name, clock)
	if held {
		return fmt.Errorf("cannot start while Crossplane is running: it has acquired lease %q in namespace %q; "+
			"stop it, for example by scaling its Deployment to 0, and wait until the lease has expired",
			name, namespace)
	}
	return err
}

func isHeld(ctx context.Context, reader client.Reader, namespace, name string, clock clock.PassiveClock) (bool, error) {
	leases := &coordinationv1.LeaseList{}
	if err := reader.List(ctx, leases, client.InNamespace(namespace), client.MatchingFields{"metadata.name": name}); err != nil {
		return false, fmt.Errorf("cannot check lease %q in namespace %q: %w", name, namespace, err)
	}
	return len(leases.Items) > 0 && shard.IsLive(&leases.Items[0], clock.Now()), nil
}
