// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package pkg_test

import (
	"crypto/x509"
	"fmt"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/pki"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// runtimeObject names an empty object in the operator's namespace.
func runtimeObject[T client.Object](object T, name string) T {
	object.SetNamespace(installation.Namespace)
	object.SetName(name)
	return object
}

// pushRuntimeProvider pushes a provider with one kind, whose group is derived from name.
func pushRuntimeProvider(t *testing.T, r *registry.Registry, name, tag string, capabilities ...string) string {
	t.Helper()
	meta := registry.Meta(pkgv1.KindProvider, map[string]any{"capabilities": capabilities})
	return r.MustPush(t, "acme/"+name+":"+tag, registry.Package(meta, registry.CRD(name+".example.org", "Bucket")))
}

// createRuntimeConfig creates a config that is named like the test's namespace and gives that name to
// the ServiceAccount.
func createRuntimeConfig(env *framework.Env) (config *v1beta1.DeploymentRuntimeConfig, use func(pkgv1.Package)) {
	config = &v1beta1.DeploymentRuntimeConfig{ObjectMeta: metav1.ObjectMeta{Name: env.Namespace}}
	config.Spec.ServiceAccountTemplate = &v1beta1.ServiceAccountTemplate{Metadata: &v1beta1.TemplateMetadata{Name: ptr.To(env.Namespace)}}
	env.Create(config)
	return config, func(p pkgv1.Package) {
		p.RuntimeSpec().RuntimeConfigRef = &pkgv1.RuntimeConfigReference{Name: config.Name}
	}
}

func waitOnlyOwner(env *framework.Env, object client.Object, revision pkgv1.Revision) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("%s to be the only owner of %T %s", revision.GetName(), object, object.GetName()), func() (bool, string) {
		got := env.Get(object)
		return len(got.GetOwnerReferences()) == 1 && metav1.IsControlledBy(got, revision), fmt.Sprint(got.GetOwnerReferences())
	})
}

// runtimeWrites counts the operator's writes of objects whose name contains the test's namespace.
func runtimeWrites(env *framework.Env) int {
	entries, err := env.AuditLog.Entries(func(e *auditv1.Event) bool {
		return framework.IsOperatorRequest(e) && !slices.Contains([]string{"get", "list", "watch"}, e.Verb) &&
			e.ObjectRef != nil && e.ObjectRef.Namespace == installation.Namespace
	}, env.Namespace)
	env.Must(err)
	return len(entries)
}

// reportAvailablePods sets the Deployment's status and waits until the revision reflects it, which
// proves that the runtime controller has reconciled the revision.
func reportAvailablePods(env *framework.Env, revision pkgv1.Revision, deployment string, pods int) {
	env.T.Helper()
	patch := fmt.Appendf(nil, `{"status":{"replicas":1,"readyReplicas":%d,"availableReplicas":%[1]d}}`, pods)
	env.Eventually("the Deployment", framework.Succeeds(func() error {
		return env.Client.Status().Patch(env.T.Context(), runtimeObject(&appsv1.Deployment{}, deployment), client.RawPatch(types.MergePatchType, patch))
	}))
	if pods == 0 {
		env.WaitCondition(revision, "RuntimeHealthy", "False", "UnhealthyPackageRevision")
	} else {
		env.WaitCondition(revision, "RuntimeHealthy", "True", "HealthyPackageRevision")
	}
}

