// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

const errNoRevision = InstallingError("it is not installed yet")

// ExplainMissingRevision turns the wait for a digest's FunctionRevision into a failure if the status of
// the CompositionRevision or Operation reports that one cannot be created. Otherwise it returns err.
func ExplainMissingRevision(err error, status *commonv1.ConditionedStatus) error {
	if c := status.GetCondition(commonv1.TypeInstalled); c.Status == corev1.ConditionFalse && errors.Is(err, errNoRevision) {
		return errors.New(c.Message)
	}
	return err
}

// CheckCallable returns the error that Call would return because the function has no endpoint. It
// only reads from ConnectionsConfig.Reader.
func (c *Connections) CheckCallable(ctx context.Context, function string) error {
	if _, err := c.resolveTarget(ctx, function); err != nil {
		return fmt.Errorf("function %q: %w", function, err)
	}
	return nil
}

// digestTarget returns the target of an external revision. It ignores the parent Function, whose
// package or development server runs other code.
func (c *Connections) digestTarget(ctx context.Context, id string) (target, error) {
	revision, err := getExternalRevision(ctx, c.config.Reader, id)
	switch {
	case err != nil:
		return target{}, err
	case revision == nil:
		return target{}, fmt.Errorf("%w: FunctionRevision %q is created once a stored Composition or Operation names the digest",
			errNoRevision, pkgv1.ExternalRevisionName(id))
	case revision.FunctionID() != id:
		return target{}, fmt.Errorf("FunctionRevision %q has another image or belongs to a package: delete it, so that it is recreated", revision.Name)
	case revision.Status.Endpoint != "":
		return c.revisionTarget(ctx, id, revision), nil
	}
	if healthy := revision.Status.GetCondition(commonv1.TypeRevisionHealthy); healthy.Status == corev1.ConditionFalse {
		return target{}, fmt.Errorf("cannot install FunctionRevision %q: %s", revision.Name, healthy.Message)
	}
	return target{}, notStarted(revision)
}

// notStarted returns the error for a revision without an endpoint. The installation period restarts
// once the image has been read, because a registry outage can outlast it.
func notStarted(revision *pkgv1.FunctionRevision) error {
	since := revision.CreationTimestamp
	if healthy := revision.Status.GetCondition(commonv1.TypeRevisionHealthy); healthy.Status == corev1.ConditionTrue {
		since = healthy.LastTransitionTime
	}
	message := cmp.Or(noReadyPods(revision), fmt.Sprintf("its FunctionRevision %q has no endpoint yet", revision.Name))
	if time.Since(since.Time) < installationPeriod {
		return InstallingError(message)
	}
	return errors.New(message)
}

// getExternalRevision returns the revision that is named after the digest, or nil if it does not
// exist or is being deleted. The caller must check its FunctionID.
func getExternalRevision(ctx context.Context, reader client.Reader, id string) (*pkgv1.FunctionRevision, error) {
	revision := &pkgv1.FunctionRevision{}
	err := reader.Get(ctx, client.ObjectKey{Name: pkgv1.ExternalRevisionName(id)}, revision, client.UnsafeDisableDeepCopy)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("cannot get its FunctionRevision: %w", err)
	}
	if revision.Name == "" || revision.DeletionTimestamp != nil {
		return nil, nil
	}
	return revision, nil
}
