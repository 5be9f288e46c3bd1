// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package claim

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/dynamic"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/adopt"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

var (
	secretKind     = corev1.SchemeGroupVersion.WithKind("Secret")
	secretResource = corev1.SchemeGroupVersion.WithResource("secrets")
)

// A secretCopier writes the connection Secret of a bound claim, in a reconcile or a preview.
type secretCopier struct {
	*binding

	// read returns nil if the Secret does not exist.
	read   func(context.Context, dependency.Reference) (*unstructured.Unstructured, error)
	client dynamic.Interface
	claims dynamic.ResourceInterface
}

func (s *scope) copySecret(ctx context.Context) error {
	to, wrote, err := secretCopier{&s.binding, s.readSecret, s.config.Dynamic, s.claims}.copySecret(ctx)
	if err != nil || to.Name == "" {
		return err
	}
	// The time is missing if the operator stopped between the two writes.
	s.published = wrote || field[any](s.claim, "status", connectionDetails) == nil
	if wrote {
		s.writes = append(s.writes, dependency.Write{Reference: to})
		s.event(corev1.EventTypeNormal, ReasonPropagate, fmt.Sprintf("Copied the connection details to Secret %q", to.Name))
	}
	return nil
}

// copySecret copies the XR's connection Secret to the claim's namespace. It returns the zero
// reference unless both name a Secret.
func (s secretCopier) copySecret(ctx context.Context) (to dependency.Reference, wrote bool, err error) {
	from := legacy(s.composite).ConnectionSecretRef()
	to = dependency.Reference{GVK: secretKind, Namespace: s.claim.GetNamespace(), Name: legacy(s.claim).ConnectionSecretRef().Name}
	if from.Name == "" || to.Name == "" {
		return dependency.Reference{}, false, nil
	}
	source, err := s.read(ctx, dependency.Reference{GVK: secretKind, Namespace: from.Namespace, Name: from.Name})
	if err != nil {
		return to, false, err
	}
	if source == nil || !metav1.IsControlledBy(source, s.composite) {
		return to, false, fmt.Errorf("cannot copy connection Secret %q, because it does not exist or XR %q does not control it: check the XR's Synced condition",
			from, s.composite.GetName())
	}
	existing, err := s.read(ctx, to)
	if err != nil {
		return to, false, err
	}
	if wrote, err = s.writeSecret(ctx, to, existing, source); err != nil {
		return to, false, fmt.Errorf("cannot write connection Secret %q: %w", to.Name, err)
	}
	return to, wrote, nil
}

func (s *scope) readSecret(ctx context.Context, ref dependency.Reference) (*unstructured.Unstructured, error) {
	informer, err := s.depend(ctx, ref)
	if err != nil {
		return nil, fmt.Errorf("cannot copy the connection Secret: %w", err)
	}
	return s.read(ctx, informer, ref)
}

// copyOf returns the data and annotations of the claim's Secret. existing may be nil.
//
// A key that a user removes from the XR's Secret leaves the copy too. But if that Secret was deleted
// and created again, the copy may hold the last value of a key, which is therefore retained.
func copyOf(source, existing *unstructured.Unstructured) (data, annotations map[string]any) {
	data = map[string]any{}
	annotations = map[string]any{}
	maps.Copy(data, field[map[string]any](source, "data"))
	maps.Copy(annotations, field[map[string]any](existing, "metadata", "annotations"))

	sameSource := annotations[v1.AnnotationCopiedFrom] == string(source.GetUID())
	retainedBefore := strings.Split(field[string](existing, "metadata", "annotations", v1.AnnotationRetainedKeys), ",")
	var retained []string
	for key, value := range field[map[string]any](existing, "data") {
		_, published := data[key]
		fromEarlierSource := !sameSource || slices.Contains(retainedBefore, key)
		if !published && fromEarlierSource {
			data[key] = value
			retained = append(retained, key)
		}
	}
	annotations[v1.AnnotationCopiedFrom] = string(source.GetUID())
	delete(annotations, v1.AnnotationRetainedKeys)
	if len(retained) > 0 {
		slices.Sort(retained)
		annotations[v1.AnnotationRetainedKeys] = strings.Join(retained, ",")
	}
	return data, annotations
}

// writeSecret gives the claim's Secret exactly the data of copyOf. An apply would keep keys that
// others added.
func (s secretCopier) writeSecret(ctx context.Context, ref dependency.Reference, existing, source *unstructured.Unstructured) (wrote bool, err error) {
	data, annotations := copyOf(source, existing)
	secrets := s.client.Resource(secretResource).Namespace(ref.Namespace)
	owner := *metav1.NewControllerRef(s.claim, s.claim.GroupVersionKind())
	if existing == nil {
		secret := &unstructured.Unstructured{Object: map[string]any{
			"type": xr.SecretTypeConnection, "data": data, "metadata": map[string]any{"annotations": annotations},
		}}
		secret.SetGroupVersionKind(secretKind)
		secret.SetName(ref.Name)
		secret.SetOwnerReferences([]metav1.OwnerReference{owner})
		_, err := secrets.Create(ctx, secret, metav1.CreateOptions{FieldManager: v1.ClientSideManager})
		return err == nil, apply.RedactSecretError(writeError(err), source)
	}

	switch controller := metav1.GetControllerOfNoCopy(existing); {
	case controller == nil && existing.Object["type"] == xr.SecretTypeConnection:
		err := adopt.VerifyOwnerFunc(s.claim, func() (metav1.Object, error) { return s.claims.Get(ctx, s.claim.GetName(), metav1.GetOptions{}) })
		if err != nil {
			return false, writeError(err)
		}
	case controller == nil || controller.UID != owner.UID:
		return false, errors.New("it exists and does not belong to this claim: name another Secret in spec.writeConnectionSecretToRef")
	case controller.APIVersion == owner.APIVersion && maps.Equal(field[map[string]any](existing, "data"), data) &&
		maps.Equal(field[map[string]any](existing, "metadata", "annotations"), annotations):
		return false, nil
	}
	others := slices.DeleteFunc(existing.GetOwnerReferences(), func(o metav1.OwnerReference) bool { return o.UID == owner.UID })
	_, err = writeChanges(ctx, secrets, existing, changes{
		"/data": data, "/metadata/annotations": annotations, "/metadata/ownerReferences": append(others, owner),
	})
	return err == nil, apply.RedactSecretError(err, source)
}
