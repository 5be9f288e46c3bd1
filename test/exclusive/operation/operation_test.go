// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package operation

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
)

const (
	fatal       = "results: [{severity: fatal, message: disk full}]"
	credentials = "credentials: [{name: login, source: Secret, secretRef: {namespace: $NS, name: login}}, {name: unused, source: None}, {name: unset, source: Secret}]"
)

func (f *fixture) createLogin(password string) *corev1.Secret {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: f.Namespace, Name: "login"}, StringData: map[string]string{"password": password}}
	f.Create(secret)
	return secret
}

// The same pipeline runs directly and through both kinds of template.
func TestPipeline(t *testing.T) {
	f := parallel(t)
	f.createLogin("abc")
	existing := f.ConfigMap("b", map[string]string{"picked": "one"}, map[string]string{"value": "old", "other": "untouched"})
	f.Create(existing)
	f.Create(f.ConfigMap("settings", nil, map[string]string{"value": "blue"}))
	spec := "mode: Pipeline, retryLimit: 1, " + steps(
		step("first", desireConfigMap("b")+", context: {key: passed}, results: [{message: hello, reason: Ignored}], conditions: [{type: Custom, status: 'True'}]", ""),
		step("second", desireConfigMap("a")+`, require: {later: {apiVersion: v1, kind: ConfigMap, namespace: $NS, name: settings}}, show: {
			observed: observed, context: context.key, login: credentials.login.credentialData.data.password,
			named: requiredResources.named.items.0.resource.data.value, later: requiredResources.later.items.0.resource.data.value,
			labeled: "requiredResources.labeled.items.#", schema: requiredSchemas.gadget.openapiV3.type}`,
			credentials+`, requirements: {requiredResources: [
				{requirementName: named, apiVersion: v1, kind: ConfigMap, namespace: $NS, name: settings},
				{requirementName: labeled, apiVersion: v1, kind: ConfigMap, namespace: $NS, matchLabels: {picked: one}}],
			requiredSchemas: [{requirementName: gadget, apiVersion: e2e.crosswatch.io/v1, kind: Gadget}]}`))
	check := func(op client.Object) {
		f.waitSucceeded(op)
		f.expect("outputs", f.Field(op, "status", "pipeline"),
			"[map[output:map[context:passed labeled:1 later:blue login:YWJj named:blue observed:none schema:object] step:second]]")
		f.expect("applied", f.Field(op, "status", "appliedResourceRefs"),
			"[map[apiVersion:v1 kind:ConfigMap name:a namespace:$NS] map[apiVersion:v1 kind:ConfigMap name:b namespace:$NS]]")
		f.expect("custom condition", f.Condition(op, "Custom"), "map[]")
		f.expect("observedGeneration", f.Condition(op, "Synced")["observedGeneration"], 1)
		f.expectContains(fmt.Sprint(f.Field(existing, "metadata", "managedFields")), "ops.crossplane.io/operation/"+string(op.GetUID()))
		f.expectContains(f.waitEvent(op, "Normal", "RunPipelineStep"), "hello")
	}
	check(f.create("Operation", "direct", spec))
	f.expect("data", f.Field(existing, "data"), "map[other:untouched value:applied]")
	created := f.Get(f.ConfigMap("a", nil, nil))
	f.expect("added metadata", len(created.GetOwnerReferences())+len(created.GetLabels())+len(created.GetAnnotations()), 0)

	fromTemplate := "operationTemplate: {metadata: {labels: {team: a}, annotations: {note: b}}, spec: {" + spec + "}}"
	yearly := f.create("CronOperation", "cron", "schedule: '@yearly'", fromTemplate)
	f.patchStatus(yearly, "lastScheduleTime: '2020-01-01T00:00:00Z'")
	for _, owner := range []object{yearly, f.create("WatchOperation", "watch", watching("Secret", ""), fromTemplate)} {
		op := &f.waitFinished(owner, 1)[0]
		check(op)
		f.expect("template", []any{op.Labels["team"], op.Annotations["note"], *op.Spec.RetryLimit, metav1.IsControlledBy(op, owner)}, "[a b 1 true]")
		f.Eventually("lastSuccessfulTime", f.HasField(owner, f.Condition(op, "Succeeded")["lastTransitionTime"], "status", "lastSuccessfulTime"))
		f.expect("lastScheduleTime", f.Field(owner, "status", "lastScheduleTime"), f.Field(op, "metadata", "creationTimestamp"))
	}
	f.expect("calls, none of them cached or seeded", f.calls.Load(), 9)
}

