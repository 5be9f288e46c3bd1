// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
)

const (
	// anyItem stands for every index of a list, so that reordering a list loses no key.
	anyItem = "[*]"
	// defaultValuesKey is the key that provider-helm and Flux read from a ConfigMap or Secret.
	defaultValuesKey = "values.yaml"
)

// setSegment matches a key or a list index in the name of a Helm --set argument.
var setSegment = regexp.MustCompile(`\[\d+\]|(?:\\.|[^.\[\\])+`)

// LostKeys returns the keys that an update removes from the values of a Helm release, or from the
// variables of a Terraform or OpenTofu Workspace, also inside a provider-kubernetes Object. It returns
// nil for other kinds. The paths are sorted, name only the outermost lost key, and contain no value.
//
// A null counts as absent. A key may move between fields, such as from values to set. A reference to
// a file of values counts as one key, because its contents are not in the object.
func LostKeys(before, after *unstructured.Unstructured) []string {
	if onlyObserves(after) {
		return nil // The provider does not apply the update.
	}
	return keysOf(before).missingFrom(keysOf(after), "")
}

// A keyTree has the keys of a value, each with the keys below it.
type keyTree map[string]keyTree

func keysOf(obj *unstructured.Unstructured) keyTree {
	if inner := manifest(obj); inner != nil {
		return keysOf(inner)
	}
	keys := keyTree{}
	spec, _ := obj.Object["spec"].(map[string]any)
	forProvider, _ := spec["forProvider"].(map[string]any)
	switch withoutScope(obj.GroupVersionKind().GroupKind()).String() {
	case "Release.helm.crossplane.io":
		keys.addRelease(forProvider)
	case "HelmRelease.helm.toolkit.fluxcd.io":
		keys.addFluxRelease(spec)
	case "Workspace.tf.upbound.io", "Workspace.tf.crossplane.io", "Workspace.opentofu.upbound.io":
		keys.addWorkspace(forProvider)
	}
	return keys
}

func (t keyTree) addRelease(forProvider map[string]any) {
	t.addValue(forProvider["values"])
	t.addFiles(forProvider, "valuesFrom")
	for _, entry := range entriesOf(forProvider, "set") {
		parent, key := t.addPath(textOf(entry, "name"))
		if strings.EqualFold(textOf(entry, "value"), "null") {
			delete(parent, key)
		}
	}
}

func (t keyTree) addFluxRelease(spec map[string]any) {
	t.addValue(spec["values"])
	for _, ref := range entriesOf(spec, "valuesFrom") {
		if target := textOf(ref, "targetPath"); target != "" {
			t.addPath(target)
			continue
		}
		t.addFile("valuesFrom", textOf(ref, "kind"), textOf(ref, "name"), textOf(ref, "valuesKey"))
	}
}

func (t keyTree) addWorkspace(forProvider map[string]any) {
	t.addValue(forProvider["varmap"])
	t.addFiles(forProvider, "varFiles")
	for _, entry := range entriesOf(forProvider, "vars") {
		t.add(textOf(entry, "key"))
	}
	for _, entry := range entriesOf(forProvider, "env") {
		if name, isVariable := strings.CutPrefix(textOf(entry, "name"), "TF_VAR_"); isVariable {
			t.add(name)
		}
	}
}

// add returns the keys below the key.
func (t keyTree) add(key string) keyTree {
	if t[key] == nil {
		t[key] = keyTree{}
	}
	return t[key]
}

func (t keyTree) addValue(value any) {
	switch value := value.(type) {
	case map[string]any:
		for key, field := range value {
			if field != nil {
				t.add(key).addValue(field)
			}
		}
	case []any:
		for _, item := range value {
			t.add(anyItem).addValue(item)
		}
	}
}

// addPath adds a path in the syntax of Helm's --set, and returns its last key with that key's parent.
func (t keyTree) addPath(name string) (parent keyTree, key string) {
	next := t
	for _, segment := range setSegment.FindAllString(name, -1) {
		key = strings.ReplaceAll(segment, `\`, "")
		if strings.HasPrefix(segment, "[") {
			key = anyItem
		}
		parent = next
		next = parent.add(key)
	}
	return parent, key
}

func (t keyTree) addFiles(forProvider map[string]any, field string) {
	for _, entry := range entriesOf(forProvider, field) {
		for kind, refField := range map[string]string{"ConfigMap": "configMapKeyRef", "Secret": "secretKeyRef"} {
			if ref, ok := entry[refField].(map[string]any); ok {
				t.addFile(field, kind, path.Join(textOf(ref, "namespace"), textOf(ref, "name")), textOf(ref, "key"))
			}
		}
	}
}

func (t keyTree) addFile(field, kind, name, key string) {
	t.add(fmt.Sprintf("%s[%s %s/%s]", field, kind, name, cmp.Or(key, defaultValuesKey)))
}

func (t keyTree) missingFrom(other keyTree, prefix string) (paths []string) {
	for _, key := range sets.List(sets.KeySet(t)) {
		switch {
		case key == anyItem: // An item is a value, and only the keys in it can be lost.
			paths = append(paths, t[key].missingFrom(other[key], strings.TrimSuffix(prefix, ".")+anyItem+".")...)
		case other[key] == nil:
			paths = append(paths, prefix+key)
		default:
			paths = append(paths, t[key].missingFrom(other[key], prefix+key+".")...)
		}
	}
	return paths
}

func entriesOf(fields map[string]any, name string) (entries []map[string]any) {
	items, _ := fields[name].([]any)
	for _, item := range items {
		if entry, ok := item.(map[string]any); ok {
			entries = append(entries, entry)
		}
	}
	return entries
}

func textOf(fields map[string]any, name string) string {
	text, _ := fields[name].(string)
	return text
}
