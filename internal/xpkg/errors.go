// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"syscall"

	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
	"golang.org/x/net/http2"
)

// Classes of errors, for errors.Is.
var (
	// ErrUnavailable means that the registry did not deliver the content. A retry may succeed.
	ErrUnavailable = errors.New("image unavailable")
	// ErrNotFound is the case of ErrUnavailable in which the registry responded with 404.
	ErrNotFound = fmt.Errorf("%w: the registry responded with 404 Not Found", ErrUnavailable)
	// ErrInvalid means that the image is not a valid package.
	ErrInvalid = errors.New("invalid package")
	// ErrVerification means that a required signature was not verified. The error also matches
	// ErrUnavailable if the signatures could not be downloaded.
	ErrVerification = errors.New("signature verification failed")
)

// registryError turns a failed request into an ErrUnavailable. The message ends up in conditions,
// so it omits what differs between attempts: ports, request IDs, signed URLs and response bodies.
func (r *Repository) registryError(err error) error {
	if cause := networkCause(err); cause != "" {
		return fmt.Errorf("%w: %s", ErrUnavailable, cause)
	}
	if response, ok := errors.AsType[*transport.Error](err); ok {
		return r.statusError(response.StatusCode)
	}
	if request, ok := errors.AsType[*url.Error](err); ok {
		err = request.Err
	}
	return fmt.Errorf("%w: %.300s", ErrUnavailable, err.Error())
}

func (r *Repository) statusError(code int) error {
	var remedy string
	switch code {
	case http.StatusNotFound:
		return fmt.Errorf("%w; check the repository and the version", ErrNotFound)
	case http.StatusUnauthorized, http.StatusForbidden:
		remedy = "; check the repository name, and the credentials in packagePullSecrets or an ImageConfig"
		if len(r.unusableSecrets) > 0 {
			remedy += fmt.Sprintf(" (pull secrets %q do not exist or contain no valid Docker configuration)", r.unusableSecrets)
		}
	case http.StatusTooManyRequests:
		remedy = "; if the rate limit persists, add a pull secret or use a mirror"
	}
	return fmt.Errorf("%w: the registry responded with %d %s%s", ErrUnavailable, code, http.StatusText(code), remedy)
}

// networkCause describes a failure below HTTP. It returns "" for other errors.
func networkCause(err error) string {
	var (
		certificate *tls.CertificateVerificationError
		dns         *net.DNSError
		errno       syscall.Errno
	)
	switch {
	case errors.Is(err, errStalled), errors.Is(err, context.DeadlineExceeded):
		return errStalled.Error()
	case errors.As(err, &x509.CertificateInvalidError{}):
		return "the registry's TLS certificate is expired or otherwise invalid"
	case errors.As(err, &certificate):
		return fmt.Sprintf("the registry's TLS certificate is not trusted (%v); for a private CA, set --ca-bundle-path", certificate.Err)
	case errors.As(err, &dns):
		return "cannot resolve the host name " + dns.Name
	case errors.As(err, &errno):
		return "the connection to the registry failed: " + errno.Error()
	case errors.Is(err, io.ErrUnexpectedEOF), errors.As(err, &http2.StreamError{}):
		return "the registry's response was truncated"
	}
	return ""
}
