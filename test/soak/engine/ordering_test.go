// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build soak

package engine

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
)

// recordFirst is the correct ordering: record, then read.
type recordFirst struct{}

func (recordFirst) require(ctx context.Context, _ *engine.Controller, x *scope, ref dependency.Reference) ([]*unstructured.Unstructured, error) {
	requirement := x.requirement(ref)
	informer, err := x.handle.Require(ctx, requirement)
	if err != nil {
		return nil, err
	}
	x.required = append(x.required, requirement)
	return read(informer, ref), nil
}
