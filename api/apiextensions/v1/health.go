// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

// AnnotationHealth set to HealthIgnore on a composed resource excludes it from its XR's Healthy condition.
const AnnotationHealth = "crosswatch.io/health"

// HealthIgnore is the only value of AnnotationHealth that has an effect.
const HealthIgnore = "Ignore"

// AnnotationHealthMessages set to "true" on an XRD adds the messages of failing resources to the
// Healthy condition of its claims and namespaced XRs. Tenants can then read them.
const AnnotationHealthMessages = "crosswatch.io/health-messages"

// DisclosesHealthMessages reports whether the XRD has AnnotationHealthMessages.
func (d *CompositeResourceDefinition) DisclosesHealthMessages() bool {
	return d.Annotations[AnnotationHealthMessages] == "true"
}
