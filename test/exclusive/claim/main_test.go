// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package claim

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

type object = map[string]any

const (
	databaseSchema = `{"type":"object","properties":{
		"spec":{"type":"object","x-kubernetes-preserve-unknown-fields":true,"properties":{
			"size":{"type":"string"},"tags":{"type":"object","additionalProperties":{"type":"string"}}}},
		"status":{"type":"object","properties":{"value":{"type":"string"}}}}}`
	// secretNamespace holds the connection Secrets of XRs.
	secretNamespace = "default"
	holdFinalizer   = "example.org/hold"
)

var (
	claimKind = schema.GroupVersionKind{Group: framework.Group, Version: "v1", Kind: "Database"}
	xrKind    = claimKind.GroupVersion().WithKind("XDatabase")

	// operator is shared. Only tests that do not call t.Parallel may stop or replace it.
	operator *framework.Operator
)

func TestMain(m *testing.M) {
	var function *functions.Server
	o := framework.DefaultOptions()
	o.Setup = func(ctx context.Context, c *framework.Cluster) (err error) {
		if function, err = c.Serve(ctx, composeDatabase); err != nil {
			return err
		}
		_, err = c.RegisterFunction(ctx, "database", function.Target())
		return errors.Join(err, c.Admin.Create(ctx, newXRD("Database")), c.Admin.Create(ctx, newComposition("Database")), startOperator(ctx))
	}
	o.Teardown = func() error {
		operator.Stop()
		function.Stop()
		return nil
	}
	os.Exit(framework.Main(m, o))
}

func startOperator(ctx context.Context, options ...framework.OperatorOption) error {
	cfg, err := framework.SharedCluster().OperatorConfig(ctx)
	if err != nil {
		return err
	}
	o := framework.OperatorOptions()
	o.FunctionRuntime, o.DefaultResponseTTL = app.FunctionRuntimeExternal, 4*time.Hour
	for _, option := range options {
		option(&o, cfg)
	}
	operator = framework.RunOperator(cfg, o, func(format string, args ...any) { panic(fmt.Sprintf(format, args...)) })
	return nil
}

// composeDatabase reports spec.size, or the value of the ConfigMap that spec.settings names, in the
// status and the connection details. It composes a ConfigMap in the namespace spec.composeIn.
func composeDatabase(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	xr := &unstructured.Unstructured{Object: respond.Observed(req)}
	spec, _ := xr.Object["spec"].(object)
	value, _ := spec["size"].(string)
	if name, ok := spec["settings"].(string); ok {
		respond.Require(rsp, "settings", framework.ConfigMapSelector(xr.GetLabels()[v1.LabelClaimNamespace], name))
		found, _ := respond.Required(req, "settings")
		value = framework.Value(found)
	}
	if value != "" {
		respond.Status(rsp, object{"value": value})
		respond.Connection(rsp, "value", []byte(value))
	}
	if namespace, ok := spec["composeIn"]; ok {
		respond.Desire(rsp, "data", object{"apiVersion": "v1", "kind": "ConfigMap", "metadata": object{"namespace": namespace}}, fnv1.Ready_READY_TRUE)
	}
	if spec["unready"] == true {
		respond.Ready(rsp, fnv1.Ready_READY_FALSE)
	}
	if spec["fatal"] == true {
		respond.Fatal(rsp, "broken")
	} else if spec["report"] == true {
		for _, name := range []string{"Public", "Healthy", "Private"} {
			respond.Condition(rsp, name, fnv1.Status_STATUS_CONDITION_TRUE, "Reported", "")
			respond.Warning(rsp, "%s result", name)
		}
		both := fnv1.Target_TARGET_COMPOSITE_AND_CLAIM.Enum()
		rsp.Conditions[0].Target, rsp.Conditions[1].Target, rsp.Results[0].Target = both, both, both
	}
	return rsp, nil
}

// newXRD returns an XRD that offers the claim kind. Its XR kind has the prefix X.
func newXRD(kind string) *v1.CompositeResourceDefinition {
	xrd := framework.XRD("X"+kind, v1.ScopeLegacyCluster, databaseSchema)
	xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: kind, Plural: strings.ToLower(kind) + "s"}
	xrd.Spec.DefaultCompositionRef = &v1.CompositionReference{Name: newComposition(kind).Name}
	return xrd
}

func newComposition(kind string) *v1.Composition {
	c := installation.Composition(xrKind.GroupVersion().WithKind("X"+kind), framework.Step("database", nil))
	c.Spec.WriteConnectionSecretsToNamespace = ptr.To(secretNamespace)
	return c
}

