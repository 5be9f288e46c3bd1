// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package holdtest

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

// Access composes the bucket "db" and logins that can read it, with the default grace period. Each
// login writes a connection Secret that has its external name.
type Access struct {
	Fixture

	// passwords has the first password of each login.
	Passwords map[string]string
}

// NewAccess starts a parallel test with a Composition for the kind.
func NewAccess(t *testing.T, kind schema.GroupVersionKind) Access {
	t.Helper()
	return Access{Fixture: New(t, kind, ""), Passwords: map[string]string{}}
}

// Login returns a Login with a generated name. The login "owner" cannot be deleted before the bucket.
func (env Access) Login(kind schema.GroupVersionKind, name string) map[string]any {
	secret := map[string]any{"name": name}
	if kind == buckettest.ClusterLoginKind {
		secret["namespace"] = env.Namespace
	}
	return env.Provider.Manifest(kind, "", name, map[string]any{
		"forProvider":                map[string]any{bucket.SettingBucket: "db", bucket.SettingOwner: strconv.FormatBool(name == "owner")},
		"writeConnectionSecretToRef": secret,
	})
}

// Resources returns the bucket "db", the Secret "password", and a Login for any other name.
func (env Access) Resources(names ...string) map[string]any {
	resources := map[string]any{}
	for _, name := range names {
		switch name {
		case "db":
			resources[name] = env.Database(name)
		case "password":
			resources[name] = env.Password().Object
		default:
			resources[name] = env.Login(buckettest.LoginKind, name)
		}
	}
	return resources
}

// Nest returns the resources, and a nested XR that composes the inner ones.
func (env Access) Nest(resources map[string]any, name string, inner map[string]any) map[string]any {
	resources = maps.Clone(resources)
	resources[name] = env.Composite(name, inner).Object
	return resources
}

// StartWithLogins calls start, and records the passwords of the logins.
func (env Access) StartWithLogins(resources map[string]any, logins ...string) *unstructured.Unstructured {
	env.T.Helper()
	x := env.Start(resources, "db")
	for _, name := range logins {
		env.Passwords[name] = env.Provider.LoginPassword(name)
		env.Eventually("the Secret of "+name, env.publishesFirstPassword(name))
	}
	return x
}

// Secret returns an empty Secret in the test's namespace.
func (env Access) Secret(name string) *unstructured.Unstructured {
	return env.Object(corev1.SchemeGroupVersion.WithKind("Secret"), name)
}

func (env Access) publishesFirstPassword(login string) framework.Check {
	return env.HasField(env.Secret(login), base64.StdEncoding.EncodeToString([]byte(env.Passwords[login])), "data", "password")
}

// ExpectAccess checks that each login reads the data with its first password, and that its Secret has it.
func (env Access) ExpectAccess(logins ...string) {
	env.T.Helper()
	env.Settle()
	env.Provider.Poll()
	for _, name := range logins {
		if got := env.Provider.ReadAs(name, env.Passwords[name]); got != "rows of db" {
			env.T.Fatalf("login %s reads %q with its first password; the provider destroyed %q", name, got, env.Provider.Destroyed())
		}
		if ok, observed := env.publishesFirstPassword(name)(); !ok {
			env.T.Fatalf("the Secret of login %s has lost its first password: %s", name, observed)
		}
	}
}

// WaitRevoked waits until the provider has deleted the logins.
func (env Access) WaitRevoked(logins ...string) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("the provider to delete the logins %q", logins), func() (bool, string) {
		return !slices.ContainsFunc(logins, env.Provider.LoginExists), fmt.Sprint(env.Provider.List())
	})
}

// WaitManaged waits until there are that many managed resources, and all are synced.
func (env Access) WaitManaged(count int) {
	env.T.Helper()
	env.Eventually(fmt.Sprint(count, " synced managed resources"), func() (bool, string) {
		all := env.Provider.List()
		isUnsettled := func(o *unstructured.Unstructured) bool {
			return o.GetDeletionTimestamp() != nil || framework.FindCondition(o, "Synced")["status"] != "True"
		}
		return len(all) == count && !slices.ContainsFunc(all, isUnsettled), fmt.Sprint(all)
	})
}

// WaitOverdue waits until the grace period of each deletion under the XR has ended, and reconciles the XR.
func (env Access) WaitOverdue(x *unstructured.Unstructured) {
	env.T.Helper()
	env.Eventually("the end of the grace periods", func() (bool, string) {
		deletions := xr.New(env.Get(x), false).Records().Deletions
		isEarly := func(d xr.Deletion) bool { return !time.Now().After(d.DueAt.Time) }
		return len(deletions) > 0 && !slices.ContainsFunc(deletions, isEarly), fmt.Sprint(deletions)
	})
	env.Reconcile(x)
}
