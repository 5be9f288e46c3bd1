// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package prune

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/plugin/cli"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// roundInterval is the delay between two reads of the trees. It is shorter than pollInterval,
// because the waits of an orphaner's steps add up.
const roundInterval = 250 * time.Millisecond

// An orphaner implements --all-resources: it deletes XRs and claims (the roots), and keeps the
// external resources and other objects that each root composes at any depth (its tree).
//
// Each round reads the trees from the API server and continues at the first unfinished step, so the
// user can run an interrupted command again. The orphaner never deletes a managed resource. Its
// last write to a tree deletes the root, and until then the user can cancel by resuming the root. It sets the
// allow-deletion annotation just before that write, so that admission denies any other client's
// deletion of the root while data is still at risk.
//
// Each step finishes for all trees before the next starts. An XR that was still running could require
// an object of a deleted tree, and would then omit and destroy its own resources.
type orphaner struct {
	*command

	// composites has the kinds of all XRs and claims.
	composites sets.Set[schema.GroupKind]
	// trees has the latest read of each root that the user was shown. Each successful patch updates its node.
	trees []tree
	// pending has the trees whose roots the operator is not deleting yet.
	pending []tree
	// usages has the object that each Usage in the trees protects, as of preflight or the start of the round.
	usages usageGraph
}

// A step is idempotent. It returns "" when it is done, or else the text to follow "Waiting for".
type step func(context.Context) (waitsFor string, err error)

func (c *command) orphanAll(ctx context.Context, args []string) error {
	o := &orphaner{command: c, composites: sets.New[schema.GroupKind]()}
	if err := o.selectTrees(ctx, args); err != nil {
		return err
	}
	roots, their := o.trees[0][0].String(), "its"
	if len(o.trees) > 1 {
		roots, their = fmt.Sprintf("%d XRs and claims", len(o.trees)), "their"
	}
	if err := distinct(o.trees).printPlan(c.Out); err != nil {
		return err
	}
	if err := o.preflight(ctx); err != nil {
		return fmt.Errorf("cannot orphan %s, so nothing was changed: %w", roots, err)
	}
	if c.dryRun {
		return nil
	}
	if err := c.ask(ctx, fmt.Sprintf("delete %s and keep %s data", roots, their)); err != nil {
		return err
	}
	if err := o.repeat(ctx, o.advance); err != nil {
		return fmt.Errorf("cannot orphan %s, which may remain paused until you run the command again: %w", roots, err)
	}
	all := distinct(o.trees)
	if err := all.printKept(c.Out); err != nil {
		return err
	}
	if len(all.with(roleOther)) > 0 {
		fmt.Fprintln(c.ErrOut, "To keep generated passwords, a new XR must use the same names for the detached objects.")
	}
	if err := o.repeat(ctx, o.awaitDeletion(all.deleted())); err != nil {
		return fmt.Errorf("the deletion of %s continues, and keeps %s data: %w", roots, their, err)
	}
	_, err := fmt.Fprintf(c.Out, "Deleted %s.\n", roots)
	return err
}

// repeat polls a step until it is done. Whenever the step reports a new reason to wait, repeat
// prints the reason and restarts the timeout.
func (o *orphaner) repeat(ctx context.Context, run step) error {
	seen := sets.New[string]()
	deadline := time.Time{}
	return wait.PollUntilContextCancel(ctx, roundInterval, true, func(ctx context.Context) (bool, error) {
		waitsFor, err := run(ctx)
		if errors.Is(err, errChanged) {
			waitsFor = "an object to stop changing"
			err = nil
		}
		switch {
		case err != nil || waitsFor == "":
			return true, err
		case !seen.Has(waitsFor):
			seen.Insert(waitsFor)
			deadline = time.Now().Add(o.timeout)
			fmt.Fprintln(o.ErrOut, "Waiting for", cli.SingleLine(waitsFor))
		case time.Now().After(deadline):
			return false, fmt.Errorf("timed out waiting for %s", waitsFor)
		}
		return false, nil
	})
}

