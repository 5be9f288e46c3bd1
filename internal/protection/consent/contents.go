// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// PageSize is the limit of the lists with which a Checker searches for data. Without a limit, the API
// server rejects a list until it has started the kind's watch cache (KEP-4568).
const PageSize = 64

const (
	// maxCounted ends the search of a kind, so that a retried denial does not list a whole fleet.
	maxCounted = PageSize
	// maxDepth limits the search through owner references, which users can make cyclic.
	maxDepth = 32
)

var keptSecrets = Kind{Kind: "Secret", Resource: schema.GroupVersionResource{Version: "v1", Resource: "secrets"}, onlyKept: true}

// A Lister is store.Streamer. With an error, it yields either nil or the placeholder of an object that
// exceeds the limits for decoding it.
type Lister interface {
	Objects(ctx context.Context, resource schema.GroupVersionResource, namespace string, o metav1.ListOptions) iter.Seq2[*unstructured.Unstructured, error]
}

// A ReadError reports that a check could not read a kind or an API group.
type ReadError struct {
	// Subject names the kind or group. Unlike Err, it reveals nothing about objects.
	Subject string
	Err     error
}

func (e *ReadError) Error() string { return fmt.Sprintf("cannot read %s: %v", e.Subject, e.Err) }
func (e *ReadError) Unwrap() error { return e.Err }

func (k *check) namespaceDenial(ctx context.Context, namespace *unstructured.Unstructured) (string, error) {
	if namespace.GetDeletionTimestamp() != nil {
		return "", nil
	}
	served, err := k.discover(ctx)
	if err != nil {
		return "", err
	}
	k.listed = &listedXRs{lister: k.Lister, served: served, namespace: namespace.GetName()}
	var composites, resources []Kind
	for _, kind := range served.Kinds {
		switch {
		case !kind.namespaced:
		case kind.composite:
			composites = append(composites, kind)
		case k.rules.ProtectsKind(kind.GroupKind):
			resources = append(resources, kind)
		}
	}
	// The few kinds of XRs and claims decide most denials, which a GitOps tool keeps retrying.
	var failure error
	const copyOut = ", and copy the volumes and Secrets out of the namespace"
	for _, step := range []struct {
		kinds  []Kind
		remedy string
	}{
		{composites, fmt.Sprintf("run 'kubectl crosswatch prune -n %s --orphan --all-resources'", namespace.GetName()) + copyOut},
		{resources, "list those kinds, follow the advice that 'kubectl delete --dry-run=server' prints for each object" + copyOut},
		{[]Kind{keptSecrets}, "copy the Secrets out of the namespace: those with the label " + xr.LabelKeptFor + " may have the only password of an external resource that stays"},
	} {
		found, err := k.search(ctx, step.kinds, namespace.GetName())
		if found != "" {
			return fmt.Sprintf("deleting Namespace %q would remove resources that may contain data, including %s. To keep the data, %s. %s",
				namespace.GetName(), found, step.remedy, protection.HowToConfirm(namespaceKind.Kind, namespace.GetAnnotations())), nil
		}
		failure = errors.Join(failure, err)
	}
	denial, err := k.usageDenial(ctx, served, namespace)
	if denial != "" {
		return denial, nil
	}
	return "", errors.Join(failure, err, k.checkFailedGroups(served.Failed))
}

// checkFailedGroups ignores an aggregated API that no rule names, so that a broken metrics server does
// not deny the deletion of every namespace.
func (k *check) checkFailedGroups(failed sets.Set[string]) error {
	for _, group := range sets.List(failed) {
		if k.rules.NamesGroup(group) {
			return &ReadError{Subject: fmt.Sprintf("the kinds of API group %q", group), Err: errors.New("discovery failed")}
		}
	}
	return nil
}

