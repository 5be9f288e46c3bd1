// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/gitops"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
)

// A proposal is one object of a request.
type proposal struct {
	manifest *unstructured.Unstructured // only identifies the object if isDelete is true
	isDelete bool
	kind     store.Kind
	client   dynamic.ResourceInterface

	change
	warnings []string
}

func (p *proposal) warnf(format string, args ...any) {
	p.warnings = append(p.warnings, identify(p.manifest).String()+": "+fmt.Sprintf(format, args...))
}

// errorf returns an error that names the object.
func (p *proposal) errorf(format string, args ...any) error {
	return fmt.Errorf("%s: %w", identify(p.manifest), fmt.Errorf(format, args...))
}

func (p *proposal) invalidf(format string, args ...any) error {
	return InvalidError{Err: p.errorf(format, args...)}
}

// propose fills the session's overlay and Compositions, and returns the proposals in request order.
func (s *session) propose(ctx context.Context) ([]*proposal, error) {
	proposals, err := proposalsOf(s.request)
	if err != nil {
		return nil, err
	}
	if err := s.locate(ctx, proposals); err != nil {
		return nil, err
	}
	errs := make([]error, len(proposals))
	var resolving errgroup.Group
	resolving.SetLimit(MaxWorkers)
	for i, p := range proposals {
		resolving.Go(func() error {
			errs[i] = recovering(ctx, func() error { return s.resolve(ctx, p) })
			return errs[i]
		})
	}
	if resolving.Wait() != nil {
		return nil, cmp.Or(errs...) // The first in request order, so that the message is stable.
	}
	proposals = append(proposals, s.namespaceContents(proposals)...)
	for _, p := range proposals {
		if reflect.DeepEqual(editable(p.before), editable(p.after)) {
			continue
		}
		s.proposed[keyOf(p.manifest)] = p.change
		s.warnOfLimits(p)
		if err := cmp.Or(s.addComposition(ctx, p), s.addDefinition(ctx, p)); err != nil {
			return nil, err
		}
	}
	if !s.predictsCrossplane() {
		return proposals, nil
	}
	effects := s.definitionEffects()
	for _, p := range effects {
		s.proposed[keyOf(p.manifest)] = p.change
	}
	return append(proposals, effects...), nil
}

func proposalsOf(request *Request) ([]*proposal, error) {
	proposals := make([]*proposal, 0, len(request.Apply)+len(request.Delete))
	for _, manifest := range request.Apply {
		proposals = append(proposals, &proposal{manifest: &unstructured.Unstructured{Object: editable(manifest)}})
	}
	for _, o := range request.Delete {
		proposals = append(proposals, &proposal{isDelete: true, manifest: &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": o.APIVersion, "kind": o.Kind, "metadata": map[string]any{"namespace": o.Namespace, "name": o.Name},
		}}})
	}
	for i, p := range proposals {
		if prefix := p.manifest.GetGenerateName(); prefix != "" && p.manifest.GetName() == "" {
			p.manifest.SetName(fmt.Sprintf("%sx%04d", prefix, i))
		}
		if gvk := p.manifest.GroupVersionKind(); gvk.Version == "" || gvk.Kind == "" || p.manifest.GetName() == "" {
			return nil, fmt.Errorf("object %d of the request needs an apiVersion, a kind and a name", i+1)
		}
	}
	return proposals, nil
}

// locate discovers the kind and the namespace of each proposal.
func (s *session) locate(ctx context.Context, proposals []*proposal) error {
	kinds := map[schema.GroupVersionKind]store.Kind{}
	for _, p := range proposals {
		gvk := p.manifest.GroupVersionKind()
		if _, ok := kinds[gvk]; !ok {
			kind, err := store.Resolve(ctx, s.config.Discovery, gvk)
			if apierrors.IsNotFound(err) {
				return p.notServed(proposals)
			}
			if err != nil {
				return err
			}
			kinds[gvk] = kind
		}
		namespace := ""
		if p.kind = kinds[gvk]; p.kind.Namespaced {
			namespace = cmp.Or(p.manifest.GetNamespace(), s.request.DefaultNamespace, metav1.NamespaceDefault)
		}
		p.manifest.SetNamespace(namespace)
		p.client = s.config.Dynamic.Resource(p.kind.Resource).Namespace(namespace)
		if s.requested.Has(keyOf(p.manifest)) {
			return p.errorf("the object is proposed more than once")
		}
		s.requested.Insert(keyOf(p.manifest))
	}
	return nil
}

// notServed returns the error for a proposal of an unknown kind.
func (p *proposal) notServed(all []*proposal) error {
	gvk := p.manifest.GroupVersionKind()
	if slices.ContainsFunc(all, func(other *proposal) bool { return defines(other.manifest, gvk) }) {
		return p.errorf("%w", ErrKindNotInstalled)
	}
	return p.errorf("the API server does not serve kind %q of %s: correct the manifest, or install the CRD or XRD first",
		gvk.Kind, gvk.GroupVersion())
}

