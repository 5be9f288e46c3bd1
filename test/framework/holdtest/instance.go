// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package holdtest

import (
	"encoding/base64"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

// Instance returns the Bucket "db", whose provider generates its password in the Secret "master". It is
// cluster-scoped if the XRs are. connection names its connection Secret, and is optional.
func (env Access) Instance(connection string) map[string]any {
	kind, secret := buckettest.BucketKind, map[string]any{"name": connection}
	if env.Kind == framework.XTeamKind {
		kind, secret["namespace"] = buckettest.ClusterBucketKind, env.Namespace
	}
	spec := map[string]any{"forProvider": buckettest.GeneratedPassword(env.Namespace, "master")}
	if connection != "" {
		spec["writeConnectionSecretToRef"] = secret
	}
	return env.Provider.Manifest(kind, "", "db", spec)
}

// ExpectPublished waits until the only managed resource is a successor of the former Instance. It then
// checks that the connection Secret and the Secret "master" have the database's password.
func (env Access) ExpectPublished(former *unstructured.Unstructured, connection string) {
	env.T.Helper()
	env.Eventually("the deletion of the former Bucket", func() (bool, string) { return env.Get(former).GetUID() != former.GetUID(), "it exists" })
	env.WaitManaged(1)
	env.Eventually("the garbage collector to be done with the Secret", func() (bool, string) {
		owners := env.Get(env.Secret("master")).GetOwnerReferences()
		return len(owners) == 0 || owners[0].UID != former.GetUID(), fmt.Sprint(owners)
	})
	env.Provider.Poll()
	env.ExpectData("db")
	password := base64.StdEncoding.EncodeToString([]byte(env.Provider.Password("db")))
	env.ExpectField(env.Secret(connection), password, "data", "password")
	env.ExpectField(env.Secret("master"), password, "data", "password")
}
