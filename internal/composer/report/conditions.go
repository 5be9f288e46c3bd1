// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package report

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/hold"
	"github.com/crosswatch-io/crosswatch/internal/composer/identity"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

const (
	// MaxMessage limits a condition message, in bytes.
	MaxMessage = 4096
	// maxNames limits the objects that one list in a message names.
	maxNames = 10
)

// conditions returns all conditions of a reconciled XR except those of its health, which derive from these.
// previous holds the conditions that the last reconcile set.
func (w *writer) conditions(ctx context.Context, previous []commonv1.Condition) []commonv1.Condition {
	x := &w.client.XR
	generation := w.reconciledGeneration()
	synced := syncedCondition(w.Failure, generation)
	ready := readyCondition(previous, w.Values, generation)
	if w.Failure == nil {
		synced.Message = IgnoredCompositionRef(w.Selection)
	}
	conditions := append(customConditions(previous, w.Desired.Status.Conditions, w.Failure), synced, ready)
	slices.SortFunc(conditions, func(a, b commonv1.Condition) int { return strings.Compare(a.Type, b.Type) })
	conditions = append(conditions, w.Responsive)
	// Each of these is present only while it needs attention; see isSafeguardCondition.
	for _, c := range []*commonv1.Condition{heldCondition(previous, w.Values), w.claimMissingCondition(ctx)} {
		runsPipeline := !x.Before.IsDeleting() || x.Latest.EffectiveDeletionPolicy() == v1.DeletionPipeline
		if c != nil && runsPipeline {
			conditions = append(conditions, *c)
		}
	}
	if x.Before.IsDeleting() {
		return replaceConditions(conditions, w.teardownCondition().WithObservedGeneration(generation))
	}
	return conditions
}

// isSafeguardCondition reports whether the condition is present only while it needs attention.
func isSafeguardCondition(c commonv1.Condition) bool {
	return c.Type == commonv1.TypeDeletionsHeld || c.Type == commonv1.TypeClaimMissing
}

// reconciledGeneration returns the generation that the conditions describe. The operator's write of
// the resource references increments the XR's generation, but its response can also contain a user's
// edit that the pipeline has not received.
func (w *writer) reconciledGeneration() int64 {
	composed := w.Job.XR
	latest := w.client.XR.Latest
	if w.Job.Revision != nil && composed.GetGeneration() != latest.GetGeneration() && composed.SpecHash() != latest.SpecHash() {
		return composed.GetGeneration()
	}
	return latest.GetGeneration()
}

// customConditions returns the conditions set by functions. A condition that the pipeline did not
// set keeps its value, because a function may read it to learn that a one-time step is done. After
// a fatal result it becomes Unknown.
func customConditions(previous, desired []commonv1.Condition, err error) []commonv1.Condition {
	conditions := slices.Clone(desired)
	for _, c := range previous {
		switch {
		case commonv1.IsSystemConditionType(c.Type) || findCondition(desired, c.Type) != nil:
			continue
		case isFatal(err):
			conditions = append(conditions, commonv1.Unknown(c.Type, commonv1.ReasonFatalError, "The pipeline ended before this condition was set."))
		default:
			conditions = append(conditions, c)
		}
	}
	return conditions
}

// syncedCondition derives Synced from the reconcile error. Normal waiting is Unknown, because Argo CD
// fails a sync if the condition is False.
func syncedCondition(err error, generation int64) commonv1.Condition {
	if err == nil {
		return commonv1.True(commonv1.TypeSynced, commonv1.ReasonReconcileSuccess).WithObservedGeneration(generation)
	}
	c := commonv1.Unknown(commonv1.TypeSynced, "", textlimit.Truncate(err.Error(), MaxMessage)).WithObservedGeneration(generation)
	switch {
	case apierror.IsWatchStarting(err):
		c.Reason = commonv1.ReasonWaitingForWatch
	case function.IsInstalling(err):
		c.Reason = commonv1.ReasonWaitingForFunction
	default:
		c.Status = corev1.ConditionFalse
		c.Reason = commonv1.ReasonReconcileError
	}
	return c
}

