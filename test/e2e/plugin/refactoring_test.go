// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/cli"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/movetest"
)

// The kinds in the refactoring guide.
var (
	guideApp     = schema.GroupVersionKind{Group: framework.Group, Version: "v1", Kind: "App"}
	guideArchive = guideApp.GroupVersion().WithKind("Archive")
	guideStore   = guideApp.GroupVersion().WithKind("Store")
)

// guideShell selects the test's namespace, and saves kubectl the parsing of OpenAPI documents.
const guideShell = `kubectl() {
  case "$1" in
    apply) set -- "$@" --validate=false --openapi-patch=false ;;
    create) set -- "$@" --validate=false ;;
    wait) set -- "$@" --timeout="$TIMEOUT" ;;
  esac
  [[ " $* " == *" -n "* ]] || set -- "$@" --namespace="$NAMESPACE"
  command kubectl "$@" || { [ $? = 2 ] && [ "$2" = diff ]; }
}
`

// A recipe runs the commands under one heading of the guide. The test edits the files that they apply.
type recipe struct {
	*movetest.Env

	dir, bin string
	blocks   []string
}

// This test is not parallel, because it restarts the operator with webhooks, and installing the
// provider's kinds restarts the controller manager.
func TestRefactoringGuide(t *testing.T) {
	serveWebhooks(framework.New(t))
	env, bin := framework.New(t), t.TempDir()
	_, err := framework.Build(t.Context(), bin, "./cmd/kubectl-crosswatch")
	env.Must(err)
	env.Must(os.Symlink(env.Cluster.Plane.KubectlPath(), filepath.Join(bin, "kubectl")))
	stores := framework.XRD("XStore", v1.ScopeLegacyCluster, framework.OpenSchema)
	stores.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: guideStore.Kind, Plural: "stores"}
	env.Create(stores)
	env.Create(archiveXRD("bucket"))
	env.DefineKind(guideApp.Kind)
	env.WaitEstablished(guideArchive.Kind)
	env.WaitCondition(stores, "Offered", "True", "WatchingCompositeResourceClaim")
	buckettest.Start(env)

	blocks := map[string][]string{}
	for section := range strings.SplitSeq(readRecipes(t), "\n## ") {
		heading, _, _ := strings.Cut(section, "\n")
		for _, match := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1) {
			blocks[heading] = append(blocks[heading], match[1])
		}
	}
	for heading, follow := range map[string]func(*recipe){
		"Rename a resource":                   (*recipe).renameResource,
		"Recover from a forgotten move":       (*recipe).recoverMove,
		"Remove a resource and keep its data": (*recipe).removeResource,
		"Offboard a person who owns a Schema": (*recipe).offboard,
		"Move a resource into a nested XR":    (*recipe).nestResource,
		"Import an external resource":         (*recipe).importResource,
		"Rename an XR or claim":               (*recipe).renameXR,
		"Move a claim to a namespaced XR":     (*recipe).replaceClaim,
		"Rename an XRD field":                 (*recipe).renameField,
		"Rename a Composition":                (*recipe).renameComposition,
		"Rename a ProviderConfig":             (*recipe).renameProviderConfig,
	} {
		r := &recipe{dir: t.TempDir(), bin: bin, blocks: blocks[heading]}
		delete(blocks, heading)
		t.Run(heading, func(t *testing.T) {
			r.Env = movetest.New(framework.Parallel(t), guideApp)
			r.HasLogins = true
			follow(r)
			r.ExpectData()
			if len(r.blocks) > 0 {
				t.Errorf("the test did not run %q", r.blocks)
			}
		})
	}
	if len(blocks) > 0 {
		t.Errorf("no test runs %q", blocks)
	}
}

// readRecipes returns the guide, followed by its further recipes.
func readRecipes(t *testing.T) string {
	t.Helper()
	var recipes []byte
	for _, page := range []string{"docs/change/refactoring.md", "examples/refactoring/README.md"} {
		text, err := os.ReadFile(framework.Path(page))
		framework.Must(t, err)
		recipes = append(recipes, text...)
	}
	return string(recipes)
}

// platform returns the templates of a Database with an owner and a reader.
func platform(name string) string { return movetest.Database(name) + movetest.Logins(name, "") }

