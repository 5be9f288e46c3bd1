// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package prune

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// adviseOrphan considers all holds of a root at once, because a database and its grants can be in
// different XRs.
func (c *command) adviseOrphan(roots []*root) {
	destroys := func(h *hold) bool { return slices.ContainsFunc(h.Resources, isDestroyed) }
	for _, r := range roots {
		if slices.ContainsFunc(r.holds, destroys) && slices.ContainsFunc(r.holds, (*hold).HasSuccessors) {
			c.Warnf("%s holds shared or replaced resources, whose successors may use what this command would destroy, "+
				"such as a password or a privilege: run it with --orphan instead", nameOf(r.id))
		}
	}
}

// printUnowned lists what --orphan has left behind, because no XR will list it again.
func (c *command) printUnowned(ctx context.Context, out io.Writer, r *report) error {
	var orphaned []xr.HeldResource
	for _, h := range r.Holds {
		for _, res := range h.Resources {
			if c.orphan && h.isReleased() && res.Effect == xr.EffectOrphans && !res.Shared {
				orphaned = append(orphaned, res)
			}
		}
	}
	isDetached := make([]bool, len(orphaned))
	forEach(ctx, len(orphaned), func(i int) { isDetached[i] = c.isDetached(ctx, orphaned[i]) })
	detached, external := sets.New[string](), sets.New[string]()
	for i, res := range orphaned {
		if isDetached[i] {
			detached.Insert(nameOf(res.ObjectID))
		} else if res.ExternalName != "" {
			external.Insert(describeExternal(res))
		}
	}
	return printKept(out, detached, external)
}

func printKept(out io.Writer, detached, external sets.Set[string]) error {
	w := bufio.NewWriter(out)
	printList(w, "These objects are detached, and have no owner now:", detached)
	printList(w, "The XRs no longer manage these external resources. Their connection Secrets stay:", external)
	return w.Flush()
}

// isDetached reads the object, because a hold does not record which members are managed resources.
func (c *command) isDetached(ctx context.Context, res xr.HeldResource) bool {
	obj, err := c.get(ctx, res.ObjectID)
	if err != nil {
		return res.ExternalName == ""
	}
	return obj != nil && obj.GetDeletionTimestamp() == nil && metav1.GetControllerOfNoCopy(obj) == nil
}

func describeExternal(res xr.HeldResource) string {
	line := fmt.Sprintf("%s %q, formerly %s", schema.FromAPIVersionAndKind(res.APIVersion, res.Kind).GroupKind(), res.ExternalName, nameOf(res.ObjectID))
	if res.Replaced {
		line += ", unless its replacement has imported it"
	}
	return line
}

func printList(w io.Writer, heading string, lines sets.Set[string]) {
	if lines.Len() > 0 {
		fmt.Fprintln(w, heading)
	}
	for _, line := range sets.List(lines) {
		fmt.Fprintln(w, " ", cli.SingleLine(line))
	}
}
