// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/cli"
	"github.com/crosswatch-io/crosswatch/internal/plugin/prune"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

const orphanAll = "prune --orphan --all-resources "

// wholeEnv has the bucket "db" and its login "reader" below one root.
type wholeEnv struct {
	*pruneEnv

	root     *unstructured.Unstructured
	password string
	// kept has the objects that must outlive the root, as they were at first.
	kept []*unstructured.Unstructured
}

// database returns a Bucket and a Login, which write the connection Secrets "db" and "reader". The
// provider generates the Bucket's password in the Secret "master".
func (env *wholeEnv) database(bucketKind, loginKind schema.GroupVersionKind, prefix string) map[string]any {
	manifest := func(kind schema.GroupVersionKind, name string, forProvider map[string]any) map[string]any {
		secret := map[string]any{"name": name}
		if !strings.Contains(kind.Group, ".m.") {
			secret["namespace"] = env.Namespace
		}
		return env.provider.Manifest(kind, prefix+"-"+name, name, map[string]any{"forProvider": forProvider, "writeConnectionSecretToRef": secret})
	}
	return map[string]any{"db": manifest(bucketKind, "db", buckettest.GeneratedPassword(env.Namespace, "master")), "reader": manifest(loginKind, "reader", map[string]any{"bucket": "db"})}
}

func (env *wholeEnv) app(name string, resources map[string]any) *unstructured.Unstructured {
	app := env.Object(framework.AppKind, name)
	spec := framework.ComposedBy(env.apps.Name)
	spec["resources"], app.Object["spec"] = resources, spec
	return app
}

func (env *wholeEnv) secret(name string) *unstructured.Unstructured {
	return env.Object(corev1.SchemeGroupVersion.WithKind("Secret"), name)
}

func (env *wholeEnv) usageOf(obj map[string]any, name string) *unstructured.Unstructured {
	used, usage := &unstructured.Unstructured{Object: obj}, env.Object(schema.FromAPIVersionAndKind("protection.crossplane.io/v1beta1", "Usage"), name)
	usage.Object["spec"] = map[string]any{"reason": "test", "replayDeletion": true, "of": map[string]any{
		"apiVersion": used.GetAPIVersion(), "kind": used.GetKind(), "resourceRef": map[string]any{"name": used.GetName()},
	}}
	return usage
}

func (env *wholeEnv) waitAvailable(usages ...*unstructured.Unstructured) {
	env.T.Helper()
	for _, usage := range usages {
		env.WaitCondition(usage, "Ready", "True", "Available")
	}
}

// start creates the root, and waits for its data, the objects to keep, and the denial of its deletion.
func (env *wholeEnv) start(root *unstructured.Unstructured, kept ...*unstructured.Unstructured) {
	env.T.Helper()
	env.root = root
	env.Create(root)
	env.provider.Write("db", "rows")
	env.password = env.provider.LoginPassword("reader")
	for _, name := range []string{"db", "reader"} {
		env.Eventually("a password", func() (bool, string) { return env.Field(env.secret(name), "data", "password") != nil, name })
	}
	for _, obj := range append(kept, env.secret("db"), env.secret("reader"), env.secret("master")) {
		env.Eventually("an owner", func() (bool, string) { return len(env.Get(obj).GetOwnerReferences()) > 0, obj.GetName() })
		env.kept = append(env.kept, env.Get(obj))
	}
	env.waitDenied()
}

func (env *wholeEnv) tryDelete() error {
	return env.Client.Delete(env.T.Context(), env.root, client.DryRunAll)
}

// waitDenied waits until admission denies the root's deletion, and returns the command that it advises.
func (env *wholeEnv) waitDenied() (advice string) {
	env.T.Helper()
	env.Eventually("the denial", func() (bool, string) {
		message := fmt.Sprint(env.tryDelete())
		_, advice, _ = strings.Cut(message, "kubectl crosswatch ")
		advice, _, _ = strings.Cut(advice, "'")
		return advice != "", message
	})
	return strings.Replace(advice, "."+framework.Group, "", 1)
}

