// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package execute

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// saveSecrets ends all writes if it fails, because those could overwrite the only copy of a password.
func (e *executor) saveSecrets(ctx context.Context) error {
	for _, step := range e.values.Plan.Takeovers {
		e.runStep(ctx, step)
	}
	return errors.Join(e.errs...)
}

// remove executes the removals. It is the only place where a reconcile deletes a composed resource.
// It always returns nil: failures go to e.errs, so that the applies still run.
func (e *executor) remove(ctx context.Context) error {
	var (
		wave       int
		delaysNext bool // an earlier deletion delays the next wave
		unprepared bool // a Secret of the confirmed hold is not detached yet
	)
	for _, step := range e.values.Plan.Removals {
		if step.InPrune && unprepared {
			continue
		}
		if step.Wave > wave && delaysNext {
			e.results.Postponed = true
			break
		}
		done := e.runStep(ctx, step)
		if step.DetachesSecrets() && !done {
			unprepared = true
			e.results.Postponed = true
		}
		wave = step.Wave
		if step.DelaysNextWave && !delaysNext {
			delaysNext = step.Object.IsTerminating() || e.results.HasDeleted(step.Object)
		}
	}
	return nil
}

// resume executes the resumes on the versions that the applies returned. An object stays paused while its apply
// is deferred.
func (e *executor) resume(ctx context.Context) error {
	for _, step := range e.values.Plan.Resumes {
		if !step.Object.IsTerminating() && slices.Contains(e.deferred, model.IdentityOf(step.Object.Ref)) {
			continue
		}
		step.Writes = slices.Clone(step.Writes)
		for i, w := range step.Writes {
			// These writes are for a terminating object, and must not reach a successor with the same name.
			if w.Op != model.Patch && w.Op != model.DetachSecret {
				step.Writes[i].Object = e.afterApply(w.Object)
			}
		}
		e.runStep(ctx, step)
	}
	return nil
}

// runStep sends the writes until one does not succeed, and reports whether all have succeeded.
func (e *executor) runStep(ctx context.Context, step model.Step) (done bool) {
	done = step.Err == nil
	err := step.Err
	for i := 0; done && i < len(step.Writes); i++ {
		done, err = e.write(ctx, step.Writes[i])
	}
	if err != nil {
		e.errs = append(e.errs, fmt.Errorf("%s: %w", step.Failure, err))
	}
	return done
}

// write returns false without an error if the object has changed. The event of that change enqueues the XR.
func (e *executor) write(ctx context.Context, w model.Write) (done bool, err error) {
	switch w.Op {
	case model.Delete, model.Release:
		return e.delete(ctx, w)
	case model.DetachSecret:
		err = e.detachSecrets(ctx, w.Object.Object)
	case model.Copy:
		err = e.copySecret(ctx, w)
	case model.VerifyXR:
		err = e.verifyXR(ctx)
	case model.Patch:
		_, err = e.patch(ctx, w, false)
	case model.Notify:
		_, _ = e.patch(new(history.Buffer).Capture(ctx), w, false) // Another XR makes up for a failure, or the webhook ignores the label that remains.
	case model.Resume:
		w.Patch = guard.ResumePatch(w.Object.Object, w.Desired)
		return e.update(ctx, w)
	case model.Update, model.Orphan, model.Detach:
		return e.update(ctx, w)
	}
	return err == nil, err
}

func (e *executor) delete(ctx context.Context, w model.Write) (done bool, err error) {
	o := w.Object
	req := e.client.Request(w.Object.Object, w.Object.Resource)
	e.client.Applier.ForgetObject(req)
	if o.IsTerminating() {
		if o.DeletionUncached {
			// The cached copy would put the object back into its hold, which would then need a new confirmation.
			e.client.Applier.MarkDeleted(req)
		}
		return true, nil
	}
	write := history.StartWrite(ctx, "delete", o.Object, "")
	err = e.client.For(o.Ref.Namespace, o.Resource).Delete(ctx, o.Ref.Name, w.Options)
	write.End(queryv1alpha1.WriteDelete, err)
	switch {
	case err == nil:
		e.results.Wrote = append(e.results.Wrote, dependency.Write{Reference: o.Ref})
		e.results.Deleted = append(e.results.Deleted, o)
		e.client.Applier.MarkDeleted(req)
		return true, nil
	case e.values.Job.XR.IsDeleting() && apierrors.IsConflict(err) && apierror.IsWebhookDenial(err):
		e.results.InUse = true            // Usages order a teardown, so this is not a failure.
		return w.Op == model.Release, nil // The garbage collector repeats a denied Release.
	case apierrors.IsNotFound(err), patch.IsStale(err): // The observed object was already deleted.
		e.results.DeleteNotFound = e.results.DeleteNotFound || apierrors.IsNotFound(err)
		e.results.Postponed = e.results.Postponed || patch.IsStale(err) // No event may follow a conflict.
		return false, nil
	}
	return false, apierror.Stable(err)
}

