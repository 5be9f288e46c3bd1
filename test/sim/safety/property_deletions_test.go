// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"slices"
	"strings"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/controllers/inuse"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
)

// The operations in this file are a user's deletions. The model derives what they destroy from owner
// references and claim references, and not from the status on which admission relies.

// endings remove the model's claim at the end of a seed. Consecutive seeds use consecutive entries.
var endings = []func(*model){
	func(m *model) { m.deleteClaim() },
	func(m *model) { m.deleteWithAll(m.NamespaceObject()) },
	func(m *model) {
		m.ExpectForbidden("stacks") // An XR cannot recreate its nested claim while the CRD is terminating.
		m.deleteWithAll(m.crd("stacks"))
	},
}

func (m *model) crd(plural string) *extv1.CustomResourceDefinition {
	return claimtest.CRD(m.xrd, plural)
}

// isPartOf reports whether the parent composed the object, or is its claim.
func isPartOf(o, parent *unstructured.Unstructured) bool {
	return metav1.IsControlledBy(o, parent) || stringAt(parent.Object, "spec", "resourceRef", "name") == o.GetName()
}

func (m *model) parentOf(child *unstructured.Unstructured) *unstructured.Unstructured {
	return m.seen.objects[slices.IndexFunc(m.seen.objects, func(o *unstructured.Unstructured) bool { return isPartOf(child, o) })]
}

// tree returns the object and all objects below it, as of the last step.
func (m *model) tree(top *unstructured.Unstructured) []*unstructured.Unstructured {
	all := []*unstructured.Unstructured{top}
	for _, o := range m.seen.objects {
		if isPartOf(o, top) {
			all = append(all, m.tree(o)...)
		}
	}
	return all
}

// isSharer reports whether a hold has paused the object. Deleting its XR orphans it.
func (m *model) isSharer(o *unstructured.Unstructured) bool {
	s := m.slotOf(o)
	return s != nil && s.isManaged() && xr.New(o, true).Paused()
}

// hasProtectedData also counts a Bucket that orphans.
func (m *model) hasProtectedData(top *unstructured.Unstructured) bool {
	return slices.ContainsFunc(m.tree(top), func(o *unstructured.Unstructured) bool {
		s := m.slotOf(o)
		return s != nil && s.isProtected() && !m.isSharer(o) && s.policies != observing
	})
}

func (m *model) consentTo(objects []*unstructured.Unstructured, kept ...*slot) {
	for _, o := range objects {
		if s := m.slotOf(o); s != nil && !slices.Contains(kept, s) {
			s.consent = xr.EffectDestroys
		}
	}
}

func (m *model) propagation() client.DeleteOption {
	return client.PropagationPolicy(pick(m, []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground}))
}

// dangerousTargets returns the objects whose deletion would destroy protected data.
func (m *model) dangerousTargets() []client.Object {
	targets := []client.Object{m.NamespaceObject(), m.crd("stacks"), m.crd("xstacks")}
	for _, o := range m.seen.objects {
		if m.hasProtectedData(o) || m.isSharer(o) && m.slotOf(o).isProtected() {
			targets = append(targets, o)
		}
	}
	return targets
}

func (m *model) deleteUnconfirmed() {
	m.T.Helper()
	target := pick(m, m.dangerousTargets())
	m.T.Log("  unconfirmed deletion of", target.GetName())
	m.expectDenied(target)
}

// expectDenied also checks that the denial for an XR or claim needs no operator.
func (m *model) expectDenied(target client.Object) {
	m.T.Helper()
	isXROrClaim := target.GetObjectKind().GroupVersionKind().Group == m.parentKind.Group
	if isXROrClaim {
		m.Eventually("a denial by the admission policy", func() (bool, string) {
			message := m.WaitDeletionDenied(target)
			return strings.Contains(message, inuse.DataName), message
		})
	}
	m.ExpectDeletionDenied(target, m.propagation())
}

// confirmIfProtected also checks that the deletion needs the confirmation.
func (m *model) confirmIfProtected(o *unstructured.Unstructured) {
	m.T.Helper()
	if m.hasProtectedData(o) {
		m.expectDenied(o)
		m.ConfirmDeletion(o)
	}
	m.WaitDeletionAllowed(o)
}

// deleteComposed deletes a Bucket, a Cache, the nested XR or the nested claim, which its XR then recreates.
func (m *model) deleteComposed() {
	// A sharer is paused, so its deletion would not finish.
	choices := m.slotsWith(func(s *slot) bool {
		objects := m.objectsOf(s)
		return s.isDesired() && !s.isLogin() && len(objects) == 1 && !slices.ContainsFunc(m.tree(objects[0]), func(o *unstructured.Unstructured) bool {
			below := m.slotOf(o)
			return below != nil && len(m.objectsOf(below)) > 1
		})
	})
	if len(choices) > 0 {
		m.deleteSlot(pick(m, choices))
	}
}

// deleteSlot pauses the slot's XR meanwhile, which could otherwise import a bucket that is about to be destroyed.
func (m *model) deleteSlot(s *slot) {
	target := m.objectsOf(s)[0]
	doomed, owner := m.tree(target), m.parentOf(target)
	m.T.Logf("  %s, protected=%t", xr.IDOf(target), m.hasProtectedData(target))

	m.MergePatch(owner.DeepCopy(), `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
	m.WaitCondition(owner, commonv1.TypeSynced, "False", commonv1.ReasonReconcilePaused)
	m.confirmIfProtected(target)
	m.consentTo(doomed)
	m.Must(m.DeleteChecked(target, m.propagation()))
	m.awaitDeleted(doomed)
	m.MergePatch(owner.DeepCopy(), `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
}

func (m *model) awaitDeleted(doomed []*unstructured.Unstructured) {
	m.T.Helper()
	m.await("the deletion to finish", func(s snapshot) string {
		for _, o := range s.objects {
			if slices.ContainsFunc(doomed, func(d *unstructured.Unstructured) bool { return d.GetUID() == o.GetUID() }) {
				return o.GetName() + " remains"
			}
		}
		return ""
	})
}

// deleteWithAll confirms the deletion of a namespace or CRD that has both the model's and the platform's claim.
func (m *model) deleteWithAll(target client.Object) {
	m.T.Log("confirmed deletion of", target.GetName())
	m.expectDenied(target)
	m.ConfirmDeletion(target)
	m.consentTo(m.seen.objects)
	m.Must(m.DeleteChecked(target))
	m.awaitNoObjects()
}
