// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package render

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	operatorapp "github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/function/scheduler"
	"github.com/crosswatch-io/crosswatch/internal/plugin/manifest"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/autoready"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/environment"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/expressions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/patches"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/templates"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// exampleCluster runs all examples of the repository. It has its own control plane, because the
// examples use fixed names and extend the operator's permissions.
type exampleCluster struct {
	*framework.Env

	manifests []*unstructured.Unstructured
	// servers are the functions that the operator calls. functionsFile describes the same functions,
	// served without TLS.
	servers       map[string]*functions.Server
	functionsFile string
	// applied maps an appliedKey to the last object that the operator sent for an XR or Operation.
	applied sync.Map
}

func startExampleCluster(t *testing.T) *exampleCluster {
	t.Helper()
	plane := framework.StartControlPlane(t, controlplane.Config{ControllerManager: true})
	installed, err := installation.Install(t.Context(), plane, framework.Path("config/default"))
	framework.Must(t, err)
	c := &exampleCluster{Env: &framework.Env{T: t, Cluster: &framework.Cluster{Installation: installed}, Client: installed.Admin}}
	c.loadManifests()
	c.serveFunctions()
	// This replaces the role that the RBAC manager creates for the example's Provider.
	c.Must(c.Client.Create(t.Context(), &rbacv1.ClusterRole{
		ObjectMeta: metav1.ObjectMeta{Name: "buckets", Labels: map[string]string{"crosswatch.io/aggregate-to-crosswatch": "true"}},
		Rules:      []rbacv1.PolicyRule{{APIGroups: []string{"storage.example.org"}, Resources: []string{"buckets"}, Verbs: []string{"*"}}},
	}))

	// XRs and claims can be created only once the operator has defined their kinds.
	var pending []*unstructured.Unstructured
	for _, object := range c.manifests {
		if c.create(object) != nil {
			pending = append(pending, object)
		}
	}
	operator := c.StartOperator(framework.NoGracePeriod, framework.ExactCounts, framework.RetryAfter(time.Second), func(_ *operatorapp.Options, cfg *rest.Config) {
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper { return applyRecorder{next, &c.applied} })
	})
	t.Cleanup(operator.Stop)
	for _, object := range pending {
		c.Eventually("the creation of "+appliedKey(object), framework.Succeeds(func() error { return c.create(object) }))
	}
	return c
}

// loadManifests reads all examples, except for the objects that install or configure packages, and
// the updates that replace another example.
func (c *exampleCluster) loadManifests() {
	for _, root := range []string{"examples", "config/samples"} {
		c.Must(filepath.WalkDir(framework.Path(root), func(path string, _ fs.DirEntry, err error) error {
			if path == framework.Path("examples/gitops") || path == framework.Path("examples/ci") {
				return fs.SkipDir // They are inputs of Argo CD, Flux and GitHub Actions.
			}
			if err != nil || filepath.Ext(path) != ".yaml" || slices.Contains([]string{"demo", "updates"}, filepath.Base(filepath.Dir(path))) {
				return err
			}
			content, err := os.ReadFile(path)
			c.Must(err)
			deterministic := strings.ReplaceAll(string(content), "{{ randAlphaNum 32 }}", "not-random")
			objects, err := manifest.Load(strings.NewReader(deterministic), "-")
			c.manifests = append(c.manifests, objects...)
			return err
		}))
	}
	skipped := []string{"kustomize.config.k8s.io", "pkg.crossplane.io", "meta.pkg.crossplane.io", "admissionregistration.k8s.io", "storage.example.org"}
	c.manifests = slices.DeleteFunc(c.manifests, func(u *unstructured.Unstructured) bool {
		return slices.Contains(skipped, u.GroupVersionKind().Group)
	})
}

