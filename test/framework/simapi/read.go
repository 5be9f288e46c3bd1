// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package simapi

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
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

var errCompacted = apierrors.NewResourceExpired("the resource version has been compacted")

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

// snapshot returns the resource with the objects that it had at the version.
func (r *resource) snapshot(version string) (*resource, error) {
	at, _ := strconv.ParseUint(version, 10, 64)
	if at < r.compacted {
		return nil, errCompacted
	}
	past := &resource{objects: maps.Clone(r.objects)}
	for _, c := range slices.Backward(r.history) {
		switch {
		case c.version <= at:
			return past, nil
		case c.before == nil:
			delete(past.objects, c.after.key())
		default:
			past.objects[c.before.key()] = c.before
		}
	}
	return past, nil
}

// list reads the present, except for an exact version or a later page. A continue token has the version
// of the first page, and the last key.
func (s *Server) list(r *request) (response, error) {
	matches, err := r.selector()
	if err != nil {
		return response{}, err
	}
	version, last, _ := strings.Cut(r.query.Get("continue"), " ")
	if r.query.Get("resourceVersionMatch") == string(metav1.ResourceVersionMatchExact) {
		version = r.query.Get("resourceVersion")
	}
	source := r.resource
	if version != "" {
		if source, err = source.snapshot(version); err != nil {
			return response{}, err
		}
	}
	items := source.selected(func(o *object) bool { return matches(o) && (last == "" || o.key().String() > last) })
	meta := metav1.ListMeta{ResourceVersion: cmp.Or(version, strconv.FormatUint(s.version, 10))}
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