// expectIntact checks the data, the login and the kept objects.
func (env *wholeEnv) expectIntact() {
	env.T.Helper()
	env.provider.Poll()
	if data := env.provider.ReadAs("reader", env.password); data != "rows" {
		env.T.Fatalf("the login reads %q, and the provider destroyed %q", data, env.provider.Destroyed())
	}
	for _, before := range env.kept {
		if now := env.Get(before); now.GetUID() != before.GetUID() || now.GetDeletionTimestamp() != nil || fmt.Sprint(now.Object["data"]) != fmt.Sprint(before.Object["data"]) {
			env.T.Fatalf("an object changed from\n%v to\n%v", before, now)
		}
	}
}

// atRisk names the objects whose data a deletion of the root would lose.
func (env *wholeEnv) atRisk() (names []string) {
	for _, obj := range slices.Concat(env.provider.List(), env.kept) {
		if now := env.Get(obj); !protection.Orphans(now) && len(now.GetOwnerReferences()) > 0 {
			names = append(names, xr.IDOf(now).String())
		}
	}
	return names
}

func (env *wholeEnv) expectDeletedWithDataKept() {
	env.T.Helper()
	env.Eventually("the root to be deleted", env.Gone(env.root))
	env.expectKept(0)
	env.expectIntact()
	if names := env.atRisk(); len(names) > 0 {
		env.T.Fatalf("%q still have owners", names)
	}
}

var errCrash = errors.New("crash")

// crasher fails the write for which crashes returns true. Dry runs and access reviews are no writes.
type crasher struct {
	http.RoundTripper

	crashes func(*http.Request) bool
}

func (c crasher) RoundTrip(req *http.Request) (*http.Response, error) {
	var body bytes.Buffer
	if req.Method == http.MethodDelete {
		copied, _ := req.GetBody()
		_, _ = body.ReadFrom(copied)
	}
	if (req.Method == http.MethodPatch || req.Method == http.MethodDelete && !strings.Contains(body.String(), "dryRun")) && c.crashes(req) {
		return nil, errCrash
	}
	return c.RoundTripper.RoundTrip(req)
}

// runUntil runs the command on the root in this process, and reports whether it crashed.
func (env *wholeEnv) runUntil(crashes func(*http.Request) bool) (crashed bool) {
	env.T.Helper()
	return env.runOnUntil(xr.IDOf(env.root).String(), crashes)
}

func (env *wholeEnv) runOnUntil(objects string, crashes func(*http.Request) bool) (crashed bool) {
	env.T.Helper()
	o := cli.NewOptions(genericiooptions.NewTestIOStreamsDiscard())
	o.Config.WrapConfigFn = func(c *rest.Config) *rest.Config {
		c.QPS, c.WarningHandler = -1, rest.NoWarnings{}
		c.Wrap(func(next http.RoundTripper) http.RoundTripper { return crasher{next, crashes} })
		return c
	}
	cmd := prune.NewCommand(o)
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	cmd.SetArgs(env.command(fmt.Sprintf("--orphan --all-resources --yes --timeout=%s %s", framework.Timeout, objects)).Args[1:])
	err := cmd.ExecuteContext(env.T.Context())
	if !errors.Is(err, errCrash) {
		env.Must(err)
	}
	return err != nil
}

func (env *wholeEnv) deletesRoot(req *http.Request) bool {
	return req.Method == http.MethodDelete && strings.HasSuffix(req.URL.Path, "/"+env.root.GetName())
}

// Each run gets one write, so the command resumes from every intermediate state.
func TestOrphaningAWholeXRResumesAfterACrashAtEveryWrite(t *testing.T) {
	env := &wholeEnv{pruneEnv: newPruneEnv(t)}
	framework.Update(env.Env, env.apps, func(c *v1.Composition) { c.Spec.DeletionPolicy = v1.DeletionPipeline })
	resources, settings := env.database(buckettest.BucketKind, buckettest.LoginKind, "shop"), env.Object(corev1.SchemeGroupVersion.WithKind("ConfigMap"), "settings")
	usages := []*unstructured.Unstructured{env.usageOf(resources["db"].(map[string]any), "db"), env.usageOf(settings.Object, "settings")}
	usages[0].Object["spec"].(map[string]any)["by"] = map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "resourceRef": map[string]any{"name": "settings"}}
	nested := env.app("nested", resources)
	env.start(env.app("shop", map[string]any{"nested": nested.Object, "settings": settings.Object, "a": usages[0].Object, "b": usages[1].Object}), settings)
	env.waitAvailable(usages...)
	env.Eventually("the policy", env.HasField(nested, "Pipeline", "status", "crossplane", "deletionPolicy"))
	if env.Client.Delete(t.Context(), settings) == nil {
		t.Fatal("the Usage allowed the deletion, so it has none to replay")
	}

	crashes := 0
	for writes := 0; env.runUntil(func(*http.Request) bool { writes++; return writes > 1 }); writes = 0 {
		if crashes++; crashes > 100 {
			t.Fatalf("the command makes no progress on %q", env.atRisk())
		}
		env.expectIntact()
		if names := env.atRisk(); len(names) > 0 && env.tryDelete() == nil {
			t.Fatalf("after crash %d, admission allows a deletion that loses %q", crashes, names)
		}
	}
	if crashes < 15 {
		t.Errorf("the command crashed only %d times", crashes)
	}
	env.expectDeletedWithDataKept()
	for _, obj := range append(usages, nested) {
		env.Eventually("the deletion of "+obj.GetName(), env.Gone(obj))
	}
}