func (c *exampleCluster) serveFunctions() {
	c.servers = map[string]*functions.Server{}
	var manifests []*unstructured.Unstructured
	for name, handler := range map[string]functions.Handler{
		"function-patch-and-transform": patches.Handle,
		"function-go-templating":       templates.Handle,
		"function-cel":                 expressions.Handle,
		"function-environment-configs": environment.Handle,
		"function-auto-ready":          autoready.Handle,
		"acme-function-patch":          patches.Handle,
		"acme-function-ready":          autoready.Handle,
		"scheduler": func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			return scheduler.Server{}.RunFunction(c.T.Context(), req)
		},
	} {
		c.servers[name] = c.installFunction(name, handler)
		fn := c.Object(schema.FromAPIVersionAndKind("pkg.crossplane.io/v1", "Function"), name)
		fn.SetAnnotations(map[string]string{
			pkgv1.AnnotationRuntime:                  pkgv1.RuntimeDevelopment,
			pkgv1.AnnotationRuntimeDevelopmentTarget: functions.Serve(c.T, handler, functions.Options{}).Target(),
		})
		manifests = append(manifests, fn)
	}
	c.functionsFile = c.file(manifests...)
}

// installFunction serves a function that both Compositions and Operations may use.
func (c *exampleCluster) installFunction(name string, handler functions.Handler) *functions.Server {
	server, err := c.Cluster.Serve(c.T.Context(), handler)
	c.Must(err)
	c.T.Cleanup(server.Stop)
	created, err := c.Cluster.RegisterFunction(c.T.Context(), name, server.Target())
	c.Must(err)
	revision := created[1].(*pkgv1.FunctionRevision)
	revision.Status.Capabilities = []string{pkgv1.CapabilityComposition, pkgv1.CapabilityOperation}
	c.Must(c.Client.Status().Update(c.T.Context(), revision))
	return server
}

func (c *exampleCluster) create(object *unstructured.Unstructured) error {
	object = object.DeepCopy()
	if object.GetNamespace() == "" {
		object.SetNamespace(metav1.NamespaceDefault) // ignored for cluster-scoped kinds
	}
	return c.Client.Create(c.T.Context(), object)
}

func (c *exampleCluster) list(apiVersion, kind string, options ...client.ListOption) []*unstructured.Unstructured {
	list := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": apiVersion, "kind": kind + "List"}}
	c.Eventually("a list of "+kind, framework.Succeeds(func() error { return c.Client.List(c.T.Context(), list, options...) }))
	var objects []*unstructured.Unstructured
	for i := range list.Items {
		objects = append(objects, &list.Items[i])
	}
	return objects
}

// file writes the objects to a temporary file and returns its path.
func (c *exampleCluster) file(objects ...*unstructured.Unstructured) string {
	var stream bytes.Buffer
	for _, object := range objects {
		stream.WriteString("---\n")
		c.Must(json.NewEncoder(&stream).Encode(object))
	}
	path := filepath.Join(c.T.TempDir(), "objects.yaml")
	c.Must(os.WriteFile(path, stream.Bytes(), 0o600))
	return path
}

func appliedKey(u *unstructured.Unstructured) string {
	return u.GetKind() + " " + u.GetNamespace() + "/" + u.GetName()
}

// applyRecorder stores the bodies of the server-side applies of desired resources.
type applyRecorder struct {
	next    http.RoundTripper
	applied *sync.Map
}

func (r applyRecorder) RoundTrip(req *http.Request) (*http.Response, error) {
	manager := req.URL.Query().Get("fieldManager")
	isDesired := strings.HasPrefix(manager, v1.ComposedFieldManagerPrefix) || opsv1alpha1.IsFieldManager(manager)
	if isDesired && req.Header.Get("Content-Type") == string(types.ApplyPatchType) {
		body, err := req.GetBody()
		if err != nil {
			return nil, err
		}
		objects, err := manifest.Load(body, "-")
		if err != nil {
			return nil, err
		}
		objects[0].SetResourceVersion("") // a precondition of the request, not content
		r.applied.Store(appliedKey(objects[0]), objects[0])
	}
	return r.next.RoundTrip(req)
}
