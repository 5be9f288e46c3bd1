// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

func TestConfigurationLifecycle(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.Parallel(t))
	kept, dropped := p.Composition("kept", "one"), p.Composition("dropped", "one")
	first := p.Push(pkgv1.Configurations, "platform:v1", p.XRD(), kept, dropped, p.CRD("Misplaced"))
	pkg := pkgtest.Install(p.Env, pkgv1.Configurations, p.Namespace, first, func(pkg pkgv1.Package) {
		pkg.CommonSpec().CommonLabels = map[string]string{"team": "common"}
		pkg.CommonSpec().CommonAnnotations = map[string]string{"note": "common"}
	})
	one := pkgtest.WaitHealthy(p.Env, pkg)
	p.WaitControlledBy(one, p.XRD(), kept, dropped)
	p.Expect(kept, "metadata.labels.team", "common")
	p.Expect(kept, "metadata.annotations.note", "common")
	p.Expect(p.CRD("Misplaced"), "metadata.uid", nil)
	if got := one.GetAnnotations()["meta.crossplane.io/description"]; got != "platform:v1" {
		t.Errorf("the revision's description is %q", got)
	}
	var refs []string
	for _, ref := range one.CommonStatus().ObjectRefs {
		refs = append(refs, ref.Name+string(*ref.UID))
	}
	var want []string
	for _, object := range []client.Object{p.XRD(), kept, dropped} {
		want = append(want, object.GetName()+string(p.Get(object).GetUID()))
	}
	if !slices.Equal(refs, want) {
		t.Errorf("objectRefs = %v, want %v", refs, want)
	}
	p.WaitCondition(p.XRD(), "Established", "True", "WatchingCompositeResource")
	originals := []client.Object{p.Get(p.XRD()), p.Get(kept), p.Get(dropped)}

	t.Log("An added field lasts until the next pass.")
	p.Must(p.Client.Patch(t.Context(), kept.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(`{"spec":{"writeConnectionSecretsToNamespace":"x"}}`))))
	p.Annotate(one, "example.org/resync", "1")
	p.Eventually("drift to be reverted", p.HasField(kept, nil, "spec", "writeConnectionSecretsToNamespace"))

	t.Log("An upgrade replaces objects, and keeps those that it no longer contains.")
	changed := p.Composition("kept", "two")
	pkgtest.SetImage(p.Env, pkg, p.Push(pkgv1.Configurations, "platform:v2", p.XRD(), changed))
	two := pkgtest.WaitHealthy(p.Env, pkg)
	p.Expect(kept, "spec.pipeline", changed.Object["spec"].(map[string]any)["pipeline"])
	p.Expect(one, "spec.desiredState", "Inactive")
	p.Eventually("the dropped object to be released", func() (bool, string) { return metav1.GetControllerOf(p.Get(dropped)) == nil, "" })

	t.Log("A changed setting creates a revision, and the oldest is pruned.")
	framework.Update(p.Env, pkg, func(pkg pkgv1.Package) { pkg.CommonSpec().CommonLabels = nil })
	p.Expect(pkgtest.WaitHealthy(p.Env, pkg), "spec.revision", 3)
	p.Expect(kept, "metadata.labels.team", "packaged")
	p.WaitDeleted(one)
	p.Eventually("garbage collection", func() (bool, string) {
		return len(p.Get(dropped).GetOwnerReferences()) == 2, "want the package and the CRD"
	})
	p.ExpectSameUID(two)
	pkgtest.WaitEvent(p.Env, pkg, "Normal", "InstallPackageRevision", two.GetName())
	pkgtest.WaitEvent(p.Env, pkg, "Normal", "TransitionRevision", one.GetName())
	pkgtest.WaitEvent(p.Env, pkg, "Normal", "GarbageCollect", one.GetName())
	pkgtest.WaitEvent(p.Env, one, "Normal", "SyncPackage", "3 objects")
	pkgtest.WaitEvent(p.Env, one, "Warning", "LintPackage", p.CRD("Misplaced").Name)

	t.Log("A rollback takes the dropped object back.")
	pkgtest.SetImage(p.Env, pkg, first)
	four := pkgtest.WaitHealthy(p.Env, pkg)
	p.WaitControlledBy(four, originals...)
	p.ExpectSameUID(originals...)

	p.Delete(pkg)
	p.WaitDeleted(append(originals, four)...)
	if source := p.LockSource(four); source != "" {
		t.Errorf("%s is still in the Lock", source)
	}
}

