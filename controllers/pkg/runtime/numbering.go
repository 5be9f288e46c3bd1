// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

var functionKind = pkgv1.GroupVersion.WithKind(pkgv1.KindFunction)

// A plan holds the current and desired revision for a Function's image. It shares no memory with
// the Function.
type plan struct {
	have *pkgv1.FunctionRevision // nil if the revision must be created
	want *pkgv1.FunctionRevision
}

func (p plan) isNoOp() bool { return p.have != nil && equality.Semantic.DeepEqual(p.have, p.want) }

// planFor plans the revision for the Function's image, which must exist, have the highest number
// and match the Function's spec. A revision without a controller, for example after a restore, is
// adopted.
func planFor(fn *pkgv1.Function, revisions []pkgv1.FunctionRevision) plan {
	name := revisionName(fn)
	var highest int64 // among the other revisions
	var p plan
	for i := range revisions {
		if r := &revisions[i]; r.Name == name && isOwnedOrOrphaned(fn, r) {
			p.have = r
		} else {
			highest = max(highest, r.Spec.Revision)
		}
	}
	if p.have == nil {
		p.want = &pkgv1.FunctionRevision{ObjectMeta: metav1.ObjectMeta{Name: name}}
	} else {
		p.want = p.have.DeepCopy()
	}
	syncRevision(p.want, fn.DeepCopy())
	if p.want.Spec.Revision <= highest {
		p.want.Spec.Revision = highest + 1
	}
	return p
}

func isOwnedOrOrphaned(fn *pkgv1.Function, revision *pkgv1.FunctionRevision) bool {
	owner := metav1.GetControllerOf(revision)
	return owner == nil || owner.UID == fn.UID
}

// syncRevision copies the Function's settings to the revision. Under manual activation it preserves
// desiredState.
func syncRevision(revision *pkgv1.FunctionRevision, fn *pkgv1.Function) {
	metav1.SetMetaDataLabel(&revision.ObjectMeta, pkgv1.LabelParentPackage, fn.Name)
	if metav1.GetControllerOf(revision) == nil {
		revision.OwnerReferences = append(revision.OwnerReferences, *metav1.NewControllerRef(fn, functionKind))
	}
	spec := &revision.Spec
	switch {
	case isAutomatic(fn):
		spec.DesiredState = pkgv1.RevisionActive
	case spec.DesiredState == "":
		spec.DesiredState = pkgv1.RevisionInactive
	}
	spec.Image = fn.Spec.Package
	spec.PackagePullPolicy = fn.Spec.PackagePullPolicy
	spec.PackagePullSecrets = fn.Spec.PackagePullSecrets
	spec.IgnoreCrossplaneConstraints = fn.Spec.IgnoreCrossplaneConstraints
	spec.SkipDependencyResolution = fn.Spec.SkipDependencyResolution
	spec.CommonLabels = fn.Spec.CommonLabels
	spec.CommonAnnotations = fn.Spec.CommonAnnotations
	spec.RuntimeConfigRef = fn.Spec.RuntimeConfigRef
	spec.TLSServerSecretName = ptr.To(serverSecretName(revision.Name))
}

func isAutomatic(fn *pkgv1.Function) bool {
	return ptr.Deref(fn.Spec.RevisionActivationPolicy, pkgv1.ActivationAutomatic) == pkgv1.ActivationAutomatic
}
