// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A node is an object under the XR's root. Its parent is the XR that composed it, or its claim.
type node struct {
	*render.Observation

	parent *node
}

// maxTreeSize bounds the references that one reconcile follows, because tenants can write them.
const maxTreeSize = 20000

var errUnserved = errors.New("the API server does not serve its kind")

// isUnwatchable reports whether an error of read shows that the object is no XR.
func isUnwatchable(err error) bool { return errors.Is(err, errUnserved) || apierrors.IsForbidden(err) }

// isCustom reports whether the kind can be that of an XR, a claim or a managed resource.
func isCustom(ref dependency.Reference) bool {
	return strings.Contains(ref.GVK.Group, ".") && !strings.HasSuffix(ref.GVK.Group, ".k8s.io")
}

// childRefs adds the other objects that are deleted with an XR to its stored references.
func (s *scope) childRefs(obj *unstructured.Unstructured) []dependency.Reference {
	refs := render.StoredRefs(obj)
	if !render.IsComposite(obj) {
		return refs
	}
	if secret := xr.Of(obj).ConnectionSecretRef(); secret.Namespace != "" {
		refs = append(refs, dependency.Reference{GVK: secretKind, Namespace: secret.Namespace, Name: secret.Name})
	}
	// The garbage collector also deletes the objects whose references the XR has lost.
	lost := !xr.Of(obj).ResourceRefsAppliedBy(v1.CompositeFieldManager)
	for _, child := range s.in.Record.ControlledBy(obj.GetUID()) {
		if child.GetNamespace() == obj.GetNamespace() || obj.GetNamespace() == "" && lost {
			refs = append(refs, render.ReferenceTo(child))
		}
	}
	return distinct(refs)
}

// read returns an object, or nil if it does not exist. It ignores the namespace if the kind is
// cluster-scoped, and starts no watch that would fail.
func (s *scope) read(ctx context.Context, ref dependency.Reference) (*render.Observation, error) {
	version, err := s.probeOnce(ctx, ref)
	if ref.GVK.Version = version; err != nil {
		return nil, err
	}
	objects, err := s.in.Record.Depend(ctx, ref)
	if version := servedInstead(err); version != "" {
		ref.GVK.Version = version
		objects, err = s.in.Record.Depend(ctx, ref)
	}
	if err == nil && !objects.Namespaced() && ref.Namespace != "" {
		ref.Namespace = ""
		objects, err = s.in.Record.Depend(ctx, ref)
	}
	s.out.Related = append(s.out.Related, ref)
	switch {
	case isUnserved(err):
		return nil, errUnserved
	case err != nil:
		return nil, err
	}
	object, err := objects.Get(ctx, ref.Namespace, ref.Name)
	if object == nil {
		return nil, err
	}
	return &render.Observation{Name: object.GetAnnotations()[v1.AnnotationCompositionResourceName], Ref: ref, Resource: objects.Resource(), Object: object}, nil
}

type probeResult struct {
	version string
	err     error
}

// probeOnce bounds the requests for kinds that cannot be watched as they are referenced, because tenants
// can write the references of other XRs too.
func (s *scope) probeOnce(ctx context.Context, ref dependency.Reference) (string, error) {
	if result, ok := s.misprobed[ref.GVK]; ok {
		return result.version, result.err
	}
	if len(s.misprobed) > maxUnservedKinds {
		return "", fmt.Errorf("more than %d referenced kinds or versions cannot be watched: correct the resourceRefs of the nested XRs", maxUnservedKinds)
	}
	version, err := s.in.Record.Probe(ctx, ref, true)
	if version == "" {
		err = cmp.Or(err, errUnserved)
	}
	if err != nil || version != ref.GVK.Version {
		s.misprobed[ref.GVK] = probeResult{version, err}
	}
	return version, err
}

// A childReader returns the object at one of the parent's references, or nil to leave it out.
type childReader func(ctx context.Context, parent *node, ref dependency.Reference) (*render.Observation, error)

