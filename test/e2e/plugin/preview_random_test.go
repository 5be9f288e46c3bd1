// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/app"
	"github.com/crosswatch-io/crosswatch/internal/plugin/cli"
	"github.com/crosswatch-io/crosswatch/internal/plugin/predict"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rehearsal"
)

const asShippedRole = "--as=system:serviceaccount:crossplane-system:crosswatch-diff"

// allowDiff installs the shipped role, and waits until it covers the test's kinds.
func (env *previewEnv) allowDiff() {
	env.T.Helper()
	_, err := env.Cluster.Plane.Kubectl(env.T.Context(), "apply", "-k", framework.Path("config/diff"))
	env.Must(err)
	env.Create(&rbacv1.ClusterRole{
		Name: env.Namespace + "-diff", Labels: map[string]string{"crosswatch.io/aggregate-to-diff": "true"},
		Rules: []rbacv1.PolicyRule{{APIGroups: []string{framework.Group}, Resources: []string{"gadgets"}, Verbs: []string{"get", "list", "watch"}}},
	})
	env.Eventually("the role to be aggregated", framework.Succeeds(func() error {
		_, err := env.Cluster.Plane.Kubectl(env.T.Context(), "get", asShippedRole, "gadgets,secrets,configmaps,"+env.kind.Kind)
		return err
	}))
}

func (env *previewEnv) writeManifests(manifests ...*unstructured.Unstructured) (path string) {
	var text []byte
	for _, manifest := range manifests {
		data, err := manifest.MarshalJSON()
		env.Must(err)
		text = fmt.Appendf(text, "---\n%s", data)
	}
	path = filepath.Join(env.T.TempDir(), "manifests.yaml")
	env.Must(os.WriteFile(path, text, 0o600))
	return path
}

type commitCheck struct {
	code   int
	report rehearsal.Report
	output string
}

// diffCommit runs the command once, as a CI job would. It needs allowDiff.
func (env *previewEnv) diffCommit(base, next []*unstructured.Unstructured) (c commitCheck) {
	env.T.Helper()
	args := newPluginRunner(env.T, env.Cluster.Plane, env.Namespace).args("diff -o json " + asShippedRole)
	streams, _, out, errOut := genericiooptions.NewTestIOStreams()
	c.code = app.Run(env.T.Context(), append(args, "--base", env.writeManifests(base...), "-f", env.writeManifests(next...)), streams)
	c.output = out.String() + errOut.String()
	if err := json.Unmarshal(out.Bytes(), &c.report); err != nil {
		env.T.Fatalf("%v: %s", err, c.output)
	}
	return c
}

// fleetFiles maps file names to manifests, which are never modified.
type fleetFiles map[string]*unstructured.Unstructured

// The files are applied in this order. Each has its own tool; see applyFile.
var (
	siteFiles   = []string{"east", "north", "west"}
	tenantFiles = []string{"one", "two", "three"}
	allFiles    = slices.Concat([]string{"xrd", "composition"}, siteFiles, tenantFiles)
)

// A fleetRepository makes random commits.
type fleetRepository struct {
	*previewEnv
	random  *rand.Rand
	claims  bool
	applied fleetFiles
}

func (r *fleetRepository) pick(choices ...string) string { return choices[r.random.IntN(len(choices))] }

// define gives the XRD an optional field, by which a test can tell that the schema is served.
func (r *fleetRepository) define(xrd *v1.CompositeResourceDefinition, option, required string) {
	xrd.Annotations = map[string]string{"example.org/option": option}
	xrd.Spec.Versions[0].Schema.OpenAPIV3Schema.Raw = fmt.Appendf(nil, `{"type":"object","properties":{
		"spec":{"type":"object","required":[%s],"properties":{"team":{"type":"string"},"flagship":{"type":"string"},%q:{"type":"string"}}},
		"status":{"type":"object","properties":{"value":{"type":"string"}}}}}`, required, option)
	if r.claims {
		xrd.Spec.Scope = new(v1.ScopeLegacyCluster)
		xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: xrd.Spec.Names.Kind + "Claim", Plural: xrd.Spec.Names.Plural + "claims"}
	}
}

