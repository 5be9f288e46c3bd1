// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"context"
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/test/framework/functions/certificates"
)

type remoteLeader string

func (remoteLeader) IsLocal() bool                             { return false }
func (l remoteLeader) Address(context.Context) (string, error) { return string(l), nil }

type fixedBundle struct {
	Certificates

	pem []byte
}

func (b fixedBundle) Bundle() ([]byte, <-chan struct{}) { return b.pem, nil }

func issueCertificate(t *testing.T, host string) certificates.Bundle {
	t.Helper()
	ca, err := certificates.NewCA("test")
	if err != nil {
		t.Fatal(err)
	}
	issued, err := ca.Issue(certificates.Request{Name: host, DNSNames: []string{host}})
	if err != nil {
		t.Fatal(err)
	}
	return issued
}

func TestForward(t *testing.T) {
	valid, otherHost := issueCertificate(t, ServerName("system")), issueCertificate(t, ServerName("tenant"))
	alice := &user.DefaultInfo{Name: "alice", UID: "1", Groups: []string{"team"}, Extra: map[string][]string{"scopes": {"read"}}}
	for name, tc := range map[string]struct {
		serving, trusted certificates.Bundle
		forwardedUser    string
		delivered        bool
	}{
		"verified leader":   {serving: valid, trusted: valid, delivered: true},
		"untrusted CA":      {serving: valid, trusted: otherHost},
		"other host":        {serving: otherHost, trusted: otherHost},
		"already forwarded": {serving: valid, trusted: valid, forwardedUser: EncodeToken(alice)},
	} {
		t.Run(name, func(t *testing.T) {
			received := make(chan http.Header, 1)
			leader := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { received <- r.Header }))
			pair, err := tls.X509KeyPair(tc.serving.Certificate, tc.serving.Key)
			if err != nil {
				t.Fatal(err)
			}
			leader.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
			leader.StartTLS()
			defer leader.Close()
			f, err := newForwarder(Config{Namespace: "system", REST: &rest.Config{BearerToken: "operator"}, Certificates: fixedBundle{pem: tc.trusted.CA}})
			if err != nil {
				t.Fatal(err)
			}
			request := httptest.NewRequest(http.MethodPost, "/", nil)
			request.Header = http.Header{"Authorization": {"Bearer alice"}, headerForwardedUser: {tc.forwardedUser}}

			err = f.forward(httptest.NewRecorder(), request, remoteLeader(leader.Listener.Addr().String()), alice)
			if delivered := len(received) > 0; delivered != tc.delivered || apierrors.IsServiceUnavailable(err) == delivered {
				t.Fatalf("delivered = %v with error %v, want %v", delivered, err, tc.delivered)
			}
			if !tc.delivered {
				return
			}
			header, got := <-received, &user.DefaultInfo{}
			if err := DecodeToken(header.Get(headerForwardedUser), got); err != nil || !cmp.Equal(got, alice) || header.Get("Authorization") != "Bearer operator" {
				t.Errorf("the leader received user %+v and headers %v, want %+v and the operator's token", got, header, alice)
			}
		})
	}
}