// function-sequencer composes such Usages. Their names make the command reach the used one first.
func TestOrphaningDeletesAUsageAfterTheUsagesOfIt(t *testing.T) {
	env := &wholeEnv{pruneEnv: newPruneEnv(t)}
	configMapKind := corev1.SchemeGroupVersion.WithKind("ConfigMap")
	network, app := env.Object(configMapKind, "network"), env.Object(configMapKind, "app")
	env.Create(network)
	guard := env.usageOf(network.Object, "a-guard")
	order := env.usageOf(guard.Object, "b-order")
	order.Object["spec"].(map[string]any)["by"] = env.ParseYAML("{apiVersion: v1, kind: ConfigMap, resourceRef: {name: app}}")
	last := env.usageOf(order.Object, "c-order")
	resources := env.database(buckettest.BucketKind, buckettest.LoginKind, "shop")
	for _, obj := range []*unstructured.Unstructured{app, guard, order, last} {
		resources[obj.GetName()] = obj.DeepCopy().Object
	}
	env.start(env.app("shop", resources), app)
	env.waitAvailable(guard, order, last)

	t.Log("A Usage outside the tree stops the command, before any change if it is the only one of its object.")
	outside := env.usageOf(last.Object, "outside")
	env.Create(outside)
	env.waitAvailable(outside)
	env.run(orphanAll+"--yes app/shop", 1, "nothing was changed", "Usage/c-order", "delete that Usage first")
	env.Delete(outside)
	outside = env.usageOf(guard.Object, "outside")
	env.Create(outside)
	env.waitAvailable(outside)
	env.run(orphanAll+"--yes app/shop", 1, "run the command again", "Usage/a-guard", "delete that Usage first")
	env.Delete(outside)

	env.run(orphanAll+"--yes app/shop", 0, "Deleted App/shop")
	env.expectDeletedWithDataKept()
	for _, usage := range []*unstructured.Unstructured{guard, order, last} {
		env.Eventually("the deletion of "+usage.GetName(), env.Gone(usage))
	}
	env.Consistently("the used object stays", 0, env.Intact(network, network.GetUID()))
}

func TestOrphaningFinishesForAUsageOfAnotherXRsUsage(t *testing.T) {
	env := &wholeEnv{pruneEnv: newPruneEnv(t)}
	network := env.Object(corev1.SchemeGroupVersion.WithKind("ConfigMap"), "network")
	env.Create(network)
	guard := env.usageOf(network.Object, "guard")
	order := env.usageOf(guard.Object, "order")
	last := env.usageOf(order.Object, "last") // It keeps the first Usage in use beyond the first round.
	env.Create(env.app("first", map[string]any{"guard": guard.DeepCopy().Object}))
	env.Create(env.app("second", map[string]any{"order": order.DeepCopy().Object, "last": last.DeepCopy().Object}))
	env.waitAvailable(guard, order, last)

	env.run(orphanAll+"--yes app/first app/second", 0, "Deleted 2 XRs and claims")
	env.Consistently("the used object stays", 0, env.Intact(network, network.GetUID()))
}

