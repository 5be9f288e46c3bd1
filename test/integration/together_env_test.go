// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration || sim

package integration

import (
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/examples/packages/bucket"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

// accessEnv composes the bucket "db" and logins that can read it, with the default grace period. Each
// login writes a connection Secret that has its external name.
type accessEnv struct {
	omissionEnv

	// passwords has the first password of each login.
	passwords map[string]string
}

func newAccessEnv(t *testing.T, kind schema.GroupVersionKind) accessEnv {
	t.Helper()
	return accessEnv{omissionEnv: newOmissionEnv(t, kind, ""), passwords: map[string]string{}}
}

// login returns a Login with a generated name. The login "owner" cannot be deleted before the bucket.
func (env accessEnv) login(kind schema.GroupVersionKind, name string) map[string]any {
	secret := map[string]any{"name": name}
	if kind == buckettest.ClusterLoginKind {
		secret["namespace"] = env.Namespace
	}
	return env.provider.Manifest(kind, "", name, map[string]any{
		"forProvider":                map[string]any{bucket.SettingBucket: "db", bucket.SettingOwner: strconv.FormatBool(name == "owner")},
		"writeConnectionSecretToRef": secret,
	})
}

// resources returns the bucket "db", the Secret "password", and a Login for any other name.
func (env accessEnv) resources(names ...string) map[string]any {
	resources := map[string]any{}
	for _, name := range names {
		switch name {
		case "db":
			resources[name] = env.database(name)
		case "password":
			resources[name] = env.password().Object
		default:
			resources[name] = env.login(buckettest.LoginKind, name)
		}
	}
	return resources
}

// nest returns the resources, and a nested XR that composes the inner ones.
func (env accessEnv) nest(resources map[string]any, name string, inner map[string]any) map[string]any {
	resources = maps.Clone(resources)
	resources[name] = env.composite(name, inner).Object
	return resources
}

// startWithLogins calls start, and records the passwords of the logins.
func (env accessEnv) startWithLogins(resources map[string]any, logins ...string) *unstructured.Unstructured {
	env.T.Helper()
	x := env.start(resources, "db")
	for _, name := range logins {
		env.passwords[name] = env.provider.LoginPassword(name)
		env.Eventually("the Secret of "+name, env.publishesFirstPassword(name))
	}
	return x
}

func (env accessEnv) secret(name string) *unstructured.Unstructured {
	return env.Object(corev1.SchemeGroupVersion.WithKind("Secret"), name)
}

func (env accessEnv) publishesFirstPassword(login string) framework.Check {
	return env.HasField(env.secret(login), base64.StdEncoding.EncodeToString([]byte(env.passwords[login])), "data", "password")
}

// expectAccess checks that each login reads the data with its first password, and that its Secret has it.
func (env accessEnv) expectAccess(logins ...string) {
	env.T.Helper()
	env.Settle()
	env.provider.Poll()
	for _, name := range logins {
		if got := env.provider.ReadAs(name, env.passwords[name]); got != "rows of db" {
			env.T.Fatalf("login %s reads %q with its first password; the provider destroyed %q", name, got, env.provider.Destroyed())
		}
		if ok, observed := env.publishesFirstPassword(name)(); !ok {
			env.T.Fatalf("the Secret of login %s has lost its first password: %s", name, observed)
		}
	}
}

func (env accessEnv) waitRevoked(logins ...string) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("the provider to delete the logins %q", logins), func() (bool, string) {
		return !slices.ContainsFunc(logins, env.provider.LoginExists), fmt.Sprint(env.provider.List())
	})
}

// waitManaged waits until there are that many managed resources, and all are synced.
func (env accessEnv) waitManaged(count int) {
	env.T.Helper()
	env.Eventually(fmt.Sprint(count, " synced managed resources"), func() (bool, string) {
		all := env.provider.List()
		isUnsettled := func(o *unstructured.Unstructured) bool {
			return o.GetDeletionTimestamp() != nil || framework.FindCondition(o, "Synced")["status"] != "True"
		}
		return len(all) == count && !slices.ContainsFunc(all, isUnsettled), fmt.Sprint(all)
	})
}

// waitOverdue waits until the grace period of each deletion under the XR has ended, and reconciles the XR.
func (env accessEnv) waitOverdue(x *unstructured.Unstructured) {
	env.T.Helper()
	env.Eventually("the end of the grace periods", func() (bool, string) {
		deletions := xr.New(env.Get(x), false).Records().Deletions
		isEarly := func(d xr.Deletion) bool { return !time.Now().After(d.DueAt.Time) }
		return len(deletions) > 0 && !slices.ContainsFunc(deletions, isEarly), fmt.Sprint(deletions)
	})
	env.Reconcile(x)
}
