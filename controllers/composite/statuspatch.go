// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"encoding/json"
	"maps"
	"reflect"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A server-side apply cannot remove a field that another manager also owns, and fails if any stored value
// has another type than the schema. The merge patches in this file have neither limit.

// storeStatus applies the status, and corrects what other field managers have kept of the former one.
func (s *scope) storeStatus(ctx context.Context, status map[string]any) error {
	if err := s.applyStatus(ctx, status); err != nil {
		return err
	}
	return s.patchConditions(ctx, status)
}

// reportStatus is like storeStatus, but settles for the conditions if the API server rejects the apply.
func (s *scope) reportStatus(ctx context.Context, status map[string]any) error {
	if err := s.applyStatus(ctx, status); err != nil && !isRejected(err) {
		return err
	}
	return s.patchConditions(ctx, status)
}

// patchConditions makes the operator's conditions, holds and records equal those in status. It normally
// finds that they are, and makes no request.
func (s *scope) patchConditions(ctx context.Context, status map[string]any) error {
	desired, next := s.asXR(&unstructured.Unstructured{Object: map[string]any{"status": status}}), s.xr.Fork()
	stored, wanted := s.xr.Conditions(), desired.Conditions()
	var outdated []string
	for _, c := range stored {
		if findCondition(wanted, c.Type) == nil && (c.IsProgress() || isSafeguardCondition(c)) {
			outdated = append(outdated, c.Type)
		}
	}
	wanted = slices.DeleteFunc(wanted, func(c commonv1.Condition) bool {
		return !commonv1.IsSystemConditionType(c.Type) || slices.ContainsFunc(stored, c.Equal)
	})
	records, _, _ := unstructured.NestedFieldNoCopy(s.xr.Object, "status", xr.FieldRecords)
	if len(outdated)+len(wanted) == 0 && len(s.xr.Holds()) <= len(desired.Holds()) && reflect.DeepEqual(records, status[xr.FieldRecords]) {
		return nil
	}
	next.RemoveConditions(outdated...)
	next.SetConditions(wanted...)
	conditions, _, _ := unstructured.NestedFieldNoCopy(next.Object, "status", "conditions")
	fields := map[string]any{"conditions": conditions, xr.FieldDeletionHolds: status[xr.FieldDeletionHolds], xr.FieldRecords: replacing(records, status[xr.FieldRecords])}
	if generation := desired.ObservedGeneration(); generation != nil {
		fields[xr.FieldObservedGeneration] = generation
	}
	return s.patchStatus(ctx, fields)
}

// replacing returns a merge patch that turns the stored value into the desired one.
func replacing(stored, desired any) any {
	fields, isObject := desired.(map[string]any)
	if !isObject {
		return desired
	}
	patch := maps.Clone(fields)
	old, _ := stored.(map[string]any)
	for name, value := range old {
		patch[name] = replacing(value, fields[name])
	}
	return patch
}

// replaceRetypedFields stores the desired values of the fields whose type the pipeline has changed, and
// reports whether it did. If the schema has not changed with the pipeline, the caller's error stands.
func (s *scope) replaceRetypedFields(ctx context.Context) bool {
	fields, differs := retyped(s.xr.Object["status"], s.out.Status)
	return differs && s.patchStatus(ctx, fields) == nil
}

// retyped returns a merge patch for the parts of desired whose JSON type differs from the stored one.
func retyped(stored, desired any) (patch any, differs bool) {
	if stored == nil || desired == nil {
		return nil, false
	}
	if reflect.TypeOf(stored) != reflect.TypeOf(desired) {
		return desired, true
	}
	switch values := desired.(type) {
	case map[string]any:
		fields := map[string]any{}
		for name, value := range values {
			if field, differs := retyped(stored.(map[string]any)[name], value); differs {
				fields[name] = field
			}
		}
		return fields, len(fields) > 0
	case []any:
		for i := range min(len(values), len(stored.([]any))) {
			if _, differs := retyped(stored.([]any)[i], values[i]); differs {
				return desired, true
			}
		}
	}
	return nil, false
}

func (s *scope) patchStatus(ctx context.Context, status any) error {
	body, err := json.Marshal(map[string]any{"metadata": map[string]any{"resourceVersion": s.xr.GetResourceVersion()}, "status": status})
	if err != nil {
		return err
	}
	write := history.StartWrite(ctx, "patch", s.xr.Unstructured, "status")
	stored, err := s.client().Patch(ctx, s.key.Name, types.MergePatchType, body, metav1.PatchOptions{FieldManager: v1.ClientSideManager}, "status")
	if write.End(queryv1alpha1.WriteUpdate, err); err != nil {
		return s.out.Secrets.Error(apierror.Stable(err))
	}
	s.written.status = true
	s.recordWrite(stored)
	return nil
}
