// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package claim

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/adopt"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

var (
	secretKind     = corev1.SchemeGroupVersion.WithKind("Secret")
	secretResource = corev1.SchemeGroupVersion.WithResource("secrets")
)

// copySecret copies the XR's connection Secret to the claim's namespace, if both name a Secret.
func (s *scope) copySecret(ctx context.Context) error {
	from := legacy(s.composite).ConnectionSecretRef()
	to := dependency.Reference{GVK: secretKind, Namespace: s.claim.GetNamespace(), Name: legacy(s.claim).ConnectionSecretRef().Name}
	if from.Name == "" || to.Name == "" {
		return nil
	}
	source, err := s.readSecret(ctx, dependency.Reference{GVK: secretKind, Namespace: from.Namespace, Name: from.Name})
	if err != nil {
		return err
	}
	if source == nil || !metav1.IsControlledBy(source, s.composite) {
		return fmt.Errorf("cannot copy connection Secret %q, because it does not exist or XR %q does not control it: check the XR's Synced condition",
			from, s.composite.GetName())
	}
	existing, err := s.readSecret(ctx, to)
	if err != nil {
		return err
	}
	wrote, err := s.writeSecret(ctx, to, existing, field[map[string]any](source, "data"))
	if err != nil {
		return fmt.Errorf("cannot write connection Secret %q: %w", to.Name, err)
	}
	// The time is missing if the operator stopped between the two writes.
	s.published = wrote || field[any](s.claim, "status", connectionDetails) == nil
	if wrote {
		s.writes = append(s.writes, dependency.Write{Reference: to})
		s.event(corev1.EventTypeNormal, ReasonPropagate, fmt.Sprintf("Copied the connection details to Secret %q", to.Name))
	}
	return nil
}

func (s *scope) readSecret(ctx context.Context, ref dependency.Reference) (*unstructured.Unstructured, error) {
	informer, err := s.depend(ctx, ref)
	if err != nil {
		return nil, fmt.Errorf("cannot copy the connection Secret: %w", err)
	}
	return s.read(ctx, informer, ref)
}

// writeSecret gives the claim's Secret exactly the data. An apply would keep keys that others added.
func (s *scope) writeSecret(ctx context.Context, ref dependency.Reference, existing *unstructured.Unstructured, data map[string]any) (wrote bool, err error) {
	secrets := s.config.Dynamic.Resource(secretResource).Namespace(ref.Namespace)
	owner := *metav1.NewControllerRef(s.claim, s.claim.GroupVersionKind())
	if existing == nil {
		secret := &unstructured.Unstructured{Object: map[string]any{"type": xr.SecretTypeConnection, "data": data}}
		secret.SetGroupVersionKind(secretKind)
		secret.SetName(ref.Name)
		secret.SetOwnerReferences([]metav1.OwnerReference{owner})
		_, err := secrets.Create(ctx, secret, metav1.CreateOptions{FieldManager: v1.ClaimFieldManager})
		return err == nil, writeError(err)
	}

	switch controller := metav1.GetControllerOfNoCopy(existing); {
	case controller == nil && existing.Object["type"] == xr.SecretTypeConnection:
		err := adopt.ConfirmOwnerFunc(s.claim, func() (metav1.Object, error) { return s.claims.Get(ctx, s.claim.GetName(), metav1.GetOptions{}) })
		if err != nil {
			return false, writeError(err)
		}
	case controller == nil || controller.UID != owner.UID:
		return false, errors.New("it exists and does not belong to this claim: name another Secret in spec.writeConnectionSecretToRef")
	case controller.APIVersion == owner.APIVersion && maps.Equal(field[map[string]any](existing, "data"), data):
		return false, nil
	}
	others := slices.DeleteFunc(existing.GetOwnerReferences(), func(o metav1.OwnerReference) bool { return o.UID == owner.UID })
	_, err = patch(ctx, secrets, existing, changes{"/data": data, "/metadata/ownerReferences": append(others, owner)})
	return err == nil, err
}
