// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"
	"fmt"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A detailReader reads the connection Secrets of an XR's resources.
type detailReader struct {
	*observer

	// tree returns the UIDs under the root XR. It reads them at most once.
	tree func() (sets.Set[types.UID], error)
	// isInOneNamespace reports whether the XR and all XRs above it are namespaced. It reads them at most once.
	isInOneNamespace func() (bool, error)
}

// observeDetails sets the ConnectionDetails or the DetailsWithheld of each resource that names a connection Secret. It must
// follow the observation of all resources, because one can control the Secret of another.
func (o *observer) observeDetails(ctx context.Context) error {
	r := detailReader{
		observer:         o,
		tree:             sync.OnceValues(func() (sets.Set[types.UID], error) { return o.readTree(ctx) }),
		isInOneNamespace: sync.OnceValues(func() (bool, error) { return o.hasNamespacedLineage(ctx) }),
	}
	for _, resource := range o.Composed {
		if err := r.readDetails(ctx, resource); err != nil {
			return fmt.Errorf("cannot read the connection details of resource %q: %w", resource.Name, err)
		}
	}
	return nil
}

func (r detailReader) readDetails(ctx context.Context, resource *model.Observation) error {
	name, hasSecret := protection.ConnectionSecret(resource.Object)
	if !hasSecret {
		return nil
	}
	requirement := pipeline.SecretRequirement(dependency.Connection, "", resource.Name, name)
	r.Required = append(r.Required, requirement)
	secrets, err := r.client.Host.Require(ctx, requirement)
	if err != nil {
		return err
	}
	secret, err := secrets.Get(ctx, name.Namespace, name.Name)
	if secret == nil {
		return err
	}
	objection, err := r.objectionTo(resource, secret)
	if err != nil {
		return err
	}
	if objection != "" {
		resource.DetailsWithheld = fmt.Sprintf("the pipeline does not get the connection details of resource %q: its Secret %q %s", resource.Name, name, objection)
		return nil
	}
	resource.ConnectionDetails, err = pipeline.DecodeSecretData(secret)
	return err
}

// objectionTo returns why the pipeline must not get the resource's Secret, and the remedy, or "" if it may. A tenant can often
// choose the name of that Secret. The text names no controller or team, because a claim repeats it.
func (r detailReader) objectionTo(resource *model.Observation, secret *unstructured.Unstructured) (string, error) {
	const rename = "Name another Secret in the resource's spec.writeConnectionSecretToRef"
	controller := controllerOf(secret)
	if r.job.Mode == model.Crossplane || metav1.IsControlledBy(secret, resource.Object) || r.isOwn(controller) {
		return "", nil
	}
	if isConfined, err := r.isInOneNamespace(); isConfined || err != nil {
		return "", err // The owner of the root XR can read every Secret there anyway.
	}
	switch {
	case controller != "":
		tree, err := r.tree()
		if tree.Has(controller) {
			return "", nil
		}
		if err != nil {
			return "", fmt.Errorf("cannot check whether an object under the root XR controls its Secret: %w", err)
		}
		return "is controlled by an object outside the root XR. " + rename, nil
	case r.isOwn(secret.GetUID()): // The XR composes the Secret, and is about to adopt it again.
		return "", nil
	case secret.Object["type"] != xr.SecretTypeConnection:
		return fmt.Sprintf("has neither a controller nor the type %s. %s, or let the pipeline require this one", xr.SecretTypeConnection, rename), nil
	case protection.IsKept(secret) && !r.Restore.Granted && (guard.Existing{State: &r.State, Object: secret}).NeedsApproval(true):
		return "was kept for another team. " + rename + ", or have an administrator approve the restore", nil
	}
	return "", nil
}

// isOwn reports whether the UID is that of the XR or of one of its resources.
func (r detailReader) isOwn(uid types.UID) bool {
	return uid == r.XR.GetUID() || slices.ContainsFunc(r.Composed, func(o *model.Observation) bool { return o.Object.GetUID() == uid })
}

func (o *observer) hasNamespacedLineage(ctx context.Context) (bool, error) {
	if o.XR.GetNamespace() == "" {
		return false, nil
	}
	s := &surveyor{client: o.client, job: o.job}
	ancestors := s.ancestors(ctx)
	o.related = append(o.related, s.related...)
	if ancestors.Err != nil {
		return false, fmt.Errorf("cannot check whether a cluster-scoped XR is above this one: %w", ancestors.Err)
	}
	return !slices.ContainsFunc(ancestors.Objects, func(a *model.Observation) bool { return a.Object.GetNamespace() == "" }), nil
}

// readTree is like surveyor.underRoot, but includes the terminating objects, which control their Secrets until they are gone.
func (o *observer) readTree(ctx context.Context) (sets.Set[types.UID], error) {
	s := &surveyor{client: o.client, job: o.job}
	uids, err := s.underRoot(ctx)
	o.related = append(o.related, s.related...)
	for _, n := range s.out.Referenced {
		if model.Owns(n.Parent.Object, n.Object) {
			uids.Insert(n.Object.GetUID())
		}
	}
	return uids, err
}
