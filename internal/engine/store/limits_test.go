// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
)

func nested(depth int) string {
	return strings.Repeat(`{"f:a":`, depth-1) + "{}" + strings.Repeat("}", depth-1)
}

func rawWidget(name, fieldsV1, value string) string {
	return fmt.Sprintf(`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":%q,"namespace":"ns","resourceVersion":"1","labels":{"a":"b"},`+
		`"managedFields":[{"manager":"m","fieldsV1":%s}]},"spec":{"claimRef":{"name":"claim"},"value":%s}}`, name, fieldsV1, value)
}

// hostileObjects maps a name to an object, and to its problem if it cannot be read.
var hostileObjects = map[string]struct{ object, problem string }{
	"escapes":      {object: rawWidget("escapes", "{}", `["\\", "\"{[", "\\\"", 1e3, true, null, "`+strings.Repeat(`\\\"`, 5000)+`"]`)},
	"deep-fields":  {object: rawWidget("deep-fields", nested(20000), "1")},
	"number-field": {object: rawWidget("number-field", "1e999", "1")},
	"large":        {object: rawWidget("large", "{}", "["+strings.Repeat(`{"a":1,"b":"c"},`, 20000)+"{}]")},
	"deep":         {rawWidget("deep", "{}", nested(20000)), "levels deep"},
	"deep-both":    {rawWidget("deep-both", nested(9996), nested(9998)), "levels deep"},
	"number":       {rawWidget("number", "{}", "-1E999"), "out of range"},
	"digits":       {rawWidget("digits", "{}", strings.Repeat("9", 400)), "out of range"},
	"maps":         {rawWidget("maps", "{}", "["+strings.Repeat("{},", 400000)+"{}]"), "--max-decoded-object-bytes"},
	"zeros":        {rawWidget("zeros", "{}", "["+strings.Repeat("0,", 400000)+"0]"), "--max-decoded-object-bytes"},
	"chains":       {rawWidget("chains", "{}", "["+strings.Repeat(nested(100)+",", 1000)+"0]"), "--max-decoded-object-bytes"},
}

func listOf(objects ...string) string {
	return `{"apiVersion":"v1","kind":"ConfigMapList","items":[` + strings.Join(objects, ",") + `]}`
}

// respondingWith starts a server that sends the response to every request.
func respondingWith(t *testing.T, response string) *rest.Config {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, response)
	}))
	t.Cleanup(server.Close)
	return &rest.Config{Host: server.URL}
}

// serving returns a client whose requests all have the response.
func serving(t *testing.T, response string) dynamic.ResourceInterface {
	t.Helper()
	c, err := NewClients(respondingWith(t, response), nil, DefaultMaxDecodedBytes)
	if err != nil {
		t.Fatal(err)
	}
	return c.Dynamic.Resource(schema.GroupVersionResource{Version: "v1", Resource: "configmaps"})
}

func TestHostileObjectIsCachedWholeOrAsPlaceholder(t *testing.T) {
	next := rawWidget("next", "{}", "1")
	for name, tc := range hostileObjects {
		t.Run(name, func(t *testing.T) {
			check := func(e *Entry, problem string) {
				t.Helper()
				err := CheckReadable(e.Object())
				if (err != nil) != (problem != "") || err != nil && (!strings.Contains(err.Error(), problem) || !e.Partial()) {
					t.Errorf("got %v with Partial %t, want problem %q", err, e.Partial(), problem)
				}
				if e.GetName() != name || e.GetLabels()["a"] != "b" {
					t.Errorf("got metadata %v", e.Object().Object["metadata"])
				}
			}
			for _, mode := range []Mode{OnDemand, Projected, Full} {
				l := configMapLister(mode)
				l.streamer.limits = limits{DefaultMaxDecodedBytes}
				var logged string
				l.transformer.log = funcr.New(func(_, args string) { logged += args }, funcr.Options{})
				list, err := l.decodeList(strings.NewReader(listOf(tc.object, next)))
				if err != nil || len(list.Items) != 2 {
					t.Fatalf("%s: cannot list: %v", mode, err)
				}
				listed := list.Items[0].(*Entry)
				if mode == OnDemand {
					check(listed, "")
					continue
				}
				check(listed, tc.problem)
				if want := name != "escapes" && name != "large"; strings.Contains(logged, "ns/"+name) != want {
					t.Errorf("%s: logged %q, want the object's name: %t", mode, logged, want)
				}
				if mode == Full {
					clusterScoped := listed.Object() // Only such an object can have a claim.
					clusterScoped.SetNamespace("")
					if relations := relationsOf(clusterScoped); relations.Parent.Name != "claim" {
						t.Errorf("got relations %+v", relations)
					}
				}

				events := `{"type":"DELETED","object":` + tc.object + "}\n" + `{"object":` + next + `, "type":"ADDED"}`
				w, err := serving(t, events).Watch(t.Context(), metav1.ListOptions{})
				if err != nil {
					t.Fatal(err)
				}
				first, second := <-w.ResultChan(), <-w.ResultChan()
				w.Stop()
				if first.Type != watch.Deleted || second.Type != watch.Added {
					t.Fatalf("%s: got events %s and %s", mode, first.Type, second.Type)
				}
				watched, err := l.transformer.transform(first.Object)
				if err != nil {
					t.Fatal(err)
				}
				if listed.encoded != watched.encoded || listed.Large() != watched.Large() {
					t.Errorf("%s: a list and a watch store different objects", mode)
				}
			}
		})
	}
}

