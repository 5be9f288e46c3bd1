// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Informers cache only the managed fields of the operator and of Crossplane. The rules in this file
// therefore ask whether a pipeline owns a field, and never who else does.

// A Change is a part of an address that an update replaces. To is empty if it removes the part.
type Change struct {
	*protection.AddressPart
	From, To string
}

// An AddressVerdict says how a managed resource keeps its address in an update.
type AddressVerdict struct {
	// Refused lists the changes that forbid the update.
	Refused []Change
	// Ignored lists the parts that the apply must leave out: those that are desired as empty, and an
	// external name that would replace a cloud's ID.
	Ignored []Change
}

// CheckAddress returns the verdict for a protected object. It is zero unless that is an MR.
func (u Update) CheckAddress(defaults model.ConfigDefaults) (v AddressVerdict) {
	for _, c := range u.AddressChanges(defaults) {
		if c.AddressPart == protection.ExternalName && u.mayHaveCloudID() {
			v.Ignored = append(v.Ignored, c)
		} else if !c.MayCorrect(u.Live) {
			v.Refused = append(v.Refused, c)
		}
	}
	for _, part := range protection.PartsOf(u.Live) {
		value, found, _ := unstructured.NestedFieldNoCopy(u.Desired.Object, part.Path...)
		isEmpty := value == nil || value == ""
		if found && isEmpty && part.In(u.Live) != "" {
			v.Ignored = append(v.Ignored, Change{AddressPart: part, From: part.In(u.Live)})
		}
	}
	if v.IsZero() || protection.MayChangeAddress(u.Live, u.Desired) {
		return AddressVerdict{}
	}
	return v
}

// For returns the part of the verdict that applies to an MR of the class. An unprotected one keeps only its
// external name: with another, its former login or grant would stay in force, and nothing could revoke it.
func (v AddressVerdict) For(class protection.Class) AddressVerdict {
	mayChange := func(c Change) bool {
		if class == protection.Unprotected {
			return c.AddressPart != protection.ExternalName
		}
		return class == protection.Exempt
	}
	return AddressVerdict{Refused: slices.DeleteFunc(slices.Clone(v.Refused), mayChange), Ignored: slices.DeleteFunc(slices.Clone(v.Ignored), mayChange)}
}

// IsZero reports whether the update can be applied as it is.
func (v AddressVerdict) IsZero() bool { return len(v.Refused)+len(v.Ignored) == 0 }

// AddressChanges returns all changes, including allowed ones, except an omitted external name.
func (u Update) AddressChanges(defaults model.ConfigDefaults) (changes []Change) {
	for _, part := range protection.PartsOf(u.Live) {
		value := part.In(u.Desired)
		if value == "" {
			if part == protection.ExternalName || !u.removes(part) {
				continue
			}
			value = defaults[u.Desired.GroupVersionKind()][part.ConfigField()]
		}
		if part.Changes(u.Live, value) {
			changes = append(changes, Change{AddressPart: part, From: part.In(u.Live), To: value})
		}
	}
	return changes
}

// NeedsDefaults reports whether the verdict depends on the ConfigDefaults of the object's kind.
func (u Update) NeedsDefaults() bool {
	return slices.ContainsFunc(protection.PartsOf(u.Live), func(part *protection.AddressPart) bool {
		return part.ConfigField() != "" && u.removes(part)
	})
}

// DropsName reports whether the update would remove the name of an MR's external resource.
func (u Update) DropsName() bool {
	return protection.ReadsExternalName(u.Live) && u.removes(protection.ExternalName) && !protection.MayLoseName(u.Live)
}

// removes reports whether the update omits a stored part that a pipeline applied. That includes the
// fields of another XR and of Crossplane's client-side composition, which the apply takes over.
func (u Update) removes(part *protection.AddressPart) bool {
	if part.In(u.Desired) != "" || part.In(u.Live) == "" {
		return false
	}
	return slices.ContainsFunc(xr.ManagedFields(u.Live), func(e xr.ManagedFieldsEntry) bool {
		composedClientSide := e.Manager == v1.ClientSideManager && e.Owns("metadata", "annotations", v1.AnnotationCompositionResourceName)
		composedServerSide := e.Applied && v1.IsOwner(e.Manager)
		composed := composedServerSide || composedClientSide
		return composed && e.Owns(part.Path...)
	})
}

// mayHaveCloudID reports whether a provider may have replaced the pipeline's external name with the
// ID of the same resource. The object's own name is no such ID, but the default of providers.
func (u Update) mayHaveCloudID() bool {
	return ExternalNameOf(u.Live) != u.Live.GetName() && !u.pipelineChoseName()
}

// pipelineChoseName relies on the API server, which takes a field from all its managers when a
// client changes the value.
func (u Update) pipelineChoseName() bool {
	return slices.ContainsFunc(xr.ManagedFields(u.Live), func(e xr.ManagedFieldsEntry) bool {
		isPipeline := v1.IsOwner(e.Manager) || e.Manager == v1.ClientSideManager || e.Manager == v1.ExternalNameFieldManager
		return isPipeline && e.Owns(protection.ExternalName.Path...)
	})
}