// imported returns the templates of the managed resources that import the platform.
func (r *recipe) imported() string {
	return movetest.Generating(movetest.Bucket("db", r.ExternalName)) + movetest.Logins("db", r.ExternalName)
}

// startGenerating is Start for the recipes that orphan. The provider then owns the Secret of a password.
func (r *recipe) startGenerating(template string) {
	r.T.Helper()
	r.IsGenerating = true
	r.Start(movetest.Generating(template))
}

func archiveXRD(fields ...string) *v1.CompositeResourceDefinition {
	xrd := framework.XRD(guideArchive.Kind, v1.ScopeNamespaced, `{"type":"object","properties":{"spec":{"type":"object","properties":{"`+
		strings.Join(fields, `":{"type":"string"},"`)+`":{"type":"string"}}}}}`)
	xrd.APIVersion, xrd.Kind = "apiextensions.crossplane.io/v1", v1.KindCompositeResourceDefinition
	return xrd
}

func (r *recipe) write(file string, obj any) {
	r.T.Helper()
	data, err := json.Marshal(obj)
	r.Must(err)
	r.Must(os.WriteFile(filepath.Join(r.dir, file), data, 0o600))
}

// next runs the next code block, and expects the texts in its output.
func (r *recipe) next(want ...string) {
	r.T.Helper()
	if len(r.blocks) == 0 {
		r.T.Fatal("the guide has no further commands")
	}
	r.shell(r.blocks[0], want...)
	r.blocks = r.blocks[1:]
}

