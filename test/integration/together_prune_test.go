// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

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