// advance runs one round, and is done once every root is being deleted. After keepAll has detached
// the last protected object, admission may let a GitOps tool delete a root. keepAll therefore
// runs after all other steps that prepare the trees.
func (o *orphaner) advance(ctx context.Context) (string, error) {
	roots := make([]xr.ObjectID, len(o.trees))
	for i, t := range o.trees {
		roots[i] = t[0].id()
	}
	current, errs := o.readTrees(ctx, roots)
	isPending := make([]bool, len(o.trees))
	for i, t := range current {
		if errs[i] == nil {
			isPending[i], errs[i] = o.trees[i].update(t)
		}
	}
	if err := cmp.Or(errs...); err != nil {
		return "", err
	}
	o.pending = nil
	for i, t := range o.trees {
		if isPending[i] {
			o.pending = append(o.pending, t)
		}
	}
	o.usages = usagesIn(o.pending)
	for _, run := range []treeStep{o.pause, o.pausePublishers, o.skipTeardowns, o.deleteUsages, o.keepAll, o.awaitAdmission, o.deleteRoot} {
		if waitsFor, err := o.runOnAll(ctx, run); waitsFor != "" || err != nil {
			return waitsFor, err
		}
	}
	return "", nil
}

// A treeStep is a step for one tree.
type treeStep func(context.Context, tree) (waitsFor string, err error)

// runOnAll runs a step concurrently, which is safe because it writes only to objects that its tree owns.
func (o *orphaner) runOnAll(ctx context.Context, run treeStep) (string, error) {
	waitsFor := make([]string, len(o.pending))
	errs := make([]error, len(o.pending))
	forEach(ctx, len(o.pending), func(i int) { waitsFor[i], errs[i] = run(ctx, o.pending[i]) })
	// A conflict in one tree must not hide a failure in another.
	failures := slices.DeleteFunc(slices.Clone(errs), func(err error) bool { return errors.Is(err, errChanged) })
	return cmp.Or(waitsFor...), cmp.Or(slices.Concat(failures, errs)...)
}

// update replaces a tree with a later read of it, unless its root is gone or leaving.
func (t *tree) update(read tree) (isPending bool, _ error) {
	if read == nil || read[0].isLeaving() {
		return false, cmp.Or(read.checkKept(), t.checkKept())
	}
	if err := read.checkNested(); err != nil {
		return false, err
	}
	for _, n := range read {
		if err := n.checkReconciled(); err != nil {
			return false, err
		}
	}
	*t = read
	return true, nil
}

// pause pauses each XR and claim only after its parent has reported its own pause. A parent that is
// still reconciled would remove the pause from the objects that it composes.
func (o *orphaner) pause(ctx context.Context, t tree) (waitsFor string, _ error) {
	stopped := sets.New[*node](nil) // nil is the parent of the root.
	for _, n := range t.with(roleComposite) {
		switch {
		case !stopped.Has(n.parent):
			continue
		case !n.isMarked() && !n.IsDeleting(): // PausePatch would resume a terminating root.
			if err := o.patch(ctx, "pause", n, protection.PausePatch(true)); err != nil {
				return "", err
			}
		case n.hasStopped():
			stopped.Insert(n)
			continue
		}
		waitsFor = cmp.Or(waitsFor, fmt.Sprintf("the operator to pause %s", n))
	}
	return waitsFor, nil
}

// pausePublishers pauses the managed resources that write connection Secrets. Otherwise a provider
// would restore the owner reference of a detached Secret, which would then be garbage collected.
func (o *orphaner) pausePublishers(ctx context.Context, t tree) (waitsFor string, _ error) {
	for _, n := range t.with(roleManaged) {
		if _, publishes := protection.ConnectionSecret(n.Unstructured); !publishes || n.hasStopped() {
			continue
		}
		if !n.hasPause() {
			if err := o.patch(ctx, "pause", n, object{"metadata": object{"annotations": object{v1.AnnotationPaused: "true"}}}); err != nil {
				return "", err
			}
		}
		if len(n.GetFinalizers()) > 0 { // Without a finalizer, there may be no provider to wait for.
			waitsFor = cmp.Or(waitsFor, fmt.Sprintf("the provider to pause %s", n))
		}
	}
	return waitsFor, nil
}

