// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package controlplane

import (
	"fmt"
	"os"
	"path/filepath"

	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/crosswatch-io/crosswatch/test/framework/functions/certificates"
)

// FrontProxyName is the common name of the aggregation layer's client certificate.
const FrontProxyName = "front-proxy-client"

// configureAggregation enables the aggregation layer with the same settings as kubeadm.
func configureAggregation(server *envtest.APIServer) error {
	ca, err := certificates.NewCA("front-proxy-ca")
	if err != nil {
		return err
	}
	proxy, err := ca.Issue(certificates.Request{Name: FrontProxyName})
	if err != nil {
		return err
	}
	flags := server.Configure()
	for flag, content := range map[string][]byte{
		"requestheader-client-ca-file": proxy.CA, "proxy-client-cert-file": proxy.Certificate, "proxy-client-key-file": proxy.Key,
	} {
		path := filepath.Join(server.CertDir, flag+".pem")
		if err := os.WriteFile(path, content, 0o600); err != nil {
			return fmt.Errorf("cannot write the file for --%s: %w", flag, err)
		}
		flags.Set(flag, path)
	}
	flags.Set("requestheader-allowed-names", FrontProxyName)
	flags.Set("requestheader-username-headers", "X-Remote-User")
	flags.Set("requestheader-group-headers", "X-Remote-Group")
	flags.Set("requestheader-extra-headers-prefix", "X-Remote-Extra-")
	return nil
}
