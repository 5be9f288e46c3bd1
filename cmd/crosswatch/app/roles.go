// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
)

// roleComposed aggregates the operator's permissions on XRs and on composed and required resources.
const roleComposed = "crosswatch-composed"

// The API server authorizes a list with a metadata.name field selector against resourceNames.
// +kubebuilder:rbac:groups=rbac.authorization.k8s.io,resources=clusterroles,resourceNames=crosswatch-composed,verbs=list;watch

// onPermissionsChanged calls f when ClusterRole roleComposed is created or its rules change.
func (op *operator) onPermissionsChanged(ctx context.Context, f func()) error {
	c, err := op.newSingleCache(ctx, &rbacv1.ClusterRole{}, roleComposed)
	if err != nil {
		return err
	}
	informer, err := c.GetInformer(ctx, &rbacv1.ClusterRole{}, cache.BlockUntilSynced(false))
	if err != nil {
		return err
	}
	_, err = informer.AddEventHandler(toolscache.ResourceEventHandlerDetailedFuncs{
		AddFunc: func(_ any, initial bool) {
			if !initial {
				f()
			}
		},
		UpdateFunc: func(before, after any) {
			if !equality.Semantic.DeepEqual(before.(*rbacv1.ClusterRole).Rules, after.(*rbacv1.ClusterRole).Rules) {
				f()
			}
		},
	})
	return err
}
