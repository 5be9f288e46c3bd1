// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package usage

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
)

var (
	usageKind        = v1beta1.GroupVersion.WithKind("Usage")
	clusterUsageKind = v1beta1.GroupVersion.WithKind("ClusterUsage")
	legacyUsageKind  = schema.FromAPIVersionAndKind("apiextensions.crossplane.io/v1alpha1", "Usage")
	environmentKind  = schema.FromAPIVersionAndKind("apiextensions.crossplane.io/v1beta1", "EnvironmentConfig")
	configMapKind    = corev1.SchemeGroupVersion.WithKind("ConfigMap")
	stackKind        = schema.GroupVersionKind{Group: framework.Group, Version: "v1", Kind: "Stack"}
)

// Merge patches that simulate a slow deletion, and end it.
const (
	hold   = `metadata: {finalizers: [example.org/hold]}`
	unhold = `metadata: {finalizers: null}`
)

type object = *unstructured.Unstructured

// fixture creates objects from YAML. They are not cleaned up, because many are protected.
type fixture struct{ *framework.Env }

func newFixture(t *testing.T) fixture {
	t.Helper()
	return fixture{framework.New(t)}
}

// restart replaces the shared operator, and waits until it serves webhooks.
func (f fixture) restart(options ...framework.OperatorOption) {
	f.T.Helper()
	operator.Stop()
	probes := framework.FreeAddress(f.T)
	f.Must(startOperator(f.T.Context(), append(options, func(o *app.Options, _ *rest.Config) { o.HealthProbeBindAddress = probes })...))
	f.Eventually("the operator to be ready", func() (bool, string) {
		code, body := framework.HTTPGet(f.T, "http://"+probes+"/readyz", "")
		return code == http.StatusOK, body
	})
}

func (f fixture) build(kind schema.GroupVersionKind, name, body string) object {
	f.T.Helper()
	obj := &unstructured.Unstructured{}
	f.Must(yaml.Unmarshal([]byte("{"+body+"}"), &obj.Object))
	obj.SetGroupVersionKind(kind)
	if slices.Contains([]schema.GroupVersionKind{clusterUsageKind, legacyUsageKind, environmentKind}, kind) {
		obj.SetName(f.Namespace + "-" + name)
		return obj
	}
	obj.SetName(name)
	obj.SetNamespace(f.Namespace)
	return obj
}

func (f fixture) create(kind schema.GroupVersionKind, name, format string, args ...any) object {
	f.T.Helper()
	obj := f.build(kind, name, fmt.Sprintf(format, args...))
	f.Must(f.Client.Create(f.T.Context(), obj))
	return obj
}

func (f fixture) configMap(name string) object {
	f.T.Helper()
	return f.create(configMapKind, name, "")
}

// usage creates a namespaced Usage from the fields of its spec, and waits until it is Ready.
func (f fixture) usage(name, format string, args ...any) object {
	f.T.Helper()
	u := f.create(usageKind, name, "spec: {%s}", fmt.Sprintf(format, args...))
	f.waitAvailable(u)
	return u
}

// ref returns a value for spec.of or spec.by that names the object.
func ref(obj object) string {
	return fmt.Sprintf("{apiVersion: %s, kind: %s, resourceRef: {name: %s}}", obj.GetAPIVersion(), obj.GetKind(), obj.GetName())
}

// selector returns a value for spec.of or spec.by with the fields of a selector.
func selector(kind schema.GroupVersionKind, fields string) string {
	return fmt.Sprintf("{apiVersion: %s, kind: %s, resourceSelector: {%s}}", kind.GroupVersion(), kind.Kind, fields)
}

func (f fixture) patch(obj object, format string, args ...any) {
	f.T.Helper()
	data, err := yaml.YAMLToJSON(fmt.Appendf(nil, format, args...))
	f.Must(err)
	f.Must(f.Client.Patch(f.T.Context(), obj, client.RawPatch(types.MergePatchType, data)))
}

