// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

const (
	// maxUntrackedNames limits the XRs that the warning names.
	maxUntrackedNames = 3
	// ownNamespace stands for the namespace of the XR or its claim. It is not a valid name.
	ownNamespace = "<own>"
)

// A readSet holds the kinds and namespaces that a pipeline requires, as keys without a name. An
// empty namespace matches all.
type readSet map[objectKey]bool

func (r readSet) matches(key objectKey, tenant string) bool {
	return r[newKey(key.Kind, "", "")] || r[newKey(key.Kind, key.Namespace, "")] ||
		(key.Namespace == tenant && r[newKey(key.Kind, ownNamespace, "")])
}

// untracked returns the XRs that are not in lineages, but could depend on the proposal through a
// requirement that was lost in a restart. Requirements are not stored, so this is an estimate.
func (s *session) untracked(ctx context.Context, lineages [][]objectKey) []objectKey {
	if s.request.Continue != "" {
		return nil
	}
	found := sets.New[objectKey]()
	for _, k := range s.kinds {
		if k.isLocal() && !k.isClaim {
			found.Insert(s.untrackedOfKind(ctx, k)...)
		}
	}
	for _, lineage := range lineages {
		found.Delete(lineage[0])
	}
	return found.UnsortedList()
}

func (s *session) untrackedOfKind(ctx context.Context, k *reconciledKind) []objectKey {
	complete, inherited := k.controller.Coverage()
	if len(inherited) == 0 {
		return nil
	}
	informer, ok := s.informerOf(k)
	if !ok {
		return nil
	}
	observed := k.observedReads(informer, complete)
	var keys []objectKey
	for key := range inherited {
		obj := informer.Get(key.Namespace, key.Name)
		if obj == nil {
			continue
		}
		x := xr.New(obj, k.definition.GetScope() == v1.ScopeLegacyCluster)
		name := x.CompositionRevisionRef()
		if s.changesResourceOf(x) || (x.EverComposed() && s.couldBeRequired(v1.TenantOf(obj), s.declaredReads(ctx, name), observed[name])) {
			keys = append(keys, keyOf(obj))
		}
	}
	return keys
}

// observedReads returns the requirements of the given XRs, by the name of their revision.
func (k *reconciledKind) observedReads(informer *store.Informer, xrs sets.Set[types.NamespacedName]) map[string]readSet {
	byRevision := map[string]readSet{}
	entries := slices.DeleteFunc(slices.Clone(informer.Entries("", nil)), func(e *store.Entry) bool { return !xrs.Has(e.Key()) })
	for i, obj := range store.Summaries(entries) {
		name := xr.New(obj, k.definition.GetScope() == v1.ScopeLegacyCluster).CompositionRevisionRef()
		if byRevision[name] == nil {
			byRevision[name] = readSet{}
		}
		tenant := v1.TenantOf(&metav1.ObjectMeta{Namespace: obj.GetNamespace(), Labels: entries[i].GetLabels()})
		for _, r := range k.controller.Tracker().AllRequirements(entries[i].Key()) {
			namespace := r.Reference.Namespace
			if namespace != "" && namespace == tenant {
				namespace = ownNamespace
			}
			byRevision[name][newKey(r.Reference.GVK.GroupKind(), namespace, "")] = true
		}
	}
	return byRevision
}

// declaredReads returns the required resources and credentials of a revision, if it exists.
func (s *session) declaredReads(ctx context.Context, name string) readSet {
	reads, revision := readSet{}, &v1.CompositionRevision{}
	if s.config.Client.Get(ctx, client.ObjectKey{Name: name}, revision, client.UnsafeDisableDeepCopy) != nil {
		return reads
	}
	for _, step := range revision.Spec.Pipeline {
		for _, r := range ptr.Deref(step.Requirements, v1.FunctionRequirements{}).RequiredResources {
			reads[newKey(schema.FromAPIVersionAndKind(r.APIVersion, r.Kind).GroupKind(), ptr.Deref(r.Namespace, ""), "")] = true
		}
		for _, c := range step.Credentials {
			if c.SecretRef != nil {
				reads[newKey(schema.GroupKind{Kind: "Secret"}, c.SecretRef.Namespace, "")] = true
			}
		}
	}
	return reads
}

func (s *session) changesResourceOf(x xr.XR) bool {
	return slices.ContainsFunc(x.ResourceRefs(), func(ref xr.Ref) bool {
		if ref.Namespace == "" {
			ref.Namespace = x.GetNamespace()
		}
		_, changed := s.proposed[newKey(schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind).GroupKind(), ref.Namespace, ref.Name)]
		return changed
	})
}

// couldBeRequired reports whether a pipeline could require a proposed object for an XR of the tenant.
// observed is nil if the pipeline has not succeeded for any XR.
func (s *session) couldBeRequired(tenant string, declared, observed readSet) bool {
	composition := s.config.Group.WithKind(v1.KindComposition).GroupKind()
	for key, c := range s.proposed {
		if declared.matches(key, tenant) || observed.matches(key, tenant) {
			return true
		}
		// Requirements across namespaces are rare, but overlooking one for a deletion can lose data.
		inReach := tenant == "" || key.Namespace == "" || key.Namespace == tenant || c.after == nil
		if observed == nil && inReach && key.Kind != composition {
			return true
		}
	}
	return false
}

func untrackedWarning(keys []objectKey) string {
	slices.SortFunc(keys, compareKeys)
	names := make([]string, min(len(keys), maxUntrackedNames))
	for i := range names {
		names[i] = queryv1alpha1.NewObjectReference(keys[i].Kind.WithVersion(""), keys[i].Namespace, keys[i].Name).String()
	}
	list := strings.Join(names, ", ")
	if more := len(keys) - len(names); more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return "the result may omit XRs that have been paused or failing since the operator started, because their dependencies are not tracked: " + list
}