func TestFailures(t *testing.T) {
	f := parallel(t)
	f.ExpectForbidden("resourcequotas")
	desire := func(obj string) string { return step("two", "desire: {z: {object: {apiVersion: v1, "+obj+"}}}", "") }
	for name, tc := range map[string]struct{ step, reason, message string }{
		"fatal":     {step("two", fatal, ""), "FunctionInvocation", "disk full"},
		"secret":    {step("two", "", credentials), "FunctionInvocation", "does not exist"},
		"function":  {"{step: two, functionRef: {name: absent}}", "FunctionInvocation", "no Function of that name"},
		"bootstrap": {step("two", "", "requirements: {requiredResources: [{requirementName: r, apiVersion: v1, kind: Unicorn}]}"), "BootstrapRequirements", "Unicorn"},
		"output":    {step("two", "context: {large: "+strings.Repeat("x", 300<<10)+"}, show: {a: input, b: input, c: input, d: input}", ""), "InvalidOutput", "exceed"},
		"name":      {desire("kind: ConfigMap"), "InvalidResource", "metadata.name"},
		"namespace": {desire("kind: ConfigMap, metadata: {name: z}"), "InvalidResource", "metadata.namespace"},
		"forbidden": {desire("kind: ResourceQuota, metadata: {name: z, namespace: $NS}"), "InvalidResource", "aggregate-to-crosswatch"},
	} {
		op := f.create("Operation", name, "retryLimit: 2", steps(step("one", desireConfigMap(name)+", show: {a: observed}", ""), tc.step))
		f.expectContains(f.waitFailed(op), tc.message)
		f.waitEvent(op, "Warning", tc.reason)
		f.expect(name+": failures", f.Field(op, "status", "failures"), 2)
		f.expect(name+": the earlier output", f.Field(op, "status", "pipeline"), "[map[output:map[a:none] step:one]]")
		refs, _ := f.Field(op, "status", "appliedResourceRefs").([]any)
		partlyApplied := tc.reason == "InvalidResource"
		f.expect(name+": one reference", len(refs) == 1, partlyApplied)
		f.expect(name+": applied", f.Get(f.ConfigMap(name, nil, nil)).GetName() != "", partlyApplied)
	}
}

func TestOP6MissingCapability(t *testing.T) {
	f := parallel(t)
	op := f.create("Operation", "op", steps(plainStep, "{step: two, functionRef: {name: incapable}}"))
	const want = `function "incapable" lacks the capability "operation"`
	f.expectContains(f.waitFailed(op), want)
	f.expectContains(f.WaitCondition(op, "ValidPipeline", "False", "MissingCapabilities"), want)
	f.waitEvent(op, "Warning", "InvalidPipeline")
	f.expect("failures", f.Field(op, "status", "failures"), 5)
	f.expect("calls", f.calls.Load(), 0)
}

func TestRetryLimitBoundsCalls(t *testing.T) {
	f := parallel(t)
	f.handle(func(request) (response, error) { return nil, grpcstatus.Error(codes.Unavailable, "try again") })
	f.waitFailed(f.create("Operation", "zero", "retryLimit: 0", steps(plainStep)))
	f.waitFailed(f.create("Operation", "one", "retryLimit: 1", steps(plainStep)))
	f.expect("calls", f.calls.Load(), 1)
}

// More slow calls than the function's concurrency limit must not use up attempts.
func TestThrottlingIsNotAFailure(t *testing.T) {
	const count = 12
	f := serial(t)
	f.StartOperator(func(o *app.Options, _ *rest.Config) { o.MaxConcurrentReconciles = 8 })
	release := f.blockCalls()
	rejected := func() float64 {
		return framework.Metric(t, "controller_runtime_reconcile_total", map[string]string{"controller": "operation", "result": "requeue_after"})
	}
	before := rejected()
	var all []object
	for i := range count {
		all = append(all, f.create("Operation", strconv.Itoa(i), "retryLimit: 1", steps(plainStep)))
	}
	f.Eventually("a throttled attempt", func() (bool, string) { return rejected() > before, "" })
	release()
	for _, op := range all {
		f.waitSucceeded(op)
	}
	f.expect("calls", f.calls.Load(), count)
}

