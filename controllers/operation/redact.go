// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"cmp"
	"encoding/base64"
	"slices"
	"strconv"
	"strings"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/function/inspect"
)

// minSecretLength exempts values such as "true" or a port number, which also occur by coincidence.
const minSecretLength = 6

// A redactor removes credentials that a function echoes in its messages or its output.
type redactor struct {
	values []string // longest first, because one may contain another
}

func (r *redactor) add(credentials map[string]*fnv1.Credentials) {
	for _, c := range credentials {
		for _, value := range c.GetCredentialData().GetData() {
			if plain := strings.TrimSpace(string(value)); len(plain) >= minSecretLength {
				quoted := strconv.Quote(plain)
				r.values = append(r.values, plain, quoted[1:len(quoted)-1], base64.StdEncoding.EncodeToString(value))
			}
		}
	}
	slices.SortFunc(r.values, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	r.values = slices.Compact(r.values)
}

func (r *redactor) redact(text string) string {
	for _, value := range r.values {
		text = redactTruncated(strings.ReplaceAll(text, value, inspect.Redacted), value)
	}
	return text
}

// redactTruncated redacts the start of value at the end of a truncated text. A function's gRPC error
// is truncated before it is redacted, which can split a long key or token.
func redactTruncated(text, value string) string {
	const ellipsis = "…"
	head, truncated := strings.CutSuffix(text, ellipsis)
	if !truncated {
		return text
	}
	for n := min(len(head), len(value)); n >= minSecretLength; n-- {
		if before, found := strings.CutSuffix(head, value[:n]); found {
			return before + inspect.Redacted + ellipsis
		}
	}
	return text
}

// redactJSON redacts the strings and keys of a decoded JSON value, which it may modify.
func (r *redactor) redactJSON(value any) any {
	switch v := value.(type) {
	case string:
		return r.redact(v)
	case []any:
		for i := range v {
			v[i] = r.redactJSON(v[i])
		}
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, child := range v {
			out[r.redact(key)] = r.redactJSON(child)
		}
		return out
	}
	return value
}
