// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apierror

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"syscall"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestIsOutcomeUnknown(t *testing.T) {
	internal := func(message string) error {
		return &apierrors.StatusError{ErrStatus: metav1.Status{Code: http.StatusInternalServerError, Message: message}}
	}
	network := func(op string, err error) error { return &url.Error{Op: "Patch", Err: &net.OpError{Op: op, Err: err}} }
	tooLarge := internal("etcdserver: request is too large")
	for name, tc := range map[string]struct {
		err              error
		failure, unknown bool
	}{
		"Success":         {},
		"LostRead":        {&url.Error{Op: "Get", Err: io.EOF}, false, false},
		"MalformedObject": {internal("failed to create typed patch object"), false, false},

		"LostWrite":         {&url.Error{Op: "Patch", Err: io.EOF}, true, true},
		"ConnectionReset":   {network("read", syscall.ECONNRESET), true, true},
		"ServerTimeout":     {apierrors.NewTimeoutError("slow", 0), true, true},
		"EtcdTimeout":       {internal("etcdserver: request timed out"), true, true},
		"EtcdDisconnected":  {internal("rpc error: code = Unavailable desc = error reading from server: EOF"), true, true},
		"EtcdFull":          {internal("etcdserver: mvcc: database space exceeded"), true, true},
		"RefusalAndTimeout": {errors.Join(tooLarge, apierrors.NewTimeoutError("slow", 0)), true, true},

		"ConnectionRefused":   {network("dial", syscall.ECONNREFUSED), true, false},
		"WebhookDenial":       {apierrors.NewServiceUnavailable(`admission webhook "a.example.org" denied the request: busy`), true, false},
		"SilentWebhookDenial": {apierrors.NewServiceUnavailable(`admission webhook "a.example.org" denied the request without explanation`), true, false},
		"EtcdBusy":            {internal("etcdserver: too many requests"), true, false},
		"TooLargeForEtcd":     {tooLarge, true, false},
		"TooLargeToSend":      {internal("rpc error: code = ResourceExhausted desc = trying to send message larger than max (2500000 vs. 2097152)"), true, false},
		"TooLargeToReceive":   {internal("rpc error: code = ResourceExhausted desc = grpc: received message larger than max (1700000 vs. 1572864)"), true, false},
	} {
		err := errors.Join(apierrors.NewBadRequest("another resource"), Stable(tc.err))
		if got := IsServerFailure(err); got != tc.failure {
			t.Errorf("%s: IsServerFailure is %t", name, got)
		}
		if got := IsOutcomeUnknown(err); got != tc.unknown {
			t.Errorf("%s: IsOutcomeUnknown is %t", name, got)
		}
	}
}
