// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr/schemachange"
)

// editsDefinition reports whether the proposal updates an XRD.
func (s *session) editsDefinition(p *proposal) bool {
	return p.before != nil && p.after != nil && p.kind.GVK.GroupKind() == v1.GroupVersion.WithKind(v1.KindCompositeResourceDefinition).GroupKind()
}

// addDefinition makes the session use a proposed XRD. It fails if the operator would refuse the change.
func (s *session) addDefinition(ctx context.Context, p *proposal) error {
	if !s.editsDefinition(p) {
		return nil
	}
	xrd := &v1.CompositeResourceDefinition{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(p.after.Object, xrd); err != nil {
		return p.invalidf("%v", err)
	}
	changes, err := schemachange.Load(ctx, s.config.Dynamic, xrd)
	if err != nil {
		return p.errorf("%v", err)
	}
	if err := s.reviewSchemas(ctx, p, changes); err != nil {
		return err
	}
	gvk := xrd.GetCompositeGroupVersionKind()
	if k := s.kinds[gvk.GroupKind()]; k == nil || k.gvk != gvk || k.definition.Name != xrd.Name {
		p.warnf("the effects on composed resources are not previewed, because no controller reconciles version %q yet", gvk.Version)
		return nil
	}
	p.warnf("the preview cannot tell a present default from a stored value, and keeps both. " +
		"It does not check writes against the new schema, or show how XRs that require this kind react")
	xrd.Status.SetConditions(commonv1.True(commonv1.TypeEstablished, commonv1.ReasonWatchingCompositeResource).WithObservedGeneration(xrd.Generation))
	for _, c := range changes {
		if k := s.kinds[c.Kind.GroupVersionKind().GroupKind()]; k != nil {
			k.definition, k.proposed = xrd, &c
		}
		crd, err := c.Kind.CRD()
		if err == nil {
			err = s.local.Define(crd)
		}
		if err != nil {
			return p.invalidf("%v", err)
		}
	}
	return nil
}

// reviewSchemas checks the new schemas against all stored objects of the kinds.
func (s *session) reviewSchemas(ctx context.Context, p *proposal, changes []schemachange.Change) error {
	erased, warnings, err := schemachange.Review(ctx, schemachange.Stored(s.config.Dynamic), changes)
	switch {
	case erased.Refusal() != "" && !s.predictsCrossplane():
		return p.invalidf("%s", erased.Refusal())
	case err != nil:
		return p.errorf("%v", err)
	case erased.Loss() != "":
		p.warnf("%s", erased.Loss())
	}
	for _, warning := range warnings {
		p.warnf("%s", warning)
	}
	return nil
}

// redefinedXRs returns the XRs of the proposed XRDs. Their claims change in the same way.
func (s *session) redefinedXRs() (keys []objectKey) {
	for kind, k := range s.kinds {
		if k.proposed != nil {
			for _, entry := range s.storedXRs(k) {
				keys = append(keys, objectKey{kind, entry.Key()})
			}
		}
	}
	return keys
}
