// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package releasetest rolls out templates to XRs that hold data, and checks which data survives.
package releasetest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"text/template"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// DataLine composes the managed resource whose data the tests check.
const DataLine = `data: {{mr "data" ""}}`

// Env has the fixtures of the rollouts whose XRs hold data. Its pipelines render templates.
type Env struct {
	*rollouttest.Env

	Data    holdtest.Fixture
	Kind    schema.GroupVersionKind // of the managed resources
	Buckets []string

	suspension atomic.Pointer[suspension]
	resumed    atomic.Bool
}

// A suspension blocks the next function call for one XR.
type suspension struct {
	xr  string
	end chan struct{}
}

// New starts a parallel test whose templates compose managed resources of the kind.
func New(t *testing.T, kind schema.GroupVersionKind) *Env {
	t.Helper()
	base := framework.Parallel(t)
	env := &Env{Env: &rollouttest.Env{Env: base}, Data: holdtest.Fixture{Env: base, Provider: buckettest.Start(base)}, Kind: kind}
	env.Server = env.ServeFunction("template", env.render)
	return env
}

// render executes a template of a YAML map from resource names to objects. The key "status" has the
// XR's status instead.
func (env *Env) render(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	if s := env.suspension.Load(); s != nil && s.xr == functions.XR(req).Name && env.suspension.CompareAndSwap(s, nil) {
		<-s.end
	}
	rsp := respond.To(req)
	respond.TTL(rsp, time.Hour)
	parsed, err := template.New("").Funcs(env.templateFuncs(req, rsp)).Parse(req.GetInput().GetFields()["template"].GetStringValue())
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	if err := parsed.Execute(&text, nil); err != nil {
		return nil, err
	}
	var objects map[string]map[string]any
	if err := yaml.Unmarshal(text.Bytes(), &objects); err != nil {
		return nil, err
	}
	for name, object := range objects {
		if name == "status" {
			respond.Status(rsp, object)
		} else {
			respond.Desire(rsp, name, object, fnv1.Ready_READY_TRUE)
		}
	}
	return rsp, nil
}

// templateFuncs returns functions that read a string by its dotted path, set a field of the response,
// or print a managed resource with the external name "<XR>-<suffix>".
func (env *Env) templateFuncs(req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse) template.FuncMap {
	field := func(object map[string]any, path string) string {
		value, _, _ := unstructured.NestedString(object, strings.Split(path, ".")...)
		return value
	}
	require := func(s respond.Selector, path string) string {
		respond.Require(rsp, s.Name, s)
		if found, _ := respond.Required(req, s.Name); len(found) > 0 {
			return field(found[0], path)
		}
		return ""
	}
	return template.FuncMap{
		"xr": func(path string) string { return field(respond.Observed(req), path) },
		"observed": func(name, path string) string {
			object, _ := respond.ObservedComposed(req, name)
			return field(object, path)
		},
		"environment": func(key string) string {
			return require(respond.Selector{APIVersion: "apiextensions.crossplane.io/v1beta1", Kind: "EnvironmentConfig", Name: env.Namespace}, "data."+key)
		},
		"app": func(name, path string) string {
			return require(respond.Selector{APIVersion: framework.AppKind.GroupVersion().String(), Kind: framework.AppKind.Kind, Namespace: env.Namespace, Name: name}, path)
		},
		"unready":  func() string { respond.Ready(rsp, fnv1.Ready_READY_FALSE); return "" },
		"fatal":    func() string { respond.Fatal(rsp, "the template is broken"); return "" },
		"shortTTL": func() string { respond.TTL(rsp, time.Second); return "" },
		"uncached": func() string { respond.TTL(rsp, 0); return "" },
		"resumed":  func() bool { respond.TTL(rsp, 0); return env.resumed.Load() },
		"mr": func(suffix, fields string) (string, error) {
			var spec map[string]any
			if err := yaml.Unmarshal([]byte(fields), &spec); err != nil {
				return "", err
			}
			raw, err := json.Marshal(env.Data.Provider.Manifest(env.Kind, "", functions.XR(req).Name+"-"+suffix, spec))
			return string(raw), err
		},
	}
}

// LineIf renders the line only if the template condition is true.
func LineIf(condition, line string) string { return "{{if " + condition + "}}" + line + "{{end}}" }

// SizedLine is DataLine with spec.forProvider.size.
func SizedLine(size string) string { return `data: {{mr "data" "forProvider: {size: ` + size + `}"}}` }

// VersionLine composes a ConfigMap, so that a revision changes each XR.
func VersionLine(version string) string {
	return "version: {apiVersion: v1, kind: ConfigMap, data: {version: " + version + "}}"
}

// NestedLine composes the App "<XR>-nested", with further fields of its spec.
func NestedLine(c *v1.Composition, fields string) string {
	return fmt.Sprintf(`nested: {apiVersion: %s, kind: %s, metadata: {name: {{xr "metadata.name"}}-nested}, spec: {crossplane: {compositionRef: {name: %s}}, %s}}`,
		framework.AppKind.GroupVersion(), framework.AppKind.Kind, c.Name, fields)
}

// TemplateStep returns a pipeline step that renders the lines.
func (env *Env) TemplateStep(lines ...string) v1.PipelineStep {
	return framework.Step(env.FunctionName("template"), map[string]any{"template": strings.Join(lines, "\n")})
}

