// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package logging

import (
	"context"
	"errors"
	"regexp"
	"strings"

	"go.uber.org/zap/zapcore"
	"k8s.io/apimachinery/pkg/util/sets"
)

// lifecycleMessages are logged by libraries, at info level, for every controller, informer or server
// that starts or stops. The libraries have no option to change that level.
var lifecycleMessages = sets.New(
	"Starting EventSource",
	"Starting Controller",
	"Starting controller",
	"Starting RequestHeaderAuthRequestController",
	"Starting workers",
	"Starting metrics server",
	"Starting webhook server",
	"Registering webhook",
	"Waiting for caches to sync",
	"Caches are synced",
	"Shutdown signal received, waiting for all workers to finish",
	"All workers finished",
	"Shutting down controller",
	"Shutting down RequestHeaderAuthRequestController",
	"shutting down server",
	"Shutting down metrics server with timeout of 1 minute",
	"Shutting down webhook server with timeout of 1 minute",
	"Stopping and waiting for warmup runnables",
	"Stopping and waiting for non leader election runnables",
	"Stopping and waiting for leader election runnables",
	"Stopping and waiting for caches",
	"Stopping and waiting for webhooks",
	"Stopping and waiting for HTTP servers",
	"Wait completed, proceeding to shutdown the manager",
)

// expectedWarning matches the API server's warnings that users cannot act on: compatibility with
// Crossplane requires its finalizer names, and a watch on its deprecated Usage kind.
var expectedWarning = regexp.MustCompile(`^metadata\.finalizers: "[a-z.-]+\.crossplane\.io": prefer |^Usage in apiextensions\.crossplane\.io is deprecated`)

// lifecycleCore lowers the libraries' routine startup and shutdown entries to debug level.
type lifecycleCore struct{ zapcore.Core }

// With implements zapcore.Core.
func (c lifecycleCore) With(fields []zapcore.Field) zapcore.Core {
	return lifecycleCore{c.Core.With(fields)}
}

// Check implements zapcore.Core.
func (c lifecycleCore) Check(entry zapcore.Entry, checked *zapcore.CheckedEntry) *zapcore.CheckedEntry {
	if !c.Enabled(entry.Level) {
		return checked
	}
	return checked.AddCore(entry, c)
}

// Write implements zapcore.Core.
func (c lifecycleCore) Write(entry zapcore.Entry, fields []zapcore.Field) error {
	if isRoutine(entry.Message, errorField(fields)) || isUntrustedQueryCertificate(entry) {
		entry.Level = zapcore.DebugLevel
	}
	if !c.Enabled(entry.Level) {
		return nil
	}
	return c.Core.Write(entry, fields)
}

func isRoutine(message string, err error) bool {
	if err == nil {
		return lifecycleMessages.Has(message) || expectedWarning.MatchString(message)
	}
	switch message {
	case "error received after stop sequence was engaged":
		// The manager reports this whenever it stops its own elector. If a running manager loses the
		// Lease, Start returns the error instead.
		return err.Error() == "leader election lost"
	case "Reconciler error", "Error retrieving lease lock", "Failed to update lease":
		// The controller or elector was stopped during a request. Timeouts are DeadlineExceeded.
		return errors.Is(err, context.Canceled)
	}
	return false
}

// isUntrustedQueryCertificate matches the handshakes that fail on a first start, when kube-apiserver
// connects before the APIService has its CA bundle. A lasting mismatch is reported to each caller.
func isUntrustedQueryCertificate(entry zapcore.Entry) bool {
	return entry.LoggerName == "query" && strings.HasSuffix(entry.Message, "remote error: tls: bad certificate")
}

func errorField(fields []zapcore.Field) error {
	for _, field := range fields {
		if err, ok := field.Interface.(error); ok {
			return err
		}
	}
	return nil
}