func TestOrphaningRefusesUsagesThatProtectEachOther(t *testing.T) {
	env := &wholeEnv{pruneEnv: newPruneEnv(t)}
	first := env.usageOf(env.Object(usagetest.Kind, "second").Object, "first")
	second := env.usageOf(first.Object, "second")
	root := env.app("shop", map[string]any{"first": first.DeepCopy().Object, "second": second.DeepCopy().Object})
	env.Create(root)
	for _, usage := range []*unstructured.Unstructured{first, second} {
		env.WaitConditionMessage(usage, "Ready", "cycle")
	}
	env.run(orphanAll+"--yes app/shop", 1, "nothing was changed", "cycle of Usages")

	t.Log("A Usage of itself protects nothing, so this change ends the cycle.")
	env.MergePatch(root, `{"spec":{"resources":{"first":{"spec":{"of":{"resourceRef":{"name":"first"}}}}}}}`)
	env.Eventually("the end of the cycle", env.HasField(second, nil, "metadata", "labels", protectionv1beta1.LabelInUse))
	env.run(orphanAll+"--yes app/shop", 0, "Deleted App/shop")
}

// The test follows "Offboard a team" in docs/protect/safeguards.md, and is serial because the command lists all XR kinds.
func TestOffboardedNamespaceKeepsItsSecretsUntilItIsConfirmed(t *testing.T) {
	env := &wholeEnv{pruneEnv: newPruneEnvOf(framework.New(t))}
	claim := env.Object(framework.TeamKind, "shop")
	resources := env.database(buckettest.ClusterBucketKind, buckettest.ClusterLoginKind, env.Namespace)
	claim.Object["spec"] = map[string]any{"resources": resources, "compositionRef": map[string]any{"name": env.teams.Name}}
	env.start(claim)
	env.Settle()
	env.run(orphanAll+"--yes", 0, `external name "db"`, "Secret/master")
	env.ExpectDeletionDenied(env.NamespaceObject())
	env.expectDeletedWithDataKept()

	env.ConfirmDeletion(env.NamespaceObject())
	env.DeleteNamespace(env.Namespace)
	env.Eventually("the Secret's deletion", env.Gone(env.secret("master")))
	env.expectKept(0)
}

func TestOrphaningAClaimKeepsEveryConnectionSecret(t *testing.T) {
	env := &wholeEnv{pruneEnv: newPruneEnv(t)}
	team := func(name string, resources map[string]any) *unstructured.Unstructured {
		claim := env.Object(framework.TeamKind, name)
		claim.Object["spec"] = map[string]any{
			"resources": resources, "compositionRef": map[string]any{"name": env.teams.Name}, "writeConnectionSecretToRef": map[string]any{"name": name},
		}
		return claim
	}
	framework.Update(env.Env, env.teams, func(c *v1.Composition) { c.Spec.WriteConnectionSecretsToNamespace = &env.Namespace })
	nested := team("nested", env.database(buckettest.ClusterBucketKind, buckettest.ClusterLoginKind, env.Namespace))
	root := team("shop", map[string]any{"nested": nested.Object})
	root.Object["spec"].(map[string]any)["compositeDeletePolicy"] = "Foreground"
	env.start(root, env.secret("shop"), env.secret("nested"))
	var bound *unstructured.Unstructured
	for _, claim := range []*unstructured.Unstructured{nested, root} {
		bound = env.Object(framework.XTeamKind, env.Field(claim, "spec", "resourceRef", "name").(string))
		bound.SetNamespace("")
		env.kept = append(env.kept, env.Get(env.secret(env.Field(bound, "spec", "writeConnectionSecretToRef", "name").(string))))
	}

	env.run(orphanAll+"--yes team/nested", 1, "XTeam/"+bound.GetName()+" composes it")
	env.run(orphanAll+"--yes xteam/"+bound.GetName(), 1, "name that claim")
	env.run(orphanAll+"--yes team/shop "+env.tenant(), 1, "ask an administrator")
	env.run(env.waitDenied()+" --yes", 0, "have no owner now", "Secret/shop", `"db", formerly Bucket/`)
	env.expectDeletedWithDataKept()
	env.Eventually("the XR to be deleted", env.Gone(bound))
}

