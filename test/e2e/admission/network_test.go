// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package admission

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// network is an egress proxy that routes API server connections from a Service to its pods. It
// replaces kube-proxy and the pod network.
type network struct {
	listener net.Listener
	accepted sync.WaitGroup

	mu     sync.Mutex
	pods   map[string]string // listen address by pod name; guarded by mu
	open   []*tunnel         // guarded by mu
	routes []string          // service/pod of each connection; guarded by mu
}

// tunnel is a proxied API server connection.
type tunnel struct {
	client *net.UnixConn
	ended  chan struct{}
}

// startNetwork listens on a Unix socket in dir and returns the path of an
// EgressSelectorConfiguration that uses it.
func startNetwork(dir string) (n *network, config string, err error) {
	socket := filepath.Join(dir, "network.sock")
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return nil, "", err
	}
	config = filepath.Join(dir, "egress.yaml")
	err = os.WriteFile(config, fmt.Appendf(nil, `apiVersion: apiserver.k8s.io/v1beta1
kind: EgressSelectorConfiguration
egressSelections:
- name: cluster
  connection:
    proxyProtocol: HTTPConnect
    transport: {uds: {udsName: %s}}
`, socket), 0o600)
	n = &network{listener: listener, pods: map[string]string{}}
	n.accepted.Go(n.accept)
	return n, config, err
}

func (n *network) stop() {
	_ = n.listener.Close()
	n.closeConnections()
	n.accepted.Wait()
}

func (n *network) accept() {
	for {
		conn, err := n.listener.Accept()
		if err != nil {
			return
		}
		n.accepted.Go(func() { n.proxy(conn.(*net.UnixConn)) })
	}
}

// proxy forwards one HTTP CONNECT tunnel to a pod until it is closed.
func (n *network) proxy(from *net.UnixConn) {
	defer from.Close()
	reader := bufio.NewReader(from)
	req, err := http.ReadRequest(reader)
	if err != nil {
		return
	}
	to, err := n.dial(req.Host)
	if err != nil {
		_, _ = fmt.Fprintf(from, "HTTP/1.1 502 %s\r\n\r\n", err)
		return
	}
	defer to.Close()
	p := &tunnel{client: from, ended: make(chan struct{})}
	defer close(p.ended)
	n.mu.Lock()
	n.open = append(n.open, p)
	n.mu.Unlock()
	if _, err := io.WriteString(from, "HTTP/1.1 200 OK\r\n\r\n"); err != nil {
		return
	}
	var responses sync.WaitGroup
	responses.Go(func() { _, _ = io.Copy(from, to) })
	_, _ = io.Copy(to, reader)
	_ = to.Close()
	responses.Wait()
}

// dial connects to a pod behind the Service with the given cluster IP and port.
func (n *network) dial(address string) (net.Conn, error) {
	ctx := context.Background()
	ip, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	services := &corev1.ServiceList{}
	if err := cluster.Admin.List(ctx, services, client.InNamespace(installation.Namespace)); err != nil {
		return nil, err
	}
	i := slices.IndexFunc(services.Items, func(s corev1.Service) bool { return s.Spec.ClusterIP == ip })
	if i < 0 {
		return nil, fmt.Errorf("no Service has the address %s", ip)
	}
	selected := &corev1.PodList{}
	if err := cluster.Admin.List(ctx, selected, client.InNamespace(installation.Namespace), client.MatchingLabels(services.Items[i].Spec.Selector)); err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, pod := range selected.Items {
		if addr, ok := n.pods[pod.Name]; ok {
			n.routes = append(n.routes, services.Items[i].Name+"/"+pod.Name)
			return (&net.Dialer{}).DialContext(ctx, "tcp", addr)
		}
	}
	return nil, fmt.Errorf("Service %s has no pod", services.Items[i].Name)
}

// closeConnections closes all tunnels and waits until the API server has closed its side.
func (n *network) closeConnections() {
	n.mu.Lock()
	open := n.open
	n.open = nil
	n.mu.Unlock()
	for _, p := range open {
		_ = p.client.CloseWrite()
	}
	for _, p := range open {
		<-p.ended
	}
}

func (n *network) addPod(pod, address string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.pods[pod] = address
}

// routedPods returns the pods that received connections for a Service since the last call.
func (n *network) routedPods(service string) []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	var pods []string
	for _, route := range n.routes {
		if name, ok := strings.CutPrefix(route, service+"/"); ok {
			pods = append(pods, name)
		}
	}
	n.routes = nil
	slices.Sort(pods)
	return slices.Compact(pods)
}