// testEnv adds this package's helpers to framework.Env.
type testEnv struct{ *framework.Env }

func newEnv(t *testing.T) *testEnv {
	t.Helper()
	env := &testEnv{framework.New(t)}
	env.waitOffered(newXRD("Database"))
	return env
}

func (env *testEnv) waitOffered(xrd *v1.CompositeResourceDefinition) {
	env.T.Helper()
	env.WaitCondition(xrd, "Offered", "True", "WatchingCompositeResourceClaim")
}

// restartOperator replaces the shared operator. The options last until the test ends.
func (env *testEnv) restartOperator(options ...framework.OperatorOption) {
	env.T.Helper()
	operator.Stop()
	env.Must(startOperator(framework.CleanupContext(env.T), options...))
	if started := operator; len(options) > 0 {
		env.T.Cleanup(func() {
			if operator == started {
				env.restartOperator()
			}
		})
	}
}

func (env *testEnv) createClaim(name string, spec object) *unstructured.Unstructured {
	env.T.Helper()
	return env.CreateXR(claimKind, name, spec)
}

// xrOf waits until the claim names an XR, and returns an empty object with that name.
func (env *testEnv) xrOf(claim *unstructured.Unstructured) *unstructured.Unstructured {
	env.T.Helper()
	var ref object
	env.Eventually("a resourceRef", func() (bool, string) {
		ref, _ = env.Field(claim, "spec", "resourceRef").(object)
		return ref != nil, fmt.Sprint(env.Field(claim, "status"))
	})
	return &unstructured.Unstructured{Object: object{"apiVersion": ref["apiVersion"], "kind": ref["kind"], "metadata": named(ref["name"])}}
}

func (env *testEnv) newXR(spec object) *unstructured.Unstructured {
	xr := env.Object(xrKind, env.Namespace)
	xr.SetNamespace("")
	xr.Object["spec"] = spec
	return xr
}

// claimed lists the objects of a kind that belong to the claims in the test's namespace.
func (env *testEnv) claimed(kind schema.GroupVersionKind) []unstructured.Unstructured {
	env.T.Helper()
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind)
	env.Must(env.Client.List(env.T.Context(), list, client.MatchingLabels{v1.LabelClaimNamespace: env.Namespace}))
	return list.Items
}

func (env *testEnv) composed() []unstructured.Unstructured {
	return env.claimed(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
}

func (env *testEnv) secret(name string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: env.Namespace, Name: name}}
}

// waitSecret waits until the Secret has exactly the key "value".
func (env *testEnv) waitSecret(name, value string) {
	env.T.Helper()
	env.waitField(env.secret(name), object{"value": base64.StdEncoding.EncodeToString([]byte(value))}, "data")
}

// merge sends a merge patch that is written in YAML.
func (env *testEnv) merge(obj client.Object, format string, args ...any) {
	env.T.Helper()
	patch, err := yaml.YAMLToJSON(fmt.Appendf(nil, format, args...))
	env.Must(err)
	env.Must(env.Client.Patch(env.T.Context(), obj, client.RawPatch(types.MergePatchType, patch)))
}

func (env *testEnv) waitField(obj client.Object, want any, path ...string) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("%v of %s to be %v", path, obj.GetName(), want), env.HasField(obj, want, path...))
}

func (env *testEnv) expectField(obj client.Object, want any, path ...string) {
	env.T.Helper()
	if ok, observed := env.HasField(obj, want, path...)(); !ok {
		env.T.Errorf("%s: got %s, want %v", obj.GetName(), observed, want)
	}
}

func (env *testEnv) waitDeleted(objects ...client.Object) {
	env.T.Helper()
	for _, obj := range objects {
		env.waitField(obj, nil, "metadata", "uid")
	}
}

// waitEvent waits for an event whose reason or note contains the text. It returns all of the
// object's events.
func (env *testEnv) waitEvent(obj client.Object, text string) (all string) {
	env.T.Helper()
	env.Eventually("event "+text, func() (bool, string) {
		list := &eventsv1.EventList{}
		env.Must(env.Client.List(env.T.Context(), list, client.MatchingFields{"regarding.uid": string(obj.GetUID())}))
		var lines []string
		for _, e := range list.Items {
			lines = append(lines, e.Reason+": "+e.Note)
		}
		all = strings.Join(lines, "\n")
		return strings.Contains(all, text), all
	})
	return all
}

func named(name any) object { return object{"name": name} }

func refTo(xr *unstructured.Unstructured) object {
	return object{"apiVersion": xr.GetAPIVersion(), "kind": xr.GetKind(), "name": xr.GetName()}
}
