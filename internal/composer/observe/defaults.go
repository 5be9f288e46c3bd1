// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"cmp"
	"context"
	"fmt"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/protection"
)

// observeDefaults sets ConfigDefaults. It reads the API server, because CRDs are large, and the
// apply that removes a ProviderConfig reference also ends the need for its default.
func (o *observer) observeDefaults(ctx context.Context) error {
	o.ConfigDefaults = model.ConfigDefaults{}
	for _, u := range o.Overwrites(o.desired) {
		update := guard.Update{Live: u.Live, Desired: u.Object}
		if o.ConfigDefaults[u.Ref.GVK] != nil || !update.NeedsDefaults() || guard.AddressClassOf(o.job, o.Rules, u.Node()) != protection.Protected {
			continue
		}
		name := o.client.Informer(u.Ref).Resource().GroupResource().String()
		crd, err := o.client.For("", extv1.SchemeGroupVersion.WithResource("customresourcedefinitions")).Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return fmt.Errorf("resource %q: cannot read the default ProviderConfig from CRD %q: %w", u.Name, name, apierror.Stable(err))
		}
		o.ConfigDefaults[u.Ref.GVK] = configDefaults(crd, u.Ref.GVK.Version)
	}
	return nil
}

func configDefaults(crd *unstructured.Unstructured, version string) map[string]string {
	defaults := map[string]string{}
	versions, _, _ := unstructured.NestedSlice(crd.Object, "spec", "versions")
	for _, item := range versions {
		v, _ := item.(map[string]any)
		if v["name"] != version {
			continue
		}
		ref, _, _ := unstructured.NestedMap(v, "schema", "openAPIV3Schema", "properties", "spec", "properties", "providerConfigRef")
		for _, field := range []string{"kind", "name"} {
			ofReference, _, _ := unstructured.NestedString(ref, "default", field)
			ofField, _, _ := unstructured.NestedString(ref, "properties", field, "default")
			defaults[field] = cmp.Or(ofReference, ofField)
		}
	}
	return defaults
}
