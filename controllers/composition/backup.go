// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composition

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/event"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
)

// copyAs returns a revision to create, in which the Composition's name has moved to another label.
func copyAs(r *v1.CompositionRevision, name, fromLabel, toLabel string) *v1.CompositionRevision {
	r = r.DeepCopy()
	r.Labels[toLabel] = r.Labels[fromLabel]
	delete(r.Labels, fromLabel)
	return &v1.CompositionRevision{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: r.Labels, Annotations: r.Annotations, OwnerReferences: r.OwnerReferences},
		Spec:       r.Spec,
	}
}

func listBackups(ctx context.Context, reader client.Reader, composition string) ([]v1.CompositionRevision, error) {
	var all v1.CompositionRevisionList
	if err := reader.List(ctx, &all, client.MatchingLabels{revision.LabelBackupOf: composition}); err != nil {
		return nil, fmt.Errorf("cannot list the backups of revisions: %w", err)
	}
	// A revision inherits any label of its Composition, so the label alone does not identify a backup.
	return slices.DeleteFunc(all.Items, func(r v1.CompositionRevision) bool { return !strings.HasSuffix(r.Name, revision.BackupSuffix) }), nil
}

// deleteWithBackup deletes a revision unless it has changed, as it does when a revert renumbers it.
func (c *collector) deleteWithBackup(ctx context.Context, owner *v1.Composition, r *v1.CompositionRevision) error {
	// A revision of Crossplane v1's Resources mode can be neither used nor created.
	if len(r.Spec.Pipeline) > 0 {
		if err := c.Client.Create(ctx, copyAs(r, r.Name+revision.BackupSuffix, v1.LabelCompositionName, revision.LabelBackupOf)); err != nil {
			return fmt.Errorf("cannot back up revision %q: %w", r.Name, patch.MarkStale(err))
		}
	}
	if err := c.Client.Delete(ctx, r, client.Preconditions{UID: &r.UID, ResourceVersion: &r.ResourceVersion}); err != nil {
		return fmt.Errorf("cannot delete revision %q: %w", r.Name, patch.MarkStale(err))
	}
	c.Metrics.deleted.Inc()
	event.Record(c.Events, owner, corev1.EventTypeNormal, ReasonCollectRevision, "Delete", fmt.Sprintf("Deleted the unused revision %q", r.Name))
	return nil
}

// resolveBackups recreates each deleted revision unless it is certain to be unused, and then deletes
// the backups. It lists XRs after the deletions, so it finds every XR that pinned or selected a
// revision while that existed.
func (c *collector) resolveBackups(ctx context.Context, name string) error {
	backups, err := listBackups(ctx, c.Live, name)
	if len(backups) == 0 {
		return err
	}
	h, err := c.live().history(ctx, name)
	if err != nil {
		return client.IgnoreNotFound(err) // The Composition owned the backups.
	}
	stored := len(h.revisions)
	for _, backup := range backups {
		r := copyAs(&backup, strings.TrimSuffix(backup.Name, revision.BackupSuffix), revision.LabelBackupOf, v1.LabelCompositionName)
		// Otherwise a selector would keep older matches too. The API server ignores this status.
		r.Status.SetConditions(commonv1.True(commonv1.TypeValidPipeline, ""))
		if !hasRevision(h.revisions, r.Name) {
			h.revisions = append(h.revisions, *r)
		}
	}
	unused, listErr := c.live().unused(ctx, h)
	for _, r := range h.revisions[stored:] {
		if hasRevision(unused, r.Name) {
			continue
		}
		if err := c.Client.Create(ctx, &r); err != nil {
			return fmt.Errorf("cannot restore revision %q from its backup: %w", r.Name, patch.MarkStale(err))
		}
		c.Metrics.restored.Inc()
		event.Record(c.Events, h.composition, corev1.EventTypeNormal, ReasonCollectRevision, "Restore",
			fmt.Sprintf("Restored revision %q, which may have come into use during its deletion", r.Name))
	}
	return errors.Join(listErr, c.deleteBackups(ctx, backups))
}

func (c *collector) deleteBackups(ctx context.Context, backups []v1.CompositionRevision) error {
	for _, backup := range backups {
		if err := c.Client.Delete(ctx, &backup, client.Preconditions{UID: &backup.UID}); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("cannot delete the backup %q: %w", backup.Name, err)
		}
	}
	return nil
}
