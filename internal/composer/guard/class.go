// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// CompositionsOf returns the Composition of the object's XR, and the one that last desired the object.
func CompositionsOf(job *model.Job, n *model.Node) (present, former string) {
	marked := n.Object.GetAnnotations()[v1.AnnotationHeld]
	if n.Parent != nil {
		present = xr.CompositionOf(xr.Of(n.Parent.Object).CompositionRevisionRef())
		return present, cmp.Or(marked, present)
	}
	present = job.Revision.Labels[v1.LabelCompositionName]
	return present, cmp.Or(job.Hold.Resource(n.Object.GetUID()).Composition, marked, xr.CompositionOf(job.FormerRevision), present)
}

// ClassOf returns the object's strongest protection under both Compositions, so that a switch between them
// neither evades a rule nor gains an exemption. A rename evades no rule either.
func ClassOf(job *model.Job, rules *protect.Rules, n *model.Node) protect.Class {
	switch {
	case n.Name == "" && n.Ref.GVK == corev1.SchemeGroupVersion.WithKind("Secret"):
		return protect.Unprotected // The connection Secret of a nested XR is no reason to hold that XR.
	case n.Unmoved != "":
		return protect.Protected // The move was meant to keep the object.
	}
	class, parent := protect.Exempt, job.XR.Unstructured
	if n.Parent != nil {
		parent = n.Parent.Object
	}
	present, former := CompositionsOf(job, n)
	for _, name := range append([]string{n.Name}, n.FormerNames()...) {
		for _, composition := range []string{present, former} {
			class = max(class, rules.Classify(protect.Subject{Object: n.Object, XR: parent, Composition: composition, ResourceName: name}))
		}
		if class == protect.Exempt {
			break
		}
	}
	return class
}