func (f fixture) waitAvailable(objects ...object) {
	f.T.Helper()
	for _, obj := range objects {
		f.WaitCondition(obj, "Ready", "True", "Available")
	}
}

func ownerRef(obj object) string {
	return fmt.Sprintf("{apiVersion: %s, kind: %s, name: %s, uid: %q}", obj.GetAPIVersion(), obj.GetKind(), obj.GetName(), obj.GetUID())
}

func (f fixture) waitOwners(obj object, want ...string) {
	f.T.Helper()
	f.Eventually(fmt.Sprint("the owners ", want), func() (bool, string) {
		owners := f.Get(obj).GetOwnerReferences()
		return slices.EqualFunc(owners, want, func(o metav1.OwnerReference, name string) bool { return o.Name == name }), fmt.Sprint(owners)
	})
}

func (f fixture) waitLabel(obj object, want any) {
	f.T.Helper()
	f.Eventually("the in-use label of "+obj.GetName(), f.HasField(obj, want, "metadata", "labels", v1beta1.LabelInUse))
}

func (f fixture) waitAttempt(obj object, want any) {
	f.T.Helper()
	f.Eventually("the deletion attempt of "+obj.GetName(), f.HasField(obj, want, "metadata", "annotations", v1beta1.AnnotationDeletionAttempt))
}

func (f fixture) waitDeleted(objects ...object) {
	f.T.Helper()
	for _, obj := range objects {
		f.Eventually(obj.GetName()+" to be deleted", func() (bool, string) {
			live := f.Get(obj)
			live.SetManagedFields(nil)
			return live.GetName() == "", fmt.Sprint(live)
		})
	}
}

func (f fixture) waitTerminating(obj object) {
	f.T.Helper()
	f.Eventually(obj.GetName()+" to have a deletion timestamp", func() (bool, string) { return f.Get(obj).GetDeletionTimestamp() != nil, "" })
}

func (f fixture) waitEvent(obj object, reason string) {
	f.T.Helper()
	f.Eventually("event "+reason, func() (bool, string) {
		events := strings.Join(f.EventsFor(obj), "\n")
		return strings.Contains(events, " "+reason+":"), events
	})
}

func (f fixture) assertIntact(objects ...object) {
	f.T.Helper()
	for _, obj := range objects {
		if live := f.Get(obj); live.GetName() == "" || live.GetDeletionTimestamp() != nil {
			f.T.Fatalf("%s was deleted", obj.GetName())
		}
	}
}

// assertDenied deletes the object and expects a 409 whose message contains the words.
func (f fixture) assertDenied(obj object, words ...string) {
	f.T.Helper()
	f.assertConflict(f.Client.Delete(f.T.Context(), obj), words...)
}

func (f fixture) assertConflict(err error, words ...string) {
	f.T.Helper()
	for _, word := range append(words, "nousages.protection.crossplane.io") {
		if !apierrors.IsConflict(err) || !strings.Contains(err.Error(), word) {
			f.T.Fatalf("got %v, want a conflict that mentions %q", err, word)
		}
	}
}

// requests returns the operator's requests for Usages and ConfigMaps that have one of the verbs.
// Requests in other namespaces are omitted.
func (f fixture) requests(log controlplane.AuditLog, verbs ...string) []string {
	f.T.Helper()
	entries, err := log.Entries(func(e *auditv1.Event) bool {
		return framework.IsOperatorRequest(e) && e.ObjectRef != nil && slices.Contains(verbs, e.Verb) &&
			slices.Contains([]string{"", f.Namespace}, e.ObjectRef.Namespace) && slices.Contains([]string{"usages", "configmaps"}, e.ObjectRef.Resource)
	}, framework.OperatorUser)
	f.Must(err)
	var all []string
	for _, e := range entries {
		all = append(all, e.Verb+" "+e.RequestURI)
	}
	return all
}

func (f fixture) auditFromNow() controlplane.AuditLog {
	f.T.Helper()
	log, err := f.AuditLog.FromNow()
	f.Must(err)
	return log
}
