// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package replicas

import (
	"bytes"
	"fmt"
	"hash/maphash"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// maxRemnants allows for the XRs in the buffers of HTTP and gRPC connections, which are about 50
// however many XRs there were. A store that leaks keeps all of them.
const maxRemnants = 150

// The operator runs in this process, and the test searches the whole heap for the XRs' names and
// UIDs. It therefore also covers stores that are added later.
func TestNoStateRemainsAfterDeletionOrHandoff(t *testing.T) {
	env := newEnv(t)
	address := env.installQueryAPI() // enables the history
	env.StartOperator(func(o *app.Options, _ *rest.Config) { o.QueryBindAddress = address })
	kind := env.defineKind("Transient", shard.Default)
	server := env.ServeFunction("transient", framework.ReaderFunction)
	env.CreateComposition(kind, framework.Step("transient", nil))
	env.Create(env.ConfigMap("settings", nil, map[string]string{"value": "initial"}))
	spec := func(int) map[string]any { return map[string]any{"settings": "settings"} }
	// This XR keeps the stores from becoming empty, which could reset them.
	resident := env.CreateXR(kind, "resident", spec(0))
	env.WaitReady(resident)

	object := func(prefix string, i int) *unstructured.Unstructured {
		return env.Object(kind, fmt.Sprintf("%s-%0*d", prefix, nameDigits, i))
	}
	// Each XR has seeds, a cached response, a history, apply records and a tracked requirement.
	create := func(prefix string, count int) heapSearch {
		env.Concurrently(count, func(i int) error {
			xr := object(prefix, i)
			xr.Object["spec"] = spec(i)
			return env.Client.Create(t.Context(), xr)
		})
		search := env.waitReconciled(kind, prefix, count)
		server.Reset() // The server records its requests.
		if names, uids := search.run(t); names < count || uids < count {
			t.Fatalf("the heap has %d names and %d UIDs of %d existing XRs", names, uids, count)
		}
		return search
	}
	waitReleased := func(what string, search heapSearch) {
		var observed string
		env.Eventually("the state of the XRs to be released after "+what, func() (bool, string) {
			server.Reset()
			names, uids := search.run(t)
			observed = fmt.Sprintf("%d names and %d UIDs", names, uids)
			return max(names, uids) <= maxRemnants, observed
		})
		t.Logf("after %s, the heap has %s", what, observed)
	}
	t.Cleanup(func() { (&framework.XRSet{Env: env.Env, Kind: kind}).Delete() })

	const deleted, count = "deleted-xr", 3 * maxRemnants
	search := create(deleted, count)
	env.Concurrently(count, func(i int) error { return env.Client.Delete(t.Context(), object(deleted, i)) })
	env.waitReconciled(kind, deleted, 0)
	waitReleased("their deletion", search)

	search = create("handed-off-xr", count)
	env.assign(kind, "other")
	defer env.assign(kind, shard.Default) // Only a running shard removes the finalizers.
	waitReleased("the handoff", search)
}

// waitReconciled waits until the kind has count XRs with the prefix, and all XRs are Ready. It
// returns a search for those with the prefix.
func (env *testEnv) waitReconciled(kind schema.GroupVersionKind, prefix string, count int) heapSearch {
	env.T.Helper()
	search := heapSearch{prefix: prefix + "-", seed: maphash.MakeSeed()}
	env.Eventually(fmt.Sprintf("%d reconciled XRs", count), func() (bool, string) {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind)
		env.Must(env.Client.List(env.T.Context(), list, client.InNamespace(env.Namespace)))
		search.uids = sets.New[uint64]()
		for i := range list.Items {
			xr := &list.Items[i]
			if framework.FindCondition(xr, "Ready")["status"] != "True" {
				return false, xr.GetName() + " is not Ready"
			}
			if strings.HasPrefix(xr.GetName(), search.prefix) {
				search.uids.Insert(maphash.String(search.seed, string(xr.GetUID())))
			}
		}
		return search.uids.Len() == count, strconv.Itoa(search.uids.Len())
	})
	return search
}

// nameDigits is fixed, because a string in the heap can be followed by any bytes.
const nameDigits = 4

// A heapSearch looks for a set of XRs. It holds neither their names nor their UIDs, so that it does
// not find itself.
type heapSearch struct {
	prefix string // followed by nameDigits digits in each name
	seed   maphash.Seed
	uids   sets.Set[uint64] // hashes
}

// run returns how many of the names and UIDs occur in reachable memory. Unlike reflection, a heap
// dump includes the variables of closures and cannot race with the operator.
func (s heapSearch) run(t *testing.T) (names, uids int) {
	t.Helper()
	dump := dumpHeap(t)
	numbers := sets.New[string]()
	for _, after := range bytes.Split(dump, []byte(s.prefix))[1:] {
		if len(after)-len(bytes.TrimLeft(after, "0123456789")) >= nameDigits {
			numbers.Insert(string(after[:nameDigits]))
		}
	}
	const uidLength = 36
	found := sets.New[uint64]()
	for i := range len(dump) - uidLength {
		if dump[i+8] == '-' && dump[i+13] == '-' {
			found.Insert(maphash.Bytes(s.seed, dump[i:i+uidLength]))
		}
	}
	return numbers.Len(), found.Intersection(s.uids).Len()
}

func dumpHeap(t *testing.T) []byte {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "heap"))
	framework.Must(t, err)
	defer os.Remove(file.Name())
	defer file.Close()
	runtime.GC()
	runtime.GC() // A sync.Pool keeps its buffers for one more cycle.
	debug.WriteHeapDump(file.Fd())
	dump, err := os.ReadFile(file.Name())
	framework.Must(t, err)
	return dump
}
