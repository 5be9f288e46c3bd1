// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package simapi

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	apiversion "k8s.io/apimachinery/pkg/version"
)

// discover serves the discovery documents in their unaggregated form.
func (s *Server) discover(path string) (response, error) {
	groups, documents := map[string]*metav1.APIGroup{}, map[string]any{
		"/version": apiversion.Info{Major: "1", Minor: "37", GitVersion: "v1.37.0"},
		"/api":     metav1.APIVersions{TypeMeta: typeMeta("APIVersions"), Versions: []string{"v1"}},
	}
	for gv, list := range s.resourceLists() {
		if gv.Group == corev1.GroupName {
			documents["/api/"+gv.Version] = list
			continue
		}
		if groups[gv.Group] == nil {
			groups[gv.Group] = &metav1.APIGroup{TypeMeta: typeMeta("APIGroup"), Name: gv.Group}
		}
		groups[gv.Group].Versions = append(groups[gv.Group].Versions, metav1.GroupVersionForDiscovery{GroupVersion: gv.String(), Version: gv.Version})
		documents["/apis/"+gv.String()] = list
	}
	all := &metav1.APIGroupList{TypeMeta: typeMeta("APIGroupList")}
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		g := groups[name]
		slices.SortFunc(g.Versions, func(a, b metav1.GroupVersionForDiscovery) int {
			return apiversion.CompareKubeAwareVersionStrings(b.Version, a.Version)
		})
		g.PreferredVersion = g.Versions[0]
		documents["/apis/"+name], all.Groups = g, append(all.Groups, *g)
	}
	documents["/apis"] = all
	if document, ok := documents[strings.TrimSuffix(path, "/")]; ok {
		return response{code: http.StatusOK, body: encode(document)}, nil
	}
	return response{}, errNoRoute
}

func (s *Server) resourceLists() map[schema.GroupVersion]*metav1.APIResourceList {
	verbs := metav1.Verbs{verbCreate, verbDelete, verbDeleteCollection, "get", "list", verbPatch, verbUpdate, verbWatch}
	lists := map[schema.GroupVersion]*metav1.APIResourceList{}
	for _, r := range s.resources {
		for _, v := range r.served {
			list := lists[v.GroupVersion()]
			if list == nil {
				list = &metav1.APIResourceList{TypeMeta: typeMeta("APIResourceList"), GroupVersion: v.GroupVersion().String()}
				lists[v.GroupVersion()] = list
			}
			list.APIResources = append(list.APIResources, metav1.APIResource{
				Name: r.Resource, SingularName: r.names.Singular, Kind: v.Kind, Namespaced: r.namespaced, Verbs: verbs,
				ShortNames: r.names.ShortNames, Categories: r.names.Categories,
			})
			if v.hasStatus {
				list.APIResources = append(list.APIResources, metav1.APIResource{
					Name: r.Resource + "/status", Kind: v.Kind, Namespaced: r.namespaced, Verbs: metav1.Verbs{"get", verbPatch, verbUpdate},
				})
			}
		}
	}
	return lists
}

func typeMeta(kind string) metav1.TypeMeta { return metav1.TypeMeta{APIVersion: "v1", Kind: kind} }
