// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/opstest"
)

// The same pipeline runs directly and through both kinds of template.
func TestPipeline(t *testing.T) {
	f := newOperationFixture(t)
	f.CreateLogin("abc")
	existing := f.ConfigMap("b", map[string]string{"picked": "one"}, map[string]string{"value": "old", "other": "untouched"})
	f.Create(existing)
	f.Create(f.ConfigMap("settings", nil, map[string]string{"value": "blue"}))
	spec := "mode: Pipeline, retryLimit: 1, " + opstest.Steps(
		opstest.Step("first", opstest.DesireConfigMap("b")+", context: {key: passed}, results: [{message: hello, reason: Ignored}], conditions: [{type: Custom, status: 'True'}]", ""),
		opstest.Step("second", opstest.DesireConfigMap("a")+`, require: {later: {apiVersion: v1, kind: ConfigMap, namespace: $NS, name: settings}}, show: {
			observed: observed, context: context.key, login: credentials.login.credentialData.data.password,
			named: requiredResources.named.items.0.resource.data.value, later: requiredResources.later.items.0.resource.data.value,
			labeled: "requiredResources.labeled.items.#", schema: requiredSchemas.gadget.openapiV3.type}`,
			opstest.Credentials+`, requirements: {requiredResources: [
				{requirementName: named, apiVersion: v1, kind: ConfigMap, namespace: $NS, name: settings},
				{requirementName: labeled, apiVersion: v1, kind: ConfigMap, namespace: $NS, matchLabels: {picked: one}}],
			requiredSchemas: [{requirementName: gadget, apiVersion: e2e.crosswatch.io/v1, kind: Gadget}]}`))
	check := func(op client.Object) {
		f.WaitSucceeded(op)
		f.Expect("outputs", f.Field(op, "status", "pipeline"),
			"[map[output:map[context:passed labeled:1 later:blue login:YWJj named:blue observed:none schema:object] step:second]]")
		f.Expect("applied", f.Field(op, "status", "appliedResourceRefs"),
			"[map[apiVersion:v1 kind:ConfigMap name:a namespace:$NS] map[apiVersion:v1 kind:ConfigMap name:b namespace:$NS]]")
		f.Expect("custom condition", f.Condition(op, "Custom"), "map[]")
		f.Expect("observedGeneration", f.Condition(op, "Synced")["observedGeneration"], 1)
		f.Eventually("one field manager for all Operations", func() (bool, string) { // another may be running
			managers := operationManagers(f, existing)
			return len(managers) == 1, fmt.Sprint(managers)
		})
		f.ExpectContains(f.WaitEvent(op, "Normal", "RunPipelineStep"), "hello")
	}
	direct := f.CreateKind("Operation", "direct", spec)
	check(direct)
	f.Expect("field manager", operationManagers(f, existing), []string{"ops.crossplane.io/operation/" + string(direct.GetUID())})
	f.Expect("data", f.Field(existing, "data"), "map[other:untouched value:applied]")
	created := f.Get(f.ConfigMap("a", nil, nil))
	f.Expect("added metadata", len(created.GetOwnerReferences())+len(created.GetLabels())+len(created.GetAnnotations()), 0)

	fromTemplate := "operationTemplate: {metadata: {labels: {team: a}, annotations: {note: b}}, spec: {" + spec + "}}"
	yearly := f.CreateKind("CronOperation", "cron", "schedule: '@yearly'", fromTemplate)
	f.PatchStatus(yearly, "lastScheduleTime: '2020-01-01T00:00:00Z'")
	for _, owner := range []*unstructured.Unstructured{yearly, f.CreateKind("WatchOperation", "watch", opstest.Watching("Secret", ""), fromTemplate)} {
		op := &f.WaitFinished(owner, 1)[0]
		check(op)
		f.Expect("template", []any{op.Labels["team"], op.Annotations["note"], *op.Spec.RetryLimit, metav1.IsControlledBy(op, owner)}, "[a b 1 true]")
		f.Eventually("lastSuccessfulTime", f.HasField(owner, f.Condition(op, "Succeeded")["lastTransitionTime"], "status", "lastSuccessfulTime"))
		f.Expect("lastScheduleTime", f.Field(owner, "status", "lastScheduleTime"), f.Field(op, "metadata", "creationTimestamp"))
	}
	f.Expect("calls, none of them cached or seeded", f.Function.TotalCalls(), 9)
}

func operationManagers(f *opstest.Fixture, obj client.Object) (managers []string) {
	for _, entry := range f.Get(obj).GetManagedFields() {
		if strings.HasPrefix(entry.Manager, "ops.crossplane.io/operation/") {
			managers = append(managers, entry.Manager)
		}
	}
	return managers
}

