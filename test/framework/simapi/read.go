// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package simapi

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
)

func (s *Server) get(r *request) (response, error) {
	o, err := r.target()
	return r.respond(http.StatusOK, o, err)
}

// selector returns a function that reports whether an object, which may be nil, is in the requested collection.
func (r *request) selector() (func(*object) bool, error) {
	byLabel, labelErr := labels.Parse(r.query.Get("labelSelector"))
	byField, fieldErr := fields.ParseSelector(r.query.Get("fieldSelector"))
	if err := errors.Join(labelErr, fieldErr); err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return func(o *object) bool {
		if o == nil || r.Namespace != "" && o.meta.Namespace != r.Namespace || !byLabel.Matches(labels.Set(o.meta.Labels)) {
			return false
		}
		values := fields.Set{}
		for _, required := range byField.Requirements() {
			values[required.Field], _, _ = unstructured.NestedString(o.content, strings.Split(required.Field, ".")...)
		}
		return byField.Matches(values)
	}, nil
}

// selected returns the matching objects, ordered by key.
func (r *resource) selected(matches func(*object) bool) (found []*object) {
	for _, o := range r.objects {
		if matches(o) {
			found = append(found, o)
		}
	}
	slices.SortFunc(found, func(a, b *object) int { return cmp.Compare(a.key().String(), b.key().String()) })
	return found
}

// list always reads the present. A continue token has the version of the first page, and the last key.
func (s *Server) list(r *request) (response, error) {
	matches, err := r.selector()
	if err != nil {
		return response{}, err
	}
	if r.query.Get("resourceVersionMatch") == string(metav1.ResourceVersionMatchExact) {
		return response{}, apierrors.NewResourceExpired("the server keeps no snapshots")
	}
	first, last, _ := strings.Cut(r.query.Get("continue"), " ")
	items := r.resource.selected(func(o *object) bool { return matches(o) && (last == "" || o.key().String() > last) })
	meta := metav1.ListMeta{ResourceVersion: cmp.Or(first, strconv.FormatUint(s.version, 10))}
	if limit, _ := strconv.Atoi(r.query.Get("limit")); limit > 0 && len(items) > limit {
		meta.RemainingItemCount, meta.Continue = new(int64(len(items)-limit)), meta.ResourceVersion+" "+items[limit-1].key().String()
		items = items[:limit]
	}
	return r.respondList(meta, items), nil
}

func (r *request) respondList(meta metav1.ListMeta, items []*object) response {
	kind := r.version.GroupVersion().WithKind(r.resource.names.ListKind)
	if r.metadataOnly {
		kind = metav1.SchemeGroupVersion.WithKind("PartialObjectMetadataList")
	}
	encoded := make([][]byte, len(items))
	for i, o := range items {
		encoded[i] = r.encode(o)
	}
	return response{code: http.StatusOK, body: fmt.Appendf(nil, `{"apiVersion":%q,"kind":%q,"metadata":%s,"items":[%s]}`,
		kind.GroupVersion().String(), kind.Kind, encode(meta), bytes.Join(encoded, []byte(",")))}
}
