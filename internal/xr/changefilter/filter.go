// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package changefilter evaluates the reactTo and ignore paths of a WatchPolicy.
package changefilter

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/util/jsonpath"

	"github.com/crosswatch-io/crosswatch/internal/kube/jsonhash"
)

// A Filter selects which changes to an object trigger a reconcile. Label changes always do, because
// labels determine which XRs select the object, and so do UID changes. A nil *Filter treats every
// change as relevant. It is safe for concurrent use.
type Filter struct {
	// mu guards the paths, because evaluating a JSONPath mutates it.
	mu      sync.Mutex
	reactTo []*jsonpath.JSONPath
	ignore  []mask
}

// New returns a filter that compares the fields at the reactTo JSONPaths, or all fields if
// reactTo is empty, except those at the ignore paths. It returns nil if both are empty. The error
// names the invalid path.
func New(reactTo, ignore []string) (*Filter, error) {
	if len(reactTo)+len(ignore) == 0 {
		return nil, nil
	}
	f := &Filter{}
	for _, path := range reactTo {
		if path == "" {
			return nil, errors.New("cannot react to an empty path")
		}
		parsed, err := parse(path)
		if err != nil {
			return nil, fmt.Errorf("cannot react to the path %q: %w", path, err)
		}
		f.reactTo = append(f.reactTo, parsed)
	}
	for _, path := range ignore {
		m, err := newMask(path)
		if err != nil {
			return nil, fmt.Errorf("cannot ignore the path %q: %w", path, err)
		}
		f.ignore = append(f.ignore, m)
	}
	return f, nil
}

// Relevant returns the values to compare. The result may share memory with obj, which is not
// modified.
func (f *Filter) Relevant(obj *unstructured.Unstructured) map[string]any {
	metadata, _ := obj.Object["metadata"].(map[string]any)
	return map[string]any{"uid": metadata["uid"], "labels": metadata["labels"], "rest": f.filter(unversioned(obj.Object))}
}

func (f *Filter) filter(object map[string]any) any {
	if f == nil {
		return object
	}
	if metadata, ok := object["metadata"].(map[string]any); ok {
		delete(metadata, "generation") // also incremented by ignored changes
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.ignore) > 0 {
		object = runtime.DeepCopyJSON(object)
		for _, m := range f.ignore {
			m.apply(object)
		}
	}
	if len(f.reactTo) == 0 {
		return object
	}
	digests := make([]any, len(f.reactTo))
	for i, path := range f.reactTo {
		found, err := find(path, object)
		if err != nil {
			return object // prefer an extra reconcile to a missed one
		}
		digests[i] = digest(found)
	}
	return digests
}

// unversioned returns a shallow copy without the resource version.
func unversioned(object map[string]any) map[string]any {
	metadata, ok := object["metadata"].(map[string]any)
	if !ok {
		return object
	}
	metadata = maps.Clone(metadata)
	delete(metadata, "resourceVersion")
	object = maps.Clone(object)
	object["metadata"] = metadata
	return object
}

// mask removes one field from every object that a path matches.
type mask struct {
	parents *jsonpath.JSONPath
	field   string
}

func newMask(path string) (mask, error) {
	nodes, err := nodesOf(path)
	if err != nil {
		return mask{}, err
	}
	if len(nodes) == 0 {
		return mask{}, errNoField
	}
	last, ok := nodes[len(nodes)-1].(*jsonpath.FieldNode)
	if !ok {
		return mask{}, errNoField
	}
	// A parsed JSONPath cannot be split, so find the parent path as the longest prefix with one
	// node fewer.
	for end := len(path) - 1; end >= 0; end-- {
		if before, err := nodesOf(path[:end]); err == nil && len(before) == len(nodes)-1 {
			parents, err := parse(path[:end])
			return mask{parents: parents, field: last.Value}, err
		}
	}
	return mask{}, errNoField
}

var errNoField = errors.New("it must end with the name of a field")

func nodesOf(path string) ([]jsonpath.Node, error) {
	parsed, err := jsonpath.Parse(path, "{"+path+"}")
	if err != nil {
		return nil, err
	}
	if len(parsed.Root.Nodes) != 1 {
		return nil, errNoField
	}
	list, ok := parsed.Root.Nodes[0].(*jsonpath.ListNode)
	if !ok {
		return nil, errNoField
	}
	return list.Nodes, nil
}

// dottedKey matches a bracketed key with an unescaped dot, which client-go parses as nested fields.
var dottedKey = regexp.MustCompile(`\[['"](?:[^'"\\.]|\\.)*\.`)

func parse(path string) (*jsonpath.JSONPath, error) {
	if path != "" && !strings.HasPrefix(path, ".") {
		return nil, errors.New("it must begin with a dot, like .status.phase")
	}
	if dottedKey.MatchString(path) {
		return nil, errors.New(`a dot that is part of a name must follow a backslash: .metadata.annotations.example\.org/a`)
	}
	if strings.Count(path, "..") > 1 {
		return nil, errors.New("it must not use recursive descent (..) more than once")
	}
	if nodes, err := nodesOf(path); err == nil && slices.ContainsFunc(nodes, isUnion) {
		return nil, errors.New("it must not contain a union: use a separate path for each field or item")
	}
	parsed := jsonpath.New(path).AllowMissingKeys(true)
	return parsed, parsed.Parse("{" + path + "}")
}

// isUnion reports whether the node contains a union, which can match the same value many times.
func isUnion(node jsonpath.Node) bool {
	switch node := node.(type) {
	case *jsonpath.UnionNode:
		return true
	case *jsonpath.ListNode:
		return slices.ContainsFunc(node.Nodes, isUnion)
	case *jsonpath.FilterNode:
		return isUnion(node.Left) || isUnion(node.Right)
	}
	return false
}

// find returns the values at the path, in no particular order.
func find(path *jsonpath.JSONPath, in any) ([]any, error) {
	results, err := path.FindResults(in)
	if err != nil {
		return nil, err
	}
	var found []any
	for _, values := range results {
		for _, value := range values {
			if value.IsValid() && value.CanInterface() {
				found = append(found, value.Interface())
			}
		}
	}
	return found, nil
}

// digest returns an order-independent hash of the values.
func digest(found []any) uint64 {
	sum := uint64(len(found))
	for _, value := range found {
		sum += jsonhash.Append(jsonhash.EmptyList, jsonhash.Of(value))
	}
	return sum
}

// apply modifies the object in place.
func (m mask) apply(object map[string]any) {
	parents, _ := find(m.parents, object) // on error there is nothing to remove
	for _, parent := range parents {
		if fields, ok := parent.(map[string]any); ok {
			delete(fields, m.field)
		}
	}
}
