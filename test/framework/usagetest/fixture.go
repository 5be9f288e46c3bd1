// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package usagetest has the fixtures that the integration and e2e tests of Usages have in common.
package usagetest

import (
	"fmt"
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
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// The kinds of Usages and of the objects that they protect.
var (
	Kind            = v1beta1.GroupVersion.WithKind("Usage")
	ClusterKind     = v1beta1.GroupVersion.WithKind("ClusterUsage")
	LegacyKind      = schema.FromAPIVersionAndKind("apiextensions.crossplane.io/v1alpha1", "Usage")
	EnvironmentKind = schema.FromAPIVersionAndKind("apiextensions.crossplane.io/v1beta1", "EnvironmentConfig")
	ConfigMapKind   = corev1.SchemeGroupVersion.WithKind("ConfigMap")
)

// Merge patches that simulate a slow deletion, and end it.
const (
	Hold    = `metadata: {finalizers: [example.org/hold]}`
	Release = `metadata: {finalizers: null}`
)

// Fixture creates objects from YAML. They are not cleaned up, because many are protected.
type Fixture struct{ *framework.Env }

// Build returns an object with the top-level fields in body. The name of a cluster-scoped object
// starts with the test's namespace.
func (f Fixture) Build(kind schema.GroupVersionKind, name, body string) *unstructured.Unstructured {
	f.T.Helper()
	obj := &unstructured.Unstructured{}
	f.Must(yaml.Unmarshal([]byte("{"+body+"}"), &obj.Object))
	obj.SetGroupVersionKind(kind)
	if slices.Contains([]schema.GroupVersionKind{ClusterKind, LegacyKind, EnvironmentKind}, kind) {
		obj.SetName(f.Namespace + "-" + name)
		return obj
	}
	obj.SetName(name)
	obj.SetNamespace(f.Namespace)
	return obj
}

// Add creates the object that Build returns.
func (f Fixture) Add(kind schema.GroupVersionKind, name, format string, args ...any) *unstructured.Unstructured {
	f.T.Helper()
	obj := f.Build(kind, name, fmt.Sprintf(format, args...))
	f.Must(f.Client.Create(f.T.Context(), obj))
	return obj
}

// AddConfigMap creates an empty ConfigMap.
func (f Fixture) AddConfigMap(name string) *unstructured.Unstructured {
	f.T.Helper()
	return f.Add(ConfigMapKind, name, "")
}

// AddUsage creates a namespaced Usage from the fields of its spec, and waits until it is Ready.
func (f Fixture) AddUsage(name, format string, args ...any) *unstructured.Unstructured {
	f.T.Helper()
	u := f.Add(Kind, name, "spec: {%s}", fmt.Sprintf(format, args...))
	f.WaitAvailable(u)
	return u
}

// Ref returns a value for spec.of or spec.by that names the object.
func Ref(obj *unstructured.Unstructured) string {
	return fmt.Sprintf("{apiVersion: %s, kind: %s, resourceRef: {name: %s}}", obj.GetAPIVersion(), obj.GetKind(), obj.GetName())
}

// Selector returns a value for spec.of or spec.by with the fields of a selector.
func Selector(kind schema.GroupVersionKind, fields string) string {
	return fmt.Sprintf("{apiVersion: %s, kind: %s, resourceSelector: {%s}}", kind.GroupVersion(), kind.Kind, fields)
}

// Patch applies a merge patch that is written in YAML.
func (f Fixture) Patch(obj *unstructured.Unstructured, format string, args ...any) {
	f.T.Helper()
	data, err := yaml.YAMLToJSON(fmt.Appendf(nil, format, args...))
	f.Must(err)
	f.Must(f.Client.Patch(f.T.Context(), obj, client.RawPatch(types.MergePatchType, data)))
}

// WaitAvailable waits until the objects are Ready.
func (f Fixture) WaitAvailable(objects ...*unstructured.Unstructured) {
	f.T.Helper()
	for _, obj := range objects {
		f.WaitCondition(obj, "Ready", "True", "Available")
	}
}

// WaitOwners waits until the object has exactly the named owners, in order.
func (f Fixture) WaitOwners(obj *unstructured.Unstructured, want ...string) {
	f.T.Helper()
	f.Eventually(fmt.Sprint("the owners ", want), func() (bool, string) {
		owners := f.Get(obj).GetOwnerReferences()
		return slices.EqualFunc(owners, want, func(o metav1.OwnerReference, name string) bool { return o.Name == name }), fmt.Sprint(owners)
	})
}

// WaitLabel waits until the in-use label has the value, or is absent if want is nil.
func (f Fixture) WaitLabel(obj *unstructured.Unstructured, want any) {
	f.T.Helper()
	f.Eventually("the in-use label of "+obj.GetName(), f.HasField(obj, want, "metadata", "labels", v1beta1.LabelInUse))
}

// WaitAttempt waits until the recorded deletion attempt has the policy, or is absent if want is nil.
func (f Fixture) WaitAttempt(obj *unstructured.Unstructured, want any) {
	f.T.Helper()
	f.Eventually("the deletion attempt of "+obj.GetName(), f.HasField(obj, want, "metadata", "annotations", v1beta1.AnnotationDeletionAttempt))
}

// WaitDeleted waits until the objects no longer exist.
func (f Fixture) WaitDeleted(objects ...*unstructured.Unstructured) {
	f.T.Helper()
	for _, obj := range objects {
		f.Eventually(obj.GetName()+" to be deleted", func() (bool, string) {
			live := f.Get(obj)
			live.SetManagedFields(nil)
			return live.GetName() == "", fmt.Sprint(live)
		})
	}
}

// WaitTerminating waits until the object has a deletion timestamp.
func (f Fixture) WaitTerminating(obj *unstructured.Unstructured) {
	f.T.Helper()
	f.Eventually(obj.GetName()+" to have a deletion timestamp", func() (bool, string) { return f.Get(obj).GetDeletionTimestamp() != nil, "" })
}

// WaitEvent waits until the object has an event with the reason.
func (f Fixture) WaitEvent(obj *unstructured.Unstructured, reason string) {
	f.T.Helper()
	f.Eventually("event "+reason, func() (bool, string) {
		events := strings.Join(f.EventsFor(obj), "\n")
		return strings.Contains(events, " "+reason+":"), events
	})
}

// AssertIntact stops the test if an object is missing or is being deleted.
func (f Fixture) AssertIntact(objects ...*unstructured.Unstructured) {
	f.T.Helper()
	for _, obj := range objects {
		if live := f.Get(obj); live.GetName() == "" || live.GetDeletionTimestamp() != nil {
			f.T.Fatalf("%s was deleted", obj.GetName())
		}
	}
}

// AssertDenied deletes the object and expects a 409 whose message contains the words.
func (f Fixture) AssertDenied(obj *unstructured.Unstructured, words ...string) {
	f.T.Helper()
	f.AssertConflict(f.Client.Delete(f.T.Context(), obj), words...)
}

// AssertConflict expects that err is a denial by the Usage webhook that contains the words.
func (f Fixture) AssertConflict(err error, words ...string) {
	f.T.Helper()
	for _, word := range append(words, "nousages.protection.crossplane.io") {
		if !apierrors.IsConflict(err) || !strings.Contains(err.Error(), word) {
			f.T.Fatalf("got %v, want a conflict that mentions %q", err, word)
		}
	}
}

// RunReleaseCommand runs the kubectl command in the Ready condition of an XR that is being torn down.
func (f Fixture) RunReleaseCommand(xr *unstructured.Unstructured) {
	f.T.Helper()
	_, command, _ := strings.Cut(f.WaitCondition(xr, "Ready", "False", "Deleting"), "`kubectl ")
	_, err := f.Cluster.Plane.Kubectl(f.T.Context(), strings.Fields(strings.NewReplacer("'", "", "`", "").Replace(command))...)
	f.Must(err)
}

// OperatorRequests returns the operator's requests for Usages and ConfigMaps that have one of the
// verbs. Requests in other namespaces are omitted.
func (f Fixture) OperatorRequests(log controlplane.AuditLog, verbs ...string) []string {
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

// AuditFromNow returns the audit log of the requests that follow.
func (f Fixture) AuditFromNow() controlplane.AuditLog {
	f.T.Helper()
	log, err := f.AuditLog.FromNow()
	f.Must(err)
	return log
}

// New starts a parallel test on the shared operator.
func New(t *testing.T) Fixture {
	t.Helper()
	label.Mark(t, label.Safety)
	return Fixture{Env: framework.Parallel(t)}
}
