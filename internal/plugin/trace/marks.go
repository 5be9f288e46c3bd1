// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package trace

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/cli"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// maxDoneAge limits how long a table shows a completed deletion.
const maxDoneAge = 24 * time.Hour

// held describes a resource that awaits a confirmation.
type held struct {
	ID     string        `json:"id"`
	Reason xr.HoldReason `json:"reason,omitempty"`
	Effect xr.Effect     `json:"effect"`
}

// readRules falls back to the built-in list. That is normal for a tenant, and needs no warning.
func (b *builder) readRules(ctx context.Context) *protection.Rules {
	policies, err := cli.ProtectionPolicies(ctx, b.reader.client)
	if err != nil && !apierrors.IsForbidden(err) {
		b.warn("only built-in kinds are marked as protected: " + err.Error())
	}
	return protection.NewRules(policies)
}

// mark records which children of an XR or claim are protected or held.
func (b *builder) mark(ctx context.Context, parent *node, children []*node) {
	holds := slices.Concat(parent.inherited, xr.New(parent.Object, false).Holds())
	for _, n := range children {
		n.inherited = holds
		n.Held = heldIn(holds, xr.IDOf(n.Object))
		n.Protected = n.Held != nil && n.Held.Reason == xr.HoldProtected
		if name := n.field("metadata", "annotations", v1.AnnotationCompositionResourceName); name != "" && !n.Protected {
			b.rulesOnce.Do(func() { b.rules = b.readRules(ctx) })
			n.Protected = b.rules.Classify(protection.Subject{Object: n.Object, XR: parent.Object, ResourceName: name}) == protection.Protected
		}
	}
}

// denial needs only the object's status, so it is also correct for a tenant.
func (n *node) denial() string {
	data := protection.DeniedData(n.Object, metav1.DeletePropagationBackground)
	if data.Count == 0 {
		return ""
	}
	effect := fmt.Sprintf("remove %s, which may contain data", data)
	if data.Orphans {
		effect = fmt.Sprintf("orphan %s, would delete its other resources", data)
	}
	return fmt.Sprintf("Deleting %s would %s, and is denied without the annotation %s=true.", n.reference(), effect, v1alpha1.AnnotationAllowDeletion)
}

func heldIn(holds []xr.Hold, id xr.ObjectID) *held {
	for _, h := range holds {
		for _, r := range h.Resources {
			// An object that the user cannot read has no UID.
			named := id
			named.UID = r.UID
			matchesByName := id.UID == "" && named == r.ObjectID
			if r.UID == id.UID || matchesByName {
				return &held{ID: h.ID, Reason: r.Reason, Effect: r.Effect}
			}
		}
	}
	return nil
}

// deletions returns the deletions in the object's status that neither a child's rows nor a mark shows. A
// claim therefore shows those of an XR that the user cannot read.
func (n *node) deletions() []xr.Deletion {
	below := sets.New[xr.ObjectID]()
	for _, child := range n.Children {
		for _, d := range xr.New(child.Object, false).Records().Deletions {
			below.Insert(d.ObjectID)
		}
	}
	return slices.DeleteFunc(xr.New(n.Object, false).Records().Deletions, func(d xr.Deletion) bool {
		doneLongAgo := d.State == xr.DeletionDone && time.Since(d.DueAt.Time) > maxDoneAge
		return d.State == xr.DeletionAwaitsPrune || doneLongAgo || below.Has(d.ObjectID)
	})
}

func (n *node) marks() (marks []string) {
	if n.Protected {
		marks = append(marks, "protected")
	}
	if n.Held != nil {
		marks = append(marks, "held: prune "+strings.ToLower(string(n.Held.Effect))+" it")
	}
	return marks
}