func TestOrphaningAWholeXRChangesNothingUntilItCanFinish(t *testing.T) {
	env := &wholeEnv{pruneEnv: newPruneEnv(t)}
	resources := env.database(buckettest.BucketKind, buckettest.LoginKind, "shop")
	env.start(env.app("shop", resources))
	env.run("prune --orphan --yes app/shop", 0, "add --all-resources")
	env.run("prune --all-resources --yes app/shop", 1, "needs --orphan")
	env.run(orphanAll+"--yes apps", 1, "does not name an object")
	env.run(orphanAll+"--yes app/shop -l a=b", 1, "none of the others")
	env.run(orphanAll+"app/shop --dry-run", 0, `external name "db"`, "Secret/reader", "Secret/master", "destroys 0, orphans 5, deletes 1")
	env.run(orphanAll+"app/shop", 1, "not a terminal")

	tenant := env.tenant()
	framework.Update(env.Env, &rbacv1.Role{Namespace: env.Namespace, Name: "tenant"}, func(r *rbacv1.Role) {
		r.Rules = []rbacv1.PolicyRule{
			{APIGroups: []string{"*"}, Resources: []string{"*"}, Verbs: []string{"get", "delete"}},
			{APIGroups: []string{"*"}, Resources: []string{"apps", "buckets", "logins"}, Verbs: []string{"patch"}},
		}
	})
	env.Eventually("the new permissions", framework.Succeeds(func() error {
		_, err := env.Cluster.Plane.Kubectl(t.Context(), "get", "secret/db", "-n", env.Namespace, tenant)
		return err
	}))
	env.run(orphanAll+"--yes app/shop "+tenant, 1, "permission to patch Secret/db")

	usage := env.usageOf(resources["reader"].(map[string]any), "reader")
	env.Create(usage)
	env.WaitCondition(usage, "Ready", "True", "Available")
	env.run(orphanAll+"--yes app/shop", 1, "delete that Usage first")
	if root := xr.New(env.Get(env.root), false); root.Paused() || root.IsDeleting() || len(env.atRisk()) != 5 {
		t.Errorf("only %q are unchanged below %v", env.atRisk(), root)
	}
}

// The test is serial, because other tests define and remove XR kinds. The command fails if a kind disappears
// between discovery and its list, and the unqualified type "app" can resolve to another test's kind.
func TestOrphaningANamespaceKeepsAllDataAndDeletesOnlyWhatItListed(t *testing.T) {
	env := &wholeEnv{pruneEnv: newPruneEnvOf(framework.New(t))}
	resources := env.database(buckettest.BucketKind, buckettest.LoginKind, "shop")
	nested := env.app("nested", resources)
	env.start(env.app("shop", map[string]any{"nested": nested.Object}))
	// The blog's cache is unprotected, and its Usage protects a resource of the shop.
	usage := env.usageOf(resources["db"].(map[string]any), "db")
	blog := env.app("blog", map[string]any{"cache": env.provider.Manifest(buckettest.CacheKind, "cache", "cache", nil), "usage": usage.Object})
	claim := &unstructured.Unstructured{Object: env.nested(framework.TeamKind, "wiki", env.provider.Manifest(buckettest.ClusterBucketKind, env.Namespace+"-wiki", "wiki", nil))}
	env.Create(blog)
	env.Create(claim)
	env.provider.Write("cache", "sessions")
	env.provider.Write("wiki", "pages")
	env.WaitCondition(usage, "Ready", "True", "Available")
	env.WaitReady(blog, claim)
	roots := []*unstructured.Unstructured{blog, env.root, claim}

	const total = "destroys 0, orphans 7, deletes 6"
	if out := env.run(orphanAll+"--dry-run", 0, total, "App/blog", "App/nested", "Team/wiki", `external name "wiki"`); strings.Count(out, "Total:") != 1 {
		t.Errorf("want one list, got:\n%s", out)
	}
	env.run(orphanAll+"--dry-run app/nested app/shop team/wiki app/blog app/shop", 0, total)
	env.run(orphanAll+"--dry-run app shop blog", 0, "destroys 0, orphans 6, deletes 4")
	env.run(orphanAll, 1, "not a terminal")
	env.run(orphanAll+"--yes app/blog app/shpo", 1, "App/shpo", "does not exist")
	env.run(orphanAll+"--yes team/wiki app/shop", 1, "nothing was changed", "delete that Usage first")
	env.run(orphanAll+"--yes "+env.tenant(), 1, "name the XRs and claims")
	withoutNamespace := env.command(orphanAll + "--yes")
	withoutNamespace.Args = withoutNamespace.Args[:len(withoutNamespace.Args)-1]
	if out, err := withoutNamespace.CombinedOutput(); err == nil || !strings.Contains(string(out), "pass --namespace") {
		t.Errorf("got %v without a name or a namespace:\n%s", err, out)
	}
	for _, root := range roots {
		if x := xr.New(env.Get(root), false); x.Paused() || x.IsDeleting() {
			t.Fatalf("a refused command changed %v", x)
		}
	}

	// No XR may still run when the first is deleted, because it could react by omitting its resources.
	if !env.runOnUntil("", func(req *http.Request) bool {
		return req.Method == http.MethodDelete && !strings.Contains(req.URL.Path, "/usages/")
	}) {
		t.Fatal("the command did not crash")
	}
	for _, root := range roots {
		if x := xr.New(env.Get(root), false); !x.Paused() {
			t.Fatalf("%s still runs", root.GetName())
		}
	}
	late := env.app("late", map[string]any{"data": env.bucket("late", nil)})
	createLate := sync.OnceValue(func() error { return env.Client.Create(t.Context(), late) })
	env.runOnUntil("", func(*http.Request) bool { return createLate() != nil })
	env.Must(createLate())
	t.Cleanup(func() { env.Delete(late) })
	env.provider.Write("late", "news")
	for _, obj := range append(roots, nested, usage) {
		env.Eventually("the deletion of "+obj.GetName(), env.Gone(obj))
	}
	env.expectKept(1)
	env.expectIntact()
	for name, want := range map[string]string{"cache": "sessions", "wiki": "pages", "late": "news"} {
		if got := env.provider.Read(name); got != want {
			t.Errorf("%s has the data %q, want %q", name, got, want)
		}
	}
	if x := xr.New(env.Get(late), false); x.Paused() || x.IsDeleting() {
		t.Errorf("the command changed an XR that it did not list: %v", x)
	}
}