func TestRepeatedOperationsAddNoManagedFieldsAndRemoveNoField(t *testing.T) {
	label.Mark(t, label.Safety)
	f := newOperationFixture(t)
	deployment := func(fields string) string { return "{apiVersion: apps/v1, kind: Deployment, " + fields + "}" }
	const labeled = "metadata: {name: app, namespace: $NS, labels: {rotated: 'true'}}"
	target := &unstructured.Unstructured{Object: f.Decode(deployment(`metadata: {name: app, namespace: $NS}, spec: {selector: {matchLabels: {a: b}},
		template: {metadata: {labels: {a: b}}, spec: {containers: [{name: app, image: app}]}}}`))}
	f.Create(target)
	for i := range 3 { // as Crossplane leaves them
		patch := &unstructured.Unstructured{Object: f.Decode(deployment(labeled))}
		f.Must(f.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(patch), client.FieldOwner(fmt.Sprint("ops.crossplane.io/operation/", i))))
	}
	setEnv := func(name, value string) string {
		return fmt.Sprintf(", spec: {template: {spec: {containers: [{name: app, env: [{name: %s, value: %s}]}]}}}", name, value)
	}
	for i, fields := range []string{
		labeled + setEnv("A", "one"), labeled + setEnv("A", "two"), labeled + setEnv("B", "three"), "metadata: {name: app, namespace: $NS, annotations: {a: b}}",
	} {
		f.WaitSucceeded(f.CreateKind("Operation", fmt.Sprint("run", i), opstest.Steps(opstest.Step("one", "desire: {app: {object: "+deployment(fields)+"}}", ""))))
		f.Expect("field managers of Operations", operationManagers(f, target), "[ops.crossplane.io/operation/merged/v1]")
	}
	f.Expect("labels", f.Field(target, "metadata", "labels"), "map[rotated:true]")
	f.ExpectContains(fmt.Sprint(f.Field(target, "spec", "template", "spec", "containers")), "env:[map[name:A value:two] map[name:B value:three]]")
}

func TestFailures(t *testing.T) {
	f := newOperationFixture(t)
	f.ExpectForbidden("resourcequotas")
	desire := func(obj string) string {
		return opstest.Step("two", "desire: {z: {object: {apiVersion: v1, "+obj+"}}}", "")
	}
	cases := map[string]struct{ step, reason, message string }{
		"fatal":     {opstest.Step("two", opstest.Fatal, ""), "FunctionInvocation", "disk full"},
		"secret":    {opstest.Step("two", "", opstest.Credentials), "FunctionInvocation", "does not exist"},
		"function":  {"{step: two, functionRef: {name: absent}}", "FunctionInvocation", "no Function of that name"},
		"bootstrap": {opstest.Step("two", "", "requirements: {requiredResources: [{requirementName: r, apiVersion: v1, kind: Unicorn}]}"), "BootstrapRequirements", "Unicorn"},
		"output":    {opstest.Step("two", "context: {large: "+strings.Repeat("x", 300<<10)+"}, show: {a: input, b: input, c: input, d: input}", ""), "InvalidOutput", "exceed"},
		"name":      {desire("kind: ConfigMap"), "InvalidResource", "metadata.name"},
		"namespace": {desire("kind: ConfigMap, metadata: {name: z}"), "InvalidResource", "metadata.namespace"},
		"refused":   {desire("kind: ConfigMap, metadata: {name: z, namespace: $NS}, data: [a]"), "InvalidResource", `ConfigMap "` + f.Namespace + `/z"`},
		"forbidden": {desire("kind: ResourceQuota, metadata: {name: z, namespace: $NS}"), "InvalidResource", "aggregate-to-crosswatch"},
	}
	ops := map[string]*unstructured.Unstructured{}
	for name, tc := range cases {
		ops[name] = f.CreateKind("Operation", name, "retryLimit: 2", opstest.Steps(opstest.Step("one", opstest.DesireConfigMap(name)+", show: {a: observed}", ""), tc.step))
	}
	for name, tc := range cases {
		op := ops[name]
		f.ExpectContains(f.WaitFailed(op), tc.message)
		f.WaitEvent(op, "Warning", tc.reason)
		f.Expect(name+": failures", f.Field(op, "status", "failures"), 2)
		f.Expect(name+": the earlier output", f.Field(op, "status", "pipeline"), "[map[output:map[a:none] step:one]]")
		refs, _ := f.Field(op, "status", "appliedResourceRefs").([]any)
		partlyApplied := tc.reason == "InvalidResource"
		f.Expect(name+": one reference", len(refs) == 1, partlyApplied)
		f.Expect(name+": applied", f.Get(f.ConfigMap(name, nil, nil)).GetName() != "", partlyApplied)
	}
}

