// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestOrphaningDetachesOnlyTheNamedSecretsThatTheResourceOwns(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		instance := env.Instance("")
		env.Must(unstructured.SetNestedField(instance, env.ParseYAML(`{users: [{tokenSecretRef: {namespace: %[1]s, name: nested}}], keySecretRefs: [
			{namespace: %[1]s, name: foreign}, {namespace: %[1]s, name: controlled}, {namespace: %[1]s, name: missing},
			{namespace: %[1]s, name: "in/valid"}, {name: without-namespace}]}`, env.Namespace), "spec", "forProvider", "access"))
		x := env.Start(map[string]any{"db": instance}, "db")
		db, settings := env.Managed("db"), env.ConfigMap("settings", nil, nil)
		env.Create(settings)
		owner := metav1.OwnerReference{APIVersion: db.GetAPIVersion(), Kind: db.GetKind(), Name: db.GetName(), UID: db.GetUID()}
		other := metav1.OwnerReference{APIVersion: "v1", Kind: "ConfigMap", Name: "settings", UID: env.WaitUID(settings)}
		controller := other
		controller.Controller = new(true)
		for name, owners := range map[string][]metav1.OwnerReference{
			"nested": {other, owner}, "foreign": {other}, "controlled": {controller, owner}, "unnamed": {owner},
		} {
			env.Create(&corev1.Secret{Namespace: env.Namespace, Name: name, OwnerReferences: owners})
		}
		nested, foreign := env.Get(env.Secret("nested")), env.Get(env.Secret("foreign"))

		env.Desire(x, map[string]any{})
		env.Prune(db.DeepCopy(), xr.OrphanEntry(env.WaitHeld(x, "db Protected Destroys")))
		env.Prune(x, env.WaitHeld(x, "db Protected Orphans"))
		env.Eventually("the deletion of a Secret that the spec does not name", env.Gone(env.Secret("unnamed")))
		env.ExpectIntact(nested)
		env.ExpectField(nested, nil, "metadata", "ownerReferences")
		env.ExpectField(foreign, foreign.GetResourceVersion(), "metadata", "resourceVersion")
		if metav1.GetControllerOf(env.Get(env.Secret("controlled"))) == nil {
			t.Error("a Secret has lost a controller that is not the Bucket")
		}

		env.Desire(x, map[string]any{"imported": env.Instance("connection")})
		env.ExpectPublished(db, "connection")
	})
}

func TestSharerThatIsDeletedWithItsXRLeavesItsPassword(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for _, policy := range []v1.DeletionPolicy{v1.DeletionBackground, v1.DeletionForeground} {
		t.Run(string(policy), func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				framework.Update(env.Env, env.Composition, func(c *v1.Composition) { c.Spec.DeletionPolicy = policy })
				old := env.Composite("old", map[string]any{"twin": env.Instance("connection")})
				x := env.Start(map[string]any{"old": old.Object}, "db")
				twin := env.Managed("twin")
				env.Desire(x, map[string]any{"db": env.Instance("connection")})
				env.WaitPaused(twin)

				env.Delete(old)
				env.ExpectPublished(twin, "connection")
			})
		})
	}
}
