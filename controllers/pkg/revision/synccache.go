// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package revision

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// syncCache records the last successful sync of each revision's objects. A sync costs a request
// per object, while every change to the Lock or to a status triggers a reconcile. It is safe for
// concurrent use with different revisions.
type syncCache struct {
	byName sync.Map // revision name to syncRecord
}

type syncRecord struct {
	key     [sha256.Size]byte
	expires time.Time
	refs    []pkgv1.ObjectReference
}

// run calls do, unless it succeeded within resyncInterval for the same input and revision. A change
// to the revision's annotations forces a sync.
func (c *syncCache) run(
	revision pkgv1.Revision, input string, now time.Time, do func() ([]pkgv1.ObjectReference, error),
) ([]pkgv1.ObjectReference, error) {
	parent := ptr.Deref(metav1.GetControllerOfNoCopy(revision), metav1.OwnerReference{}) // An external revision has none.
	key := sha256.Sum256(fmt.Appendln(nil,
		input, revision.GetUID(), revision.GetGeneration(), parent.UID, revision.GetAnnotations()))
	if last := c.get(revision.GetName()); last.key == key && now.Before(last.expires) {
		return slices.Clone(last.refs), nil
	}
	c.forget(revision.GetName())
	refs, err := do()
	if err == nil {
		c.byName.Store(revision.GetName(), syncRecord{key: key, expires: now.Add(resyncInterval), refs: slices.Clone(refs)})
	}
	return refs, err
}

// untilResync returns the time until the revision's next sync is due.
func (c *syncCache) untilResync(name string, now time.Time) time.Duration {
	if last := c.get(name); now.Before(last.expires) {
		return last.expires.Sub(now)
	}
	return resyncInterval
}

func (c *syncCache) get(name string) syncRecord {
	value, _ := c.byName.Load(name)
	last, _ := value.(syncRecord)
	return last
}

func (c *syncCache) forget(name string) { c.byName.Delete(name) }
