// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package interop

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	imagev1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// A platform is an instance of the manifests in testdata/migration.
type platform struct {
	t *testing.T
	// id names the namespace and the API group, and is part of every cluster-scoped object's name.
	id    string
	round int
}

// newPlatform creates the namespace. The test's cleanup deletes it and all other objects.
func newPlatform(t *testing.T, id string) *platform {
	t.Helper()
	p := &platform{t: t, id: id}
	p.run("kubectl create namespace RUN")
	t.Cleanup(func() {
		waitForOutput(t, p.expand(`named() { kubectl get "$1" -o name | grep RUN || true; }
			kubectl delete usages.protection.crossplane.io -n RUN --all
			for kind in $(named crds | cut -d/ -f2); do kubectl delete "$kind" -A --all --wait=false; done
			for kind in $(named crds | cut -d/ -f2); do test -z "$(kubectl get "$kind" -A -o name)"; done
			test -z "$(named nopresources)"
			named configurations,xrds,compositions.apiextensions.crossplane.io,functions,providers,deploymentruntimeconfigs,environmentconfigs,namespaces | xargs -r kubectl delete --ignore-not-found
			kubectl delete clusterrole RUN-limits --ignore-not-found`), "")
	})
	return p
}

// expand replaces RUN, and the other placeholders given as pairs of old and new text.
func (p *platform) expand(text string, pairs ...string) string {
	return strings.NewReplacer(append(pairs, "RUN", p.id)...).Replace(text)
}

func (p *platform) run(script string) string {
	p.t.Helper()
	return run(p.t, p.expand(script))
}

func (p *platform) waitFor(script, pattern string) {
	p.t.Helper()
	waitForOutput(p.t, p.expand(script), p.expand(pattern))
}

func (p *platform) manifest(file string, pairs ...string) string {
	p.t.Helper()
	return p.expand(readFile(p.t, "test/e2e/interop/testdata/migration/"+file), pairs...)
}

func (p *platform) apply(file string, pairs ...string) {
	p.t.Helper()
	apply(p.t, p.manifest(file, pairs...))
}

// push pushes an image to a repository under REGISTRY, and returns its reference.
func (p *platform) push(repository string, image imagev1.Image) string {
	p.t.Helper()
	ref, err := name.ParseReference(os.Getenv("REGISTRY") + "/" + p.id + "/" + repository)
	must(p.t, err)
	must(p.t, remote.Write(ref, image, remote.WithContext(p.t.Context()), remote.WithAuthFromKeychain(authn.DefaultKeychain)))
	return ref.String()
}

// withScriptedFunction makes a package run the scripted function.
func withScriptedFunction(t *testing.T, image imagev1.Image) imagev1.Image {
	t.Helper()
	return registry.WithEntrypoint(image, []byte(readFile(t, "bin/function-scripted")), "/function-scripted")
}

// list returns the objects of some kinds that mention the platform's ID.
func (p *platform) list(kinds string) ([]unstructured.Unstructured, error) {
	out, err := shell(p.t, "kubectl get "+kinds+" -A -o json --show-managed-fields 2>get.log || cat get.log")
	var list struct{ Items []json.RawMessage }
	if err := errors.Join(err, json.Unmarshal([]byte(out), &list)); err != nil {
		return nil, fmt.Errorf("cannot list %s: %w: %.500s", kinds, err, out[max(0, len(out)-500):])
	}
	var objects []unstructured.Unstructured
	for _, item := range list.Items {
		if strings.Contains(string(item), p.id) {
			var u unstructured.Unstructured
			if err := u.UnmarshalJSON(item); err != nil {
				return nil, err
			}
			objects = append(objects, u)
		}
	}
	return objects, nil
}

