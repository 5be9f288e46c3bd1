// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration || sim

package integration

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
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// dataLine composes the managed resource whose data the tests check.
const dataLine = `data: {{mr "data" ""}}`

// releaseEnv has the fixtures of the rollouts whose XRs hold data. Its pipelines render templates.
type releaseEnv struct {
	*rollouttest.Env

	data    omissionEnv
	kind    schema.GroupVersionKind // of the managed resources
	buckets []string

	suspension atomic.Pointer[suspension]
	resumed    atomic.Bool
}

// A suspension blocks the next function call for one XR.
type suspension struct {
	xr  string
	end chan struct{}
}

func newReleaseEnv(t *testing.T, kind schema.GroupVersionKind) *releaseEnv {
	t.Helper()
	base := framework.Parallel(t)
	env := &releaseEnv{Env: &rollouttest.Env{Env: base}, data: omissionEnv{Env: base, provider: buckettest.Start(base)}, kind: kind}
	env.Server = env.ServeFunction("template", env.render)
	return env
}

// withEachProtection runs the test with a protected and an unprotected kind.
func withEachProtection(t *testing.T, name string, test func(*releaseEnv)) {
	t.Helper()
	for _, kind := range []schema.GroupVersionKind{buckettest.BucketKind, buckettest.CacheKind} {
		t.Run(name+" "+kind.Kind, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				test(newReleaseEnv(t, kind))
			})
		})
	}
}

// render executes a template of a YAML map from resource names to objects. The key "status" has the
// XR's status instead.
func (env *releaseEnv) render(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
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
func (env *releaseEnv) templateFuncs(req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse) template.FuncMap {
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
			raw, err := json.Marshal(env.data.provider.Manifest(env.kind, "", functions.XR(req).Name+"-"+suffix, spec))
			return string(raw), err
		},
	}
}

func lineIf(condition, line string) string { return "{{if " + condition + "}}" + line + "{{end}}" }

func sizedLine(size string) string { return `data: {{mr "data" "forProvider: {size: ` + size + `}"}}` }

// versionLine composes a ConfigMap, so that a revision changes each XR.
func versionLine(version string) string {
	return "version: {apiVersion: v1, kind: ConfigMap, data: {version: " + version + "}}"
}

// nestedLine composes the App "<XR>-nested", with further fields of its spec.
func nestedLine(c *v1.Composition, fields string) string {
	return fmt.Sprintf(`nested: {apiVersion: %s, kind: %s, metadata: {name: {{xr "metadata.name"}}-nested}, spec: {crossplane: {compositionRef: {name: %s}}, %s}}`,
		framework.AppKind.GroupVersion(), framework.AppKind.Kind, c.Name, fields)
}

func (env *releaseEnv) templateStep(lines ...string) v1.PipelineStep {
	return framework.Step(env.FunctionName("template"), map[string]any{"template": strings.Join(lines, "\n")})
}

// composition creates a Composition. The policy will govern the last one, unless the test sets another.
func (env *releaseEnv) composition(name string, lines ...string) *v1.Composition {
	env.T.Helper()
	env.Composition = installation.Composition(framework.AppKind, env.templateStep(lines...))
	env.Composition.Name = env.Namespace + "-" + name
	rollouttest.ShortenGracePeriod(env.Composition)
	env.Create(env.Composition)
	return env.Composition
}

func (env *releaseEnv) release(lines ...string) string {
	env.T.Helper()
	return env.Retarget(func() { env.SetStep(env.templateStep(lines...)) })
}

func (env *releaseEnv) app(name string) *unstructured.Unstructured {
	return env.Object(framework.AppKind, name)
}

// start creates the healthy XRs "db-0" and "db-1", and writes data to their buckets with the suffixes.
func (env *releaseEnv) start(suffixes ...string) {
	env.T.Helper()
	for _, name := range []string{"db-0", "db-1"} {
		env.CreateXR(framework.AppKind, name, framework.ComposedBy(env.Composition.Name))
		for _, suffix := range suffixes {
			env.buckets = append(env.buckets, name+"-"+suffix)
			env.data.provider.Write(name+"-"+suffix, "rows of "+name+"-"+suffix)
		}
	}
	env.data.provider.Poll()
	env.Settle()
	env.data.waitHealthy(env.app("db-0"))
	env.data.waitHealthy(env.app("db-1"))
}

