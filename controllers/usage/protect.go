// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package usage

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	kubeusage "github.com/crosswatch-io/crosswatch/internal/kube/usage"
)

// protect reconciles a Usage that is not being deleted.
func (s *scope) protect(ctx context.Context) error {
	// A resolved spec.of is saved even if spec.by has no match yet.
	unresolved := s.resolve(ctx)
	if err := s.recordUsed(ctx); err != nil {
		return err
	}
	if unresolved != nil {
		s.step = eventResolveSelectors
		return unresolved
	}
	if err := s.labelUsed(ctx); err != nil {
		return fmt.Errorf("cannot protect the object in spec.of: %w", err)
	}
	if err := s.addOwner(ctx); err != nil {
		return fmt.Errorf("cannot make the object in spec.by an owner: %w", err)
	}
	if err := s.validate(ctx); err != nil {
		return err
	}
	if err := s.verifyLabel(ctx); err != nil {
		return fmt.Errorf("cannot protect the object in spec.of: %w", err)
	}
	return s.setReady(ctx, commonv1.True(commonv1.TypeReady, commonv1.ReasonAvailable),
		corev1.EventTypeNormal, eventConfigured, fmt.Sprintf("%s is protected from deletion", s.usage.Used()))
}

// recordUsed saves the finalizer and the identity of the used object before that object is labeled,
// so that no crash or edit leaks the label. It first releases the previously recorded object.
func (s *scope) recordUsed(ctx context.Context) error {
	used := s.usage.Used()
	var former kubeusage.Target
	if json.Unmarshal([]byte(s.usage.Annotations[v1beta1.AnnotationUsed]), &former) == nil && former.Key() != used.Key() {
		if err := s.release(ctx, former); err != nil {
			return err
		}
	}
	if used.Name == "" && former.Name == "" {
		return nil
	}
	encoded, err := json.Marshal(used)
	if err != nil {
		return fmt.Errorf("cannot encode spec.of: %w", err)
	}
	metav1.SetMetaDataAnnotation(&s.usage.ObjectMeta, v1beta1.AnnotationUsed, string(encoded))
	metav1.SetMetaDataAnnotation(&s.usage.ObjectMeta, v1beta1.AnnotationDetails, s.usage.Details())
	if err := recordUsing(s.usage); err != nil {
		return err
	}
	controllerutil.AddFinalizer(s.usage, v1beta1.Finalizer)
	return s.save(ctx)
}

func (s *scope) labelUsed(ctx context.Context) error {
	s.step = eventGetUsed
	if s.usage.UsesItself() {
		return blockedf("a %s cannot protect itself: name another object", s.usage.Kind)
	}
	used, err := s.watchUsed(ctx, s.usage.Used(), nil)
	if err != nil {
		return err
	}
	obj, err := used.cached()
	if err != nil || kubeusage.IsLabeled(obj) {
		return err
	}
	return s.addLabel(ctx, used)
}

// addLabel labels the object, unless the API server shows that it has the label.
func (s *scope) addLabel(ctx context.Context, used *watched) error {
	s.step = eventAddLabel
	var missing bool
	_, err := kubeusage.UpdateMetadata(ctx, used.client, used.Name, func(m *metav1.ObjectMeta) {
		missing = !kubeusage.IsLabeled(m)
		if missing {
			metav1.SetMetaDataLabel(m, v1beta1.LabelInUse, "true")
			// An attempt that predates this protection must not be replayed.
			delete(m.Annotations, v1beta1.AnnotationDeletionAttempt)
		}
	})
	if err != nil {
		return fmt.Errorf("cannot label %s: %w", used.Target, apierror.Stable(err))
	}
	if missing {
		s.writes = append(s.writes, dependency.Write{Reference: referenceTo(used.Target)})
	}
	return nil
}

// isReady reports whether an earlier reconcile found the current spec Ready.
func (s *scope) isReady() bool {
	ready := s.usage.Status.GetCondition(commonv1.TypeReady)
	return ready.Status == corev1.ConditionTrue && ready.ObservedGeneration == s.usage.Generation
}

// verifyLabel keeps a Usage from becoming Ready because of a cached label that the object's
// previous Usage has removed, or is about to remove.
func (s *scope) verifyLabel(ctx context.Context) error {
	if s.isReady() {
		return nil
	}
	if s.releases.isActive(s.usage.Used().Key()) {
		return errReleasing
	}
	used, err := s.watchUsed(ctx, s.usage.Used(), nil)
	if err != nil {
		return err
	}
	return s.addLabel(ctx, used)
}

// validate returns an error if the protection is not enforced, or can never end by itself.
func (s *scope) validate(ctx context.Context) error {
	s.step = eventValidate
	used := s.usage.Used()
	if !s.WebhookEnabled {
		return blockedf("%s is not protected because admission webhooks are disabled: install config/webhook and set --webhook-bind-address", used)
	}
	if used.Key() == s.usage.Using().Key() {
		return blockedf("%s uses itself, so it cannot be deleted: change spec.by or spec.of", used)
	}
	blocking, err := s.Index.Blocking(ctx, s.usage.Self().Key(), s.usage.Using().Key())
	for _, other := range blocking {
		if other.Using().Key() == used.Key() || other.Self().Key() == used.Key() {
			name := other.Self().String()
			if other.Namespace != "" && other.Namespace != s.usage.Namespace {
				name = "a Usage in another namespace"
			}
			return blockedf("%s cannot be deleted because this %s is in a cycle with %s: change or remove one of them", used, s.usage.Kind, name)
		}
	}
	return err
}
