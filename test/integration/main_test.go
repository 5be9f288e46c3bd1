// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// These kinds exist before the garbage collector starts, which takes up to 30 seconds to discover a
// later one. Each test has its own Compositions, so its XRs and claims must reference one by name.
var (
	appKind   = kindOf("App")   // namespaced
	xTeamKind = kindOf("XTeam") // LegacyCluster
	teamKind  = kindOf("Team")  // the claim of XTeam
)

// gracePeriod is the shipped deletion grace period.
var gracePeriod = app.NewOptions().DeletionGracePeriod

// A test that restarts the operator or the garbage collector, or that disturbs the watch of a kind
// that other tests use, must not be parallel.
var (
	operator *framework.Operator
	// proxy forwards all of the operator's requests.
	proxy *faults.Proxy

	webhookAddress string
	caBundlePath   string // the CA of all test registries
)

func kindOf(kind string) schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: framework.Group, Version: "v1", Kind: kind}
}

func TestMain(m *testing.M) {
	// The tests mostly wait for grace periods, so more of them run at once than there are CPUs.
	if err := flag.Set("test.parallel", "12"); err != nil {
		panic(err)
	}
	var dir string
	o := framework.DefaultOptions()
	o.Setup = func(ctx context.Context, c *framework.Cluster) (err error) {
		if dir, err = os.MkdirTemp("", "crosswatch-registry-"); err != nil {
			return err
		}
		if caBundlePath, err = registry.WriteCA(dir); err != nil {
			return err
		}
		if webhookAddress, err = controlplane.FreeAddress(ctx); err != nil {
			return err
		}
		cfg, err := c.OperatorConfig(ctx)
		if err != nil {
			return err
		}
		if proxy, err = faults.Start(cfg, 1); err != nil {
			return err
		}
		startOperator()
		return defineSharedKinds(ctx, c)
	}
	o.Teardown = func() error {
		operator.Stop()
		return errors.Join(proxy.Stop(), os.RemoveAll(dir))
	}
	os.Exit(framework.Main(m, o))
}

// startOperator starts the shared operator. Its options differ from the defaults only in how it
// connects to the test's webhooks, functions and registries, and in its logs.
func startOperator() {
	o := app.NewOptions()
	_, port, _ := net.SplitHostPort(webhookAddress)
	o.WebhookBindAddress, o.WebhookURL = webhookAddress, "https://localhost:"+port
	o.HealthProbeBindAddress = "0"
	o.AllowDevelopmentFunctions = true
	o.Registry.CABundlePath = caBundlePath
	o.LogLevel = app.LogLevelError
	operator = framework.RunOperator(proxy.Config(), o, func(format string, args ...any) { panic(fmt.Sprintf(format, args...)) })
}

func restartOperator() {
	operator.Stop()
	startOperator()
}

func defineSharedKinds(ctx context.Context, c *framework.Cluster) error {
	teams := framework.XRD(xTeamKind.Kind, v1.ScopeLegacyCluster, framework.OpenSchema)
	teams.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: teamKind.Kind, Plural: "teams"}
	err := errors.Join(
		c.Admin.Create(ctx, teams),
		c.Admin.Create(ctx, framework.XRD(appKind.Kind, v1.ScopeNamespaced, framework.OpenSchema)),
	)
	if err != nil {
		return err
	}
	for _, condition := range [][]string{
		{"--for=condition=Established", "xrd", "--all"},
		{"--for=condition=Offered", "xrd", teams.Name},
		{"--for=jsonpath={.webhooks[0].failurePolicy}=Fail", "validatingwebhookconfiguration/crossplane-no-usages"},
	} {
		if _, err := c.Plane.Kubectl(ctx, append([]string{"wait", "--timeout=2m"}, condition...)...); err != nil {
			return err
		}
	}
	return c.Plane.RestartControllerManager(ctx)
}

// testEnv is one test's namespace on the shared cluster.
type testEnv struct{ *framework.Env }

// parallelEnv marks the test as parallel and creates its namespace.
func parallelEnv(t *testing.T) testEnv {
	t.Helper()
	t.Parallel()
	return serialEnv(t)
}

// serialEnv creates the namespace of a test that runs alone.
func serialEnv(t *testing.T) testEnv {
	t.Helper()
	return testEnv{framework.New(t)}
}

// serve runs a function until the test ends, and returns the name of its Function.
func (env testEnv) serve(name string, handler functions.Handler) string {
	env.T.Helper()
	server, err := functions.Start(handler, functions.Options{})
	env.Must(err)
	env.T.Cleanup(server.Stop)
	name += "-" + env.Namespace
	env.Create(&pkgv1.Function{
		ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: map[string]string{
			pkgv1.AnnotationRuntime: pkgv1.RuntimeDevelopment, pkgv1.AnnotationRuntimeDevelopmentTarget: server.Target(),
		}},
		Spec: pkgv1.FunctionSpec{PackageSpec: pkgv1.PackageSpec{Package: "registry.example.org/" + name + ":v1"}},
	})
	return name
}

// compose creates a Composition whose only step is the handler, and returns its name.
func (env testEnv) compose(kind schema.GroupVersionKind, name string, handler functions.Handler) string {
	env.T.Helper()
	return env.AddComposition(kind, name, framework.Step(env.serve(name, handler), nil))
}

// patch applies a JSON merge patch.
func (env testEnv) patch(obj client.Object, format string, args ...any) {
	env.T.Helper()
	env.Must(env.Client.Patch(env.T.Context(), obj, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, format, args...))))
}

// reconcile waits for a reconcile of the XR that starts after the call.
func (env testEnv) reconcile(xr client.Object) {
	env.T.Helper()
	token := time.Now().String()
	env.patch(xr, `{"metadata":{"annotations":{%q:%q}}}`, v1.AnnotationReconcileRequestedAt, token)
	env.Eventually("a reconcile of "+xr.GetName(), env.HasField(xr, token, "status", "lastHandledReconcileAt"))
}

// uid waits until the object exists, and returns its UID.
func (env testEnv) uid(obj client.Object) (uid types.UID) {
	env.T.Helper()
	env.Eventually(obj.GetName()+" to exist", func() (bool, string) {
		uid = env.Get(obj).GetUID()
		return uid != "", "not found"
	})
	return uid
}

// intact is a check that the object has the UID and is not being deleted.
func (env testEnv) intact(obj client.Object, uid types.UID) framework.Check {
	return func() (bool, string) {
		got := env.Get(obj)
		return got.GetUID() == uid && got.GetDeletionTimestamp() == nil,
			fmt.Sprintf("%s has UID %q and deletionTimestamp %v, want UID %q", obj.GetName(), got.GetUID(), got.GetDeletionTimestamp(), uid)
	}
}

// gone is a check that the object does not exist.
func (env testEnv) gone(obj client.Object) framework.Check {
	return func() (bool, string) {
		got := env.Get(obj)
		return got.GetUID() == "", fmt.Sprintf("%s exists with deletionTimestamp %v and finalizers %v", obj.GetName(), got.GetDeletionTimestamp(), got.GetFinalizers())
	}
}
