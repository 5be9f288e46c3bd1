// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package changefilter

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/client-go/util/jsonpath"

	"github.com/crosswatch-io/crosswatch/internal/kube/jsonhash"
)

// A step is one node of a JSONPath. This package evaluates a path step by step, because client-go
// returns values without their positions, and drops all matches after an empty list (seen in v0.37).
type step struct {
	node jsonpath.Node
	// subscript evaluates an index, a range or a filter on one list. It is nil for other nodes.
	subscript *jsonpath.JSONPath
}

// A match is a value, and a hash of the keys and indexes that lead to it.
type match struct {
	value    any
	position uint64
}

// dottedKey matches a bracketed key with an unescaped dot, which client-go parses as nested fields.
var dottedKey = regexp.MustCompile(`\[['"](?:[^'"\\.]|\\.)*\.`)

func parse(path string) ([]step, error) {
	nodes, err := nodesOf(path)
	if err != nil {
		return nil, err
	}
	if path != "" && !strings.HasPrefix(path, ".") {
		return nil, errors.New("it must begin with a dot, like .status.phase")
	}
	if dottedKey.MatchString(path) {
		return nil, errors.New(`a dot that is part of a name must follow a backslash: .metadata.annotations.example\.org/a`)
	}
	if strings.Count(path, "..") > 1 {
		return nil, errors.New("it must not use recursive descent (..) more than once")
	}
	if slices.ContainsFunc(nodes, isUnion) {
		return nil, errors.New("it must not contain a union: use a separate path for each field or item")
	}
	return stepsOf(path, nodes)
}

func stepsOf(path string, nodes []jsonpath.Node) ([]step, error) {
	// A node does not keep its text. Node i starts after the longest prefix that has i nodes.
	starts := map[int]int{}
	for end := range len(path) + 1 {
		if prefix, err := nodesOf(path[:end]); err == nil {
			starts[len(prefix)] = end
		}
	}
	steps := make([]step, len(nodes))
	for i, node := range nodes {
		steps[i].node = node
		if node.Type() != jsonpath.NodeArray && node.Type() != jsonpath.NodeFilter {
			continue
		}
		if starts[i] >= starts[i+1] {
			return nil, errNotOnePath
		}
		steps[i].subscript = jsonpath.New(path).AllowMissingKeys(true)
		if err := steps[i].subscript.Parse("{" + path[starts[i]:starts[i+1]] + "}"); err != nil {
			return nil, err
		}
	}
	return steps, nil
}

var errNotOnePath = errors.New("it must be a single JSONPath without braces")

func nodesOf(path string) ([]jsonpath.Node, error) {
	parsed, err := jsonpath.Parse(path, "{"+path+"}")
	if err != nil {
		return nil, err
	}
	if len(parsed.Root.Nodes) != 1 {
		return nil, errNotOnePath
	}
	list, ok := parsed.Root.Nodes[0].(*jsonpath.ListNode)
	if !ok {
		return nil, errNotOnePath
	}
	return list.Nodes, nil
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

// find returns the matches of a path, in no particular order.
func find(path []step, object map[string]any) ([]match, error) {
	matches := []match{{value: object}}
	for _, s := range path {
		var next []match
		for _, m := range matches {
			found, err := s.apply(m)
			if err != nil {
				return nil, err
			}
			next = append(next, found...)
		}
		matches = next
	}
	return matches, nil
}

func (s step) apply(m match) ([]match, error) {
	switch node := s.node.(type) {
	case *jsonpath.FieldNode:
		fields, _ := m.value.(map[string]any)
		if value, ok := fields[node.Value]; ok {
			return []match{m.field(node.Value, value)}, nil
		}
		return nil, nil
	case *jsonpath.WildcardNode:
		return m.children(), nil
	case *jsonpath.RecursiveNode:
		all := []match{m}
		for i := 0; i < len(all); i++ {
			all = append(all, all[i].children()...)
		}
		return all, nil
	case *jsonpath.ArrayNode, *jsonpath.FilterNode:
		return s.selectItems(m)
	}
	return nil, fmt.Errorf("cannot evaluate %s", s.node)
}

func (s step) selectItems(m match) ([]match, error) {
	if m.value == nil {
		return nil, nil
	}
	results, err := s.subscript.FindResults(m.value)
	if err != nil {
		return nil, err
	}
	// The results are elements of the list, so their addresses identify their indexes.
	selected := map[any]bool{}
	for _, result := range slices.Concat(results...) {
		if !result.CanAddr() {
			return nil, fmt.Errorf("cannot locate the results of %s", s.node)
		}
		selected[result.Addr().Interface()] = true
	}
	var found []match
	items, _ := m.value.([]any)
	for i := range items {
		if selected[&items[i]] {
			found = append(found, m.item(i, items[i]))
		}
	}
	return found, nil
}

func (m match) children() []match {
	var children []match
	switch parent := m.value.(type) {
	case map[string]any:
		for name, value := range parent {
			children = append(children, m.field(name, value))
		}
	case []any:
		for i, value := range parent {
			children = append(children, m.item(i, value))
		}
	}
	return children
}

func (m match) field(name string, value any) match {
	return match{value: value, position: jsonhash.Field(name, m.position)}
}

// item counts the conventional list keys as part of the position. Otherwise two conditions could
// swap both their indexes and their statuses unnoticed.
func (m match) item(index int, value any) match {
	fields, _ := value.(map[string]any)
	key := jsonhash.Of([]any{int64(index), fields["type"], fields["name"]})
	return match{value: value, position: jsonhash.Append(m.position, key)}
}

// digest hashes the values with their positions. The order of the matches does not matter.
func digest(matches []match) uint64 {
	var sum uint64
	for _, m := range matches {
		sum += jsonhash.Append(m.position, jsonhash.Of(m.value))
	}
	return sum
}
