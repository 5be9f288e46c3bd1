// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"crypto/x509"
	"fmt"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/pki"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// reportAvailablePods sets the Deployment's status and waits until the revision reflects it, which
// proves that the runtime controller has reconciled the revision.
func reportAvailablePods(env *framework.Env, revision pkgv1.Revision, deployment string, pods int) {
	env.T.Helper()
	patch := fmt.Appendf(nil, `{"status":{"replicas":1,"readyReplicas":%d,"availableReplicas":%[1]d}}`, pods)
	env.Eventually("the Deployment", framework.Succeeds(func() error {
		return env.Client.Status().Patch(env.T.Context(), pkgtest.RuntimeObject(&appsv1.Deployment{}, deployment), client.RawPatch(types.MergePatchType, patch))
	}))
	if pods == 0 {
		env.WaitCondition(revision, "RuntimeHealthy", "False", "UnhealthyPackageRevision")
	} else {
		env.WaitCondition(revision, "RuntimeHealthy", "True", "HealthyPackageRevision")
	}
}

func TestProvidersShareServiceAccount(t *testing.T) {
	label.Mark(t, label.Safety)
	env, r := framework.Parallel(t), registry.New(t)
	_, useConfig := pkgtest.CreateRuntimeConfig(env)
	install := func(name string) (pkgv1.Package, pkgv1.Revision) {
		p := pkgtest.Install(env, pkgv1.Providers, name, pkgtest.PushProvider(t, r, name, "v1.0.0"), useConfig)
		revision := pkgtest.WaitHealthy(env, p)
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
	account := pkgtest.RuntimeObject(&corev1.ServiceAccount{}, env.Namespace)
	uid := env.Get(account).GetUID()

	reconcileBoth := func() {
		for _, revision := range []pkgv1.Revision{firstRevision, secondRevision} {
			reportAvailablePods(env, revision, revision.GetName(), 0)
			reportAvailablePods(env, revision, revision.GetName(), 1)
		}
	}
	reconcileBoth() // The first Provider has yet to observe the second.
	atRest, err := env.AuditLog.FromNow()
	env.Must(err)
	reconcileBoth()
	if all, more := pkgtest.RuntimeWrites(env, env.AuditLog), pkgtest.RuntimeWrites(env, atRest); all == 0 || more != 0 {
		t.Errorf("%d writes to install, and %d more at rest", all-more, more)
	}

	env.Delete(first)
	pkgtest.WaitOnlyOwner(env, account, secondRevision)
	if env.Get(account).GetUID() != uid {
		t.Error("the ServiceAccount was recreated")
	}
}

func TestPodProblemIsReportedOnPackage(t *testing.T) {
	env, r := framework.Parallel(t), registry.New(t)
	image := pkgtest.PushProvider(t, r, env.Namespace, "v1.0.0")
	p := pkgtest.Install(env, pkgv1.Providers, env.Namespace, image)
	d := pkgtest.RuntimeObject(&appsv1.Deployment{}, pkgtest.WaitEstablished(env, p).GetName())
	env.Eventually("the Deployment", framework.Succeeds(func() error { return env.Client.Get(t.Context(), client.ObjectKeyFromObject(d), d) }))
	pod := pkgtest.RuntimeObject(&corev1.Pod{ObjectMeta: d.Spec.Template.ObjectMeta, Spec: d.Spec.Template.Spec}, d.Name)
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
		pkgtest.WaitEvent(env, p, "Warning", "SyncPackage", problem)
		pkgtest.WaitEvent(env, pkgtest.CurrentRevision(env, p), "Warning", "SyncPackage", problem)
	}
	pkgtest.WaitEvent(env, pkgtest.WaitHealthy(env, p), "Normal", "SyncPackage", "runtime is healthy")
}

