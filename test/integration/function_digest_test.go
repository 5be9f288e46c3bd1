// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

type digestEnv struct{ *pkgtest.Publisher }

func newDigestEnv(t *testing.T) digestEnv {
	t.Helper()
	return digestEnv{pkgtest.NewPublisher(framework.Parallel(t))}
}

func reportsVersion(version string) functions.Handler {
	return framework.VersionedFunctions(version)[version]
}

func externalRevision(image string) *pkgv1.FunctionRevision {
	return &pkgv1.FunctionRevision{Name: pkgv1.ExternalRevisionName(pkgv1.DigestID(image))}
}

// digestObjects returns the revision of a digest, and its Deployment, Service and certificate.
func digestObjects(image string) []client.Object {
	r := externalRevision(image)
	return []client.Object{
		r, framework.RuntimeObject(&appsv1.Deployment{}, r.Name), framework.RuntimeObject(&corev1.Service{}, r.Name),
		framework.RuntimeObject(&corev1.Secret{}, r.Name+"-tls-server"),
	}
}

func (env digestEnv) parent() *pkgv1.Function {
	return &pkgv1.Function{Name: env.Namespace + "-function"}
}

// push publishes a version with an input CRD. Its parent is the same in every registry.
func (env digestEnv) push(r *registry.Registry, version string) string {
	image := framework.FunctionPackage(version, env.CRD("Input"))
	return r.MustPush(env.T, env.Namespace+"/function:"+version, image) + "@" + registry.Digest(image)
}

func (env digestEnv) compose(name string, steps ...v1.PipelineStep) (*v1.Composition, *unstructured.Unstructured) {
	c := &v1.Composition{Name: env.AddComposition(framework.AppKind, name, steps...)}
	return c, env.CreateXR(framework.AppKind, name, framework.ComposedBy(c.Name))
}

func (env digestEnv) read(objects ...client.Object) []client.Object {
	env.T.Helper()
	for _, object := range objects {
		env.Must(env.Client.Get(env.T.Context(), client.ObjectKeyFromObject(object), object))
	}
	return objects
}

func (env digestEnv) waitVersion(xr client.Object, version string) {
	env.T.Helper()
	env.Eventually(xr.GetName()+" to call "+version, env.HasField(xr, version, "status", "value"))
}

// waitStarting waits until an XR or Operation waits for the revision's pod.
func (env digestEnv) waitStarting(caller, revision client.Object) {
	env.T.Helper()
	env.Eventually(caller.GetName()+" to wait for a pod", func() (bool, string) {
		c := env.Condition(caller, "Synced")
		waiting := c["status"] == "Unknown" && c["reason"] == "WaitingForFunction"
		return waiting && strings.HasSuffix(fmt.Sprint(c["message"]), "functionrevision "+revision.GetName()), fmt.Sprint(c)
	})
}

func (env digestEnv) waitOwners(object client.Object, kinds ...string) {
	env.T.Helper()
	env.Eventually(fmt.Sprint(object.GetName(), " to be owned by ", kinds), func() (bool, string) {
		owners := env.Get(object).GetOwnerReferences()
		return slices.EqualFunc(owners, kinds, func(o metav1.OwnerReference, kind string) bool { return o.Kind == kind }), fmt.Sprint(owners)
	})
}

func (env digestEnv) waitListed(images ...string) {
	env.T.Helper()
	var want []corev1.LocalObjectReference
	for _, image := range images {
		want = append(want, corev1.LocalObjectReference{Name: externalRevision(image).Name})
	}
	slices.SortFunc(want, func(a, b corev1.LocalObjectReference) int { return strings.Compare(a.Name, b.Name) })
	env.Eventually("the Function to list its external revisions", func() (bool, string) {
		fn := env.parent()
		err := env.Client.Get(env.T.Context(), client.ObjectKeyFromObject(fn), fn)
		return slices.Equal(fn.Status.ExternalRevisionRefs, want), fmt.Sprint(err, fn.Status)
	})
}

