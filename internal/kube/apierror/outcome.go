// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apierror

import (
	"errors"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// storageRefusal matches the errors with which etcd, or the API server's etcd client, refuses a
// write before it is proposed. The API server passes on only their text, with code 500. "Database
// space exceeded" is not among them, because etcd can return it for a write that it has stored.
var storageRefusal = regexp.MustCompile(
	`^etcdserver: (request is too large|too many requests)|^rpc error: code = ResourceExhausted .* larger than max`)

// IsServerFailure reports whether any branch of err's tree is a write without a response, an error
// of etcd, or a status code above 500.
func IsServerFailure(err error) bool { return len(serverFailures(err)) > 0 }

// IsOutcomeUnknown reports whether any branch of err's tree may be a write that can still take
// effect, because the client, a proxy or the API server stopped waiting for it.
func IsOutcomeUnknown(err error) bool {
	return slices.ContainsFunc(serverFailures(err), func(failure error) bool { return !isRefusal(failure) })
}

// serverFailures returns the branches of err's tree for which IsServerFailure is true.
func serverFailures(err error) (failures []error) {
	switch e := err.(type) { //nolint:errorlint // walks the chain itself
	case *WatchError:
		return nil
	case *url.Error:
		if !strings.EqualFold(e.Op, http.MethodGet) {
			return []error{err}
		}
	case apierrors.APIStatus:
		s := e.Status()
		// Malformed objects and failed webhooks have code 500 too, but never reach etcd.
		fromEtcd := strings.HasPrefix(s.Message, "etcdserver:") || strings.HasPrefix(s.Message, "rpc error:")
		if s.Code > http.StatusInternalServerError || s.Code == http.StatusInternalServerError && fromEtcd {
			return []error{err}
		}
	case interface{ Unwrap() error }:
		return serverFailures(e.Unwrap())
	case interface{ Unwrap() []error }:
		for _, branch := range e.Unwrap() {
			failures = append(failures, serverFailures(branch)...)
		}
	}
	return failures
}

// isRefusal reports whether a server failure proves that nothing was stored. A webhook chooses the
// status code of its denial.
func isRefusal(failure error) bool {
	if network, ok := errors.AsType[*net.OpError](failure); ok {
		return network.Op == "dial"
	}
	return IsWebhookDenial(failure) || storageRefusal.MatchString(failure.Error())
}
