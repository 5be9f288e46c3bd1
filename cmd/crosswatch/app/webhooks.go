// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	pkgruntime "github.com/crosswatch-io/crosswatch/controllers/pkg/runtime"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/protection/consent"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// setUpWebhooks adds the admission webhooks, if enabled.
func (op *operator) setUpWebhooks(ctx context.Context) error {
	o := op.options
	mgr := op.mgr
	if o.WebhookBindAddress == "0" {
		return nil
	}
	names := []string{webhooks.DeletionName, webhooks.ValidationName}
	var usages webhooks.UsageIndex
	if o.isDefaultShard() {
		names = append(names, webhooks.UsageName)
		usages = op.usages
	}
	configurations, err := op.addCaches(ctx, &admissionv1.ValidatingWebhookConfiguration{}, names...)
	if err != nil {
		return err
	}
	op.validation = configurations[webhooks.ValidationName]
	var checker webhooks.FunctionChecker
	if !o.DisablePackageManager {
		checker = pkgruntime.NewChecker(mgr.GetClient(), o.Namespace, o.AllowDevelopmentFunctions)
	}
	return webhooks.Setup(mgr, webhooks.Config{
		Address:   o.WebhookBindAddress,
		Listen:    o.ListenWebhooks,
		URL:       o.WebhookURL,
		Namespace: o.Namespace,
		Secret:    o.WebhookCertificateSecret,
		Lifetimes: o.WebhookLifetimes,
		Metrics:   o.Metrics.pki,
		Clock:     o.Clock,
		Client:    mgr.GetClient(),
		Live:      mgr.GetAPIReader(),
		Caches:    configurations,
		Discovery: op.clients.discovery,
		Engine:    op.engine,
		Shard:     o.Shard,
		Topology:  op.topology,
		IsSynced:  op.readiness.IsSynced,
		Converged: op.convergence.IsConverged,
		Functions: checker,
		Providers: op.providerCheck(),
		Usages:    usages,
		Metadata:  op.clients.metadata,
		Dynamic:   op.clients.dynamic,
		Events:    mgr.GetEventRecorder("crosswatch"),
		Lister:    op.clients.store.Streamer,
		XRs:       op.cachedXRs,
		Consent:   op.newChecker(),

		ClientAuth: o.WebhookClientAuth,
		Operations: o.runsOperations(),
	})
}

func (op *operator) isGuardPending(ctx context.Context) (bool, error) {
	if op.validation == nil {
		return false, nil
	}
	return webhooks.IsGuardPending(ctx, op.validation)
}

func (op *operator) cachedXRs(xrd string) []*unstructured.Unstructured {
	if c, ok := op.engine.Controller(engine.CompositeID(xrd)); ok {
		return store.Summaries(c.XRs())
	}
	return nil
}

func (op *operator) newChecker() *consent.Checker {
	return &consent.Checker{
		Cache: op.mgr.GetClient(), Policies: op.mgr.GetAPIReader(),
		Live: op.clients.dynamic, Lister: op.clients.store.Streamer, Discovery: op.clients.discovery,
	}
}
