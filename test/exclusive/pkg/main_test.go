// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package pkg_test

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// caBundlePath is the file with the CA of all test registries.
var caBundlePath string

// sharedOperator runs while at least one parallel test does. Serial tests never overlap with those.
var sharedOperator struct {
	sync.Mutex
	operator *framework.Operator
	users    int
}

// sharedOperatorFailed is set if the shared operator exits early.
var sharedOperatorFailed atomic.Bool

func TestMain(m *testing.M) {
	var dir string
	o := framework.DefaultOptions()
	o.Setup = func(context.Context, *framework.Cluster) (err error) {
		if dir, err = os.MkdirTemp("", "crosswatch-registry-"); err != nil {
			return err
		}
		caBundlePath, err = registry.WriteCA(dir)
		return err
	}
	o.Teardown = func() error { return os.RemoveAll(dir) }
	os.Exit(framework.Main(m, o))
}

func withPackageManager(o *app.Options, _ *rest.Config) {
	o.FunctionRuntime = app.FunctionRuntimeDeployment
	o.AllowDevelopmentFunctions = true
	o.Registry.CABundlePath = caBundlePath
}

// parallelEnv marks the test as parallel and runs it against the shared operator.
func parallelEnv(t *testing.T) *framework.Env {
	t.Helper()
	t.Parallel()
	env := framework.New(t)
	cfg, err := env.Cluster.OperatorConfig(t.Context())
	env.Must(err)
	s := &sharedOperator
	s.Lock()
	defer s.Unlock()
	if s.users++; s.users == 1 {
		o := framework.OperatorOptions()
		withPackageManager(&o, cfg)
		s.operator = framework.RunOperator(cfg, o, func(format string, args ...any) {
			fmt.Fprintf(os.Stderr, format+"\n", args...)
			sharedOperatorFailed.Store(true)
		})
	}
	t.Cleanup(func() {
		s.Lock()
		defer s.Unlock()
		if s.users--; s.users == 0 {
			s.operator.Stop()
		}
		if sharedOperatorFailed.Load() {
			t.Error("the shared operator exited")
		}
	})
	return env
}

// serialEnv is for tests that start their own operators.
func serialEnv(t *testing.T) *framework.Env {
	t.Helper()
	return framework.New(t)
}

// startOperator runs an operator with the package manager and an empty package cache.
func startOperator(env *framework.Env, options ...framework.OperatorOption) *framework.Operator {
	env.T.Helper()
	return env.StartOperator(append([]framework.OperatorOption{withPackageManager}, options...)...)
}

// installPackage creates a package, which is deleted when the test ends.
func installPackage(env *framework.Env, kind *pkgv1.PackageKind, name, image string, edits ...func(pkgv1.Package)) pkgv1.Package {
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

func setImage(env *framework.Env, p pkgv1.Package, image string) {
	env.T.Helper()
	framework.Update(env, p, func(p pkgv1.Package) { p.CommonSpec().Package = image })
}

// currentRevision waits for the revision of the package's current spec. It also refreshes p.
func currentRevision(env *framework.Env, p pkgv1.Package) pkgv1.Revision {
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

// waitEstablished waits until the package's current revision is RevisionHealthy, and returns it.
func waitEstablished(env *framework.Env, p pkgv1.Package) (revision pkgv1.Revision) {
	env.T.Helper()
	env.Eventually(p.GetName()+" to be established", func() (bool, string) {
		revision = currentRevision(env, p)
		c := revision.CommonStatus().GetCondition("RevisionHealthy")
		return c.Status == corev1.ConditionTrue && c.ObservedGeneration == revision.GetGeneration(), fmt.Sprint(revision.CommonStatus().Conditions)
	})
	return revision
}

// waitHealthy marks the package's Deployment available, waits until the package is healthy, and
// returns its current revision.
func waitHealthy(env *framework.Env, p pkgv1.Package) (revision pkgv1.Revision) {
	env.T.Helper()
	env.Eventually(p.GetName()+" to be healthy", func() (bool, string) {
		revision = currentRevision(env, p)
		markDeploymentsAvailable(env, revision)
		c := p.CommonStatus().GetCondition("Healthy")
		return c.Status == corev1.ConditionTrue, fmt.Sprint(c)
	})
	return revision
}

// markDeploymentsAvailable stands in for the Deployment controller and the kubelet.
func markDeploymentsAvailable(env *framework.Env, revision pkgv1.Revision) {
	env.T.Helper()
	list := &appsv1.DeploymentList{}
	env.Must(env.Client.List(env.T.Context(), list))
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

// waitPackageEvent waits for an event about a package or a revision whose note contains the text.
func waitPackageEvent(env *framework.Env, object client.Object, eventType, reason, text string) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("a %s event %s with %q", eventType, reason, text), func() (bool, string) {
		list := &eventsv1.EventList{}
		env.Must(env.Client.List(env.T.Context(), list, client.MatchingFields{"regarding.uid": string(object.GetUID()), "type": eventType, "reason": reason}))
		return slices.ContainsFunc(list.Items, func(e eventsv1.Event) bool { return strings.Contains(e.Note, text) }), fmt.Sprint(list.Items)
	})
}
