// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// These states are counted in addition to the phases of a rollout.
const (
	stateOnTrial = "on trial"
	stateRestart = "across a restart"
)

// revocations counts the deleted logins of all seeds, by the state of their rollout.
type revocations struct {
	mu     sync.Mutex
	states map[string]int
	// finished counts the default seeds that have run to their end.
	finished int
}

func (r *revocations) add(state string, count int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.states[state] += count
}

func (r *revocations) finish(seed uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if seed >= 1 && seed <= defaultSeeds {
		r.finished++
	}
}

// expectAllStates must follow all seeds. Only the default ones are known to reach each state.
func (r *revocations) expectAllStates(t *testing.T) {
	t.Helper()
	t.Log("revoked logins:", r.states)
	for _, state := range []string{
		"Progressing", "AwaitingApproval", "Paused", "RolledBack", "Complete",
		"Halted by PreviewFailed", "Halted by Unhealthy", "Halted by WouldDelete", stateOnTrial, stateRestart,
	} {
		if r.finished == defaultSeeds && r.states[state] == 0 {
			t.Errorf("no seed revoked a login in the state %q", state)
		}
	}
}

func (f *fleet) login(member string) *unstructured.Unstructured {
	return f.Object(corev1.SchemeGroupVersion.WithKind("ConfigMap"), member+"-login")
}

// revokeOutsideTrials checks that the revocation leaves the rollout as it is. It skips the members on
// trial, because their deletions would halt a rollout that something else has to stop.
func (f *fleet) revokeOutsideTrials(restart bool) {
	f.T.Helper()
	s := f.policy.Status
	state := string(s.Phase)
	if s.Phase == watchv1alpha1.RolloutHalted && len(s.Failures) > 0 {
		state += " by " + s.Failures[0].Reason
	} else if s.Phase == watchv1alpha1.RolloutHalted {
		state += " by " + f.reason()
	}
	f.revoke(state, restart, slices.DeleteFunc(slices.Clone(members), func(name string) bool {
		return slices.ContainsFunc(s.Moves, func(m watchv1alpha1.RolloutMove) bool { return m.Name == name })
	})...)
	f.verify()
}

// mayHoldRevocation reports whether a login that the XR omits now could be held together with a protected
// resource. A status that predates the login's reference may not list that resource yet.
func mayHoldRevocation(x unstructured.Unstructured) bool {
	grace, _ := time.ParseDuration(shortPeriod)
	return framework.FindCondition(&x, commonv1.TypeSynced)["observedGeneration"] != x.GetGeneration() ||
		slices.ContainsFunc(xr.New(&x, false).Records().Deletions, func(d xr.Deletion) bool {
			return d.Protected && time.Since(d.StartedAt.Time) <= grace
		})
}

// revoke gives each member a login through the required ConfigMap, removes it from there, and checks
// that the login is deleted. If restart is true, the operator restarts just after the removal.
func (f *fleet) revoke(state string, restart bool, names ...string) {
	f.T.Helper()
	f.T.Logf("fleet: revoke the logins of %q in the state %q, restart=%t", names, state, restart)
	set := func(value string) error {
		entries := make([]string, len(names))
		for i, name := range names {
			entries[i] = fmt.Sprintf("%q:%s", name, value)
		}
		patch := fmt.Appendf(nil, `{"data":{%s}}`, strings.Join(entries, ","))
		return f.Client.Patch(f.T.Context(), f.ConfigMap("settings", nil, nil), client.RawPatch(types.MergePatchType, patch))
	}
	allExist := func(want bool) func() bool {
		return func() bool {
			return !slices.ContainsFunc(names, func(name string) bool { return (f.Get(f.login(name)).GetUID() != "") != want })
		}
	}
	f.Must(set(`"true"`))
	f.await("the logins to be created", allExist(true))
	f.await("the protected omissions to be older than the grace period", func() bool { return !slices.ContainsFunc(f.xrs, mayHoldRevocation) })
	if restart {
		var err error
		f.restarts.operator(func() { err = set("null") })
		f.Must(err)
		f.revocations.add(stateRestart, len(names))
	} else {
		f.Must(set("null"))
	}
	f.await(fmt.Sprintf("the logins to be deleted in the state %q", state), allExist(false))
	f.revocations.add(state, len(names))
}
