// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package operation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/templates"
)

type (
	object   = *unstructured.Unstructured
	request  = *fnv1.RunFunctionRequest
	response = *fnv1.RunFunctionResponse
)

// fixtures maps a namespace to the *fixture that handles the calls of its steps.
var fixtures sync.Map

// sharedOperator runs while at least one parallel test does. Serial tests never overlap with those.
var sharedOperator struct {
	sync.Mutex
	operator *framework.Operator
	users    int
}

func TestMain(m *testing.M) {
	var server *functions.Server
	o := framework.DefaultOptions()
	o.Audit = os.Getenv("MEASURE") == ""
	setStoreMode := o.Setup
	o.Setup = func(ctx context.Context, c *framework.Cluster) error {
		tlsConfig, err := c.FunctionTLS()
		if err != nil {
			return err
		}
		if server, err = functions.Start(dispatch, functions.Options{TLS: tlsConfig, CountOnly: true}); err != nil {
			return err
		}
		both := []string{pkgv1.CapabilityComposition, pkgv1.CapabilityOperation}
		for name, capabilities := range map[string][]string{"capable": both, "function-go-templating": both, "incapable": nil} {
			created, err := c.RegisterFunction(ctx, name, server.Target())
			if err != nil {
				return err
			}
			revision := created[1].(*pkgv1.FunctionRevision)
			revision.Status.Capabilities = capabilities
			if err := c.Admin.Status().Update(ctx, revision); err != nil {
				return err
			}
		}
		_, err = c.Plane.Kubectl(ctx, "apply", "-f", framework.Path("examples/operations/access.yaml"))
		return errors.Join(err, setStoreMode(ctx, c))
	}
	o.Teardown = func() error {
		server.Stop()
		return nil
	}
	os.Exit(framework.Main(m, o))
}

func dispatch(req request) (response, error) {
	input := req.GetInput().GetFields()
	found, ok := fixtures.Load(input["fixture"].GetStringValue())
	if !ok {
		return templates.Handle(req)
	}
	delete(input, "fixture")
	f := found.(*fixture)
	f.calls.Add(1)
	return (*f.handler.Load())(req)
}

type fixture struct {
	*framework.Env

	calls   atomic.Int64
	handler atomic.Pointer[functions.Handler]
}

// serial returns a fixture for a test that starts its own operators.
func serial(t *testing.T) *fixture {
	f := &fixture{Env: framework.New(t)}
	f.handle(scripted.Handle)
	fixtures.Store(f.Namespace, f)
	f.WaitAllowed("patch", "", "secrets")
	return f
}

// parallel marks the test as parallel and runs it against the shared operator.
func parallel(t *testing.T) *fixture {
	t.Parallel()
	f := serial(t)
	s := &sharedOperator
	s.Lock()
	defer s.Unlock()
	if s.users++; s.users == 1 {
		o := framework.OperatorOptions()
		o.FunctionRuntime, o.RetryBaseDelay = app.FunctionRuntimeExternal, 50*time.Millisecond
		s.operator = framework.RunOperator(f.operatorConfig(), o, func(format string, args ...any) { panic(fmt.Sprintf(format, args...)) })
	}
	t.Cleanup(func() {
		s.Lock()
		defer s.Unlock()
		if s.users--; s.users == 0 {
			s.operator.Stop()
		}
	})
	return f
}

func (f *fixture) operatorConfig() *rest.Config {
	cfg, err := f.Cluster.OperatorConfig(f.T.Context())
	f.Must(err)
	return cfg
}

func (f *fixture) handle(h functions.Handler) { f.handler.Store(&h) }

// decode parses YAML, in which $NS is the test's namespace.
func (f *fixture) decode(text string) map[string]any {
	f.T.Helper()
	var out map[string]any
	f.Must(yaml.Unmarshal([]byte(strings.ReplaceAll(text, "$NS", f.Namespace)), &out))
	return out
}

// step returns a pipeline step in YAML, with further fields for its input and for the step itself.
func step(name, input, fields string) string {
	return fmt.Sprintf("{step: %s, functionRef: {name: capable}, input: {apiVersion: e2e.crosswatch.io/v1, kind: Input, fixture: $NS, %s}, %s}", name, input, fields)
}

func steps(all ...string) string { return "pipeline: [" + strings.Join(all, ", ") + "]" }

func template(all ...string) string { return "operationTemplate: {spec: {" + steps(all...) + "}}" }

var plainStep = step("one", "", "")

func desireConfigMap(name string) string {
	return fmt.Sprintf("desire: {%s: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: %[1]s, namespace: $NS}, data: {value: applied}}}}", name)
}

func (f *fixture) build(kind, name string, spec ...string) object {
	f.T.Helper()
	return &unstructured.Unstructured{Object: f.decode(fmt.Sprintf(
		"{apiVersion: ops.crossplane.io/v1alpha1, kind: %s, metadata: {name: $NS-%s}, spec: {%s}}", kind, name, strings.Join(spec, ", ")))}
}

