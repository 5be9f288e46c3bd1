// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// MergePatch applies a JSON merge patch.
func (env *Env) MergePatch(obj client.Object, format string, args ...any) {
	env.T.Helper()
	env.Must(env.Client.Patch(env.T.Context(), obj, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, format, args...))))
}

// Reconcile waits for a reconcile of the XR that starts after the call.
func (env *Env) Reconcile(xr client.Object) {
	env.T.Helper()
	token := time.Now().String()
	env.MergePatch(xr, `{"metadata":{"annotations":{%q:%q}}}`, v1.AnnotationReconcileRequestedAt, token)
	env.Eventually("a reconcile of "+xr.GetName(), env.HasField(xr, token, "status", "lastHandledReconcileAt"))
}

// WaitUID waits until the object exists, and returns its UID.
func (env *Env) WaitUID(obj client.Object) (uid types.UID) {
	env.T.Helper()
	env.Eventually(obj.GetName()+" to exist", func() (bool, string) {
		uid = env.Get(obj).GetUID()
		return uid != "", "not found"
	})
	return uid
}

// Intact is a check that the object has the UID and is not being deleted.
func (env *Env) Intact(obj client.Object, uid types.UID) Check {
	return func() (bool, string) {
		got := env.Get(obj)
		return got.GetUID() == uid && got.GetDeletionTimestamp() == nil,
			fmt.Sprintf("%s has UID %q and deletionTimestamp %v, want UID %q", obj.GetName(), got.GetUID(), got.GetDeletionTimestamp(), uid)
	}
}

// Gone is a check that the object does not exist.
func (env *Env) Gone(obj client.Object) Check {
	return func() (bool, string) {
		got := env.Get(obj)
		return got.GetUID() == "", fmt.Sprintf("%s exists with deletionTimestamp %v and finalizers %v", obj.GetName(), got.GetDeletionTimestamp(), got.GetFinalizers())
	}
}

// Deleting is a check that the object is being deleted or is gone. Unlike gone, it does not wait for
// the garbage collector to discover a new kind.
func (env *Env) Deleting(obj client.Object) Check {
	return func() (bool, string) {
		got := env.Get(obj)
		return got.GetUID() == "" || got.GetDeletionTimestamp() != nil, obj.GetName() + " is not being deleted"
	}
}
