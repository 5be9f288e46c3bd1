// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package patch writes the changes that a controller made to an object that it has read, and defines
// the conflict policy of all controllers:
//
//   - A write is conditional on the resource version that was read.
//   - A write that did not happen returns an error, so the caller always knows.
//   - If the read was out of date, IsStale reports true for that error. A controller returns such an
//     error without reporting it in a condition or an event, and RequeueStale retries the request.
package patch

import (
	"context"
	"fmt"
	"reflect"

	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// From returns a merge patch that the API server rejects if the object has changed since before was
// read.
func From(before client.Object) client.Patch {
	return client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
}

// Object calls mutate and writes the changes that it made to the object, if there are any. The
// response replaces the object, including its status. The error does not name the object.
func Object(ctx context.Context, c client.Writer, object client.Object, mutate func(), options ...client.PatchOption) error {
	before := object.DeepCopyObject().(client.Object)
	mutate()
	return Changes(ctx, c, before, object, options...)
}

// Changes is like Object, for a caller that has already modified a copy of before.
func Changes(ctx context.Context, c client.Writer, before, after client.Object, options ...client.PatchOption) error {
	if equality.Semantic.DeepEqual(before, after) {
		return nil
	}
	return MarkStale(c.Patch(ctx, after, From(before), options...))
}

// Status patches the status of a typed object, unless before and after are equal. They must differ
// in nothing but their status. The response replaces after.
func Status(ctx context.Context, c client.StatusClient, before, after client.Object) error {
	if equality.Semantic.DeepEqual(before, after) {
		return nil
	}
	return statusError(after, c.Status().Patch(ctx, after, From(before)))
}

// ReplaceStatus is like Status, but uses the update verb and always sends the whole status. Success
// therefore proves that the object was current.
func ReplaceStatus(ctx context.Context, c client.StatusClient, object client.Object) error {
	return statusError(object, c.Status().Update(ctx, object))
}

func statusError(object client.Object, err error) error {
	if err == nil {
		return nil
	}
	kind := reflect.TypeOf(object).Elem().Name() // a typed object need not have its TypeMeta set
	return fmt.Errorf("cannot write the status of %s %q: %w", kind, object.GetName(), MarkStale(apierror.Stable(err)))
}
