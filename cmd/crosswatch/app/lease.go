// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/shard"
)

// crossplaneLease is the name of Crossplane's leader election Lease.
const crossplaneLease = "crossplane-leader-election-core"

// The API server authorizes a list with a metadata.name field selector against resourceNames.
// +kubebuilder:rbac:groups=coordination.k8s.io,resources=leases,resourceNames=crossplane-leader-election-core,verbs=list

// checkCrossplaneConflict returns an error if Crossplane is running and would reconcile the same
// XRs or Functions. A separate API group separates XRs but not Functions.
//
// It checks only the configured namespace, because tenants can create Leases in their own.
func checkCrossplaneConflict(ctx context.Context, reader client.Reader, o Options) error {
	if o.APIGroup != v1.DefaultGroup && o.FunctionRuntime == FunctionRuntimeExternal {
		return nil
	}
	return checkLeaseExpired(ctx, reader, o, crossplaneLease)
}

// checkLeaseExpired returns an error if Crossplane holds the named Lease.
func checkLeaseExpired(ctx context.Context, reader client.Reader, o Options, name string) error {
	leases := &coordinationv1.LeaseList{}
	if err := reader.List(ctx, leases, client.InNamespace(o.CrossplaneNamespace), client.MatchingFields{"metadata.name": name}); err != nil {
		return fmt.Errorf("cannot check Crossplane's lease %q: %w", name, err)
	}
	for i := range leases.Items {
		lease := &leases.Items[i]
		if shard.IsLive(lease, o.Clock.Now()) {
			return fmt.Errorf("cannot start while Crossplane is running: it holds lease %q in namespace %q; "+
				"stop it, for example by scaling its Deployment to 0, and wait until the lease has expired; "+
				"or install Crosswatch with config/overlays/beside-crossplane",
				lease.Name, lease.Namespace)
		}
	}
	return nil
}
