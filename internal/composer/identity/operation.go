// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
)

// ReasonRunPipelineStep is the event reason of the results of an Operation's functions.
const ReasonRunPipelineStep = "RunPipelineStep"

// OperationResource converts a resource that an Operation's pipeline desires. Unlike a composed
// resource, it gets no name, label or owner.
func OperationResource(desired *fnv1.Resource) (*unstructured.Unstructured, error) {
	obj := &unstructured.Unstructured{Object: desired.GetResource().AsMap()}
	if gvk := obj.GroupVersionKind(); gvk.Version == "" || gvk.Kind == "" || obj.GetName() == "" {
		return nil, errors.New("the function must set apiVersion, kind and metadata.name")
	}
	unstructured.RemoveNestedField(obj.Object, "metadata", "annotations", v1.AnnotationPrune) // Only a user confirms a deletion.
	return obj, nil
}

// AddAppliedResource inserts the object into the Operation's sorted appliedResourceRefs.
func AddAppliedResource(op *opsv1alpha1.Operation, obj *unstructured.Unstructured) {
	ref := opsv1alpha1.AppliedResourceRef{APIVersion: obj.GetAPIVersion(), Kind: obj.GetKind(), Namespace: obj.GetNamespace(), Name: obj.GetName()}
	if refs := op.Status.AppliedResourceRefs; !slices.Contains(refs, ref) {
		i, _ := slices.BinarySearchFunc(refs, ref, compareAppliedRefs)
		op.Status.AppliedResourceRefs = slices.Insert(refs, i, ref)
	}
}

func compareAppliedRefs(a, b opsv1alpha1.AppliedResourceRef) int {
	return strings.Compare(a.APIVersion+a.Kind+a.Namespace+a.Name, b.APIVersion+b.Kind+b.Namespace+b.Name)
}

// AddWatchedObject annotates the Operation and makes each of its steps require the object.
func AddWatchedObject(op *opsv1alpha1.Operation, obj *unstructured.Unstructured) {
	op.Annotations = labels.Merge(op.Annotations, labels.Set{
		opsv1alpha1.AnnotationWatchedAPIVersion:      obj.GetAPIVersion(),
		opsv1alpha1.AnnotationWatchedKind:            obj.GetKind(),
		opsv1alpha1.AnnotationWatchedName:            obj.GetName(),
		opsv1alpha1.AnnotationWatchedResourceVersion: obj.GetResourceVersion(),
	})
	watched := v1.RequiredResourceSelector{
		RequirementName: opsv1alpha1.RequirementWatchedResource, APIVersion: obj.GetAPIVersion(), Kind: obj.GetKind(), Name: new(obj.GetName()),
	}
	if namespace := obj.GetNamespace(); namespace != "" {
		op.Annotations[opsv1alpha1.AnnotationWatchedNamespace] = namespace
		watched.Namespace = &namespace
	}
	isReserved := func(r v1.RequiredResourceSelector) bool { return r.RequirementName == watched.RequirementName }
	for i := range op.Spec.Pipeline {
		step := &op.Spec.Pipeline[i]
		step.Requirements = cmp.Or(step.Requirements, &v1.FunctionRequirements{})
		step.Requirements.RequiredResources = append(slices.DeleteFunc(step.Requirements.RequiredResources, isReserved), watched)
	}
}
