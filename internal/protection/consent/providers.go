// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/metadata"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/managedkind"
	"github.com/crosswatch-io/crosswatch/internal/protection"
)

// namedKinds limits the kinds that a denial names.
const namedKinds = 3

var (
	crdResource      = extv1.SchemeGroupVersion.WithResource("customresourcedefinitions")
	mrdResource      = extv1alpha1.GroupVersion.WithResource("managedresourcedefinitions")
	revisionResource = pkgv1.GroupVersion.WithResource("providerrevisions")

	mrdKind = schema.GroupKind{Group: mrdResource.Group, Kind: extv1alpha1.ManagedResourceDefinitionKind}

	// providerKinds own the CRDs of managed resources.
	providerKinds = sets.New(
		schema.GroupKind{Group: pkgv1.GroupVersion.Group, Kind: pkgv1.KindProvider},
		schema.GroupKind{Group: pkgv1.GroupVersion.Group, Kind: pkgv1.KindProviderRevision},
		mrdKind,
	)
)

// IsUnpackagedMRD is a CEL expression that is true for the deletion of an MRD that no package owns.
var IsUnpackagedMRD = fmt.Sprintf(
	`(request.kind.group == %q && request.kind.kind == %q && !oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.apiVersion.startsWith(%q)))`,
	mrdKind.Group, mrdKind.Kind, pkgv1.GroupVersion.Group+"/")

func isUnpackagedMRD(obj client.Object) bool {
	return obj.GetObjectKind().GroupVersionKind().GroupKind() == mrdKind && !pkgv1.IsOwnedByPackage(obj)
}

// Providers checks the deletions of Providers, ProviderRevisions and their ManagedResourceDefinitions
// (MRDs). It is safe for concurrent use. All fields are required.
type Providers struct {
	// Cache holds MRDs. It only supplies the version to list, which saves reading each schema.
	Cache client.Reader
	// Live reads from the API server.
	Live client.Reader
	// Metadata must have no client-side rate limit, because a provider can have a thousand kinds.
	Metadata metadata.Interface
}