// DefineTemplate creates a Composition. The policy will govern the last one, unless the test sets another.
func (env *Env) DefineTemplate(name string, lines ...string) *v1.Composition {
	env.T.Helper()
	env.Composition = installation.Composition(framework.AppKind, env.TemplateStep(lines...))
	env.Composition.Name = env.Namespace + "-" + name
	rollouttest.ShortenGracePeriod(env.Composition)
	env.Create(env.Composition)
	return env.Composition
}

// Release replaces the template, and returns the policy's new target revision.
func (env *Env) Release(lines ...string) string {
	env.T.Helper()
	return env.Retarget(func() { env.SetStep(env.TemplateStep(lines...)) })
}

// App returns an empty App in the test's namespace.
func (env *Env) App(name string) *unstructured.Unstructured {
	return env.Object(framework.AppKind, name)
}

// Start creates the healthy XRs "db-0" and "db-1", and writes data to their buckets with the suffixes.
func (env *Env) Start(suffixes ...string) {
	env.T.Helper()
	for _, name := range []string{"db-0", "db-1"} {
		env.CreateXR(framework.AppKind, name, framework.ComposedBy(env.Composition.Name))
		for _, suffix := range suffixes {
			env.Buckets = append(env.Buckets, name+"-"+suffix)
			env.Data.Provider.Write(name+"-"+suffix, "rows of "+name+"-"+suffix)
		}
	}
	env.Data.Provider.Poll()
	env.Settle()
	env.Data.WaitHealthy(env.App("db-0"))
	env.Data.WaitHealthy(env.App("db-1"))
}

// Suspend keeps the XR in a reconcile, so that the next one sees all changes until resume at once.
func (env *Env) Suspend(name string) (resume func()) {
	env.T.Helper()
	s := &suspension{xr: name, end: make(chan struct{})}
	resume = sync.OnceFunc(func() { env.resumed.Store(true); close(s.end) })
	env.T.Cleanup(resume)
	env.suspension.Store(s)
	env.MergePatch(env.App(name), `{"metadata": {"labels": {"suspended": "true"}}}`)
	env.Eventually("a function call for "+name, func() (bool, string) { return env.suspension.Load() == nil, "none" })
	return resume
}

// ExpectLost waits for the destruction of the buckets, and checks the data of all remaining ones.
func (env *Env) ExpectLost(buckets ...string) {
	env.T.Helper()
	env.Data.WaitDestroyed(buckets...)
	env.Buckets = slices.DeleteFunc(env.Buckets, func(name string) bool { return slices.Contains(buckets, name) })
	env.Data.ExpectData(env.Buckets...)
}

// ExpectKept checks the data after a rest, which outlasts the grace period.
func (env *Env) ExpectKept() {
	env.T.Helper()
	env.ExpectRest()
	env.Data.ExpectData(env.Buckets...)
}

// ExpectOmitted checks that a protected bucket has survived its omission, or that an unprotected one is
// the only loss.
func (env *Env) ExpectOmitted(bucket string) {
	env.T.Helper()
	if env.Kind == buckettest.CacheKind {
		env.ExpectLost(bucket)
	}
	env.ExpectKept()
}

// SetSettlingTime also applies to the current trials, so "1h" keeps them open at any speed.
func (env *Env) SetSettlingTime(d string) {
	env.T.Helper()
	env.MergePatch(env.Policy, `{"spec": {"settlingTime": %q}}`, d)
}

// WaitMove waits until the policy lists a matching move of the XR.
func (env *Env) WaitMove(name, what string, matches func(v1alpha1.RolloutMove) bool) {
	env.T.Helper()
	env.Eventually(what, func() (bool, string) {
		s := env.Current().Status
		return slices.ContainsFunc(s.Moves, func(m v1alpha1.RolloutMove) bool { return m.Name == name && matches(m) }),
			fmt.Sprintf("%+v with %v", s.Moves, s.GetCondition(v1alpha1.TypeRolledOut))
	})
}

// ExpectUpdated calls Wait, and then checks how many XRs use the target revision.
func (env *Env) ExpectUpdated(want int, reason string, words ...string) {
	env.T.Helper()
	if s := env.Wait(reason, words...); s.Updated != want {
		env.T.Fatalf("%d XRs use the target, want %d: %+v", s.Updated, want, s)
	}
}

// WaitDeletions waits until status.deletions has exactly these "<resource name> <state> <total>".
func (env *Env) WaitDeletions(want ...string) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("the deletions %q", want), func() (bool, string) {
		s := env.Current().Status
		got := make([]string, len(s.Deletions))
		for i, d := range s.Deletions {
			got[i] = fmt.Sprintf("%s %s %d", d.ResourceName, d.State, d.Total)
		}
		return slices.Equal(got, want), fmt.Sprintf("%q with %v", got, s.GetCondition(v1alpha1.TypeRolledOut))
	})
}

// Prune waits for a hold of the App, and confirms it.
func (env *Env) Prune(name string) {
	env.T.Helper()
	env.Data.Prune(env.App(name), env.WaitHold(env.App(name)).ID)
}

// CreateEnvironment creates the EnvironmentConfig that templates read. data has the entries of a
// YAML flow mapping.
func (env *Env) CreateEnvironment(data string) *unstructured.Unstructured {
	env.T.Helper()
	config := &unstructured.Unstructured{Object: env.ParseYAML(
		"{apiVersion: apiextensions.crossplane.io/v1beta1, kind: EnvironmentConfig, metadata: {name: %s}, data: {%s}}", env.Namespace, data)}
	env.Create(config)
	return config
}
