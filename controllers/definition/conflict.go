// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/xr/validation"
)

// checkConflict returns an *accessError if another API serves a resource that has no CRD, or if
// discovery fails. An aggregated API has no CRD, and an XRD author must not gain access to its
// objects by reusing its name.
func (r *reconciler) checkConflict(ctx context.Context, group, plural string) error {
	served, err := validation.ServedResources(ctx, r.api, group)
	if err != nil {
		return &accessError{
			reason: ReasonWaitingForPermission,
			message: fmt.Sprintf("the operator cannot be granted access to %q in API group %q because the check for a conflicting API failed: %s",
				plural, group, apierror.Text(err)),
		}
	}
	if i := slices.IndexFunc(served, func(s metav1.APIResource) bool { return s.Name == plural }); i >= 0 {
		return &accessError{
			reason: ReasonNotControlled,
			message: fmt.Sprintf("APIService %q serves %q in API group %q without a CRD: rename the kind",
				served[i].Version+"."+group, plural, group),
		}
	}
	return nil
}
