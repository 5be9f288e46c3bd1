// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package operator

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

const (
	caSecret = "crossplane-root-ca"
	imageOne = "registry.example.org/builder:v1"
	imageTwo = "registry.example.org/builder:v2"
)

func withDeploymentRuntime(o *app.Options, _ *rest.Config) {
	o.FunctionRuntime = app.FunctionRuntimeDeployment
}

// newRuntimeEnv starts an operator that runs functions as Deployments and a fake kubelet for the
// images, and creates a Function with imageOne.
func newRuntimeEnv(t *testing.T, images map[string]functions.Handler) (*testEnv, *fakeKubelet, *pkgv1.Function) {
	t.Helper()
	removeClientSecret(t)
	env := newEnv(t)
	k := runFunctions(env, images)
	env.StartOperator(withDeploymentRuntime, env.forbidFullSecretLists)
	fn := &pkgv1.Function{
		ObjectMeta: metav1.ObjectMeta{Name: "builder-" + env.Namespace},
		Spec: pkgv1.FunctionSpec{PackageSpec: pkgv1.PackageSpec{
			Package: imageOne, PackagePullPolicy: ptr.To(corev1.PullNever),
			// The revision of an earlier test may still be in the Lock with the same source.
			SkipDependencyResolution: ptr.To(true),
		}},
	}
	env.Create(fn)
	return env, k, fn
}

// versionedFunction returns a function that reports its version in uncacheable responses.
func versionedFunction(version string) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.TTL(rsp, 0)
		respond.Status(rsp, map[string]any{"value": version})
		respond.Desire(rsp, "gadget", framework.Gadget(functions.XR(req).Name, map[string]any{"color": version}), fnv1.Ready_READY_TRUE)
		return rsp, nil
	}
}

func TestInstalledFunctionComposesXR(t *testing.T) {
	env, k, fn := newRuntimeEnv(t, map[string]functions.Handler{imageOne: versionedFunction("v1")})
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step(fn.Name, nil))
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	env.WaitCondition(fn, "Installed", "True", "ActivePackageRevision")
	env.WaitCondition(fn, "Healthy", "True", "HealthyPackageRevision")
	if calls := k.server(imageOne).Calls(client.ObjectKeyFromObject(xr)); calls == 0 {
		t.Error("the XR is ready, but the function was not called")
	}

	// Pod Security admission applies even without a kubelet.
	deployment := object(&appsv1.Deployment{}, k.revision(fn, imageOne).Name)
	env.Must(env.Client.Get(t.Context(), client.ObjectKeyFromObject(deployment), deployment))
	pod := object(&corev1.Pod{Spec: deployment.Spec.Template.Spec}, fn.Name)
	if err := env.Client.Create(t.Context(), pod, client.DryRunAll); err != nil {
		t.Errorf("its pods are not admitted: %v", err)
	}
}

// revision returns the Function's newest revision for an image; nil if there is none.
func (k *fakeKubelet) revision(fn *pkgv1.Function, image string) *pkgv1.FunctionRevision {
	k.env.T.Helper()
	list := &pkgv1.FunctionRevisionList{}
	k.env.Must(k.env.Client.List(k.env.T.Context(), list, client.MatchingLabels{pkgv1.LabelParentPackage: fn.Name}))
	slices.SortFunc(list.Items, func(a, b pkgv1.FunctionRevision) int { return int(b.Spec.Revision - a.Spec.Revision) })
	for i := range list.Items {
		if list.Items[i].Spec.Image == image {
			return &list.Items[i]
		}
	}
	return nil
}

// object sets the name of obj and places it in the operator's namespace.
func object[T client.Object](obj T, name string) T {
	obj.SetNamespace(installation.Namespace)
	obj.SetName(name)
	return obj
}

// upgrade changes the Function's image.
func (env *testEnv) upgrade(fn *pkgv1.Function, image string) {
	env.T.Helper()
	framework.Update(env.Env, fn, func(f *pkgv1.Function) { f.Spec.Package = image })
}

// generateLoad updates the XRs continuously until stop is called.
func (env *testEnv) generateLoad(xrs []*unstructured.Unstructured) (stop func()) {
	ctx, cancel := context.WithCancel(env.T.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			patch := fmt.Appendf(nil, `{"spec":{"note":"%d"}}`, i)
			err := env.Client.Patch(ctx, xrs[i%len(xrs)].DeepCopy(), client.RawPatch(types.MergePatchType, patch))
			if err != nil && ctx.Err() == nil {
				env.T.Errorf("cannot touch an XR: %v", err)
				return
			}
		}
	})
	return func() { cancel(); running.Wait() }
}

