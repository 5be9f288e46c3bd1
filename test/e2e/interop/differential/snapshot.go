// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/json"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
)

const (
	annotationResourceName = "crossplane.io/composition-resource-name"
	connectionSecretType   = "connection.crossplane.io/v1alpha1"

	// ownersOf precedes the path of a field, for the entry that lists the field's managers.
	ownersOf = "owners of "
)

// generatedResources are the resources in composition.yaml.tmpl that have no name of their own.
var generatedResources = []string{"settings", "copy", "typo", "secret", "child", "leaf", "patched", "nop"}

// A snapshot has the fields of each object of a seed, by kind and name.
type snapshot map[string]fields

// fields has the value of each leaf of an object, and the managers of each field, by path. It omits
// only what differs between two runs of one engine, and the wording of the engines' messages.
type fields map[string]string

// takeSnapshot normalizes the objects. known has the UIDs that existed after the previous step.
func takeSnapshot(objects []*object, known sets.Set[types.UID]) snapshot {
	replacer := placeholders(objects)
	s := snapshot{}
	for _, stored := range objects {
		o := &object{}
		utilruntime.Must(json.Unmarshal([]byte(replacer.Replace(toJSON(stored.Object))), &o.Object))
		f := fields{"is new": toJSON(!known.Has(stored.GetUID()))}
		f.addOwners(o.GetManagedFields())
		if refs := resourceRefs(stored); refs != nil {
			f["has sorted resourceRefs"] = toJSON(slices.IsSortedFunc(refs, compareJoined))
			f["order of resourceRefs"] = orderOf(resourceRefs(o))
		}
		normalize(o)
		f.add("", o.Object)
		maps.DeleteFunc(f, func(path, _ string) bool { return isNudge(path) })
		s[keyOf(o)] = f
	}
	return s
}

