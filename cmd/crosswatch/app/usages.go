// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/controllers/usage"
	"github.com/crosswatch-io/crosswatch/internal/kube/protection"
)

// setUpUsages adds the Usage controllers and sets op.usages.
func (op *operator) setUpUsages(ctx context.Context) error {
	index, err := protection.NewIndex(ctx, op.mgr.GetCache(), op.mgr.GetAPIReader())
	if err != nil {
		return err
	}
	op.usages = index
	return usage.Setup(op.mgr, usage.Config{
		Engine:         op.engine,
		Index:          index,
		Denial:         op.replayDenial,
		Dynamic:        op.clients.dynamic,
		Metadata:       op.clients.metadata,
		Events:         op.mgr.GetEventRecorder("crosswatch"),
		Options:        op.baseControllerOptions,
		SyncInterval:   op.options.SyncInterval,
		WebhookEnabled: op.options.WebhookBindAddress != "0",
	})
}

var errSharded = errors.New("the XRs of other shards may have protected data in the namespace")

// replayDenial checks the replay of a deletion by a Usage.
func (op *operator) replayDenial(ctx context.Context, obj *unstructured.Unstructured, policy metav1.DeletionPropagation) (string, error) {
	checker := op.newChecker()
	checker.ObjectsIn, checker.Providers = op.allObjectsIn, op.providerCheck()
	denial, err := checker.Denial(ctx, obj, policy)
	if errors.Is(err, errSharded) { // A retry cannot help.
		return err.Error(), nil
	}
	return denial, err
}

// allObjectsIn is like Engine.ObjectsIn, but fails unless this replica knows all XRs. The replay of a
// deletion bypasses the webhooks of the other shards.
func (op *operator) allObjectsIn(ctx context.Context, namespace string) ([]*unstructured.Unstructured, error) {
	switch t, err := op.topology(ctx); {
	case err != nil:
		return nil, err
	case t.IsSharded():
		return nil, errSharded
	case !op.convergence.IsConverged():
		return nil, errors.New("the operator has yet to reconcile all XRs after its start")
	}
	return op.engine.ObjectsIn(ctx, namespace)
}