func TestDigestsRunSideBySideAndAreCollectedSeparately(t *testing.T) {
	env := newDigestEnv(t)
	one, two := env.push(env.Registry, "v1"), env.push(env.Registry, "v2")
	env.RunDigest(one, reportsVersion("v1"))
	c, following := env.compose("following", framework.DigestStep(one))
	pinned := env.CreateXR(framework.AppKind, "pinned", map[string]any{"crossplane": map[string]any{
		"compositionRef": map[string]any{"name": c.Name}, "compositionUpdatePolicy": "Manual",
	}})
	env.waitVersion(pinned, "v1")
	env.Expect(externalRevision(one), "spec.image", strings.Replace(one, ":v1@", "@", 1))

	framework.Update(env.Env, c, func(c *v1.Composition) { c.Spec.Pipeline[0].Function = two })
	env.WaitCondition(following, "Synced", "Unknown", "WaitingForFunction")
	env.WaitConditionMessage(env.parent(), "Healthy", externalRevision(two).Name)
	env.RunDigest(two, reportsVersion("v2"))
	env.waitVersion(following, "v2")
	env.WaitCondition(env.parent(), "Healthy", "True", "HealthyPackageRevision")
	env.waitListed(one, two)
	env.Expect(env.parent(), "spec.package", nil)
	env.Expect(env.parent(), "status.currentRevision", nil)
	gadget := env.Object(framework.GadgetKind, "pinned")
	env.DeleteInstance(gadget)
	env.Eventually("the first digest to recreate its resource", env.HasField(gadget, "v1", "spec", "color"))

	// Another spelling of the digest shares the revision, and keeps it after the first owner is deleted.
	first, second := env.read(digestObjects(one)...), env.read(digestObjects(two)...)
	other, _ := env.compose("other", framework.DigestStep(pkgv1.DigestID(one)))
	env.waitOwners(first[0], "CompositionRevision", "CompositionRevision")
	env.Delete(pinned)
	env.Delete(&v1.CompositionRevision{Name: first[0].GetOwnerReferences()[0].Name})
	env.waitOwners(first[0], "CompositionRevision")
	env.ExpectSameUID(first...)

	env.Delete(other)
	env.WaitDeleted(first...)
	env.waitListed(two)
	env.ExpectSameUID(second...)
	env.Delete(c)
	env.WaitDeleted(append(second, env.parent())...)
}

func TestDigestRevisionAndParentAreRestored(t *testing.T) {
	env := newDigestEnv(t)
	image := env.ServeDigest("v1", reportsVersion("v1"))
	c, xr := env.compose("first", framework.DigestStep(image))
	env.waitVersion(xr, "v1")
	env.DeleteInstance(env.parent())
	env.waitListed(image)
	revision := externalRevision(image)
	framework.Update(env.Env, revision, func(r *pkgv1.FunctionRevision) {
		r.Spec.DesiredState, r.Labels, r.Finalizers = pkgv1.RevisionInactive, nil, []string{"example.org/hold"}
	})
	env.Eventually("the revision to be reactivated", env.HasField(revision, "Active", "spec", "desiredState"))

	// A new owner arrives while the garbage collector deletes the revision.
	env.Delete(c)
	env.Eventually("the revision to be terminating", func() (bool, string) { return env.Get(revision).GetDeletionTimestamp() != nil, "" })
	_, xr = env.compose("second", framework.DigestStep(image))
	env.WaitCondition(xr, "Synced", "Unknown", "WaitingForFunction")
	framework.Update(env.Env, revision, func(r *pkgv1.FunctionRevision) { r.Finalizers = nil })
	env.waitVersion(xr, "v1")
}

