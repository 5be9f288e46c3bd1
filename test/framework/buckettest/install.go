// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package buckettest

import (
	"context"
	"fmt"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/examples/packages/bucket"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// The kinds that the provider serves. Buckets are protected by default, and Caches and Logins are
// not. As in real providers, only the cluster-scoped kinds have spec.deletionPolicy. See
// bucket.SettingBucket and bucket.SettingOwner for a Login's spec.forProvider.
var (
	BucketKind        = schema.GroupVersionKind{Group: "s3.aws.m.upbound.io", Version: "v1beta1", Kind: "Bucket"}
	ClusterBucketKind = schema.GroupVersionKind{Group: "s3.aws.upbound.io", Version: "v1beta1", Kind: "Bucket"}
	CacheKind         = schema.GroupVersionKind{Group: "cache.m.example.org", Version: "v1beta1", Kind: "Cache"}
	ClusterCacheKind  = schema.GroupVersionKind{Group: "cache.example.org", Version: "v1beta1", Kind: "Cache"}
	LoginKind         = schema.GroupVersionKind{Group: "access.m.example.org", Version: "v1beta1", Kind: bucket.KindLogin}
	ClusterLoginKind  = schema.GroupVersionKind{Group: "access.example.org", Version: "v1beta1", Kind: bucket.KindLogin}

	kinds = []schema.GroupVersionKind{BucketKind, ClusterBucketKind, CacheKind, ClusterCacheKind, LoginKind, ClusterLoginKind}
)

// ObjectKind is provider-kubernetes's Object. No controller serves it; see InstallObjects.
var ObjectKind = schema.GroupVersionKind{Group: "kubernetes.m.crossplane.io", Version: "v1beta1", Kind: "Object"}

const (
	roleName = "crosswatch-buckettest"

	crdFormat = `
metadata: {name: %[1]s.%[2]s}
spec:
  group: %[2]s
  names: {plural: %[1]s, kind: %[3]s, categories: [crossplane, managed]}
  scope: %[4]s
  versions:
  - name: v1beta1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        required: [spec]
        properties:
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
          spec:
            type: object
            properties:
              forProvider: {type: object, %[6]s}
              managementPolicies:
                type: array
                default: ["*"]
                items: {type: string, enum: ["*", Observe, Create, Update, Delete, LateInitialize]}%[5]s`
	namespacedFields = `
              providerConfigRef:
                type: object
                default: {kind: ClusterProviderConfig, name: default}
                properties: {kind: {type: string}, name: {type: string}}
              writeConnectionSecretToRef: {type: object, properties: {name: {type: string}}}`
	clusterFields = `
              deletionPolicy: {type: string, default: Delete, enum: [Delete, Orphan]}
              providerConfigRef: {type: object, default: {name: default}, properties: {name: {type: string}}}
              writeConnectionSecretToRef:
                type: object
                required: [namespace, name]
                properties: {namespace: {type: string}, name: {type: string}}`
)

func namespaced(kind schema.GroupVersionKind) bool { return strings.Contains(kind.Group, ".m.") }

func plural(kind schema.GroupVersionKind) string { return strings.ToLower(kind.Kind) + "s" }

// Install creates the CRDs and the operator's RBAC, which stay until the cluster stops. A package
// with parallel tests must pass it to framework.SharedOperatorOptions. Otherwise, Start calls it.
func Install(ctx context.Context, c *framework.Cluster) error {
	return install(ctx, c, roleName, kinds)
}

// InstallObjects is like Install, for ObjectKind. The test must not be parallel.
func InstallObjects(env *framework.Env) {
	env.T.Helper()
	InstallKind(env, ObjectKind)
}

// InstallKind is like InstallObjects, for any kind of version v1beta1 that no controller serves.
func InstallKind(env *framework.Env, kind schema.GroupVersionKind) {
	env.T.Helper()
	ensureInstalled(env, roleName+"-"+plural(kind), kind)
}

func install(ctx context.Context, c *framework.Cluster, roleName string, kinds []schema.GroupVersionKind) error {
	role := framework.ClusterRole(roleName)
	role.Labels = map[string]string{"crosswatch.io/aggregate-to-crosswatch": "true"}
	crds := make([]*extv1.CustomResourceDefinition, 0, len(kinds))
	for _, kind := range kinds {
		scope, fields := extv1.ClusterScoped, clusterFields
		if namespaced(kind) {
			scope, fields = extv1.NamespaceScoped, namespacedFields
		}
		parameters := "x-kubernetes-preserve-unknown-fields: true"
		if kind.Kind == CacheKind.Kind || kind.Kind == LoginKind.Kind {
			parameters = "additionalProperties: {type: string}"
		}
		crd := &extv1.CustomResourceDefinition{}
		if err := yaml.UnmarshalStrict(fmt.Appendf(nil, crdFormat, plural(kind), kind.Group, kind.Kind, scope, fields, parameters), crd); err != nil {
			return err
		}
		if err := c.Admin.Create(ctx, crd); client.IgnoreAlreadyExists(err) != nil {
			return err
		}
		crds = append(crds, crd)
		role.Rules = append(role.Rules, rbacv1.PolicyRule{
			APIGroups: []string{kind.Group}, Resources: []string{plural(kind)},
			Verbs: []string{"get", "list", "watch", "create", "update", "patch", "delete"},
		})
	}
	for _, crd := range crds {
		if err := c.Await(ctx, crd, func() bool { return apihelpers.IsCRDConditionTrue(crd, extv1.Established) }); err != nil {
			return err
		}
	}
	return client.IgnoreAlreadyExists(c.Admin.Create(ctx, role))
}

func ensureInstalled(env *framework.Env, roleName string, kinds ...schema.GroupVersionKind) {
	env.T.Helper()
	if env.Get(framework.ClusterRole(roleName)).GetName() == "" {
		env.Must(install(env.T.Context(), env.Cluster, roleName, kinds))
		env.Must(env.Cluster.RestartGarbageCollector(env.T.Context()))
	}
	env.WaitAllowed("watch", kinds[0].Group, plural(kinds[0]))
}