func (r *recipe) shell(script string, want ...string) {
	r.T.Helper()
	script = strings.NewReplacer("example.org", framework.Group, "composition/apps", "composition/"+r.Namespace,
		"status apps", "status "+r.Namespace,
		"crosswatch prune", "crosswatch prune --yes", "crossplane-system", r.SecretNamespace, "team-a", r.Namespace).Replace(script)
	ctx, cancel := context.WithTimeout(r.T.Context(), 2*framework.Timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", guideShell+script)
	cmd.Dir, cmd.WaitDelay = r.dir, time.Second
	cmd.Env = append(os.Environ(), "PATH="+r.bin+":"+os.Getenv("PATH"), "KUBECACHEDIR="+r.bin,
		"KUBECONFIG="+r.Cluster.Plane.Kubeconfig(), "NAMESPACE="+r.Namespace, "TIMEOUT="+framework.Timeout.String())
	out, err := cmd.CombinedOutput()
	r.T.Logf("%s\n%s", script, out)
	if err != nil || slices.ContainsFunc(want, func(text string) bool { return !strings.Contains(string(out), text) }) {
		r.T.Fatalf("got the error %v, want none and the output %q", err, want)
	}
}

// waitManaged waits until there are that many managed resources, and all are synced.
func (r *recipe) waitManaged(count int) {
	r.T.Helper()
	r.Eventually(fmt.Sprint(count, " synced managed resources"), func() (bool, string) {
		all := r.Provider.List()
		isUnsettled := func(o *unstructured.Unstructured) bool {
			return o.GetDeletionTimestamp() != nil || framework.FindCondition(o, "Synced")["status"] != "True"
		}
		return len(all) == count && !slices.ContainsFunc(all, isUnsettled), fmt.Sprint(all)
	})
}

// expectImported waits until a new Bucket and its Logins are the only ones, and control the connection Secrets.
func (r *recipe) expectImported() {
	r.T.Helper()
	r.Eventually("the deletion of the old Bucket", r.Gone(r.Bucket))
	r.waitManaged(3)
	bucket := r.WaitBuckets(1)[0]
	r.WaitReady(bucket)
	if name := bucket.GetAnnotations()[v1.AnnotationExternalName]; name != r.ExternalName {
		r.T.Errorf("the new Bucket has the external name %q, want %q", name, r.ExternalName)
	}
}

func (r *recipe) renameResource() {
	r.Start(platform("db"))
	check := r.ForbidCreates()
	r.write("composition.yaml", r.Composition(platform("database"), movetest.Moved("db", "database")))
	r.next("Verdict: changes", "0 removed, 0 added")
	r.Eventually("the new revision", r.Uses(r.Revision()))
	r.ExpectKept("database")
	check()
}

func (r *recipe) importResource() {
	r.HasLogins = false
	r.ExternalName = "legacy"
	r.Provider.Create(r.ExternalName, nil)
	r.Provider.Write(r.ExternalName, "rows")
	r.next()
	r.Create(r.Composition(movetest.Bucket("db", r.ExternalName), ""))
	r.Create(r.XR)
	bucket := r.WaitBuckets(1)[0]
	r.WaitReady(bucket)
	r.Eventually("the Bucket to take the Secret", func() (bool, string) {
		secret := r.Get(r.PlainSecret("connection", nil))
		return metav1.IsControlledBy(secret, bucket), fmt.Sprint(secret.GetOwnerReferences())
	})
	r.Eventually("the same password", r.HasField(r.PlainSecret("connection", nil), base64.StdEncoding.EncodeToString([]byte("PASSWORD")), "data", "password"))
}

func (r *recipe) recoverMove() {
	r.startGenerating(platform("db"))
	r.Release(movetest.Generating(platform("database")), "")
	r.WaitHold(r.XR)
	r.write("composition.yaml", r.Composition(movetest.Generating(platform("db")), ""))
	r.next(`resource "database"`)
	r.write("composition.yaml", r.Composition(movetest.Generating(platform("database")), movetest.Moved("db", "database")))
	r.next()
	r.ExpectKept("database")
	r.waitManaged(3)
}

func (r *recipe) removeResource() {
	r.startGenerating(platform("db"))
	r.write("composition.yaml", r.Composition("", ""))
	r.next("would be held")
	r.next("Secret/master")
	r.waitManaged(0)
}

// offboard uses the Bucket for the Schema. Like a Role, a Login cannot be deleted while it owns that.
func (r *recipe) offboard() {
	alice := r.Provider.Object(buckettest.LoginKind, "alice", "alice", r.ParseYAML(`forProvider: {bucket: invoices, owner: "true"}`))
	r.Must(unstructured.SetNestedField(alice.Object, "alice", "metadata", "annotations", "gotemplating.fn.crossplane.io/composition-resource-name"))
	manifest, err := json.MarshalIndent(alice, "", " ")
	r.Must(err)
	r.startGenerating(movetest.Bucket("db", "invoices") + movetest.Logins("db", "invoices") + namedPassword() + "\n---\n" + string(manifest))
	r.WaitReady(alice)
	names := strings.NewReplacer(
		"schema.postgresql.sql.m.crossplane.io/alice", "bucket."+buckettest.BucketKind.Group+"/"+r.Bucket.GetName(),
		"role.postgresql.sql.m.crossplane.io", "login."+buckettest.LoginKind.Group,
		`{"login":false}`, `"none"`, // The settings of a Login are strings.
	)
	for i, block := range r.blocks {
		// The quotes keep shell from replacing the provider's domain.
		r.blocks[i] = strings.ReplaceAll(names.Replace(block), "example.org", "example.'org'")
	}
	r.write("composition.yaml", r.Composition("", ""))
	r.next()
	r.next()
	r.MergePatch(alice, `{"spec":{"forProvider":{"owner":"false"}}}`) // REASSIGN OWNED
	r.Eventually("the new owner", func() (bool, string) {
		r.Provider.Poll()
		return r.HasField(alice, "false", "status", "atProvider", "owner")()
	})
	r.next("stay in force", "Secret/master")
	r.waitManaged(0)
	if r.Provider.LoginExists("alice") {
		r.T.Error("Alice still has her login")
	}
}

func (r *recipe) nestResource() {
	r.startGenerating(platform("db"))
	r.next(r.ExternalName)
	nested := r.Nested(r.imported())
	r.write("composition.yaml", r.Composition(nested("storage")+movetest.Password("db-password"), ""))
	r.next()
	r.expectImported()
}

// namedPassword returns the template of the Secret "password".
func namedPassword() string {
	return strings.Replace(movetest.Password("db-password"), "metadata: {", "metadata: {name: password, ", 1)
}

func (r *recipe) renameXR() {
	renamed := r.XR.DeepCopy()
	renamed.SetName("store")
	r.startGenerating(movetest.Bucket("db", "invoices") + movetest.Logins("db", "invoices") + namedPassword())
	r.next("Secret/master", "Deleted App/shop")
	r.XR = renamed
	r.T.Cleanup(func() { r.Delete(renamed) })
	r.write("store.yaml", renamed)
	r.next()
	r.Eventually("the new XR to stop", func() (bool, string) {
		synced := fmt.Sprint(framework.FindCondition(r.Get(renamed), "Synced"))
		return strings.Contains(synced, v1.AnnotationApproveRestore), synced
	})
	r.next()
	r.expectImported()
}

func (r *recipe) replaceClaim() {
	r.SecretNamespace = r.Namespace + "-system"
	r.Must(r.Client.Create(r.T.Context(), &corev1.Namespace{Name: r.SecretNamespace}))
	legacy := strings.NewReplacer(
		buckettest.BucketKind.Group, buckettest.ClusterBucketKind.Group, buckettest.LoginKind.Group, buckettest.ClusterLoginKind.Group,
		"metadata: {", fmt.Sprintf("metadata: {namespace: %s, labels: {%s: %s}, ", r.SecretNamespace, buckettest.LabelTest, r.Namespace),
		"writeConnectionSecretToRef: {", "writeConnectionSecretToRef: {namespace: "+r.SecretNamespace+", ",
		"passwordSecretRef: {", "passwordSecretRef: {namespace: "+r.SecretNamespace+", ",
	).Replace(movetest.Generating(movetest.Bucket("db", "")) + movetest.Logins("db", "") + namedPassword())
	r.IsGenerating = true
	c := r.Composition(legacy, "")
	c.Name, c.Spec.CompositeTypeRef.Kind = "stores", "XStore"
	r.Create(c)
	r.CreateXR(guideStore, "shop", r.ParseYAML("compositionRef: {name: stores}"))
	r.Fill()
	r.next(r.ExternalName, "Secret/password", "Secret/master", "Deleted Store/shop")
	r.next()
	r.Create(r.Composition(r.imported(), ""))
	r.T.Cleanup(func() { r.Delete(r.XR) })
	r.write("app.yaml", r.XR)
	r.next()
	r.expectImported()
	r.ExpectCopies()
}

func (r *recipe) renameField() {
	r.XR.SetGroupVersionKind(guideArchive)
	template := func(value string) string {
		return "{{ $spec := .observed.composite.resource.spec }}" + movetest.Bucket("db", "{{ "+value+" }}") +
			movetest.Logins("db", "{{ "+value+" }}") + movetest.Password("password")
	}
	writeXR := func(field string) {
		manifest := r.XR.DeepCopy()
		r.Must(unstructured.SetNestedField(manifest.Object, "invoices", "spec", field))
		r.write("archive.yaml", manifest)
	}
	r.Create(r.Composition(template("$spec.bucket"), ""))
	r.T.Cleanup(func() { r.Delete(r.XR) })
	writeXR("bucket")
	r.shell("kubectl apply -f archive.yaml")
	r.Fill()

	r.write("xrd.yaml", archiveXRD("bucket", "bucketName"))
	r.write("composition.yaml", r.Composition(template(`or (index $spec "bucketName") $spec.bucket`), ""))
	r.next()
	r.Eventually("the new revision", r.Uses(r.Revision()))
	writeXR("bucketName")
	r.next()
	r.write("xrd.yaml", archiveXRD("bucketName"))
	r.write("composition.yaml", r.Composition(template("$spec.bucketName"), ""))
	r.next()
	crd := &extv1.CustomResourceDefinition{}
	crd.Name = archiveXRD().Name
	r.Eventually("the CRD to lose the field", func() (bool, string) {
		versions := fmt.Sprint(r.Field(crd, "spec", "versions"))
		return !strings.Contains(versions, "bucket:"), fmt.Sprint(r.Field(archiveXRD(), "status"))
	})
	r.Eventually("the last revision", r.Uses(r.Revision()))
	r.Eventually("the same external name", r.HasField(r.Bucket, "invoices", "metadata", "annotations", v1.AnnotationExternalName))
	r.ExpectKept("db")
}

func (r *recipe) renameProviderConfig() {
	r.Provider.AddAlias("legacy")
	r.Provider.AddAlias("production")
	template := func(choice string) string {
		resources := `{{ if eq .observed.composite.resource.metadata.name "shop" }}` + platform("db") +
			"{{ else }}" + movetest.Resource("db", buckettest.BucketKind, "", "spec: {forProvider: {}}") + "{{ end }}"
		return choice + strings.ReplaceAll(resources, "spec: {", `spec: {providerConfigRef: {kind: ClusterProviderConfig, name: "{{ $config }}"}, `)
	}
	r.Start(template(`{{ $config := "legacy" }}`))
	other := r.CreateXR(guideApp, "store", framework.ComposedBy(r.Namespace))
	r.waitManaged(4)
	policy := r.Object(v1alpha1.GroupVersion.WithKind("RolloutPolicy"), r.Namespace)
	policy.SetNamespace("")
	policy.Object["spec"] = r.ParseYAML("{compositionRef: {name: %s}, settlingTime: 1s, steps: [{count: 1}]}", r.Namespace)
	r.Create(policy)
	r.shell("kubectl crosswatch rollout status apps")

	lookup := regexp.MustCompile(`(?s)\{\{ \$config := .*?\{\{ end \}\}\n`).FindString(readRecipes(r.T))
	r.write("composition.yaml", r.Composition(template(lookup), ""))
	r.next()
	r.next("patched")
	r.write("composition.yaml", r.Composition(template(`{{ $config := "production" }}`), ""))
	r.next()
	r.Eventually("the last revision", r.Uses(r.Revision()))
	for _, mr := range r.Provider.List() {
		r.Eventually("the new ProviderConfig", r.HasField(mr, "production", "spec", "providerConfigRef", "name"))
	}
	if events := fmt.Sprint(r.EventsFor(r.XR), r.EventsFor(other)); strings.Contains(events, "cannot change") {
		r.T.Errorf("an XR refused a change: %s", events)
	}
}

func (r *recipe) renameComposition() {
	renamed := r.Composition(platform("db"), "")
	renamed.Name = "webapps"
	r.T.Cleanup(func() { r.Delete(renamed) })
	r.Start(platform("db"))
	check := r.ForbidCreates()
	r.write("webapps.yaml", renamed)
	r.next("webapps-")
	r.next()
	r.Reconcile(r.XR)
	r.WaitReady(r.XR)
	r.ExpectKept("db")
	check()
}

// This test is not parallel, for the same reason as TestRefactoringGuide.
func TestDiffWarnsOfForgottenMovesAndChangedExternalNames(t *testing.T) {
	base := framework.New(t)
	env := movetest.New(base, base.DefineKind("Cellar"))
	env.Start(movetest.Database("db"))
	r := newPluginRunner(t, env.Cluster.Plane, env.Namespace)
	diff := func(template string, code int, want string) {
		manifest, err := json.Marshal(env.Composition(template, ""))
		env.Must(err)
		r.stdin = string(manifest)
		r.expect("diff -f -", code, want)
	}
	diff(movetest.Database("data"), cli.ExitDestructive, v1.AnnotationMoved+`: '{"db":"data","db-password":"data-password"}'`)
	diff(movetest.Bucket("db", "other")+movetest.Password("db-password"), cli.ExitFailure, `to "other", which would abandon`)
	diff(strings.Replace(movetest.Database("db"), "north", "south", 1), cli.ExitFailure, `from "north" to "south", which would abandon`)
	env.ExpectKept("db")
}

// This test is not parallel, for the same reason as TestRefactoringGuide.
func TestRehearsalReportsEveryRefusalEvenOfAFailingXR(t *testing.T) {
	base := framework.New(t)
	env := movetest.New(base, base.DefineKind("Granary"))
	buckets := func(region, config string) string {
		return movetest.Resource("a", buckettest.BucketKind, "", "spec: {forProvider: {region: "+region+"}}") +
			movetest.Resource("b", buckettest.BucketKind, "", "spec: {forProvider: {}, "+config+"}")
	}
	env.Create(env.Composition(buckets("north", "providerConfigRef: {name: staging}"), ""))
	env.Create(env.XR)
	for _, bucket := range env.WaitBuckets(2) {
		env.WaitReady(bucket)
	}
	env.Edit(buckets("south", ""), "")
	env.WaitSyncError(env.XR, "cannot change")

	r := pluginRunner{t: t, flags: []string{"--kubeconfig=" + env.Cluster.Plane.Kubeconfig(), "--cache-dir=" + t.TempDir()}}
	r.expect("rehearse -o json --crossplane-namespace "+installation.Namespace, cli.ExitFailure,
		`"message": "resource \"a\": cannot change the region`, `\nresource \"b\": cannot change the ProviderConfig`)
}
