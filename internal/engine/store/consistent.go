// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// ReadConsistent reads the named object, or without a name all that have the labels, from the API
// server. The result reflects every completed write, and has the form and order of ReadAll's.
func ReadConsistent(ctx context.Context, resource dynamic.NamespaceableResourceInterface, namespace, name string, match map[string]string) ([]*unstructured.Unstructured, error) {
	if !canExist(namespace, name, match) {
		return nil, nil
	}
	from := resource.Namespace(namespace)
	ctx, cancel := context.WithTimeout(ctx, Timing{}.OrDefaults().List)
	defer cancel()
	if name != "" {
		obj, err := from.Get(ctx, name, metav1.GetOptions{})
		switch {
		case apierror.IsObjectNotFound(err):
			return nil, nil
		case err != nil:
			return nil, err
		}
		trimFields(obj)
		return []*unstructured.Unstructured{obj}, nil
	}
	list, err := from.List(ctx, metav1.ListOptions{LabelSelector: labels.SelectorFromSet(match).String()})
	if err != nil {
		return nil, err
	}
	out := make([]*unstructured.Unstructured, 0, len(list.Items))
	for i := range list.Items {
		trimFields(&list.Items[i])
		out = append(out, &list.Items[i])
	}
	slices.SortFunc(out, byName)
	return out, nil
}

// canExist is false for names and labels that match nothing in a cache, but would fail a request.
func canExist(namespace, name string, match map[string]string) bool {
	_, err := labels.ValidatedSelectorFromSet(match)
	return err == nil && len(rest.IsValidPathSegmentName(namespace)) == 0 && len(rest.IsValidPathSegmentName(name)) == 0
}