func (f *fixture) create(kind, name string, spec ...string) object {
	f.T.Helper()
	obj := f.build(kind, name, spec...)
	f.T.Cleanup(func() {
		f.Must(f.Client.DeleteAllOf(framework.CleanupContext(f.T), &opsv1alpha1.Operation{}, createdBy(obj)))
	})
	f.Create(obj)
	return obj
}

func createdBy(owner object) client.MatchingLabels {
	return client.MatchingLabels{"ops.crossplane.io/" + strings.ToLower(owner.GetKind()): owner.GetName()}
}

func (f *fixture) operationsOf(owner object) []opsv1alpha1.Operation {
	f.T.Helper()
	list := &opsv1alpha1.OperationList{}
	f.Must(f.Client.List(f.T.Context(), list, createdBy(owner)))
	return list.Items
}

// waitFinished waits until the owner has exactly n Operations, all of which have succeeded.
func (f *fixture) waitFinished(owner object, n int) (all []opsv1alpha1.Operation) {
	f.T.Helper()
	f.Eventually(fmt.Sprint(n, " successful Operations"), func() (bool, string) {
		all = f.operationsOf(owner)
		i := slices.IndexFunc(all, func(op opsv1alpha1.Operation) bool { return op.Status.GetCondition("Succeeded").Status != "True" })
		if i >= 0 {
			return false, fmt.Sprint(all[i].Status)
		}
		return len(all) == n, fmt.Sprint(len(all), " Operations")
	})
	return all
}

func (f *fixture) mergePatch(text string) client.Patch {
	raw, err := json.Marshal(f.decode(text))
	f.Must(err)
	return client.RawPatch(types.MergePatchType, raw)
}

func (f *fixture) patch(obj client.Object, text string) {
	f.T.Helper()
	f.Must(f.Client.Patch(f.T.Context(), obj, f.mergePatch(text)))
}

func (f *fixture) patchStatus(obj client.Object, fields string) {
	f.T.Helper()
	f.Must(f.Client.Status().Patch(f.T.Context(), obj, f.mergePatch("status: {"+fields+"}")))
}

func (f *fixture) setPaused(obj client.Object, paused bool) {
	f.T.Helper()
	f.patch(obj, fmt.Sprintf("metadata: {annotations: {crossplane.io/paused: '%t'}}", paused))
}

// expect checks that got and want print the same.
func (f *fixture) expect(what string, got, want any) {
	f.T.Helper()
	if want := strings.ReplaceAll(fmt.Sprint(want), "$NS", f.Namespace); fmt.Sprint(got) != want {
		f.T.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func (f *fixture) expectContains(text, want string) {
	f.T.Helper()
	if !strings.Contains(text, want) {
		f.T.Errorf("%q does not contain %q", text, want)
	}
}

func (f *fixture) waitSucceeded(op client.Object) {
	f.T.Helper()
	f.WaitCondition(op, "Succeeded", "True", "PipelineSuccess")
}

func (f *fixture) waitFailed(op client.Object) string {
	f.T.Helper()
	return f.WaitCondition(op, "Succeeded", "False", "PipelineError")
}

func (f *fixture) waitCalls(n int64) {
	f.T.Helper()
	f.Eventually(fmt.Sprint(n, " calls"), func() (bool, string) { return f.calls.Load() >= n, fmt.Sprint(f.calls.Load(), " calls") })
}

// waitEvent waits for an event and returns the notes of all the object's events.
func (f *fixture) waitEvent(obj client.Object, eventType, reason string) (notes string) {
	f.T.Helper()
	f.Eventually("the event "+reason, func() (bool, string) {
		list := &eventsv1.EventList{}
		f.Must(f.Client.List(f.T.Context(), list, client.MatchingFields{"regarding.name": obj.GetName()}))
		var all strings.Builder
		for _, e := range list.Items {
			fmt.Fprintln(&all, e.Type, e.Reason, e.Note)
		}
		notes = all.String()
		return strings.Contains(notes, eventType+" "+reason), notes
	})
	return notes
}

// blockCalls makes the scripted function wait until release is called.
func (f *fixture) blockCalls() (release func()) {
	ctx, cancel := context.WithCancel(f.T.Context())
	f.handle(func(req request) (response, error) {
		<-ctx.Done()
		return scripted.Handle(req)
	})
	return cancel
}

func intercept(do func(http.RoundTripper, *http.Request) (*http.Response, error)) framework.OperatorOption {
	return func(_ *app.Options, cfg *rest.Config) {
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
			return framework.RoundTripperFunc(func(req *http.Request) (*http.Response, error) { return do(next, req) })
		})
	}
}
