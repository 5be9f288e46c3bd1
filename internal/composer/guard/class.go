// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package guard

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/crosswatch-io/crosswatch/internal/composer/identity"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
)

// ClassOf returns the object's protection against deletion.
func ClassOf(job *model.Job, rules *protection.Rules, n *model.Node) protection.Class {
	return classOf(protection.Subject{Object: n.Object, XR: job.XR.Unstructured}, rules, n)
}

// AddressClassOf returns the protection of a managed resource's address, which it also has while it
// only observes.
func AddressClassOf(job *model.Job, rules *protection.Rules, n *model.Node) protection.Class {
	return classOf(protection.Subject{Object: n.Object, XR: job.XR.Unstructured, ForAddress: true}, rules, n)
}

// ProtectsEither reports whether one of two managed resources under different root XRs is protected. It reads neither
// XR, so that both come to the same result.
func ProtectsEither(rules *protection.Rules, a, b *model.Observation) bool {
	isProtected := func(o *model.Observation) bool {
		return classOf(protection.Subject{Object: o.Object}, rules, &model.Node{Observation: o}) == protection.Protected
	}
	return isProtected(a) || isProtected(b)
}

// classOf also tries the object's former resource names, so that a rename evades no rule.
func classOf(subject protection.Subject, rules *protection.Rules, n *model.Node) protection.Class {
	switch {
	case n.Name == "" && n.Ref.GVK == corev1.SchemeGroupVersion.WithKind("Secret"):
		return protection.Unprotected // The connection Secret of a nested XR is no reason to hold that XR.
	case n.Unmoved != "":
		return protection.Protected // The move was meant to keep the object.
	}
	if n.Parent != nil {
		subject.XR = n.Parent.Object
	}
	class := protection.Exempt
	for _, name := range append([]string{n.Name}, identity.FormerNames(n.Observation)...) {
		subject.ResourceName = name
		class = max(class, rules.Classify(subject))
		if class == protection.Exempt {
			break
		}
	}
	return class
}

// KeepsSecrets reports whether the object is a managed resource whose Secrets must outlast it, because its
// external resource does.
func KeepsSecrets(job *model.Job, rules *protection.Rules, n *model.Node) bool {
	return protection.Orphans(n.Object) && protection.MayHavePassword(n.Object) && ClassOf(job, rules, n) != protection.Exempt
}
