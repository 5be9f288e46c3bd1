// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"regexp"
	"unicode/utf8"

	yamlv3 "go.yaml.in/yaml/v3"
	"golang.org/x/sync/semaphore"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"
)

// The YAML library builds a tree for a whole document, so these limits bound the parser's memory.
// Both are well above what fits into etcd.
const (
	maxDocumentBytes = 8 * mib
	maxDocumentNodes = 500_000
)

var (
	errDocumentTooLarge = fmt.Errorf("the document exceeds %d MiB or %d values", maxDocumentBytes/mib, maxDocumentNodes)

	anchorPattern = regexp.MustCompile(`&[\w-]`)

	// decoders limits the documents that the process decodes at once. It is fair and is held for
	// one document, so a large package does not hold up a small one.
	decoders = semaphore.NewWeighted(2)
)

// nextDocument returns the next document as JSON. An empty document is null.
func nextDocument(ctx context.Context, documents *utilyaml.YAMLReader) ([]byte, error) {
	document, err := documents.Read()
	if err != nil {
		return nil, err
	}
	if err := decoders.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	defer decoders.Release(1)
	if err := checkDecodedSize(document); err != nil {
		return nil, err
	}
	return yaml.YAMLToJSON(document)
}

func checkDecodedSize(document []byte) error {
	// UTF-16 would hide anchors from anchorPattern.
	if !utf8.Valid(document) {
		return errors.New("the document is not UTF-8")
	}
	// Every element of a collection needs one of these characters.
	nodes := 0
	for _, indicator := range []byte(",:-?[{") {
		nodes += bytes.Count(document, []byte{indicator})
	}
	if nodes > maxDocumentNodes {
		return errDocumentTooLarge
	}
	if !anchorPattern.Match(document) {
		return nil
	}
	// The library limits the number of aliases, but not the size of what they repeat.
	var root yamlv3.Node
	if err := yamlv3.Unmarshal(document, &root); err != nil {
		return err
	}
	size := 0
	expanded := []*yamlv3.Node{&root}
	for i := 0; i < len(expanded); i++ {
		node := expanded[i]
		if node.Alias != nil {
			node = node.Alias
		}
		expanded = append(expanded, node.Content...)
		size += len(node.Value)
		if size > maxDocumentBytes || len(expanded) > maxDocumentNodes {
			return fmt.Errorf("%w when its aliases are expanded", errDocumentTooLarge)
		}
	}
	return nil
}