func TestInterruptedOrphaningOfAWholeXRLosesNothing(t *testing.T) {
	t.Parallel()
	for name, then := range map[string]func(*wholeEnv){
		"resumed": func(env *wholeEnv) {
			env.MergePatch(env.root, `{"metadata":{"annotations":{%q:null,%q:null}}}`, v1.AnnotationPaused, v1.AnnotationPausedByHold)
			for _, obj := range env.provider.List() {
				env.Eventually("the former policy", env.HasField(obj, []any{"*"}, "spec", "managementPolicies"))
				env.WaitCondition(obj, "Synced", "True", "ReconcileSuccess")
			}
			env.waitDenied()
			env.expectIntact()
		},
		"deleted in the foreground": func(env *wholeEnv) {
			env.waitDenied()
			env.Must(env.DeleteConfirmed(env.root, client.PropagationPolicy(metav1.DeletePropagationForeground)))
			env.expectDeletedWithDataKept()
		},
	} {
		t.Run(name, func(t *testing.T) {
			env := &wholeEnv{pruneEnv: newPruneEnv(t)}
			framework.Update(env.Env, env.apps, func(c *v1.Composition) {
				c.Annotations = map[string]string{v1.AnnotationDeletionGracePeriod: "0s"}
			})
			env.start(env.app("shop", map[string]any{"nested": env.app("nested", env.database(buckettest.BucketKind, buckettest.LoginKind, "shop")).Object}))
			if !env.runUntil(env.deletesRoot) {
				t.Fatal("the command did not crash")
			}
			then(env)
		})
	}
}

func TestOrphaningAWholeXRCoversItsHoldWhileItFailsOrIsPaused(t *testing.T) {
	t.Parallel()
	for name, patch := range map[string]string{
		"failing": `{"spec":{"crossplane":{"compositionRef":{"name":"missing"}}}}`,
		"paused":  `{"metadata":{"annotations":{"crossplane.io/paused":"true"}}}`,
	} {
		t.Run(name, func(t *testing.T) {
			env := &wholeEnv{pruneEnv: newPruneEnv(t)}
			framework.Update(env.Env, env.apps, func(c *v1.Composition) { c.Spec.DeletionPolicy = v1.DeletionForeground })
			resources := env.database(buckettest.BucketKind, buckettest.LoginKind, "shop")
			env.start(env.app("shop", maps.Clone(resources)))
			framework.Update(env.Env, env.root, func(u *unstructured.Unstructured) {
				env.Must(unstructured.SetNestedMap(u.Object, map[string]any{"twin": env.provider.Manifest(buckettest.BucketKind, "twin", "db", nil)}, "spec", "resources"))
			})
			env.waitHeld(env.root, 2)
			env.WaitCondition(&unstructured.Unstructured{Object: resources["db"].(map[string]any)}, "Synced", "False", "ReconcilePaused")
			env.MergePatch(env.root, "%s", patch)
			env.run(env.waitDenied()+" --yes", 0, "destroys 0, orphans 6, deletes 1")
			env.expectDeletedWithDataKept()
		})
	}
}

