// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package pkgtest has the fixtures that the integration and e2e tests of packages both use.
package pkgtest

import (
	"fmt"
	"slices"
	"strings"

	imagev1 "github.com/google/go-containerregistry/pkg/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// Group returns an API group that is unique to the test.
func Group(env *framework.Env) string { return env.Namespace + ".example.org" }

// Install creates a package, which is deleted when the test ends.
func Install(env *framework.Env, kind *pkgv1.PackageKind, name, image string, edits ...func(pkgv1.Package)) pkgv1.Package {
	env.T.Helper()
	p := kind.NewPackage()
	p.SetName(name)
	p.CommonSpec().Package = image
	for _, edit := range edits {
		edit(p)
	}
	env.Create(p)
	return p
}

// SetImage sets the package's image.
func SetImage(env *framework.Env, p pkgv1.Package, image string) {
	env.T.Helper()
	framework.Update(env, p, func(p pkgv1.Package) { p.CommonSpec().Package = image })
}

// CurrentRevision waits for the revision of the package's current spec. It also refreshes p.
func CurrentRevision(env *framework.Env, p pkgv1.Package) pkgv1.Revision {
	env.T.Helper()
	revision := p.PackageKind().NewRevision()
	env.Eventually("a revision of "+p.GetName(), func() (bool, string) {
		err := env.Client.Get(env.T.Context(), client.ObjectKeyFromObject(p), p)
		status := p.CommonStatus()
		if err != nil || status.CurrentIdentifier != p.CommonSpec().Package || status.GetCondition("Installed").ObservedGeneration != p.GetGeneration() {
			return false, fmt.Sprint(err, status)
		}
		err = env.Client.Get(env.T.Context(), client.ObjectKey{Name: status.CurrentRevision}, revision)
		return err == nil, fmt.Sprint(err)
	})
	return revision
}

// WaitEstablished waits until the package's current revision is RevisionHealthy, and returns it.
func WaitEstablished(env *framework.Env, p pkgv1.Package) (revision pkgv1.Revision) {
	env.T.Helper()
	env.Eventually(p.GetName()+" to be established", func() (bool, string) {
		revision = CurrentRevision(env, p)
		c := revision.CommonStatus().GetCondition("RevisionHealthy")
		return c.Status == corev1.ConditionTrue && c.ObservedGeneration == revision.GetGeneration(), fmt.Sprint(revision.CommonStatus().Conditions)
	})
	return revision
}

// WaitHealthy marks the package's Deployment available, waits until the package is healthy, and
// returns its current revision.
func WaitHealthy(env *framework.Env, p pkgv1.Package) (revision pkgv1.Revision) {
	env.T.Helper()
	env.Eventually(p.GetName()+" to be healthy", func() (bool, string) {
		revision = CurrentRevision(env, p)
		MarkDeploymentsAvailable(env, revision)
		c := p.CommonStatus().GetCondition("Healthy")
		return c.Status == corev1.ConditionTrue, fmt.Sprint(c)
	})
	return revision
}

// MarkDeploymentsAvailable stands in for the Deployment controller and the kubelet.
func MarkDeploymentsAvailable(env *framework.Env, revision pkgv1.Revision) {
	env.T.Helper()
	list := &appsv1.DeploymentList{}
	env.Must(env.Client.List(env.T.Context(), list, client.InNamespace(installation.Namespace), client.MatchingLabels{"pkg.crossplane.io/revision": revision.GetName()}))
	for _, d := range list.Items {
		n := *d.Spec.Replicas
		if !metav1.IsControlledBy(&d, revision) || d.Status.ObservedGeneration == d.Generation && d.Status.AvailableReplicas == n {
			continue
		}
		d.Status = appsv1.DeploymentStatus{
			ObservedGeneration: d.Generation, Replicas: n, UpdatedReplicas: n, ReadyReplicas: n, AvailableReplicas: n,
			Conditions: []appsv1.DeploymentCondition{{Type: appsv1.DeploymentAvailable, Status: corev1.ConditionTrue}},
		}
		if err := env.Client.Status().Update(env.T.Context(), &d); !apierrors.IsConflict(err) {
			env.Must(client.IgnoreNotFound(err))
		}
	}
}

// WaitEvent waits for an event about a package or a revision whose note contains the text.
func WaitEvent(env *framework.Env, object client.Object, eventType, reason, text string) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("a %s event %s with %q", eventType, reason, text), func() (bool, string) {
		list := &eventsv1.EventList{}
		env.Must(env.Client.List(env.T.Context(), list, client.MatchingFields{"regarding.uid": string(object.GetUID()), "type": eventType, "reason": reason}))
		return slices.ContainsFunc(list.Items, func(e eventsv1.Event) bool { return strings.Contains(e.Note, text) }), fmt.Sprint(list.Items)
	})
}

// ImageWithKind returns a provider that defines one kind in the test's API group.
func ImageWithKind(env *framework.Env, kind string, more ...any) imagev1.Image {
	return registry.Package(append([]any{registry.Meta("Provider", nil), registry.CRD(Group(env), kind)}, more...)...)
}

// ExpectKindNotEstablished checks that a kind of ImageWithKind has neither an MRD nor a CRD.
func ExpectKindNotEstablished(env *framework.Env, kind string) {
	env.T.Helper()
	key := client.ObjectKeyFromObject(registry.CRD(Group(env), kind))
	for _, obj := range []client.Object{&extv1alpha1.ManagedResourceDefinition{}, &extv1.CustomResourceDefinition{}} {
		if err := env.Client.Get(env.T.Context(), key, obj); !apierrors.IsNotFound(err) {
			env.T.Errorf("%T %s: got %v, want NotFound", obj, key.Name, err)
		}
	}
}

// WaitImageRejected waits for a failed pull, and checks that the package has no revision.
func WaitImageRejected(env *framework.Env, p pkgv1.Package, words ...string) {
	env.T.Helper()
	env.WaitCondition(p, "Installed", "False", "UnpackingPackage")
	env.WaitConditionMessage(p, "Installed", words...)
	env.WaitCondition(p, "Healthy", "False", "UnhealthyPackageRevision")
	list := p.PackageKind().NewRevisionList()
	env.Must(env.Client.List(env.T.Context(), list, client.MatchingLabels{pkgv1.LabelParentPackage: p.GetName()}))
	if n := len(list.Revisions()); n > 0 {
		env.T.Errorf("%s has %d revisions", p.GetName(), n)
	}
}
