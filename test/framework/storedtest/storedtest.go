// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package storedtest records what one build of the operator has stored, and starts a later build on it.
//
// A recording is a directory with the objects from etcd, the buckets behind them, the images of their
// packages and the webhooks. A cluster can serve only one test, which calls [Env.Record] or [Env.Load].
package storedtest

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// The recordings contain these names, so they cannot change.
const (
	// Namespace has the namespaced objects. The inputs of a recording create it.
	Namespace = "team-a"
	// Function is the Function that the Compositions and Operations call.
	Function = "declared"
	// Host is the registry that the packages name. An ImageConfig redirects it to Env.Registry.
	Host = "registry.example.org"
)

// Options returns the options for framework.Main.
func Options() framework.Options {
	o := framework.DefaultOptions()
	o.ControlPlane.APIServerFlags["storage-media-type"] = []string{"application/json"}
	o.Setup = buckettest.Install
	return o
}

// Env has the parts of a cluster that are not recorded: the installation, the function, the provider and
// the registry. No operator runs yet.
type Env struct {
	*framework.Env

	Function *functions.Server
	Provider *buckettest.Provider
	Registry *registry.Registry

	dir string
	// The operator serves its webhooks at webhookAddress, and the API server calls them at webhookURL.
	webhookAddress, webhookURL string
}

// New prepares the cluster for the recording in dir.
func New(t *testing.T, dir string) *Env {
	t.Helper()
	env := &Env{Env: framework.New(t), Registry: registry.New(t), dir: dir}
	address, err := controlplane.FreeAddress(t.Context())
	env.Must(err)
	_, port, err := net.SplitHostPort(address)
	env.Must(err)
	env.webhookAddress, env.webhookURL = address, "https://localhost:"+port
	env.Namespace = Namespace
	env.Provider = buckettest.Start(env.Env)
	env.Function = env.ServeFunction(Function, Compose)
	revision := &pkgv1.FunctionRevision{Name: Function + "-1"}
	capable := client.RawPatch(types.MergePatchType, []byte(`{"status": {"capabilities": ["composition", "operation"]}}`))
	env.Must(env.Client.Status().Patch(t.Context(), revision, capable))
	env.Create(&unstructured.Unstructured{Object: env.ParseYAML(`{apiVersion: pkg.crossplane.io/v1beta1, kind: ImageConfig, metadata: {name: mirror},
		spec: {matchImages: [{prefix: %s/}], rewriteImage: {prefix: "%s/"}}}`, Host, env.Registry.Host)})
	return env
}

// StartShippedOperator runs an operator whose options differ from the defaults only in addresses, the
// trusted registry CA and the log level.
func (env *Env) StartShippedOperator() {
	env.T.Helper()
	ca, err := registry.WriteCA(env.T.TempDir())
	env.Must(err)
	operator := env.StartOperator(func(o *app.Options, _ *rest.Config) {
		*o = app.NewOptions()
		o.HealthProbeBindAddress = "0"
		o.LogLevel = app.LogLevelError
		o.WebhookBindAddress = env.webhookAddress
		o.WebhookURL = env.webhookURL
		o.Registry.CABundlePath = ca
	})
	// The operator must stop before the ImageConfig is deleted, or it would pull from Host.
	env.T.Cleanup(operator.Stop)
}

// Record starts the operator, calls scenario, and writes all that has been created since to the directory.
// orphans names the buckets that the scenario leaves without a managed resource.
func (env *Env) Record(scenario func(), orphans ...string) {
	env.T.Helper()
	installed, err := env.Cluster.Plane.ReadEtcd(env.T.Context())
	env.Must(err)
	env.Must(os.Mkdir(env.dir, 0o750)) // This fails for an existing recording.
	env.StartShippedOperator()
	scenario()
	env.Settle()
	env.recordObjects(installed)
	env.recordBuckets(orphans)
	env.recordWebhooks()
}

// Load restores the recording. The caller then starts the operator.
func (env *Env) Load() Upgrade {
	env.T.Helper()
	ctx := env.T.Context()
	// Both would delete an object whose owner is not loaded yet.
	env.Must(env.Cluster.Plane.StopControllerManager())
	env.Must(env.Cluster.StopRBACManager())
	env.loadImages()
	env.loadBuckets()
	objects := env.loadObjects()
	env.loadWebhooks()
	env.Must(env.Cluster.Plane.RestartControllerManager(ctx))
	env.Must(env.Cluster.RestartRBACManager(ctx))
	env.waitForAccess(objects)
	u := Upgrade{Env: env, Stored: objects}
	u.loaded = u.inventory()
	return u
}

// lacks reports whether the recording has no file or directory of the name.
func (env *Env) lacks(name string) bool {
	_, err := os.Stat(filepath.Join(env.dir, name))
	return errors.Is(err, os.ErrNotExist)
}

func (env *Env) writeYAML(path string, value any) {
	env.T.Helper()
	text, err := yaml.Marshal(value)
	env.Must(err)
	env.Must(os.WriteFile(path, append([]byte("# Recorded by TestRecord. Never edit or regenerate this file.\n"), text...), 0o600))
}

func (env *Env) readYAML(path string, value any) {
	env.T.Helper()
	text, err := os.ReadFile(path)
	env.Must(err)
	env.Must(yaml.UnmarshalStrict(text, value))
}