// skipTeardowns changes the Pipeline deletion policy to Background. A teardown would run the
// pipeline again, which could create a managed resource that is not set to orphan.
func (o *orphaner) skipTeardowns(ctx context.Context, t tree) (string, error) {
	for _, n := range t.with(roleComposite) {
		if n.DeletionPolicy() == v1.DeletionPipeline {
			body := object{"status": object{"crossplane": object{"deletionPolicy": v1.DeletionBackground}}}
			if err := o.patch(ctx, "skip the teardown of", n, body, "status"); err != nil {
				return "", err
			}
		}
	}
	return "", nil
}

// deleteUsages deletes the composed Usages, which could block the deletion of the tree. It first
// removes the composite label, with which a Usage would wait until its using object is gone, and
// replayDeletion, which could delete the used object. A Usage that another Usage in the trees protects
// is left for a later round.
func (o *orphaner) deleteUsages(ctx context.Context, t tree) (waitsFor string, _ error) {
	for _, n := range t.with(roleUsage) {
		waitsFor = "the operator to remove the composed Usages"
		if o.usages.protects(n) {
			continue
		}
		if err := o.checkUsages(ctx, n); err != nil {
			return "", err
		}
		replays, _, _ := unstructured.NestedBool(n.Object, "spec", "replayDeletion")
		if replays || n.GetLabels()[v1.LabelComposite] != "" {
			body := object{"metadata": object{"labels": object{v1.LabelComposite: nil}}, "spec": object{"replayDeletion": nil}}
			if err := o.patch(ctx, "release", n, body); err != nil {
				return "", err
			}
		}
		if !n.IsDeleting() {
			if err := o.delete(ctx, n, metav1.DeleteOptions{}); err != nil {
				return "", err
			}
		}
	}
	return waitsFor, nil
}

// keepAll detaches or orphans each object. The objects that the root's status lists as protected
// come last, so that admission keeps denying the root's deletion until the others are safe.
func (o *orphaner) keepAll(ctx context.Context, t tree) (string, error) {
	kept := append(t.with(roleOther), t.with(roleManaged)...)
	denied := t[0].Records().ProtectedData.Resources
	slices.SortStableFunc(kept, func(a, b *node) int {
		return slices.Index(denied, a.id().String()) - slices.Index(denied, b.id().String())
	})
	for _, n := range kept {
		if err := o.keep(ctx, n); err != nil {
			return "", err
		}
	}
	return "", nil
}

// keep sets a managed resource to orphan, or detaches any other object. It is idempotent.
func (o *orphaner) keep(ctx context.Context, n *node) error {
	if n.role == roleOther {
		if !n.isAtRisk() {
			return nil
		}
		if n.parent.role == roleManaged {
			return o.patch(ctx, "detach", n, protection.DetachSecretPatch(n.parent.Unstructured, n.Unstructured))
		}
		return o.patch(ctx, "detach", n, protection.DetachPatch(n.Unstructured))
	}
	if !n.isAtRisk() && n.isMarked() {
		return nil
	}
	body, err := protection.OrphanPatch(n.Unstructured)
	if err != nil {
		return err
	}
	if err := o.patch(ctx, "orphan", n, body); err != nil {
		return err
	}
	if n.isAtRisk() {
		return fmt.Errorf("the API server did not store the policy of %s: check the admission webhooks and the CRD of the kind", n)
	}
	return nil
}

// awaitAdmission waits until admission allows a dry run of every deletion. If it denied a managed
// resource's deletion later, the operator would resume that resource, and its provider would
// restore the owner reference of the connection Secret.
func (o *orphaner) awaitAdmission(ctx context.Context, t tree) (string, error) {
	// The status may list protected resources that the tree lacks, because no XR references them.
	// The operator does not update that list on a terminating root, so a wait would never end.
	if data := t[0].Records().ProtectedData; !t.covers(data) && !t[0].IsDeleting() {
		return fmt.Sprintf("the status of %s to stop listing %s as protected data", t[0], data), nil
	}
	deleted := t.deleted()
	errs := make([]error, len(deleted))
	forEach(ctx, len(deleted), func(i int) {
		err := o.delete(ctx, deleted[i], metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}})
		// The confirmation of the root covers the XRs and claims below it.
		if deleted[i].role != roleComposite || !needsConfirmation(err) {
			errs[i] = err
		}
	})
	if err := cmp.Or(errs...); err != nil {
		return "admission to allow the deletion: " + err.Error(), nil //nolint:nilerr // A denial can outlast its cause.
	}
	return "", nil
}