// mrdDenial checks an MRD that no package owns. The deletion of its CRD bypasses admission, so the MRD
// stands for the protected composed resources of its kind.
func (k *check) mrdDenial(ctx context.Context, mrd *unstructured.Unstructured) (string, error) {
	served, err := k.discover(ctx)
	if err != nil {
		return "", err
	}
	resource := schema.ParseGroupResource(mrd.GetName())
	kinds := slices.DeleteFunc(served.Kinds, func(kind Kind) bool {
		return kind.Resource.GroupResource() != resource || !k.rules.ProtectsKind(kind.GroupKind)
	})
	found, err := k.search(ctx, kinds, metav1.NamespaceAll)
	if found == "" {
		return "", errors.Join(err, k.checkFailedGroups(served.Failed.Intersection(sets.New(resource.Group))))
	}
	// The user may not be allowed to see the objects.
	return fmt.Sprintf("deleting %s %q would remove composed resources that may contain data. To keep the data, delete it with --cascade=orphan. %s",
		mrd.GetKind(), mrd.GetName(), protection.HowToConfirm(mrd.GetKind(), mrd.GetAnnotations())), nil
}

// search returns the first kinds that have data, each with a count, or "". It can return both kinds
// and an error. It names no object, because any reader of the namespace can forge a check.
func (k *check) search(ctx context.Context, kinds []Kind, namespace string) (string, error) {
	counts, err := describeEach(kinds, func(kind Kind) (string, error) {
		n, err := k.searchKind(ctx, kind, namespace)
		if err != nil {
			err = &ReadError{Subject: "kind " + kind.String(), Err: err}
		}
		switch n {
		case 0:
			return "", err
		case maxCounted:
			return fmt.Sprintf("at least %d %s", n, kind), err
		}
		return fmt.Sprintf("%d %s", n, kind), err
	})
	return strings.Join(counts[:min(len(counts), namedKinds)], ", "), err
}

// describeEach calls describe concurrently. In the order of the items, it returns the texts that are not
// empty, and the first error.
func describeEach[T any](items []T, describe func(T) (string, error)) ([]string, error) {
	texts, errs := make([]string, len(items)), make([]error, len(items))
	// A context that ends would skip items, which would then look empty.
	workqueue.ParallelizeUntil(context.Background(), concurrentLists, len(items), func(i int) { texts[i], errs[i] = describe(items[i]) })
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" }), cmp.Or(errs...)
}

// searchKind keeps only one object and its XRs in memory, besides the outlines in k.listed.
func (k *check) searchKind(ctx context.Context, kind Kind, namespace string) (int, error) {
	found := 0
	tree := k.newCheck(k.rules)
	tree.listed = k.listed
	for obj, err := range k.Lister.Objects(ctx, kind.Resource, namespace, metav1.ListOptions{Limit: PageSize}) {
		if obj == nil {
			return found, k.ignoreUnusable(ctx, kind, err)
		}
		isPlaceholder := err != nil
		// The resources of an XR usually have adjacent names, and then share one read of it.
		if owner := metav1.GetControllerOfNoCopy(obj); owner == nil || tree.parents[owner.UID] == nil {
			clear(tree.parents)
		}
		var counts bool
		switch {
		case kind.onlyKept:
			counts, err = k.mustStay(obj), nil
		case isPlaceholder:
			counts, err = tree.lacksConsent(ctx, obj)
		default:
			counts, err = tree.countsAsData(ctx, kind, obj)
		}
		if err != nil {
			return found, err
		}
		if counts {
			found++
		}
		if found == maxCounted {
			break
		}
	}
	return found, nil
}

// mustStay reads only the Secret's metadata. No consent for its XR counts, because that deletion would keep it.
func (k *check) mustStay(secret *unstructured.Unstructured) bool {
	if xr.KeptFor(secret) == "" || protection.IsConfirmed(secret) || secret.GetDeletionTimestamp() != nil {
		return false
	}
	name := secret.GetAnnotations()[v1.AnnotationCompositionResourceName]
	return k.rules.Classify(protection.Subject{Object: secret, ResourceName: name}) != protection.Exempt
}

// lacksConsent decides on an object of which only the metadata can be read. It may have data, so it
// denies the deletion unless it or its XR is confirmed.
func (k *check) lacksConsent(ctx context.Context, placeholder *unstructured.Unstructured) (bool, error) {
	if protection.IsConfirmed(placeholder) {
		return false, nil
	}
	parent, _, err := k.parentOf(ctx, placeholder)
	if parent == nil {
		return true, err
	}
	released, err := k.isReleased(ctx, parent)
	return !released, err
}

