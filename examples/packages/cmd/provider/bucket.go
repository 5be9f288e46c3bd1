// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/crosswatch-io/crosswatch/examples/packages/bucket"
)

func newObject(kind string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "storage.example.org/v1", "kind": kind}}
}

func validateBucket(_ context.Context, req admission.Request) admission.Response {
	if strings.Contains(req.Name, ".") {
		return admission.Denied("a Bucket's name must not contain a dot")
	}
	return admission.Allowed("")
}

// connector returns a function that reads a store's configuration from a ProviderConfig.
func connector(c client.Reader, operationTime time.Duration) func(context.Context, string) (bucket.Store, error) {
	var async *bucket.Async
	if operationTime > 0 {
		async = &bucket.Async{Duration: func(map[string]string) time.Duration { return operationTime }}
	}
	return func(ctx context.Context, name string) (bucket.Store, error) {
		config := newObject("ProviderConfig")
		if err := c.Get(ctx, client.ObjectKey{Name: name}, config); err != nil {
			return bucket.Store{}, fmt.Errorf("cannot get ProviderConfig %s: %w", name, err)
		}
		// The schema validates both fields.
		root, _, _ := unstructured.NestedString(config.Object, "spec", "root")
		defaults, _, _ := unstructured.NestedStringMap(config.Object, "spec", "defaults")
		return bucket.Store{Root: root, Defaults: defaults, Async: async}, nil
	}
}
