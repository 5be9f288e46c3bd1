// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// WatchChanges watches a kind in the test's namespace, from now until the test ends. It sends no
// events for existing objects. Unlike Client.Watch, it resumes when the API server closes a watch
// that has fallen behind, so use it for objects that change quickly.
func (env *Env) WatchChanges(kind schema.GroupVersionKind, options ...client.ListOption) watch.Interface {
	env.T.Helper()
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind)
	env.Must(env.Client.List(env.T.Context(), list, client.InNamespace(env.Namespace), client.Limit(1)))
	changes, err := watchtools.NewRetryWatcherWithContext(env.T.Context(), list.GetResourceVersion(), &cache.ListWatch{
		WatchFuncWithContext: func(ctx context.Context, raw metav1.ListOptions) (watch.Interface, error) {
			return env.Client.Watch(ctx, list, (&client.ListOptions{Namespace: env.Namespace, Raw: &raw}).ApplyOptions(options))
		},
	})
	env.Must(err)
	return changes
}
