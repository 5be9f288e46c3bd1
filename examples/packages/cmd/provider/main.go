// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Command provider is a small provider whose managed resources, Bucket and Login, are local
// directories. It also serves an admission webhook for Buckets.
package main

import (
	"cmp"
	"flag"
	"fmt"
	"log/slog"
	"net/netip"
	"os"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/crosswatch-io/crosswatch/examples/packages/bucket"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "provider:", err)
		os.Exit(1)
	}
}

func run() error {
	version := flag.String("package-version", "", "Version to report in the status of Buckets.")
	creationTime := flag.Duration("creation-time", 0, "If set, simulate a cloud provider whose Buckets take this long to become ready.")
	operationTime := flag.Duration("operation-time", 0, "If set, create and update Buckets asynchronously, as Upjet does. Each attempt takes this long.")
	flag.Parse()
	ctrl.SetLogger(logr.FromSlogHandler(slog.Default().Handler()))
	address, err := netip.ParseAddrPort(cmp.Or(os.Getenv("LISTEN_ADDRESS"), "0.0.0.0:9443"))
	if err != nil {
		return fmt.Errorf("invalid LISTEN_ADDRESS: %w", err)
	}
	options := ctrl.Options{
		Client:  client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}}}},
		Metrics: metricsserver.Options{BindAddress: "0"},
		WebhookServer: webhook.NewServer(webhook.Options{
			Host: address.Addr().String(), Port: int(address.Port()), CertDir: os.Getenv("WEBHOOK_TLS_CERT_DIR"),
		}),
		// The pods of two revisions can overlap during an upgrade.
		LeaderElection:                true,
		LeaderElectionID:              os.Getenv("PROVIDER_NAME"),
		LeaderElectionNamespace:       os.Getenv("POD_NAMESPACE"),
		LeaderElectionReleaseOnCancel: true,
	}
	if *creationTime > 0 {
		// Cloud providers read from a cache, and create many resources at once.
		options.Client.Cache.Unstructured = true
		options.Controller.MaxConcurrentReconciles = 100
	}
	mgr, err := ctrl.NewManager(ctrl.GetConfigOrDie(), options)
	if err != nil {
		return err
	}
	mgr.GetWebhookServer().Register("/validate-bucket", &admission.Webhook{Handler: admission.HandlerFunc(validateBucket)})
	for _, kind := range []string{"Bucket", bucket.KindLogin} {
		obj := newObject(kind)
		c := mgr.GetClient()
		r := &bucket.Reconciler{Client: c, Kind: obj.GroupVersionKind(), Connect: connector(c, *operationTime), Version: *version, CreationTime: *creationTime}
		if err := ctrl.NewControllerManagedBy(mgr).For(obj).Complete(r); err != nil {
			return err
		}
	}
	return mgr.Start(ctrl.SetupSignalHandler())
}