func TestImageUpgradeUnderLoadCausesNoErrors(t *testing.T) {
	env, k, fn := newRuntimeEnv(t, map[string]functions.Handler{imageOne: versionedFunction("v1"), imageTwo: versionedFunction("v2")})
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step(fn.Name, nil))
	env.WaitCondition(fn, "Healthy", "True", "HealthyPackageRevision")
	var xrs []*unstructured.Unstructured
	for i := range 10 {
		xrs = append(xrs, env.CreateXR(kind, fmt.Sprintf("xr-%d", i), nil))
	}
	env.WaitReady(xrs...)
	before := env.failures(fn.Name)

	stop := env.generateLoad(xrs)
	one := k.server(imageOne)
	env.Eventually("load", func() (bool, string) { return one.TotalCalls() > 40, strconv.Itoa(one.TotalCalls()) })
	env.upgrade(fn, imageTwo)
	for _, xr := range xrs {
		env.Eventually("the new version's response", env.HasField(xr, "v2", "status", "value"))
	}
	env.Eventually("the old revision to be inactive", func() (bool, string) {
		state := k.revision(fn, imageOne).Spec.DesiredState
		return state == pkgv1.RevisionInactive, string(state)
	})
	two, calls := k.server(imageTwo), k.server(imageTwo).TotalCalls()
	env.Eventually("load on the new version", func() (bool, string) { return two.TotalCalls() > calls+30, strconv.Itoa(two.TotalCalls()) })
	late := one.TotalCalls()
	env.Eventually("more load on the new version", func() (bool, string) { return two.TotalCalls() > calls+60, strconv.Itoa(two.TotalCalls()) })
	stop()

	if n := env.failures(fn.Name) - before; n != 0 {
		t.Errorf("%v reconciles or calls failed", n)
	}
	if n := one.TotalCalls() - late; n != 0 {
		t.Errorf("the old version was called %d times although the new one is active", n)
	}
	current := k.revision(fn, imageTwo)
	env.Eventually("the Function's Service to select the new revision",
		env.HasField(object(&corev1.Service{}, fn.Name), current.Name, "spec", "selector", "pkg.crossplane.io/revision"))
	if k.server(imageOne) == nil {
		t.Error("the old version was stopped before in-flight calls could drain")
	}
}

func TestFailedUpgradeKeepsOldRevisionServing(t *testing.T) {
	const broken = "registry.example.org/builder:broken"
	env, k, fn := newRuntimeEnv(t, map[string]functions.Handler{imageOne: versionedFunction("v1")})
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step(fn.Name, nil))
	env.WaitCondition(fn, "Healthy", "True", "HealthyPackageRevision")

	env.upgrade(fn, broken)
	message := env.WaitCondition(fn, "Healthy", "False", "UnhealthyPackageRevision")
	env.Eventually("the Function to report the serving revision", func() (bool, string) {
		message, _ = env.Condition(fn, "Healthy")["message"].(string)
		return strings.Contains(message, "no available pod") || strings.Contains(message, "has not observed yet"), message
	})
	old := k.revision(fn, imageOne)
	if want := fmt.Sprintf("FunctionRevision %q is still serving", old.Name); !strings.Contains(message, want) {
		t.Errorf("got message %q, want it to contain: %s", message, want)
	}
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	if got := env.Field(xr, "status", "value"); got != "v1" {
		t.Errorf("the XR was composed by %v, want v1", got)
	}

	// A rollback creates a revision with the highest number.
	env.upgrade(fn, imageOne)
	env.WaitCondition(fn, "Healthy", "True", "HealthyPackageRevision")
	env.Eventually("the broken revision to be inactive", func() (bool, string) {
		was, now := k.revision(fn, broken), k.revision(fn, imageOne)
		return was.Spec.DesiredState == pkgv1.RevisionInactive && now.Spec.Revision > was.Spec.Revision, fmt.Sprint(was.Spec, now.Spec)
	})
}