func TestImageConfigSelectsRuntimeConfigWithFixedNames(t *testing.T) {
	t.Parallel()
	for _, kind := range []*pkgv1.PackageKind{pkgv1.Providers, pkgv1.Functions} {
		t.Run(kind.Name, func(t *testing.T) {
			env, r := framework.Parallel(t), registry.New(t)
			push := func(tag string) string {
				return r.MustPush(t, "acme/fixed:"+tag, registry.Package(registry.Meta(kind.Name, nil)))
			}
			p := pkgtest.Install(env, kind, "p-"+env.Namespace, push("v1.0.0"))
			old := pkgtest.WaitHealthy(env, p)

			config, _ := pkgtest.CreateRuntimeConfig(env)
			framework.Update(env, config, func(c *v1beta1.DeploymentRuntimeConfig) {
				c.Spec.DeploymentTemplate = &v1beta1.DeploymentTemplate{Metadata: c.Spec.ServiceAccountTemplate.Metadata}
				c.Spec.ServiceTemplate = &v1beta1.ServiceTemplate{Metadata: c.Spec.ServiceAccountTemplate.Metadata}
			})
			env.Create(&v1beta1.ImageConfig{Name: env.Namespace, Spec: v1beta1.ImageConfigSpec{
				MatchImages: []v1beta1.ImageMatch{{Prefix: r.Ref("acme/fixed")}},
				Runtime:     &v1beta1.ImageRuntime{ConfigRef: &pkgv1.RuntimeConfigReference{Name: config.Name}},
			}})
			reportAvailablePods(env, old, env.Namespace, 1)
			env.Eventually("the renamed Deployment to be deleted", env.HasField(pkgtest.RuntimeObject(&appsv1.Deployment{}, old.GetName()), nil, "metadata", "uid"))
			env.Eventually("the ImageConfig in the status",
				env.HasField(old, []map[string]string{{"name": env.Namespace, "reason": "ConfigureRuntime"}}, "status", "appliedImageConfigRefs"))

			pkgtest.SetImage(env, p, push("v2.0.0"))
			current := pkgtest.WaitEstablished(env, p)
			pkgtest.WaitOnlyOwner(env, pkgtest.RuntimeObject(&appsv1.Deployment{}, env.Namespace), current)
			reportAvailablePods(env, current, env.Namespace, 1)
			pkgtest.WaitOnlyOwner(env, pkgtest.RuntimeObject(&corev1.Service{}, env.Namespace), current)
			pkgtest.WaitOnlyOwner(env, pkgtest.RuntimeObject(&corev1.ServiceAccount{}, env.Namespace), current)
		})
	}
}

func TestPullSecretsOfServiceAccountAreMerged(t *testing.T) {
	env, r := framework.Parallel(t), registry.NewPrivate(t)
	env.Create(r.PullSecret(installation.Namespace, env.Namespace))
	own, injected := corev1.LocalObjectReference{Name: env.Namespace}, corev1.LocalObjectReference{Name: "injected"}
	p := pkgtest.Install(env, pkgv1.Providers, env.Namespace, pkgtest.PushProvider(t, r, env.Namespace, "v1.0.0"), func(p pkgv1.Package) {
		p.CommonSpec().PackagePullSecrets = []corev1.LocalObjectReference{own}
	})
	revision := pkgtest.WaitHealthy(env, p)
	account := pkgtest.RuntimeObject(&corev1.ServiceAccount{}, revision.GetName())
	framework.Update(env, account, func(a *corev1.ServiceAccount) { a.ImagePullSecrets = []corev1.LocalObjectReference{injected} })
	env.Eventually("both pull secrets", env.HasField(account, []map[string]string{{"name": injected.Name}, {"name": own.Name}}, "imagePullSecrets"))
}

func TestProviderCertificates(t *testing.T) {
	env, r := framework.Parallel(t), registry.New(t)
	name := env.Namespace
	revision := pkgtest.WaitHealthy(env, pkgtest.Install(env, pkgv1.Providers, name, pkgtest.PushProvider(t, r, name, "v1.0.0")))
	for field, request := range map[string]pki.Request{
		"tlsServerSecretName": {Use: x509.ExtKeyUsageServerAuth, DNSNames: []string{name, name + "." + installation.Namespace + ".svc"}},
		"tlsClientSecretName": {Use: x509.ExtKeyUsageClientAuth},
	} {
		secret := pkgtest.RuntimeObject(&corev1.Secret{}, fmt.Sprint(env.Field(revision, "status", field)))
		env.Must(env.Client.Get(t.Context(), client.ObjectKeyFromObject(secret), secret))
		if _, err := request.Check(pki.PairFromSecret(secret.Data), pki.ParseBundle(secret.Data[pki.KeyBundle]), time.Now().AddDate(9, 0, 0)); err != nil {
			t.Errorf("status.%s: %v", field, err)
		}
	}
}