// IgnoredCompositionRef returns a message if the XR is pinned to a revision of another Composition than
// the one that it references, and "" otherwise.
func IgnoredCompositionRef(s model.Selection) string {
	if s.Revision == nil || s.Revision.Labels[v1.LabelCompositionName] == s.Composition {
		return ""
	}
	return fmt.Sprintf("The XR references Composition %q, but its Manual update policy keeps it on revision %q of Composition %q. "+
		"To switch, set compositionRevisionRef to a revision of %[1]q.", s.Composition, s.Revision.Name, s.Revision.Labels[v1.LabelCompositionName])
}

// readyCondition uses the readiness that the pipeline set on the XR, or else the readiness of the
// composed resources. An incomplete reconcile leaves the condition unchanged. So does a failed
// apply for a ready XR, because its parent may desire other resources only while it is ready.
func readyCondition(previous []commonv1.Condition, v *model.Values, generation int64) commonv1.Condition {
	last := findCondition(previous, commonv1.TypeReady)
	// As in Crossplane, an invalid resource does not keep the condition from being updated.
	applyFailed := slices.ContainsFunc(v.Results.Resources, func(r model.Applied) bool { return r.Err != nil && !apierrors.IsInvalid(r.Err) })
	switch {
	case last != nil && !v.Results.Complete:
		return *last
	case last != nil && applyFailed && last.Status == corev1.ConditionTrue:
		return *last
	case !v.Results.Complete:
		return commonv1.False(commonv1.TypeReady, commonv1.ReasonCreating, "Nothing has been composed yet.")
	}
	if last != nil && last.ObservedGeneration > 0 && !v.Results.ReachedNestedXRs() {
		generation = last.ObservedGeneration // Nested XRs hold their deletions until it is current.
	}
	var unready []string
	for _, r := range v.Results.Resources {
		if !r.Ready {
			unready = append(unready, r.Name)
		}
	}
	slices.Sort(unready)
	return explainTerminating(identity.ReadyCondition(v.Desired.Status.Ready, joinNames(unready)).WithObservedGeneration(generation), v)
}

// explainTerminating reports the desired resources that are being deleted, which no revert can stop. The
// status stays as the pipeline decided it.
func explainTerminating(ready commonv1.Condition, v *model.Values) commonv1.Condition {
	var names []string
	var remedy string
	for _, r := range v.Results.Resources {
		if r.Object == nil || r.Object.GetDeletionTimestamp() == nil {
			continue
		}
		names = append(names, fmt.Sprintf("%s (resource %q)", xr.IDOf(r.Object), r.Name))
		if spec, _ := protection.OrphanSpec(r.Object); remedy == "" && len(spec) > 0 && !protection.Orphans(r.Object) {
			remedy = " To save the external resource of a managed resource, note its external name for an import, and orphan it now: `" + rescueCommand(r, spec, v) + "`."
		}
	}
	if len(names) == 0 {
		return ready
	}
	if ready.Status != corev1.ConditionTrue {
		ready.Reason = commonv1.ReasonWaiting
	}
	return ready.WithMessage(strings.TrimSpace(fmt.Sprintf("Desired resources are being deleted, and will then be created again: %s.%s %s", joinNames(names), remedy, ready.Message)))
}

