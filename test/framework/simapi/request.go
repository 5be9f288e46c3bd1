// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package simapi

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	endpoints "k8s.io/apiserver/pkg/endpoints/request"
)

const (
	verbCreate = "create"
	verbUpdate = "update"
	verbPatch  = "patch"
	verbDelete = "delete"
	verbWatch  = "watch"

	verbDeleteCollection = "deletecollection"
)

var requestInfo = &endpoints.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}

// A request is the parsed form of an HTTP request, or a write of one of the server's controllers.
type request struct {
	*endpoints.RequestInfo

	user, userAgent, contentType string
	query                        url.Values
	body                         []byte
	metadataOnly                 bool
	dryRun                       bool
	skipsAdmission               bool

	// verdicts is set by handle.
	verdicts map[types.NamespacedName]verdict

	// serve sets these.
	resource *resource
	version  *version
}

// A response has either a body or a watcher.
type response struct {
	code    int
	body    []byte
	watcher *watcher
}

type transport struct {
	server *Server
	user   string
}

// RoundTrip implements http.RoundTripper. A request that is canceled on its way back has taken effect.
func (t transport) RoundTrip(in *http.Request) (*http.Response, error) {
	r, err := t.parse(in)
	if err != nil {
		return nil, err
	}
	s, ctx := t.server, in.Context()
	var there, back time.Duration
	s.locked(func() {
		s.inFlight++
		// RESTMappers hold a mutex during discovery, and time cannot pass while a goroutine waits for one.
		if r.IsResourceRequest {
			there, back = s.latency(), s.latency()
		}
	})
	defer s.locked(func() { s.inFlight-- })
	if err := sleep(ctx, there); err != nil {
		return nil, err
	}
	out := s.handle(ctx, r)
	body := io.NopCloser(bytes.NewReader(out.body))
	if out.watcher != nil {
		body = out.watcher.open(ctx)
	} else if err := sleep(ctx, back); err != nil {
		return nil, err
	}
	return httpResponse(in, out.code, body), nil
}

func httpResponse(in *http.Request, code int, body io.ReadCloser) *http.Response {
	return &http.Response{StatusCode: code, Header: http.Header{"Content-Type": {runtime.ContentTypeJSON}}, Body: body, Request: in}
}

func (t transport) parse(in *http.Request) (*request, error) {
	r := &request{
		user: cmp.Or(in.Header.Get(authenticationv1.ImpersonateUserHeader), t.user), userAgent: in.UserAgent(),
		contentType: in.Header.Get("Content-Type"), query: in.URL.Query(),
		metadataOnly: strings.Contains(in.Header.Get("Accept"), "as=PartialObjectMetadata"),
	}
	r.dryRun = r.query.Has("dryRun")
	var readErr, err error
	if in.Body != nil {
		r.body, readErr = io.ReadAll(in.Body)
		readErr = errors.Join(readErr, in.Body.Close())
	}
	r.RequestInfo, err = requestInfo.NewRequestInfo(in)
	return r, errors.Join(readErr, err)
}

// serve handles and logs a request. It requires s.mu.
func (s *Server) serve(r *request) response {
	i := len(s.log)
	s.log = append(s.log, newEntry(r))
	out, err := s.route(r)
	status := metav1.Status{Code: int32(out.code)} //nolint:gosec // It is an HTTP status code.
	if err != nil {
		status = statusOf(err)
		out = response{code: int(status.Code), body: encode(status)}
	}
	s.log[i].ResponseStatus = &status
	return out
}

func statusOf(err error) metav1.Status {
	status := metav1.Status{Status: metav1.StatusFailure, Code: http.StatusInternalServerError, Message: err.Error()}
	if known := apierrors.APIStatus(nil); errors.As(err, &known) {
		status = known.Status()
	}
	status.APIVersion, status.Kind = "v1", "Status"
	return status
}

// errNoRoute is what a client makes of the API server's plain-text response for a kind that is not served.
var errNoRoute = apierrors.NewGenericServerResponse(http.StatusNotFound, "", schema.GroupResource{}, "", "404 page not found", 0, true)

// resolve sets the request's resource and version, and reports whether the server has the path.
func (s *Server) resolve(r *request) bool {
	if r.resource = s.resources[schema.GroupResource{Group: r.APIGroup, Resource: r.Resource}]; r.resource == nil {
		return false
	}
	if r.resource.GroupResource == namespaces {
		r.Namespace = ""
	}
	r.version = r.resource.version(r.APIVersion)
	return r.version != nil && (r.resource.namespaced || r.Namespace == "") && (r.Subresource == "" || r.Subresource == "status" && r.version.hasStatus)
}

func (s *Server) route(r *request) (response, error) {
	switch {
	case !r.IsResourceRequest:
		return s.discover(r.Path)
	case !s.resolve(r):
		return response{}, errNoRoute
	case strings.HasSuffix(r.version.Kind, "Review"):
		return review(r), nil
	}
	handle, ok := map[string]func(*request) (response, error){
		"get": s.get, "list": s.list, verbWatch: s.watch,
		verbCreate: s.create, verbUpdate: s.update, verbPatch: s.patch, verbDelete: s.delete, verbDeleteCollection: s.deleteCollection,
	}[r.Verb]
	if !ok {
		return response{}, apierrors.NewMethodNotSupported(r.resource.GroupResource, r.Verb)
	}
	return handle(r)
}

// review allows everything, and tells the user its name.
func review(r *request) response {
	out := empty(r.version.GroupVersionKind)
	out.Object["status"] = map[string]any{"allowed": true, "userInfo": map[string]any{"username": r.user}}
	return response{code: http.StatusCreated, body: encode(out.Object)}
}

// target returns the object that the request names.
func (r *request) target() (*object, error) {
	if o := r.resource.objects[types.NamespacedName{Namespace: r.Namespace, Name: r.Name}]; o != nil {
		return o, nil
	}
	return nil, apierrors.NewNotFound(r.resource.GroupResource, r.Name)
}

// encode returns the object in the version and form that the client has requested.
func (r *request) encode(o *object) []byte {
	if r.metadataOnly {
		return encode(map[string]any{"apiVersion": metav1.SchemeGroupVersion.String(), "kind": "PartialObjectMetadata", "metadata": o.content["metadata"]})
	}
	return r.version.view(o).encoded()
}

func (r *request) respond(code int, o *object, err error) (response, error) {
	if err != nil {
		return response{}, err
	}
	return response{code: code, body: r.encode(o)}, nil
}
