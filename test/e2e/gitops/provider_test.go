// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package gitops

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/crosswatch-io/crosswatch/examples/packages/bucket"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

// rejectedTier passes a dry run, but the provider refuses it.
const rejectedTier = "unsupported"

// startProvider reconciles Buckets with the example provider until the test ends.
func (env *gitopsEnv) startProvider(config *rest.Config) {
	store := bucket.Store{Root: env.cloud, Admit: func(_ string, settings map[string]string, _ bool) error {
		if settings["tier"] == rejectedTier {
			return errors.New("the tier does not exist")
		}
		return nil
	}}
	mgr, err := ctrl.NewManager(config, ctrl.Options{Metrics: metricsserver.Options{BindAddress: "0"}})
	env.Must(err)
	env.Must(ctrl.NewControllerManagedBy(mgr).For(env.Object(buckettest.ClusterBucketKind, "")).Complete(&bucket.Reconciler{
		Client: env.Client, Kind: buckettest.ClusterBucketKind,
		Connect: func(context.Context, string) (bucket.Store, error) { return store, nil },
	}))
	stopped := make(chan error)
	go func() { stopped <- mgr.Start(env.T.Context()) }()
	env.T.Cleanup(func() { env.Must(<-stopped) })
}

// managed returns the Buckets by "namespace/resource name".
func (env *gitopsEnv) managed() map[string]*unstructured.Unstructured {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(buckettest.ClusterBucketKind)
	env.Must(env.Client.List(env.T.Context(), list))
	all := map[string]*unstructured.Unstructured{}
	for _, mr := range list.Items {
		all[mr.GetLabels()["crossplane.io/claim-namespace"]+"/"+mr.GetAnnotations()["crossplane.io/composition-resource-name"]] = &mr
	}
	return all
}

func (env *gitopsEnv) directoryOf(mr *unstructured.Unstructured) string {
	return filepath.Join(env.cloud, mr.GetAnnotations()[bucket.AnnotationExternalName])
}

func (env *gitopsEnv) writeBucket(key string, mr *unstructured.Unstructured) {
	env.T.Helper()
	env.buckets[key] = env.directoryOf(mr)
	env.Must(os.WriteFile(filepath.Join(env.buckets[key], "data"), []byte(mr.GetUID()), 0o600))
}

// writeData stores the UID of each Bucket in its bucket. It does not wait, so it fails if Argo CD
// reported the tenants as healthy too early.
func (env *gitopsEnv) writeData() {
	env.T.Helper()
	for key, mr := range env.managed() {
		env.writeBucket(key, mr)
	}
	if len(env.buckets) != 4 {
		env.T.Fatalf("got the buckets %v, want 4", env.buckets)
	}
}

// dataIsIntact checks that exactly the expected buckets exist, with their data and their Buckets.
func (env *gitopsEnv) dataIsIntact() (bool, string) {
	all := env.managed()
	for key, dir := range env.buckets {
		data, err := os.ReadFile(filepath.Join(dir, "data"))
		if mr := all[key]; mr == nil || mr.GetDeletionTimestamp() != nil || string(data) != string(mr.GetUID()) {
			return false, fmt.Sprintf("%s has the data %q (%v) and the Bucket %v", key, data, err, mr)
		}
	}
	entries, err := os.ReadDir(env.cloud)
	env.Must(err)
	return len(entries) == len(env.buckets), fmt.Sprint(entries)
}

func (env *gitopsEnv) waitDestroyed(keys ...string) {
	env.T.Helper()
	for _, key := range keys {
		delete(env.buckets, key)
	}
	env.Eventually(fmt.Sprint("the deletion of only ", keys), env.dataIsIntact)
}