func TestOP7Backoff(t *testing.T) {
	f := serial(t)
	first := f.StartOperator()
	times := make(chan time.Time, 100)
	f.handle(func(req request) (response, error) {
		times <- time.Now()
		return scripted.Handle(req)
	})
	failed := func() float64 {
		return framework.Metric(t, "crosswatch_operation_attempts_total", map[string]string{"result": "failed"})
	}
	before := failed()
	op := f.create("Operation", "op", "retryLimit: 3", steps(step("one", desireConfigMap("a")+", "+fatal, "")))
	f.waitFailed(op)
	if len(times) != 3 {
		t.Fatalf("got %d calls, want 3", len(times))
	}
	if a, b, c := <-times, <-times, <-times; b.Sub(a) < time.Second || c.Sub(b) < 2*time.Second {
		t.Errorf("the calls were only %s and %s apart", b.Sub(a), c.Sub(b))
	}
	f.expect("failed Operations", failed()-before, 1)

	first.Stop()
	f.patch(op, "spec: {retryLimit: 10}")
	f.StartOperator()
	f.waitFailed(f.create("Operation", "marker", "retryLimit: 0", steps(plainStep)))
	f.expect("calls", f.WaitStable(func() int { return int(f.calls.Load()) }), 3)
	f.expect("failures", f.Field(op, "status", "failures"), 3)
	f.expect("Synced", f.Condition(op, "Synced")["status"], "True")
	f.expect("applied", f.Field(f.ConfigMap("a", nil, nil), "data"), nil)
}

func TestResultSurvivesEditAndFailedWrite(t *testing.T) {
	f := serial(t)
	var writes atomic.Int32
	f.StartOperator(framework.RetryAfter(10*time.Millisecond), intercept(func(next http.RoundTripper, req *http.Request) (*http.Response, error) {
		if req.Method == http.MethodPatch && strings.HasSuffix(req.URL.Path, f.Namespace+"-op/status") && writes.Add(1) <= 2 {
			return nil, errors.New("injected failure")
		}
		return next.RoundTrip(req)
	}))
	release := f.blockCalls()
	op := f.create("Operation", "op", steps(plainStep))
	f.waitCalls(1)
	f.expect("Succeeded during the call", f.Condition(op, "Succeeded")["reason"], "PipelineRunning")
	f.setPaused(op, true)
	release()
	f.waitSucceeded(op)
	f.expect("writes and calls", []any{writes.Load(), f.calls.Load()}, "[3 1]")
}

func TestCredentialsAreNotDisclosed(t *testing.T) {
	const password = "correct-horse-battery"
	encoded := base64.StdEncoding.EncodeToString([]byte(password))
	f := serial(t)
	f.createLogin(password)
	dir := t.TempDir()
	log, err := os.Create(filepath.Join(dir, "log"))
	f.Must(err)
	defer log.Close()
	logger := funcr.NewJSON(func(line string) { _, _ = fmt.Fprintln(log, line) }, funcr.Options{Verbosity: 5})
	o, cfg := framework.OperatorOptions(), f.operatorConfig()
	o.FunctionRuntime, o.Inspect = app.FunctionRuntimeExternal, "file:"+filepath.Join(dir, "calls")
	ctx, cancel := context.WithCancel(logr.NewContext(t.Context(), logger))
	done := make(chan error)
	go func() { done <- app.Run(ctx, cfg, o) }()
	defer func() {
		cancel()
		f.Must(<-done)
	}()
	check := func(text, marker string) {
		t.Helper()
		f.expectContains(text, marker)
		if strings.Contains(text, password) || strings.Contains(text, encoded) {
			t.Errorf("the password appears in %s", text)
		}
	}
	read := func(file string) string {
		content, _ := os.ReadFile(filepath.Join(dir, file))
		return string(content)
	}

	f.waitSucceeded(f.create("Operation", "inspected", steps(step("one", "", credentials))))
	f.Eventually("the inspected call", func() (bool, string) { return strings.Contains(read("calls"), f.Namespace+"-inspected"), "" })
	check(read("calls"), `"kind":"Operation"`)

	f.handle(func(req request) (response, error) {
		if len(req.GetCredentials()) == 0 {
			return nil, errors.New("cannot log in with " + password)
		}
		rsp := respond.To(req)
		respond.Warning(rsp, "using %s", encoded)
		rsp.Output = respond.Struct(map[string]any{password: []any{"user:" + password}})
		return rsp, nil
	})
	op := f.create("Operation", "echo", "retryLimit: 1", steps(step("one", "", credentials), step("two", "", "")))
	check(f.waitFailed(op), "log in with [redacted]")
	check(fmt.Sprint(f.Field(op, "status")), "user:[redacted]")
	f.waitEvent(op, "Warning", "RunPipelineStep")
	check(f.waitEvent(op, "Warning", "FunctionInvocation"), "using [redacted]")
	check(read("log"), op.GetName())
}

