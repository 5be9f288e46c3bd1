// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package faults

import (
	"net/http"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/request"
)

const (
	verbList  = "list"
	verbWatch = "watch"
)

// Request holds the attributes that a Predicate can match.
type Request struct {
	// Verb is the Kubernetes API verb, or the lowercase HTTP method of a non-resource request.
	Verb string
	// Path, without the query.
	Path string
	// Group, Resource (plural) and Subresource are empty for non-resource requests.
	Group, Resource, Subresource string
	Namespace, Name              string
	// Continues is true for a watch from a resource version or a list with a continue token.
	Continues bool
	// DryRun is true for a write that the API server does not persist.
	DryRun bool
}

// A Predicate matches requests. Nil matches all.
type Predicate func(Request) bool

// Watches matches watch requests.
func Watches(r Request) bool { return r.Verb == verbWatch }

// Writes matches mutating verbs, including the creation of access and token reviews.
func Writes(r Request) bool {
	switch r.Verb {
	case "create", "update", "patch", "delete", "deletecollection":
		return true
	}
	return false
}

// Persists matches the writes that can change the state of the cluster: not dry runs, reviews or events.
func Persists(r Request) bool {
	return Writes(r) && !r.DryRun && r.Resource != "events" && !strings.HasSuffix(r.Resource, "reviews")
}

// Continuing matches watches and lists that depend on an earlier resource version.
func Continuing(r Request) bool { return r.Continues }

// Resource matches requests for a resource (plural) and its subresources.
func Resource(group, resource string) Predicate {
	return func(r Request) bool { return r.Group == group && r.Resource == resource }
}

// All matches requests that match every predicate.
func All(predicates ...Predicate) Predicate {
	return func(r Request) bool {
		for _, p := range predicates {
			if !p.matches(r) {
				return false
			}
		}
		return true
	}
}

// Not negates a predicate.
func Not(p Predicate) Predicate {
	return func(r Request) bool { return !p.matches(r) }
}

func (p Predicate) matches(r Request) bool { return p == nil || p(r) }

var requestInfo = &request.RequestInfoFactory{
	APIPrefixes:          sets.NewString("api", "apis"),
	GrouplessAPIPrefixes: sets.NewString("api"),
}

// RequestOf returns the attributes of a request.
func RequestOf(r *http.Request) Request {
	out := Request{Verb: strings.ToLower(r.Method), Path: r.URL.Path}
	info, err := requestInfo.NewRequestInfo(r)
	if err != nil {
		return out // not a valid API path
	}
	out.Verb = info.Verb
	out.Group, out.Resource, out.Subresource = info.APIGroup, info.Resource, info.Subresource
	out.Namespace, out.Name = info.Namespace, info.Name
	query := r.URL.Query()
	out.DryRun = query.Has("dryRun")
	switch version := query.Get("resourceVersion"); out.Verb {
	case verbWatch:
		out.Continues = version != "" && version != "0"
	case verbList:
		out.Continues = query.Get("continue") != ""
	}
	return out
}
