// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr/validation"
)

// xrdValidator validates XRDs with checker and warns about Compositions that do not target the
// referenceable version.
func xrdValidator(checker *validation.XRDChecker, reader client.Reader) validator[v1.CompositeResourceDefinition] {
	return func(ctx context.Context, xrd *v1.CompositeResourceDefinition) (validationResult, error) {
		violations, warnings, err := checker.Check(ctx, xrd)
		if err != nil {
			return validationResult{}, err
		}
		all := &v1.CompositionList{}
		if err := reader.List(ctx, all); err != nil {
			return validationResult{}, fmt.Errorf("cannot list Compositions: %w", err)
		}
		wanted := xrd.GetCompositeGroupVersionKind()
		for i := range all.Items {
			ref := all.Items[i].Spec.CompositeTypeRef
			if gvk := schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind); gvk.GroupKind() == wanted.GroupKind() && gvk != wanted {
				warnings = append(warnings, fmt.Sprintf("no XR will use Composition %q, which targets version %q: the referenceable version is %q",
					all.Items[i].Name, gvk.Version, wanted.Version))
			}
		}
		return validationResult{violations: violations, warnings: warnings}, nil
	}
}
