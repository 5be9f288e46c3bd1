// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/plugin/predict"
	"github.com/crosswatch-io/crosswatch/internal/plugin/standalone"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// A commit changes testdata/repository.yaml.
type commit struct {
	// edit has pairs of old and new text. remove has the kinds and names of manifests.
	edit, remove []string
	add          string
	withoutBase  bool
	namespace    string
	// want is the result of findings. onCrossplane is set if that engine differs.
	want, onCrossplane string
}

const (
	helmDatabase = "{resources: {db: {apiVersion: v1, kind: ConfigMap, metadata: {name: db}}}, size: small}"
	queueAPI     = `{apiVersion: apiextensions.crossplane.io/v2, kind: CompositeResourceDefinition, metadata: {name: queues.new.example.org}, spec: {
  group: new.example.org, names: {kind: Queue, plural: queues}, versions: [{name: v1, served: true, referenceable: true,
    schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, x-kubernetes-preserve-unknown-fields: true}}}}}]}}
---
{apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: queues}, spec: {
  compositeTypeRef: {apiVersion: new.example.org/v1, kind: Queue}, pipeline: [{step: render, functionRef: {name: render}}]}}
---
{apiVersion: new.example.org/v1, kind: Queue, metadata: {name: outer}, spec: {resources: {inner:
  {apiVersion: new.example.org/v1, kind: Queue, metadata: {name: inner}, spec: {resources: {a: {apiVersion: v1, kind: ConfigMap, metadata: {name: topic}}}}}}}}`
	unknownKind   = "{apiVersion: example.org/v1, kind: Unknown, metadata: {name: unknown}}"
	addedFunction = "{apiVersion: pkg.crossplane.io/v1, kind: Function, metadata: {name: added}, spec: {package: 'example.org/team/added:v1'}}"
	allFail       = "fails child, fails helm, fails parent"
)

var commits = map[string]commit{
	"nothing":                      {},
	"nothing, without a base":      {withoutBase: true, remove: []string{"TestSuite/suite"}},
	"an explicit namespace":        {edit: []string{"{name: helm}", "{name: helm, namespace: shop}"}},
	"another version":              {edit: []string{"io/v2", "io/v1"}},
	"a removed field":              {edit: []string{helmDatabase, "{size: small}"}, want: "removed db"},
	"a field that may be removed":  {edit: []string{helmDatabase, "{size: small}"}, withoutBase: true, remove: []string{"TestSuite/suite"}, want: "incomplete helm"},
	"a removed XR":                 {remove: []string{"App/helm"}, want: "removed db"},
	"a removed unknown kind":       {remove: []string{"TestSuite/suite"}},
	"a removed Composition":        {remove: []string{"Composition/apps"}, want: allFail},
	"a removed Function":           {remove: []string{"Function/render"}, want: allFail},
	"removed unused configuration": {remove: []string{"Composition/spare", "Function/spare"}},
	"a removed namespace":          {remove: []string{"Namespace/shop"}, want: "removed db, removed shop"},
	"a removed XRD": {
		remove: []string{"CompositeResourceDefinition/apps.shop.example.org"},
		want:   "removed apps.shop.example.org", onCrossplane: "removed db",
	},
	"the wrong default namespace": {
		namespace: "default", edit: []string{helmDatabase, "{size: small}"}, remove: []string{"App/parent"}, want: "incomplete helm, incomplete parent",
	},
	"a loss beside invalid manifests": {
		edit: []string{helmDatabase, "{size: small}", "size: large", "size: huge"}, add: unknownKind, want: "invalid parent, invalid unknown, removed db",
	},

	"a new field in use":            {edit: []string{"# properties", "zone: {type: string}", helmDatabase, "{zone: a}"}, want: "removed db"},
	"a new required field":          {edit: []string{"# rules", "required: [size]"}, want: "fails child"},
	"a required field that is set":  {edit: []string{"# rules", "required: [size]", "{note: nested}", "{note: nested, size: small}"}, want: "modified child"},
	"a required field with default": {edit: []string{"# rules", "required: [size]", "enum: [small, large]", "default: small"}},
	"a new rule":                    {edit: []string{"# rules", "x-kubernetes-validations: [{rule: has(self.size)}]"}, want: "fails child"},
	"a ratcheted enum":              {edit: []string{"[small, large]", "[large]"}},
	"a value outside the new enum":  {edit: []string{"[small, large]", "[large]", "size: large", "size: small"}, want: "invalid parent"},
	"a changed stored default":      {edit: []string{"default: basic", "default: premium"}},
	"an invalid default":            {edit: []string{"default: basic", "default: 1"}, want: "invalid apps.shop.example.org"},
	"a dropped field in use":        {edit: []string{"note: {type: string}", ""}, want: "invalid apps.shop.example.org", onCrossplane: "fails parent"},
	"a new API":                     {add: queueAPI, want: "added inner, added topic"},

	"a Function's version":     {edit: []string{"spare:v1", "spare:v2"}, want: "incomplete spare"},
	"a new Function":           {add: addedFunction},
	"a new Function in use":    {add: addedFunction, edit: []string{"Ref: {name: render}", "Ref: {name: added}"}, want: strings.ReplaceAll(allFail, "fails", "incomplete")},
	"a mounted ConfigMap":      {edit: []string{"template: old", "template: new"}, want: "incomplete templates"},
	"a function's environment": {edit: []string{"token: first-token", "token: second-token"}, want: "incomplete environment"},
	"another ConfigMap":        {edit: []string{"text: old", "text: new"}},
	"a package's description":  {edit: []string{"{name: platform}", "{name: platform, annotations: {a: b}}"}},
	"a package's dependency":   {edit: []string{">=v1.0.0", ">=v2.0.0"}, add: unknownKind, want: "incomplete platform, incomplete unknown"},
	"a granted permission":     {edit: []string{"[get, list]", "[get, list, watch]"}},
	"a revoked permission":     {edit: []string{"[get, list]", "[get]"}, want: "incomplete quotas"},
}

