// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
)

func TestEndpointLimitsRequestSize(t *testing.T) {
	echo := func(_ context.Context, _ *Caller, spec *string) (*string, error) { return spec, nil }
	large := `{"spec": "` + strings.Repeat("a", maxUntrustedBytes) + `"}`
	for _, body := range []string{large, `{"status": [{}]}`} {
		if _, err := NewEndpoint(v1alpha1.HistoryQueries, echo).handle(t.Context(), tenantCaller(), strings.NewReader(body)); !apierrors.IsBadRequest(err) {
			t.Errorf("%.20s: error = %v, want BadRequest", body, err)
		}
	}
}

func TestEndpointLimitsEachTenant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var blocked atomic.Int32
		endpoint := NewEndpoint(v1alpha1.HistoryQueries, func(ctx context.Context, _ *Caller, block *bool) (*bool, error) {
			if *block {
				blocked.Add(1)
				<-ctx.Done()
			}
			return block, nil
		})
		send := func(ctx context.Context, account string, block bool) error {
			caller := NewCaller(&user.DefaultInfo{Name: "system:serviceaccount:" + account}, nil, nil)
			_, err := endpoint.handle(ctx, caller, strings.NewReader(fmt.Sprintf(`{"spec": %t}`, block)))
			return err
		}
		ctx, cancel := context.WithCancel(t.Context())
		for i := range maxRunning + maxWaiting {
			go func() { _ = send(ctx, fmt.Sprint("noisy:a", i), true) }()
		}
		synctest.Wait()
		if got := blocked.Load(); got != maxRunning {
			t.Errorf("%d queries are running, want %d", got, maxRunning)
		}
		response := httptest.NewRecorder()
		writeError(response, httptest.NewRequest(http.MethodPost, "/", nil), send(ctx, "noisy:b", false))
		if response.Code != http.StatusTooManyRequests || response.Header().Get("Retry-After") == "" {
			t.Errorf("response = %d %v, want 429 with Retry-After", response.Code, response.Header())
		}
		if err := send(ctx, "quiet:a", false); err != nil {
			t.Errorf("another tenant's query failed: %v", err)
		}
		cancel()
		synctest.Wait()
		if err := send(t.Context(), "noisy:b", false); err != nil {
			t.Errorf("a query failed after the others were canceled: %v", err)
		}
	})
}