func TestFunctionRuntimeDriftIsCorrected(t *testing.T) {
	env, k, fn := newRuntimeEnv(t, map[string]functions.Handler{imageOne: versionedFunction("v1")})
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step(fn.Name, nil))
	env.WaitCondition(fn, "Healthy", "True", "HealthyPackageRevision")
	name := k.revision(fn, imageOne).Name

	deployment := object(&appsv1.Deployment{}, name)
	framework.Update(env.Env, deployment, func(d *appsv1.Deployment) {
		d.Spec.Template.Spec.Containers[0].Image = "registry.example.org/another:v1"
	})
	env.Eventually("the image to be restored", func() (bool, string) {
		env.Must(env.Client.Get(t.Context(), client.ObjectKeyFromObject(deployment), deployment))
		image := deployment.Spec.Template.Spec.Containers[0].Image
		return image == imageOne, image
	})
	service := object(&corev1.Service{}, fn.Name)
	framework.Update(env.Env, service, func(s *corev1.Service) { s.Spec.Selector["pkg.crossplane.io/revision"] = "another" })
	env.Eventually("the Service to select the revision", env.HasField(service, name, "spec", "selector", "pkg.crossplane.io/revision"))
	for _, obj := range []client.Object{
		deployment, service, object(&corev1.Service{}, name), object(&corev1.ServiceAccount{}, name),
		object(&corev1.Secret{}, fn.Name+"-tls-server"), object(&corev1.Secret{}, installation.ClientSecret),
	} {
		env.Must(env.Client.Get(t.Context(), client.ObjectKeyFromObject(obj), obj))
		before := obj.GetUID()
		env.Must(env.Client.Delete(t.Context(), obj))
		env.Eventually(fmt.Sprintf("%T %s to be restored", obj, obj.GetName()), func() (bool, string) {
			uid := env.Get(obj).GetUID()
			return uid != "" && uid != before, string(uid)
		})
	}

	certificate := func() string {
		env.Must(env.Client.Get(t.Context(), client.ObjectKeyFromObject(deployment), deployment))
		return deployment.Spec.Template.Annotations["crosswatch.io/certificates"]
	}
	before := certificate()
	secret := object(&corev1.Secret{}, fn.Name+"-tls-server")
	framework.Update(env.Env, secret, func(s *corev1.Secret) { s.Data[corev1.TLSCertKey] = []byte("nonsense") })
	env.Eventually("pods with another certificate", func() (bool, string) { return certificate() != before, before })
	env.WaitCondition(fn, "Healthy", "True", "HealthyPackageRevision")
	env.WaitReady(env.CreateXR(kind, "xr", nil))
}

func TestUnchangedFunctionCausesNoRequests(t *testing.T) {
	env, k, fn := newRuntimeEnv(t, map[string]functions.Handler{imageOne: versionedFunction("v1")})
	env.WaitCondition(fn, "Healthy", "True", "HealthyPackageRevision")
	writes := func() int {
		entries, err := env.AuditLog.Entries(func(e *auditv1.Event) bool {
			return framework.IsOperatorRequest(e) && e.Verb != "watch" && e.ObjectRef != nil && e.ObjectRef.Resource != "dependencywatchstatuses"
		}, framework.OperatorUser)
		env.Must(err)
		return len(entries)
	}
	before := env.WaitStable(writes)
	framework.Update(env.Env, k.revision(fn, imageOne), func(r *pkgv1.FunctionRevision) { r.Annotations = map[string]string{"note": "triggers a reconcile"} })
	framework.Update(env.Env, fn, func(f *pkgv1.Function) { f.Annotations = map[string]string{"note": "triggers a reconcile"} })
	if n := env.WaitStable(writes) - before; n != 0 {
		t.Errorf("%d requests although nothing changed", n)
	}
}

func TestDeletingFunctionDeletesRuntimeObjects(t *testing.T) {
	env, k, fn := newRuntimeEnv(t, map[string]functions.Handler{imageOne: versionedFunction("v1"), imageTwo: versionedFunction("v2")})
	env.WaitCondition(fn, "Healthy", "True", "HealthyPackageRevision")
	env.upgrade(fn, imageTwo)
	env.Eventually("the new revision to serve", func() (bool, string) {
		r := k.revision(fn, imageTwo)
		return r != nil && r.Status.Endpoint != "", fmt.Sprint(r)
	})

	env.Must(env.Client.Delete(t.Context(), fn))
	for _, list := range []client.ObjectList{
		&appsv1.DeploymentList{}, &corev1.ServiceList{}, &corev1.ServiceAccountList{}, &corev1.SecretList{},
	} {
		env.Eventually(fmt.Sprintf("%T to be empty", list), func() (bool, string) {
			env.Must(env.Client.List(t.Context(), list, client.MatchingLabels{"pkg.crossplane.io/function": fn.Name}))
			return meta.LenList(list) == 0, strconv.Itoa(meta.LenList(list))
		})
	}
	for _, image := range []string{imageOne, imageTwo} {
		env.Eventually("the revision to be deleted", func() (bool, string) { return k.revision(fn, image) == nil, image })
	}
}

