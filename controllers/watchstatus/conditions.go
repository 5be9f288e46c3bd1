// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watchstatus

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
)

// maxNamed limits the XRDs or kinds listed in a condition message. Messages contain no counts,
// because every change of a count would be a condition transition.
const maxNamed = 5

// convergedCondition reports whether the dependencies of all XRs of one XRD are known.
func convergedCondition(f xrdState) commonv1.Condition {
	if f.DownReason != "" {
		return commonv1.False(commonv1.TypeConverged, commonv1.ReasonNotEstablished, f.notEstablished())
	}
	return clusterConvergedCondition([]xrdState{f})
}

// clusterConvergedCondition reports whether the dependencies of all XRs are known. It ignores XRDs
// without a CRD.
func clusterConvergedCondition(all []xrdState) commonv1.Condition {
	var pending []string
	for _, f := range all {
		if !f.isConverged() && !f.NoCRD {
			pending = append(pending, fmt.Sprintf("%q", f.XRD))
		}
	}
	if len(pending) == 0 {
		return commonv1.True(commonv1.TypeConverged, commonv1.ReasonTracked)
	}
	named := strings.Join(pending[:min(len(pending), maxNamed)], ", ")
	if len(pending) > maxNamed {
		named += " and others"
	}
	return commonv1.False(commonv1.TypeConverged, commonv1.ReasonStarting,
		fmt.Sprintf("not every XR of XRD %s has been reconciled since the operator started", named))
}

// unwatched describes a kind that needs a watch but has no active one.
type unwatched struct {
	gvk     schema.GroupVersionKind
	reason  string
	state   watch.State // empty if there is no watch
	message string
}

// newUnwatched describes a kind whose watch is not active. w is nil if the watch has not started.
func newUnwatched(gvk schema.GroupVersionKind, w *watch.Info) unwatched {
	switch {
	case w == nil:
		return unwatched{gvk: gvk, reason: commonv1.ReasonWaitingForWatch, message: "the watch has not started yet"}
	case w.State == watch.Starting, w.State == watch.Stopping:
		return unwatched{gvk, commonv1.ReasonWaitingForWatch, w.State, w.Message}
	default:
		return unwatched{gvk, commonv1.ReasonWatchesFailed, w.State, w.Message}
	}
}

func (u unwatched) String() string {
	apiVersion, kind := u.gvk.ToAPIVersionAndKind()
	why := textlimit.Truncate(u.message, maxMessage)
	if u.state != "" {
		why = string(u.state) + ": " + why
	}
	return fmt.Sprintf("kind %q of %s (%s)", textlimit.Truncate(kind, maxKind), textlimit.Truncate(apiVersion, maxAPIVersion), why)
}

// addUnwatchedXRKinds adds the XR kinds that have no active watch to missing.
func addUnwatchedXRKinds(missing map[schema.GroupVersionKind]unwatched, all []xrdState, byKind watchesByKind) {
	for _, f := range all {
		switch {
		case f.DownReason != "":
			missing[f.Kind] = unwatched{gvk: f.Kind, reason: commonv1.ReasonNotEstablished, message: f.notEstablished()}
		case !byKind.isActive(f.Kind):
			missing[f.Kind] = newUnwatched(f.Kind, byKind[f.Kind])
		}
	}
}

// watchingCondition reports whether all needed watches are active. The message lists failed watches
// before pending ones, then sorts by kind.
func watchingCondition(missing map[schema.GroupVersionKind]unwatched) commonv1.Condition {
	if len(missing) == 0 {
		return commonv1.True(commonv1.TypeWatching, commonv1.ReasonWatchesActive)
	}
	named := topN(maxNamed, slices.Collect(maps.Values(missing)), func(a, b unwatched) int {
		return cmp.Or(cmp.Compare(reasonRank(a.reason), reasonRank(b.reason)), dependency.CompareGVKs(a.gvk, b.gvk))
	})
	var parts []string
	for _, u := range named {
		parts = append(parts, u.String())
	}
	if len(missing) > len(named) {
		parts = append(parts, "and others")
	}
	return commonv1.False(commonv1.TypeWatching, named[0].reason, "not watched: "+strings.Join(parts, "; "))
}

func reasonRank(reason string) int {
	return slices.Index([]string{commonv1.ReasonWatchesFailed, commonv1.ReasonNotEstablished, commonv1.ReasonWaitingForWatch}, reason)
}

// setTransitionTimes sets lastTransitionTime in place and returns conditions. Unchanged conditions
// keep their time from before.
func setTransitionTimes(now metav1.Time, before, conditions []commonv1.Condition) []commonv1.Condition {
	for i, c := range conditions {
		conditions[i].LastTransitionTime = now
		if j := slices.IndexFunc(before, c.Same); j >= 0 {
			conditions[i].LastTransitionTime = before[j].LastTransitionTime
		}
	}
	return conditions
}