// suspend keeps the XR in a reconcile, so that the next one sees all changes until resume at once.
func (env *releaseEnv) suspend(name string) (resume func()) {
	env.T.Helper()
	s := &suspension{xr: name, end: make(chan struct{})}
	resume = sync.OnceFunc(func() { env.resumed.Store(true); close(s.end) })
	env.T.Cleanup(resume)
	env.suspension.Store(s)
	env.MergePatch(env.app(name), `{"metadata": {"labels": {"suspended": "true"}}}`)
	env.Eventually("a function call for "+name, func() (bool, string) { return env.suspension.Load() == nil, "none" })
	return resume
}

// expectLost waits for the destruction of the buckets, and checks the data of all remaining ones.
func (env *releaseEnv) expectLost(buckets ...string) {
	env.T.Helper()
	env.data.waitDestroyed(buckets...)
	env.buckets = slices.DeleteFunc(env.buckets, func(name string) bool { return slices.Contains(buckets, name) })
	env.data.expectData(env.buckets...)
}

// expectKept checks the data after a rest, which outlasts the grace period.
func (env *releaseEnv) expectKept() {
	env.T.Helper()
	env.ExpectRest()
	env.data.expectData(env.buckets...)
}

// expectOmitted checks that a protected bucket has survived its omission, or that an unprotected one is
// the only loss.
func (env *releaseEnv) expectOmitted(bucket string) {
	env.T.Helper()
	if env.kind == buckettest.CacheKind {
		env.expectLost(bucket)
	}
	env.expectKept()
}

// setSettlingTime also applies to the current trials, so "1h" keeps them open at any speed.
func (env *releaseEnv) setSettlingTime(d string) {
	env.T.Helper()
	env.MergePatch(env.Policy, `{"spec": {"settlingTime": %q}}`, d)
}

// waitMove waits until the policy lists a matching move of the XR.
func (env *releaseEnv) waitMove(name, what string, matches func(v1alpha1.RolloutMove) bool) {
	env.T.Helper()
	env.Eventually(what, func() (bool, string) {
		s := env.Current().Status
		return slices.ContainsFunc(s.Moves, func(m v1alpha1.RolloutMove) bool { return m.Name == name && matches(m) }),
			fmt.Sprintf("%+v with %v", s.Moves, s.GetCondition(v1alpha1.TypeRolledOut))
	})
}

func (env *releaseEnv) expectUpdated(want int, reason string, words ...string) {
	env.T.Helper()
	if s := env.Wait(reason, words...); s.Updated != want {
		env.T.Fatalf("%d XRs use the target, want %d: %+v", s.Updated, want, s)
	}
}

// waitDeletions waits until status.deletions has exactly these "<resource name> <state> <total>".
func (env *releaseEnv) waitDeletions(want ...string) {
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

func (env *releaseEnv) prune(name string) {
	env.T.Helper()
	env.data.prune(env.app(name), env.WaitHold(env.app(name)).ID)
}

func (env *releaseEnv) createEnvironment(data string) *unstructured.Unstructured {
	env.T.Helper()
	config := &unstructured.Unstructured{Object: env.ParseYAML(
		"{apiVersion: apiextensions.crossplane.io/v1beta1, kind: EnvironmentConfig, metadata: {name: %s}, data: {%s}}", env.Namespace, data)}
	env.Create(config)
	return config
}

const (
	oneCanary          = "maxInFlight: 5, steps: [{count: 1}]"
	canaryThenApproval = "maxInFlight: 5, steps: [{count: 1}, {approval: Manual}]"
)

// newRolloutEnv creates three healthy Apps, and no policy yet.
func newRolloutEnv(t *testing.T, input string) (*rollouttest.Env, *framework.XRSet) {
	t.Helper()
	env := rollouttest.New(framework.Parallel(t))
	env.Define(framework.AppKind, env.Step(input))
	return env, env.CreateFleet(framework.AppKind, 3)
}