// Denial returns why the deletion of obj is denied, or "" if it is allowed or obj has another kind.
// obj must have its kind set. A request that fails is a denial too, because it can fail forever: the
// operator may lack access to a kind, and a conversion webhook is down while its provider is.
func (p *Providers) Denial(ctx context.Context, obj client.Object, policy metav1.DeletionPropagation) string {
	kind := obj.GetObjectKind().GroupVersionKind().GroupKind()
	if !providerKinds.Has(kind) || isUnpackagedMRD(obj) || policy == metav1.DeletePropagationOrphan || protection.IsConfirmed(obj) {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	loss := p.loss(ctx, kind.Kind, obj)
	if loss == "" {
		return ""
	}
	return fmt.Sprintf("%s %q %s. To keep them, delete it with --cascade=orphan: see docs/compose/packages.md#rename-or-reinstall-a-provider. %s",
		kind.Kind, obj.GetName(), loss, protection.HowToConfirm(kind.Kind, obj.GetAnnotations()))
}

// loss describes what the deletion of the target would destroy, or returns "".
func (p *Providers) loss(ctx context.Context, kind string, target metav1.Object) string {
	var found []string
	own, family, err := p.crdsOf(ctx, kind, target)
	if err == nil {
		found, err = p.managedResources(ctx, own)
	}
	if cause := describeResources(found, err); cause != "" {
		return cause + ". Deleting it can delete them with their CRDs, and they may contain data"
	}
	if cause := describeResources(p.managedResources(ctx, family)); cause != "" {
		return "defines the ProviderConfigs of a family that " + cause + ". Deleting it deletes the ProviderConfigs, which those resources need"
	}
	return ""
}

// describeResources turns a result of managedResources into a predicate, or "" if there are none.
func describeResources(found []string, err error) string {
	switch {
	case len(found) > namedKinds:
		return fmt.Sprintf("has managed resources of %d kinds, including %s", len(found), strings.Join(found[:namedKinds], ", "))
	case len(found) > 0:
		return "has managed resources: " + strings.Join(found, ", ")
	case err != nil:
		return "may have managed resources: " + err.Error()
	}
	return ""
}

// managedResources returns a count and a name for each of the CRDs that has managed resources, sorted
// by name. It also returns the first error, and the result is then incomplete.
func (p *Providers) managedResources(ctx context.Context, crds []string) ([]string, error) {
	slices.Sort(crds)
	return describeEach(crds, func(name string) (string, error) {
		n, err := p.count(ctx, name)
		if n == 0 {
			return "", err
		}
		return fmt.Sprintf("%d %s", n, name), err
	})
}

// count returns the number of managed resources of a CRD.
func (p *Providers) count(ctx context.Context, name string) (int64, error) {
	key := client.ObjectKey{Name: name}
	mrd := &extv1alpha1.ManagedResourceDefinition{}
	if p.Cache.Get(ctx, key, mrd, client.UnsafeDisableDeepCopy) == nil {
		// The MRD can have a version that its CRD does not serve yet.
		if n, err := managedkind.Count(ctx, p.Metadata, managedkind.OfMRD(mrd)); !apierrors.IsNotFound(err) {
			return n, err
		}
	}
	crd := &extv1.CustomResourceDefinition{}
	if err := p.Live.Get(ctx, key, crd); client.IgnoreNotFound(err) != nil {
		return 0, fmt.Errorf("cannot get CRD %q: %w", name, err)
	}
	if !apihelpers.IsCRDConditionTrue(crd, extv1.Established) || !managedkind.IsManaged(crd.Spec.Names.Kind) {
		return 0, nil
	}
	return managedkind.Count(ctx, p.Metadata, managedkind.OfCRD(crd))
}

// crdsOf returns the names of the CRDs that depend on the target. If they define ProviderConfigs, it
// also returns the other CRDs of the target's family.
func (p *Providers) crdsOf(ctx context.Context, kind string, target metav1.Object) (own, family []string, err error) {
	if kind == extv1alpha1.ManagedResourceDefinitionKind {
		crd, err := p.Metadata.Resource(crdResource).Get(ctx, target.GetName(), metav1.GetOptions{})
		switch {
		case apierrors.IsNotFound(err):
			return nil, nil, nil
		case err != nil:
			return nil, nil, fmt.Errorf("cannot get its CRD: %w", err)
		case !isOwnedBy(crd, target.GetUID()):
			return nil, nil, nil
		}
		return []string{crd.Name}, nil, nil
	}
	// A revision is created before its MRDs, and an MRD before its CRD, so this order misses no owner.
	var lists [3]*metav1.PartialObjectMetadataList
	for i, resource := range []schema.GroupVersionResource{crdResource, mrdResource, revisionResource} {
		if lists[i], err = p.Metadata.Resource(resource).List(ctx, metav1.ListOptions{}); err != nil {
			return nil, nil, fmt.Errorf("cannot list %s: %w", resource.GroupResource(), err)
		}
	}
	crds, mrds, revisions := lists[0].Items, lists[1].Items, lists[2].Items
	deleted := withRevisions(target.GetUID(), revisions)
	own = dependentCRDs(deleted, crds, mrds)
	if !slices.ContainsFunc(own, definesProviderConfigs) {
		return own, nil, nil
	}
	family = dependentCRDs(familyOf(deleted, revisions), crds, mrds)
	return own, slices.DeleteFunc(family, sets.New(own...).Has), nil
}

func definesProviderConfigs(crd string) bool {
	resource := schema.ParseGroupResource(crd).Resource
	return resource == "providerconfigs" || resource == "clusterproviderconfigs"
}

// withRevisions returns the UID of a Provider or a revision, and those of the revisions that it owns.
func withRevisions(target types.UID, revisions []metav1.PartialObjectMetadata) sets.Set[types.UID] {
	all := sets.New(target)
	for i := range revisions {
		if isOwnedBy(&revisions[i], target) {
			all.Insert(revisions[i].UID)
		}
	}
	return all
}

// familyOf returns the UIDs of the revisions that are in a family with one of the members, and those
// of their Providers. Only a revision has the label, which it copies from its package's metadata.
func familyOf(members sets.Set[types.UID], revisions []metav1.PartialObjectMetadata) sets.Set[types.UID] {
	names := sets.New[string]()
	for i := range revisions {
		if name := revisions[i].Labels[pkgv1.LabelProviderFamily]; name != "" && members.Has(revisions[i].UID) {
			names.Insert(name)
		}
	}
	family := sets.New[types.UID]()
	for i := range revisions {
		if !names.Has(revisions[i].Labels[pkgv1.LabelProviderFamily]) {
			continue
		}
		family.Insert(revisions[i].UID)
		if provider := metav1.GetControllerOfNoCopy(&revisions[i]); provider != nil {
			family.Insert(provider.UID)
		}
	}
	return family
}

// dependentCRDs returns the names of the CRDs that depend on the Providers and revisions.
func dependentCRDs(deleted sets.Set[types.UID], crds, mrds []metav1.PartialObjectMetadata) []string {
	mrdsByName := make(map[string]*metav1.PartialObjectMetadata, len(mrds))
	for i := range mrds {
		mrdsByName[mrds[i].Name] = &mrds[i]
	}
	var names []string
	for i := range crds {
		// A CRD stays for as long as the MRD that owns it.
		definition := &crds[i]
		if mrd := mrdsByName[definition.Name]; mrd != nil && isOwnedBy(definition, mrd.UID) {
			definition = mrd
		}
		if dependsOn(definition, deleted) {
			names = append(names, definition.Name)
		}
	}
	return names
}

// dependsOn reports whether a deleted object controls the definition, or owns it while no other
// Provider or controller does. An inactive revision does not count as the remaining owner, because
// one command can delete several revisions.
func dependsOn(definition metav1.Object, deleted sets.Set[types.UID]) bool {
	var owned, kept bool
	for _, owner := range definition.GetOwnerReferences() {
		switch isController := ptr.Deref(owner.Controller, false); {
		case !deleted.Has(owner.UID):
			kept = kept || isController || owner.Kind == pkgv1.KindProvider
		case isController:
			return true
		default:
			owned = true
		}
	}
	return owned && !kept
}

func isOwnedBy(obj metav1.Object, owner types.UID) bool {
	return slices.ContainsFunc(obj.GetOwnerReferences(), func(ref metav1.OwnerReference) bool { return ref.UID == owner })
}