func TestManualActivationAndPause(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.Parallel(t))
	existing, absent := p.Composition("existing", "one"), p.Composition("absent", "one")
	p.Create(existing)
	image := p.Push(pkgv1.Configurations, "platform:v1", p.Composition("existing", "one"), absent)
	pkg := pkgtest.Install(p.Env, pkgv1.Configurations, p.Namespace, image, func(pkg pkgv1.Package) {
		pkg.CommonSpec().RevisionActivationPolicy = new(pkgv1.ActivationManual)
	})
	revision := pkgtest.WaitEstablished(p.Env, pkg)
	p.WaitCondition(pkg, "Installed", "False", "InactivePackageRevision")
	p.Expect(revision, "spec.desiredState", "")
	p.Expect(absent, "metadata.uid", nil)
	p.Expect(existing, "metadata.resourceVersion", existing.GetResourceVersion())
	if live := p.Get(existing); len(live.GetOwnerReferences()) > 0 || p.LockSource(revision) == "" {
		t.Errorf("want no owners and a Lock entry, got %v and %q", live.GetOwnerReferences(), p.LockSource(revision))
	}
	framework.Update(p.Env, revision, func(r pkgv1.Revision) { r.CommonSpec().DesiredState = pkgv1.RevisionActive })
	p.WaitControlledBy(revision, existing, absent)

	waitPaused := func(object client.Object) {
		p.Eventually("the pause to be reported", func() (bool, string) {
			c := p.Condition(object, "Synced")
			return c["reason"] == "ReconcilePaused" && c["observedGeneration"] == p.Get(object).GetGeneration(), fmt.Sprint(c)
		})
	}
	p.Annotate(pkg, v1.AnnotationPaused, "true")
	pkgtest.SetImage(p.Env, pkg, p.Push(pkgv1.Configurations, "platform:v2"))
	waitPaused(pkg)
	p.Expect(revision, "spec.desiredState", "Active")
	p.Annotate(pkg, v1.AnnotationPaused, "false")
	p.Expect(pkgtest.CurrentRevision(p.Env, pkg), "spec.desiredState", "")
	p.Expect(revision, "spec.desiredState", "Inactive")
	if c := p.Condition(pkg, "Synced"); len(c) > 0 {
		t.Errorf("the package still has %v", c)
	}

	p.Annotate(revision, v1.AnnotationPaused, "true")
	p.Must(p.Client.Delete(t.Context(), revision))
	waitPaused(revision)
	p.Annotate(revision, v1.AnnotationPaused, "false")
	p.WaitDeleted(revision)
}

func TestRejectedPackageEstablishesNothing(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.Parallel(t))
	valid, invalid := p.Composition("valid", "one"), p.Composition("invalid", "[]")
	p.WaitConditionMessage(p.Install(pkgv1.Configurations, "invalid:v1", valid, invalid), "Healthy", invalid.GetName(), "functionRef")

	mismatched := pkgtest.Install(p.Env, pkgv1.Providers, p.Namespace, p.Push(pkgv1.Configurations, "mismatched:v1", valid))
	p.WaitConditionMessage(mismatched, "Installed", "contains a Configuration, not a Provider")

	own := registry.CRD("pkg.crossplane.io", "Lock")
	p.WaitConditionMessage(p.Install(pkgv1.Providers, "reserved:v1", own), "Healthy", "reserved for the operator")
	p.Expect(own, "metadata.ownerReferences", nil)

	meta := registry.Meta("Configuration", map[string]any{"crossplane": map[string]any{"version": ">=v3.0.0-0"}})
	future := pkgtest.Install(p.Env, pkgv1.Configurations, p.Namespace, p.Registry.MustPush(t, "acme/future:v1", registry.Package(meta, valid)))
	p.WaitConditionMessage(future, "Healthy", ">=v3.0.0-0", "v2.5.0")
	pkgtest.WaitEvent(p.Env, pkgtest.CurrentRevision(p.Env, future), "Warning", "ValidatePackage", ">=v3.0.0-0")
	pkgtest.WaitEvent(p.Env, mismatched, "Warning", "UnpackPackage", "not a Provider")
	p.Expect(valid, "metadata.uid", nil)
	framework.Update(p.Env, future, func(pkg pkgv1.Package) { pkg.CommonSpec().IgnoreCrossplaneConstraints = new(true) })
	p.WaitControlledBy(pkgtest.WaitHealthy(p.Env, future), valid)
}

