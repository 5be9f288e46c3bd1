// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/json" // preserves the integers in objects

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/shard"
)

// peerPath is outside /apis, so kube-apiserver never proxies a request to it.
const peerPath = "/shard/v1alpha1/"

// A PeerMethod serves requests from other shards. Its responses are not filtered, so the sender
// needs the permission to query on behalf of any user.
type PeerMethod func(ctx context.Context, peers shard.Peers, body []byte) (any, error)

// NewPeerMethod returns a PeerMethod that calls handle on the leader, concurrently.
func NewPeerMethod[Request, Response any](handle func(context.Context, shard.Peers, Request) (Response, error)) PeerMethod {
	return func(ctx context.Context, peers shard.Peers, body []byte) (any, error) {
		var request Request
		if err := json.Unmarshal(body, &request); err != nil {
			return nil, apierrors.NewBadRequest("cannot decode the request: " + err.Error())
		}
		return handle(ctx, peers, request)
	}
}

type peerResponse struct {
	Gaps   v1alpha1.Page
	Result any
}

func (s *Server) servePeer(method PeerMethod) handlerFunc {
	return func(w http.ResponseWriter, r *http.Request, sender *Caller) error {
		if err := sender.check(r.Context(), forwardPermission); err != nil {
			return err
		}
		others, err := s.newPeers(r.Context())
		if err != nil {
			return err
		}
		// A pod of another shard may have reused the address in a Lease.
		if name := shard.Name(r.PathValue("shard")); name != others.topology.Self || !s.config.Leader(name).IsLocal() {
			return apierrors.NewServiceUnavailable(fmt.Sprintf("this replica is not the leader of shard %q", name))
		}
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return err
		}
		result, err := method(r.Context(), others, body)
		if err != nil {
			return err
		}
		writeJSON(w, r, http.StatusOK, peerResponse{Gaps: others.currentGaps(), Result: result})
		return nil
	}
}

// peers implements shard.Peers. The zero value has no other shards.
type peers struct {
	server   *Server
	topology shard.Topology

	mu sync.Mutex
	// gaps records why the query's result is incomplete. Guarded by mu.
	gaps v1alpha1.Page
}

func (s *Server) newPeers(ctx context.Context) (*peers, error) {
	topology, err := s.config.Topology(ctx)
	if err != nil {
		return nil, privateError{err}
	}
	return &peers{server: s, topology: topology, gaps: v1alpha1.Page{Partial: !s.config.Converged()}}, nil
}

func (p *peers) Topology() shard.Topology { return p.topology }

func (p *peers) currentGaps() v1alpha1.Page {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.gaps
}

// Call does not retry a shard, so that a query waits for at most one timeout.
func (p *peers) Call(ctx context.Context, name shard.Name, method string, request, result any) bool {
	if slices.Contains(p.currentGaps().MissingShards, string(name)) {
		return false
	}
	response := &peerResponse{Result: result}
	err := p.post(ctx, name, method, request, response)
	if err != nil {
		p.server.config.Log.Info("Cannot query another shard", "peer", name, "method", method, "cause", err.Error())
		response.Gaps.MissingShards = []string{string(name)}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.gaps.MergeIncomplete(response.Gaps)
	return err == nil
}

func (p *peers) post(ctx context.Context, name shard.Name, method string, in any, out *peerResponse) error {
	if p.topology.IsMissing(name) {
		return errShardUnavailable(name)
	}
	address, err := p.server.config.Leader(name).Address(ctx)
	if err != nil {
		return err
	}
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+address+peerPath+string(name)+"/"+method, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := p.server.forwarder.authenticated.RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if body, err = io.ReadAll(response.Body); err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		// The body is omitted, because it can quote a proposed object.
		return fmt.Errorf("the leader responded with %s", response.Status)
	}
	return json.Unmarshal(body, out)
}

func errShardUnavailable(name shard.Name) error {
	return apierrors.NewServiceUnavailable(fmt.Sprintf("shard %q did not respond", name))
}