func TestDependencyTakesOverDigestParent(t *testing.T) {
	env := newDigestEnv(t)
	catalog := pkgtest.NewCatalog(env.Env)
	image := env.push(catalog.Registry, "v1.0.0")
	env.RunDigest(image, reportsVersion("digest"))
	c, byDigest := env.compose("digest", framework.DigestStep(image))
	env.waitVersion(byDigest, "digest")
	_, byName := env.compose("name", framework.Step(env.parent().Name, nil))
	env.WaitSyncError(byName, "functionRef cannot call a revision that was installed by digest")
	_, misplaced := env.compose("misplaced", framework.Step(pkgv1.DigestID(image), nil))
	env.WaitSyncError(misplaced, "functionRef must name a Function")
	objects := env.read(digestObjects(image)...)

	// The dependency has the same image, so only the names of the two revisions differ after a restore.
	_, digest, _ := strings.Cut(image, "@")
	catalog.Publish(pkgv1.Configurations, "platform:v1.0.0", catalog.Needs(pkgv1.Functions, "function", digest))
	platform := catalog.Install(pkgv1.Configurations, "platform", "platform:v1.0.0")
	fn := catalog.WaitImage(pkgv1.Functions, "function", "@"+digest)
	managed := pkgtest.WaitEstablished(env.Env, fn)
	pkgtest.WaitHealthy(env.Env, platform)
	if entries := catalog.Entries("function"); len(entries) != 1 || entries[0].Name != managed.GetName() {
		t.Errorf("the Lock has the entries %v, want only %s", entries, managed.GetName())
	}
	env.waitStarting(byName, managed)
	for object, owner := range map[client.Object]string{managed: "Function", objects[0]: "CompositionRevision"} {
		framework.Update(env.Env, object, func(o client.Object) { o.SetOwnerReferences(nil) })
		env.waitOwners(object, owner)
	}
	env.waitListed(image)
	env.ExpectSameUID(objects...)
	env.Expect(objects[0], "metadata.generation", int64(1))

	// Crossplane makes the CompositionRevision an owner of the parent.
	owners := env.Get(objects[0]).GetOwnerReferences()
	framework.Update(env.Env, fn, func(fn pkgv1.Package) { fn.SetOwnerReferences(owners) })
	env.waitOwners(fn)
	env.Delete(c)
	env.WaitDeleted(objects...)
	env.waitListed()
	env.ExpectSameUID(fn, managed)
}

func TestDigestsWithCollidingNamesCallTheirOwnCode(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newDigestEnv(t)
	fn := env.RunKubelet(framework.VersionedFunctions("v1")).Function
	image := framework.FunctionPackage("same")
	for name, repository := range map[string]string{"slash": "builder/" + env.Namespace, "dash": fn.Name} {
		ref := env.Registry.MustPush(t, repository+":v1", image) + "@" + registry.Digest(image)
		env.RunDigest(ref, reportsVersion(name))
		_, xr := env.compose(name, framework.Step(fn.Name, nil), framework.DigestStep(ref))
		env.waitVersion(xr, name)
	}
	_, xr := env.compose("installed", framework.Step(fn.Name, nil))
	env.waitVersion(xr, "v1")
	env.Expect(fn, "metadata.ownerReferences", nil)
	env.Expect(fn, "metadata.annotations", nil)
}

func TestUnpullableDigestDeletesNothingAndBlocksNoOther(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newDigestEnv(t)
	c, xr := env.compose("broken", framework.DigestStep(env.ServeDigest("v1", reportsVersion("v1"))))
	env.waitVersion(xr, "v1")
	gadget := env.read(env.Object(framework.GadgetKind, "broken"))
	image := env.push(env.Registry, "v2")
	env.RunDigest(image, reportsVersion("v2"))
	env.Registry.SetFault(registry.Status(http.StatusForbidden))
	framework.Update(env.Env, c, func(c *v1.Composition) { c.Spec.Pipeline[0].Function = image })
	env.WaitSyncError(xr, externalRevision(image).Name, "403")
	_, other := env.compose("other", framework.DigestStep(env.ServeDigest("v3", reportsVersion("v3"))))
	env.waitVersion(other, "v3")

	op := &opsv1alpha1.Operation{Name: env.Namespace, Spec: digestOperation(image)}
	env.Create(op)
	env.WaitConditionMessage(op, "Succeeded", "retry limit", "403")

	env.Registry.SetFault(nil)
	env.waitVersion(xr, "v2")
	env.ExpectSameUID(gadget...)
}