// reconcile edits every claim and XR that a user created, and waits until all of them and their
// nested XRs are ready and show the edit.
func (p *platform) reconcile() {
	p.t.Helper()
	p.round++
	round := strconv.Itoa(p.round)
	c := newClient(p.t)
	eventually(p.t, func() error {
		objects, err := p.list("claim,composite")
		problems := []error{err}
		for i := range objects {
			u := &objects[i]
			if len(u.GetOwnerReferences()) == 0 && fieldText(u, "spec.claimRef.name") == "" && fieldText(u, "spec.round") != round {
				u.Object["spec"].(map[string]any)["round"] = round
				problems = append(problems, c.Update(p.t.Context(), u))
			}
			if fieldText(u, "status.round")+fieldText(u, "status.shown.round") != round || !isSyncedAndReady(u) {
				problems = append(problems, fmt.Errorf("%s %s has not finished round %s: %v", u.GetKind(), u.GetName(), round, u.Object["status"]))
			}
		}
		return errors.Join(problems...)
	})
}

func isSyncedAndReady(u *unstructured.Unstructured) bool {
	conditions, _, _ := unstructured.NestedSlice(u.Object, "status", "conditions")
	statuses := map[any]any{}
	for _, c := range conditions {
		statuses[c.(map[string]any)["type"]] = c.(map[string]any)["status"]
	}
	return statuses["Synced"] == "True" && statuses["Ready"] == "True"
}

// fieldText returns the field at a dotted path as text, or "" if it is absent.
func fieldText(u *unstructured.Unstructured, path string) string {
	value, found, _ := unstructured.NestedFieldNoCopy(u.Object, strings.Split(path, ".")...)
	if !found {
		return ""
	}
	return fmt.Sprint(value)
}

// snapshot returns the identity, selection and data of each object, by "Kind name".
func (p *platform) snapshot() map[string]map[string]string {
	p.t.Helper()
	objects, err := p.list("crds,claim,composite,managed,configmaps,secrets,limitranges,usages.protection.crossplane.io")
	must(p.t, err)
	all := map[string]map[string]string{}
	for i := range objects {
		u, fields := &objects[i], map[string]string{}
		// A rollback replaces the certificates that Crosswatch issued.
		if strings.Contains(u.GetName(), "-tls-") {
			continue
		}
		for _, path := range []string{"metadata.uid", "metadata.deletionTimestamp", "data", "spec.resourceRef", "spec.forProvider.fields.region"} {
			fields[path] = fieldText(u, path)
		}
		for _, field := range []string{"compositionRef", "compositionRevisionRef", "compositionUpdatePolicy", "compositionRevisionSelector"} {
			fields[field] = fieldText(u, "spec."+field) + fieldText(u, "spec.crossplane."+field)
		}
		all[u.GetKind()+" "+u.GetName()] = fields
	}
	return all
}

// keep fails the test unless every object, selection and Secret is the same after the action.
func (p *platform) keep(what string, action func()) {
	p.t.Helper()
	before := p.snapshot()
	action()
	p.expect(what, before)
}

// expect fails the test unless the objects match a snapshot after they were reconciled.
func (p *platform) expect(what string, before map[string]map[string]string) {
	p.t.Helper()
	// A reconcile that drops a reference has its effect in the next one.
	p.reconcile()
	p.reconcile()
	if diff := cmp.Diff(before, p.snapshot()); diff != "" {
		p.t.Errorf("%s changed objects (-before +after):\n%s", what, diff)
	}
}

// removeSetting removes a key from the map of each named App, and waits until its ConfigMap lacks it.
func (p *platform) removeSetting(key string, apps ...string) {
	p.t.Helper()
	for _, app := range apps {
		p.run(fmt.Sprintf(`kubectl patch -n RUN apps.RUN.example.org/%s --type=merge -p '{"spec":{"settings":{%q:null}}}'`, app, key))
	}
	p.reconcile()
	for _, app := range apps {
		if value := p.run(fmt.Sprintf("kubectl get -n RUN configmap/%s -o jsonpath={.data.%s}", app, key)); value != "" {
			p.t.Errorf("ConfigMap %s keeps the key %q, which its XR no longer has", app, key)
		}
	}
}