// ignoreUnusable returns the error of a list, unless it shows that the kind has no composed objects.
func (k *check) ignoreUnusable(ctx context.Context, kind Kind, err error) error {
	if apierrors.IsForbidden(err) { // The operator cannot compose a kind that it may not list.
		return k.checkDefinition(ctx, kind)
	}
	if apierrors.IsNotFound(err) { // The CRD may have lost only this version.
		_, crdErr := k.Live.Resource(crdResource).Get(ctx, kind.Resource.GroupResource().String(), metav1.GetOptions{})
		if apierrors.IsNotFound(crdErr) {
			return nil
		}
	}
	return err
}

// checkDefinition returns an error if the XRD of a forbidden kind is being deleted. Its XRs and claims
// remain, but a foreground deletion removes the operator's role until the RBAC manager restores it.
func (k *check) checkDefinition(ctx context.Context, kind Kind) error {
	var xrds v1.CompositeResourceDefinitionList
	if err := k.Cache.List(ctx, &xrds, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("cannot list XRDs: %w", err)
	}
	isKind := func(defined xcrd.Kind) bool {
		return defined.Resource().GroupResource() == kind.Resource.GroupResource()
	}
	for i := range xrds.Items {
		xrd := &xrds.Items[i]
		if xrd.DeletionTimestamp != nil && slices.ContainsFunc(xcrd.KindsOf(xrd), isKind) {
			return fmt.Errorf("the list is forbidden while XRD %q is being deleted", xrd.Name)
		}
	}
	return nil
}

// countsAsData reports whether a listed object denies the deletion of its namespace or MRD. It does
// not rely on the status of the object's XR, whose shard may be down.
func (k *check) countsAsData(ctx context.Context, kind Kind, obj *unstructured.Unstructured) (bool, error) {
	if data, err := k.unreportedData(ctx, obj, ""); data.Count > 0 || err != nil {
		return data.Count > 0, err
	}
	_, scope, err := k.controllerClient(ctx, obj)
	if err != nil {
		return false, err
	}
	// Only a cluster-scoped XR can have another tenant than its resource, so most XRs need not be read.
	if scope == v1.ScopeNamespaced && (!k.hasData(nil, obj) || k.isListedAsReleased(ctx, obj)) {
		return false, nil
	}
	parent, hasXR, err := k.parentOf(ctx, obj)
	if err != nil || !k.hasData(parent, obj) {
		return false, err
	}
	switch {
	case !hasXR:
		return !hasCopiedAnnotation(obj), nil
	case parent == nil:
		// The garbage collector deletes the object, unless it has orphaned it since the list.
		current, err := k.Live.Resource(kind.Resource).Namespace(obj.GetNamespace()).Get(ctx, obj.GetName(), metav1.GetOptions{})
		if err != nil {
			return false, client.IgnoreNotFound(err)
		}
		return !isOwnedBy(current, metav1.GetControllerOfNoCopy(obj).UID), nil
	}
	released, err := k.isReleased(ctx, parent)
	if released && k.listed != nil {
		k.listed.releases.Add(1)
	}
	return !released, err
}

// hasData is also true for a managed resource that orphans, because its logins would be deleted.
func (k *check) hasData(parent, obj *unstructured.Unstructured) bool {
	if protection.IsConfirmed(obj) {
		return false
	}
	if protection.DeniedData(obj, "").Count > 0 {
		return true
	}
	isComposed := parent != nil || xr.New(obj, false).IsComposed()
	return isComposed && obj.GetDeletionTimestamp() == nil && k.rules.LosesData(parent, obj)
}

// isReleased reports whether an XR's resources are being deleted anyway, or the topmost XR in their
// namespace has a confirmation.
func (k *check) isReleased(ctx context.Context, x *unstructured.Unstructured) (bool, error) {
	confirmed := false
	for range maxDepth {
		if protection.IsCascading(x) {
			return true, nil
		}
		if x.GetNamespace() != "" {
			confirmed = protection.IsConfirmed(x)
		}
		parent, _, err := k.parentOf(ctx, x)
		if parent == nil {
			return confirmed, err
		}
		x = parent
	}
	return false, nil
}
