// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apierror

import (
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ClassifyDryRun classifies the error of a dry-run request. Field validation errors are returned as
// invalid. Other rejections, such as by a policy or webhook, are returned as a warning because they
// may be temporary. Errors unrelated to the object are returned as unknown.
func ClassifyDryRun(err error) (invalid, warning string, unknown error) {
	switch {
	case err == nil:
		return "", "", nil
	case apierrors.IsInvalid(err) && hasOnlyFieldCauses(err):
		return Text(err), "", nil
	case apierrors.IsInvalid(err), apierrors.IsBadRequest(err), apierrors.IsForbidden(err):
		return "", Text(err), nil
	}
	return "", "", err
}

func hasOnlyFieldCauses(err error) bool {
	statusErr, ok := err.(status) //nolint:errorlint // clients return it unwrapped
	if !ok || statusErr.Status().Details == nil {
		return false
	}
	causes := statusErr.Status().Details.Causes
	return len(causes) > 0 && !slices.ContainsFunc(causes, func(c metav1.StatusCause) bool { return c.Field == "" })
}
