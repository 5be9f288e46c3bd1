// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"fmt"

	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/storepolicy"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/xr/annotation"
)

// compositionValidator performs the checks that the CRD schema cannot. Missing XRDs, Functions,
// kinds and RBAC permissions are only warnings, because they may be installed later.
func compositionValidator(c client.Client, d store.Discovery) validator[v1.Composition] {
	s := &referenceChecker{client: c, discovery: d}
	return func(ctx context.Context, composition *v1.Composition) (validationResult, error) {
		out := validationResult{violations: compositionViolations(composition), warnings: unselectiveSecretRequirements(composition)}
		if _, err := schema.ParseGroupVersion(composition.Spec.CompositeTypeRef.APIVersion); err != nil {
			return out, nil //nolint:nilerr // reported as a violation
		}
		for _, check := range []func(context.Context, *v1.Composition) ([]string, error){s.checkType, s.missingFunctions, s.missingKinds} {
			missing, err := check(ctx, composition)
			if err != nil {
				return validationResult{}, err
			}
			out.warnings = append(out.warnings, missing...)
		}
		return out, nil
	}
}

func compositionViolations(composition *v1.Composition) (violations []string) {
	if invalid := utilvalidation.IsValidLabelValue(composition.Name); len(invalid) > 0 {
		violations = []string{fmt.Sprintf("the Composition's name must be a valid label value to create revisions: %s; create it under a shorter name", invalid[0])}
	}
	violations = append(violations, annotation.Violations(v1.KindComposition, composition.Annotations)...)
	if _, err := schema.ParseGroupVersion(composition.Spec.CompositeTypeRef.APIVersion); err != nil {
		violations = append(violations, "spec.compositeTypeRef.apiVersion: "+err.Error())
	}
	return violations
}

// unselectiveSecretRequirements returns a warning for each requirement of Secrets that has no selector, as when a chart renders a
// missing value. It is no violation, because a package and a restore drop an empty matchLabels.
func unselectiveSecretRequirements(composition *v1.Composition) (warnings []string) {
	for _, step := range composition.Spec.Pipeline {
		if step.Requirements == nil {
			continue
		}
		for _, r := range step.Requirements.RequiredResources {
			if r.APIVersion != "v1" || r.Kind != "Secret" || r.Name != nil || r.MatchLabels != nil {
				continue
			}
			where := "all namespaces"
			if namespace := ptr.Deref(r.Namespace, ""); namespace != "" {
				where = fmt.Sprintf("namespace %q", namespace)
			}
			warnings = append(warnings, fmt.Sprintf("step %q: requirement %q has neither name nor matchLabels, so it matches every Secret in %s: "+
				"set one of them, or write matchLabels: {} if you mean that", step.Step, r.RequirementName, where))
		}
	}
	return warnings
}

// referenceChecker checks the objects and kinds that a Composition references.
type referenceChecker struct {
	client    client.Client // reads from the cache
	discovery store.Discovery
}

// checkType returns a warning if spec.compositeTypeRef matches no XRD's referenceable version,
// or if that XRD does not support the deletion policy.
func (c *referenceChecker) checkType(ctx context.Context, composition *v1.Composition) ([]string, error) {
	xrds := &v1.CompositeResourceDefinitionList{}
	if err := c.client.List(ctx, xrds); err != nil {
		return nil, fmt.Errorf("cannot list XRDs: %w", err)
	}
	ref := composition.Spec.CompositeTypeRef
	wanted := schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind)
	for i := range xrds.Items {
		switch gvk := xrds.Items[i].GetCompositeGroupVersionKind(); {
		case gvk == wanted:
			return ignoredPolicy(composition, &xrds.Items[i]), nil
		case gvk.GroupKind() == wanted.GroupKind():
			return []string{fmt.Sprintf("spec.compositeTypeRef: no XR will use this Composition: the referenceable version of XRD %q is %q, not %q",
				xrds.Items[i].Name, gvk.Version, wanted.Version)}, nil
		}
	}
	return []string{fmt.Sprintf("spec.compositeTypeRef: no XRD defines %s yet", formatKind(wanted))}, nil
}

// ignoredPolicy returns a warning if the Composition has a deletion policy that the XRD's XRs ignore.
func ignoredPolicy(c *v1.Composition, xrd *v1.CompositeResourceDefinition) []string {
	policy := c.Spec.DeletionPolicy
	if policy == "" || policy == v1.DeletionBackground || xrd.GetScope() != v1.ScopeLegacyCluster ||
		c.Spec.CompositeTypeRef.GroupVersionKind() != xrd.GetCompositeGroupVersionKind() {
		return nil
	}
	return []string{fmt.Sprintf("Composition %q: spec.deletionPolicy %s is ignored, because XRD %q has the scope LegacyCluster: "+
		"order the deletion with Usages, or use an XRD of another scope", c.Name, policy, xrd.Name)}
}