// defines reports whether the manifest is a CRD or XRD that serves the kind.
func defines(manifest *unstructured.Unstructured, gvk schema.GroupVersionKind) bool {
	group, _, _ := unstructured.NestedString(manifest.Object, "spec", "group")
	kind, _, _ := unstructured.NestedString(manifest.Object, "spec", "names", "kind")
	claim, _, _ := unstructured.NestedString(manifest.Object, "spec", "claimNames", "kind")
	versions, _, _ := unstructured.NestedSlice(manifest.Object, "spec", "versions")
	return group == gvk.Group && (kind == gvk.Kind || claim == gvk.Kind) && slices.ContainsFunc(versions, func(item any) bool {
		version, _ := item.(map[string]any)
		served, _ := version["served"].(bool)
		return served && version["name"] == gvk.Version
	})
}

// resolve sets the proposal's change.
func (s *session) resolve(ctx context.Context, p *proposal) error {
	// Informers drop the applied configuration.
	stored, err := p.client.Get(ctx, p.manifest.GetName(), metav1.GetOptions{})
	if client.IgnoreNotFound(err) != nil {
		return p.errorf("cannot read the object: %v", err)
	}
	if err == nil {
		p.before = stored
		gitops.AddTrackingKeys(p.manifest, p.before)
	}
	if p.isDelete {
		return p.resolveDelete()
	}
	desired, err := apply.FoldStringData(p.manifest)
	switch {
	case err != nil:
	case p.before == nil:
		p.after = asCreated(desired)
	default:
		p.after, err = mergeManifest(desired, p.before)
	}
	if err != nil {
		return p.invalidf("%s", apierror.Text(err))
	}
	if reflect.DeepEqual(editable(p.before), editable(p.after)) {
		return nil
	}
	return s.validate(ctx, p)
}

// namespaceContents returns the deletions of the XRs and claims in the deleted namespaces.
func (s *session) namespaceContents(proposals []*proposal) (contents []*proposal) {
	for _, p := range proposals {
		name := p.manifest.GetName()
		if !p.isDelete || keyOf(p.manifest) != namespaceKey(name) {
			continue
		}
		for _, k := range s.kinds {
			for _, obj := range k.informer.List(name, nil) {
				if obj.GetNamespace() == name && !s.requested.Has(keyOf(obj)) {
					contents = append(contents, &proposal{manifest: obj, isDelete: true, kind: k.informer.Kind(), change: deletionOf(obj)})
				}
			}
		}
	}
	slices.SortFunc(contents, func(a, b *proposal) int { return compareKeys(keyOf(a.manifest), keyOf(b.manifest)) })
	return contents
}

func (p *proposal) resolveDelete() error {
	if p.before == nil {
		return p.errorf("cannot preview the deletion, because the object does not exist")
	}
	p.change = deletionOf(p.before)
	return nil
}

// configurationKinds change the behavior of the operator or the API server when they are stored.
var configurationKinds = []string{
	"CompositeResourceDefinition", "CustomResourceDefinition", "CompositionRevision", "Function", "Provider", "Configuration",
	"WatchPolicy", "ProtectionPolicy", "RolloutPolicy",
}

// warnOfLimits names the effects of a proposal that the preview omits.
func (s *session) warnOfLimits(p *proposal) {
	kind := p.kind.GVK.GroupKind()
	isPlatform := slices.ContainsFunc([]string{"crossplane.io", "crosswatch.io", "k8s.io"}, func(domain string) bool {
		return strings.HasSuffix(kind.Group, domain)
	})
	switch {
	case s.editsDefinition(p): // See addDefinition.
	case s.predictsCrossplane() && p.isDelete && kind == v1.GroupVersion.WithKind(v1.KindCompositeResourceDefinition).GroupKind(): // See definitionEffects.
	case isPlatform && slices.Contains(configurationKinds, kind.Kind):
		p.warnf("the effects of changing or deleting a %s are not previewed, except on XRs that require it", kind.Kind)
	case p.isDelete && kind == namespaceKey("").Kind:
		p.warnf("all objects in the namespace would be deleted, but only XRs, claims and their resources are previewed")
	case p.before != nil && p.after != nil && !s.view.Policy(kind).Differ(p.before, p.after):
		p.warnf("WatchPolicy %q ignores this change, so it takes effect when each XR is next reconciled", s.view.Policy(kind).Name)
	}
}

func (s *session) isComposition(p *proposal) bool {
	return p.kind.GVK.GroupKind() == v1.GroupVersion.WithKind(v1.KindComposition).GroupKind()
}

func (s *session) addComposition(ctx context.Context, p *proposal) (err error) {
	if !s.isComposition(p) {
		return nil
	}
	// The reference is immutable, but the proposal may not have been validated.
	ref, _, _ := unstructured.NestedStringMap(cmp.Or(p.before, p.manifest).Object, "spec", "compositeTypeRef")
	c := Composition{kind: schema.FromAPIVersionAndKind(ref["apiVersion"], ref["kind"]).GroupKind()}
	if p.after != nil {
		c.Object = &v1.Composition{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(p.after.Object, c.Object); err != nil {
			return p.invalidf("%v", err)
		}
		// The annotation is part of the hash, so a revert is recognized only with its new value.
		if err := recordApply(c.Object, p.manifest); err != nil {
			return err
		}
		c.Revisions, err = s.config.Revisions(ctx, s.config.Client, c.Object)
	}
	s.compositions[p.manifest.GetName()] = c
	return err
}