func (e *executor) copySecret(ctx context.Context, w model.Write) error {
	write := history.StartWrite(ctx, "create", w.Desired, "")
	_, err := e.client.For(w.Object.Ref.Namespace, w.Object.Resource).Create(ctx, w.Desired, metav1.CreateOptions{})
	write.End(queryv1alpha1.WriteCreate, err)
	if err == nil {
		e.results.Copied = append(e.results.Copied, w)
	} else if !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("cannot save a copy as %q: %w", w.Desired.GetName(), apierror.Stable(err))
	}
	return nil
}

// detachSecrets retries conflicts itself, because no event of a Secret enqueues a deleting XR.
func (e *executor) detachSecrets(ctx context.Context, mr *unstructured.Unstructured) error {
	if e.values.Job.IsPreview() {
		return nil // Its user may not be allowed to read Secrets.
	}
	for _, name := range protection.NamedSecrets(mr) {
		if err := retry.OnError(retry.DefaultRetry, patch.IsStale, func() error { return e.detachSecret(ctx, mr, name) }); err != nil {
			return fmt.Errorf("cannot keep its Secret %q: %w", name, err)
		}
	}
	return nil
}

func (e *executor) detachSecret(ctx context.Context, mr *unstructured.Unstructured, name types.NamespacedName) (err error) {
	secret := &model.Observation{Ref: model.SecretRef(name), Resource: model.SecretResource}
	secret.Object, err = e.client.Live(ctx, secret.Ref, secret.Resource)
	if secret.Object == nil || !protection.OwnsSecret(mr, secret.Object) {
		return err
	}
	stored, err := e.patch(ctx, model.Write{Object: secret, Patch: protection.DetachSecretPatch(mr, secret.Object)}, true)
	if stored != nil {
		e.results.Wrote = append(e.results.Wrote, dependency.Write{Reference: secret.Ref})
	}
	return err
}

func (e *executor) update(ctx context.Context, w model.Write) (done bool, err error) {
	if w.Op == model.Detach {
		e.client.Applier.ForgetObject(e.client.Request(w.Object.Object, w.Object.Resource))
	}
	stored, err := e.patch(ctx, w, true)
	if patch.IsStale(err) {
		e.results.CacheStale = true
		return false, nil
	}
	if stored == nil {
		return false, err
	}
	e.results.Wrote = append(e.results.Wrote, dependency.Write{Reference: w.Object.Ref})
	if w.Op == model.Orphan && !protection.Orphans(stored) {
		return false, errors.New("the API server did not store the policy: check the admission webhooks and the CRD of the kind")
	}
	return true, nil
}

// patch sends a JSON merge patch, and returns the stored object or nil. The UID protects a recreated
// object. An object that no longer exists is not an error.
func (e *executor) patch(ctx context.Context, w model.Write, onlyObservedVersion bool) (*unstructured.Unstructured, error) {
	o := w.Object
	body := maps.Clone(w.Patch)
	metadata := map[string]any{"uid": w.Object.Object.GetUID()}
	if onlyObservedVersion {
		metadata["resourceVersion"] = o.Object.GetResourceVersion()
	}
	planned, _ := body["metadata"].(map[string]any)
	maps.Copy(metadata, planned)
	body["metadata"] = metadata
	data, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	write := history.StartWrite(ctx, "patch", o.Object, w.Subresource)
	stored, err := e.client.For(o.Ref.Namespace, o.Resource).Patch(ctx, o.Ref.Name, types.MergePatchType, data, metav1.PatchOptions{}, strings.Fields(w.Subresource)...)
	write.End(queryv1alpha1.WriteUpdate, err)
	if err != nil {
		return nil, apierror.Stable(client.IgnoreNotFound(err))
	}
	isRequested := len(xr.PruneEntries(o.Object)) > 0
	if protection.Orphans(stored) && !protection.Orphans(o.Object) && body["spec"] != nil && !isRequested {
		e.results.Orphaned = append(e.results.Orphaned, o)
	}
	return stored, nil
}
