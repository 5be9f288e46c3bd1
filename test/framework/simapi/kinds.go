// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package simapi

import (
	"cmp"
	"errors"
	"maps"
	"reflect"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	extapply "k8s.io/apiextensions-apiserver/pkg/client/applyconfiguration"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/client-go/applyconfigurations"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/kube-openapi/pkg/spec3"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
)

var (
	crds       = extv1.Resource("customresourcedefinitions")
	namespaces = corev1.Resource("namespaces")
)

// A definition describes a kind. It is immutable, and servers share it.
type definition struct {
	schema.GroupResource

	names      extv1.CustomResourceDefinitionNames
	namespaced bool
	isCustom   bool
	served     []*version
	storage    *version
	// types returns the schemas of all versions, for field management.
	types func() managedfields.TypeConverter
}

// A version is one API version of a kind.
type version struct {
	schema.GroupVersionKind

	hasStatus bool
	// prune removes unknown fields outside the metadata, and returns their paths.
	prune       func(content map[string]any) (unknown []string, err error)
	setDefaults func(content map[string]any)
	// validate receives a nil old object for a creation.
	validate func(content, old map[string]any) field.ErrorList
	// openAPI is nil for a built-in kind.
	openAPI func() (*spec3.OpenAPI, error)
}

func (d *definition) version(name string) *version {
	for _, v := range d.served {
		if v.Version == name {
			return v
		}
	}
	return nil
}

// convert returns a copy of the content in this version, as the conversion strategy None does.
func (v *version) convert(content map[string]any, withDefaults bool) map[string]any {
	out := runtime.DeepCopyJSON(content)
	out["apiVersion"] = v.GroupVersion().String()
	_, _ = v.prune(out) // Only built-in kinds can fail, and their content has been pruned before.
	if withDefaults {
		v.setDefaults(out)
	}
	return out
}

// view returns the object as a client of this version reads it. The caller must not modify it.
func (v *version) view(o *object) *object {
	if o.content["apiVersion"] == v.GroupVersion().String() {
		return o
	}
	return newObject(o.meta, v.convert(o.content, false), o.stored)
}

// fieldManager returns the manager for writes to the object, or to its status.
func (d *definition) fieldManager(v *version, subresource string) *managedfields.FieldManager {
	ignored := fieldpath.NewSet(fieldpath.MakePathOrDie("status"))
	if subresource == "status" {
		ignored = fieldpath.NewSet(fieldpath.MakePathOrDie("spec"), fieldpath.MakePathOrDie("metadata"))
	}
	reset := map[fieldpath.APIVersion]fieldpath.Filter{}
	if v.hasStatus {
		reset[fieldpath.APIVersion(v.GroupVersion().String())] = fieldpath.NewExcludeSetFilter(ignored)
	}
	c := converter{d}
	m, err := managedfields.NewDefaultCRDFieldManager(d.types(), c, c, c, v.GroupVersionKind, v.GroupVersion(), subresource, reset)
	utilruntime.Must(err)
	return m
}

// converter is the scheme of one kind, as far as field management needs one.
type converter struct{ *definition }

func (converter) Convert(_, _, _ any) error { return errors.ErrUnsupported }
func (converter) Default(runtime.Object)    {}
func (converter) ConvertFieldLabel(_ schema.GroupVersionKind, label, value string) (string, string, error) {
	return label, value, nil
}

func (converter) New(kind schema.GroupVersionKind) (runtime.Object, error) { return empty(kind), nil }

func (c converter) ConvertToVersion(in runtime.Object, target runtime.GroupVersioner) (runtime.Object, error) {
	from := in.GetObjectKind().GroupVersionKind()
	to, _ := target.KindForGroupVersionKinds([]schema.GroupVersionKind{from})
	if to == from {
		return in, nil
	}
	v := c.version(to.Version)
	if v == nil {
		return nil, runtime.NewNotRegisteredGVKErrForTarget("simapi", from, target)
	}
	return &unstructured.Unstructured{Object: v.convert(in.(*unstructured.Unstructured).Object, false)}, nil
}

