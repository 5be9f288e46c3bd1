// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package report

import (
	"context"
	"maps"
	"reflect"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A server-side apply cannot remove a field that another manager also owns, and fails if any stored value
// has another type than the schema. The merge patches in this file have neither limit.

// store applies the status, and corrects what other field managers have kept of the former one. With
// atLeastConditions, it settles for the conditions if the API server rejects the apply.
func (w *writer) store(ctx context.Context, d draft, atLeastConditions bool) error {
	changed, err := w.client.XR.ApplyStatus(ctx, d.fields)
	w.changed = w.changed || changed
	onlyConditions := err != nil && atLeastConditions && cluster.IsRejected(err)
	if err != nil && !onlyConditions {
		return w.Desired.Pipeline.Secrets.Error(err) // The API server quotes the values that it rejects.
	}
	err = w.patchConditions(ctx, d.fields)
	if apierrors.IsInvalid(err) && w.convertStoredFields(ctx) {
		return w.patchConditions(ctx, d.fields)
	}
	return err
}

// patchConditions makes the operator's conditions, holds and records equal those in status. It normally
// finds that they are, and makes no request.
func (w *writer) patchConditions(ctx context.Context, status map[string]any) error {
	x := w.client.XR.Latest
	desired := w.client.XR.As(&unstructured.Unstructured{Object: map[string]any{"status": status}})
	next := x.Fork()
	stored := x.Conditions()
	wanted := desired.Conditions()
	var outdated []string
	for _, c := range stored {
		isTemporary := c.IsProgress() || isSafeguardCondition(c)
		if isTemporary && findCondition(wanted, c.Type) == nil {
			outdated = append(outdated, c.Type)
		}
	}
	wanted = slices.DeleteFunc(wanted, func(c commonv1.Condition) bool {
		return !commonv1.IsSystemConditionType(c.Type) || slices.ContainsFunc(stored, c.Equal)
	})
	records, _, _ := unstructured.NestedFieldNoCopy(x.Object, "status", xr.FieldRecords)
	if len(outdated)+len(wanted) == 0 && len(x.Holds()) <= len(desired.Holds()) && reflect.DeepEqual(records, status[xr.FieldRecords]) {
		return nil
	}
	next.RemoveConditions(outdated...)
	next.SetConditions(wanted...)
	conditions, _, _ := unstructured.NestedFieldNoCopy(next.Object, "status", "conditions")
	fields := map[string]any{"conditions": conditions, xr.FieldDeletionHolds: status[xr.FieldDeletionHolds], xr.FieldRecords: replacing(records, status[xr.FieldRecords])}
	if generation := desired.ObservedGeneration(); generation != nil {
		fields[xr.FieldObservedGeneration] = generation
	}
	return w.patchStatus(ctx, fields)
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
func (w *writer) replaceRetypedFields(ctx context.Context) bool {
	fields, differs := retyped(w.client.XR.Latest.Object["status"], w.Desired.Status.Fields)
	return differs && w.patchStatus(ctx, fields) == nil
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

func (w *writer) patchStatus(ctx context.Context, status any) error {
	err := w.client.XR.Patch(ctx, map[string]any{"status": status}, "status")
	w.changed = w.changed || err == nil
	return w.Desired.Pipeline.Secrets.Error(apierror.Stable(err))
}
