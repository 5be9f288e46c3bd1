// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package render

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/manifest"
	"github.com/crosswatch-io/crosswatch/internal/plugin/offline"
)

func (o *options) loadComposite(xrPath, compositionPath string) (*offline.Composite, error) {
	var in offline.CompositeInput
	var err error
	if in.XR, err = o.loadFirst(xrPath); err != nil {
		return nil, fmt.Errorf("cannot read the XR: %w", err)
	}
	if in.Compositions, err = loadKind[v1.Composition](o, compositionPath, "Composition"); err != nil {
		return nil, fmt.Errorf("cannot read the Composition: %w", err)
	}
	if o.xrd != "" {
		if in.Definitions, err = loadKind[v1.CompositeResourceDefinition](o, o.xrd, "CompositeResourceDefinition"); err != nil {
			return nil, fmt.Errorf("--xrd: %w", err)
		}
	}
	if in.Observed, err = o.loadOptional(o.observed); err != nil {
		return nil, fmt.Errorf("--observed-resources: %w", err)
	}
	return offline.NewComposite(in)
}

func (o *options) loadOperation(path string) (*offline.Operation, error) {
	operation, err := o.loadFirst(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the Operation: %w", err)
	}
	var watched *unstructured.Unstructured
	if o.watched != "" {
		if watched, err = o.loadFirst(o.watched); err != nil {
			return nil, fmt.Errorf("--watched-resource: %w", err)
		}
	}
	return offline.NewOperation(operation, watched)
}

// loadFunctions returns the Functions that the steps use, by function ID. Only a step with a
// functionRef needs a Function in the file.
func (o *options) loadFunctions(path string, steps []v1.PipelineStep) (map[string]*pkgv1.Function, error) {
	var all []pkgv1.Function
	var err error
	if path != "" {
		all, err = loadKind[pkgv1.Function](o, path, "Function")
	}
	if err != nil && (!errors.Is(err, errNoObject) || needsFunctions(steps)) {
		return nil, fmt.Errorf("cannot read the Functions: %w", err)
	}
	annotations, err := parsePairs(o.annotations)
	if err != nil {
		return nil, fmt.Errorf("--function-annotations: %w", err)
	}
	used := map[string]*pkgv1.Function{}
	for _, step := range steps {
		name := step.FunctionID()
		i := slices.IndexFunc(all, func(fn pkgv1.Function) bool { return fn.Name == name || pkgv1.DigestID(fn.Spec.Package) == name })
		if i < 0 && step.Function != "" {
			i, all = len(all), append(all, pkgv1.Function{Spec: pkgv1.FunctionSpec{PackageSpec: pkgv1.PackageSpec{Package: name}}})
		}
		if i < 0 {
			return nil, fmt.Errorf("step %q uses function %q: add a Function of that name to %s", step.Step, name, path)
		}
		all[i].Annotations = labels.Merge(all[i].Annotations, annotations)
		used[name] = &all[i]
	}
	return used, nil
}

func needsFunctions(steps []v1.PipelineStep) bool {
	return slices.ContainsFunc(steps, func(step v1.PipelineStep) bool { return step.Function == "" })
}

// isSelfContained reports whether the second of two arguments is a Composition that names all of its
// functions by digest, and not the Functions of an Operation. A pipe cannot be read twice.
func (o *options) isSelfContained(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	// The caller reports errors when it loads the file.
	functions, _ := loadKind[pkgv1.Function](o, path, "Function")
	compositions, _ := loadKind[v1.Composition](o, path, "Composition")
	return len(functions) == 0 && slices.ContainsFunc(compositions, func(c v1.Composition) bool { return !needsFunctions(c.Spec.Pipeline) })
}

func (o *options) loadEnvironment() (env offline.Environment, err error) {
	if env.Required, err = manifest.Load(o.In, o.required...); err != nil {
		return env, fmt.Errorf("--required-resources: %w", err)
	}
	if env.Credentials, err = o.loadOptional(o.credentials); err != nil {
		return env, fmt.Errorf("--function-credentials: %w", err)
	}
	if env.Schemas, err = loadSchemas(o.schemas); err != nil {
		return env, fmt.Errorf("--required-schemas: %w", err)
	}
	env.Context = map[string]any{}
	if err := addContext(env.Context, o.contextFiles, os.ReadFile); err != nil {
		return env, fmt.Errorf("--context-files: %w", err)
	}
	if err := addContext(env.Context, o.contextValues, func(value string) ([]byte, error) { return []byte(value), nil }); err != nil {
		return env, fmt.Errorf("--context-values: %w", err)
	}
	return env, nil
}

func (o *options) loadOptional(path string) ([]*unstructured.Unstructured, error) {
	if path == "" {
		return nil, nil
	}
	return manifest.Load(o.In, path)
}

func (o *options) loadFirst(path string) (*unstructured.Unstructured, error) {
	objects, err := manifest.Load(o.In, path)
	switch {
	case err != nil:
		return nil, err
	case len(objects) == 0:
		return nil, fmt.Errorf("%s contains no object", path)
	case len(objects) > 1:
		o.Warnf("%s contains %d objects; using the first, %s %q", path, len(objects), objects[0].GetKind(), objects[0].GetName())
	}
	return objects[0], nil
}

var errNoObject = errors.New("contains no")

// loadKind returns at least one object. It skips other kinds, which often share the file. It
// ignores the API version, because the versions of each kind have compatible fields.
func loadKind[T any](o *options, path, kind string) ([]T, error) {
	objects, err := manifest.Load(o.In, path)
	if err != nil {
		return nil, err
	}
	objects = slices.DeleteFunc(objects, func(u *unstructured.Unstructured) bool { return u.GetKind() != kind })
	if len(objects) == 0 {
		return nil, fmt.Errorf("%s %w %s", path, errNoObject, kind)
	}
	typed := make([]T, len(objects))
	for i, object := range objects {
		if err := manifest.Decode(object.Object, &typed[i]); err != nil {
			return nil, fmt.Errorf("%s: %s %q: %w", path, kind, object.GetName(), err)
		}
	}
	return typed, nil
}

func loadSchemas(dir string) (offline.Schemas, error) {
	if dir == "" {
		return nil, nil
	}
	schemas := offline.Schemas{}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && filepath.Ext(path) == ".json" {
			schemas[path], err = os.ReadFile(path)
		}
		return err
	})
	if err == nil && len(schemas) == 0 {
		return nil, fmt.Errorf("directory %s contains no .json file", dir)
	}
	return schemas, err
}

// addContext sets a field for each KEY=VALUE pair. read converts the value to JSON or YAML.
func addContext(fields map[string]any, pairs []string, read func(string) ([]byte, error)) error {
	sources, err := parsePairs(pairs)
	if err != nil {
		return err
	}
	for _, key := range slices.Sorted(maps.Keys(sources)) {
		var value any
		content, err := read(sources[key])
		if err == nil {
			err = yaml.Unmarshal(content, &value)
		}
		if err != nil {
			return fmt.Errorf("key %q: %w", key, err)
		}
		fields[key] = value
	}
	return nil
}

// parsePairs does not split at commas as pflag's map flags do, because values contain JSON.
func parsePairs(pairs []string) (map[string]string, error) {
	parsed := map[string]string{}
	for _, pair := range pairs {
		key, value, ok := strings.Cut(pair, "=")
		if !ok || key == "" {
			return nil, fmt.Errorf("%q does not have the form KEY=VALUE", pair)
		}
		parsed[key] = value
	}
	return parsed, nil
}