func TestDeniedDigestRevisionIsReportedToCallers(t *testing.T) {
	env := newDigestEnv(t)
	const denial = "the image is not approved"
	image := env.ServeDigest("v1", reportsVersion("v1"))
	env.Create(env.Decode(`{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: %s}, spec: {
		matchConstraints: {resourceRules: [{apiGroups: [pkg.crossplane.io], apiVersions: [v1], operations: [CREATE], resources: [functions, functionrevisions]}]},
		validations: [{expression: "!object.metadata.name.startsWith('%[1]s-')", message: %s}]}}`, env.Namespace, denial))
	binding := env.Decode(`{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: %s},
		spec: {policyName: %[1]s, validationActions: [Deny]}}`, env.Namespace)
	env.Create(binding)
	env.Eventually("the policy to take effect", func() (bool, string) {
		result := fmt.Sprint(env.Client.Create(t.Context(), env.parent(), client.DryRunAll))
		return strings.Contains(result, denial), result
	})
	_, xr := env.compose("denied", framework.DigestStep(image))
	op := &opsv1alpha1.Operation{Name: env.Namespace, Spec: digestOperation(image)}
	env.Create(op)
	env.WaitSyncError(xr, externalRevision(image).Name, denial)
	env.WaitConditionMessage(op, "Succeeded", "retry limit", denial)

	env.Delete(binding)
	env.waitVersion(xr, "v1")
	env.Eventually("the condition to be removed", func() (bool, string) {
		c := env.Condition(op, "Installed")
		return len(c) == 0, fmt.Sprint(c)
	})
}

func TestImageConfigAppliesToDigests(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newDigestEnv(t)
	mirror, origin := registry.NewPrivate(t), env.Group+"/"
	env.Create(mirror.PullSecret(installation.Namespace, env.Namespace))
	env.Create(env.Decode(`{apiVersion: pkg.crossplane.io/v1beta1, kind: DeploymentRuntimeConfig, metadata: {name: %s},
		spec: {deploymentTemplate: {metadata: {name: %[1]s, labels: {tier: gold}}}, serviceTemplate: {metadata: {name: %[1]s}}}}`, env.Namespace))
	configure := func(name, prefix, fields string) {
		env.Create(env.Decode(`{apiVersion: %s, kind: ImageConfig, metadata: {name: %s-%s}, spec: {matchImages: [{prefix: %q}], %s}}`,
			pkgv1beta1.GroupVersion, env.Namespace, name, prefix, strings.ReplaceAll(fields, "$NS", env.Namespace)))
	}
	configure("verify", env.Registry.Ref(""),
		"verification: {provider: Cosign, cosign: {authorities: [{name: a, key: {hashAlgorithm: sha256, secretRef: {name: $NS, key: key}}}]}}")
	configure("mirror", mirror.Ref(""), "registry: {authentication: {pullSecretRef: {name: $NS}}}, runtime: {configRef: {name: $NS}}")
	configure("rewrite", origin, fmt.Sprintf("rewriteImage: {prefix: %q}", mirror.Ref("")))

	mirrored := env.push(mirror, "v1")
	image := strings.Replace(mirrored, mirror.Ref(""), origin, 1)
	env.RunDigest(image, reportsVersion("v1"))
	_, xr := env.compose("mirrored", framework.DigestStep(image))
	env.waitVersion(xr, "v1")
	d := env.read(digestObjects(image)...)[1].(*appsv1.Deployment)
	if pod := d.Spec.Template.Spec; d.Labels["tier"] != "gold" || pod.Containers[0].Image != pkgv1.DigestID(mirrored) || len(pod.ImagePullSecrets) != 1 {
		t.Errorf("the Deployment lacks the runtime config, the rewritten image or the pull secret: %v", d)
	}

	unsigned := env.push(env.Registry, "v2")
	_, xr = env.compose("unsigned", framework.DigestStep(unsigned))
	env.WaitSyncError(xr, "as required by ImageConfig")
	env.WaitCondition(externalRevision(unsigned), "RuntimeHealthy", "Unknown", "UnknownPackageRevisionHealth")
	env.Expect(digestObjects(unsigned)[1], "metadata.uid", nil)
}

func digestOperation(image string) opsv1alpha1.OperationSpec {
	return opsv1alpha1.OperationSpec{RetryLimit: new(int64(1)), Pipeline: []opsv1alpha1.PipelineStep{{Step: "digest", Function: image}}}
}

