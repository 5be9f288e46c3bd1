// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

func TestPruneAcrossXRsDeletesManagedResourcesBeforeTheirCredentials(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for name, tc := range map[string]struct{ parent, child []string }{
		"credentials with the database": {parent: []string{"owner", "reader"}, child: []string{"db", "password"}},
		"credentials in the parent":     {parent: []string{"password"}, child: []string{"db", "owner", "reader"}},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				config := env.Object(scenario.PrivateKind(env.Env, "sql", "ProviderConfig", extv1.NamespaceScoped), "config")
				parent, child := env.Resources(tc.parent...), env.Resources(tc.child...)
				for _, resources := range []map[string]any{parent, child} {
					if resources["password"] != nil {
						resources["config"] = config.Object
					}
				}
				x := env.StartWithLogins(env.Nest(parent, "storage", child), "owner", "reader")
				secret, config, unblock := env.Get(env.Password()), env.Get(config), env.Provider.BlockDeletion("db")
				env.Omit("db", "owner", "reader", "password", "config")
				env.Prune(x, env.WaitHeld(x, "db Protected Destroys", "owner Together Destroys", "reader Together Destroys",
					"password Together Destroys", "config Together Destroys"))

				env.WaitRevoked("reader")
				env.WaitHeld(x, "password - Destroys", "config - Destroys")
				env.WaitOverdue(x)
				env.Settle()
				env.ExpectIntact(secret, config)

				unblock()
				env.Provider.Poll()
				env.Eventually("the deletion of the Secret", env.Gone(secret))
				env.Eventually("the deletion of the config", env.Gone(config))
				if left := env.Provider.List(); len(left) > 0 || env.Provider.Exists("db") || env.Provider.LoginExists("owner") {
					t.Errorf("the credentials were deleted, but the bucket or its owner remains; the managed resources are %v", left)
				}
			})
		})
	}
}
