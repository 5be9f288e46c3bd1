// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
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

// errorf returns an API error that names the object.
func (p *proposal) errorf(code int32, format string, args ...any) error {
	reasons := map[int32]metav1.StatusReason{
		http.StatusBadRequest: metav1.StatusReasonBadRequest, http.StatusUnprocessableEntity: metav1.StatusReasonInvalid,
		http.StatusFailedDependency: queryv1alpha1.ReasonCannotPreview,
	}
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: code, Reason: reasons[code],
		Message: identify(p.manifest).String() + ": " + fmt.Sprintf(format, args...),
	}}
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
	resolving.SetLimit(MaxWorkers / maxRequests)
	for i, p := range proposals {
		resolving.Go(func() error {
			errs[i] = recovering(ctx, func() error { return s.resolve(ctx, p) })
			return errs[i]
		})
	}
	if resolving.Wait() != nil {
		return nil, cmp.Or(errs...) // The first in request order, so that the message is stable.
	}
	proposals = append(proposals, s.namespaceContents(ctx, proposals)...)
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
	effects, err := s.definitionEffects()
	for _, p := range effects {
		s.proposed[keyOf(p.manifest)] = p.change
	}
	return append(proposals, effects...), err
}

func proposalsOf(request *queryv1alpha1.DiffRequest) ([]*proposal, error) {
	proposals := make([]*proposal, 0, len(request.Apply)+len(request.Delete))
	for _, manifest := range request.Apply {
		proposals = append(proposals, &proposal{manifest: &unstructured.Unstructured{Object: editable(manifest)}})
	}
	for _, o := range request.Delete {
		proposals = append(proposals, &proposal{isDelete: true, manifest: &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": o.APIVersion, "kind": o.Kind, "metadata": map[string]any{"namespace": o.Namespace, "name": o.Name},
		}}})
	}
	if len(proposals) == 0 {
		return nil, apierrors.NewBadRequest("the request proposes no change: set apply or delete")
	}
	for i, p := range proposals {
		if prefix := p.manifest.GetGenerateName(); prefix != "" && p.manifest.GetName() == "" {
			p.manifest.SetName(fmt.Sprintf("%sx%04d", prefix, i)) // The name must be the same on each page.
		}
		if gvk := p.manifest.GroupVersionKind(); gvk.Version == "" || gvk.Kind == "" || p.manifest.GetName() == "" {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("object %d of the request needs an apiVersion, a kind and a name", i+1))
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
			return p.errorf(http.StatusBadRequest, "the object is proposed more than once")
		}
		s.requested.Insert(keyOf(p.manifest))
	}
	return nil
}

// notServed returns the error for a proposal of an unknown kind.
func (p *proposal) notServed(all []*proposal) error {
	gvk := p.manifest.GroupVersionKind()
	if slices.ContainsFunc(all, func(other *proposal) bool { return defines(other.manifest, gvk) }) {
		return p.errorf(http.StatusFailedDependency, "the same change defines its kind: apply the CRD or XRD first")
	}
	return p.errorf(http.StatusBadRequest, "the API server does not serve kind %q of %s: correct the manifest, or install the CRD or XRD first",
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
	if allowed, err := s.isAllowed(ctx, "list", p); err != nil || !allowed {
		p.resolveUnreadable()
		return err
	}
	// Informers drop the applied configuration, and the operator lacks the get verb for some kinds.
	stored, err := p.client.List(ctx, metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector("metadata.name", p.manifest.GetName()).String()})
	if err != nil {
		return p.errorf(http.StatusInternalServerError, "cannot read the object: %v", err)
	}
	if len(stored.Items) > 0 {
		p.before = &stored.Items[0]
		gitops.AddTrackingKeys(p.manifest, p.before)
	}
	if p.isDelete {
		return s.resolveDelete(ctx, p)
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
		return p.errorf(http.StatusUnprocessableEntity, "%s", apierror.Text(err))
	}
	if reflect.DeepEqual(editable(p.before), editable(p.after)) {
		return nil
	}
	return s.validate(ctx, p)
}

// resolveUnreadable handles an object that the operator is not allowed to read. No XR can require
// such an object, but its deletion still counts as a change.
func (p *proposal) resolveUnreadable() {
	outcome := "skipped"
	if p.isDelete {
		p.before, outcome = p.manifest, "assumed to exist"
	}
	p.warnf("%s, because the operator is not allowed to read %s", outcome, p.kind.Resource.GroupResource())
}

// namespaceContents returns the deletions of the XRs and claims in the deleted namespaces.
func (s *session) namespaceContents(ctx context.Context, proposals []*proposal) (contents []*proposal) {
	for _, p := range proposals {
		name := p.manifest.GetName()
		if !p.isDelete || keyOf(p.manifest) != namespaceKey(name) {
			continue
		}
		for _, k := range s.kinds {
			kind, objects, err := s.listNamespace(ctx, k, name)
			if err != nil {
				s.partial.Store(true)
				p.warnf("cannot list its objects of kind %s: %v", k.gvk.Kind, err)
			}
			for _, obj := range objects {
				if obj.GetNamespace() == name && !s.requested.Has(keyOf(obj)) {
					contents = append(contents, &proposal{manifest: obj, isDelete: true, kind: kind, change: deletionOf(obj)})
				}
			}
		}
	}
	slices.SortFunc(contents, func(a, b *proposal) int { return compareKeys(keyOf(a.manifest), keyOf(b.manifest)) })
	return contents
}