func TestOperationWithMissingCapability(t *testing.T) {
	f := newOperationFixture(t)
	incapable := installIncapableFunction(f.Env)
	op := f.CreateKind("Operation", "op", opstest.Steps(opstest.PlainStep, "{step: two, functionRef: {name: "+incapable+"}}"))
	want := fmt.Sprintf(`function %q lacks the capability "operation"`, incapable)
	f.ExpectContains(f.WaitFailed(op), want)
	f.ExpectContains(f.WaitCondition(op, "ValidPipeline", "False", "MissingCapabilities"), want)
	f.WaitEvent(op, "Warning", "InvalidPipeline")
	f.Expect("failures", f.Field(op, "status", "failures"), 5)
	f.Expect("calls", f.Function.TotalCalls(), 0)
}

func TestRetryLimitBoundsCalls(t *testing.T) {
	f := newOperationFixture(t)
	f.Function.Handle(func(*fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		return nil, grpcstatus.Error(codes.Unavailable, "try again")
	})
	f.WaitFailed(f.CreateKind("Operation", "zero", "retryLimit: 0", opstest.Steps(opstest.PlainStep)))
	f.WaitFailed(f.CreateKind("Operation", "one", "retryLimit: 1", opstest.Steps(opstest.PlainStep)))
	f.Expect("calls", f.Function.TotalCalls(), 1)
}

func TestTruncatedCredentialIsNotDisclosed(t *testing.T) {
	label.Mark(t, label.Safety)
	f := newOperationFixture(t)
	token := strings.Repeat("long-token.", 200)
	f.CreateLogin(token)
	f.Function.Handle(func(*fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		return nil, errors.New("cannot log in with " + token)
	})
	op := f.CreateKind("Operation", "op", "retryLimit: 1", opstest.Steps(opstest.Step("one", "", opstest.Credentials)))
	const want = "cannot log in with [redacted]"
	f.ExpectContains(f.WaitFailed(op), want)
	f.ExpectContains(f.WaitEvent(op, "Warning", "FunctionInvocation"), want)
}

type operationWarnings struct{ all []string }

func (w *operationWarnings) HandleWarningHeaderWithContext(_ context.Context, _ int, _, text string) {
	w.all = append(w.all, text)
}

func TestAdmission(t *testing.T) {
	f := &opstest.Fixture{Env: framework.Parallel(t)}
	incapable := installIncapableFunction(f.Env)
	warnings, cfg := &operationWarnings{}, f.Cluster.AdminConfig()
	cfg.WarningHandlerWithContext = warnings
	c, err := client.New(cfg, client.Options{})
	f.Must(err)
	daily, plain := "schedule: '@daily'", opstest.Template(opstest.PlainStep)
	for _, tc := range []struct {
		obj     *unstructured.Unstructured
		denied  bool
		message string
	}{
		{f.Build("Operation", "a", "retryLimit: -1", opstest.Steps(opstest.PlainStep)), false, "spec.retryLimit"},
		{f.Build("Operation", "a", opstest.Steps(opstest.Step("one", "", "credentials: [{name: a, source: Secret}]"))), false, "secretRef"},
		{f.Build("Operation", "a", opstest.Steps("{step: a, functionRef: {name: "+incapable+"}}")), false, "lacks the capability"},
		{f.Build("CronOperation", strings.Repeat("a", 60), daily, plain), false, "metadata.name"},
		{f.Build("CronOperation", "a", daily, "failedHistoryLimit: -1", plain), false, "failedHistoryLimit"},
		{f.Build("CronOperation", "a", daily, opstest.Template("{step: a, functionRef: {name: absent}}")), false, "not installed"},
		{f.Build("CronOperation", "a", "schedule: TZ=UTC", plain), false, "invalid schedule"},
		{f.Build("WatchOperation", "a", "watch: {apiVersion: a/b/c, kind: A}", plain), true, "must name a kind"},
		{f.Build("WatchOperation", "a", opstest.Watching("Unicorn", ""), plain), false, "does not serve"},
	} {
		f.Eventually(tc.message, func() (bool, string) {
			warnings.all = nil
			err := c.Create(t.Context(), tc.obj.DeepCopy(), client.DryRunAll)
			got := fmt.Sprint(err, warnings.all)
			return (err != nil) == tc.denied && strings.Contains(got, tc.message), got
		})
	}
}
