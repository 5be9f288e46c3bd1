// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// Update sets the fields of in.Object with a merge patch, unless in.Live has their values. Unlike
// Apply, it removes nothing, and the field manager owns only the fields that it changes. It fails
// with a conflict if the object changed since in.Live, which is required, was read.
func (a *Applier) Update(ctx context.Context, in Request) (*unstructured.Unstructured, Outcome, error) {
	rec := record{key: keyOf(in), desired: hashOf(in), version: versionOf(in.Live)}
	last, _, known := a.history.get(in.Owner, rec.key)
	same := known && last.desired == rec.desired
	// The version is equal if the API server did not keep a value of the last update.
	alreadySent := same && last.version == rec.version && rec.version != 0
	if alreadySent || contains(in.Live.Object, in.Object.Object) {
		a.history.markVerified(in.Owner, rec)
		return in.Live, Unchanged, nil
	}

	object := in.Object.DeepCopy()
	object.SetResourceVersion(in.Live.GetResourceVersion())
	patch, err := object.MarshalJSON()
	if err != nil {
		return nil, Unchanged, fmt.Errorf("cannot encode a merge patch: %w", err)
	}
	outcome := Applied
	write := history.StartWrite(ctx, "patch", in.Object, "")
	stored, err := a.resource(in).Patch(ctx, object.GetName(), types.MergePatchType, patch, metav1.PatchOptions{FieldManager: in.FieldManager})
	switch {
	case err != nil, rec.version != 0 && versionOf(stored) == rec.version:
		outcome = Unchanged
	case same:
		outcome = DriftCorrected
	}
	write.End(actionOf(in, outcome, err), err)
	if err != nil {
		return nil, Unchanged, apierror.Stable(err)
	}
	rec.version = versionOf(stored)
	a.history.put(in.Owner, rec, !keeps(stored.Object, in.Object.Object), a.now())
	return stored, outcome, nil
}

// contains reports whether a merge patch of desired would leave live unchanged.
func contains(live, desired any) bool {
	entries, isMap := desired.(map[string]any)
	if !isMap {
		return isSame(desired, live)
	}
	for name, value := range entries {
		if have, _ := fieldOf(live, name); !contains(have, value) {
			return false
		}
	}
	return true
}
