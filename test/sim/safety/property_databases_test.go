// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

// The operations in this file act on a database: a level's Bucket with its Logins. They need not check
// data or passwords, because each wait of the model does.

// isPlain reports whether the level desires its Bucket and a reader, and has no sharer or held object of
// its database. A sharer would keep a removed login, and turn a prune into an orphaning.
func (m *model) isPlain(l *level) bool {
	return len(m.readers(l)) > 0 && !slices.ContainsFunc(m.database(l), func(s *slot) bool {
		count := len(m.objectsOf(s))
		return count > 1 || count == 1 && !s.isDesired()
	})
}

func (m *model) readers(l *level) []*slot {
	return m.slotsWith(func(s *slot) bool { return s.level == l && s.isReader() && s.isDesired() })
}

func (m *model) plainLevels() []*level {
	return slices.DeleteFunc(slices.Clone(m.levels), func(l *level) bool { return !m.isPlain(l) })
}

func (m *model) protectedLevels() []*level {
	return slices.DeleteFunc(m.plainLevels(), func(l *level) bool { return !l.bucket.isProtected() })
}

func (m *model) hasDatabase() bool          { return len(m.plainLevels()) > 0 }
func (m *model) hasProtectedDatabase() bool { return len(m.protectedLevels()) > 0 }
func (m *model) hasAllDatabases() bool      { return len(m.protectedLevels()) == len(m.levels) }
func (m *model) hasList() bool              { return m.isPlain(m.levels[0]) && len(m.readers(m.levels[0])) > 1 }

func (m *model) shuffledLevels() (shuffled []*level) {
	for _, i := range m.random.Perm(len(m.levels)) {
		shuffled = append(shuffled, m.levels[i])
	}
	return shuffled
}

// holdOf returns the hold that lists an object of each slot, with its external name.
func (m *model) holdOf(slots ...*slot) xr.Hold {
	m.T.Helper()
	i := slices.IndexFunc(m.seen.holds, func(hold xr.Hold) bool {
		return !slices.ContainsFunc(slots, func(s *slot) bool {
			return !slices.ContainsFunc(hold.Resources, func(r xr.HeldResource) bool {
				return r.ExternalName == s.externalName && m.slotNamed(r.ResourceName, r.Name) == s
			})
		})
	})
	if i < 0 {
		m.T.Fatalf("no hold lists %s and the %d resources that belong with it:%s", slots[0].name, len(slots)-1, m.seen)
	}
	return m.seen.holds[i]
}

// expectGone ends a step that must have deleted the external resources of the slots.
func (m *model) expectGone(slots ...*slot) {
	m.T.Helper()
	m.verify()
	for _, s := range slots {
		if m.exists(s) {
			m.T.Fatalf("%s still exists:%s", s.name, m.seen)
		}
	}
}

// separate ensures that the next omission is not together with an earlier one.
func (m *model) separate() {
	m.Eventually("the longest grace period to pass", func() (bool, string) { return time.Since(m.seenAt) > briefGrace, "it has not" })
}

// omitDatabase returns the omitted slots, starting with the Bucket, and their hold.
func (m *model) omitDatabase(l *level) ([]*slot, xr.Hold) {
	m.T.Helper()
	omitted := m.omitTogether(l.bucket)
	m.verify()
	return omitted, m.holdOf(omitted...)
}

func (m *model) omitAndRevert() {
	before := m.seen
	omitted, _ := m.omitDatabase(pick(m, m.protectedLevels()))
	m.restore(omitted...)
	m.expectObjectsOf(before)
}

func (m *model) omitAndPrune() {
	omitted, hold := m.omitDatabase(pick(m, m.protectedLevels()))
	m.pruneHold(hold)
	m.expectGone(omitted...)
}

func (m *model) omitAndOrphan() {
	omitted, hold := m.omitDatabase(pick(m, m.protectedLevels()))
	m.pruneHold(m.markOrphans(hold))
	m.verify()
	m.restore(omitted...)
}

// revertPartly leaves a reader in a hold that no longer has a protected resource.
func (m *model) revertPartly() {
	l := pick(m, m.protectedLevels())
	reader := pick(m, m.readers(l))
	m.separate()
	omitted, _ := m.omitDatabase(l)
	m.restore(slices.DeleteFunc(omitted, func(s *slot) bool { return s == reader })...)
	m.expectGone(reader)
}

// omitAcrossXRs omits a database in one XR, and then a reader in another. The third XR has a long grace
// period, so that no load can separate the two omissions.
func (m *model) omitAcrossXRs() {
	levels := m.shuffledLevels()
	reader, third, grace := pick(m, m.readers(levels[1])), levels[2], levels[2].grace
	third.grace = longGrace
	m.publish(third.bucket)
	m.verify()

	omitted, _ := m.omitDatabase(levels[0])
	m.omitTogether(reader)
	reader.guards = []*slot{levels[0].bucket}
	m.verify()
	if m.random.IntN(2) == 0 {
		// The orphaned data still needs the reader.
		m.pruneHold(m.markOrphans(m.holdOf(omitted...)))
		m.verify()
	}

	// In the other order, the reader would be omitted alone for a moment.
	m.restore(reader)
	m.verify()
	m.restore(omitted...)
	third.grace = grace
	m.publish(third.bucket)
}

func (m *model) revoke(reader *slot) {
	m.T.Helper()
	m.separate()
	m.omitTogether(reader)
	m.expectGone(reader)
}

func (m *model) revokeDuringHold() {
	levels := m.shuffledLevels()
	m.omitDatabase(levels[0])
	m.revoke(pick(m, m.readers(levels[1])))
}

// shortenList removes the first user, whose resource name passes to the second. It first does so by a
// mistake that also omits the nested XR, if that has protected data.
func (m *model) shortenList() {
	first := m.readers(m.levels[0])[0]
	if nested := m.levels[1]; nested.bucket.isProtected() && nested.bucket.isDesired() {
		before := m.seen
		omitted := m.omitTogether(first, nested.parent)
		m.verify()
		m.restore(omitted...)
		m.expectObjectsOf(before)
	}
	m.revoke(first)
}

var otherScope = map[schema.GroupVersionKind]schema.GroupVersionKind{
	buckettest.BucketKind: buckettest.ClusterBucketKind, buckettest.ClusterBucketKind: buckettest.BucketKind,
	buckettest.LoginKind: buckettest.ClusterLoginKind, buckettest.ClusterLoginKind: buckettest.LoginKind,
}

// changeKinds moves a database to the kinds of the other scope under the same resource names, and
// sometimes back. It then prunes the replaced objects.
func (m *model) changeKinds() {
	l := pick(m, m.plainLevels())
	for range 1 + m.random.IntN(2) {
		for _, s := range m.database(l) {
			kind := otherScope[schema.FromAPIVersionAndKind(s.resource.APIVersion, s.resource.Kind)]
			if s.resource.APIVersion = kind.GroupVersion().String(); !slices.Contains(m.managedKinds, kind) {
				m.managedKinds = append(m.managedKinds, kind)
			}
		}
		m.publish(l.bucket)
		m.verify()
	}
	m.pruneHold(m.markOrphans(m.holdOf(append(m.readers(l), l.bucket)...)))
}
