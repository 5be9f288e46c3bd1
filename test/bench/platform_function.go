// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/function/scheduler"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/autoready"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/certificates"
	environmentconfigs "github.com/crosswatch-io/crosswatch/test/framework/functions/environment"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/templates"
)

const (
	stepCommand = "function"
	// sdkTTL is the response TTL that the function SDKs set by default.
	sdkTTL = time.Minute
)

// platformFunctions names the Functions in pipeline order.
var platformFunctions = []string{"function-environment-configs", "function-go-templating", "function-auto-ready"}

var platformHandlers = map[string]functions.Handler{
	"function-environment-configs": environmentconfigs.Handle,
	"function-go-templating":       handleTemplate,
	"function-auto-ready":          autoready.HandleConditions,
	exampleFunction: func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		return scheduler.Server{}.RunFunction(context.Background(), req)
	},
}

// handleTemplate also copies the required resources to the context, as function-go-templating does.
func handleTemplate(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, err := templates.Handle(req)
	if err != nil {
		return nil, err
	}
	for name, required := range req.GetRequiredResources() {
		objects := make([]any, len(required.GetItems()))
		for i, item := range required.GetItems() {
			objects[i] = item.GetResource().AsMap()
		}
		respond.Context(rsp, name, objects)
	}
	return rsp, nil
}

// serveStep serves one of the platform's functions and its metrics until ctx is canceled.
func serveStep(ctx context.Context, args []string) error {
	if len(args) != 4 || platformHandlers[args[0]] == nil {
		return fmt.Errorf("usage: bench %s NAME CERTIFICATE_DIR ADDRESS METRICS_ADDRESS", stepCommand)
	}
	handle, dir, address, metricsAddress := platformHandlers[args[0]], args[1], args[2], args[3]
	certificate, certificateErr := os.ReadFile(filepath.Join(dir, certificates.FileCertificate))
	key, keyErr := os.ReadFile(filepath.Join(dir, certificates.FileKey))
	ca, caErr := os.ReadFile(filepath.Join(dir, certificates.FileCA))
	tlsConfig, tlsErr := certificates.Bundle{Certificate: certificate, Key: key, CA: ca}.ServerConfig()
	if err := errors.Join(certificateErr, keyErr, caErr, tlsErr); err != nil {
		return err
	}
	function, err := functions.Start(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := handle(req)
		if err == nil {
			respond.TTL(rsp, sdkTTL)
		}
		return rsp, err
	}, functions.Options{TLS: tlsConfig, Address: address})
	if err != nil {
		return err
	}
	defer function.Stop()
	function.CountOnly()
	prometheus.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Name: callsMetric, Help: "Function calls."},
		func() float64 { return float64(function.TotalCalls()) }))
	server := &http.Server{Addr: metricsAddress, Handler: promhttp.Handler()}
	context.AfterFunc(ctx, func() { _ = server.Close() }) // the process is exiting
	if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
