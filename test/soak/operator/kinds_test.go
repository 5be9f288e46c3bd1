// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build soak

package operator

import (
	"context"
	"fmt"

	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/soak"
)

// objectSchema is the schema of all kinds other than XRs.
var objectSchema = &apiextensionsv1.JSONSchemaProps{
	Type: "object",
	Properties: map[string]apiextensionsv1.JSONSchemaProps{"spec": {
		Type:       "object",
		Properties: map[string]apiextensionsv1.JSONSchemaProps{"value": {Type: "string"}, "next": {Type: "string"}},
	}},
}

func definitionOf(kind string) *apiextensionsv1.CustomResourceDefinition {
	gvk := soak.GVK(kind)
	scope := apiextensionsv1.NamespaceScoped
	if kind == soak.ClusterKind {
		scope = apiextensionsv1.ClusterScoped
	}
	return &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{Name: soak.Resource(kind) + "." + gvk.Group},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: gvk.Group, Scope: scope,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Kind: kind, Plural: soak.Resource(kind)},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name: gvk.Version, Served: true, Storage: true, Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: objectSchema},
			}},
		},
	}
}

// clusterRoleFor returns the ClusterRole that grants the operator access to a kind.
func clusterRoleFor(kind string) *rbacv1.ClusterRole {
	return &rbacv1.ClusterRole{
		ObjectMeta: metav1.ObjectMeta{Name: "soak-" + soak.Resource(kind), Labels: map[string]string{"crosswatch.io/aggregate-to-crosswatch": "true"}},
		Rules: []rbacv1.PolicyRule{{
			APIGroups: []string{soak.GVK(kind).Group}, Resources: []string{soak.Resource(kind)},
			Verbs: []string{"get", "list", "watch", "create", "patch", "delete"},
		}},
	}
}

// kinds manages the CRDs and RBAC permissions of the test kinds.
type kinds struct {
	admin    client.Client
	objects  dynamic.Interface // authenticates as admin
	operator dynamic.Interface // authenticates as the operator's ServiceAccount
	// uninstalled and forbidden hold the kinds that the operator cannot read.
	uninstalled, forbidden map[string]bool
}

func (k *kinds) unreadable(kind string) bool { return k.uninstalled[kind] || k.forbidden[kind] }

// install creates all the CRDs, then waits until they are served.
func (k *kinds) install(ctx context.Context, kinds ...string) error {
	for _, kind := range kinds {
		if err := k.admin.Create(ctx, definitionOf(kind)); err != nil {
			return err
		}
		delete(k.uninstalled, kind)
	}
	for _, kind := range kinds {
		if err := k.served(ctx, kind); err != nil {
			return err
		}
	}
	return nil
}

// setSchema replaces the schema of a kind.
func (k *kinds) setSchema(ctx context.Context, kind string, schema *apiextensionsv1.JSONSchemaProps) error {
	definition := definitionOf(kind)
	definition.Spec.Versions[0].Schema.OpenAPIV3Schema = schema
	before := &apiextensionsv1.CustomResourceDefinition{ObjectMeta: definition.ObjectMeta}
	return k.admin.Patch(ctx, definition, client.MergeFrom(before))
}

// served waits until a kind is served.
func (k *kinds) served(ctx context.Context, kind string) error {
	return eventually("kind "+kind+" to be served", func() (bool, error) {
		_, err := k.list(ctx, k.objects, kind)
		return err == nil, client.IgnoreNotFound(err)
	})
}

// uninstall deletes a CRD and its objects. It lists the kind first, because the API server can take
// minutes to delete a CRD that was never listed.
func (k *kinds) uninstall(ctx context.Context, kind string) error {
	if _, err := k.list(ctx, k.objects, kind); err != nil {
		return err
	}
	k.uninstalled[kind] = true
	definition := definitionOf(kind)
	if err := k.admin.Delete(ctx, definition); err != nil {
		return err
	}
	return eventually("kind "+kind+" to be deleted", func() (bool, error) {
		err := k.admin.Get(ctx, client.ObjectKeyFromObject(definition), definition)
		return apierrors.IsNotFound(err), client.IgnoreNotFound(err)
	})
}

// permit grants the operator access to the kinds.
func (k *kinds) permit(ctx context.Context, kinds ...string) error {
	for _, kind := range kinds {
		if err := k.admin.Create(ctx, clusterRoleFor(kind)); err != nil {
			return err
		}
		delete(k.forbidden, kind)
	}
	return nil
}

// forbid revokes the operator's access to a kind and waits for that to take effect.
func (k *kinds) forbid(ctx context.Context, kind string) error {
	k.forbidden[kind] = true
	if err := k.admin.Delete(ctx, clusterRoleFor(kind)); err != nil {
		return err
	}
	return eventually("kind "+kind+" to be forbidden", func() (bool, error) {
		_, err := k.list(ctx, k.operator, kind)
		if apierrors.IsForbidden(err) {
			return true, nil
		}
		return false, err
	})
}

// list lists a kind from the API server's watch cache.
func (*kinds) list(ctx context.Context, client dynamic.Interface, kind string) ([]*unstructured.Unstructured, error) {
	return list(ctx, client, kind, "0")
}

// listConsistent lists a kind at the latest resource version.
func (k *kinds) listConsistent(ctx context.Context, kind string) ([]*unstructured.Unstructured, error) {
	return list(ctx, k.objects, kind, "")
}

func list(ctx context.Context, client dynamic.Interface, kind, version string) ([]*unstructured.Unstructured, error) {
	list, err := client.Resource(resourceOf(kind)).List(ctx, metav1.ListOptions{ResourceVersion: version})
	if err != nil {
		return nil, fmt.Errorf("cannot list kind %s: %w", kind, err)
	}
	out := make([]*unstructured.Unstructured, len(list.Items))
	for i := range list.Items {
		out[i] = &list.Items[i]
	}
	return out, nil
}