func (r *fleetRepository) definition(option, required string) *unstructured.Unstructured {
	xrd := framework.XRD(r.kind.Kind, v1.ScopeNamespaced, "")
	xrd.SetGroupVersionKind(v1.GroupVersion.WithKind(v1.KindCompositeResourceDefinition))
	r.define(xrd, option, required)
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(xrd)
	r.Must(err)
	delete(content, "status")
	return &unstructured.Unstructured{Object: content}
}

// tenant returns an XR or a claim.
func (r *fleetRepository) tenant(name string, spec map[string]any) *unstructured.Unstructured {
	obj := r.xr(name, spec)
	if r.claims {
		obj.SetKind(r.kind.Kind + "Claim")
	}
	return obj
}

// edits returns each kind of change once. The first ones are those of an ordinary day.
func (r *fleetRepository) edits() (ordinary, all []func(fleetFiles)) {
	team := func() string { return r.pick("blue", "blue", "green") }
	site := func(key string) func(fleetFiles) {
		return func(f fleetFiles) {
			name := r.pick(siteFiles...)
			f[name] = r.site(name, team(), map[string]any{key: r.pick("a", "b")})
		}
	}
	ordinary = []func(fleetFiles){
		site("size"), site("color"),
		func(f fleetFiles) { f["composition"] = r.composition(r.pick("red", "teal", "gold")) },
		func(f fleetFiles) { f["xrd"] = r.definition(r.pick("zone", "tier"), "") },
		func(f fleetFiles) {
			name := r.pick(tenantFiles...)
			f[name] = r.tenant(name, map[string]any{"team": team(), "flagship": r.pick("a", "b")})
		},
	}
	all = append(slices.Clone(ordinary),
		site("typo"), // Its Gadgets are invalid.
		func(fleetFiles) {},
		func(f fleetFiles) { delete(f, r.pick(siteFiles...)) },
		func(f fleetFiles) { delete(f, r.pick(tenantFiles...)) },
		func(f fleetFiles) { f["composition"] = r.composition("fatal") },
		func(f fleetFiles) { f["composition"] = r.composition("without-flagship") },
		func(f fleetFiles) {
			f["xrd"] = r.definition("owner", `"owner"`)
			f["composition"] = r.composition("gray") // The XRs fail when they record the revision.
		},
	)
	for _, name := range tenantFiles {
		all = append(all, func(f fleetFiles) {
			if f[name] != nil {
				f[name] = f[name].DeepCopy()
				unstructured.RemoveNestedField(f[name].Object, "spec", "flagship")
			}
		})
	}
	return ordinary, all
}

func (r *fleetRepository) runFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, err := fleetFunction(r.Namespace)(req)
	switch req.GetInput().GetFields()["color"].GetStringValue() {
	case "fatal":
		respond.Fatal(rsp, "the template is invalid")
	case "without-flagship":
		delete(rsp.GetDesired().GetResources(), "flagship")
	}
	return rsp, err
}

// sync applies the changed files and prunes the removed ones. It returns the rejections.
func (r *fleetRepository) sync(files fleetFiles) (rejected error) {
	for i, name := range allFiles {
		switch old, manifest := r.applied[name], files[name]; {
		case reflect.DeepEqual(old, manifest):
		case manifest == nil:
			r.Delete(old.DeepCopy())
			delete(r.applied, name)
		default:
			if err := r.applyFile(i, old, manifest.DeepCopy()); err != nil {
				rejected = errors.Join(rejected, err)
				continue
			}
			r.applied[name] = manifest
		}
		if name == "xrd" {
			r.waitForSchema()
		}
	}
	return rejected
}

// applyFile acts like Helm 3, a server-side apply or a client-side apply, depending on the file's index.
func (r *fleetRepository) applyFile(index int, old, manifest *unstructured.Unstructured) error {
	ctx := r.T.Context()
	switch index % 3 {
	case 0:
		if old == nil {
			return r.Client.Create(ctx, manifest, client.FieldOwner("helm"))
		}
		return r.Client.Patch(ctx, manifest, client.MergeFrom(old), client.FieldOwner("helm"))
	case 1:
		return r.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(manifest), client.FieldOwner("gitops"))
	}
	_, err := r.Cluster.Plane.Kubectl(ctx, "apply", "--validate=false", "-f", r.writeManifests(manifest))
	return err
}

