// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
)

// maxUntrustedBytes leaves room for an object's labels and a continue token.
const maxUntrustedBytes = 64 << 10

// An Endpoint serves the queries of one resource.
type Endpoint struct {
	resource v1alpha1.Resource
	handle   func(ctx context.Context, caller *Caller, body io.Reader) (status any, err error)
	// routed is true if only the shard that reconciles spec.object can serve the query.
	routed bool
	// paged is true if the status of a routed endpoint embeds v1alpha1.Page.
	paged bool
}

type pagedStatus interface{ MergeIncomplete(other v1alpha1.Page) }

// newRoutedEndpoint is like NewEndpoint, but calls handle on the shard that reconciles spec.object.
func newRoutedEndpoint[Spec, Status any](resource v1alpha1.Resource, handle func(context.Context, *Caller, *Spec) (*Status, error)) Endpoint {
	e := NewEndpoint(resource, handle)
	e.routed = true
	_, e.paged = any(new(Status)).(pagedStatus)
	return e
}

// peekSubject returns the spec.object of a query without consuming the body. The endpoint reports
// malformed and oversized queries.
func peekSubject(r *http.Request) v1alpha1.ObjectReference {
	var peeked bytes.Buffer
	var query struct {
		Spec struct{ Object v1alpha1.ObjectReference }
	}
	_ = json.NewDecoder(io.TeeReader(io.LimitReader(r.Body, maxUntrustedBytes), &peeked)).Decode(&query)
	r.Body = io.NopCloser(io.MultiReader(&peeked, r.Body))
	return query.Spec.Object
}

// NewEndpoint returns an endpoint that calls handle on the leader, concurrently, for callers that
// may create the resource. The context is canceled if the client disconnects. Kubernetes API errors
// are returned to the client, and other errors are only logged. If Status embeds v1alpha1.Page, the
// server marks it as partial until the trackers have converged, or if a shard does not respond.
//
// The endpoint limits the size of a request and the concurrency of each tenant, so it can be
// granted to untrusted users.
func NewEndpoint[Spec, Status any](resource v1alpha1.Resource, handle func(context.Context, *Caller, *Spec) (*Status, error)) Endpoint {
	limiter := newTenantLimiter()
	return Endpoint{resource: resource, handle: func(ctx context.Context, caller *Caller, body io.Reader) (any, error) {
		spec, err := decodeSpec[Spec](resource, body)
		if err != nil {
			return nil, err
		}
		release, err := limiter.acquire(ctx, caller.user)
		if err != nil {
			return nil, err
		}
		defer release()
		return handle(ctx, caller, spec)
	}}
}

func decodeSpec[Spec any](resource v1alpha1.Resource, body io.Reader) (*Spec, error) {
	// net/http notices a disconnected client only after the body has been read to its end.
	data, err := io.ReadAll(http.MaxBytesReader(nil, io.NopCloser(body), maxUntrustedBytes))
	if err != nil {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("cannot read the %s, which is limited to %d bytes: %v", resource.Kind, maxUntrustedBytes, err))
	}
	spec := new(Spec)
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	// An untyped status could take 50 times its size in memory.
	if err := decoder.Decode(&v1alpha1.Query{Spec: spec, Status: &struct{}{}}); err != nil {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("cannot decode the %s: %v", resource.Kind, err))
	}
	return spec, nil
}

// EncodeToken returns a continue token for a position, which must be encodable as JSON. Clients can
// read and forge tokens.
func EncodeToken(position any) string {
	data, err := json.Marshal(position)
	if err != nil {
		panic(err)
	}
	return base64.RawURLEncoding.EncodeToString(data)
}

// DecodeToken reverses EncodeToken, or returns a BadRequest error. It ignores an empty token.
func DecodeToken(token string, position any) error {
	if token == "" {
		return nil
	}
	data, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil || json.Unmarshal(data, position) != nil {
		return apierrors.NewBadRequest("the continue token is invalid: repeat the query without it")
	}
	return nil
}