func (s *session) resolveDelete(ctx context.Context, p *proposal) error {
	if p.before == nil {
		return p.errorf(http.StatusBadRequest, "cannot preview the deletion, because the object does not exist")
	}
	// The deletion webhook checks the operator's requests only if they have a composer's options.
	p.change = s.tryDeletion(ctx, p.client, p.before, metav1.DeleteOptions{GracePeriodSeconds: new(int64(0))})
	return nil
}

// tryDeletion is like deletionOf, but also reports a WatchPolicy's denial. Only a dry run reaches the
// requirements of all shards. Its other failures do not show what the deletion would do.
func (s *session) tryDeletion(ctx context.Context, client dynamic.ResourceInterface, obj *unstructured.Unstructured, options metav1.DeleteOptions) change {
	c := deletionOf(obj)
	if c.delay == "" && s.config.Engine.DeniesDeletions() {
		options.DryRun = dryRun
		if err := client.Delete(ctx, obj.GetName(), options); apierrors.IsConflict(err) && apierror.IsWebhookDenial(err) {
			c.delay = apierror.Text(err)
		}
	}
	return c
}

// validate replaces p.after with the result of a dry run, which adds defaults and validates it.
func (s *session) validate(ctx context.Context, p *proposal) error {
	verb := "patch"
	if p.before == nil {
		verb = "create"
	}
	allowed, err := s.isAllowed(ctx, verb, p)
	if err != nil {
		return err
	}
	if !allowed {
		p.warnf("not fully validated, because the operator is not allowed to %s %s", verb, p.kind.Resource.GroupResource())
		return s.applySchema(ctx, p)
	}
	admitted, err := p.dryRun(ctx)
	switch {
	case err == nil:
		p.after = admitted
		return nil
	case apierrors.IsNotFound(err) && s.requested.Has(namespaceKey(p.manifest.GetNamespace())):
		p.warnf("not fully validated, because its namespace does not exist yet")
		return s.applySchema(ctx, p)
	case apierrors.IsInvalid(err), apierrors.IsBadRequest(err), apierror.IsWebhookDenial(err):
		return p.errorf(http.StatusUnprocessableEntity, "%s", p.rejection(err))
	}
	return p.errorf(http.StatusBadRequest, "the dry run failed: %s", p.rejection(err))
}

// rejection returns the text of an error, which can quote the whole object, without Secret values.
func (p *proposal) rejection(err error) string {
	// The error for an unknown field in a patch begins with a copy of the patched object.
	if i := strings.LastIndex(err.Error(), "strict decoding error: "); i >= 0 && !apierror.IsWebhookDenial(err) {
		return err.Error()[i:]
	}
	return apierror.Text(apply.RedactSecretError(err, p.after))
}

func (p *proposal) dryRun(ctx context.Context) (*unstructured.Unstructured, error) {
	if p.before == nil {
		return p.client.Create(ctx, p.manifest, metav1.CreateOptions{DryRun: dryRun, FieldValidation: metav1.FieldValidationStrict})
	}
	patch, err := client.MergeFrom(p.before).Data(p.after)
	if err != nil {
		return nil, err
	}
	return p.client.Patch(ctx, p.before.GetName(), types.MergePatchType, patch,
		metav1.PatchOptions{DryRun: dryRun, FieldValidation: metav1.FieldValidationStrict})
}

// isAllowed reports whether the operator may make a request. It needs only read access to required
// kinds, and a denied attempt would look like an intrusion in the audit log. A user's request is always
// sent, so that its error names the permission.
func (s *session) isAllowed(ctx context.Context, verb string, p *proposal) (bool, error) {
	if s.baseline != nil {
		return true, nil
	}
	attributes := authorizationv1.ResourceAttributes{
		Verb: verb, Group: p.kind.Resource.Group, Resource: p.kind.Resource.Resource, Namespace: p.manifest.GetNamespace(),
	}
	if allowed, ok := s.permissions.Load(attributes); ok {
		return allowed.(bool), nil
	}
	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: attributes.DeepCopy()}}
	if err := s.config.Client.Create(ctx, review, client.DryRunAll); err != nil {
		return false, fmt.Errorf("cannot check the operator's permissions: %w", err)
	}
	s.permissions.Store(attributes, review.Status.Allowed)
	return review.Status.Allowed, nil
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
	case s.predictsCrossplane() && p.isDelete && kind == s.config.Group.WithKind(v1.KindCompositeResourceDefinition).GroupKind(): // See definitionEffects.
	case isPlatform && slices.Contains(configurationKinds, kind.Kind):
		p.warnf("the effects of changing or deleting a %s are not previewed, except on XRs that require it", kind.Kind)
	case p.isDelete && kind == namespaceKey("").Kind:
		p.warnf("all objects in the namespace would be deleted, but only XRs, claims and their resources are previewed")
	case p.before != nil && p.after != nil && !s.view.Policy(kind).Differ(p.before, p.after):
		p.warnf("WatchPolicy %q ignores this change, so it takes effect when each XR is next reconciled", s.view.Policy(kind).Name)
	}
}

func (s *session) isComposition(p *proposal) bool {
	return p.kind.GVK.GroupKind() == s.config.Group.WithKind(v1.KindComposition).GroupKind()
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
			return p.errorf(http.StatusUnprocessableEntity, "%v", err)
		}
		// The annotation is part of the hash, so a revert is recognized only with its new value.
		if err := recordApply(c.Object, p.manifest); err != nil {
			return err
		}
		c.Revisions, err = s.config.Revisions(ctx, s.config.Client, s.config.Group, c.Object)
	}
	s.compositions[p.manifest.GetName()] = c
	return err
}
