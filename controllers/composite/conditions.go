// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/event"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

const (
	// maxMessage limits a condition message, in bytes.
	maxMessage = 4096
	// maxNames limits the number of unready resources listed in the Ready condition.
	maxNames = 10
)

// buildConditions returns Synced, Ready and the function conditions, sorted by type. previous holds
// the conditions set by the last reconcile.
func buildConditions(previous []commonv1.Condition, out composer.Output, err error, generation int64) []commonv1.Condition {
	conditions := customConditions(previous, out, err)
	conditions = append(conditions, syncedCondition(err, generation), readyCondition(previous, out, generation))
	slices.SortFunc(conditions, func(a, b commonv1.Condition) int { return strings.Compare(a.Type, b.Type) })
	return conditions
}

// customConditions returns the conditions set by functions. A condition that the pipeline did not
// set keeps its value, because a function may read it to learn that a one-time step is done. After
// a fatal result it becomes Unknown.
func customConditions(previous []commonv1.Condition, out composer.Output, err error) []commonv1.Condition {
	conditions := slices.Clone(out.Conditions)
	var fatal *pipeline.FatalError
	isFatal := errors.As(err, &fatal)
	for _, c := range previous {
		switch {
		case commonv1.IsSystemConditionType(c.Type) || findCondition(out.Conditions, c.Type) != nil:
		case isFatal:
			conditions = append(conditions, commonv1.Unknown(c.Type, commonv1.ReasonFatalError,
				"The pipeline ended before this condition was set."))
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
	c := commonv1.Unknown(commonv1.TypeSynced, "", event.Truncate(err.Error(), maxMessage)).WithObservedGeneration(generation)
	switch {
	case apierror.IsWatchStarting(err):
		c.Reason = commonv1.ReasonWaitingForWatch
	case function.IsInstalling(err):
		c.Reason = commonv1.ReasonWaitingForFunction
	default:
		c.Status, c.Reason = corev1.ConditionFalse, commonv1.ReasonReconcileError
	}
	return c
}

// readyCondition uses the readiness that the pipeline set on the XR, or else the readiness of the
// composed resources. An incomplete reconcile leaves the condition unchanged. So does a failed
// apply for a ready XR, because its parent may desire other resources only while it is ready.
func readyCondition(previous []commonv1.Condition, out composer.Output, generation int64) commonv1.Condition {
	last := findCondition(previous, commonv1.TypeReady)
	// As in Crossplane, an invalid resource does not keep the condition from being updated.
	applyFailed := slices.ContainsFunc(out.Resources, func(r composer.ComposedStatus) bool { return r.Err != nil && !apierrors.IsInvalid(r.Err) })
	switch {
	case last != nil && (!out.Complete || applyFailed && last.Status == corev1.ConditionTrue):
		return *last
	case !out.Complete:
		return commonv1.False(commonv1.TypeReady, commonv1.ReasonCreating, "Nothing has been composed yet.")
	}
	ready := render.ReadyCondition(out.Ready, joinNames(unreadyNames(out.Resources))).WithObservedGeneration(generation)
	return explainTerminating(ready, out.Resources)
}

// explainTerminating reports the desired resources that are being deleted, which no revert can stop. The
// status stays as the pipeline decided it.
func explainTerminating(ready commonv1.Condition, resources []composer.ComposedStatus) commonv1.Condition {
	var names []string
	var remedy string
	for _, r := range resources {
		if r.Object == nil || r.Object.GetDeletionTimestamp() == nil {
			continue
		}
		names = append(names, fmt.Sprintf("%s (resource %q)", xr.IDOf(r.Object), r.Name))
		if spec, _ := protect.OrphanSpec(r.Object); remedy == "" && len(spec) > 0 && !protect.Orphans(r.Object) {
			remedy = " To save the external resource of a managed resource, note its external name for an import, and orphan it now: `" + rescueCommand(r, spec) + "`."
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

// rescueCommand detaches the connection Secret first. The garbage collector would delete it with the
// managed resource, and a provider publishes a generated password only once.
func rescueCommand(r composer.ComposedStatus, spec map[string]any) string {
	patch, _ := json.Marshal(map[string]any{"spec": spec}) //nolint:errchkjson // The values are strings.
	command := fmt.Sprintf("kubectl patch %s --type=merge -p '%s'", composer.KubectlTarget(r.Ref), patch)
	if r.Secret.Name == "" {
		return command
	}
	return fmt.Sprintf(`kubectl patch secret/%s -n %s --type=merge -p '{"metadata":{"ownerReferences":null}}' && %s`, r.Secret.Name, r.Secret.Namespace, command)
}

func unreadyNames(resources []composer.ComposedStatus) []string {
	var names []string
	for _, item := range resources {
		if !item.Ready {
			names = append(names, item.Name)
		}
	}
	slices.Sort(names)
	return names
}

func joinNames(names []string) string { return event.JoinNames(names, maxNames) }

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