func TestPK4ProvidersShareServiceAccount(t *testing.T) {
	env, r := parallelEnv(t), registry.New(t)
	_, useConfig := createRuntimeConfig(env)
	install := func(name string) (pkgv1.Package, pkgv1.Revision) {
		p := installPackage(env, pkgv1.Providers, name, pushRuntimeProvider(t, r, name, "v1.0.0"), useConfig)
		revision := waitHealthy(env, p)
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User:               "system:serviceaccount:" + installation.Namespace + ":" + env.Namespace,
			ResourceAttributes: &authorizationv1.ResourceAttributes{Group: name + ".example.org", Resource: "buckets", Verb: "update"},
		}}
		env.Eventually("access to the provider's kind", func() (bool, string) {
			result := review.DeepCopy()
			env.Must(env.Client.Create(t.Context(), result))
			return result.Status.Allowed, result.Status.Reason
		})
		return p, revision
	}
	first, firstRevision := install("a-" + env.Namespace)
	_, secondRevision := install("b-" + env.Namespace)
	account := runtimeObject(&corev1.ServiceAccount{}, env.Namespace)
	uid := env.Get(account).GetUID()

	before := env.WaitStable(func() int { return runtimeWrites(env) })
	for _, revision := range []pkgv1.Revision{firstRevision, secondRevision} {
		reportAvailablePods(env, revision, revision.GetName(), 0)
		reportAvailablePods(env, revision, revision.GetName(), 1)
	}
	if after := runtimeWrites(env); before == 0 || after != before {
		t.Errorf("%d writes to install, and %d more at rest", before, after-before)
	}

	env.Delete(first)
	waitOnlyOwner(env, account, secondRevision)
	if env.Get(account).GetUID() != uid {
		t.Error("the ServiceAccount was recreated")
	}
}

func TestPK5SharedObjectsPassToNewRevision(t *testing.T) {
	env, r := serialEnv(t), registry.New(t)
	operator := startOperator(env)
	_, useConfig := createRuntimeConfig(env)
	name := "p-" + env.Namespace
	p := installPackage(env, pkgv1.Providers, name, pushRuntimeProvider(t, r, name, "v1.0.0"), useConfig)
	old := waitHealthy(env, p)
	operator.Stop()

	// Recreate the objects as Crossplane 2.3 writes them: without labels or server-side apply.
	uids := map[client.Object]types.UID{}
	for _, object := range []client.Object{
		runtimeObject(&corev1.ServiceAccount{}, env.Namespace), runtimeObject(&corev1.Service{}, name),
		runtimeObject(&corev1.Secret{}, name+"-tls-server"), runtimeObject(&corev1.Secret{}, name+"-tls-client"),
	} {
		legacy := env.Get(object)
		env.Must(env.Client.Delete(t.Context(), object))
		legacy.SetResourceVersion("")
		legacy.SetManagedFields(nil)
		legacy.SetLabels(nil)
		env.Must(env.Client.Create(t.Context(), legacy, client.FieldOwner("crossplane")))
		uids[object] = legacy.GetUID()
	}
	setImage(env, p, pushRuntimeProvider(t, r, name, "v2.0.0"))
	// Deactivating the revision keeps the operator from migrating its objects before the upgrade.
	framework.Update(env, old, func(r pkgv1.Revision) { r.CommonSpec().DesiredState = pkgv1.RevisionInactive })
	startOperator(env)
	current := waitHealthy(env, p)
	env.Eventually("the old Deployment to be deleted", env.HasField(runtimeObject(&appsv1.Deployment{}, old.GetName()), nil, "metadata", "uid"))
	env.Eventually("the Service to select the new pods",
		env.HasField(runtimeObject(&corev1.Service{}, name), current.GetName(), "spec", "selector", "pkg.crossplane.io/revision"))
	env.Delete(old)
	for object, uid := range uids {
		waitOnlyOwner(env, object, current)
		if env.Get(object).GetUID() != uid {
			t.Errorf("%T %s was recreated", object, object.GetName())
		}
	}
}

