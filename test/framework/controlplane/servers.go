// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package controlplane

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

const (
	pollInterval = 50 * time.Millisecond
	// unlimitedQPS turns off the client's own rate limit.
	unlimitedQPS = -1

	auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: Metadata
`
	// auditMegabytes keeps a test's whole audit log in one file.
	auditMegabytes = "100000"
	// etcdQuotaBytes is 8 GiB. The default of 2 GiB is too small for the largest benchmarks.
	etcdQuotaBytes = "8589934592"
)

// startServers starts etcd and the API server and creates the admin client. It sets explicit data
// and certificate directories so that they survive an API server restart.
func (c *ControlPlane) startServers(ctx context.Context, cfg Config) error {
	etcd := &envtest.Etcd{
		Path:         c.binaries.etcd,
		DataDir:      filepath.Join(c.dir, "etcd"),
		StartTimeout: processTimeout,
		StopTimeout:  processTimeout,
	}
	apiServer := &envtest.APIServer{
		Path:         c.binaries.apiServer,
		CertDir:      filepath.Join(c.dir, "apiserver"),
		StartTimeout: processTimeout,
		StopTimeout:  processTimeout,
	}
	if err := errors.Join(os.MkdirAll(etcd.DataDir, 0o700), os.MkdirAll(apiServer.CertDir, 0o700)); err != nil {
		return fmt.Errorf("cannot create a directory: %w", err)
	}
	if err := errors.Join(configureEtcd(ctx, etcd), configureAggregation(apiServer), c.configureAPIServer(ctx, apiServer, cfg)); err != nil {
		return err
	}
	etcdLog, err := openLog(c.dir, "etcd")
	if err != nil {
		return err
	}
	defer etcdLog.Close()
	apiServerLog, err := openLog(c.dir, "kube-apiserver")
	if err != nil {
		return err
	}
	defer apiServerLog.Close()
	// The child processes inherit their own file descriptors.
	etcd.Out, etcd.Err = etcdLog, etcdLog
	apiServer.Out, apiServer.Err = apiServerLog, apiServerLog

	c.servers = &envtest.ControlPlane{Etcd: etcd, APIServer: apiServer, KubectlPath: c.binaries.kubectl}
	if err := c.servers.Start(); err != nil {
		return fmt.Errorf("%w\netcd log: %s\nkube-apiserver log: %s", err, tail(etcdLog.Name()), tail(apiServerLog.Name()))
	}
	return c.authenticate(ctx)
}

// configureEtcd assigns non-ephemeral ports, which stay free until etcd binds them.
func configureEtcd(ctx context.Context, etcd *envtest.Etcd) error {
	clients, err := FreeAddress(ctx)
	if err != nil {
		return err
	}
	peers, err := FreeAddress(ctx)
	if err != nil {
		return err
	}
	etcd.URL = &url.URL{Scheme: "http", Host: clients}
	etcd.Configure().Set("listen-peer-urls", "http://"+peers)
	etcd.Configure().Set("quota-backend-bytes", etcdQuotaBytes)
	return nil
}

func (c *ControlPlane) configureAPIServer(ctx context.Context, server *envtest.APIServer, cfg Config) error {
	// The port must stay free while the API server is stopped.
	address, err := FreeAddress(ctx)
	if err != nil {
		return err
	}
	server.SecureServing.Address, server.SecureServing.Port, err = net.SplitHostPort(address)
	if err != nil {
		return err
	}
	flags := server.Configure()
	// Without this flag, open watches delay shutdown by a minute.
	flags.Set("shutdown-watch-termination-grace-period", "100ms")
	if cfg.AuditLog != "" {
		log, err := filepath.Abs(cfg.AuditLog)
		if err != nil {
			return fmt.Errorf("cannot resolve the audit log %q: %w", cfg.AuditLog, err)
		}
		policy := filepath.Join(c.dir, "audit-policy.yaml")
		if err := os.WriteFile(policy, []byte(auditPolicy), 0o600); err != nil {
			return fmt.Errorf("cannot write the audit policy: %w", err)
		}
		flags.Set("audit-policy-file", policy)
		flags.Set("audit-log-path", log)
		flags.Set("audit-log-maxsize", auditMegabytes)
	}
	for name, values := range cfg.APIServerFlags {
		flags.Set(name, values...)
	}
	return nil
}

func (c *ControlPlane) authenticate(ctx context.Context) error {
	admin, err := c.servers.AddUser(
		envtest.User{Name: "admin", Groups: []string{"system:masters"}},
		&rest.Config{QPS: unlimitedQPS},
	)
	if err != nil {
		return fmt.Errorf("cannot create the admin's certificate: %w", err)
	}
	c.admin = admin.Config()
	c.client, err = kubernetes.NewForConfig(c.admin)
	if err != nil {
		return fmt.Errorf("cannot create the admin's client: %w", err)
	}
	return c.waitForAPIServer(ctx)
}

// waitForAPIServer waits for the default namespace, which the API server
// creates for itself shortly after it has become healthy.
func (c *ControlPlane) waitForAPIServer(ctx context.Context) error {
	return poll(ctx, "the namespace default", func(ctx context.Context) error {
		_, err := c.client.CoreV1().Namespaces().Get(ctx, metav1.NamespaceDefault, metav1.GetOptions{})
		return err
	})
}

// StopAPIServer stops the API server and waits for it to exit. Other processes keep running.
func (c *ControlPlane) StopAPIServer() error {
	if err := c.servers.APIServer.Stop(); err != nil {
		return fmt.Errorf("cannot stop kube-apiserver: %w", err)
	}
	return nil
}

// SuspendAPIServer pauses the API server until resume is called. Its connections stay open.
func (c *ControlPlane) SuspendAPIServer() (resume func() error, err error) {
	return suspend(c.binaries.apiServer)
}

// StartAPIServer restarts a stopped API server with the same address, data and credentials, and
// waits until it is ready.
func (c *ControlPlane) StartAPIServer(ctx context.Context) error {
	log, err := openLog(c.dir, "kube-apiserver")
	if err != nil {
		return err
	}
	defer log.Close()
	c.servers.APIServer.Out, c.servers.APIServer.Err = log, log
	if err := c.servers.APIServer.Start(); err != nil {
		return fmt.Errorf("cannot start kube-apiserver: %w: log: %s", err, tail(log.Name()))
	}
	return c.waitForAPIServer(ctx)
}

// poll retries until try succeeds or processTimeout expires. Its error wraps the last failure.
func poll(ctx context.Context, awaited string, try func(context.Context) error) error {
	var last error
	err := wait.PollUntilContextTimeout(ctx, pollInterval, processTimeout, true, func(ctx context.Context) (bool, error) {
		last = try(ctx)
		return last == nil, nil
	})
	if err != nil {
		return fmt.Errorf("failed waiting for %s: %w", awaited, errors.Join(err, last))
	}
	return nil
}
