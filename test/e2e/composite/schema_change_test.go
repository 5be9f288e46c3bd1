// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

const (
	propertyA          = `"a":{"type":"string"}`
	propertiesAB       = propertyA + `,"b":{"type":"string"}`
	propertyADefaulted = `"a":{"type":"string","default":"default"}`
)

// schemaWith returns a schema whose spec and status have the properties.
func schemaWith(properties string) string {
	return fmt.Sprintf(`{"type":"object","properties":{"spec":{"type":"object","properties":{%[1]s}},
		"status":{"type":"object","properties":{%[1]s,"value":{"type":"string"}}}}}`, properties)
}

// crdEventDelay delays the operator's CRD events while it is locked.
type crdEventDelay struct{ sync.RWMutex }

func (d *crdEventDelay) install(_ *app.Options, cfg *rest.Config) {
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return framework.RoundTripperFunc(func(r *http.Request) (*http.Response, error) {
			rsp, err := next.RoundTrip(r)
			if err == nil && strings.HasSuffix(r.URL.Path, "/customresourcedefinitions") {
				rsp.Body = crdEventStream{rsp.Body, d}
			}
			return rsp, err
		})
	})
}

type crdEventStream struct {
	io.ReadCloser

	delay *crdEventDelay
}

func (s crdEventStream) Read(p []byte) (int, error) {
	n, err := s.ReadCloser.Read(p)
	s.delay.RLock()
	defer s.delay.RUnlock()
	return n, err
}

// dbIfSet desires db if source has spec.a or spec.b, and shows both in the XR's status.
func dbIfSet(req *fnv1.RunFunctionRequest, source map[string]any) *fnv1.RunFunctionResponse {
	rsp := respond.To(req)
	respond.TTL(rsp, time.Hour)
	a, _, _ := unstructured.NestedString(source, "spec", "a")
	b, _, _ := unstructured.NestedString(source, "spec", "b")
	if a+b != "" {
		respond.Desire(rsp, "db", framework.Gadget("db", map[string]any{"size": "large"}), fnv1.Ready_READY_TRUE)
	}
	respond.Status(rsp, map[string]any{"value": a + "/" + b})
	return rsp
}

// evolvingCRD installs a CRD with spec.a, and returns its kind and a function to change its schema.
func (env *testEnv) evolvingCRD(mode watchv1alpha1.StoreMode) (schema.GroupVersionKind, func(properties string)) {
	env.T.Helper()
	kind := schema.GroupVersionKind{Group: env.Namespace + ".example.org", Version: "v1", Kind: "Source"}
	crd := framework.LateCRD()
	crd.Name, crd.Spec.Group = "sources."+kind.Group, kind.Group
	crd.Spec.Names = extv1.CustomResourceDefinitionNames{Plural: "sources", Kind: kind.Kind}
	set := func(properties string) {
		parsed := &extv1.JSONSchemaProps{}
		env.Must(json.Unmarshal([]byte(schemaWith(properties)), parsed))
		crd.Spec.Versions[0].Schema.OpenAPIV3Schema = parsed
	}
	set(propertyA)
	env.Create(crd)
	env.ExpectForbidden("sources") // the grant is aggregated asynchronously
	env.Grant(rbacv1.PolicyRule{
		APIGroups: []string{kind.Group}, Resources: []string{"sources"},
		Verbs: []string{"get", "list", "watch", "create", "patch", "delete"},
	})
	env.Create(&watchv1alpha1.WatchPolicy{
		Name: env.Namespace,
		Spec: watchv1alpha1.WatchPolicySpec{Kinds: []watchv1alpha1.KindSelector{{Group: kind.Group, Kind: kind.Kind}}, Store: mode},
	})
	env.WaitCondition(crd, "Established", "True", "InitialNamesAccepted")
	return kind, func(properties string) {
		framework.Update(env.Env, crd, func(*extv1.CustomResourceDefinition) { set(properties) })
	}
}

// evolvingXRD is evolvingCRD for an XR kind.
func (env *testEnv) evolvingXRD(kind string) (schema.GroupVersionKind, func(properties string)) {
	env.T.Helper()
	xrd := framework.XRD(kind, v1.ScopeNamespaced, schemaWith(propertyA))
	xrd.Annotations = map[string]string{v1.AnnotationAllowErasure: "spec.b"}
	env.Create(xrd)
	return env.WaitEstablished(kind), func(properties string) {
		framework.Update(env.Env, xrd, func(xrd *v1.CompositeResourceDefinition) {
			xrd.Spec.Versions[0].Schema.OpenAPIV3Schema.Raw = []byte(schemaWith(properties))
		})
	}
}

