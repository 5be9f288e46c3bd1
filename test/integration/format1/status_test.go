// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package format1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework/storedtest"
)

// keptFields has the status fields that outlast a restart, by kind. They also show a deletion that is still
// in its grace period, because the XR lists it first.
var keptFields = map[string][]string{
	"App":           storedtest.CompositeFields(),
	"ClusterApp":    storedtest.CompositeFields(),
	"XTeam":         storedtest.CompositeFields(),
	"Team":          storedtest.CompositeFields(),
	"Configuration": {"currentRevision"},
	"Provider":      {"currentRevision"},

	"ConfigurationRevision": {"objectRefs"},
	"ProviderRevision":      {"objectRefs"},
	"RolloutPolicy": {
		"id", "origin", "phase", "stableRevision", "stableContent", "targetRevision", "revisions",
		"stepsHash", "step", "updated", "failed", "failures", "history",
	},
}

// expectPlaces checks the migration of status.crosswatch.namespaces. Each XR must record the kind and
// the namespace of all its namespaced resources, including the held ones.
func (u upgrade) expectPlaces() {
	for _, x := range u.Stored.OfKind(compositeKinds...) {
		places := sets.New[xr.Place]()
		for _, o := range u.Stored {
			name := o.GetAnnotations()[v1.AnnotationCompositionResourceName]
			if name != "" && o.GetNamespace() != "" && metav1.IsControlledBy(o, x) {
				places.Insert(xr.PlaceOf(name, o.GroupVersionKind().GroupKind(), o.GetNamespace()))
			}
		}
		want := xr.Of(x).Records()
		want.SetPlaces(places)
		u.ExpectEqual(x, "status.crosswatch.namespaces", want.Namespaces, xr.Of(u.Get(x)).Records().Namespaces)
	}
}
