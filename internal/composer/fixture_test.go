// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	functionrunner "github.com/crosswatch-io/crosswatch/internal/function/runner"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
	"github.com/crosswatch-io/crosswatch/test/framework/fakeapi"
)

// object is JSON, as tests write it.

var (
	things   = schema.GroupVersionResource{Group: "example.org", Version: "v1", Resource: "things"}
	clusters = schema.GroupVersionResource{Group: "example.org", Version: "v1", Resource: "clusters"}
	secrets  = schema.GroupVersionResource{Version: "v1", Resource: "secrets"}
	apps     = schema.GroupVersionResource{Group: "example.org", Version: "v1", Resource: "apps"}
)

const (
	namespace = "team"
	appName   = "shop"
)

// fixture provides an XR with a fake API server, informers and functions.
type fixture struct {
	*fakeapi.Server
	composer *Composer
	scope    v1.Scope
	pipeline []v1.PipelineStep
	rules    *protect.Rules
	// hold stands for the XR's status, so it survives a restart.
	hold *xr.Hold

	respond map[string]func(*fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse
	// watches are the kinds that can't be watched.
	watches map[string]watchv1alpha1.WatchState
	// unserved is a version that is no longer served; all kinds are served in v1.
	unserved schema.GroupVersion
	// cached overrides the informers' objects, by name. A nil entry is not cached yet.
	cached map[string]*unstructured.Unstructured
	// tracked is the result of TrackedObjects.
	tracked []dependency.ResolvedReference
	// recorded logs dependencies and function calls in order.
	recorded []string
}

func newFixture(scope v1.Scope, steps ...string) *fixture {
	f := &fixture{
		Server:  fakeapi.New(),
		scope:   scope,
		respond: map[string]func(*fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse{},
		watches: map[string]watchv1alpha1.WatchState{},
	}
	for _, step := range steps {
		f.pipeline = append(f.pipeline, v1.PipelineStep{Step: step, FunctionRef: v1.FunctionReference{Name: "fn-" + step}})
	}
	f.restart()
	f.Edit(apps, f.bareApp(), "user", func(o object) { o["spec"] = object{"size": int64(1)} })
	return f
}

// restart drops all in-memory state.
func (f *fixture) restart() {
	f.composer = New(Config{Runner: f, Applier: apply.NewApplier(f), Client: f})
}

func (f *fixture) bareApp() *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: object{"apiVersion": "example.org/v1", "kind": "App"}}
	u.SetName(appName)
	if f.scope == v1.ScopeNamespaced {
		u.SetNamespace(namespace)
	}
	return u
}

func (f *fixture) app() xr.XR {
	bare := f.bareApp()
	return xr.New(f.Get(apps, bare.GetNamespace(), bare.GetName()), f.scope == v1.ScopeLegacyCluster)
}

func (f *fixture) compose(t *testing.T) (Output, error) {
	t.Helper()
	out, err := f.composer.Compose(t.Context(), f.input())
	if out.Decision != nil {
		f.hold = out.Decision.Hold
	}
	return out, err
}

func (f *fixture) input() Input {
	return Input{
		XR:        f.app(),
		Kind:      Kind{Resource: apps, Scope: f.scope},
		Revision:  &v1.CompositionRevision{Spec: v1.CompositionRevisionSpec{Pipeline: f.pipeline}},
		Record:    f,
		Deletions: f,
		Hold:      f.hold,
	}
}

// desires makes a step return these resources, which are ready.
func (f *fixture) desires(step string, resources map[string]object) {
	f.respond[step] = func(*fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
		return desiring(resources)
	}
}

func desiring(resources map[string]object) *fnv1.RunFunctionResponse {
	state := &fnv1.State{Resources: map[string]*fnv1.Resource{}}
	for name, r := range resources {
		state.Resources[name] = &fnv1.Resource{Resource: toStruct(r), Ready: fnv1.Ready_READY_TRUE}
	}
	return &fnv1.RunFunctionResponse{Desired: state}
}

func toStruct(o object) *structpb.Struct {
	s, err := structpb.NewStruct(o)
	if err != nil {
		panic(err)
	}
	return s
}

func thing(name string, spec object) object {
	o := object{"apiVersion": "example.org/v1", "kind": "Thing", "spec": spec}
	if name != "" {
		o["metadata"] = object{"name": name}
	}
	return o
}

// writes returns the writes since the last call, as "verb resource/name".
func (f *fixture) writes() []string {
	var out []string
	for _, write := range f.Writes() {
		out = append(out, write.Verb+" "+write.Resource+"/"+write.Name)
	}
	return out
}

// Run implements StepRunner.
func (f *fixture) Run(_ context.Context, step functionrunner.Step) (*pipeline.StepResult, error) {
	f.recorded = append(f.recorded, "run "+step.Name)
	return &pipeline.StepResult{Response: f.respond[step.Name](roundTrip(step.Request)), Requirements: step.Bootstrap}, nil
}

