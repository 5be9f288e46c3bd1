// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"crypto/tls"
	"errors"
	"fmt"

	"k8s.io/client-go/util/cert"
)

// ClientAuth describes the client certificate that the API server must present. The zero value
// accepts every client.
type ClientAuth struct {
	// CAFile is the path of a PEM bundle, which is read once.
	CAFile string
	// Name is the required common name. If it is empty, any certificate of the CA is accepted.
	Name string
}

func (a ClientAuth) addTo(config *tls.Config) error {
	if a == (ClientAuth{}) {
		return nil
	}
	if a.CAFile == "" {
		return errors.New("--webhook-client-name requires --webhook-client-ca-file")
	}
	pool, err := cert.NewPool(a.CAFile)
	if err != nil {
		return fmt.Errorf("cannot load --webhook-client-ca-file: %w", err)
	}
	config.ClientAuth = tls.RequireAndVerifyClientCert
	config.ClientCAs = pool
	config.VerifyConnection = func(state tls.ConnectionState) error {
		if name := state.PeerCertificates[0].Subject.CommonName; a.Name != "" && name != a.Name {
			return fmt.Errorf("the client certificate is for %q, but --webhook-client-name is %q", name, a.Name)
		}
		return nil
	}
	return nil
}