func empty(kind schema.GroupVersionKind) *unstructured.Unstructured {
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(kind)
	return u
}

var scheme = sync.OnceValue(func() *runtime.Scheme {
	s := runtime.NewScheme()
	utilruntime.Must(errors.Join(clientgoscheme.AddToScheme(s), extv1.AddToScheme(s)))
	return s
})

// builtIn returns the built-in kinds that the operator and the scenarios use.
var builtIn = sync.OnceValue(func() (all []*definition) {
	namespaced := map[string]string{
		"v1":                           "ConfigMap Event PersistentVolumeClaim Pod Secret Service ServiceAccount",
		"apps/v1":                      "Deployment StatefulSet",
		"batch/v1":                     "Job",
		"coordination.k8s.io/v1":       "Lease",
		"events.k8s.io/v1":             "Event",
		"rbac.authorization.k8s.io/v1": "Role RoleBinding",
	}
	clusterScoped := map[string]string{
		"v1":                              "Namespace",
		"admissionregistration.k8s.io/v1": "ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration",
		"apiextensions.k8s.io/v1":         "CustomResourceDefinition",
		"authentication.k8s.io/v1":        "SelfSubjectReview",
		"authorization.k8s.io/v1":         "SelfSubjectAccessReview SubjectAccessReview",
		"rbac.authorization.k8s.io/v1":    "ClusterRole ClusterRoleBinding",
	}
	for isNamespaced, groups := range map[bool]map[string]string{true: namespaced, false: clusterScoped} {
		for apiVersion, kinds := range groups {
			for kind := range strings.FieldsSeq(kinds) {
				all = append(all, defineBuiltIn(schema.FromAPIVersionAndKind(apiVersion, kind), isNamespaced))
			}
		}
	}
	return all
})

func defineBuiltIn(kind schema.GroupVersionKind, namespaced bool) *definition {
	prototype, err := scheme().New(kind)
	utilruntime.Must(err)
	v := &version{
		GroupVersionKind: kind,
		hasStatus:        reflect.ValueOf(prototype).Elem().FieldByName("Status").IsValid(),
		prune: func(content map[string]any) ([]string, error) {
			return nil, normalize(content, prototype.DeepCopyObject())
		},
		setDefaults: func(map[string]any) {},
		validate:    func(_, _ map[string]any) field.ErrorList { return nil },
	}
	plural, singular := meta.UnsafeGuessKindToResource(kind)
	d := &definition{
		GroupResource: plural.GroupResource(), namespaced: namespaced, served: []*version{v}, storage: v,
		names: extv1.CustomResourceDefinitionNames{Plural: plural.Resource, Singular: singular.Resource, Kind: kind.Kind, ListKind: kind.Kind + "List"},
		types: sync.OnceValue(func() managedfields.TypeConverter { return applyconfigurations.NewTypeConverter(scheme()) }),
	}
	if d.GroupResource == crds {
		d.types = sync.OnceValue(func() managedfields.TypeConverter { return extapply.NewTypeConverter(scheme()) })
		v.validate = validateCRD
	}
	return d
}

// normalize passes the content, except for its metadata, through the Go type of its kind.
func normalize(content map[string]any, typed runtime.Object) error {
	metadata := content["metadata"]
	delete(content, "metadata")
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, typed); err != nil {
		return err
	}
	switch o := typed.(type) {
	case *corev1.Secret:
		defaultSecret(o)
	case *extv1.CustomResourceDefinition:
		extv1.SetDefaults_CustomResourceDefinitionSpec(&o.Spec)
	}
	normalized, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	clear(content)
	maps.Copy(content, normalized)
	content["metadata"] = metadata
	return err
}

func defaultSecret(secret *corev1.Secret) {
	for key, value := range secret.StringData {
		if secret.Data == nil {
			secret.Data = map[string][]byte{}
		}
		secret.Data[key] = []byte(value)
	}
	secret.StringData, secret.Type = nil, cmp.Or(secret.Type, corev1.SecretTypeOpaque)
}
