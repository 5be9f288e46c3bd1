// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package offline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// observe adds an object, which it may modify, to the XR's observed state and references.
func (c *Composite) observe(object *unstructured.Unstructured) error {
	x, gvk := c.state.XR, object.GroupVersionKind()
	name := object.GetAnnotations()[v1.AnnotationCompositionResourceName]
	if gvk == secretKind {
		c.secrets = append(c.secrets, object)
	}
	switch {
	case c.isOutputDocument(object), name == "" && gvk == secretKind:
		return nil
	case name == "":
		return fmt.Errorf("set the annotation %s to its name in the desired state", v1.AnnotationCompositionResourceName)
	}
	if err := c.takeOwnership(object); err != nil {
		return err
	}
	if object.GetName() == "" {
		object.SetName(xr.ComposedName(x.GetUID(), name, cmp.Or(object.GetGenerateName(), x.CompositeLabel())))
	}
	ref := xr.Ref{APIVersion: object.GetAPIVersion(), Kind: gvk.Kind, Namespace: object.GetNamespace(), Name: object.GetName()}
	if c.state.Scope == v1.ScopeNamespaced {
		ref.Namespace = ""
		object.SetNamespace(x.GetNamespace())
	}
	if refs := x.ResourceRefs(); !slices.Contains(refs, ref) {
		x.SetResourceRefs(append(refs, ref))
	}
	c.state.Observed = append(c.state.Observed, &render.Observation{
		Name: name, Object: object, Ref: dependency.Reference{GVK: gvk, Namespace: object.GetNamespace(), Name: object.GetName()},
	})
	return nil
}

// isOutputDocument matches the XR, Result and Context documents. Skipping them allows the output of
// one render to be the observed state of the next.
func (c *Composite) isOutputDocument(object *unstructured.Unstructured) bool {
	x := c.state.XR
	return object.GetAPIVersion() == outputAPIVersion || object.GroupVersionKind() == x.GroupVersionKind() && object.GetName() == x.GetName()
}

// takeOwnership makes a deleting XR the object's controller, because a teardown waits for no others.
func (c *Composite) takeOwnership(object *unstructured.Unstructured) error {
	if err := c.checkOwnership(object); err != nil || !c.state.XR.IsDeleting() {
		return err
	}
	object.SetOwnerReferences(slices.DeleteFunc(object.GetOwnerReferences(), func(o metav1.OwnerReference) bool { return o.UID == "" }))
	return c.state.SetController(object)
}

func (c *Composite) checkOwnership(object *unstructured.Unstructured) error {
	x := c.state.XR
	if namespace := object.GetNamespace(); c.state.Scope == v1.ScopeNamespaced && namespace != "" && namespace != x.GetNamespace() {
		return fmt.Errorf("it is in namespace %q, but the XR composes only in namespace %q", namespace, x.GetNamespace())
	}
	if !c.state.IsForeign(object) {
		return nil
	}
	owner := metav1.GetControllerOfNoCopy(object)
	if owner == nil {
		return errors.New("it belongs to a claim")
	}
	// Older versions of Crossplane's CLI print owner references with an empty UID.
	if owner.UID == "" && owner.Kind == x.GetKind() && owner.Name == x.GetName() {
		return nil
	}
	return fmt.Errorf("it is controlled by %s %q with UID %q, but the XR's UID is %q: remove the owner reference, or set the XR's metadata.uid",
		owner.Kind, owner.Name, owner.UID, x.GetUID())
}

// observeConnections reads the connection details of the XR and of its observed resources.
func (c *Composite) observeConnections(ctx context.Context, secrets pipeline.Fetcher) error {
	refs := map[*render.Observation]types.NamespacedName{}
	if c.legacy {
		refs[&c.state.ConnectionSecret] = c.state.XR.ConnectionSecretRef()
	}
	for _, o := range c.state.Observed {
		if ref, ok := o.ConnectionSecretRef(); ok {
			refs[o] = ref
		}
	}
	for o, ref := range refs {
		var err error
		o.ConnectionDetails, err = pipeline.ReadSecret(ctx, secrets, pipeline.SecretRequirement(dependency.Connection, "", o.Name, ref))
		if err != nil {
			return fmt.Errorf("cannot read connection details: %w", err)
		}
	}
	return nil
}
