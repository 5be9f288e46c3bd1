// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
)

func readRules(ctx context.Context, c *cluster.Client) (rules *protection.Rules, versions map[string]string, _ error) {
	var all watchv1alpha1.ProtectionPolicyList
	if err := c.Cache.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, nil, fmt.Errorf("cannot list ProtectionPolicies: %w", err)
	}
	versions = make(map[string]string, len(all.Items))
	for i := range all.Items {
		versions[all.Items[i].Name] = all.Items[i].ResourceVersion
	}
	return protection.NewRules(all.Items), versions, nil
}

func readDefinitions(ctx context.Context, c *cluster.Client) (model.Definitions, error) {
	var all v1.CompositeResourceDefinitionList
	if err := c.Cache.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list CompositeResourceDefinitions: %w", err)
	}
	return all.Items, nil
}
