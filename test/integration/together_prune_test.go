// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"strings"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

func TestPruneAcrossXRsDeletesManagedResourcesBeforeTheirCredentials(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ parent, child []string }{
		"credentials with the database": {parent: []string{"owner", "reader"}, child: []string{"db", "password"}},
		"credentials in the parent":     {parent: []string{"password"}, child: []string{"db", "owner", "reader"}},
	} {
		t.Run(name, func(t *testing.T) {
			env := newAccessEnv(t, framework.AppKind)
			config := env.Object(scenario.PrivateKind(env.Env, "sql", "ProviderConfig", extv1.NamespaceScoped), "config")
			parent, child := env.resources(tc.parent...), env.resources(tc.child...)
			for _, resources := range []map[string]any{parent, child} {
				if resources["password"] != nil {
					resources["config"] = config.Object
				}
			}
			x := env.startWithLogins(env.nest(parent, "storage", child), "owner", "reader")
			secret, config, unblock := env.Get(env.password()), env.Get(config), env.provider.BlockDeletion("db")
			env.omit("db", "owner", "reader", "password", "config")
			env.prune(x, env.waitHeld(x, "db Protected Destroys", "owner Together Destroys", "reader Together Destroys",
				"password Together Destroys", "config Together Destroys"))

			env.waitRevoked("reader")
			env.waitHeld(x, "password - Destroys", "config - Destroys")
			env.waitOverdue(x)
			env.Settle()
			env.expectIntact(secret, config)

			unblock()
			env.provider.Poll()
			env.Eventually("the deletion of the Secret", env.Gone(secret))
			env.Eventually("the deletion of the config", env.Gone(config))
			if left := env.provider.List(); len(left) > 0 || env.provider.Exists("db") || env.provider.LoginExists("owner") {
				t.Errorf("the credentials were deleted, but the bucket or its owner remains; the managed resources are %v", left)
			}
		})
	}
}

func TestPruneOrphanKeepsAndListsEveryMemberUnderTheRoot(t *testing.T) {
	env := newAccessEnv(t, framework.AppKind)
	platform := env.nest(env.nest(env.resources("password", "owner"), "access", env.resources("reader")), "storage", env.resources("db"))
	x := env.startWithLogins(platform, "owner", "reader")
	secret, plugin := env.Get(env.password()), withPlugin(env.Env)
	env.omit("db", "owner", "reader", "password")
	env.waitHeld(x, "db Protected Destroys", "owner Together Destroys", "reader Together Destroys", "password Together Destroys")

	out := plugin.run("prune app/root --orphan --yes", 0,
		fmt.Sprintf(`external name "db", held by App/storage (%s)`+"\n", env.Namespace),
		fmt.Sprintf(`external name "reader", held by App/access (%s), omitted together with a protected resource`, env.Namespace),
		fmt.Sprintf("have no owner now:\n  Secret/password (%s)\nThe XRs no longer manage", env.Namespace),
		"Their connection Secrets stay", `"db", formerly Bucket/`, `"owner", formerly Login/`, `"reader", formerly Login/`, "Released 3 of 3 holds")
	if strings.Count(out, "omitted together") != 3 {
		t.Errorf("the output does not mark exactly the logins and the Secret:\n%s", out)
	}
	env.waitManaged(0)
	env.Delete(x)
	env.expectAccess("owner", "reader")
	env.expectIntact(secret)
}

func TestPruneOrphanOfOnlyTheDatabaseDeletesNoLoginOfAnotherXR(t *testing.T) {
	env := newAccessEnv(t, framework.AppKind)
	x := env.startWithLogins(env.nest(env.nest(env.resources("owner"), "access", env.resources("reader")), "storage", env.resources("db")), "owner", "reader")
	env.omit("db", "owner", "reader")
	env.waitHeld(x, "db Protected Destroys", "owner Together Destroys", "reader Together Destroys")

	withPlugin(env.Env).run("prune app/storage --orphan --yes", 0, "destroys 0, orphans 1")
	env.waitManaged(2)
	env.Reconcile(env.Object(framework.AppKind, "access"))
	env.Reconcile(x)
	env.expectAccess("owner", "reader")
	env.waitHeld(x, "owner Together Destroys", "reader Together Destroys")
}