func needsConfirmation(err error) bool {
	return err != nil && strings.Contains(err.Error(), v1alpha1.AnnotationAllowDeletion+"=true")
}

// deleteRoot sets the allow-deletion annotation and deletes the root. Admission requires the
// annotation even if every protected managed resource is set to orphan.
func (o *orphaner) deleteRoot(ctx context.Context, t tree) (string, error) {
	root := t[0]
	if root.IsDeleting() {
		return "", o.patch(ctx, "resume", root, protection.PausePatch(true))
	}
	confirms := !protection.IsConfirmed(root)
	if confirms {
		if err := o.patch(ctx, "confirm the deletion of", root, object{"metadata": object{"annotations": object{v1alpha1.AnnotationAllowDeletion: "true"}}}); err != nil {
			return "", err
		}
	}
	err := o.delete(ctx, root, metav1.DeleteOptions{Preconditions: &metav1.Preconditions{ResourceVersion: new(root.GetResourceVersion())}})
	if err != nil && confirms {
		err = errors.Join(err, o.withdrawConfirmation(context.WithoutCancel(ctx), root))
	}
	return "", err
}

// withdrawConfirmation removes the allow-deletion annotation after a failed deletion. Otherwise the
// root would be unprotected if the user canceled the command and resumed it.
func (o *orphaner) withdrawConfirmation(ctx context.Context, root *node) error {
	client, err := o.clientFor(root.id())
	if err == nil {
		patch := fmt.Appendf(nil, `{"metadata":{"uid":%q,"annotations":{%q:null}}}`, root.GetUID(), v1alpha1.AnnotationAllowDeletion)
		_, err = client.Patch(ctx, root.GetName(), types.MergePatchType, patch, metav1.PatchOptions{FieldManager: fieldManager})
	}
	return writeError("remove the annotation "+v1alpha1.AnnotationAllowDeletion+" from", root, err)
}

// awaitDeletion waits until the deleted objects are gone. It reports children before their parents,
// because a parent may only be waiting for a child.
func (o *orphaner) awaitDeletion(left tree) step {
	return func(ctx context.Context) (string, error) {
		for ; len(left) > 0; left = left[:len(left)-1] {
			last := left[len(left)-1]
			obj, err := o.get(ctx, last.id())
			if err != nil {
				return "", err
			}
			if obj == nil {
				continue
			}
			waitsFor := fmt.Sprintf("%s to be deleted (%d left)", last, len(left))
			last.Unstructured = obj
			if last.synced().Reason == commonv1.ReasonReconcileError {
				waitsFor += ": " + last.synced().Message
			}
			return waitsFor, nil
		}
		return "", nil
	}
}

// An object is a JSON object.
type object = map[string]any

// errChanged means that an object was changed or deleted after it was read. repeat then retries.
var errChanged = errors.New("the object has changed")

// patch sends a JSON merge patch with a resourceVersion precondition, and updates the node.
func (o *orphaner) patch(ctx context.Context, action string, n *node, body object, subresources ...string) error {
	client, err := o.clientFor(n.id())
	if err != nil {
		return err
	}
	if err := unstructured.SetNestedField(body, n.GetResourceVersion(), "metadata", "resourceVersion"); err != nil {
		return err
	}
	data, err := json.Marshal(body)
	if err != nil {
		return err
	}
	stored, err := client.Patch(ctx, n.GetName(), types.MergePatchType, data, metav1.PatchOptions{FieldManager: fieldManager}, subresources...)
	if err == nil {
		n.Unstructured = stored
	}
	return writeError(action, n, err)
}

func (o *orphaner) delete(ctx context.Context, n *node, options metav1.DeleteOptions) error {
	client, err := o.clientFor(n.id())
	if err != nil {
		return err
	}
	options.Preconditions = cmp.Or(options.Preconditions, metav1.NewUIDPreconditions(string(n.GetUID())))
	return writeError("delete", n, client.Delete(ctx, n.GetName(), options))
}

func writeError(action string, n *node, err error) error {
	switch {
	case err == nil:
		return nil
	case apierrors.IsNotFound(err), apierrors.IsConflict(err) && !apierror.IsWebhookDenial(err):
		err = errChanged
	}
	return fmt.Errorf("cannot %s %s: %w", action, n, err)
}