func (r *fleetRepository) waitForSchema() {
	spec := map[string]any{r.applied["xrd"].GetAnnotations()["example.org/option"]: "set"}
	for _, probe := range []*unstructured.Unstructured{r.xr("probe", spec), r.tenant("probe", spec)} {
		r.Eventually("the schema to be served", framework.Succeeds(func() error {
			return r.Client.Create(r.T.Context(), probe.DeepCopy(), client.DryRunAll, client.FieldValidation("Strict"))
		}))
	}
	// Until the XRD's status shows the change too, a preview reports every deletion as held.
	r.Eventually("the XRD to be established", func() (bool, string) {
		xrd := &v1.CompositeResourceDefinition{}
		r.Must(r.Client.Get(r.T.Context(), client.ObjectKeyFromObject(r.applied["xrd"]), xrd))
		return xrd.IsEstablished(), fmt.Sprint(xrd.Status.Conditions)
	})
}

// converge waits until every XR has reconciled the applied files or, with mayFail, until one fails. It
// does not depend on any prediction.
func (r *fleetRepository) converge(mayFail bool) (gadgets []unstructured.Unstructured, failure string) {
	r.Eventually("the XRs to converge", func() (bool, string) {
		r.Settle()
		xrs := r.list(r.kind)
		failure = ""
		for i := range xrs {
			if synced := framework.FindCondition(&xrs[i], "Synced"); synced["status"] == "False" {
				failure = fmt.Sprint(synced)
				return mayFail, failure
			}
		}
		got := map[string]string{}
		references := 0
		for i := range xrs {
			got[tenantOf(&xrs[i])], _, _ = unstructured.NestedString(xrs[i].Object, "status", "value")
			references += len(xr.New(&xrs[i], r.claims).ResourceRefs())
			deletions, _, _ := unstructured.NestedSlice(xrs[i].Object, "status", "crosswatch", "deletions")
			if slices.ContainsFunc(deletions, func(d any) bool { return d.(map[string]any)["state"] != "Done" }) {
				return false, fmt.Sprint(deletions)
			}
		}
		if diff := gocmp.Diff(r.digests(), got); diff != "" {
			return false, diff
		}
		gadgets = r.collectGarbage(xrs)
		return references == len(gadgets), fmt.Sprintf("%d references to %d Gadgets", references, len(gadgets))
	})
	return gadgets, failure
}

// digests returns the fleetDigest of each applied tenant.
func (r *fleetRepository) digests() map[string]string {
	steps, _, _ := unstructured.NestedSlice(r.applied["composition"].Object, "spec", "pipeline")
	color, _, _ := unstructured.NestedString(steps[0].(map[string]any), "input", "color")
	digests := map[string]string{}
	for _, tenant := range tenantFiles {
		if r.applied[tenant] == nil {
			continue
		}
		spec := r.applied[tenant].Object["spec"].(map[string]any)
		sites := map[string]any{}
		for _, name := range siteFiles {
			if site := r.applied[name]; site != nil && site.GetLabels()["team"] == spec["team"] {
				sites[name] = site.Object["data"]
			}
		}
		digests[tenant] = fleetDigest(spec, color, sites)
	}
	return digests
}

