// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"maps"
	"strconv"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
	"github.com/crosswatch-io/crosswatch/test/framework/teardowntest"
)

const (
	inBackground = client.PropagationPolicy(metav1.DeletePropagationBackground)
	withOrphans  = client.PropagationPolicy(metav1.DeletePropagationOrphan)

	// gitOpsUser is the identity with which Argo CD manages a remote cluster.
	gitOpsUser = "system:serviceaccount:kube-system:argocd-manager"
)

func TestUnconfirmedDeletionOfAnXROrClaimIsDenied(t *testing.T) {
	t.Parallel()
	for name, kind := range rootKinds {
		t.Run(name, func(t *testing.T) {
			env := newConsentEnv(t, kind)
			x := env.StartWithLogins(env.stack(), "reader")
			db := env.Managed("db")
			env.expectMentions(env.ExpectDeletionDenied(x), "Bucket/"+db.GetName(), "prune --orphan", "/root", "-n "+env.Namespace)
			env.ExpectDeletionDenied(x, teardowntest.InForeground)
			env.ExpectDeletionDenied(env.xrOf(x))
			env.expectCollectionDenied(x)
			env.expectMentions(env.ExpectDeletionDenied(env.NamespaceObject()), "1 "+x.GetKind())

			t.Log("A ServiceAccount in kube-system is not a cascade.")
			gitOps := env.as(gitOpsUser, "system:masters")
			gitOps.ExpectDeletionDenied(x, teardowntest.InForeground)
			gitOps.ExpectDeletionDenied(db, teardowntest.InForeground)
			gitOps.ExpectDeletionDenied(env.NamespaceObject(), teardowntest.InForeground)

			t.Log(`Only "true" confirms, and only on the target.`)
			env.annotate(x, v1alpha1.AnnotationAllowDeletion, "false")
			env.ConfirmDeletion(db)
			env.Settle()
			env.ExpectDeletionDenied(x)

			t.Log("A claim deletes its XR with every propagation policy.")
			if kind == framework.XTeamKind {
				env.ExpectDeletionDenied(x, withOrphans)
			} else {
				env.Must(env.Client.Delete(t.Context(), x, withOrphans))
				env.Eventually("the XR to be deleted", env.Gone(x))
			}
			env.ExpectIntact(db)
			env.ExpectAccess("reader")
		})
	}
}

func TestNestedAndHeldDataDenyADeletion(t *testing.T) {
	env := newConsentEnv(t, framework.AppKind)
	claims := env.forClaims()
	claim := claims.Composite("claim", claims.stack())
	claim.SetKind(framework.TeamKind.Kind)
	child := env.Composite("child", map[string]any{"claim": claim.Object, "inner": env.Database("inner")})
	x := env.StartWithLogins(map[string]any{"child": child.Object}, "reader")
	env.Provider.Write("inner", "rows of inner")
	for o, count := range map[*unstructured.Unstructured]int{x: 2, child: 2, claim: 1} {
		env.waitProtected(o, count)
	}
	env.expectMentions(env.ExpectDeletionDenied(x), env.Managed("db").GetName(), env.Managed("inner").GetName())

	t.Log("A confirmation below does not count for the parent or its namespace.")
	env.ConfirmDeletion(child)
	env.WaitDeletionAllowed(child)
	env.Settle()
	env.waitProtected(x, 2)
	env.ExpectDeletionDenied(env.NamespaceObject())

	t.Log("The XR holds a resource, and then a nested XR.")
	for _, omitted := range []string{"inner", "child"} {
		env.Omit(omitted)
		env.Eventually("a hold of "+omitted, func() (bool, string) {
			hold := env.WaitHold(x)
			return (hold.XR.Name == x.GetName()) == (omitted == "child"), hold.XR.Name + " has the hold"
		})
		env.Settle()
		env.waitProtected(x, 2)
		env.ExpectDeletionDenied(env.Managed("inner"))
	}
	env.ExpectData("db", "inner")
	env.ExpectAccess("reader")

	t.Log("The namespace needs only the confirmation of its root XR.")
	env.ConfirmDeletion(x)
	env.WaitDeletionAllowed(env.NamespaceObject())
}

