// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"errors"
	"net/url"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/preview/localapi"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A limitError reports a limit of the preview that a real reconcile does not have.
type limitError struct{ error }

// addFailure sets the result's Error or Incomplete. err is that of the previewed reconcile, or nil.
func (w *walk) addFailure(box *Sandbox, r *xrResult, err error, before outcome) {
	isReconciled := box.Object != nil && box.skipped == ""
	if err == nil && isReconciled && before.failsInCluster && before.err == nil {
		// The preview does not reproduce the failure, so nothing suggests that the proposal ends it.
		message, _ := storedFailure(box.Stored)
		err = errors.New("it reports: " + message)
	}
	if err == nil {
		return
	}
	r.Error = w.secrets.Error(err).Error()
	w.excuseInherited(box, r)
	// In a rehearsal, the same errors stand for the operator's missing permissions.
	cannotTell := w.baseline != nil && isInconclusive(err)
	if cannotTell || w.awaitsInstall(err) {
		r.Incomplete = r.Error
		r.Error = ""
		return
	}
	failsInPreview := before.err != nil && !isInconclusive(before.err)
	r.FailedBefore = before.failsInCluster || failsInPreview
}

// isInconclusive reports whether the preview lacks an answer that the real reconcile may get.
func isInconclusive(err error) bool {
	if call, ok := errors.AsType[*function.CallError](err); ok {
		return call.Unavailable()
	}
	if failure, ok := errors.AsType[*apierror.WatchError](err); ok {
		return failure.State != watch.NotFound
	}
	_, isLimit := errors.AsType[limitError](err)
	_, isTransport := errors.AsType[*url.Error](err) // This includes the user's missing permissions.
	_, lacksSchema := errors.AsType[localapi.SchemaError](err)
	return isLimit || lacksSchema || isTransport || function.IsInstalling(err) || apierrors.IsTooManyRequests(err) || apierror.IsServerFailure(err)
}

// awaitsInstall reports whether the error is due to a function that is starting, or to a
// function or kind that the proposal may install.
func (w *walk) awaitsInstall(err error) bool {
	if missing, ok := errors.AsType[function.NotInstalledError](err); ok {
		return w.installs || w.proposed[newKey(functionKind, "", missing.Name)].after != nil
	}
	if failure, ok := errors.AsType[*apierror.WatchError](err); ok && failure.State == watch.NotFound {
		return w.installs
	}
	return function.IsInstalling(err)
}

// storedFailure returns the error that an XR or claim reports, if any.
func storedFailure(obj *unstructured.Unstructured) (message string, fails bool) {
	synced := (&commonv1.ConditionedStatus{Conditions: xr.Of(obj).Conditions()}).GetCondition(commonv1.TypeSynced)
	return synced.Message, synced.Reason == commonv1.ReasonReconcileError
}

func isPaused(obj *unstructured.Unstructured) bool { return xr.New(obj, false).Paused() }
