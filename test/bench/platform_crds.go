// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"os"
	"strings"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// providerCRDs returns the large provider's CRDs as YAML documents.
func (o *platformOptions) providerCRDs() ([]any, error) {
	documents := make([]any, o.crds)
	for i := range documents {
		if o.crdFiles == nil {
			documents[i] = strings.TrimPrefix(string(registry.YAML(generateCRD(i))), "---\n")
			continue
		}
		text, err := os.ReadFile(o.crdFiles[i])
		if err != nil {
			return nil, err
		}
		documents[i] = strings.TrimPrefix(string(text), "---\n")
	}
	return documents, nil
}

// generateCRD returns a managed resource's CRD, of 45 kB in YAML on average. Each kind has a
// cluster-scoped and a namespaced CRD, and every tenth CRD has two versions and a conversion webhook.
func generateCRD(i int) *extv1.CustomResourceDefinition {
	const services = 9
	kind, scope, suffix := fmt.Sprint("Resource", i/2), extv1.ClusterScoped, ".large.example.org"
	if i%2 == 1 {
		scope, suffix = extv1.NamespaceScoped, ".m"+suffix
	}
	crd := registry.CRD(fmt.Sprint("service", i/2%services, suffix), kind)
	crd.Spec.Scope, crd.Spec.Names.Categories = scope, []string{"crossplane", "managed"}
	type properties = map[string]extv1.JSONSchemaProps
	fields := generateFields(kind, 2)
	crd.Spec.Versions[0].Schema.OpenAPIV3Schema = &extv1.JSONSchemaProps{Type: "object", Properties: properties{
		"spec":   {Type: "object", Properties: properties{"forProvider": fields, "initProvider": fields}},
		"status": {Type: "object", Properties: properties{"atProvider": fields}},
	}}
	if i%10 == 0 {
		older := crd.Spec.Versions[0]
		older.Name, older.Storage = "v1beta1", false
		crd.Spec.Versions = append(crd.Spec.Versions, older)
		crd.Spec.Conversion = &extv1.CustomResourceConversion{Strategy: extv1.WebhookConverter, Webhook: &extv1.WebhookConversion{
			ConversionReviewVersions: []string{"v1"},
			ClientConfig:             &extv1.WebhookClientConfig{Service: &extv1.ServiceReference{Path: new("/convert")}},
		}}
	}
	return crd
}

// generateFields returns an object of documented strings, with lists of such objects to a depth.
func generateFields(path string, depth int) extv1.JSONSchemaProps {
	object := extv1.JSONSchemaProps{Type: "object", Properties: map[string]extv1.JSONSchemaProps{}}
	for i := range 6 {
		name := fmt.Sprint("field", i)
		description := path + "." + name + " is a setting of the external resource. If it is omitted, the service chooses a value."
		object.Properties[name] = extv1.JSONSchemaProps{Type: "string", Description: description}
	}
	if depth > 0 {
		for _, name := range []string{"rules", "targets"} {
			items := generateFields(path+"."+name, depth-1)
			object.Properties[name] = extv1.JSONSchemaProps{Type: "array", Items: &extv1.JSONSchemaPropsOrArray{Schema: &items}}
		}
	}
	return object
}
