// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"io"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func configMapLister(mode Mode) lister {
	return lister{transformer: &transformer{kind: schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"}, policy: &Policy{Mode: mode}}}
}

func (l lister) decodeList(body io.Reader) (*internalversion.List, error) {
	list := &internalversion.List{}
	page, err := scanList(body, l.appendTo(list))
	list.ListMeta = page
	return list, err
}

const sampleList = `{"kind":"ConfigMapList","items":[{"n":1},{"n":0.5}],"other":{},"metadata":{"resourceVersion":"7","continue":"next"}}`

func TestDecodeList(t *testing.T) {
	list, err := configMapLister(Full).decodeList(strings.NewReader(sampleList))
	if err != nil || list.ResourceVersion != "7" || list.Continue != "next" || len(list.Items) != 2 {
		t.Fatalf("got %+v, %v", list, err)
	}
	want := map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "n": int64(1)}
	if diff := cmp.Diff(want, list.Items[0].(*Entry).Object().Object); diff != "" {
		t.Errorf("wrong item (-want +got):\n%s", diff)
	}
}

func TestDecodeListRejectsIncompleteResponses(t *testing.T) {
	bodies := []string{`null`, `{}`, `[]`, `{"kind":"Status"}`, `{"kind":"List","items":{}}`}
	for end := range len(sampleList) {
		bodies = append(bodies, sampleList[:end])
	}
	for _, body := range bodies {
		if _, err := configMapLister(Full).decodeList(strings.NewReader(body)); err == nil {
			t.Errorf("accepted %q", body)
		}
	}
}

// heapProbe is an empty reader that records the live heap size.
type heapProbe struct{ runtime.MemStats }

func (p *heapProbe) Read([]byte) (int, error) {
	runtime.GC()
	runtime.GC() // the second cycle empties sync.Pools
	runtime.ReadMemStats(&p.MemStats)
	return 0, io.EOF
}

func TestListRetainsLessThanItsResponse(t *testing.T) {
	keys := make([]string, 2000)
	for i := range keys {
		keys[i] = `"key-` + strconv.Itoa(i) + `":""`
	}
	items := strings.Repeat(`{"metadata":{"annotations":{`+strings.Join(keys, ",")+`}}},`, 50)
	for _, mode := range []Mode{Full, Projected, OnDemand} {
		var start, end heapProbe
		body := io.MultiReader(strings.NewReader(`{"kind":"List","items":[`), &start, strings.NewReader(items), &end, strings.NewReader(`{}]}`))
		if _, err := configMapLister(mode).decodeList(body); err != nil {
			t.Fatal(err)
		}
		if end.HeapAlloc > start.HeapAlloc+uint64(len(items)) {
			t.Errorf("%s: reading %d bytes retains %d", mode, len(items), end.HeapAlloc-start.HeapAlloc)
		}
	}
}