func TestSafeStartProviderIsScaledUpByFirstActivation(t *testing.T) {
	env, r := serialEnv(t), registry.New(t)
	policy := &extv1alpha1.ManagedResourceActivationPolicy{ObjectMeta: metav1.ObjectMeta{Name: "default"}}
	env.Delete(policy)
	policy = &extv1alpha1.ManagedResourceActivationPolicy{ObjectMeta: metav1.ObjectMeta{Name: "default"}}
	policy.Spec.Activate = []string{"none.example.org"}
	env.Create(policy)
	startOperator(env)
	name := "p-" + env.Namespace
	p := installPackage(env, pkgv1.Providers, name, pushRuntimeProvider(t, r, name, "v1.0.0", "SafeStart"))
	env.WaitCondition(p, "Healthy", "True", "AwaitingActivation")
	revision := currentRevision(env, p)
	deployment := runtimeObject(&appsv1.Deployment{}, revision.GetName())
	if ok, got := env.HasField(deployment, 0, "spec", "replicas")(); !ok {
		t.Errorf("before activation: %s", got)
	}

	framework.Update(env, policy, func(p *extv1alpha1.ManagedResourceActivationPolicy) {
		p.Spec.Activate = []string{"buckets." + name + ".*"}
	})
	env.WaitCondition(revision, "RuntimeActive", "True", "ActiveRuntime")
	env.Eventually("one replica", env.HasField(deployment, 1, "spec", "replicas"))
	env.WaitCondition(p, "Healthy", "False", "UnhealthyPackageRevision")
	waitHealthy(env, p)
}

func TestPodProblemIsReportedOnPackage(t *testing.T) {
	env, r := parallelEnv(t), registry.New(t)
	image := pushRuntimeProvider(t, r, env.Namespace, "v1.0.0")
	p := installPackage(env, pkgv1.Providers, env.Namespace, image)
	d := runtimeObject(&appsv1.Deployment{}, waitEstablished(env, p).GetName())
	env.Eventually("the Deployment", framework.Succeeds(func() error { return env.Client.Get(t.Context(), client.ObjectKeyFromObject(d), d) }))
	pod := runtimeObject(&corev1.Pod{ObjectMeta: d.Spec.Template.ObjectMeta, Spec: d.Spec.Template.Spec}, d.Name)
	env.Create(pod)
	for problem, status := range map[string]corev1.PodStatus{
		`cannot pull image "` + image: {ContainerStatuses: []corev1.ContainerStatus{{
			Name: "package-runtime", Image: image, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}},
		}}},
		"exit code 137 (OOMKilled)": {ContainerStatuses: []corev1.ContainerStatus{{
			Name: "package-runtime", LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}},
		}}},
		"cannot be scheduled: Insufficient cpu": {Conditions: []corev1.PodCondition{{
			Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: "Insufficient cpu",
		}}},
	} {
		pod.Status.Conditions, pod.Status.ContainerStatuses = status.Conditions, status.ContainerStatuses
		env.Must(env.Client.Status().Update(t.Context(), pod))
		env.WaitConditionMessage(p, "Healthy", problem)
		waitPackageEvent(env, p, "Warning", "SyncPackage", problem)
		waitPackageEvent(env, currentRevision(env, p), "Warning", "SyncPackage", problem)
	}
	waitPackageEvent(env, waitHealthy(env, p), "Normal", "SyncPackage", "runtime is healthy")
}

func TestImageConfigSelectsRuntimeConfigWithFixedNames(t *testing.T) {
	t.Parallel()
	for _, kind := range []*pkgv1.PackageKind{pkgv1.Providers, pkgv1.Functions} {
		t.Run(kind.Name, func(t *testing.T) {
			env, r := parallelEnv(t), registry.New(t)
			push := func(tag string) string {
				return r.MustPush(t, "acme/fixed:"+tag, registry.Package(registry.Meta(kind.Name, nil)))
			}
			p := installPackage(env, kind, "p-"+env.Namespace, push("v1.0.0"))
			old := waitHealthy(env, p)

			config, _ := createRuntimeConfig(env)
			framework.Update(env, config, func(c *v1beta1.DeploymentRuntimeConfig) {
				c.Spec.DeploymentTemplate = &v1beta1.DeploymentTemplate{Metadata: c.Spec.ServiceAccountTemplate.Metadata}
				c.Spec.ServiceTemplate = &v1beta1.ServiceTemplate{Metadata: c.Spec.ServiceAccountTemplate.Metadata}
			})
			env.Create(&v1beta1.ImageConfig{ObjectMeta: metav1.ObjectMeta{Name: env.Namespace}, Spec: v1beta1.ImageConfigSpec{
				MatchImages: []v1beta1.ImageMatch{{Prefix: r.Ref("acme/fixed")}},
				Runtime:     &v1beta1.ImageRuntime{ConfigRef: &pkgv1.RuntimeConfigReference{Name: config.Name}},
			}})
			reportAvailablePods(env, old, env.Namespace, 1)
			env.Eventually("the renamed Deployment to be deleted", env.HasField(runtimeObject(&appsv1.Deployment{}, old.GetName()), nil, "metadata", "uid"))
			env.Eventually("the ImageConfig in the status",
				env.HasField(old, []map[string]string{{"name": env.Namespace, "reason": "ConfigureRuntime"}}, "status", "appliedImageConfigRefs"))

			setImage(env, p, push("v2.0.0"))
			current := waitEstablished(env, p)
			waitOnlyOwner(env, runtimeObject(&appsv1.Deployment{}, env.Namespace), current)
			reportAvailablePods(env, current, env.Namespace, 1)
			waitOnlyOwner(env, runtimeObject(&corev1.Service{}, env.Namespace), current)
			waitOnlyOwner(env, runtimeObject(&corev1.ServiceAccount{}, env.Namespace), current)
		})
	}
}