func TestDirectReadsNeverReturnPlaceholders(t *testing.T) {
	list, err := serving(t, listOf(hostileObjects["deep-fields"].object, hostileObjects["maps"].object)).List(t.Context(), metav1.ListOptions{})
	if err != nil || len(field[[]any](list.Items[1].Object, "spec", "value")) != 400001 {
		t.Errorf("cannot list whole objects: %v", err)
	}
	obj, err := serving(t, hostileObjects["deep-fields"].object).Get(t.Context(), "a", metav1.GetOptions{})
	if err != nil || field[int64](obj.Object, "spec", "value") != 1 {
		t.Errorf("cannot get an object with deep managed fields: %v", err)
	}
	_, err = serving(t, listOf(hostileObjects["escapes"].object, hostileObjects["deep"].object)).List(t.Context(), metav1.ListOptions{})
	if _, ok := errors.AsType[*UnreadableError](err); !ok || !strings.Contains(err.Error(), `ConfigMap "ns/deep"`) {
		t.Errorf("got %v, want an error that names the object", err)
	}
}

func TestCRDsHaveNoSizeLimit(t *testing.T) {
	crd, _ := newScanner(strings.NewReader(hostileObjects["zeros"].object)).value()
	if got := (limits{DefaultMaxDecodedBytes}).apply(crd, "CustomResourceDefinition"); len(got) < len(crd.data) {
		t.Errorf("got %d of %d bytes", len(got), len(crd.data))
	}
}

func TestWatchDecodesLikeDynamicClient(t *testing.T) {
	for name, event := range map[string]string{
		"object":       `{"type":"MODIFIED","object":` + rawWidget("a b", "{}", `[1, 1.5, "c d", null]`) + `}`,
		"items":        `{"type":"ADDED","object":{"apiVersion":"example.org/v1","kind":"Cart","items":[{}]}}`,
		"bookmark":     `{"type":"BOOKMARK","object":{"apiVersion":"v1","kind":"ConfigMap","metadata":{"resourceVersion":"7"}}}`,
		"expired":      `{"type":"ERROR","object":{"apiVersion":"v1","kind":"Status","status":"Failure","reason":"Expired","code":410}}`,
		"custom kind":  `{"type":"ADDED","object":{"apiVersion":"example.org/v1","kind":"Status"}}`,
		"no kind":      `{"type":"ADDED","object":{"apiVersion":"v1"}}`,
		"no version":   `{"type":"ADDED","object":{"kind":"ConfigMap"}}`,
		"unknown type": `{"type":"RENAMED","object":{"apiVersion":"v1","kind":"ConfigMap"}}`,
	} {
		t.Run(name, func(t *testing.T) {
			receive := func(c dynamic.ResourceInterface) watch.Event {
				w, err := c.Watch(t.Context(), metav1.ListOptions{})
				if err != nil {
					t.Fatal(err)
				}
				defer w.Stop()
				return <-w.ResultChan()
			}
			want := receive(dynamic.NewForConfigOrDie(respondingWith(t, event)).Resource(schema.GroupVersionResource{Version: "v1", Resource: "configmaps"}))
			if diff := cmp.Diff(want, receive(serving(t, event))); diff != "" {
				t.Errorf("event differs (-want +got):\n%s", diff)
			}
		})
	}
}