// placeholders replaces UIDs and random names. It derives names and field managers by Crossplane's
// rules, so one that an engine derived in another way remains, and differs.
func placeholders(objects []*object) *strings.Replacer {
	var pairs []string
	for _, o := range objects {
		if !isXR(o) {
			continue
		}
		for _, name := range generatedResources {
			pairs = append(pairs, digest(string(o.GetUID()) + name)[:12], "("+name+")")
		}
		role := cmp.Or(o.GetAnnotations()[annotationResourceName], "root")
		pairs = append(pairs, digest(o.GetName()+o.GetKind()+"."+group), "("+role+")")
		if prefix := get[string](o, "spec.claimRef.name") + "-"; strings.HasPrefix(o.GetName(), prefix) && len(o.GetName()) == len(prefix)+5 {
			pairs = append(pairs, o.GetName(), prefix+"(random)")
		}
	}
	names := strings.NewReplacer(pairs...)
	for _, o := range objects {
		pairs = append(pairs, string(o.GetUID()), "(UID of "+o.GetKind()+" "+names.Replace(o.GetName())+")")
	}
	return strings.NewReplacer(pairs...)
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// resourceRefs returns the API version, kind and name of each of an XR's references.
func resourceRefs(o *object) []string {
	var refs []string
	for _, item := range append(get[[]any](o, "spec.resourceRefs"), get[[]any](o, "spec.crossplane.resourceRefs")...) {
		ref, _ := item.(map[string]any)
		refs = append(refs, fmt.Sprint(ref["apiVersion"], " ", ref["kind"], " ", ref["name"]))
	}
	return refs
}

// compareJoined orders references as Crossplane does, which joins their fields without a separator.
func compareJoined(a, b string) int {
	return strings.Compare(strings.ReplaceAll(a, " ", ""), strings.ReplaceAll(b, " ", ""))
}

// orderOf masks the generated part of each name, whose place among its siblings depends on the XR's UID.
// It omits the misspelled kind, which only Crossplane references.
func orderOf(refs []string) string {
	refs = slices.DeleteFunc(refs, func(ref string) bool { return strings.Contains(ref, "ConfigMop") })
	order := strings.Join(refs, ", ")
	for _, name := range generatedResources {
		order = strings.ReplaceAll(order, "("+name+")", "(generated)")
	}
	return order
}

func normalize(o *object) {
	for _, item := range get[[]any](o, "status.conditions") {
		c, _ := item.(map[string]any)
		delete(c, "lastTransitionTime")
		if c["reason"] != "Checked" { // Only this message comes from a function.
			delete(c, "message")
		}
		switch {
		case conditionOf(o, "Synced")["status"] != "True":
			// Nudges increment the generation, and an engine that fails or pauses does not keep up.
			delete(c, "observedGeneration")
		case c["observedGeneration"] == nil:
		case c["type"] == "Responsive":
			// Only Crossplane sets it, and it can alternate between the generations of two nudges.
			c["observedGeneration"] = "(set)"
		default:
			c["observedGeneration"] = map[bool]string{true: "current", false: "earlier"}[c["observedGeneration"] == o.GetGeneration()]
		}
	}
	if details := get[map[string]any](o, "status.connectionDetails"); details["lastPublishedTime"] != nil {
		details["lastPublishedTime"] = "(time)"
	}
	for _, field := range []string{"uid", "resourceVersion", "generation", "creationTimestamp", "managedFields"} {
		unstructured.RemoveNestedField(o.Object, "metadata", field)
	}
	unstructured.RemoveNestedField(o.Object, "status", "observedGeneration")
	if data := get[map[string]any](o, "data"); o.GetKind() == "Secret" {
		for key, value := range data {
			decoded, err := base64.StdEncoding.DecodeString(fmt.Sprint(value))
			utilruntime.Must(err)
			data[key] = string(decoded)
		}
	}
}

// add adds the leaves at and below a path.
func (f fields) add(path string, value any) {
	children, _ := value.(map[string]any)
	items, _ := value.([]any)
	if len(children)+len(items) == 0 {
		f[path] = toJSON(value)
	}
	for key, child := range children {
		f.add(path+"."+key, child)
	}
	for i, item := range items {
		key := strconv.Itoa(i)
		switch entry, _ := item.(map[string]any); {
		case path == ".status.conditions":
			key = fmt.Sprintf("type=%q", entry["type"])
		case strings.HasSuffix(path, ".resourceRefs"): // takeSnapshot records their order.
			key = fmt.Sprint(entry["kind"], " ", entry["name"])
		}
		f.add(path+"["+key+"]", item)
	}
}

func (f fields) addOwners(entries []metav1.ManagedFieldsEntry) {
	owners := map[string][]string{}
	for _, e := range entries {
		if e.FieldsV1 == nil || e.Manager == nudgeManager {
			continue
		}
		set := &fieldpath.Set{}
		utilruntime.Must(set.FromJSON(bytes.NewReader(e.FieldsV1.GetRawBytes())))
		owner := strings.TrimSpace(fmt.Sprintf("%s %s %s", e.Manager, e.Operation, e.Subresource))
		set.Iterate(func(path fieldpath.Path) { owners[path.String()] = append(owners[path.String()], owner) })
	}
	for path, managers := range owners {
		slices.Sort(managers)
		f[ownersOf+path] = strings.Join(managers, ", ")
	}
}

// A mismatch is a field that differs. A value is empty if the field is absent.
type mismatch struct {
	// path is empty if only one engine has the object.
	object, path           string
	crossplane, crosswatch string
	// want and got are all objects under Crossplane and under Crosswatch.
	want, got snapshot
}

func (m mismatch) String() string {
	return fmt.Sprintf("%s: %s\n    Crossplane: %s\n    Crosswatch: %s", m.object, m.path, cmp.Or(m.crossplane, "(none)"), cmp.Or(m.crosswatch, "(none)"))
}

func compare(want, got snapshot) []mismatch {
	var mismatches []mismatch
	for _, key := range sets.List(sets.KeySet(want).Union(sets.KeySet(got))) {
		w, g := want[key], got[key]
		if w == nil || g == nil {
			exists := map[bool]string{true: "exists"}
			w, g = fields{"": exists[w != nil]}, fields{"": exists[g != nil]}
		}
		for _, path := range sets.List(sets.KeySet(w).Union(sets.KeySet(g))) {
			if w[path] != g[path] {
				mismatches = append(mismatches, mismatch{key, path, w[path], g[path], want, got})
			}
		}
	}
	return mismatches
}
