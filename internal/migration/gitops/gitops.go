// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package gitops tells from an object's metadata how Argo CD or Flux manages it.
package gitops

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
)

// The names of the tools.
const (
	ArgoCD = "Argo CD"
	Flux   = "Flux"
)

// Flux's helm-controller puts the name and the namespace of a HelmRelease in these labels of its objects.
const (
	LabelHelmRelease          = "helm.toolkit.fluxcd.io/name"
	LabelHelmReleaseNamespace = "helm.toolkit.fluxcd.io/namespace"
)

// See https://fluxcd.io/flux/components/kustomize/kustomizations/#prune.
const (
	kindKustomization           = "Kustomization"
	labelKustomization          = "kustomize.toolkit.fluxcd.io/name"
	labelKustomizationNamespace = "kustomize.toolkit.fluxcd.io/namespace"
	keyFluxPrune                = "kustomize.toolkit.fluxcd.io/prune"
)

// See https://argo-cd.readthedocs.io/en/stable/user-guide/resource_tracking/.
const (
	annotationTrackingID  = "argocd.argoproj.io/tracking-id"
	annotationSyncOptions = "argocd.argoproj.io/sync-options"
	labelArgoCDInstance   = "argocd.argoproj.io/instance"
	labelInstance         = "app.kubernetes.io/instance"
)

// ToolOf returns the tool that manages the object, or "".
func ToolOf(o metav1.Object) string {
	set := o.GetLabels()
	isArgoCD := func(f metav1.ManagedFieldsEntry) bool { return f.Manager == "argocd-controller" }
	switch {
	case set[LabelHelmRelease] != "", set[labelKustomization] != "":
		return Flux
	case o.GetAnnotations()[annotationTrackingID] != "", set[labelArgoCDInstance] != "", slices.ContainsFunc(o.GetManagedFields(), isArgoCD):
		return ArgoCD
	}
	return ""
}

// A Source is an Application of Argo CD or a Kustomization of Flux, as its objects identify it.
// It can be stored in another cluster.
type Source struct {
	// Kind is "Application" or "Kustomization".
	Kind string
	// Name is empty if it is unknown.
	Name string
	// An object of the Source has all labels of one of these sets. Without any, an annotation tracks the objects.
	tracking []labels.Set
}

// SourceOf returns the Source of a Deployment that Argo CD or a Kustomization of Flux manages.
func SourceOf(d *appsv1.Deployment) Source {
	if name := d.Labels[labelKustomization]; name != "" {
		tracking := labels.Set{labelKustomization: name, labelKustomizationNamespace: d.Labels[labelKustomizationNamespace]}
		return Source{Kind: kindKustomization, Name: name, tracking: []labels.Set{tracking}}
	}
	app := Source{Kind: "Application"}
	if id := d.Annotations[annotationTrackingID]; id != "" {
		app.Name, _, _ = strings.Cut(id, ":")
		return app
	}
	names := sets.New[string]()
	for _, key := range trackingKeys(d) {
		names.Insert(d.Labels[key])
		app.tracking = append(app.tracking, labels.Set{key: d.Labels[key]})
	}
	app.Name = strings.Join(sets.List(names), " or ")
	return app
}

// trackingKeys returns the labels by which Argo CD may track the Deployment. Only its own settings
// name a custom one. Unlike a chart, it does not add that label to the pod template.
func trackingKeys(d *appsv1.Deployment) (keys []string) {
	if d.Labels[labelArgoCDInstance] != "" {
		return []string{labelArgoCDInstance}
	}
	for key, value := range d.Labels {
		if value != "" && (key == labelInstance || d.Spec.Template.Labels[key] != value) {
			keys = append(keys, key)
		}
	}
	return keys
}

// CanPrune reports whether the tool deletes the object once the Source omits it.
//
// Controllers copy labels and annotations to the objects that they create. Such a copy has an owner,
// or a tracking ID that names another object.
func (s Source) CanPrune(kind schema.GroupKind, o metav1.Object) bool {
	if s.keeps(o) {
		return false
	}
	if len(s.tracking) > 0 {
		matches := func(set labels.Set) bool { return set.AsSelectorPreValidated().Matches(labels.Set(o.GetLabels())) }
		return slices.ContainsFunc(s.tracking, matches) && len(o.GetOwnerReferences()) == 0
	}
	// The ID of a cluster-scoped object has the Application's destination namespace.
	id := o.GetAnnotations()[annotationTrackingID]
	return strings.HasPrefix(id, s.Name+":"+kind.Group+"/"+kind.Kind+":") && strings.HasSuffix(id, o.GetNamespace()+"/"+o.GetName())
}

// keeps reports whether the object opts out of the tool's pruning.
func (s Source) keeps(o metav1.Object) bool {
	if s.Kind == kindKustomization {
		return o.GetAnnotations()[keyFluxPrune] == "disabled" || o.GetLabels()[keyFluxPrune] == "disabled"
	}
	for option := range strings.SplitSeq(o.GetAnnotations()[annotationSyncOptions], ",") {
		if strings.TrimSpace(option) == "Prune=false" {
			return true
		}
	}
	return false
}
