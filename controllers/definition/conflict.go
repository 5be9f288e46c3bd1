// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"

	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/validation"
	"github.com/crosswatch-io/crosswatch/internal/xcrd"
)

// discoveryGracePeriod is how long discovery may be stale after a CRD is deleted.
const discoveryGracePeriod = 2 * time.Second

// kindConflictChecker verifies that no other API serves an XRD's resource. The absence of a CRD is
// not enough: an aggregated API has none, and an XRD author must not gain access to its objects by
// reusing its name. It is safe for concurrent use.
type kindConflictChecker struct {
	api    rest.Interface
	access Access
	clock  clock.PassiveClock

	mu sync.Mutex
	// pending holds the first failed check of each XRD, by name. It is guarded by mu.
	pending map[string]firstLookup
}

type firstLookup struct {
	uid types.UID
	at  time.Time
}

func newKindConflictChecker(api rest.Interface, access Access, clk clock.PassiveClock) *kindConflictChecker {
	return &kindConflictChecker{api: api, clock: clk, access: access, pending: map[string]firstLookup{}}
}

// approve records that the XRD controls its CRD or that no API serves its resource.
func (c *kindConflictChecker) approve(k xcrd.Kind) {
	c.access.Approve(k)
	c.forget(k.XRD.Name)
}

// forget drops the pending lookup of the named XRD.
func (c *kindConflictChecker) forget(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.pending, name)
}

// check queries discovery for an XRD that has no CRD and is not approved yet. It returns an
// *accessError if another API serves the resource or discovery fails.
func (c *kindConflictChecker) check(ctx context.Context, k xcrd.Kind) error {
	if c.access.IsApproved(k) {
		return nil
	}
	group, plural := k.XRD.Spec.Group, k.Names().Plural
	version, err := c.servedIn(ctx, group, plural)
	switch {
	case err != nil:
		return &accessError{
			reason: ReasonWaitingForPermission,
			message: fmt.Sprintf("the operator cannot grant itself access to %q in API group %q because the check for a conflicting API failed: %s",
				plural, group, apierror.Text(err)),
			transient: c.inGracePeriod(k),
		}
	case version != "":
		return &accessError{
			reason: ReasonNotControlled,
			message: fmt.Sprintf("APIService %q serves %q in API group %q without a CRD: rename the %s kind",
				version+"."+group, plural, group, k.Noun()),
			transient: c.inGracePeriod(k),
		}
	}
	c.approve(k)
	return nil
}

// inGracePeriod reports whether the XRD's first failed check is recent. The first call starts the
// period.
func (c *kindConflictChecker) inGracePeriod(k xcrd.Kind) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	first, ok := c.pending[k.XRD.Name]
	if !ok || first.uid != k.XRD.UID {
		first = firstLookup{uid: k.XRD.UID, at: c.clock.Now()}
		c.pending[k.XRD.Name] = first
	}
	return c.clock.Since(first.at) < discoveryGracePeriod
}

// servedIn returns a version that serves the resource, or "" if none does. RBAC rules apply to all
// versions, so a discovery failure for any version is an error.
func (c *kindConflictChecker) servedIn(ctx context.Context, group, resource string) (version string, err error) {
	all, err := validation.ServedResources(ctx, c.api, group)
	if err != nil {
		return "", err
	}
	i := slices.IndexFunc(all, func(r metav1.APIResource) bool { return r.Name == resource })
	if i < 0 {
		return "", nil
	}
	return all[i].Version, nil
}