// walk returns the object and all that is below it, parents first, without terminating descendants.
// After an error it returns the part that it could read.
func (s *scope) walk(ctx context.Context, top *render.Observation, read childReader) (nodes []*node, failure error) {
	nodes = []*node{{Observation: top}}
	seen := sets.New(top.Object.GetUID())
	for i := 0; i < len(nodes); i++ {
		refs := s.childRefs(nodes[i].Object)
		if len(refs) > 0 && len(s.out.Related)+len(refs) > maxTreeSize {
			return nodes, fmt.Errorf("the XRs have more than %d references: check their resourceRefs", maxTreeSize)
		}
		for _, ref := range refs {
			switch child, err := read(ctx, nodes[i], ref); {
			case err != nil:
				failure = cmp.Or(failure, fmt.Errorf("cannot read %s: %w", ref, err))
			case child != nil && !seen.Has(child.Object.GetUID()) && s.isBelow(nodes[i].Object, child.Object):
				seen.Insert(child.Object.GetUID())
				nodes = append(nodes, &node{Observation: child, parent: nodes[i]})
			}
		}
	}
	return nodes, failure
}

func (s *scope) isBelow(parent, child *unstructured.Unstructured) bool {
	return render.Owns(parent, child) && (child.GetDeletionTimestamp() == nil || len(s.childRefs(child)) > 0)
}

// readLeaving reads an object below an undesired resource.
func (s *scope) readLeaving(ctx context.Context, parent *node, ref dependency.Reference) (*render.Observation, error) {
	child, err := s.read(ctx, ref)
	switch {
	case err != nil:
		return nil, err
	case child == nil && parent.Restored, child != nil && awaitsAdoption(parent.Object, child):
		return nil, errors.New("its XR has yet to adopt it: finish the restore, or remove it from that XR's resourceRefs")
	}
	return child, nil
}

// awaitsAdoption is false for a child that a prune has detached.
func awaitsAdoption(parent *unstructured.Unstructured, child *render.Observation) bool {
	return child.Name != "" && !render.Owns(parent, child.Object) && metav1.GetControllerOfNoCopy(child.Object) == nil &&
		child.Object.GetAnnotations()[v1.AnnotationDetached] != string(parent.GetUID())
}

// readRemaining reads only the objects that can affect a hold, and leaves out the XR itself.
func (s *scope) readRemaining(ctx context.Context, ref dependency.Reference) (*render.Observation, error) {
	if !isCustom(ref) || render.IdentityOf(ref) == render.IdentityOf(render.ReferenceTo(s.in.XR.Unstructured)) {
		return nil, nil
	}
	child, err := s.read(ctx, ref)
	if errors.Is(err, errUnserved) {
		return nil, nil
	}
	return child, err
}

// ancestors returns the XRs and nested claims above the XR, the root last. A tenant can write any owner
// reference, so each of them must also reference its child.
func (s *scope) ancestors(ctx context.Context) (found []*render.Observation, _ error) {
	for child := s.in.XR.Unstructured; xr.Of(child).IsComposed() && len(found) < 2*maxOwnerDepth; child = found[len(found)-1].Object {
		ref := parentRef(child)
		if !isCustom(ref) {
			break
		}
		parent, err := s.read(ctx, ref)
		if err != nil && !isUnwatchable(err) {
			return found, fmt.Errorf("cannot read %s: %w", ref, err)
		}
		isChild := func(r dependency.Reference) bool {
			return render.IdentityOf(r) == render.IdentityOf(render.ReferenceTo(child))
		}
		if parent == nil || !render.Owns(parent.Object, child) || !slices.ContainsFunc(s.childRefs(parent.Object), isChild) {
			break
		}
		found = append(found, parent)
	}
	return found, nil
}

func parentRef(obj *unstructured.Unstructured) dependency.Reference {
	if owner := metav1.GetControllerOfNoCopy(obj); owner != nil {
		return dependency.Reference{GVK: schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind), Namespace: obj.GetNamespace(), Name: owner.Name}
	}
	return render.ReferenceIn(obj, "claimRef")
}

// compactRelated removes duplicates, and the XR's own resources, from Output.Related.
func (s *scope) compactRelated() {
	if len(s.out.Related) > 0 {
		own := distinct(slices.Concat(s.state.ResourceRefs(), s.out.Composed))
		s.out.Related = distinct(slices.Concat(own, s.out.Related))[len(own):]
	}
}

// distinct keeps the first reference to each object. It modifies refs.
func distinct(refs []dependency.Reference) []dependency.Reference {
	seen := map[render.Identity]bool{}
	return slices.DeleteFunc(refs, func(ref dependency.Reference) (duplicate bool) {
		duplicate, seen[render.IdentityOf(ref)] = seen[render.IdentityOf(ref)], true
		return duplicate
	})
}