func TestDiffOfCommits(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	c := startRehearsalCluster(t)
	operator := c.startOperator()
	data, err := os.ReadFile("testdata/repository.yaml")
	framework.Must(t, err)
	stored, _, _ := strings.Cut(string(data), "---\n# The test does not create")
	for _, obj := range parseManifests(t, stored) {
		obj.SetNamespace("shop")
		// Like Helm 3, this records no manifest.
		framework.Eventually(t, obj.GetName(), framework.Succeeds(func() error { return c.installation.Admin.Create(t.Context(), obj, client.FieldOwner("helm")) }))
	}
	c.eventually("wait", "--for=condition=Ready", "--timeout=20s", "-n", "shop", "app/helm", "app/parent", "app/child")
	function, err := c.plane.Kubectl(t.Context(), "get", "function/render", "-o", "yaml")
	framework.Must(t, err)
	repository := string(data) + "---\n" + function

	user := c.plane.AdminConfig()
	check := func(engine string, want func(commit) string) {
		for name, commit := range commits {
			t.Run(engine+"/"+name, func(t *testing.T) {
				result, err := standalone.Diff(t.Context(), user, "", commit.request(t, repository), func(string, int, int) {})
				framework.Must(t, err)
				if got, details := findings(&result); got != want(commit) {
					t.Errorf("got %q, want %q: %q", got, want(commit), details)
				}
			})
		}
	}
	check("Crosswatch", func(c commit) string { return c.want })

	// The second pass uses the shipped role, and so has no dry runs.
	c.kubectl("apply", "-k", framework.Path("config/diff"))
	c.eventually("get", asShippedRole, "apps,secrets,configmaps,functions")
	user.Impersonate.UserName = strings.TrimPrefix(asShippedRole, "--as=")
	operator.Stop()
	c.kubectl("delete", "validatingadmissionpolicybindings,validatingwebhookconfigurations", "--all")
	c.eventually("create", "deployment", "-n", installation.Namespace, "crossplane", "--image=crossplane", "--", "core", "start")
	c.authorizeCrossplane()
	check("Crossplane", func(c commit) string { return cmp.Or(c.onCrossplane, c.want) })
}

func (c commit) request(t *testing.T, repository string) *predict.Request {
	t.Helper()
	request := &predict.Request{DefaultNamespace: cmp.Or(c.namespace, "shop")}
	if !c.withoutBase {
		request.Base = parseManifests(t, repository)
	}
	for pair := range slices.Chunk(c.edit, 2) {
		if !strings.Contains(repository, pair[0]) {
			t.Fatalf("the repository lacks %q", pair[0])
		}
		repository = strings.Replace(repository, pair[0], pair[1], 1)
	}
	all := parseManifests(t, repository+"\n---\n"+c.add)
	request.Apply = slices.DeleteFunc(all, func(m *unstructured.Unstructured) bool { return slices.Contains(c.remove, m.GetKind()+"/"+m.GetName()) })
	if len(request.Apply)+len(c.remove) != len(all) {
		t.Fatalf("the repository lacks one of %q", c.remove)
	}
	return request
}

func parseManifests(t *testing.T, text string) (manifests []*unstructured.Unstructured) {
	t.Helper()
	for document := range strings.SplitSeq(text, "\n---\n") {
		m := &unstructured.Unstructured{}
		framework.Must(t, yaml.Unmarshal([]byte(document), &m.Object))
		if len(m.Object) > 0 {
			manifests = append(manifests, m)
		}
	}
	return manifests
}

// findings summarizes the problems, the losses and the changes to composed resources, by object name.
func findings(result *predict.Result) (summary string, details []string) {
	var found []string
	add := func(what, name, detail string) {
		if detail != "" {
			found = append(found, what+" "+name)
			details = append(details, detail)
		}
	}
	for _, p := range result.Invalid {
		add("invalid", p.Object.Name, p.Message)
	}
	for _, p := range result.Incomplete {
		add("incomplete", p.Object.Name, p.Message)
	}
	for _, c := range result.Proposed {
		if c.Effect == "Destroys" {
			add("removed", c.Name, c.Effect)
		}
	}
	for _, x := range result.XRs {
		add("fails", x.XR.Name, x.Error)
		add("incomplete", x.XR.Name, x.Incomplete)
		for _, c := range x.Changes {
			add(string(c.Type), c.Name, fmt.Sprint("by ", x.XR))
		}
	}
	slices.Sort(found)
	return strings.Join(slices.Compact(found), ", "), details
}
