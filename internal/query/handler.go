// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
)

// maxRequestBytes leaves room for a batch of lookups from another shard. Each lookup includes all
// labels of its object.
const maxRequestBytes = 16 << 20

// A handlerFunc either writes a response or returns an error.
type handlerFunc func(w http.ResponseWriter, r *http.Request, caller *Caller) error

func (s *Server) handler() http.Handler {
	mux := http.NewServeMux()
	for _, e := range s.config.Endpoints {
		mux.Handle("POST "+e.resource.Path(), s.config.Metrics.instrument(e.resource, s.authenticated(s.route(e))))
	}
	mux.Handle("POST "+lookupPath("{shard}"), s.authenticated(s.serveLookups))
	documents := discoveryDocuments(s.config.Endpoints)
	mux.Handle("/", s.authenticated(func(w http.ResponseWriter, r *http.Request, _ *Caller) error {
		document, ok := documents[r.URL.Path]
		if !ok || r.Method != http.MethodGet {
			return apierrors.NewGenericServerResponse(http.StatusNotFound, r.Method, schema.GroupResource{}, "", "", 0, false)
		}
		writeJSON(w, r, http.StatusOK, document)
		return nil
	}))
	return mux
}

func (s *Server) authenticated(next handlerFunc) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
		defer cancel()
		r = r.WithContext(ctx)
		r.Body = http.MaxBytesReader(w, r.Body, maxRequestBytes)
		caller, err := s.authenticate(r)
		if err == nil {
			err = next(w, r, caller)
		}
		if err != nil {
			writeError(w, r, err)
		}
	})
}

// authenticate returns the sender of the request, or the user on whose behalf a standby sent it.
func (s *Server) authenticate(r *http.Request) (*Caller, error) {
	response, ok, err := s.delegation.authenticator.AuthenticateRequest(r)
	if err != nil || !ok || response.User.GetName() == user.Anonymous {
		s.config.Log.V(1).Info("Rejected an unauthenticated request", "client", r.RemoteAddr, "cause", err)
		return nil, apierrors.NewUnauthorized("Unauthorized")
	}
	sender := NewCaller(response.User, s.delegation.authorizer, s.config.Kinds)
	if !isForwarded(r) {
		return sender, nil
	}
	original, err := forwardedUser(r, sender)
	if err != nil {
		return nil, err
	}
	return NewCaller(original, s.delegation.authorizer, s.config.Kinds), nil
}

// route authorizes a query, and serves or forwards it.
func (s *Server) route(e Endpoint) handlerFunc {
	create := permission{verb: "create", resource: schema.GroupResource{Group: v1alpha1.Group, Resource: e.resource.Name}}
	return func(w http.ResponseWriter, r *http.Request, caller *Caller) error {
		// Clients can bypass kube-apiserver, so its authorization is not enough.
		if err := caller.check(r.Context(), create); err != nil {
			return err
		}
		var err error
		if caller.peers, err = s.newPeers(r.Context()); err != nil {
			return err
		}
		topology := caller.peers.topology
		if e.routed {
			if subject := peekSubject(r); topology.OwnerOfKind(idOf(subject).Kind) != topology.Self {
				return s.forwardToOwner(w, r, e, caller, subject)
			}
		}
		if leader := s.config.Leader(topology.Self); !leader.IsLocal() {
			return s.forwarder.forward(w, r, leader, caller.user)
		}
		return serveLocally(w, r, e, caller)
	}
}

func serveLocally(w http.ResponseWriter, r *http.Request, e Endpoint, caller *Caller) error {
	status, err := e.handle(r.Context(), caller, r.Body)
	if err != nil {
		return err
	}
	if page, ok := status.(pagedStatus); ok {
		page.MergeIncomplete(caller.peers.currentGaps())
	}
	writeJSON(w, r, http.StatusCreated, v1alpha1.Query{TypeMeta: e.resource.TypeMeta(), Status: status})
	return nil
}

// forwardToOwner sends a query to the shard that reconciles its subject.
func (s *Server) forwardToOwner(w http.ResponseWriter, r *http.Request, e Endpoint, caller *Caller, subject v1alpha1.ObjectReference) error {
	if err := caller.CheckGet(r.Context(), subject); err != nil {
		return err
	}
	topology := caller.peers.topology
	owner := topology.OwnerOfKind(idOf(subject).Kind)
	// Leave time to name a shard that hangs, before the API server times out.
	ctx, cancel := context.WithTimeout(r.Context(), requestTimeout/3)
	defer cancel()
	if !topology.IsMissing(owner) && s.forwarder.forward(w, r.WithContext(ctx), s.config.Leader(owner), caller.user) == nil {
		return nil
	}
	if !e.paged {
		return errShardUnavailable(owner)
	}
	// An empty page lets a client continue with the XRs of other shards.
	empty := v1alpha1.Page{Partial: true, MissingShards: []string{string(owner)}}
	writeJSON(w, r, http.StatusCreated, v1alpha1.Query{TypeMeta: e.resource.TypeMeta(), Status: empty})
	return nil
}

// writeError responds with a Status. Unexpected errors may name any object, so they are only logged.
func writeError(w http.ResponseWriter, r *http.Request, err error) {
	var public *apierrors.StatusError
	switch {
	case errors.As(err, &public):
		// The error is already a Status for the caller.
	case r.Context().Err() != nil:
		public = apierrors.NewServiceUnavailable("the query timed out, or the replica is stopping")
	default:
		logr.FromContextOrDiscard(r.Context()).Error(err, "Query failed", "path", r.URL.Path)
		public = apierrors.NewInternalError(errors.New("the query failed: see the operator's log"))
	}
	status := public.Status()
	if seconds, ok := apierrors.SuggestsClientDelay(public); ok {
		w.Header().Set("Retry-After", strconv.Itoa(seconds)) // client-go retries only with this header
	}
	status.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
	writeJSON(w, r, int(status.Code), status)
}

func writeJSON(w http.ResponseWriter, r *http.Request, code int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	if err := json.NewEncoder(w).Encode(body); err != nil {
		logr.FromContextOrDiscard(r.Context()).V(1).Info("Cannot write a response", "path", r.URL.Path, "cause", err)
	}
}
