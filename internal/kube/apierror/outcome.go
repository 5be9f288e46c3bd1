// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apierror

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// IsOutcomeUnknown reports whether any branch of err's tree may be a write that can still take
// effect, because the client, a proxy or the API server stopped waiting for it.
func IsOutcomeUnknown(err error) bool {
	switch e := err.(type) { //nolint:errorlint // walks the chain itself
	case *WatchError:
		return false
	case *url.Error:
		return !strings.EqualFold(e.Op, http.MethodGet)
	case apierrors.APIStatus:
		s := e.Status()
		if s.Code == http.StatusInternalServerError {
			// Malformed objects and failed webhooks have this code too, but never reach etcd.
			return strings.HasPrefix(s.Message, "etcdserver:") || strings.HasPrefix(s.Message, "rpc error:")
		}
		return s.Code > http.StatusInternalServerError
	case interface{ Unwrap() error }:
		return IsOutcomeUnknown(e.Unwrap())
	case interface{ Unwrap() []error }:
		return slices.ContainsFunc(e.Unwrap(), IsOutcomeUnknown)
	}
	return false
}