// roundTrip encodes and decodes a request.
func roundTrip(req *fnv1.RunFunctionRequest) *fnv1.RunFunctionRequest {
	encoded, err := proto.Marshal(req)
	if err != nil {
		panic(err)
	}
	seen := &fnv1.RunFunctionRequest{}
	if err := proto.Unmarshal(encoded, seen); err != nil {
		panic(err)
	}
	return seen
}

// Requirements implements Recorder.
func (f *fixture) Requirements(string) []dependency.Requirement { return nil }

func (f *fixture) Evict(types.UID)  {}
func (f *fixture) Forget(types.UID) {}

// Require implements Recorder.
func (f *fixture) Require(_ context.Context, r dependency.Requirement) (pipeline.Reader, error) {
	f.recorded = append(f.recorded, "require "+r.Reference.String())
	return f.watch(r.Reference.GVK)
}

func (f *fixture) ValidateCaches(context.Context, bool) error { return nil }

// Depend implements Recorder.
func (f *fixture) Depend(_ context.Context, ref dependency.Reference) (Objects, error) {
	f.recorded = append(f.recorded, "depend "+ref.String())
	return f.watch(ref.GVK)
}

func (f *fixture) watch(gvk schema.GroupVersionKind) (*fakeInformer, error) {
	state, ok := f.watches[gvk.Kind]
	if gvk.GroupVersion() == f.unserved {
		return nil, &apierror.WatchError{GVK: gvk, State: watchv1alpha1.WatchNotFound, Served: "v1"}
	}
	if ok {
		return nil, &apierror.WatchError{GVK: gvk, State: state, Message: string(state)}
	}
	resource := gvk.GroupVersion().WithResource(strings.ToLower(gvk.Kind) + "s")
	return &fakeInformer{fixture: f, resource: resource}, nil
}

// fakeInformer reads from the API server unless fixture.cached overrides the object.
type fakeInformer struct {
	fixture  *fixture
	resource schema.GroupVersionResource
}

func (f *fakeInformer) Get(_ context.Context, namespace, name string) (*unstructured.Unstructured, error) {
	if obj, ok := f.fixture.cached[name]; ok {
		return obj, nil
	}
	return f.fixture.Get(f.resource, namespace, name), nil
}
func (f *fakeInformer) List(context.Context, string, map[string]string) ([]*unstructured.Unstructured, error) {
	return nil, nil
}
func (f *fakeInformer) Resource() schema.GroupVersionResource { return f.resource }
func (f *fakeInformer) Epoch() uint64                         { return 1 }
func (f *fakeInformer) Namespaced() bool                      { return f.resource.Resource != clusters.Resource }

// nested returns a copy of the value at a path.
func nested(o *unstructured.Unstructured, path ...string) any {
	if o == nil {
		return nil
	}
	v, _, _ := unstructured.NestedFieldNoCopy(o.Object, path...)
	return runtime.DeepCopyJSONValue(v)
}

func contains(t *testing.T, where, what string) {
	t.Helper()
	if !strings.Contains(where, what) {
		t.Errorf("%q does not name %q", where, what)
	}
}

func before(t *testing.T, order []string, first, second string) {
	t.Helper()
	at := func(what string) int {
		return slices.IndexFunc(order, func(s string) bool { return strings.HasPrefix(s, what) })
	}
	if at(first) < 0 || at(second) < 0 || at(first) > at(second) {
		t.Errorf("want %q before %q in %q", first, second, order)
	}
}

// ControlledBy finds nothing. The integration tests cover the search of the caches.
func (f *fixture) ControlledBy(types.UID) []*unstructured.Unstructured { return nil }
func (f *fixture) TrackedObjects() []dependency.ResolvedReference      { return f.tracked }

func (f *fixture) Scope(_ context.Context, gvk schema.GroupVersionKind) (namespaced, known bool) {
	return gvk.Kind != "Cluster", f.watches[gvk.Kind] == watchv1alpha1.WatchForbidden
}

func (f *fixture) Probe(_ context.Context, ref dependency.Reference, _ bool) (string, error) {
	return ref.GVK.Version, nil
}

func (f *fixture) ProtectionRules(context.Context) (*protect.Rules, error) { return f.rules, nil }

func (f *fixture) protectThings() *fixture {
	rule := watchv1alpha1.ProtectionRule{Kinds: []watchv1alpha1.KindPattern{{Group: things.Group, Kind: "Thing"}}}
	f.rules = protect.NewRules([]watchv1alpha1.ProtectionPolicy{{Spec: watchv1alpha1.ProtectionPolicySpec{Protect: []watchv1alpha1.ProtectionRule{rule}}}})
	return f
}

func (*fixture) GracePeriodOf(context.Context, string) time.Duration { return 0 }

func (*fixture) DecideDeletions(_ context.Context, _ []*render.Observation, facts deletion.Input, _ []dependency.Input) (deletion.Decision, error) {
	return deletion.Decide(facts), nil
}

func (*fixture) PendingDefinitions(context.Context) (map[schema.GroupKind]string, error) {
	return map[schema.GroupKind]string{}, nil
}