func TestOperationWaitsForDigestWithoutFailing(t *testing.T) {
	env := newDigestEnv(t)
	image := env.PushDigest("v1")
	op := &opsv1alpha1.Operation{Name: env.Namespace, Spec: digestOperation(image)}
	env.Create(op)
	env.waitStarting(op, externalRevision(image))
	env.RunDigest(image, scripted.Handle)
	env.WaitCondition(op, "Succeeded", "True", "PipelineSuccess")

	env.Create(&corev1.ConfigMap{Namespace: env.Namespace, Name: "trigger", Labels: map[string]string{"watched": "true"}})
	watch := env.Decode(`{apiVersion: ops.crossplane.io/v1alpha1, kind: WatchOperation, metadata: {name: %s}, spec: {
		watch: {apiVersion: v1, kind: ConfigMap, namespace: %[1]s, matchLabels: {watched: "true"}},
		operationTemplate: {spec: {pipeline: [{step: digest, function: %q}]}}}}`, env.Namespace, image)
	env.Create(watch)
	env.waitOwners(externalRevision(image), "Operation", "Operation")
	cron := env.Decode(`{apiVersion: ops.crossplane.io/v1alpha1, kind: CronOperation, metadata: {name: %s}, spec: {
		schedule: "@every 1s", operationTemplate: {spec: {pipeline: [{step: digest, function: %q}]}}}}`, env.Namespace, image)
	env.Create(cron)
	env.Eventually("a scheduled Operation to succeed", func() (bool, string) {
		return env.Field(cron, "status", "lastSuccessfulTime") != nil, fmt.Sprint(env.Field(cron, "status"))
	})
	env.Delete(cron)
	env.Delete(op)
	env.Delete(watch)
	env.WaitDeleted(append(digestObjects(image), env.parent())...)
}

func TestPackagedCompositionInstallsDigest(t *testing.T) {
	env := newDigestEnv(t)
	image, c := env.ServeDigest("v1", reportsVersion("v1")), env.Composition("packaged", "replaced")
	env.Must(unstructured.SetNestedSlice(c.Object, []any{map[string]any{"step": "digest", "function": image}}, "spec", "pipeline"))
	configuration := env.Install(pkgv1.Configurations, "platform:v1", c)
	env.WaitCondition(env.parent(), "Healthy", "True", "HealthyPackageRevision")
	env.Delete(configuration)
	env.WaitDeleted(externalRevision(image), env.parent())
}

func TestStepNeedsExactlyOneOfNameAndDigest(t *testing.T) {
	env := newDigestEnv(t)
	const exclusive, malformed = "exactly one of functionRef and function", "an image with a registry and a digest"
	digest := "@sha256:" + strings.Repeat("0", 64)
	for fields, want := range map[string]string{
		"": exclusive,
		"functionRef: {name: a}, function: example.org/a" + digest: exclusive,
		"function: 'example.org/a:v1'":                             malformed,
		"function: 'example.org/a@sha256:00'":                      malformed,
		"function: team/a" + digest:                                malformed,
		"function: ''":                                             malformed,
	} {
		for _, object := range []string{
			"apiextensions.crossplane.io/v1, kind: Composition, spec: {compositeTypeRef: {apiVersion: a/v1, kind: A}, %s}",
			"ops.crossplane.io/v1alpha1, kind: Operation, spec: {%s}",
			"ops.crossplane.io/v1alpha1, kind: CronOperation, spec: {schedule: '0 0 1 1 *', operationTemplate: {spec: {%s}}}",
			"ops.crossplane.io/v1alpha1, kind: WatchOperation, spec: {watch: {apiVersion: v1, kind: ConfigMap}, operationTemplate: {spec: {%s}}}",
		} {
			u := env.Decode("{metadata: {name: rejected}, apiVersion: "+object+"}", "pipeline: [{step: a, "+fields+"}]")
			if err := env.Client.Create(t.Context(), u, client.DryRunAll); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s with %q: got %v, want %q", u.GetKind(), fields, err, want)
			}
		}
	}
	for _, kind := range pkgv1.PackageKinds() {
		p := kind.NewPackage()
		p.SetName(env.Namespace)
		if err := env.Client.Create(t.Context(), p, client.DryRunAll); (err == nil) != (kind == pkgv1.Functions) {
			t.Errorf("%s without a package: got %v", kind.Name, err)
		}
	}
}
