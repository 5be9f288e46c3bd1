// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"slices"
	"strings"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// OpenSchema is an XR schema whose spec accepts any field.
const OpenSchema = `{"type":"object","properties":{
	"spec":{"type":"object","x-kubernetes-preserve-unknown-fields":true},
	"status":{"type":"object","properties":{
		"requested":{"type":"boolean"},"value":{"type":"string"},"colored":{"type":"string"},"reading":{"type":"string"}}}}}`

// XRD returns an XRD in Group with the single version v1. The schema is JSON.
func XRD(kind string, scope v1.Scope, openAPI string) *v1.CompositeResourceDefinition {
	return installation.Definition(Group, kind, scope, openAPI)
}

// DefineKind creates a namespaced XRD with OpenSchema and waits until it is established.
func (env *Env) DefineKind(kind string) schema.GroupVersionKind {
	env.T.Helper()
	return env.DefineKinds(kind)[0]
}

// DefineKinds is DefineKind for several kinds at once.
func (env *Env) DefineKinds(kinds ...string) []schema.GroupVersionKind {
	env.T.Helper()
	for _, kind := range kinds {
		env.Create(XRD(kind, v1.ScopeNamespaced, OpenSchema))
	}
	defined := make([]schema.GroupVersionKind, 0, len(kinds))
	for _, kind := range kinds {
		defined = append(defined, env.WaitEstablished(kind))
	}
	return defined
}

// WaitEstablished waits until the XRD of a kind is established.
func (env *Env) WaitEstablished(kind string) schema.GroupVersionKind {
	env.T.Helper()
	env.WaitCondition(XRD(kind, v1.ScopeNamespaced, OpenSchema), "Established", "True", "WatchingCompositeResource")
	return schema.GroupVersionKind{Group: Group, Version: "v1", Kind: kind}
}

// SharedKind is like DefineKind, but the XRD outlives the test, which saves seconds for each later
// test. An earlier operator may have set its Established condition. Tests of an XRD's lifecycle,
// RBAC or DependencyWatchStatus must use DefineKind.
func (env *Env) SharedKind(kind string) schema.GroupVersionKind {
	env.T.Helper()
	if !env.Cluster.SharedKinds.Has(kind) {
		env.Must(env.Client.Create(env.T.Context(), XRD(kind, v1.ScopeNamespaced, OpenSchema)))
		env.Cluster.SharedKinds.Insert(kind)
	}
	return env.WaitEstablished(kind)
}

// DeleteSharedKinds deletes the XRDs that SharedKind created.
func (env *Env) DeleteSharedKinds() {
	env.T.Helper()
	for _, kind := range sets.List(env.Cluster.SharedKinds) {
		xrd := XRD(kind, v1.ScopeNamespaced, OpenSchema)
		env.AllowCascade(xrd)
		env.Delete(xrd)
		env.Cluster.SharedKinds.Delete(kind)
	}
}

// ApproveRestore approves a restore of the kind's XRs in the test's namespace, and keeps the
// approvals of other tests. The returned function ends the approval.
func (env *Env) ApproveRestore(kind schema.GroupVersionKind) (revoke func()) {
	env.T.Helper()
	edit := func(change func(approved string) string) {
		Update(env, XRD(kind.Kind, v1.ScopeNamespaced, OpenSchema), func(d *v1.CompositeResourceDefinition) {
			metav1.SetMetaDataAnnotation(&d.ObjectMeta, v1.AnnotationApproveRestore, change(d.Annotations[v1.AnnotationApproveRestore]))
		})
	}
	entry := env.Namespace + ","
	edit(func(approved string) string { return approved + entry })
	return func() { edit(func(approved string) string { return strings.ReplaceAll(approved, entry, "") }) }
}

// WaitCreatable waits until a CRD is old enough that the API server no longer delays create
// requests.
func (env *Env) WaitCreatable(gvk schema.GroupVersionKind) {
	env.T.Helper()
	const minAge = 2 * time.Second
	crd := &apiextensionsv1.CustomResourceDefinition{}
	env.Must(env.Client.Get(env.T.Context(), client.ObjectKey{Name: strings.ToLower(gvk.Kind) + "s." + gvk.Group}, crd))
	i := slices.IndexFunc(crd.Status.Conditions, func(c apiextensionsv1.CustomResourceDefinitionCondition) bool {
		return c.Type == apiextensionsv1.Established
	})
	env.Eventually(gvk.Kind+" to accept creates without delay", func() (bool, string) {
		age := time.Since(crd.Status.Conditions[i].LastTransitionTime.Time)
		return age > minAge, age.String()
	})
}
