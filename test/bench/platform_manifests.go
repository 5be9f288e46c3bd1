// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/yaml"
)

// readManifests reads a YAML file, after replacing pairs of old and new strings in it.
func readManifests(path string, replacements ...string) ([]*unstructured.Unstructured, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%w: run the benchmark from the root of the repository", err)
	}
	var objects []*unstructured.Unstructured
	for document := range strings.SplitSeq(strings.NewReplacer(replacements...).Replace(string(text)), "\n---\n") {
		obj := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), obj); err != nil {
			return nil, fmt.Errorf("cannot parse %s: %w", path, err)
		}
		objects = append(objects, obj)
	}
	return objects, nil
}

func (r *platformRun) createFile(ctx context.Context, path string, replacements ...string) error {
	objects, err := readManifests(path, replacements...)
	if err != nil {
		return err
	}
	return r.createObjects(ctx, objects...)
}

// createObjects retries, because a new CRD or admission webhook may not be served yet.
func (r *platformRun) createObjects(ctx context.Context, objects ...*unstructured.Unstructured) error {
	for _, obj := range objects {
		err := r.admin.Create(ctx, obj)
		if apierrors.IsAlreadyExists(err) {
			return fmt.Errorf("%w: use a new cluster for each run", err)
		}
		if err != nil {
			err = retrySetup(ctx, func() error { return r.admin.Create(ctx, obj) })
		}
		if err != nil {
			return fmt.Errorf("cannot create %s %s: %w", obj.GetKind(), obj.GetName(), err)
		}
	}
	return nil
}

// retrySetup calls try until it succeeds. After waitTimeout, it returns the last error.
func retrySetup(ctx context.Context, try func() error) error {
	var last error
	err := wait.PollUntilContextTimeout(ctx, 250*time.Millisecond, waitTimeout, true, func(context.Context) (bool, error) {
		last = try()
		return last == nil, nil
	})
	return errors.Join(err, last)
}
