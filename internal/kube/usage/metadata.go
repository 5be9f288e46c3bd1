// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package usage

import (
	"context"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/util/retry"

	"github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
)

// IsLabeled reports whether the API server calls the Usage webhook for the object.
func IsLabeled(obj metav1.Object) bool { return obj.GetLabels()[v1beta1.LabelInUse] == "true" }

// UpdateMetadata reads an object from the API server, calls mutate and patches any difference. It
// retries if the object changes in between, so the webhook's writes and the controller's are
// serialized. It returns the stored metadata.
func UpdateMetadata(ctx context.Context, c metadata.ResourceInterface, name string, mutate func(*metav1.ObjectMeta)) (*metav1.PartialObjectMetadata, error) {
	var obj *metav1.PartialObjectMetadata
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		before, err := c.Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		obj = before.DeepCopy()
		mutate(&obj.ObjectMeta)
		if equality.Semantic.DeepEqual(before, obj) {
			return nil
		}
		data, err := patch.From(before).Data(obj)
		if err != nil {
			return err
		}
		obj, err = c.Patch(ctx, name, types.MergePatchType, data, metav1.PatchOptions{FieldManager: FieldManager})
		return err
	})
	return obj, err
}
