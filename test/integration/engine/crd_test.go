// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"context"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func kindOf(crd *apiextensionsv1.CustomResourceDefinition, version string) schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: crd.Spec.Group, Version: version, Kind: crd.Spec.Names.Kind}
}

// newCRD returns a CRD in its own API group. All versions are served and the first is stored.
func newCRD(kind string, scope apiextensionsv1.ResourceScope, versions ...string) *apiextensionsv1.CustomResourceDefinition {
	preserve := true
	plural := strings.ToLower(kind) + "s"
	group := plural + ".example.org"
	crd := &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{Name: plural + "." + group},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: group,
			Scope: scope,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Plural: plural, Kind: kind},
		},
	}
	for i, version := range versions {
		crd.Spec.Versions = append(crd.Spec.Versions, apiextensionsv1.CustomResourceDefinitionVersion{
			Name: version, Served: true, Storage: i == 0,
			Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{
				Type: "object", XPreserveUnknownFields: &preserve,
			}},
		})
	}
	return crd
}

// install creates a CRD for the duration of the test and notifies the engine. It retries while an
// earlier test's CRD is terminating.
func (fx *fixture) install(kind string, scope apiextensionsv1.ResourceScope, versions ...string) *apiextensionsv1.CustomResourceDefinition {
	fx.t.Helper()
	crd := newCRD(kind, scope, versions...)
	var err error
	fx.eventually(func() bool {
		err = fx.client.Create(fx.t.Context(), crd)
		return !apierrors.IsAlreadyExists(err)
	}, func() string { return err.Error() })
	must(fx.t, err)
	fx.t.Cleanup(func() {
		must(fx.t, client.IgnoreNotFound(fx.client.Delete(context.WithoutCancel(fx.t.Context()), newCRD(kind, scope))))
	})
	fx.notifyCRDChanged(crd)
	return crd
}

// updateCRD updates the CRD and notifies the engine.
func (fx *fixture) updateCRD(crd *apiextensionsv1.CustomResourceDefinition, change func()) {
	fx.t.Helper()
	fx.eventually(func() bool {
		must(fx.t, fx.client.Get(fx.t.Context(), client.ObjectKeyFromObject(crd), crd))
		change()
		return fx.client.Update(fx.t.Context(), crd) == nil
	}, func() string { return "cannot update the CRD" })
	fx.notifyCRDChanged(crd)
}

// uninstall deletes the CRD and waits for its removal.
func (fx *fixture) uninstall(crd *apiextensionsv1.CustomResourceDefinition) {
	fx.t.Helper()
	must(fx.t, fx.client.Delete(fx.t.Context(), crd))
	fx.eventually(func() bool {
		return apierrors.IsNotFound(fx.client.Get(fx.t.Context(), client.ObjectKeyFromObject(crd), crd))
	}, func() string { return "the CRD still exists" })
}

func (fx *fixture) notifyCRDChanged(crd *apiextensionsv1.CustomResourceDefinition) {
	fx.engine.KindChanged(schema.ParseGroupResource(crd.Name))
}

// createWithRetry creates an object of a kind that may not be served yet.
func (fx *fixture) createWithRetry(gvk schema.GroupVersionKind, namespace, name string) *unstructured.Unstructured {
	fx.t.Helper()
	u := object(gvk, namespace, name)
	var err error
	fx.eventually(func() bool {
		err = fx.client.Create(fx.t.Context(), u)
		return err == nil
	}, func() string { return err.Error() })
	return u
}
