// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package gitops tells from an object's metadata how Argo CD or Flux manages it.
package gitops

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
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

// See https://argo-cd.readthedocs.io/en/stable/user-guide/resource_tracking/.
const (
	annotationTrackingID  = "argocd.argoproj.io/tracking-id"
	annotationSyncOptions = "argocd.argoproj.io/sync-options"
	labelArgoCDInstance   = "argocd.argoproj.io/instance"
	labelInstance         = "app.kubernetes.io/instance"
)

// ToolOf returns the tool that manages the object, or "".
func ToolOf(o metav1.Object) string {
	labels := o.GetLabels()
	isArgoCD := func(f metav1.ManagedFieldsEntry) bool { return f.Manager == "argocd-controller" }
	switch {
	case labels[LabelHelmRelease] != "", labels["kustomize.toolkit.fluxcd.io/name"] != "":
		return Flux
	case o.GetAnnotations()[annotationTrackingID] != "", labels[labelArgoCDInstance] != "", slices.ContainsFunc(o.GetManagedFields(), isArgoCD):
		return ArgoCD
	}
	return ""
}

// An Application is one of Argo CD, as its objects identify it. It can be stored in another cluster.
type Application struct {
	// Name is empty if it is unknown.
	Name string
	// label is the key of the tracking label, or empty if an annotation tracks the objects.
	label string
}

// ApplicationOf returns the Application of an object that Argo CD manages.
func ApplicationOf(o metav1.Object) Application {
	if id := o.GetAnnotations()[annotationTrackingID]; id != "" {
		name, _, _ := strings.Cut(id, ":")
		return Application{Name: name}
	}
	if name := o.GetLabels()[labelArgoCDInstance]; name != "" {
		return Application{Name: name, label: labelArgoCDInstance}
	}
	return Application{Name: o.GetLabels()[labelInstance], label: labelInstance}
}

// CanPrune reports whether the Application deletes the object once its source omits it.
//
// Controllers copy labels and annotations to the objects that they create. Such a copy has an owner,
// or a tracking ID that names another object.
func (a Application) CanPrune(kind schema.GroupKind, o metav1.Object) bool {
	for option := range strings.SplitSeq(o.GetAnnotations()[annotationSyncOptions], ",") {
		if strings.TrimSpace(option) == "Prune=false" {
			return false
		}
	}
	if a.label != "" {
		return a.Name != "" && o.GetLabels()[a.label] == a.Name && len(o.GetOwnerReferences()) == 0
	}
	// The ID of a cluster-scoped object has the Application's destination namespace.
	id := o.GetAnnotations()[annotationTrackingID]
	return strings.HasPrefix(id, a.Name+":"+kind.Group+"/"+kind.Kind+":") && strings.HasSuffix(id, o.GetNamespace()+"/"+o.GetName())
}