// rescueCommand first detaches the connection Secret, if that has data. The garbage collector would delete it with
// the managed resource, and a provider publishes a generated password only once. The other Secrets that
// the resource names may belong to another object or be missing, so the command removes only this owner
// from them, and continues if that fails.
func rescueCommand(r model.Applied, spec map[string]any, v *model.Values) string {
	body, _ := json.Marshal(map[string]any{"spec": spec}) //nolint:errchkjson // The values are strings.
	command := fmt.Sprintf("kubectl patch %s --type=merge -p '%s'", model.KubectlTarget(r.Ref), body)
	secret, _ := protection.ConnectionSecret(r.Object)
	hasDetails := func(o *model.Observation) bool {
		return o.Object.GetUID() == r.Object.GetUID() && len(o.ConnectionDetails) > 0
	}
	if secret.Name != "" && slices.ContainsFunc(v.Observed.Composed, hasDetails) {
		command = fmt.Sprintf(`kubectl patch secret/%s -n %s --type=merge -p '{"metadata":{"ownerReferences":null}}' && %s`, secret.Name, secret.Namespace, command)
	}
	for _, other := range protection.NamedSecrets(r.Object) {
		if other != secret {
			command = fmt.Sprintf(`kubectl patch secret/%s -n %s -p '{"metadata":{"ownerReferences":[{"$patch":"delete","uid":%q}]}}'; %s`,
				other.Name, other.Namespace, r.Object.GetUID(), command)
		}
	}
	return command
}

// teardownCondition returns a Ready condition that describes what a deleting XR waits for.
func (w *writer) teardownCondition() commonv1.Condition {
	x := w.client.XR.Latest
	message := "Waiting for the pipeline to finish the teardown"
	if x.EffectiveDeletionPolicy() != v1.DeletionPipeline {
		message = "Waiting for the composed resources to be deleted"
	}
	controlled := w.Observed.Controlled()
	remaining := make([]string, 0, len(controlled))
	for _, o := range controlled {
		remaining = append(remaining, o.Ref.GVK.Kind+"/"+o.Ref.Name)
	}
	slices.Sort(remaining)
	if len(remaining) > 0 {
		message += ". Remaining: " + joinNames(remaining)
	}
	if w.Results.InUse {
		message += ". Usages protect some of them"
	}
	if x.IsTearingDown() {
		message += ". " + releaseHint(&w.client.XR)
	}
	return commonv1.False(commonv1.TypeReady, commonv1.ReasonDeleting, message)
}

func releaseHint(x *cluster.XR) string {
	return xr.ReleaseHint(x.Resource.GroupResource(), client.ObjectKeyFromObject(x.Latest))
}

// ExplainTeardown adds the way out to the failure of a teardown, which may be nil.
func ExplainTeardown(x *cluster.XR, v *model.Values, failure error) error {
	if failure == nil || apierror.IsWatchStarting(failure) {
		return failure
	}
	if slices.ContainsFunc(v.Results.Resources, func(r model.Applied) bool { return apierrors.HasStatusCause(r.Err, corev1.NamespaceTerminatingCause) }) {
		failure = fmt.Errorf("the teardown cannot create resources in a namespace that is being deleted, so save any data by hand: %w", failure)
	}
	return fmt.Errorf("%w. %s", failure, releaseHint(x))
}

// heldCondition reports the XR's own held deletions, followed by those of the XRs below it. It returns nil
// if there are none. An incomplete pipeline leaves the condition unchanged.
func heldCondition(previous []commonv1.Condition, v *model.Values) *commonv1.Condition {
	d := v.Plan.Deletions
	if d == nil {
		return findCondition(previous, commonv1.TypeDeletionsHeld)
	}
	reason := hold.Reason(d.Decision)
	messages := hold.Causes(d.Decision)
	if d.EndDelayed != "" {
		messages = append(messages, "The deletion of the XR waits because "+d.EndDelayed)
	}
	if len(messages) > 0 {
		reason = cmp.Or(reason, commonv1.ReasonInputsIncomplete)
	}
	if d.Hold != nil {
		messages = slices.Concat([]string{hold.Instructions(d.Decision)}, d.Unmoved, messages)
	}
	for _, nested := range d.Nested {
		c := findCondition(nested.Conditions(), commonv1.TypeDeletionsHeld)
		reason = cmp.Or(reason, c.Reason)
		messages = append(messages, fmt.Sprintf("At %s: %s", xr.IDOf(nested.Unstructured), c.Message))
	}
	if reason == "" {
		return nil
	}
	return new(commonv1.True(commonv1.TypeDeletionsHeld, reason).WithMessage(textlimit.Truncate(strings.Join(messages, ". "), MaxMessage)))
}

