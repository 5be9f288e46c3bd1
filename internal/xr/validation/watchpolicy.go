// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr/changefilter"
)

// wildcard matches every group or kind in a KindSelector.
const wildcard = "*"

// WatchPolicy returns the errors in a policy that its CRD schema cannot detect. Their order is
// deterministic, because they are written to a status condition.
func WatchPolicy(p *v1alpha1.WatchPolicy) field.ErrorList {
	path := field.NewPath("spec")
	errs := slices.Concat(validatePaths(&p.Spec, path), validateSelection(&p.Spec, path), validateStoreMode(p, path))
	if size := p.Spec.CacheBytes; size != nil && size.Sign() < 0 {
		errs = append(errs, field.Invalid(path.Child("cacheBytes"), size.String(), "must be greater than or equal to 0"))
	}
	return errs
}

func validatePaths(spec *v1alpha1.WatchPolicySpec, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	for i, value := range spec.ReactTo {
		if _, err := changefilter.New([]string{value}, nil); err != nil {
			errs = append(errs, invalidJSONPath(path.Child("reactTo").Index(i), value, err))
		}
	}
	for i, value := range spec.Ignore {
		if _, err := changefilter.New(nil, []string{value}); err != nil {
			errs = append(errs, invalidJSONPath(path.Child("ignore").Index(i), value, err))
		}
	}
	for i, value := range spec.Retain {
		if strings.ContainsAny(value, ".[") {
			errs = append(errs, field.Invalid(path.Child("retain").Index(i), value, "must be a top-level field, such as spec"))
		}
	}
	return errs
}

// invalidJSONPath unwraps an error of changefilter.New, which would repeat the value.
func invalidJSONPath(path *field.Path, value string, err error) *field.Error {
	if cause := errors.Unwrap(err); cause != nil {
		err = cause
	}
	return field.Invalid(path, value, err.Error())
}

func validateSelection(spec *v1alpha1.WatchPolicySpec, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	for i, namespace := range spec.Namespaces {
		if messages := utilvalidation.IsDNS1123Label(namespace); len(messages) > 0 {
			errs = append(errs, field.Invalid(path.Child("namespaces").Index(i), namespace, messages[0]))
		}
	}
	if spec.Selector == nil {
		return errs
	}
	// ValidateLabels returns its errors in map iteration order.
	labelErrs := metav1validation.ValidateLabels(spec.Selector.MatchLabels, path.Child("selector", "matchLabels"))
	slices.SortFunc(labelErrs, func(a, b *field.Error) int { return cmp.Compare(a.Error(), b.Error()) })
	return append(errs, labelErrs...)
}

// validateStoreMode rejects fields that the store mode of any selected kind does not support.
func validateStoreMode(p *v1alpha1.WatchPolicy, path *field.Path) field.ErrorList {
	const metadataOnly = "the OnDemand store watches only metadata: use store: Projected"
	modes := map[v1alpha1.StoreMode]bool{}
	for _, k := range p.Spec.Kinds {
		modes[storeMode(p, k)] = true
	}
	var errs field.ErrorList
	ignoresRetain := modes[v1alpha1.StoreFull] || modes[v1alpha1.StoreOnDemand]
	if len(p.Spec.Retain) > 0 && ignoresRetain {
		errs = append(errs, field.Forbidden(path.Child("retain"), "requires store: Projected"))
	}
	if !modes[v1alpha1.StoreOnDemand] {
		return errs
	}
	if len(p.Spec.Ignore) > 0 {
		errs = append(errs, field.Forbidden(path.Child("ignore"), metadataOnly))
	}
	for i, value := range p.Spec.ReactTo {
		if !strings.HasPrefix(value, ".metadata.") {
			errs = append(errs, field.Invalid(path.Child("reactTo").Index(i), value, metadataOnly))
		}
	}
	return errs
}

// storeMode returns spec.store, or the API's default for the kind if it is unset.
func storeMode(p *v1alpha1.WatchPolicy, k v1alpha1.KindSelector) v1alpha1.StoreMode {
	if k == (v1alpha1.KindSelector{Kind: "Secret"}) {
		return cmp.Or(p.Spec.Store, v1alpha1.StoreOnDemand)
	}
	return cmp.Or(p.Spec.Store, v1alpha1.StoreFull)
}

// WatchPolicyOverlaps returns a warning for each other policy that has the same kind selector as p.
func WatchPolicyOverlaps(p *v1alpha1.WatchPolicy, all []v1alpha1.WatchPolicy) []string {
	var out []string
	for i := range all {
		other := &all[i]
		if other.Name == p.Name {
			continue
		}
		for _, k := range p.Spec.Kinds {
			for _, otherKind := range other.Spec.Kinds {
				if k == otherKind {
					out = append(out, fmt.Sprintf("WatchPolicy %q also selects %s: %q takes precedence because its name sorts first", other.Name, formatKind(k), min(p.Name, other.Name)))
				}
			}
		}
	}
	return out
}

func formatKind(k v1alpha1.KindSelector) string {
	group := cmp.Or(k.Group, "the core group")
	switch {
	case k.Group == wildcard && k.Kind == wildcard:
		return "all kinds"
	case k.Group == wildcard:
		return k.Kind + " of any group"
	case k.Kind == wildcard:
		return "all kinds of " + group
	}
	return k.Kind + " of " + group
}