func TestProtectedDataIsCountedInEveryState(t *testing.T) {
	t.Parallel()
	paused := func(env consentEnv, x *unstructured.Unstructured) { env.pause(x) }
	pausedWithXR := func(env consentEnv, x *unstructured.Unstructured) { env.pause(env.xrOf(x)); env.pause(x) }
	fatal := func(env consentEnv, x *unstructured.Unstructured) {
		env.MergePatch(x, `{"spec":{"fatal":true}}`)
		env.WaitSyncError(x, "the template is broken")
	}
	withoutComposition := func(env consentEnv, x *unstructured.Unstructured) {
		env.Delete(env.Composition)
		env.WaitSyncError(x, env.Composition.Name)
	}
	for name, tc := range map[string]struct {
		root  string
		enter func(consentEnv, *unstructured.Unstructured)
	}{
		"HealthyXR":           {"XR", func(consentEnv, *unstructured.Unstructured) {}},
		"PausedXR":            {"XR", paused},
		"FatalResult":         {"XR", fatal},
		"MissingComposition":  {"XR", withoutComposition},
		"PausedClaim":         {"Claim", paused},
		"PausedClaimAndItsXR": {"Claim", pausedWithXR},
	} {
		t.Run(name, func(t *testing.T) {
			env := newConsentEnv(t, rootKinds[tc.root])
			x := env.StartWithLogins(env.stack(), "reader")
			db := env.Managed("db")
			tc.enter(env, x)
			env.waitProtected(x, 1)

			t.Log("The count follows a ProtectionPolicy.")
			all := []v1alpha1.ProtectionRule{{Namespaces: []string{env.Namespace}}}
			policy := env.addPolicy(v1alpha1.ProtectionPolicySpec{Exempt: all})
			env.waitProtected(x, 0)
			framework.Update(env.Env, policy, func(p *v1alpha1.ProtectionPolicy) { p.Spec = v1alpha1.ProtectionPolicySpec{Protect: all} })
			env.waitProtected(x, 2)
			env.Delete(policy)
			env.waitProtected(x, 1)

			t.Log("The count follows the policies of the managed resource.")
			env.MergePatch(db, `{"spec":{"managementPolicies":["Observe"]}}`)
			env.waitProtected(x, 0)
			env.MergePatch(db, `{"spec":{"managementPolicies":["*"]}}`)
			env.waitProtected(x, 1)

			env.Provider.Poll()
			if got := env.RequestsDuring(func() { env.annotate(db, "marker", "1") }); len(got) > 0 {
				t.Errorf("a change that keeps the count caused the requests %q", got)
			}
			env.ExpectAccess("reader")
		})
	}
}

func TestDataThatOrphansStillNeedsAConfirmation(t *testing.T) {
	t.Parallel()
	for name, policy := range map[string]string{"XR": "managementPolicies: [Observe, Create, Update, LateInitialize]", "Claim": "deletionPolicy: Orphan"} {
		t.Run(name, func(t *testing.T) {
			env := newConsentEnv(t, rootKinds[name])
			resources := env.stack()
			maps.Copy(resources["db"].(map[string]any)["spec"].(map[string]any), env.ParseYAML("%s", policy))
			x := env.StartWithLogins(resources, "reader")
			db := env.Managed("db")
			env.expectMentions(env.ExpectDeletionDenied(x), db.GetName())
			env.ExpectDeletionDenied(env.xrOf(x))
			env.expectMentions(env.ExpectDeletionDenied(db), "is set to orphan", "prune --orphan")
			env.ExpectAccess("reader")
		})
	}
}

func TestChangeOfKindWithoutDataDeniesNoDeletion(t *testing.T) {
	env := newConsentEnv(t, framework.AppKind)
	x := env.Start(env.ParseYAML("settings: {apiVersion: v1, kind: ConfigMap}"))
	env.Desire(x, env.ParseYAML("settings: {apiVersion: v1, kind: Secret}"))
	env.WaitHeld(x, "settings Replaced Destroys")
	env.Reconcile(x)
	env.Must(env.Client.Delete(t.Context(), x))
}

