// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package storedtest

import (
	"path/filepath"

	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// bucketsFile maps external names to Buckets.
const bucketsFile = "buckets.yaml"

// A Bucket is the external resource of a managed resource.
type Bucket struct {
	Settings map[string]string `json:"settings"`
	Password string            `json:"password"`
	Data     string            `json:"data"`
}

// RecordedBuckets returns the buckets of the recording, by external name.
func (env *Env) RecordedBuckets() (buckets map[string]Bucket) {
	env.T.Helper()
	env.readYAML(filepath.Join(env.dir, bucketsFile), &buckets)
	return buckets
}

// Bucket returns the current state of a bucket. It is zero if the bucket does not exist.
func (env *Env) Bucket(name string) Bucket {
	env.T.Helper()
	return Bucket{Settings: env.Provider.Settings(name), Password: env.Provider.Password(name), Data: env.Provider.Read(name)}
}

// recordBuckets first writes data to each bucket, so that a recreated one differs.
func (env *Env) recordBuckets(orphans []string) {
	env.T.Helper()
	names := sets.New(orphans...)
	for _, managed := range env.Provider.List() {
		names.Insert(managed.GetAnnotations()[v1.AnnotationExternalName])
	}
	buckets := map[string]Bucket{}
	for name := range names {
		env.Provider.Write(name, "rows of "+name)
		buckets[name] = env.Bucket(name)
	}
	env.writeYAML(filepath.Join(env.dir, bucketsFile), buckets)
}

func (env *Env) loadBuckets() {
	env.T.Helper()
	for name, b := range env.RecordedBuckets() {
		env.Provider.Account.Create(name, b.Settings)
		env.Provider.SetPassword(name, b.Password)
		env.Provider.Write(name, b.Data)
	}
}