// A GitOps tool creates the renamed XR before it prunes the old one.
func TestOrphaningRescuesAPausedXRThatIsBeingDeleted(t *testing.T) {
	env := &wholeEnv{pruneEnv: newPruneEnv(t)}
	resources, empty := env.database(buckettest.BucketKind, buckettest.LoginKind, "shop"), env.app("empty", map[string]any{})
	resources["empty"] = empty.DeepCopy().Object
	env.start(env.app("shop", resources))
	env.WaitCondition(empty, "Synced", "True", "ReconcileSuccess")
	env.MergePatch(env.root, `{"metadata":{"annotations":{"crossplane.io/paused":"true"}}}`)
	env.Must(env.DeleteConfirmed(env.root))
	env.run(orphanAll+"--yes app/shop", 0, "destroys 0")
	env.expectDeletedWithDataKept()
}

func TestOrphaningAcceptsAnXRThatWasRestoredWithoutItsManagedFields(t *testing.T) {
	env := &wholeEnv{pruneEnv: newPruneEnv(t)}
	env.start(env.app("shop", env.database(buckettest.BucketKind, buckettest.LoginKind, "shop")))
	env.MergePatch(env.root, `{"metadata":{"managedFields":[{}]}}`)
	env.run(orphanAll+"--yes app/shop", 0, "destroys 0")
	env.expectDeletedWithDataKept()
}

func TestOrphaningRefusesAnXRThatHasLostItsReferences(t *testing.T) {
	env := &wholeEnv{pruneEnv: newPruneEnv(t)}
	env.start(env.app("shop", env.database(buckettest.BucketKind, buckettest.LoginKind, "shop")))
	env.MergePatch(env.root, `{"metadata":{"annotations":{"crossplane.io/paused":"true"}}}`)
	env.WaitCondition(env.root, "Synced", "False", "ReconcilePaused")
	env.MergePatch(env.root, `{"spec":{"crossplane":{"resourceRefs":null}}}`)
	env.run(orphanAll+"--yes app/shop", 1, "may be incomplete")
	env.Eventually("the operator to see the edit", func() (bool, string) {
		x := env.Get(env.root)
		synced := framework.FindCondition(x, "Synced")
		return synced["observedGeneration"] == x.GetGeneration(), fmt.Sprint(synced)
	})
	env.waitDenied()
	env.MergePatch(env.root, `{"metadata":{"annotations":{"crossplane.io/paused":null}}}`)
}

func TestAdviceOfADeniedPruneKeepsTheDataOfARenamedXR(t *testing.T) {
	env := &wholeEnv{pruneEnv: newPruneEnv(t)}
	env.start(env.app("shop", env.database(buckettest.BucketKind, buckettest.LoginKind, "shop")))
	successor := env.app("store", env.database(buckettest.BucketKind, buckettest.LoginKind, "store"))
	env.Create(successor)
	env.WaitSyncError(successor, "outside this XR already manages")
	if env.Client.Delete(t.Context(), env.root, client.PropagationPolicy(metav1.DeletePropagationForeground)) == nil {
		t.Fatal("admission allowed the prune")
	}

	env.run(env.waitDenied()+" --yes", 0, "Deleted App/shop")
	env.WaitReady(successor)
	env.expectKept(2)
	for _, obj := range env.provider.List() {
		env.WaitReady(obj)
		if secret := env.Get(env.secret(obj.GetAnnotations()[v1.AnnotationExternalName])); !metav1.IsControlledBy(secret, obj) {
			t.Errorf("%s has not taken over %v", obj.GetName(), secret)
		}
	}
	env.expectIntact()
}
