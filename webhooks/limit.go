// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"

	"golang.org/x/sync/semaphore"
)

// Any pod can reach the webhooks, and decoded JSON can take 70 times its size. That factor applies
// to the structure of a document, and not to the text in its strings, so each has its own limit.
const (
	// maxBodyBytes is also controller-runtime's limit. JSON escapes can grow a ConfigMap to 6 MiB.
	maxBodyBytes = 7 << 20
	// maxStructureBytes exceeds the 1.5 MiB that etcd stores for one object by default.
	maxStructureBytes = 2 << 20
	// textDiscount is the number of body bytes that count as one byte of structure.
	textDiscount = 8
	// validationWeight multiplies the structure of an object that is validated, because each list
	// item can become a large struct and several violations.
	validationWeight = 8

	// Of the maxRequests in progress, maxLargeRequests may buffer more than smallBodyBytes.
	maxRequests      = 512
	maxLargeRequests = 4
	smallBodyBytes   = 64 << 10
)

// A limiter bounds the memory of all admission requests before they are decoded. It rejects a
// request with an HTTP error, to which the API server applies the webhook's failure policy. It is
// safe for concurrent use.
type limiter struct {
	// A request acquires these in order. decoding has room for the most expensive request.
	requests, large, decoding *semaphore.Weighted
}

func newLimiter() *limiter {
	return &limiter{
		requests: semaphore.NewWeighted(maxRequests),
		large:    semaphore.NewWeighted(maxLargeRequests),
		decoding: semaphore.NewWeighted(maxStructureBytes + maxBodyBytes/textDiscount),
	}
}

// wrap limits a handler. Each byte of structure in its requests counts weight times.
func (l *limiter) wrap(next http.Handler, weight int64) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		// No webhook has a longer timeout.
		ctx, cancel := context.WithTimeout(r.Context(), consentTimeout)
		defer cancel()
		deadline, _ := ctx.Deadline()
		// A stalled client must not keep its slots. These calls fail only if the connection is closed.
		connection := http.NewResponseController(w)
		_ = connection.SetReadDeadline(deadline)
		_ = connection.SetWriteDeadline(deadline)

		status := l.admit(ctx, r.Body, weight, func(body []byte) {
			admitted := r.WithContext(ctx)
			admitted.Body = io.NopCloser(bytes.NewReader(body))
			next.ServeHTTP(w, admitted)
		})
		if status != http.StatusOK {
			http.Error(w, http.StatusText(status), status)
		}
	}
}

// admit reads a body, and calls serve once there is room to decode it. It returns an HTTP status.
func (l *limiter) admit(ctx context.Context, from io.Reader, weight int64, serve func(body []byte)) int {
	if !l.requests.TryAcquire(1) {
		return http.StatusTooManyRequests
	}
	defer l.requests.Release(1)

	body, err := io.ReadAll(io.LimitReader(from, smallBodyBytes))
	if len(body) == smallBodyBytes {
		if l.large.Acquire(ctx, 1) != nil {
			return http.StatusTooManyRequests
		}
		defer l.large.Release(1)
		body, err = io.ReadAll(io.LimitReader(io.MultiReader(bytes.NewReader(body), from), maxBodyBytes))
	}
	structure := weight * structureBytes(body)
	if len(body) == maxBodyBytes || structure > maxStructureBytes {
		return http.StatusRequestEntityTooLarge
	}
	// controller-runtime would also decode YAML and protobuf, which structureBytes cannot measure.
	if err != nil || !bytes.HasPrefix(bytes.TrimSpace(body), []byte("{")) || !json.Valid(body) {
		return http.StatusBadRequest
	}

	cost := structure + int64(len(body))/textDiscount
	if l.decoding.Acquire(ctx, cost) != nil {
		return http.StatusTooManyRequests
	}
	defer l.decoding.Release(cost)
	serve(body)
	return http.StatusOK
}

// structureBytes returns the length of a JSON document in which each string counts as one byte.
func structureBytes(document []byte) int64 {
	var n int64
	inString := false
	for i := 0; i < len(document); i++ {
		switch document[i] {
		case '"':
			inString = !inString
		case '\\':
			i++
		}
		if !inString {
			n++
		}
	}
	return n
}
