// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
)

// A teardown is the deletion of an XR or claim that has a database and each kind of Secret.
type teardown struct {
	kind        schema.GroupVersionKind
	policy      v1.DeletionPolicy
	propagation metav1.DeletionPropagation
}

// teardowns has every combination. The XR of a claim has no deletion policy.
var teardowns = []teardown{
	{framework.AppKind, "", metav1.DeletePropagationBackground},
	{framework.AppKind, v1.DeletionPipeline, metav1.DeletePropagationForeground},
	{framework.XTeamKind, "", metav1.DeletePropagationBackground},
	{framework.AppKind, v1.DeletionForeground, metav1.DeletePropagationForeground},
	{framework.AppKind, "", metav1.DeletePropagationForeground},
	{framework.AppKind, v1.DeletionPipeline, metav1.DeletePropagationBackground},
	{framework.XTeamKind, "", metav1.DeletePropagationForeground},
	{framework.AppKind, v1.DeletionForeground, metav1.DeletePropagationBackground},
}

// playTeardowns plays one teardown that orphans its database, and the next, which destroys it.
func playTeardowns(t *testing.T, seed uint64, newEnv func(*testing.T) *framework.Env) {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 3))
	for i, orphans := range []bool{true, false} {
		teardowns[(int(seed)+i)%len(teardowns)].play(newEnv(t), random, orphans)
	}
}

func (td teardown) play(base *framework.Env, random *rand.Rand, orphans bool) {
	nested := random.IntN(2) == 0
	step := fmt.Sprintf("teardown of %s with policy=%q, %s, orphans=%t, nested=%t", td.kind.Kind, td.policy, td.propagation, orphans, nested)
	base.T.Log(step)
	base.Cluster.Notef("STEP: %s", step)

	env, finishBackup := td.install(base)
	root := env.Start(databaseWithSecrets(env, orphans, nested), "db")
	if td.kind == framework.XTeamKind {
		env.SetSpecFields(root, map[string]any{"compositeDeletePolicy": string(td.propagation)})
	}
	db := env.Managed("db")
	secrets := env.Secrets("connection", "master", "token")
	env.ExpectDeletionDenied(root, client.PropagationPolicy(td.propagation))
	env.ConfirmDeletion(root)

	if env.Cluster.IsSimulated() {
		defer env.Disturb(random, slices.Concat(framework.Delays, framework.Failures)...)()
	}
	env.Must(env.Client.Delete(env.T.Context(), root, client.PropagationPolicy(td.propagation)))
	if td.policy == v1.DeletionPipeline {
		env.Settle()
		env.ExpectIntact(db)
		env.ExpectPasswords(secrets...)
		finishBackup()
		env.MergePatch(root, `{"metadata":{"annotations":{"example.org/backup":"finished"}}}`)
	}
	for _, o := range []*unstructured.Unstructured{root, db, env.Secret("unnamed")} {
		env.Eventually("the deletion of "+o.GetName(), env.Gone(o))
	}
	if orphans {
		env.WaitDetached(secrets...)
		env.ExpectData("db")
		return
	}
	env.WaitDestroyed("db")
	env.WaitNoSecrets()
}

// install creates a Composition whose pipeline desires the resources of a deleting XR until finishBackup is called.
func (td teardown) install(base *framework.Env) (env holdtest.Access, finishBackup func()) {
	env.Fixture = holdtest.NewIn(base, td.kind, "")
	var finished atomic.Bool
	env.ServeFunction("teardown", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		if finished.Load() {
			return respond.To(req), nil
		}
		return holdtest.Function(req)
	})
	framework.Update(env.Env, env.Composition, func(c *v1.Composition) {
		c.Spec.DeletionPolicy = td.policy
		c.Spec.Pipeline[0] = framework.Step(env.FunctionName("teardown"), map[string]any{})
	})
	return env, func() { finished.Store(true) }
}

// databaseWithSecrets returns a database that writes the Secrets "connection" and "master", and names the
// composed Secret "token". Nothing names the Secret "unnamed".
func databaseWithSecrets(env holdtest.Access, orphans, nested bool) map[string]any {
	db := env.Instance("connection")
	env.Must(unstructured.SetNestedMap(db, map[string]any{"namespace": env.Namespace, "name": "token"}, "spec", "forProvider", "tokenSecretRef"))
	if orphans {
		db = holdtest.Orphaning(db)
	}
	resources := map[string]any{"token": env.ComposedSecret("token"), "unnamed": env.ComposedSecret("unnamed")}
	if nested {
		return env.Nest(resources, env.Namespace, map[string]any{"db": db})
	}
	resources["db"] = db
	return resources
}
