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

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
)

// An Endpoint answers the queries of one resource.
type Endpoint struct {
	resource v1alpha1.Resource
	handle   func(ctx context.Context, caller *Caller, body io.Reader) (status any, err error)
}

// NewEndpoint returns an endpoint that calls handle on the leader, concurrently, for callers that
// may create the resource. The context is canceled if the client disconnects. Kubernetes API errors
// are returned to the client, and other errors are only logged. If Status embeds v1alpha1.Page, the
// server marks it as partial until the trackers have converged.
func NewEndpoint[Spec, Status any](resource v1alpha1.Resource, handle func(context.Context, *Caller, *Spec) (*Status, error)) Endpoint {
	return Endpoint{resource: resource, handle: func(ctx context.Context, caller *Caller, body io.Reader) (any, error) {
		// net/http notices a disconnected client only after the body has been read to its end.
		data, err := io.ReadAll(body)
		if err != nil {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("cannot read the %s, which is limited to %d bytes: %v", resource.Kind, maxRequestBytes, err))
		}
		spec := new(Spec)
		decoder := json.NewDecoder(bytes.NewReader(data))
		decoder.DisallowUnknownFields()
		if err := decoder.Decode(&v1alpha1.Query{Spec: spec}); err != nil {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("cannot decode the %s: %v", resource.Kind, err))
		}
		return handle(ctx, caller, spec)
	}}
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
