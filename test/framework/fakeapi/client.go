// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package fakeapi

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	jsonpatch "github.com/evanphx/json-patch/v5"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
)

// client implements the verbs that the operator uses. Other verbs panic.
type client struct {
	dynamic.NamespaceableResourceInterface
	server    *Server
	resource  schema.GroupVersionResource
	namespace string
}

func (c *client) Namespace(namespace string) dynamic.ResourceInterface {
	return &client{server: c.server, resource: c.resource, namespace: namespace}
}

func (c *client) write(verb, name string, subresources []string) Write {
	return Write{Verb: verb, Resource: c.resource.Resource, Name: name, Subresource: strings.Join(subresources, "/")}
}

// Apply implements dynamic.ResourceInterface.
func (c *client) Apply(
	_ context.Context, name string, obj *unstructured.Unstructured, o metav1.ApplyOptions, subresources ...string,
) (*unstructured.Unstructured, error) {
	s := c.server
	s.mu.Lock()
	defer s.mu.Unlock()

	w := c.write("apply", name, subresources)
	if err := s.admit(w, obj); err != nil {
		return nil, err
	}
	k := keyOf(c.resource, c.namespace, name)
	live := s.objects[k]
	if live == nil && w.Subresource != "" {
		return nil, apierrors.NewNotFound(k.resource, name)
	}
	if live == nil {
		live, obj = empty(obj), obj.DeepCopy()
		obj.SetResourceVersion("") // The API server ignores it in an apply that creates an object.
	}
	if err := checkPreconditions(live, obj); err != nil {
		return nil, apierrors.NewConflict(k.resource, name, err)
	}
	next, err := merge(live, obj, o, w.Subresource)
	if err != nil {
		return nil, err
	}
	return s.put(k, live, next).DeepCopy(), nil
}

// checkPreconditions returns an error if obj specifies a different UID or resource version.
func checkPreconditions(live, obj *unstructured.Unstructured) error {
	if uid := obj.GetUID(); uid != "" && uid != live.GetUID() {
		return fmt.Errorf("the UID is %q", live.GetUID())
	}
	if version := obj.GetResourceVersion(); version != "" && version != live.GetResourceVersion() {
		return fmt.Errorf("the version is %q", live.GetResourceVersion())
	}
	return nil
}

// Get implements dynamic.ResourceInterface.
func (c *client) Get(_ context.Context, name string, _ metav1.GetOptions, _ ...string) (*unstructured.Unstructured, error) {
	if obj := c.server.Get(c.resource, c.namespace, name); obj != nil {
		return obj, nil
	}
	return nil, apierrors.NewNotFound(c.resource.GroupResource(), name)
}

// Delete implements dynamic.ResourceInterface. It only sets the deletion timestamp.
func (c *client) Delete(_ context.Context, name string, o metav1.DeleteOptions, _ ...string) error {
	s := c.server
	s.mu.Lock()
	defer s.mu.Unlock()

	live, err := s.find(c.resource, c.namespace, name)
	if admitErr := s.admit(c.write("delete", name, nil), live); admitErr != nil {
		return admitErr
	}
	if err != nil {
		return err
	}
	if o.Preconditions != nil && *o.Preconditions.UID != live.GetUID() {
		return apierrors.NewConflict(c.resource.GroupResource(), name, fmt.Errorf("the UID is %s", live.GetUID()))
	}
	next := live.DeepCopy()
	next.SetDeletionTimestamp(&epoch)
	s.put(keyOf(c.resource, c.namespace, name), live, next)
	return nil
}

// Patch implements dynamic.ResourceInterface, for merge patches.
func (c *client) Patch(
	_ context.Context, name string, _ types.PatchType, data []byte, o metav1.PatchOptions, _ ...string,
) (*unstructured.Unstructured, error) {
	s := c.server
	s.mu.Lock()
	defer s.mu.Unlock()

	live, err := s.find(c.resource, c.namespace, name)
	if admitErr := s.admit(c.write("patch", name, nil), live); admitErr != nil {
		return nil, admitErr
	}
	if err != nil {
		return nil, err
	}
	var patch struct{ Metadata metav1.ObjectMeta }
	if err := json.Unmarshal(data, &patch); err != nil {
		return nil, err
	}
	if v := patch.Metadata.ResourceVersion; v != "" && v != live.GetResourceVersion() {
		return nil, apierrors.NewConflict(c.resource.GroupResource(), name, fmt.Errorf("the version is %s", live.GetResourceVersion()))
	}
	next, err := mergePatch(live, data)
	if err != nil {
		return nil, err
	}
	k := keyOf(c.resource, c.namespace, name)
	next = s.put(k, live, trackUpdate(live, next, o.FieldManager, ""))
	if next.GetDeletionTimestamp() != nil && len(next.GetFinalizers()) == 0 {
		delete(s.objects, k)
	}
	return next.DeepCopy(), nil
}

func mergePatch(live *unstructured.Unstructured, patch []byte) (*unstructured.Unstructured, error) {
	encoded, err := live.MarshalJSON()
	if err != nil {
		return nil, err
	}
	if encoded, err = jsonpatch.MergePatch(encoded, patch); err != nil {
		return nil, err
	}
	next := &unstructured.Unstructured{}
	return next, next.UnmarshalJSON(encoded)
}