// collectGarbage returns the remaining Gadgets. The garbage collector is slow to discover a new kind.
func (r *fleetRepository) collectGarbage(xrs []unstructured.Unstructured) (gadgets []unstructured.Unstructured) {
	for _, gadget := range r.list(framework.GadgetKind) {
		owns := func(x unstructured.Unstructured) bool { return metav1.IsControlledBy(&gadget, &x) }
		switch {
		case gadget.GetDeletionTimestamp() != nil:
			r.Must(client.IgnoreNotFound(r.Client.Patch(r.T.Context(), &gadget, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`)))))
		case slices.ContainsFunc(xrs, owns):
			gadgets = append(gadgets, gadget)
		}
	}
	return gadgets
}

func tenantOf(obj *unstructured.Unstructured) string {
	return cmp.Or(obj.GetLabels()["crossplane.io/claim-name"], obj.GetLabels()["crossplane.io/composite"])
}

// gadgetState returns the key and the predictable content of a Gadget. The metadata of a new XR's
// Gadget depends on the XR's UID.
func gadgetState(content map[string]any, base fleetFiles) (key string, state any) {
	gadget := &unstructured.Unstructured{Object: runtime.DeepCopyJSON(content)}
	key = tenantOf(gadget) + "/" + gadget.GetAnnotations()[v1.AnnotationCompositionResourceName]
	if base[tenantOf(gadget)] == nil {
		return key, gadget.Object["spec"]
	}
	for _, field := range []string{"uid", "resourceVersion", "generation", "creationTimestamp", "managedFields"} {
		unstructured.RemoveNestedField(gadget.Object, "metadata", field)
	}
	return key, gadget.Object
}

func gadgetStates(gadgets []unstructured.Unstructured, base fleetFiles) map[string]any {
	states := map[string]any{}
	for _, gadget := range gadgets {
		key, state := gadgetState(gadget.Object, base)
		states[key] = state
	}
	return states
}

// predict returns the states after the reported changes.
func (c commitCheck) predict(before map[string]any, base fleetFiles) map[string]any {
	states := maps.Clone(before)
	for _, x := range c.report.XRs {
		for _, change := range x.Changes {
			if change.Kind != framework.GadgetKind.Kind {
				continue
			}
			content := change.Diff.Spec
			if change.Type == predict.ChangeModified {
				content = change.Diff.New
			}
			key, state := gadgetState(content, base)
			states[key] = state
			if change.Type == predict.ChangeRemoved {
				delete(states, key)
			}
		}
	}
	return states
}

// commit previews and applies the files, compares the two, and returns the effect. It reverts a failure.
func (r *fleetRepository) commit(next fleetFiles) (effect string) {
	base := maps.Clone(r.applied)
	gadgets, _ := r.converge(false)
	before := gadgetStates(gadgets, base)
	check := r.diffCommit(slices.Collect(maps.Values(base)), slices.Collect(maps.Values(next)))
	require := func(ok bool, actual string) {
		if !ok {
			r.T.Fatalf("got exit code %d, but %s\ncommit: %s\n%s", check.code, actual, gocmp.Diff(base, next), check.output)
		}
	}
	rejected := r.sync(next)
	gadgets, failure := r.converge(true)
	if rejected != nil || failure != "" {
		require(check.code == cli.ExitFailure, fmt.Sprintf("the commit fails: %v %s", rejected, failure))
		r.Must(r.sync(base))
		return "fails"
	}
	after := gadgetStates(gadgets, base)
	wrong := gocmp.Diff(after, check.predict(before, base))
	require(wrong == "", "the Gadgets differ (-actual +predicted):\n"+wrong)
	switch {
	case !sets.KeySet(after).IsSuperset(sets.KeySet(before)):
		require(check.code == cli.ExitDestructive, "the commit deletes a Gadget")
		return "deletes"
	case !sets.KeySet(next).IsSuperset(sets.KeySet(base)):
		return "prunes" // Whether that is destructive depends on the kind.
	}
	require(check.code == cli.ExitOK, "the commit is harmless")
	if reflect.DeepEqual(before, after) {
		return "none"
	}
	return "changes"
}

// The function ignores observed resources, so the first reconcile makes all writes. SEED and SEEDS
// select other commits.
func TestDiffPassesOnlyHarmlessRandomCommits(t *testing.T) {
	label.Mark(t, label.Safety)
	effects := map[string]int{}
	for _, seed := range framework.Seeds(2) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := &fleetRepository{random: rand.New(rand.NewPCG(seed, 0)), claims: seed%2 == 0}
			r.previewEnv = newPreviewEnv(t, fmt.Sprintf("Random%dFleet", seed), func(xrd *v1.CompositeResourceDefinition) { r.define(xrd, "note", "") })
			r.function.Handle(r.runFunction)
			r.applied = fleetFiles{"xrd": r.definition("note", ""), "composition": r.composition("red")}
			files := maps.Clone(r.applied)
			for i, name := range tenantFiles {
				files[name] = r.tenant(name, map[string]any{"team": "blue", "flagship": "a"})
				files[siteFiles[i]] = r.site(siteFiles[i], r.pick("blue", "green"), map[string]any{"size": "a"})
			}
			r.Must(r.sync(files))
			r.allowDiff()

			ordinary, all := r.edits()
			for _, i := range r.random.Perm(len(all)) {
				next := maps.Clone(r.applied)
				if r.random.IntN(3) == 0 {
					ordinary[r.random.IntN(len(ordinary))](next)
				}
				all[i](next)
				effects[r.commit(next)]++
			}
		})
	}
	t.Logf("effects: %v", effects)
	if !sets.KeySet(effects).HasAll("fails", "deletes", "changes") {
		t.Error("the commits did not have every kind of effect")
	}
}