func TestPullSecretsOfServiceAccountAreMerged(t *testing.T) {
	env, r := parallelEnv(t), registry.NewPrivate(t)
	env.Create(r.PullSecret(installation.Namespace, env.Namespace))
	own, injected := corev1.LocalObjectReference{Name: env.Namespace}, corev1.LocalObjectReference{Name: "injected"}
	p := installPackage(env, pkgv1.Providers, env.Namespace, pushRuntimeProvider(t, r, env.Namespace, "v1.0.0"), func(p pkgv1.Package) {
		p.CommonSpec().PackagePullSecrets = []corev1.LocalObjectReference{own}
	})
	revision := waitHealthy(env, p)
	account := runtimeObject(&corev1.ServiceAccount{}, revision.GetName())
	framework.Update(env, account, func(a *corev1.ServiceAccount) { a.ImagePullSecrets = []corev1.LocalObjectReference{injected} })
	env.Eventually("both pull secrets", env.HasField(account, []map[string]string{{"name": injected.Name}, {"name": own.Name}}, "imagePullSecrets"))
}

func TestProviderCertificates(t *testing.T) {
	env, r := parallelEnv(t), registry.New(t)
	name := env.Namespace
	revision := waitHealthy(env, installPackage(env, pkgv1.Providers, name, pushRuntimeProvider(t, r, name, "v1.0.0")))
	for field, request := range map[string]pki.Request{
		"tlsServerSecretName": {Use: x509.ExtKeyUsageServerAuth, DNSNames: []string{name, name + "." + installation.Namespace + ".svc"}},
		"tlsClientSecretName": {Use: x509.ExtKeyUsageClientAuth},
	} {
		secret := runtimeObject(&corev1.Secret{}, fmt.Sprint(env.Field(revision, "status", field)))
		env.Must(env.Client.Get(t.Context(), client.ObjectKeyFromObject(secret), secret))
		if _, err := request.Check(pki.PairFromSecret(secret.Data), pki.ParseBundle(secret.Data[pki.KeyBundle]), time.Now().AddDate(9, 0, 0)); err != nil {
			t.Errorf("status.%s: %v", field, err)
		}
	}
}

func TestExternalRuntimeCreatesNoObjects(t *testing.T) {
	env, r := serialEnv(t), registry.New(t)
	startOperator(env, func(o *app.Options, _ *rest.Config) { o.PackageRuntime = "Provider=External;Function=Deployment" })
	waitEstablished(env, installPackage(env, pkgv1.Providers, env.Namespace, pushRuntimeProvider(t, r, env.Namespace, "v1.0.0")))
	marker := r.MustPush(t, "acme/marker:v1.0.0", registry.Package(registry.Meta(pkgv1.KindFunction, nil)))
	waitHealthy(env, installPackage(env, pkgv1.Functions, "external-runtime-marker", marker))
	if n := runtimeWrites(env); n != 0 {
		t.Errorf("%d runtime objects were written for the Provider", n)
	}
}
