// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

// These benchmarks compare the package with client-go, which it replaces in part:
//
//	make bench BENCH=libraries | grep ^figure

// BenchmarkCachedObject compares the memory of an Entry with that of the decoded object, which a
// dynamic informer would cache. The object has no managed fields.
func BenchmarkCachedObject(b *testing.B) {
	const objects = 2000
	retained := func(name string, keep func(*unstructured.Unstructured) (any, error)) (perObject float64) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				cached := make([]any, objects)
				before := liveHeap()
				for i := range cached {
					decoded := &unstructured.Unstructured{}
					err := decoded.UnmarshalJSON(marshal(sample.Managed().Object))
					if err == nil {
						cached[i], err = keep(decoded)
					}
					if err != nil {
						b.Fatal(err)
					}
				}
				perObject = (liveHeap() - before) / objects
				runtime.KeepAlive(cached)
			}
		})
		fmt.Printf("figure cached_object_%s=%.0f bytes\n", name, perObject)
		return perObject
	}
	ours := retained("crosswatch", func(obj *unstructured.Unstructured) (any, error) { return NewEntry(obj) })
	library := retained("library", func(obj *unstructured.Unstructured) (any, error) { return obj, nil })
	fmt.Printf("figure cached_object_ratio=%.2g x\n", ours/library)
}

func liveHeap() float64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // The second cycle empties sync.Pools.
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc)
}

// BenchmarkWatchEvent compares the time to decode a watch event with the scanner, and with the
// serializer of client-go's dynamic client. Both produce the same unstructured object.
func BenchmarkWatchEvent(b *testing.B) {
	const events = 500
	var stream []byte
	for range events {
		stream = fmt.Appendf(stream, `{"type":"MODIFIED","object":%s}`+"\n", marshal(sample.Managed().Object))
	}
	config := &rest.Config{Host: "http://server", QPS: -1}
	server := &http.Client{Transport: bodyFunc(func(*http.Request) io.Reader { return bytes.NewReader(stream) })}
	clients, err := NewClients(config, server, DefaultMaxDecodedBytes)
	if err != nil {
		b.Fatal(err)
	}
	standard, err := dynamic.NewForConfigAndClient(config, server)
	if err != nil {
		b.Fatal(err)
	}

	took := func(name string, client dynamic.Interface) (microseconds float64) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if got := countUpdates(b, client); got != events {
					b.Fatalf("got %d updates, want %d", got, events)
				}
			}
			microseconds = float64(b.Elapsed().Microseconds()) / float64(b.N) / events
		})
		fmt.Printf("figure watch_event_%s=%.3g us\n", name, microseconds)
		return microseconds
	}
	ours := took("crosswatch", clients.Dynamic)
	library := took("library", standard)
	fmt.Printf("figure watch_event_ratio=%.2g x\n", ours/library)
}

// countUpdates reads one watch to its end.
func countUpdates(b *testing.B, client dynamic.Interface) (updates int) {
	b.Helper()
	w, err := client.Resource(configMaps).Watch(b.Context(), metav1.ListOptions{})
	if err != nil {
		b.Fatal(err)
	}
	defer w.Stop()
	for event := range w.ResultChan() {
		if event.Type == watch.Modified {
			updates++
		}
	}
	return updates
}
