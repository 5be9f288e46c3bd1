// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgruntime "github.com/crosswatch-io/crosswatch/controllers/pkg/runtime"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/shard"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// setUpWebhooks adds the admission webhooks, if enabled.
func (op *operator) setUpWebhooks(ctx context.Context) error {
	o, mgr := op.options, op.mgr
	if o.WebhookBindAddress == "0" {
		return nil
	}
	names := []string{webhooks.DeletionName}
	if o.isDefaultShard() {
		names = append(names, webhooks.ValidationName)
	}
	var usages webhooks.UsageIndex
	if op.usages != nil {
		names, usages = append(names, webhooks.UsageName), op.usages
	}
	configurations, err := op.addCaches(ctx, &admissionv1.ValidatingWebhookConfiguration{}, names...)
	if err != nil {
		return err
	}
	var checker webhooks.FunctionChecker
	if o.FunctionRuntime == FunctionRuntimeDeployment {
		checker = pkgruntime.NewChecker(mgr.GetClient(), o.Namespace, o.AllowDevelopmentFunctions)
	}
	return webhooks.Setup(mgr, webhooks.Config{
		Group:     o.APIGroup,
		Address:   o.WebhookBindAddress,
		URL:       o.WebhookURL,
		Namespace: o.Namespace,
		Secret:    o.WebhookCertificateSecret,
		Lifetimes: o.WebhookLifetimes,
		Clock:     o.Clock,
		Client:    mgr.GetClient(),
		Live:      mgr.GetAPIReader(),
		Caches:    configurations,
		Discovery: op.clients.discovery,
		Engine:    trackerReadiness{op.engine, op.topology},
		Shard:     o.Shard,
		Topology:  op.topology,
		IsSynced:  op.readiness.synced.Load,
		Functions: checker,
		Usages:    usages,
		Metadata:  op.clients.metadata,
		XRs:       op.cachedXRs,
		Kinds:     op.referencedKinds,

		ClientAuth: o.WebhookClientAuth,
		Operations: o.runsOperations(),
	})
}

func (op *operator) cachedXRs(xrd string) []*unstructured.Unstructured {
	if c, ok := op.engine.Controller(engine.CompositeID(xrd)); ok {
		return store.Summaries(c.XRs())
	}
	return nil
}

func (op *operator) referencedKinds(xrd string) []schema.GroupVersionKind {
	if c, ok := op.engine.Controller(engine.CompositeID(xrd)); ok {
		return c.Tracker().GVKs()
	}
	return nil
}

// trackerReadiness wraps the engine to account for XRDs whose controllers have not started.
type trackerReadiness struct {
	*engine.Engine

	topology shard.TopologyFunc
}

// AllReconciled implements webhooks.Engine. It returns false while an established XRD of this
// shard has no controller, as during startup and on standby replicas.
func (r trackerReadiness) AllReconciled(ctx context.Context) bool {
	t, err := r.topology(ctx)
	if err != nil {
		return false
	}
	return r.Engine.AllReconciled() && !slices.ContainsFunc(t.XRDs, func(xrd v1.CompositeResourceDefinition) bool {
		_, runs := r.Controller(engine.CompositeID(xrd.Name))
		return !runs && t.Self.Owns(&xrd) && xrd.Status.GetCondition(commonv1.TypeEstablished).Status == corev1.ConditionTrue
	})
}
