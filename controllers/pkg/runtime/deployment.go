// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/adopt"
)

const (
	// annotationPodTemplate is podTemplateManaged on a Deployment whose spec the operator applies. On
	// an adopted Deployment, it is the result of adoptionMarker at the time of adoption.
	annotationPodTemplate = "crosswatch.io/pod-template"
	podTemplateManaged    = "managed"
)

// applyDeployment applies want and returns the stored Deployment. A Deployment that Crossplane
// created keeps its spec until its inputs change, so a takeover restarts no pod.
func (o *objectManager) applyDeployment(ctx context.Context, parent owner, want *appsv1.Deployment, s settings, certs mountedCertificates) (*appsv1.Deployment, error) {
	have := &appsv1.Deployment{}
	if err := o.get(ctx, want.Name, have); err != nil {
		return nil, err
	}
	if !exists(have) {
		return have, o.apply(ctx, parent, want, have)
	}
	if err := parent.checkControl(have); err != nil {
		return nil, err
	}
	// A selector is immutable. The deletion event triggers the reconcile that creates the successor.
	if !maps.Equal(have.Spec.Selector.MatchLabels, want.Spec.Selector.MatchLabels) {
		return &appsv1.Deployment{}, o.remove(ctx, have)
	}
	want.Spec.Selector = have.Spec.Selector
	if have.Annotations[annotationPodTemplate] != podTemplateManaged {
		marker, err := adoptionMarker(parent.revision, s, certs)
		if err != nil {
			return nil, err
		}
		if canPreserve(have, want, marker, certs) {
			return have, o.preserveSpec(ctx, parent, have, marker)
		}
		if err := o.replaceSpec(ctx, parent, have, want); err != nil {
			return nil, err
		}
	}
	return have, o.apply(ctx, parent, want, have)
}

// adoptionMarker hashes the inputs of a Deployment. It omits the digest that verification adds to
// the image, which is not a change made by the user.
func adoptionMarker(revision pkgv1.Revision, s settings, certs mountedCertificates) (string, error) {
	spec := revision.CommonSpec()
	image, _, _ := strings.Cut(imageOf(revision), "@")
	inputs, err := json.Marshal([]any{spec.Image, image, spec.PackagePullPolicy, s.pullSecrets, s.config.Spec, certs.hash})
	if err != nil {
		return "", fmt.Errorf("cannot encode DeploymentRuntimeConfig %q: %w", s.config.Name, err)
	}
	return "adopted-" + shortHash(inputs), nil
}

// canPreserve reports whether an adopted Deployment can keep its spec.
func canPreserve(have, want *appsv1.Deployment, marker string, certs mountedCertificates) bool {
	if ptr.Deref(have.Spec.Replicas, 1) == 0 && ptr.Deref(want.Spec.Replicas, 1) > 0 {
		return false
	}
	if recorded, ok := have.Annotations[annotationPodTemplate]; ok {
		return recorded == marker
	}
	// The pods must restart if their certificates were replaced during the takeover.
	return !certs.issued
}

func (o *objectManager) preserveSpec(ctx context.Context, parent owner, have *appsv1.Deployment, marker string) error {
	if err := parent.verifyAdoption(ctx, o.live, have); err != nil {
		return err
	}
	before := have.DeepCopy()
	have.Labels = mergeMaps(have.Labels, labelsOf(parent.revision))
	metav1.SetMetaDataAnnotation(&have.ObjectMeta, annotationPodTemplate, marker)
	adopt.SetController(have, parent.reference())
	return o.patch(ctx, before, have)
}

// replaceSpec prepares an adopted Deployment for its first apply, which would not remove the fields
// of other managers. Both writes are repeated until that apply has updated annotationPodTemplate.
func (o *objectManager) replaceSpec(ctx context.Context, parent owner, have, want *appsv1.Deployment) error {
	before := have.DeepCopy()
	want.Spec.DeepCopyInto(&have.Spec)
	metav1.SetMetaDataAnnotation(&have.ObjectMeta, annotationPodTemplate, "replacing")
	if err := o.patch(ctx, before, have); err != nil {
		return err
	}
	return o.adopt(ctx, parent, have)
}

// deploymentsOf returns the Deployments that the revision controls, including orphans.
func (o *objectManager) deploymentsOf(ctx context.Context, revision pkgv1.Revision) ([]*appsv1.Deployment, error) {
	list := &appsv1.DeploymentList{}
	if err := o.client.List(ctx, list, client.InNamespace(o.namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list Deployments in namespace %q: %w", o.namespace, err)
	}
	var found []*appsv1.Deployment
	for i := range list.Items {
		if d := &list.Items[i]; metav1.IsControlledBy(d, revision) || isOrphanOf(d, revision) {
			found = append(found, d.DeepCopy())
		}
	}
	return found, nil
}

// isOrphanOf reports whether the operator created the object for the revision, and a restore removed
// its controller reference.
func isOrphanOf(object client.Object, revision pkgv1.Revision) bool {
	labels := object.GetLabels()
	return metav1.GetControllerOfNoCopy(object) == nil && labels[LabelManagedBy] == ManagedBy && labels[LabelRevision] == revision.GetName()
}
