// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package storedtest

import (
	"maps"
	"path/filepath"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// objectsFile maps the keys of etcd to their values.
const objectsFile = "objects.yaml"

// unrecordedKeys matches what expires, what Kubernetes derives, and the webhook configurations, which have
// the address of the recording process; see webhooksFile.
var unrecordedKeys = regexp.MustCompile(`^/registry/(events|leases|masterleases|ranges|ipaddresses|apiregistration\.k8s\.io|` +
	`validatingwebhookconfigurations|mutatingwebhookconfigurations)/|^/registry/serviceaccounts/[^/]+/default$`)

// Objects are the objects of a recording, as they were stored.
type Objects []*unstructured.Unstructured

// OfKind returns the objects whose kind has one of the names.
func (all Objects) OfKind(kinds ...string) Objects {
	return all.Without(func(o *unstructured.Unstructured) bool { return !slices.Contains(kinds, o.GetKind()) })
}

// Without returns the objects for which omit is false.
func (all Objects) Without(omit func(*unstructured.Unstructured) bool) Objects {
	return slices.DeleteFunc(slices.Clone(all), omit)
}

// Named returns a copy of an object. It panics if the recording has none.
func (all Objects) Named(kind, name string) *unstructured.Unstructured {
	for _, o := range all.OfKind(kind) {
		if o.GetName() == name {
			return o.DeepCopy()
		}
	}
	panic("the recording has no " + kind + " " + name)
}

func (env *Env) recordObjects(installed map[string][]byte) {
	env.T.Helper()
	values, err := env.Cluster.Plane.ReadEtcd(env.T.Context())
	env.Must(err)
	recorded := map[string]*unstructured.Unstructured{}
	for key, value := range values {
		if installed[key] != nil || unrecordedKeys.MatchString(key) {
			continue
		}
		object := &unstructured.Unstructured{}
		env.Must(object.UnmarshalJSON(value))
		if !hasPrivateKey(object) {
			recorded[key] = object
		}
	}
	env.writeYAML(filepath.Join(env.dir, objectsFile), recorded)
}

// hasPrivateKey reports whether the object is a Secret that no recording has. The operator issues a new one.
func hasPrivateKey(o *unstructured.Unstructured) bool {
	data, _ := o.Object["data"].(map[string]any)
	return data[corev1.TLSPrivateKeyKey] != nil
}

func (env *Env) loadObjects() (all Objects) {
	env.T.Helper()
	var recorded map[string]*unstructured.Unstructured
	env.readYAML(filepath.Join(env.dir, objectsFile), &recorded)
	// The provider is running, and would generate a password for a managed resource without its Secret.
	var core, others []string
	for _, key := range slices.Sorted(maps.Keys(recorded)) {
		if recorded[key].GroupVersionKind().Group == corev1.GroupName {
			core = append(core, key)
		} else {
			others = append(others, key)
		}
	}
	for _, key := range slices.Concat(core, others) {
		value, err := recorded[key].MarshalJSON()
		env.Must(err)
		env.Must(env.Cluster.Plane.WriteEtcd(env.T.Context(), key, value))
		all = append(all, recorded[key])
	}
	// Kubernetes stores CRDs in a version that it no longer serves.
	for _, crd := range all.OfKind("CustomResourceDefinition") {
		crd.SetAPIVersion(extv1.SchemeGroupVersion.String())
	}
	for _, o := range all {
		env.Eventually(o.GetKind()+" "+o.GetName()+" to be served", framework.Succeeds(func() error {
			return env.Client.Get(env.T.Context(), client.ObjectKeyFromObject(o), o.DeepCopy())
		}))
	}
	return all
}

// waitForAccess waits until Kubernetes has aggregated the ClusterRoles of the XRDs, as it had before an upgrade.
func (env *Env) waitForAccess(all Objects) {
	env.T.Helper()
	for _, xrd := range all.OfKind(v1.KindCompositeResourceDefinition) {
		resource := schema.ParseGroupResource(xrd.GetName())
		env.WaitAllowed("watch", resource.Group, resource.Resource)
	}
}
