// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package outage

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

type backup []*unstructured.Unstructured

func keyOf(o *unstructured.Unstructured) string {
	return o.GetKind() + " " + client.ObjectKeyFromObject(o).String()
}

// export returns the objects of every kind, except those that Kubernetes itself maintains.
func (c *restoreCluster) export() backup {
	c.t.Helper()
	lists, err := discovery.NewDiscoveryClientForConfigOrDie(c.plane.AdminConfig()).ServerPreferredResources()
	framework.Must(c.t, err)
	skipped := []string{"APIService", "Endpoints", "EndpointSlice", "Event", "IPAddress", "ClusterTrustBundle"}
	var all backup
	for _, list := range discovery.FilteredBy(discovery.SupportsAllVerbs{Verbs: []string{"list", "create"}}, lists) {
		for _, resource := range list.APIResources {
			if slices.Contains(skipped, resource.Kind) {
				continue
			}
			gvk := schema.FromAPIVersionAndKind(list.GroupVersion, resource.Kind)
			if gvk.Kind == v1.KindCompositeResourceDefinition {
				gvk.Version = "v1" // v2 cannot express a LegacyCluster XRD.
			}
			objects, err := c.list(gvk)
			framework.Must(c.t, err)
			for _, o := range objects {
				if !slices.ContainsFunc(o.GetManagedFields(), isBuiltInWriter) && !strings.HasPrefix(o.GetNamespace(), "kube-") {
					all = append(all, &o)
				}
			}
		}
	}
	slices.SortFunc(all, func(a, b *unstructured.Unstructured) int { return strings.Compare(keyOf(a), keyOf(b)) })
	return all
}

// isBuiltInWriter reports whether the API server wrote more than an object's status. It writes the
// status of every FlowSchema, and the order of managedFields depends on timestamps.
func isBuiltInWriter(entry metav1.ManagedFieldsEntry) bool {
	return entry.Subresource == "" && (entry.Manager == "kube-apiserver" || strings.HasPrefix(entry.Manager, "api-priority"))
}

func (b backup) split(matches func(*unstructured.Unstructured) bool) (matching, others backup) {
	for _, o := range b {
		if matches(o) {
			matching = append(matching, o)
		} else {
			others = append(others, o)
		}
	}
	return matching, others
}

// strip returns a copy without the fields that a backup tool drops.
func strip(o *unstructured.Unstructured) *unstructured.Unstructured {
	o = o.DeepCopy()
	delete(o.Object, "status")
	for _, field := range []string{"uid", "resourceVersion", "generation", "creationTimestamp", "ownerReferences", "managedFields"} {
		unstructured.RemoveNestedField(o.Object, "metadata", field)
	}
	if ip, _, _ := unstructured.NestedString(o.Object, "spec", "clusterIP"); ip != "None" {
		unstructured.RemoveNestedField(o.Object, "spec", "clusterIP")
		unstructured.RemoveNestedField(o.Object, "spec", "clusterIPs")
	}
	return o
}

// restore creates the objects in order and skips those that exist. An object whose namespace or CRD
// is missing is retried after the others. Any other error, such as a denial by an admission
// webhook, fails the test.
func (c *restoreCluster) restore(objects backup, managedFields bool) {
	c.t.Helper()
	c.eventually(func() error {
		var pending error
		objects, _ = objects.split(func(o *unstructured.Unstructured) bool {
			err := c.create(o, managedFields)
			if apierrors.IsNotFound(err) || meta.IsNoMatchError(err) {
				pending = errors.Join(pending, err)
				return true
			}
			framework.Must(c.t, client.IgnoreAlreadyExists(err))
			return false
		})
		return pending
	})
}

func (c *restoreCluster) create(original *unstructured.Unstructured, managedFields bool) error {
	o := strip(original)
	if err := c.client.Create(c.t.Context(), o, client.FieldOwner("backup-tool")); err != nil {
		return fmt.Errorf("cannot restore %s: %w", keyOf(o), err)
	}
	if !managedFields {
		return nil
	}
	// A create assigns every field to its caller, so restoring managedFields takes a patch.
	patch := client.MergeFrom(o.DeepCopy())
	o.SetManagedFields(original.GetManagedFields())
	return client.IgnoreNotFound(c.client.Patch(c.t.Context(), o, patch))
}

// owners returns the owners of each object. They are resolved by UID, so a dangling reference
// appears as an empty string.
func (b backup) owners() map[string][]string {
	keys := map[string]string{}
	for _, o := range b {
		keys[string(o.GetUID())] = keyOf(o)
	}
	owners := map[string][]string{}
	for _, o := range b {
		owners[keyOf(o)] = nil
		for _, ref := range o.GetOwnerReferences() {
			owners[keyOf(o)] = append(owners[keyOf(o)], keys[string(ref.UID)])
		}
	}
	return owners
}

// contents returns each object without its metadata and status, and without the values that depend
// on the cluster: UIDs and the operator's webhook address.
func (b backup) contents() map[string]string {
	var uids []string
	for _, o := range b {
		uids = append(uids, string(o.GetUID()), "UID")
	}
	replacer := strings.NewReplacer(uids...)
	contents := map[string]string{}
	for _, o := range b {
		content := strip(o).Object
		delete(content, "metadata")
		hooks, _ := content["webhooks"].([]any)
		for _, hook := range hooks {
			unstructured.RemoveNestedField(hook.(map[string]any), "clientConfig", "url")
			delete(hook.(map[string]any), "rules") // Updated with a delay, so a backup can lag.
		}
		contents[keyOf(o)] = replacer.Replace(fmt.Sprint(content))
	}
	return contents
}
