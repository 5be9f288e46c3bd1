// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package faults

import (
	"errors"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"

	"k8s.io/client-go/rest"
)

// InProcess returns a proxy that runs in the transport of its clients, so it works in a testing/synctest
// bubble. It has no connections: do not call Down, Up or Stop.
func InProcess(client *rest.Config, seed uint64) *Proxy {
	p := &Proxy{config: rest.CopyConfig(client), random: rand.New(rand.NewPCG(seed, seed)), watches: map[*stream]Request{}}
	p.config.Wrap(func(next http.RoundTripper) http.RoundTripper { return inProcess{proxy: p, next: next} })
	return p
}

type inProcess struct {
	proxy *Proxy
	next  http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t inProcess) RoundTrip(r *http.Request) (*http.Response, error) {
	injected := httptest.NewRecorder()
	forward, err := t.proxy.disturb(injected, r)
	if err != nil {
		return nil, err
	}
	if forward == nil {
		return injected.Result(), nil
	}
	response, err := t.next.RoundTrip(forward)
	if err != nil {
		return nil, err
	}
	if err := t.proxy.modifyResponse(response); err != nil {
		return nil, errors.Join(err, response.Body.Close())
	}
	return response, nil
}