func TestTruncatedCredentialIsNotDisclosed(t *testing.T) {
	f := parallel(t)
	token := strings.Repeat("long-token.", 200)
	f.createLogin(token)
	f.handle(func(request) (response, error) { return nil, errors.New("cannot log in with " + token) })
	op := f.create("Operation", "op", "retryLimit: 1", steps(step("one", "", credentials)))
	const want = "cannot log in with [redacted]"
	f.expectContains(f.waitFailed(op), want)
	f.expectContains(f.waitEvent(op, "Warning", "FunctionInvocation"), want)
}

type warningRecorder struct{ all []string }

func (w *warningRecorder) HandleWarningHeaderWithContext(_ context.Context, _ int, _, text string) {
	w.all = append(w.all, text)
}

func TestAdmission(t *testing.T) {
	f := serial(t)
	address := framework.FreeAddress(t)
	operator := f.StartOperator(func(o *app.Options, _ *rest.Config) {
		o.WebhookBindAddress, o.WebhookURL = address, "https://localhost"+address[strings.LastIndex(address, ":"):]
	})
	defer func() {
		operator.Stop()
		for _, name := range []string{"crosswatch-validation", "crosswatch-deletion"} {
			f.patch(&admissionv1.ValidatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: name}}, "webhooks: null")
		}
	}()
	warnings, cfg := &warningRecorder{}, f.operatorConfig()
	cfg.WarningHandlerWithContext, cfg.UserAgent = warnings, "test"
	c, err := client.New(cfg, client.Options{})
	f.Must(err)
	daily, plain := "schedule: '@daily'", template(plainStep)
	for _, tc := range []struct {
		obj     object
		denied  bool
		message string
	}{
		{f.build("Operation", "a", "retryLimit: -1", steps(plainStep)), false, "spec.retryLimit"},
		{f.build("Operation", "a", steps(step("one", "", "credentials: [{name: a, source: Secret}]"))), false, "secretRef"},
		{f.build("Operation", "a", steps("{step: a, functionRef: {name: incapable}}")), false, "lacks the capability"},
		{f.build("CronOperation", strings.Repeat("a", 60), daily, plain), false, "metadata.name"},
		{f.build("CronOperation", "a", daily, "failedHistoryLimit: -1", plain), false, "failedHistoryLimit"},
		{f.build("CronOperation", "a", daily, template("{step: a, functionRef: {name: absent}}")), false, "not installed"},
		{f.build("CronOperation", "a", "schedule: TZ=UTC", plain), false, "invalid schedule"},
		{f.build("WatchOperation", "a", "watch: {apiVersion: a/b/c, kind: A}", plain), true, "must name a kind"},
		{f.build("WatchOperation", "a", watching("Unicorn", ""), plain), false, "does not serve"},
	} {
		f.Eventually(tc.message, func() (bool, string) {
			warnings.all = nil
			err := c.Create(t.Context(), tc.obj.DeepCopy(), client.DryRunAll)
			got := fmt.Sprint(err, warnings.all)
			return (err != nil) == tc.denied && strings.Contains(got, tc.message), got
		})
	}
}
