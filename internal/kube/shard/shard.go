// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package shard defines how XRDs are divided among operator Deployments. It performs no I/O.
//
// A label assigns an XRD to a shard, and a condition records which shard holds it. The two differ
// during a handoff. An installation without labels has only the default shard. See
// docs/operate/scaling.md.
package shard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// Label assigns an XRD to a shard. It also marks the Leases of all shards except the default.
const Label = "crosswatch.io/shard"

// TypeAcquired is the XRD condition that records handoffs. Its message is the name of the shard that
// acquired or released the XRD. Without the condition, the default shard holds the XRD.
//
// An annotation would be lost to kubectl replace and copied into exported manifests, and a status
// field would change Crossplane's schema.
const TypeAcquired = "ShardAcquired"

// Reasons of the TypeAcquired condition.
const (
	ReasonAcquired = "Acquired"
	ReasonReleased = "Released"
)

// Name identifies a shard.
type Name string

// Default is the shard of unlabeled XRDs. It also runs the cluster-wide controllers.
const Default Name = "default"

// maxNameLength keeps the name of the shard's webhook Service within 63 characters.
const maxNameLength = 37

// Validate returns an error unless the name is a DNS label of at most 37 characters.
func (n Name) Validate() error {
	if len(n) > maxNameLength {
		return fmt.Errorf("%q is not a valid shard name: %s", n, validation.MaxLenError(maxNameLength))
	}
	if errs := validation.IsDNS1123Label(string(n)); len(errs) > 0 {
		return fmt.Errorf("%q is not a valid shard name: %s", n, strings.Join(errs, ", "))
	}
	return nil
}

// Assigned returns the shard that should reconcile the XRD. The name may be invalid.
func Assigned(xrd *v1.CompositeResourceDefinition) Name {
	return cmp.Or(Name(xrd.Labels[Label]), Default)
}

// Holder returns the only shard that may be reconciling the XRD, or "" if it was released.
func Holder(xrd *v1.CompositeResourceDefinition) Name {
	switch c := xrd.Status.GetCondition(TypeAcquired); c.Status {
	case corev1.ConditionTrue:
		return Name(c.Message)
	case corev1.ConditionFalse:
		return ""
	default:
		return Default
	}
}

// Owns reports whether the XRD is both assigned to the shard and held by it. No shard owns an XRD
// during a handoff.
func (n Name) Owns(xrd *v1.CompositeResourceDefinition) bool {
	return Assigned(xrd) == n && Holder(xrd) == n
}

// Acquire records in the XRD's status that the shard holds it.
func (n Name) Acquire(xrd *v1.CompositeResourceDefinition) {
	// Removing the condition first also resets its transition time in a takeover.
	xrd.Status.Conditions = slices.DeleteFunc(xrd.Status.Conditions, func(c commonv1.Condition) bool { return c.Type == TypeAcquired })
	if n != Default {
		xrd.Status.SetConditions(commonv1.True(TypeAcquired, ReasonAcquired).WithMessage(string(n)))
	}
}

// Release records in the XRD's status that the shard has stopped reconciling it.
func (n Name) Release(xrd *v1.CompositeResourceDefinition) {
	xrd.Status.SetConditions(commonv1.False(TypeAcquired, ReasonReleased, string(n)))
}

// Names returns the default shard and all shards that have an XRD assigned, sorted. A shard that is
// not listed has no work, so it does not matter whether it runs.
func Names(xrds []v1.CompositeResourceDefinition) []Name {
	names := sets.New(Default)
	for i := range xrds {
		names.Insert(Assigned(&xrds[i]))
	}
	return sets.List(names)
}
