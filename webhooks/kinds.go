// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/protection/consent"
)

const (
	discoveryTimeout = 10 * time.Second
	// maxDiscoveryAge limits the delay for a new aggregated API, which the operator does not watch.
	maxDiscoveryAge = 10 * time.Minute
)

// servedKinds caches API discovery for the configurator. It is not safe for concurrent use.
type servedKinds struct {
	discover func(context.Context) (consent.Served, error)

	// served is empty if the last discovery failed.
	served consent.Served
	// crds existed before the last discovery, and undiscovered are those that it lacked.
	crds, undiscovered sets.Set[schema.GroupResource]
	backoff            time.Duration
	expires            time.Time
}

// refresh repeats the discovery if it has expired or the CRDs have changed. An incomplete one expires
// early, because discovery lags behind a new CRD.
func (s *servedKinds) refresh(ctx context.Context, crds sets.Set[schema.GroupResource]) {
	if !crds.Equal(s.crds) {
		s.backoff = 0
	} else if time.Now().Before(s.expires) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, discoveryTimeout)
	defer cancel()
	served, err := s.discover(ctx)
	if err != nil {
		ctrl.LoggerFrom(ctx).Info("API discovery failed; the deletion check keeps its kinds", "error", err.Error())
	}
	s.served = served
	s.crds = crds
	s.undiscovered = crds.Clone()
	for _, kind := range served.Kinds {
		s.undiscovered.Delete(kind.Resource.GroupResource())
	}
	if err == nil && served.Failed.Len() == 0 && s.undiscovered.Len() == 0 {
		s.backoff = 0
		s.expires = time.Now().Add(maxDiscoveryAge)
		return
	}
	s.backoff = min(max(2*s.backoff, debounce), time.Minute)
	s.expires = time.Now().Add(s.backoff)
}

// protected returns the resources of the protected kinds. One that the webhook already matches stays
// until discovery shows that it is unprotected or gone.
func (s *servedKinds) protected(rules *protection.Rules, matched []schema.GroupResource) sets.Set[schema.GroupResource] {
	resources := sets.New[schema.GroupResource]()
	for _, resource := range matched {
		if len(s.served.Kinds) == 0 || s.served.Failed.Has(resource.Group) || s.undiscovered.Has(resource) {
			resources.Insert(resource)
		}
	}
	for _, kind := range s.served.Kinds {
		if rules.ProtectsKind(kind.GroupKind) {
			resources.Insert(kind.Resource.GroupResource())
		}
	}
	return resources
}
