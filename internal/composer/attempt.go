// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
)

// forgetDeletionAttempt keeps a Usage from replaying a controller's deletion of an object that is
// desired again. It returns the latest version of req.Live.
//
// Our Usage webhook does not record the operator's attempts, but Crossplane's does. They have the
// Foreground policy, like those of Crossplane's XR controller. An attempt on an object that the XR
// is about to adopt can be the garbage collector's, for a previous owner.
func (s *scope) forgetDeletionAttempt(ctx context.Context, ref dependency.Reference, req apply.Request) (*unstructured.Unstructured, error) {
	if req.Live == nil {
		return nil, nil
	}
	policy := deletionAttemptOf(req.Live)
	isOutdated := policy == metav1.DeletePropagationForeground || policy != "" && !s.state.Controls(req.Live)
	if !isOutdated || deletionAttemptOf(req.Object) != "" { // the apply would restore it
		return req.Live, nil
	}
	patch := fmt.Appendf(nil, `{"metadata":{"resourceVersion":%q,"annotations":{%q:null}}}`,
		req.Live.GetResourceVersion(), protectionv1beta1.AnnotationDeletionAttempt)
	write := history.StartWrite(ctx, "patch", req.Live, "")
	stored, err := s.clientFor(ref, req.Resource).Patch(ctx, ref.Name, types.MergePatchType, patch, metav1.PatchOptions{})
	write.End(queryv1alpha1.WriteUpdate, err)
	if err != nil {
		return nil, fmt.Errorf("cannot cancel the denied deletion of %s: %w", ref, apierror.Stable(err))
	}
	return stored, nil
}

func deletionAttemptOf(obj *unstructured.Unstructured) metav1.DeletionPropagation {
	policy, _, _ := unstructured.NestedString(obj.Object, "metadata", "annotations", protectionv1beta1.AnnotationDeletionAttempt)
	return metav1.DeletionPropagation(policy)
}
