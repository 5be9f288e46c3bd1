// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apierror

import (
	"errors"
	"io"
	"net/http"
	"net/url"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestIsOutcomeUnknown(t *testing.T) {
	internal := func(message string) error {
		return &apierrors.StatusError{ErrStatus: metav1.Status{Code: http.StatusInternalServerError, Message: message}}
	}
	for name, tc := range map[string]struct {
		err  error
		want bool
	}{
		"Success":         {},
		"LostWrite":       {&url.Error{Op: "Patch", Err: io.EOF}, true},
		"LostRead":        {&url.Error{Op: "Get", Err: io.EOF}, false},
		"ServerTimeout":   {apierrors.NewTimeoutError("slow", 0), true},
		"EtcdTimeout":     {internal("etcdserver: request timed out"), true},
		"MalformedObject": {internal("failed to create typed patch object"), false},
	} {
		if got := IsOutcomeUnknown(errors.Join(apierrors.NewBadRequest("another resource"), Stable(tc.err))); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}
}
