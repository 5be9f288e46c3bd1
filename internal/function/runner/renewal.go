// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"hash/maphash"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

var fingerprintSeed = maphash.MakeSeed()

// A callSummary describes a step's last function call. It is kept outside the response cache, which
// drops expired entries. Its hashes can collide, so they must not decide whether to reuse a response.
type callSummary struct {
	request, response uint64
	expires           time.Time // zero if the response had no TTL
}

// countRenewal records a step's new final response. If it replaces an expired response to the same
// request, countRenewal counts whether the two are equal.
func (r *Runner) countRenewal(step Step, fn installation, resp response) {
	if !fn.cacheable {
		return
	}
	current := callSummary{
		request:  maphash.Comparable(fingerprintSeed, resp.request),
		response: fingerprint(resp.Encoded(), resp.Message().ProtoReflect().Descriptor()),
		expires:  resp.expires,
	}
	var previous callSummary
	r.mu.Lock()
	if known := r.xrs[step.UID].step(step.Name); known != nil {
		previous = known.lastCall
		known.lastCall = current
	}
	r.mu.Unlock()

	if previous.request != current.request || previous.expires.IsZero() || r.config.Clock.Now().Before(previous.expires) {
		return
	}
	metrics := r.config.Metrics.Cache(step.Function)
	if previous.response == current.response {
		metrics.ExpiredSame.Inc()
	} else {
		metrics.ExpiredDifferent.Inc()
	}
}

// fingerprint hashes an encoded message without allocating. Encoders write map entries in any
// order, so it adds up the hashes of the fields, and includes a position only for list elements.
// The entries of a response's context are already in order.
func fingerprint(encoded []byte, message protoreflect.MessageDescriptor) uint64 {
	var sum, position uint64
	var previous protowire.Number
	fields := message.Fields()
	for len(encoded) > 0 {
		number, wireType, size := protowire.ConsumeField(encoded)
		if size < 0 {
			break // Not reached for a message that was decoded.
		}
		field := fields.ByNumber(number) // nil if the field is unknown
		position++
		if number != previous || field == nil || !field.IsList() {
			position = 0
		}
		var value uint64
		if field != nil && field.Message() != nil && field.Name() != "context" && wireType == protowire.BytesType {
			nested, _ := protowire.ConsumeBytes(encoded[protowire.SizeTag(number):size])
			value = fingerprint(nested, field.Message())
		} else {
			value = maphash.Bytes(fingerprintSeed, encoded[:size])
		}
		sum += maphash.Comparable(fingerprintSeed, [...]uint64{uint64(number), position, value})
		encoded = encoded[size:]
		previous = number
	}
	return sum
}
