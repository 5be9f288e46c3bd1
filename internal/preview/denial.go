// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// addDenials sets the denial of each requested deletion. The other proposals confirm nothing, because
// the deletion may come before them.
func (s *session) addDenials(ctx context.Context, proposals []*proposal) {
	if s.config.Consent == nil {
		return
	}
	checker := *s.config.Consent
	checker.ObjectsIn = s.objectsIn
	for _, p := range proposals {
		if !p.isDelete || !s.requested.Has(keyOf(p.manifest)) {
			continue
		}
		var err error
		if p.denied, err = checker.Denial(ctx, p.before, ""); err != nil {
			p.warnf("cannot check whether the deletion needs a confirmation: %v", err)
		}
	}
}

// objectsIn implements consent.Checker.ObjectsIn.
func (s *session) objectsIn(ctx context.Context, namespace string) ([]*unstructured.Unstructured, error) {
	var objects []*unstructured.Unstructured
	var errs []error
	for _, k := range s.kinds {
		if k.informer.Kind().Namespaced {
			objects = append(objects, k.informer.List(namespace, nil)...)
			continue
		}
		for _, ref := range k.resourceRefsIn(namespace) {
			informer, err := s.view.Informer(schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind))
			if err != nil {
				errs = append(errs, err)
				continue
			}
			obj, err := informer.Read(ctx, namespace, ref.Name)
			errs = append(errs, err)
			if obj != nil {
				objects = append(objects, obj)
			}
		}
	}
	return objects, errors.Join(errs...)
}

// resourceRefsIn returns the objects in a namespace that the XRs of a cluster-scoped kind compose.
func (k *reconciledKind) resourceRefsIn(namespace string) []xr.Ref {
	var refs []xr.Ref
	for _, obj := range k.informer.List("", nil) {
		for _, ref := range xr.New(obj, k.definition.GetScope() == v1.ScopeLegacyCluster).ResourceRefs() {
			if ref.Namespace == namespace && ref.Name != "" {
				refs = append(refs, ref)
			}
		}
	}
	return refs
}