func TestUnconfirmedDeletionOfAComposedResourceIsDenied(t *testing.T) {
	env := newConsentEnv(t, framework.AppKind)
	resources := env.stack()
	resources["cache"] = env.Cache("cache")
	x := env.StartWithLogins(resources, "reader")
	env.Provider.Write("cache", "rows of cache")
	db, cache := env.Managed("db"), env.Managed("cache")
	env.expectMentions(env.ExpectDeletionDenied(db), db.GetName())
	env.WaitDeletionAllowed(cache)

	t.Log("A managed resource does not orphan because of the propagation policy, and its XR cannot confirm for it.")
	env.ExpectDeletionDenied(db, withOrphans)
	env.ConfirmDeletion(x)
	env.Settle()
	env.ExpectDeletionDenied(db)
	env.expectCollectionDenied(db)

	t.Log("An unprotected resource shares its external resource with its successor.")
	resources["renamed"] = resources["cache"]
	delete(resources, "cache")
	env.Desire(x, resources)
	env.WaitHeld(x, "cache Shared Destroys")
	env.expectMentions(env.ExpectDeletionDenied(cache), "--orphan")
	env.ExpectData("db", "cache")
	env.ExpectAccess("reader")

	t.Log("After a confirmed deletion, the XR recreates the resource without the data or the confirmation.")
	env.ConfirmDeletion(db)
	env.Must(env.Client.Delete(t.Context(), db))
	env.Eventually("an empty bucket", func() (bool, string) {
		return env.Provider.Read("db") == "" && env.Provider.Exists("db"), env.Provider.Read("db")
	})
	env.ExpectDeletionDenied(env.Managed("db"))
}

func TestComposedResourceStaysProtectedWithoutAnOwner(t *testing.T) {
	env := newConsentEnv(t, framework.AppKind)
	x := env.StartWithLogins(env.stack(), "reader")
	db := env.Managed("db")
	env.Must(env.Client.Delete(t.Context(), x, withOrphans))
	env.Eventually("the XR to be deleted", env.Gone(x))
	env.expectMentions(env.ExpectDeletionDenied(env.NamespaceObject()), "1 "+db.GetKind())

	again := env.Composite(x.GetName(), env.stack())
	env.Create(again)
	env.Settle()
	if owners := env.Get(db).GetOwnerReferences(); len(owners) > 0 {
		t.Fatalf("the database has the owners %v", owners)
	}
	env.expectMentions(env.ExpectDeletionDenied(db), "may contain data. To keep the data", "to rename or move it, do not confirm the deletion")
	env.expectCollectionDenied(db)
	env.ExpectData("db")

	t.Log("An exemption uses the resource's own namespace.")
	env.addPolicy(v1alpha1.ProtectionPolicySpec{Exempt: []v1alpha1.ProtectionRule{{Namespaces: []string{env.Namespace}}}})
	env.WaitDeletionAllowed(db)
	env.WaitDeletionAllowed(env.NamespaceObject())
}

func TestResourceOfAClusterScopedXRDeniesTheDeletionOfItsNamespace(t *testing.T) {
	env := newConsentEnv(t, framework.ClusterAppKind)
	x := env.Composite(env.Namespace, env.Resources("db"))
	x.SetNamespace("")
	env.Create(x)
	env.Provider.Write("db", "rows of db")
	db := env.Managed("db")
	env.expectMentions(env.ExpectDeletionDenied(env.NamespaceObject()), "1 "+db.GetKind())
	env.ExpectDeletionDenied(x)
	env.ExpectData("db")

	env.ConfirmDeletion(db)
	env.WaitDeletionAllowed(env.NamespaceObject())
}

