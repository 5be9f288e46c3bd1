// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package manifest reads Kubernetes objects from YAML and JSON files, and from kustomizations.
package manifest

import (
	"bufio"
	"bytes"
	stdjson "encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/yaml"
)

const stdinName = "standard input"

// Load returns the objects at the paths, in order. A path is a YAML stream, a directory, or "-" for
// stdin. A directory contributes its .yaml and .yml files, but not its subdirectories. Lists are
// flattened and empty documents are skipped. Errors name the file and the document.
func Load(stdin io.Reader, paths ...string) ([]*unstructured.Unstructured, error) {
	var objects []*unstructured.Unstructured
	for _, path := range paths {
		found, err := load(stdin, path)
		if err != nil {
			return nil, err
		}
		objects = append(objects, found...)
	}
	return objects, nil
}

// Decode converts unstructured content to an API type. Unlike those of the unstructured converter,
// its errors name the invalid field.
func Decode(fields map[string]any, into any) error {
	encoded, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	return json.Unmarshal(encoded, into)
}

func load(stdin io.Reader, path string) ([]*unstructured.Unstructured, error) {
	if path == "-" {
		return decodeStream(stdinName, stdin)
	}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return loadDirectory(path)
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return decodeStream(path, file)
}

func loadDirectory(dir string) ([]*unstructured.Unstructured, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var paths []string
	for _, entry := range entries {
		ext := filepath.Ext(entry.Name())
		isYAML := ext == ".yaml" || ext == ".yml"
		if !entry.IsDir() && isYAML {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	if len(paths) == 0 {
		return nil, fmt.Errorf("directory %s contains no .yaml or .yml file", dir)
	}
	return Load(nil, paths...)
}

func decodeStream(name string, stream io.Reader) ([]*unstructured.Unstructured, error) {
	var objects []*unstructured.Unstructured
	for _, d := range readDocuments(stream) {
		found, err := d.objects()
		if err != nil {
			return nil, d.locate(name, err)
		}
		objects = append(objects, found...)
	}
	return objects, nil
}

// A document is a part of a YAML stream. It has either content or an error.
type document struct {
	number  int
	content any
	err     error
}

func (d document) objects() ([]*unstructured.Unstructured, error) {
	if d.err != nil {
		return nil, d.err
	}
	return appendObjects(nil, d.content)
}

func (d document) locate(source string, err error) error {
	return fmt.Errorf("%s: document %d: %w", source, d.number, err)
}

// readDocuments skips empty documents, and continues after one that does not parse.
func readDocuments(stream io.Reader) []document {
	var documents []document
	reader := yaml.NewYAMLReader(bufio.NewReader(stream))
	for n := 1; ; n++ {
		text, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return documents
		}
		if err != nil {
			return append(documents, document{number: n, err: err})
		}
		for len(text) > 0 {
			var first []byte
			first, text = cutJSONObject(text)
			d := document{number: n}
			d.err = yaml.Unmarshal(first, &d.content)
			if d.err != nil || d.content != nil {
				documents = append(documents, d)
			}
		}
	}
}

// cutJSONObject splits a document after a leading JSON object, if it has one. Tools such as jq print
// objects without a separator, and the YAML parser would ignore all but the first.
func cutJSONObject(document []byte) (first, rest []byte) {
	decoder := stdjson.NewDecoder(bytes.NewReader(document))
	if !yaml.IsJSONBuffer(document) || decoder.Decode(&struct{}{}) != nil {
		return document, nil
	}
	return document[:decoder.InputOffset()], bytes.TrimSpace(document[decoder.InputOffset():])
}

// appendObjects appends an object, or the items of a list.
func appendObjects(objects []*unstructured.Unstructured, content any) ([]*unstructured.Unstructured, error) {
	fields, _ := content.(map[string]any)
	object := &unstructured.Unstructured{Object: fields}
	if gvk := object.GroupVersionKind(); gvk.Version == "" || gvk.Kind == "" {
		return nil, errors.New("not a Kubernetes object: a valid apiVersion and kind are required")
	}
	items, isList := fields["items"].([]any)
	if object.GetKind() == "List" && fields["items"] == nil {
		return objects, nil // A template with no items leaves the field null.
	}
	if !isList || object.GetName() != "" {
		// The accessors of Unstructured would silently drop all labels if one were not a string.
		if err := Decode(fields, &metav1.PartialObjectMetadata{}); err != nil {
			return nil, fmt.Errorf("%s %q has invalid metadata: %w", object.GetKind(), object.GetName(), err)
		}
		return append(objects, object), nil
	}
	for i, item := range items {
		var err error
		if objects, err = appendObjects(objects, item); err != nil {
			return nil, fmt.Errorf("item %d: %w", i+1, err)
		}
	}
	return objects, nil
}
