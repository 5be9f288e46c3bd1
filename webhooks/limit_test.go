// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func denseJSON(size int) string { return `{"a":[` + strings.Repeat("{},", size/3) + `{}]}` }
func textJSON(size int) string  { return `{"a":"` + strings.Repeat(`\"{},`, size/5) + `"}` }

func TestOversizedRequestIsNotDecoded(t *testing.T) {
	for name, tc := range map[string]struct {
		body   string
		weight int64
		want   int
	}{
		"Small":               {"{}", 1, http.StatusOK},
		"DensestStoredObject": {denseJSON(3 << 19), 1, http.StatusOK},
		"EscapedText":         {textJSON(6 << 20), validationWeight, http.StatusOK},
		"TooLong":             {textJSON(8 << 20), 1, http.StatusRequestEntityTooLarge},
		"TooDense":            {denseJSON(6 << 20), 1, http.StatusRequestEntityTooLarge},
		"TooDenseToValidate":  {denseJSON(1 << 20), validationWeight, http.StatusRequestEntityTooLarge},
		"YAML":                {"{} # \"\n", 1, http.StatusBadRequest},
	} {
		t.Run(name, func(t *testing.T) {
			served := ""
			got := newLimiter().admit(t.Context(), strings.NewReader(tc.body), tc.weight, func(body []byte) { served = string(body) })
			if got != tc.want || (served == tc.body) != (tc.want == http.StatusOK) {
				t.Errorf("got status %d after serving %d bytes, want %d", got, len(served), tc.want)
			}
		})
	}
}

func TestConcurrentRequestsAreLimited(t *testing.T) {
	for name, tc := range map[string]struct {
		body                string
		sent, atOnce, total int32
	}{
		"Dense": {denseJSON(3 << 19), 3, 1, 3},
		"Large": {textJSON(2 * smallBodyBytes), 8, maxLargeRequests, 8},
		"Small": {"{}", maxRequests + 1, maxRequests, maxRequests},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newLimiter()
				finish := make(chan struct{})
				var served atomic.Int32
				var clients sync.WaitGroup
				for range tc.sent {
					clients.Go(func() {
						l.admit(t.Context(), strings.NewReader(tc.body), 1, func([]byte) {
							served.Add(1)
							<-finish
						})
					})
				}
				synctest.Wait()
				atOnce := served.Load()
				close(finish)
				clients.Wait()
				if atOnce != tc.atOnce || served.Load() != tc.total {
					t.Errorf("served %d requests at once and %d in total, want %d and %d", atOnce, served.Load(), tc.atOnce, tc.total)
				}
			})
		})
	}
}
