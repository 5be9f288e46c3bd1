// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
)

func TestPruneOrphanKeepsAndListsEveryMemberUnderTheRoot(t *testing.T) {
	env := holdtest.NewAccess(t, framework.AppKind)
	platform := env.Nest(env.Nest(env.Resources("password", "owner"), "access", env.Resources("reader")), "storage", env.Resources("db"))
	x := env.StartWithLogins(platform, "owner", "reader")
	secret, plugin := env.Get(env.Password()), withPlugin(env.Env)
	env.Omit("db", "owner", "reader", "password")
	env.WaitHeld(x, "db Protected Destroys", "owner Together Destroys", "reader Together Destroys", "password Together Destroys")

	out := plugin.run("prune app/root --orphan --yes", 0,
		fmt.Sprintf(`external name "db", held by App/storage (%s)`+"\n", env.Namespace),
		fmt.Sprintf(`external name "reader", held by App/access (%s), omitted together with a protected resource`, env.Namespace),
		fmt.Sprintf("have no owner now:\n  Secret/password (%s)\nThe XRs no longer manage", env.Namespace),
		"with any access that they grant:\n  Login/", "first delete them with kubectl",
		"Their connection Secrets stay", `"db", formerly Bucket/`, `"owner", formerly Login/`, `"reader", formerly Login/`, "Released 3 of 3 holds")
	if strings.Count(out, "omitted together") != 3 {
		t.Errorf("the output does not mark exactly the logins and the Secret:\n%s", out)
	}
	env.WaitManaged(0)
	env.Delete(x)
	env.ExpectAccess("owner", "reader")
	env.ExpectIntact(secret)
}

func TestPruneOrphanOfOnlyTheDatabaseDeletesNoLoginOfAnotherXR(t *testing.T) {
	env := holdtest.NewAccess(t, framework.AppKind)
	x := env.StartWithLogins(env.Nest(env.Nest(env.Resources("owner"), "access", env.Resources("reader")), "storage", env.Resources("db")), "owner", "reader")
	env.Omit("db", "owner", "reader")
	env.WaitHeld(x, "db Protected Destroys", "owner Together Destroys", "reader Together Destroys")

	withPlugin(env.Env).run("prune app/storage --orphan --yes", 0, "destroys 0, orphans 1")
	env.WaitManaged(2)
	env.Reconcile(env.Object(framework.AppKind, "access"))
	env.Reconcile(x)
	env.ExpectAccess("owner", "reader")
	env.WaitHeld(x, "owner Together Destroys", "reader Together Destroys")
}