func TestDeploymentRuntimeConfigIsApplied(t *testing.T) {
	env, k, fn := newRuntimeEnv(t, map[string]functions.Handler{imageOne: versionedFunction("v1")})
	env.WaitCondition(fn, "Healthy", "True", "HealthyPackageRevision")
	name := "large-" + env.Namespace
	framework.Update(env.Env, fn, func(f *pkgv1.Function) { f.Spec.RuntimeConfigRef = &pkgv1.RuntimeConfigReference{Name: name} })
	if message := env.WaitCondition(fn, "Healthy", "False", "UnhealthyPackageRevision"); !strings.Contains(message, name) {
		t.Errorf("got message %q, which does not name the configuration that is missing", message)
	}

	config := &v1beta1.DeploymentRuntimeConfig{ObjectMeta: metav1.ObjectMeta{Name: name}}
	config.Spec.DeploymentTemplate = &v1beta1.DeploymentTemplate{Spec: &appsv1.DeploymentSpec{
		Replicas: ptr.To[int32](2),
		Selector: &metav1.LabelSelector{},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"team": "a"}, Annotations: map[string]string{"scrape": "true"}},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "package-runtime", Args: []string{"--debug"}}}},
		},
	}}
	env.Create(config)
	env.WaitCondition(fn, "Healthy", "True", "HealthyPackageRevision")
	deployment := object(&appsv1.Deployment{}, k.revision(fn, imageOne).Name)
	env.Must(env.Client.Get(t.Context(), client.ObjectKeyFromObject(deployment), deployment))
	if got := deployment.Spec.Template.Spec.Containers[0]; *deployment.Spec.Replicas != 2 || !slices.Equal(got.Args, []string{"--debug"}) || got.Image != imageOne {
		t.Errorf("the Deployment does not follow the configuration: %d replicas of %+v", *deployment.Spec.Replicas, got)
	}
	if got := deployment.Spec.Template; got.Labels["team"] != "a" || got.Annotations["scrape"] != "true" {
		t.Errorf("the pods have labels %v and annotations %v", got.Labels, got.Annotations)
	}

	framework.Update(env.Env, config, func(c *v1beta1.DeploymentRuntimeConfig) {
		c.Spec.DeploymentTemplate.Spec.Replicas = nil
		c.Spec.ServiceTemplate = &v1beta1.ServiceTemplate{Metadata: &v1beta1.TemplateMetadata{Annotations: map[string]string{"mesh": "off"}}}
		c.Spec.ServiceAccountTemplate = &v1beta1.ServiceAccountTemplate{Metadata: &v1beta1.TemplateMetadata{Name: ptr.To(name)}}
	})
	env.Eventually("one replica again", env.HasField(deployment, 1, "spec", "replicas"))
	env.Eventually("the pods to have the ServiceAccount", env.HasField(deployment, name, "spec", "template", "spec", "serviceAccountName"))
	env.Eventually("the Function's Service to be annotated", env.HasField(object(&corev1.Service{}, fn.Name), "off", "metadata", "annotations", "mesh"))
	env.Delete(fn)
	env.Eventually("the ServiceAccount to be deleted with its last user", env.HasField(object(&corev1.ServiceAccount{}, name), nil, "metadata", "uid"))
}

// A runtime configuration change can alter a function's responses, so it must invalidate cached
// responses and enqueue the XRs.
func TestRuntimeConfigChangeInvalidatesResponses(t *testing.T) {
	var color atomic.Pointer[string]
	color.Store(ptr.To("blue"))
	env, _, fn := newRuntimeEnv(t, map[string]functions.Handler{imageOne: func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Status(rsp, map[string]any{"value": *color.Load()})
		respond.Ready(rsp, fnv1.Ready_READY_TRUE)
		return rsp, nil
	}})
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step(fn.Name, nil))
	xr := env.CreateXR(kind, "xr", nil)
	env.Eventually("the XR to be blue", env.HasField(xr, "blue", "status", "value"))

	color.Store(ptr.To("green"))
	config := &v1beta1.DeploymentRuntimeConfig{ObjectMeta: metav1.ObjectMeta{Name: "green-" + env.Namespace}}
	config.Spec.DeploymentTemplate = &v1beta1.DeploymentTemplate{Spec: &appsv1.DeploymentSpec{
		Selector: &metav1.LabelSelector{},
		Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: "package-runtime", Env: []corev1.EnvVar{{Name: "COLOR", Value: "green"}},
		}}}},
	}}
	env.Create(config)
	framework.Update(env.Env, fn, func(f *pkgv1.Function) { f.Spec.RuntimeConfigRef = &pkgv1.RuntimeConfigReference{Name: config.Name} })
	env.Eventually("the XR to be green", env.HasField(xr, "green", "status", "value"))
}