// claimMissingCondition returns the ClaimMissing condition, or nil. Such an XR is only reported,
// never deleted: removing a claim's finalizer is a way to keep its XR.
func (w *writer) claimMissingCondition(ctx context.Context) *commonv1.Condition {
	x := w.client.XR.Latest
	xrd := w.Selection.XRD
	kind, key := x.ClaimRef()
	previous := findCondition(x.Conditions(), commonv1.TypeClaimMissing)
	switch {
	case key.Name == "", metav1.GetControllerOfNoCopy(x) != nil:
		return nil // A nested XR can have a copy of its parent's claimRef.
	case xrd == nil, xrd.Spec.ClaimNames == nil, xrd.Spec.ClaimNames.Kind != kind.Kind:
		return previous
	}
	reason := x.ClaimMissing(w.Claim(key))
	alreadyReported := previous != nil && previous.Reason == reason
	if reason != "" && !alreadyReported {
		// The cache of the claims may be starting, or older than that of the XRs.
		claims := w.client.Dynamic.Resource(w.client.XR.Resource.GroupVersion().WithResource(xrd.Spec.ClaimNames.Plural))
		claim, err := claims.Namespace(key.Namespace).Get(ctx, key.Name, metav1.GetOptions{})
		if err != nil && !apierror.IsObjectNotFound(err) {
			return previous
		}
		reason = x.ClaimMissing(claim)
	}
	if reason == "" {
		return nil
	}
	if !alreadyReported && !w.remains(ctx) { // A claim deletes its XR before it goes, which can happen during this reconcile.
		return previous
	}
	c := commonv1.True(commonv1.TypeClaimMissing, reason)
	c.Message = fmt.Sprintf("%s %q %s, so no claim updates or deletes this XR. Apply that claim with spec.resourceRef.name %q, or delete the XR.",
		kind.Kind, key, claimProblems[reason], x.GetName())
	return &c
}

// remains is true if the API server confirms that the XR is not being deleted.
func (w *writer) remains(ctx context.Context) bool {
	stored, err := w.client.XR.API.Get(ctx, w.client.XR.Latest.GetName(), metav1.GetOptions{})
	return err == nil && stored.GetDeletionTimestamp() == nil
}

var claimProblems = map[string]string{
	commonv1.ReasonClaimNotFound:       "does not exist",
	commonv1.ReasonClaimNamesAnotherXR: "names another XR",
}

func joinNames(names []string) string { return textlimit.JoinNames(names, maxNames) }

// withTransitionTimes returns a sorted copy of conditions with lastTransitionTime set. A condition
// that equals its live counterpart keeps the live time.
func withTransitionTimes(conditions, live []commonv1.Condition, now time.Time) []commonv1.Condition {
	out := slices.Clone(conditions)
	for i, c := range out {
		out[i].LastTransitionTime = metav1.NewTime(now)
		if last := findCondition(live, c.Type); last != nil && last.Same(c) {
			out[i].LastTransitionTime = last.LastTransitionTime
		}
	}
	slices.SortFunc(out, func(a, b commonv1.Condition) int { return cmp.Compare(a.Type, b.Type) })
	return out
}

func findCondition(conditions []commonv1.Condition, conditionType string) *commonv1.Condition {
	i := slices.IndexFunc(conditions, func(c commonv1.Condition) bool { return c.Type == conditionType })
	if i < 0 {
		return nil
	}
	return &conditions[i]
}

// replaceConditions returns a copy of conditions in which updates are added or replace those of the
// same type.
func replaceConditions(conditions []commonv1.Condition, updates ...commonv1.Condition) []commonv1.Condition {
	others := slices.DeleteFunc(slices.Clone(conditions), func(c commonv1.Condition) bool { return findCondition(updates, c.Type) != nil })
	return append(others, updates...)
}