func TestControlPassesFromDeletedRevision(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.Parallel(t))
	image := p.Push(pkgv1.Providers, "first:v1", p.CRD("Bucket"), p.CRD("ProviderConfig"))
	pkg := pkgtest.Install(p.Env, pkgv1.Providers, p.Namespace+"-first", image, func(pkg pkgv1.Package) {
		pkg.SetAnnotations(map[string]string{v1.AnnotationPaused: "true"})
	})
	var originals []client.Object
	for _, kind := range []string{"Bucket", "ProviderConfig"} {
		crd := p.CRD(kind)
		// The garbage collector cannot resolve this version, so it leaves the reference in place.
		crd.OwnerReferences = []metav1.OwnerReference{{
			APIVersion: "pkg.crossplane.io/v1alpha1", Kind: "ProviderRevision", Name: pkg.GetName() + "-old", UID: "deleted", Controller: new(true),
		}}
		p.Must(p.Client.Create(t.Context(), crd))
		originals = append(originals, crd, p.CreateResource(kind))
	}
	p.Annotate(pkg, v1.AnnotationPaused, "false")
	revision := pkgtest.WaitHealthy(p.Env, pkg)
	p.WaitControlledBy(revision, p.MRD("Bucket"), p.CRD("Bucket"), p.CRD("ProviderConfig"))
	p.ExpectSameUID(originals...)
	p.Expect(p.MRD("ProviderConfig"), "metadata.uid", nil)

	t.Log("A live revision of another package keeps control.")
	owners := p.Field(p.MRD("Bucket"), "metadata", "ownerReferences")
	second := p.Install(pkgv1.Providers, "second:v1", p.CRD("Queue"), p.CRD("Bucket"))
	p.WaitConditionMessage(second, "Healthy", strconv.Quote(pkg.GetName()), strconv.Quote(second.GetName()), p.CRD("Bucket").Name, "would delete it")
	p.Expect(p.MRD("Queue"), "metadata.uid", nil)
	p.Expect(p.MRD("Bucket"), "metadata.ownerReferences", owners)
}

func TestNewRewriteRuleInstallsPackage(t *testing.T) {
	p := pkgtest.NewPublisher(framework.Parallel(t))
	origin := registry.New(t)
	mirrored := p.Push(pkgv1.Providers, "provider:v1")
	pkg := pkgtest.Install(p.Env, pkgv1.Providers, p.Namespace, origin.Ref("acme/provider:v1"))
	p.WaitCondition(pkg, "Installed", "False", "UnpackingPackage")
	config := &pkgv1beta1.ImageConfig{Name: p.Namespace, Spec: pkgv1beta1.ImageConfigSpec{
		MatchImages:  []pkgv1beta1.ImageMatch{{Prefix: origin.Host + "/"}},
		RewriteImage: &pkgv1beta1.ImageRewrite{Prefix: p.Registry.Host + "/"},
	}}
	p.Create(config)
	revision := pkgtest.WaitHealthy(p.Env, pkg)
	p.Expect(pkg, "spec.package", origin.Ref("acme/provider:v1"))
	p.Expect(pkg, "status.resolvedPackage", mirrored)
	p.Expect(pkg, "status.appliedImageConfigRefs", []map[string]string{{"name": config.Name, "reason": "RewriteImage"}})
	p.Expect(revision, "status.resolvedImage", mirrored)
	d := &appsv1.Deployment{}
	p.Must(p.Client.Get(t.Context(), client.ObjectKey{Namespace: installation.Namespace, Name: revision.GetName()}, d))
	if image, source := d.Spec.Template.Spec.Containers[0].Image, p.LockSource(revision); image != mirrored || source != origin.Ref("acme/provider") {
		t.Errorf("the pod runs %s and the Lock has %s", image, source)
	}

	// A healthy package has no pending retry, so only the watch on ImageConfigs can cause this.
	p.Delete(config)
	p.Eventually("the rule's removal to apply", p.HasField(pkg, origin.Ref("acme/provider:v1"), "status", "resolvedPackage"))
}

func TestOnlyPullPolicyAlwaysFollowsTag(t *testing.T) {
	p := pkgtest.NewPublisher(framework.Parallel(t))
	pkg := p.Install(pkgv1.Configurations, "platform:v1")
	first := pkgtest.WaitHealthy(p.Env, pkg)
	p.Push(pkgv1.Configurations, "platform:v1", p.Composition("second", "one"))
	framework.Update(p.Env, pkg, func(pkg pkgv1.Package) { pkg.CommonSpec().RevisionHistoryLimit = new(int64(0)) })
	p.Expect(pkgtest.WaitHealthy(p.Env, pkg), "metadata.uid", first.GetUID())

	framework.Update(p.Env, pkg, func(pkg pkgv1.Package) { pkg.CommonSpec().PackagePullPolicy = new(corev1.PullAlways) })
	p.WaitControlledBy(pkgtest.WaitHealthy(p.Env, pkg), p.Composition("second", "one"))
	p.Push(pkgv1.Configurations, "platform:v1", p.Composition("third", "one"))
	p.Annotate(pkg, "example.org/poll", "now")
	p.Eventually("the moved tag to be installed", p.HasField(p.Composition("third", "one"), 1, "metadata", "generation"))
	p.Eventually("the package to report the third revision", func() (bool, string) {
		number := pkgtest.CurrentRevision(p.Env, pkg).CommonSpec().Revision
		return number == 3, fmt.Sprint("revision ", number)
	})
	p.Expect(pkgtest.WaitHealthy(p.Env, pkg), "spec.revision", 3)
	p.ExpectSameUID(first)
}

