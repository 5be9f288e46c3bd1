// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/ptr"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// sendAllowingEmpty applies an object in which a map or list may become empty.
//
// When server-side apply removes the last entry of a granular map or list, it leaves null instead of
// an empty value (seen in Kubernetes 1.37). A custom resource's schema then rejects the request, or
// the null is stored if the field is nullable or has no schema. A keyed list, or a struct of a
// built-in kind, is removed altogether. Each case costs extra requests once.
func (a *Applier) sendAllowingEmpty(ctx context.Context, in Request) (*unstructured.Unstructured, error) {
	result, err := a.send(ctx, in)
	if in.Live != nil && rejectsOnlyNulls(err) {
		var patched bool
		patchErr := retry.RetryOnConflict(retry.DefaultRetry, func() (err error) {
			patched, err = a.removeLastEntries(ctx, in)
			return err
		})
		if patchErr != nil {
			return nil, patchErr
		}
		if !patched {
			return nil, err
		}
		result, err = a.send(ctx, in)
	}
	if err != nil {
		return nil, err
	}
	if in.Live != nil && lostContainer(in, result) {
		in.Live = result
		return a.send(ctx, in)
	}
	return result, nil
}

// rejectsOnlyNulls reports whether null values are the only reason why a schema rejected an object.
// An object that is invalid for another reason too is left untouched.
func rejectsOnlyNulls(err error) bool {
	var response apierrors.APIStatus
	if !apierrors.IsInvalid(err) || !errors.As(err, &response) {
		return false
	}
	found := false
	for _, cause := range ptr.Deref(response.Status().Details, metav1.StatusDetails{}).Causes {
		isNull := cause.Type == metav1.CauseTypeTypeInvalid && strings.HasSuffix(cause.Message, `"null"`)
		// A cause without a path reports that validation rules were skipped after the type error.
		if !isNull && cause.Field != "<nil>" {
			return false
		}
		found = found || isNull
	}
	return found
}

type patchOperation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value"`
}

// removeLastEntries empties the maps and lists that the apply would turn into null, and reports
// whether there were any.
func (a *Applier) removeLastEntries(ctx context.Context, in Request) (bool, error) {
	// Informers do not cache the fields of other managers.
	live, err := a.resource(in).Get(ctx, in.Object.GetName(), metav1.GetOptions{})
	if err != nil {
		return false, err
	}
	own, _, _ := appliedBy(live, in.FieldManager, in.Subresource)
	operations := emptyingOperations("", own, fieldsOfOthers(live, in), in.Object.Object, live.Object)
	if len(operations) == 0 {
		return false, nil
	}
	patch, err := json.Marshal(append(operations, patchOperation{"replace", "/metadata/resourceVersion", live.GetResourceVersion()}))
	if err != nil {
		return false, fmt.Errorf("cannot encode a JSON patch: %w", err)
	}
	_, err = a.resource(in).Patch(ctx, live.GetName(), types.JSONPatchType, patch,
		metav1.PatchOptions{FieldManager: in.FieldManager}, subresources(in)...)
	return err == nil, err
}

// fieldsOfOthers returns the field set of each manager other than in.FieldManager.
func fieldsOfOthers(live *unstructured.Unstructured, in Request) []fields {
	var others []fields
	for _, entry := range xr.ManagedFields(live) {
		if entry.Manager != in.FieldManager {
			others = append(others, entry.Fields)
		}
	}
	return others
}

var pointerEscaper = strings.NewReplacer("~", "~0", "/", "~1")

// emptyingOperations returns a JSON patch for the maps and lists at or below the pointer that lose
// all their entries but remain in the object. Entries that another manager owns are never removed.
func emptyingOperations(pointer string, own fields, others []fields, desired, live any) []patchOperation {
	parts := own.partsOf(live)
	if len(parts) > 0 && len(parts) == length(live) && remainsEmpty(others, desired) {
		if _, isList := live.([]any); isList {
			return []patchOperation{{"replace", pointer, []any{}}}
		}
		return []patchOperation{{"replace", pointer, map[string]any{}}}
	}

	var operations []patchOperation
	for _, p := range parts {
		segment, isField := strings.CutPrefix(p.key, "f:")
		if !isField {
			segment = strconv.Itoa(p.index)
		}
		var othersBelow []fields
		for _, other := range others {
			if _, ok := other[p.key]; ok {
				othersBelow = append(othersBelow, other.at(p.key))
			}
		}
		operations = append(operations, emptyingOperations(pointer+"/"+pointerEscaper.Replace(segment),
			own.at(p.key), othersBelow, first(resolve(p.key, desired).values), first(p.values))...)
	}
	return operations
}

// remainsEmpty reports whether no manager wants an entry of a map or list, but one wants the map or
// list itself.
func remainsEmpty(others []fields, desired any) bool {
	ownsEntries := func(other fields) bool { return len(other.parts()) > 0 }
	containerWanted := desired != nil || len(others) > 0
	return isEmpty(desired) && containerWanted && !slices.ContainsFunc(others, ownsEntries)
}

// lostContainer reports whether an apply removed a desired map or list, or set it to null. One that
// was missing before too does not count: the API server never stores some empty values.
func lostContainer(in Request, result *unstructured.Unstructured) bool {
	own, _ := ownEntry(result, in.FieldManager, in.Subresource)
	before := missingContainers("", own, in.Object.Object, in.Live.Object)
	return slices.ContainsFunc(missingContainers("", own, in.Object.Object, result.Object), func(path string) bool {
		return !slices.Contains(before, path)
	})
}

// missingContainers returns the paths of the outermost desired maps and lists that are absent or
// null in the stored value, in a stable order.
func missingContainers(path string, own fields, desired, stored any) []string {
	if !isContainer(desired) {
		return nil
	}
	if stored == nil {
		return []string{path}
	}
	var missing []string
	// An empty keyed list is not in the field set, so maps are walked by their desired keys.
	if entries, ok := desired.(map[string]any); ok {
		for _, name := range sortedKeys(entries) {
			have, _ := fieldOf(stored, name)
			missing = append(missing, missingContainers(path+"/"+name, own.at("f:"+name), entries[name], have)...)
		}
		return missing
	}
	for _, p := range own.partsOf(stored) {
		item := first(resolve(p.key, desired).values)
		missing = append(missing, missingContainers(path+"/"+p.key, own.at(p.key), item, first(p.values))...)
	}
	return missing
}
