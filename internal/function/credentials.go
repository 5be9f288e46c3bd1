// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// ClientSecretName names the Secret with the operator's client certificate and the CA bundle that
// verifies functions.
const ClientSecretName = "crossplane-tls-client"

// Keys of that Secret.
const (
	keyCertificate = corev1.TLSCertKey
	keyPrivate     = corev1.TLSPrivateKeyKey
	keyCA          = "ca.crt"
)

func (c *Connections) credentials(at target) credentials.TransportCredentials {
	if at.plain {
		return insecure.NewCredentials()
	}
	return &mutualTLS{
		TransportCredentials: credentials.NewTLS(&tls.Config{MinVersion: tls.VersionTLS13}),
		secret:               c.secretName(),
		reader:               c.config.Reader,
		serverName:           at.serverName,
	}
}

// mutualTLS loads the client certificate on each handshake, so that automatic reconnects use the
// current one. The server certificate is verified against serverName or the endpoint's host.
type mutualTLS struct {
	credentials.TransportCredentials // for all but the handshake

	secret     types.NamespacedName
	reader     client.Reader
	serverName string
}

// ClientHandshake presents the Secret's current certificate.
func (m *mutualTLS) ClientHandshake(ctx context.Context, authority string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	config, err := m.load(ctx)
	if err != nil {
		return nil, nil, err
	}
	if host, _, err := net.SplitHostPort(authority); err == nil && m.serverName != "" {
		acceptEitherName(config, m.serverName, host)
	}
	return credentials.NewTLS(config).ClientHandshake(ctx, cmp.Or(m.serverName, authority), raw)
}

// acceptEitherName replaces the default verification, which supports only one name. The operator
// issues a certificate for the Function's Service, and Crossplane 2.5 for the revision's.
func acceptEitherName(config *tls.Config, name, alternative string) {
	config.InsecureSkipVerify = true
	config.VerifyConnection = func(state tls.ConnectionState) error {
		chain := state.PeerCertificates // never empty on a client
		options := x509.VerifyOptions{DNSName: name, Roots: config.RootCAs, Intermediates: x509.NewCertPool()}
		if chain[0].VerifyHostname(alternative) == nil {
			options.DNSName = alternative
		}
		for _, certificate := range chain[1:] {
			options.Intermediates.AddCert(certificate)
		}
		if _, err := chain[0].Verify(options); err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: chain, Err: err}
		}
		return nil
	}
}

// Clone implements credentials.TransportCredentials.
func (m *mutualTLS) Clone() credentials.TransportCredentials {
	clone := *m
	clone.TransportCredentials = m.TransportCredentials.Clone()
	return &clone
}

func (m *mutualTLS) load(ctx context.Context) (*tls.Config, error) {
	config, err := m.loadSecret(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the client certificate from Secret %q: %w", m.secret, err)
	}
	return config, nil
}

func (m *mutualTLS) loadSecret(ctx context.Context) (*tls.Config, error) {
	secret := &corev1.Secret{}
	if err := m.reader.Get(ctx, m.secret, secret); err != nil {
		return nil, err
	}
	certificate, err := tls.X509KeyPair(secret.Data[keyCertificate], secret.Data[keyPrivate])
	if err != nil {
		return nil, fmt.Errorf("cannot use %s with %s: %w", keyCertificate, keyPrivate, err)
	}
	authorities := x509.NewCertPool()
	if !authorities.AppendCertsFromPEM(secret.Data[keyCA]) {
		return nil, errors.New(keyCA + " contains no certificate")
	}
	return &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{certificate},
		RootCAs:      authorities,
	}, nil
}