// evolveSchema adds a field to the schema of source, then removes it and adds a default. The XR
// must follow, and db must survive. With a delay, the first CRD event arrives after the object's.
func (env *testEnv) evolveSchema(xr, source *unstructured.Unstructured, setSchema func(string), delay *crdEventDelay) {
	env.T.Helper()
	env.Eventually("the initial value", env.HasField(xr, "1/", "status", "value"))
	db := env.Object(framework.GadgetKind, "db")
	uid := env.Get(db).GetUID()
	expect := func(value string) {
		env.T.Helper()
		env.Eventually("the XR to show "+value, func() (bool, string) {
			ok, seen := env.HasField(xr, value, "status", "value")()
			if live := env.Get(db); uid == "" || live.GetUID() != uid || live.GetDeletionTimestamp() != nil {
				env.T.Fatalf("db was deleted; %s", seen)
			}
			return ok, seen
		})
	}
	func() {
		if delay != nil {
			delay.Lock()
			defer delay.Unlock()
		}
		setSchema(propertiesAB)
		patch := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"a":null,"b":"2"}}`))
		env.Eventually("the API server to accept the new field", func() (bool, string) {
			err := env.Client.Patch(env.T.Context(), source, patch, client.FieldValidation(metav1.FieldValidationStrict))
			return err == nil, fmt.Sprint(err)
		})
		expect("/2")
	}()
	setSchema(propertyADefaulted)
	expect("default/")
}

func TestSchemaChangeOfXRKind(t *testing.T) {
	label.Mark(t, label.Safety)
	for name, delay := range map[string]*crdEventDelay{"TimelyEvent": nil, "LateEvent": {}} {
		t.Run(name, func(t *testing.T) {
			env := newEnv(t)
			options := []framework.OperatorOption{framework.NoGracePeriod, framework.ExactCounts}
			if delay != nil {
				options = append(options, delay.install)
			}
			env.StartOperator(options...)
			env.ServeFunction("db", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				return dbIfSet(req, respond.Observed(req)), nil
			})
			kind, setSchema := env.evolvingXRD(name)
			env.CreateComposition(kind, framework.Step("db", nil))
			xr := env.CreateXR(kind, "xr", map[string]any{"a": "1"})
			env.evolveSchema(xr, xr, setSchema, delay)
		})
	}
}

func TestSchemaChangeOfDependency(t *testing.T) {
	label.Mark(t, label.Safety)
	for name, tc := range map[string]struct {
		mode     watchv1alpha1.StoreMode
		composed bool
	}{
		"RequiredFull":      {mode: watchv1alpha1.StoreFull},
		"RequiredProjected": {mode: watchv1alpha1.StoreProjected},
		"RequiredOnDemand":  {mode: watchv1alpha1.StoreOnDemand},
		"ComposedFull":      {mode: watchv1alpha1.StoreFull, composed: true},
	} {
		t.Run(name, func(t *testing.T) {
			env, delay := newEnv(t), &crdEventDelay{}
			sources, setSchema := env.evolvingCRD(tc.mode)
			env.StartOperator(framework.NoGracePeriod, framework.ExactCounts, delay.install)
			env.ServeFunction("db", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				source, _ := respond.ObservedComposed(req, "source")
				if found, _ := respond.Required(req, "source"); len(found) > 0 {
					source = found[0]
				}
				rsp := dbIfSet(req, source)
				if tc.composed {
					respond.Desire(rsp, "source", env.Object(sources, "source").Object, fnv1.Ready_READY_TRUE)
				} else {
					respond.Require(rsp, "source", respond.Selector{
						APIVersion: sources.GroupVersion().String(), Kind: sources.Kind, Namespace: env.Namespace, Name: "source",
					})
				}
				return rsp, nil
			})
			kind := env.SharedKind(framework.Sample)
			env.CreateComposition(kind, framework.Step("db", nil))
			xr, source := env.CreateXR(kind, "xr", nil), env.Object(sources, "source")
			env.WaitCondition(xr, "Synced", "True", "ReconcileSuccess")
			if !tc.composed {
				env.Create(source)
			}
			framework.Update(env.Env, source, func(u *unstructured.Unstructured) { u.Object["spec"] = map[string]any{"a": "1"} })
			env.evolveSchema(xr, source, setSchema, delay)
		})
	}
}

func TestDesiredFieldIsAppliedOnceTheSchemaHasIt(t *testing.T) {
	env := newEnv(t)
	sources, setSourceSchema := env.evolvingCRD(watchv1alpha1.StoreFull)
	env.StartOperator(framework.ExactCounts, framework.RetryAfter(time.Hour))
	env.ServeFunction("early", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.TTL(rsp, time.Hour)
		source := env.Object(sources, "source").Object
		source["spec"] = map[string]any{"b": "2"}
		respond.Desire(rsp, "source", source, fnv1.Ready_READY_TRUE)
		respond.Status(rsp, map[string]any{"b": "2"})
		return rsp, nil
	})
	kind, setXRSchema := env.evolvingXRD("EarlyField")
	env.CreateComposition(kind, framework.Step("early", nil))
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitSyncError(xr, ".spec.b")

	setSourceSchema(propertiesAB)
	env.Eventually("the composed field", env.HasField(env.Object(sources, "source"), "2", "spec", "b"))
	setXRSchema(propertiesAB)
	env.Eventually("the status field", env.HasField(xr, "2", "status", "b"))
}

// Server-side apply accepts any field in an object without properties, and the API server then
// prunes it, so the first apply succeeds and no retry is pending.
func TestPrunedFieldIsAppliedOnceTheSchemaHasIt(t *testing.T) {
	env := newEnv(t)
	sources, setSchema := env.evolvingCRD(watchv1alpha1.StoreFull)
	setSchema(`"options":{"type":"object"}`)
	env.StartOperator(framework.ExactCounts)
	env.ServeFunction("pruned", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.TTL(rsp, time.Hour)
		source := env.Object(sources, "source").Object
		source["spec"] = map[string]any{"options": map[string]any{"a": "1"}}
		respond.Desire(rsp, "source", source, fnv1.Ready_READY_TRUE)
		return rsp, nil
	})
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("pruned", nil))
	env.WaitReady(env.CreateXR(kind, "xr", nil))
	env.Settle()
	source := env.Object(sources, "source")
	env.Eventually("the field to be pruned", env.HasField(source, map[string]any{}, "spec", "options"))

	setSchema(`"options":{"type":"object","properties":{` + propertyA + `}}`)
	env.Eventually("the field to be applied", env.HasField(source, "1", "spec", "options", "a"))
}
