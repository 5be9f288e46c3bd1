// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
)

// Checker validates Functions and DeploymentRuntimeConfigs at admission. It is safe for concurrent
// use.
type Checker struct {
	client           client.Client
	namespace        string
	allowDevelopment bool
}

// NewChecker returns a Checker that performs dry runs in the namespace in which functions run. If
// allowDevelopment is true, it skips the installation checks for Functions that use the development
// runtime.
func NewChecker(c client.Client, namespace string, allowDevelopment bool) *Checker {
	return &Checker{client: c, namespace: namespace, allowDevelopment: allowDevelopment}
}

// Check returns the violations that prevent installing the Function, and a warning if its runtime
// config does not exist yet. err is non-nil if the check itself failed.
func (c *Checker) Check(ctx context.Context, fn *pkgv1.Function) (violations, warnings []string, err error) {
	if _, err := pkgv1.ParseResponseTTL(fn.Annotations[pkgv1.AnnotationResponseTTL]); err != nil {
		violations = append(violations, err.Error())
	}
	if c.allowDevelopment && isDevelopment(fn) {
		return violations, nil, nil
	}
	if err := validate(fn); err != nil {
		violations = append(violations, err.Error())
	}
	ref := fn.Spec.RuntimeConfigRef
	if ref == nil || ref.Name == defaultConfigName {
		return violations, nil, nil
	}
	err = c.client.Get(ctx, types.NamespacedName{Name: ref.Name}, &v1beta1.DeploymentRuntimeConfig{})
	switch {
	case apierrors.IsNotFound(err):
		return violations, []string{configNotFound(ref.Name).Error()}, nil
	case err != nil:
		return nil, nil, fmt.Errorf("cannot get DeploymentRuntimeConfig %q: %w", ref.Name, err)
	}
	return violations, nil, nil
}

// CheckConfig dry-runs the objects that config would produce for a sample function. Invalid objects
// are violations; rejections that depend on cluster state are warnings. err is non-nil if the check
// itself failed.
func (c *Checker) CheckConfig(ctx context.Context, config *v1beta1.DeploymentRuntimeConfig) (violations, warnings []string, err error) {
	revision := &pkgv1.FunctionRevision{
		ObjectMeta: metav1.ObjectMeta{
			Name:            "crosswatch-check",
			OwnerReferences: []metav1.OwnerReference{{APIVersion: functionKind.GroupVersion().String(), Kind: functionKind.Kind, Name: "check", Controller: ptr.To(true)}},
		},
		Spec: pkgv1.FunctionRevisionSpec{RevisionSpec: pkgv1.RevisionSpec{Image: "registry.example.org/function:v1.0.0"}},
	}
	account, _ := buildServiceAccount(revision, config)
	for _, object := range []client.Object{account, buildService(revision, revision.Name, config), buildDeployment(revision, config, account.Name, "")} {
		problem, warning, err := apierror.ClassifyDryRun(c.dryRun(ctx, object))
		if err != nil {
			return nil, nil, fmt.Errorf("cannot dry-run %s: %w", describe(object), err)
		}
		if problem != "" {
			violations = append(violations, fmt.Sprintf("the API server rejected the generated %s: %s", kindOf(object), problem))
		}
		if warning != "" {
			warnings = append(warnings, fmt.Sprintf("the API server rejected the generated %s for a sample image from registry.example.org: %s", kindOf(object), warning))
		}
	}
	return violations, warnings, nil
}

// dryRun applies the object without persisting it.
func (c *Checker) dryRun(ctx context.Context, object client.Object) error {
	object.SetNamespace(c.namespace)
	gvk, err := apiutil.GVKForObject(object, c.client.Scheme())
	if err != nil {
		return err
	}
	request, err := toApplyConfiguration(object, gvk)
	if err != nil {
		return err
	}
	return c.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(request), client.FieldOwner(fieldManager), client.ForceOwnership, client.DryRunAll)
}