func TestRecreatedPackageAdoptsOrphanedRevision(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.Parallel(t))
	object := p.Composition("app", "one")
	pkg := p.Install(pkgv1.Configurations, "platform:v1", object)
	pkgtest.WaitHealthy(p.Env, pkg)
	image := p.Push(pkgv1.Configurations, "platform:v2", object)
	pkgtest.SetImage(p.Env, pkg, image)
	revision := pkgtest.WaitHealthy(p.Env, pkg)
	original := p.Get(object)
	p.Annotate(pkg, v1.AnnotationPaused, "true")
	p.WaitCondition(pkg, "Synced", "False", "ReconcilePaused")
	framework.Update(p.Env, revision, func(r pkgv1.Revision) { r.SetOwnerReferences(nil) })
	p.Delete(pkg)

	// The generation starts at 1 again, so a new revision would have another name.
	restored := pkgtest.Install(p.Env, pkgv1.Configurations, pkg.GetName(), image)
	p.Expect(pkgtest.WaitHealthy(p.Env, restored), "metadata.uid", revision.GetUID())
	p.Eventually("the package to own the object", func() (bool, string) {
		owners := fmt.Sprint(p.Get(object).GetOwnerReferences())
		return strings.Contains(owners, string(restored.GetUID())), owners
	})
	p.ExpectSameUID(original)
}

func TestSettingsApplyToEveryPackageKind(t *testing.T) {
	p := pkgtest.NewPublisher(framework.Parallel(t))
	pkgtest.WaitHealthy(p.Env, p.Install(pkgv1.Configurations, "base:v1.0.0"))
	private := registry.NewPrivate(t)
	secret := private.PullSecret(installation.Namespace, p.Namespace)
	p.Create(secret)
	p.Create(&pkgv1beta1.ImageConfig{Name: p.Namespace, Spec: pkgv1beta1.ImageConfigSpec{
		MatchImages:  []pkgv1beta1.ImageMatch{{Prefix: private.Ref("original/")}},
		RewriteImage: &pkgv1beta1.ImageRewrite{Prefix: private.Ref("mirror/")},
	}})
	for _, kind := range pkgv1.PackageKinds() {
		name := p.Namespace + "-" + strings.ToLower(kind.Name)
		mirrored := private.MustPush(t, "mirror/"+name+":v1", registry.Package(registry.Meta(kind.Name, map[string]any{
			"crossplane":   map[string]any{"version": "<v1.0.0"},
			"capabilities": []string{"Custom"},
			"dependsOn":    []any{map[string]any{"configuration": p.Registry.Ref("acme/base"), "version": ">=v2.0.0"}},
		})))
		pkg := pkgtest.Install(p.Env, kind, name, private.Ref("original/"+name+":v1"), func(pkg pkgv1.Package) {
			pkg.CommonSpec().PackagePullSecrets = []corev1.LocalObjectReference{{Name: secret.Name}}
			pkg.CommonSpec().IgnoreCrossplaneConstraints = new(true)
		})
		p.WaitConditionMessage(pkg, "Healthy", ">=v2.0.0")
		revision := pkgtest.CurrentRevision(p.Env, pkg)
		pkgtest.WaitEvent(p.Env, revision, "Warning", "ResolveDependencies", ">=v2.0.0")
		applied := []map[string]string{{"name": p.Namespace, "reason": "RewriteImage"}}
		p.Expect(pkg, "status.resolvedPackage", mirrored)
		p.Expect(pkg, "status.appliedImageConfigRefs", applied)
		for field, want := range map[string]any{
			"resolvedImage": mirrored, "appliedImageConfigRefs": applied, "capabilities": "[Custom]",
			"foundDependencies": 1, "installedDependencies": 1, "invalidDependencies": 1,
		} {
			p.Expect(revision, "status."+field, want)
		}
		framework.Update(p.Env, pkg, func(pkg pkgv1.Package) { pkg.CommonSpec().SkipDependencyResolution = new(true) })
		if source := p.LockSource(pkgtest.WaitHealthy(p.Env, pkg)); source != "" {
			t.Errorf("%s is in the Lock", source)
		}
	}
}