func (c *referenceChecker) missingFunctions(ctx context.Context, composition *v1.Composition) ([]string, error) {
	var missing []string
	for _, step := range composition.Spec.Pipeline {
		if step.Function != "" {
			continue // It is installed on demand.
		}
		name := step.FunctionRef.Name
		fn := &pkgv1.Function{}
		err := c.client.Get(ctx, types.NamespacedName{Name: name}, fn)
		switch {
		case apierrors.IsNotFound(err), metav1.HasAnnotation(fn.ObjectMeta, pkgv1.AnnotationDigestParent):
			missing = append(missing, fmt.Sprintf("step %q: Function %q is not installed yet", step.Step, name))
		case err != nil:
			return nil, fmt.Errorf("cannot get Function %q: %w", name, err)
		}
	}
	return missing, nil
}

// missingKinds returns a warning for each required resource or schema that cannot be read.
func (c *referenceChecker) missingKinds(ctx context.Context, composition *v1.Composition) ([]string, error) {
	policies, err := c.policies(ctx)
	if err != nil {
		return nil, err
	}
	var missing []string
	for _, step := range composition.Spec.Pipeline {
		for _, r := range requirementsOf(step) {
			message, err := c.checkRequirement(ctx, r, policies)
			if err != nil {
				return nil, err
			}
			if message != "" {
				missing = append(missing, fmt.Sprintf("step %q: requirement %q: %s", step.Step, r.name, message))
			}
		}
	}
	return missing, nil
}

func (c *referenceChecker) policies(ctx context.Context) (*store.Policies, error) {
	all := &v1alpha1.WatchPolicyList{}
	if err := c.client.List(ctx, all); err != nil {
		return nil, fmt.Errorf("cannot list WatchPolicies: %w", err)
	}
	return storepolicy.CompileAll(all.Items), nil
}

// requirement is a kind that a step requires.
type requirement struct {
	name     string
	gvk      schema.GroupVersionKind
	isSchema bool // requires the schema instead of objects
	// lacksNamespace is true if the selector has a name but no namespace.
	lacksNamespace bool
}

func requirementsOf(step v1.PipelineStep) []requirement {
	if step.Requirements == nil {
		return nil
	}
	var all []requirement
	for _, r := range step.Requirements.RequiredResources {
		if ptr.Equal(r.Name, new("")) {
			continue // It matches nothing, so the kind is never read.
		}
		all = append(all, requirement{
			name: r.RequirementName, gvk: schema.FromAPIVersionAndKind(r.APIVersion, r.Kind), lacksNamespace: r.Name != nil && ptr.Deref(r.Namespace, "") == "",
		})
	}
	for _, r := range step.Requirements.RequiredSchemas {
		all = append(all, requirement{name: r.RequirementName, gvk: schema.FromAPIVersionAndKind(r.APIVersion, r.Kind), isSchema: true})
	}
	return all
}

// checkRequirement returns the reason why the requirement cannot be read, or "" if it can.
func (c *referenceChecker) checkRequirement(ctx context.Context, r requirement, policies *store.Policies) (string, error) {
	kind, err := store.Resolve(ctx, c.discovery, r.gvk)
	switch {
	case apierrors.IsNotFound(err):
		return fmt.Sprintf("the API server does not serve %s yet", formatKind(r.gvk)), nil
	case err != nil:
		return "", err
	case r.isSchema:
		return "", nil
	case kind.Namespaced && r.lacksNamespace:
		return fmt.Sprintf("the selector matches no objects: %s is namespaced, but no namespace is set", formatKind(r.gvk)), nil
	}
	resource := kind.Resource.GroupResource()
	namespaces := policies.Of(r.gvk.GroupKind()).Selection.Namespaces
	if !kind.Namespaced || len(namespaces) == 0 {
		namespaces = []string{""}
	}
	for _, verb := range []string{"list", "watch"} {
		allowed, err := c.isAllowed(ctx, verb, resource, namespaces)
		if err != nil {
			return "", err
		}
		if !allowed {
			return fmt.Sprintf("%s cannot be watched: %s", formatKind(r.gvk), watch.ForbiddenMessage(verb, resource)), nil
		}
	}
	return "", nil
}

// isAllowed reports whether the operator is authorized for the verb in all of the namespaces.
func (c *referenceChecker) isAllowed(ctx context.Context, verb string, resource schema.GroupResource, namespaces []string) (bool, error) {
	for _, namespace := range namespaces {
		review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
			ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: verb, Group: resource.Group, Resource: resource.Resource, Namespace: namespace},
		}}
		if err := c.client.Create(ctx, review); err != nil {
			return false, fmt.Errorf("cannot check whether the operator can %s %s: %w", verb, resource, err)
		}
		if !review.Status.Allowed {
			return false, nil
		}
	}
	return true, nil
}

func formatKind(gvk schema.GroupVersionKind) string {
	return fmt.Sprintf("kind %q of %s", gvk.Kind, gvk.GroupVersion())
}
