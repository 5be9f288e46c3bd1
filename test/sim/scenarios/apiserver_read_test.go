// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"strings"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

func (f *serverFixture) watch(raw metav1.ListOptions, options ...client.ListOption) watch.Interface {
	f.T.Helper()
	w, err := f.Client.Watch(f.T.Context(), f.emptyList(), (&client.ListOptions{Namespace: f.Namespace, Raw: &raw}).ApplyOptions(options))
	f.Must(err)
	f.T.Cleanup(w.Stop)
	return w
}

// next describes the next event by its type, name, state label and initial-events-end annotation.
func (f *serverFixture) next(w watch.Interface) string {
	f.T.Helper()
	select {
	case e, open := <-w.ResultChan():
		if !open {
			return "closed"
		}
		if e.Type == watch.Error {
			return "ERROR " + string(apierrors.ReasonForError(apierrors.FromObject(e.Object)))
		}
		obj := e.Object.(client.Object)
		line := fmt.Sprintln(e.Type, obj.GetName(), obj.GetLabels()["state"], obj.GetAnnotations()[metav1.InitialEventsAnnotationKey])
		return strings.Join(strings.Fields(line), " ")
	case <-time.After(framework.Timeout):
		f.T.Fatal("timed out waiting for a watch event")
		return ""
	}
}

func (f *serverFixture) receives(w watch.Interface, events ...string) {
	f.T.Helper()
	for _, want := range events {
		f.equal("the event", f.next(w), want)
	}
}

func TestAPIServerWatchResumesAndSelects(t *testing.T) {
	serverScenario(t, func(f *serverFixture) {
		a := f.create("a", `{}`)
		from := metav1.ListOptions{ResourceVersion: f.list().GetResourceVersion()}
		selected := f.watch(from, client.MatchingLabels{"state": "in"})
		for _, patch := range []string{`metadata: {labels: {state: in}}`, withFinalizer, `metadata: {labels: {state: out}}`} {
			f.Must(f.patch(a, patch))
		}
		f.Must(f.Client.Delete(f.T.Context(), a))
		f.Must(f.patch(a, `metadata: {finalizers: null, labels: {state: unstored}}`))
		f.create("b", `metadata: {labels: {state: in}}`)

		f.receives(selected, "ADDED a in", "MODIFIED a in", "DELETED a in", "ADDED b in")
		f.receives(f.watch(from), "MODIFIED a in", "MODIFIED a in", "MODIFIED a out", "MODIFIED a out", "DELETED a out", "ADDED b in")
		f.receives(f.watch(from, client.MatchingFields{"metadata.name": "b"}), "ADDED b in")
	})
}

func TestAPIServerWatchSendsInitialEvents(t *testing.T) {
	serverScenario(t, func(f *serverFixture) {
		if f.IsOlderThan("1.34") {
			f.T.Skip("streaming lists are enabled by default since Kubernetes 1.34")
		}
		f.Must(f.patch(f.create("a", `{}`), `metadata: {labels: {state: new}}`))
		plain := f.watch(metav1.ListOptions{})
		streamed := f.watch(metav1.ListOptions{
			SendInitialEvents: new(true), AllowWatchBookmarks: true, ResourceVersionMatch: metav1.ResourceVersionMatchNotOlderThan,
		})
		f.receives(plain, "ADDED a new")
		f.receives(streamed, "ADDED a new", "BOOKMARK true")
		f.create("b", `{}`)
		f.receives(plain, "ADDED b")
	})
}

func TestAPIServerSchemaChangeExpiresWatches(t *testing.T) {
	serverScenario(t, func(f *serverFixture) {
		crd, a := f.define(), f.create("a", `spec: {size: 1}`)
		from := metav1.ListOptions{ResourceVersion: a.GetResourceVersion()}
		w := f.watch(from)
		framework.Update(f.Env, crd, func(crd *extv1.CustomResourceDefinition) {
			fields := crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"].Properties
			fields["shape"] = extv1.JSONSchemaProps{Type: "string", Default: &extv1.JSON{Raw: []byte(`"round"`)}}
			delete(fields, "color")
		})
		f.receives(w, "closed")
		f.has(a, `{size: 1, shape: round}`, "spec")
		f.has(a, `"`+from.ResourceVersion+`"`, "metadata", "resourceVersion")
		f.receives(f.watch(from), "ERROR Expired", "closed")
	})
}

func TestAPIServerPagesAreOneSnapshot(t *testing.T) {
	serverScenario(t, func(f *serverFixture) {
		c, b := f.create("c", `{}`), f.create("b", `{}`)
		f.create("a", `{}`)
		want, first := f.list().Items, f.list(client.Limit(1))
		f.equal("the first page", first.Items, want[:1])
		f.equal("the remaining count", first.GetRemainingItemCount(), new(int64(2)))

		f.Must(f.patch(b, `spec: {size: s}`))
		f.Must(f.patch(b, `spec: {size: m}`))
		f.Must(f.Client.Delete(f.T.Context(), c))
		f.create("d", `{}`)

		last := f.list(client.Limit(2), client.Continue(first.GetContinue()))
		f.equal("the last page", last.Items, want[1:])
		f.equal("its version and token", last.GetResourceVersion()+last.GetContinue(), first.GetResourceVersion())
		exact := &metav1.ListOptions{ResourceVersion: first.GetResourceVersion(), ResourceVersionMatch: metav1.ResourceVersionMatchExact}
		f.equal("the list at that version", f.list(&client.ListOptions{Raw: exact}).Items, want)
	})
}
