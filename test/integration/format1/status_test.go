// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package format1

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// The status fields that outlast a restart, by kind. They are compared as JSON, so that a reader that
// loses a field cannot hide the loss. A build that migrates a field must assert its new value instead.
var (
	compositeFields = []string{
		"crosswatch.deletions", "crosswatch.healthLostAt", "crosswatch.protectedData", "crosswatch.revision",
		"deletionHolds", "crossplane.deletionPolicy",
	}
	keptFields = map[string][]string{
		"App":           compositeFields,
		"ClusterApp":    compositeFields,
		"XTeam":         compositeFields,
		"Team":          compositeFields,
		"Configuration": {"currentRevision"},
		"Provider":      {"currentRevision"},

		"ConfigurationRevision": {"objectRefs"},
		"ProviderRevision":      {"objectRefs"},
		"RolloutPolicy": {
			"id", "origin", "phase", "stableRevision", "stableContent", "targetRevision", "revisions",
			"stepsHash", "step", "updated", "failed", "failures", "history",
		},
	}
)

// expectStatuses also finds a deletion that is still in its grace period, because the XR lists it first.
func (u upgrade) expectStatuses() {
	for _, stored := range u.stored {
		for _, field := range keptFields[stored.GetKind()] {
			path := strings.Split("status."+field, ".")
			want, _, err := unstructured.NestedFieldNoCopy(stored.Object, path...)
			u.Must(err)
			u.expectEqual(stored, "status."+field, want, u.Field(stored, path...))
		}
	}
}

// expectPlaces checks the migration of status.crosswatch.namespaces. Each XR must record the kind and
// the namespace of all its namespaced resources, including the held ones.
func (u upgrade) expectPlaces() {
	for _, x := range u.stored.OfKind(compositeKinds...) {
		places := sets.New[xr.Place]()
		for _, o := range u.stored {
			name := o.GetAnnotations()[v1.AnnotationCompositionResourceName]
			if name != "" && o.GetNamespace() != "" && metav1.IsControlledBy(o, x) {
				places.Insert(xr.PlaceOf(name, o.GroupVersionKind().GroupKind(), o.GetNamespace()))
			}
		}
		want := xr.Of(x).Records()
		want.SetPlaces(places)
		u.expectEqual(x, "status.crosswatch.namespaces", want.Namespaces, xr.Of(u.Get(x)).Records().Namespaces)
	}
}