func TestUnconfirmedDeletionOfACRDIsDenied(t *testing.T) {
	t.Parallel()
	t.Run("XRD", func(t *testing.T) {
		env := framework.Parallel(t)
		provider, xrd := buckettest.Start(env), claimtest.XRD(env.Namespace+".example.org", "Store")
		env.ServeFunction("omit", holdtest.Function)
		claims := &claimtest.Env{Env: env, Function: env.FunctionName("omit")}
		claim := claims.Offer(xrd)
		env.SetSpecFields(claim, map[string]any{"resources": map[string]any{"db": provider.Manifest(buckettest.BucketKind, "", "db", nil)}})
		provider.Write("db", "rows")
		env.ExpectDeletionDenied(claim)
		for _, plural := range []string{"stores", "xstores"} {
			crd := claimtest.CRD(xrd, plural)
			env.ExpectDeletionDenied(crd)
			env.ExpectDeletionDenied(crd, withOrphans)
			env.ConfirmDeletion(crd)
			env.WaitDeletionAllowed(crd)
		}
		env.Settle()
		provider.Poll()
		if got := provider.Read("db"); got != "rows" {
			t.Errorf("the bucket has the data %q", got)
		}
	})
	t.Run("Provider", func(t *testing.T) {
		label.Mark(t, label.Safety)
		p := pkgtest.NewPublisher(framework.Parallel(t))
		managed := p.CRD("Bucket")
		managed.Spec.Names.Categories = []string{"managed"}
		// Only the CRD of a managed resource has an MRD.
		p.Install(pkgv1.Providers, "storage:v1", managed, p.CRD("ProviderConfig"))
		for _, kind := range []string{"Bucket", "ProviderConfig"} {
			o := p.CreateResource(kind)
			p.ExpectDeletionDenied(p.CRD(kind))
			if ok, observed := p.Intact(o, o.GetUID())(); !ok {
				t.Error(observed)
			}
			p.ConfirmDeletion(p.CRD(kind))
			p.Must(p.Client.Delete(t.Context(), p.CRD(kind)))
			p.WaitDeleted(o)
		}
	})
}

// A GitOps tool can retry a denied prune while a user recovers the XRD.
func TestClaimStaysProtectedWhileItsXRDIsOrphaned(t *testing.T) {
	env := framework.Parallel(t)
	provider, xrd := buckettest.Start(env), claimtest.XRD(env.Namespace+".example.org", "Store")
	env.ExpectForbidden("xstores") // The XRD's roles go with it.
	env.ExpectForbidden("stores")
	env.ServeFunction("omit", holdtest.Function)
	claim := (&claimtest.Env{Env: env, Function: env.FunctionName("omit")}).Offer(xrd)
	env.SetSpecFields(claim, map[string]any{"resources": map[string]any{"db": provider.Manifest(buckettest.BucketKind, "", "db", nil)}})
	provider.Write("db", "rows")
	env.ExpectDeletionDenied(claim)
	env.Must(env.Client.Delete(t.Context(), xrd, withOrphans))
	env.Eventually("the XRD to be deleted", env.Gone(xrd))

	later, groups := claimtest.XRD("later."+xrd.Spec.Group, "Note"), ""
	env.Create(later)
	env.Eventually("a later version of the policy", func() (bool, string) {
		groups = scenario.Declared{Env: env}.Output("get", "validatingadmissionpolicy/crosswatch-protected-data", "-o", "jsonpath={.spec.matchConstraints}")
		return strings.Contains(groups, strconv.Quote(later.Spec.Group)), groups
	})
	if !strings.Contains(groups, strconv.Quote(xrd.Spec.Group)) {
		t.Errorf("the policy matches only %s", groups)
	}
	env.ExpectDeletionDenied(claim)
	env.Must(env.Client.Create(t.Context(), claimtest.XRD(xrd.Spec.Group, "Store")))
	env.WaitCondition(xrd, "Established", "True", "WatchingCompositeResource")
}

func TestExemptNamespaceNeedsNoConfirmation(t *testing.T) {
	env := newConsentEnv(t, framework.XTeamKind)
	env.addPolicy(v1alpha1.ProtectionPolicySpec{Exempt: []v1alpha1.ProtectionRule{{Namespaces: []string{env.Namespace + "*"}}}})
	production := framework.New(t)
	addClaim := func(in *framework.Env, name string) *unstructured.Unstructured {
		claim := env.Composite(name, map[string]any{name: env.Provider.Manifest(buckettest.ClusterBucketKind, "", name, nil)})
		claim.SetKind(framework.TeamKind.Kind)
		claim.SetNamespace(in.Namespace)
		in.Create(claim)
		env.Provider.Write(name, "rows of "+name)
		return claim
	}
	kept, preview := addClaim(production, "kept"), addClaim(env.Env, "preview")
	env.StartWithLogins(env.stack(), "reader")
	env.waitProtected(kept, 1)
	env.waitProtected(preview, 0)
	env.WaitDeletionAllowed(env.Managed("preview"))

	env.Must(env.Client.Delete(t.Context(), preview))
	env.WaitDestroyed("preview")
	env.DeleteNamespace(env.Namespace)
	env.WaitDestroyed("db")
	env.ExpectData("kept")
	production.Delete(kept)
	env.waitNothingLeft()
}
