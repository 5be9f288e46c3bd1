// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package redact hides the values of Secrets in objects and in messages.
//
// In an object, the data and annotations of Secrets are hidden by their position. Anywhere else, a
// Redactor recognizes the values that were added to it:
//
//   - A whole value of at least 6 bytes, unless it is a common word such as "postgres".
//   - The first 8 or more bytes of a value, where the text cuts it off.
//   - Any 16 consecutive bytes of a value.
//
// Each is also recognized in hexadecimal, in standard or URL base64 at any alignment, and after up to
// two rounds of URL escaping or of JSON or Go quoting.
//
// Redaction prevents accidental disclosure. It cannot stop a function that means to disclose a value.
package redact

import (
	"bytes"
	"encoding/base64"
	"slices"
	"strings"
	"sync"
)

// Marker replaces a hidden value. It is not valid base64, so it cannot be mistaken for Secret data.
const Marker = "[redacted]"

// A Redactor finds known secret values in text. The result does not depend on the order in which
// they were added. The zero value is ready for use, and a nil Redactor finds nothing. It is safe for
// concurrent use.
type Redactor struct {
	mu      sync.Mutex // guards the fields below
	sources []Source   // not called yet
	values  map[string]bool
	index   index
}

// A Source returns secret values. It must not block or use the Redactor.
type Source func() [][]byte

// AddSource adds values that are computed only once there is a text to check.
func (r *Redactor) AddSource(source Source) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sources = append(r.sources, source)
}

// Add adds values, which must not be modified afterwards.
func (r *Redactor) Add(values ...[]byte) {
	if len(values) > 0 {
		r.AddSource(func() [][]byte { return values })
	}
}

// load indexes the values of the pending sources. The caller must hold mu.
func (r *Redactor) load() {
	for _, source := range r.sources {
		for _, value := range source() {
			if r.values == nil {
				r.values, r.index = map[string]bool{}, index{}
			}
			if !r.values[string(value)] {
				r.values[string(value)] = true
				r.index.add(bytes.TrimSpace(value))
			}
		}
	}
	r.sources = nil
}

// find reports for each byte of the text whether it is secret. It returns nil if none is.
func (r *Redactor) find(text string) []bool {
	if r == nil || text == "" {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.load(); len(r.index) == 0 {
		return nil
	}
	var secret []bool
	for v := range viewsOf(text) {
		r.index.search(v.text, func(start, end int) {
			if secret == nil {
				secret = make([]bool, len(text))
			}
			for i := v.offset(start); i < v.offset(end); i++ {
				secret[i] = true
			}
		})
	}
	return secret
}

// Text replaces each secret part of the text with Marker. Call it before the text is truncated or
// otherwise edited.
func (r *Redactor) Text(text string) string {
	secret := r.find(text)
	if secret == nil {
		return text
	}
	var out strings.Builder
	for i := range len(text) {
		switch {
		case !secret[i]:
			out.WriteByte(text[i])
		case i == 0 || !secret[i-1]:
			out.WriteString(Marker)
		}
	}
	return strings.ToValidUTF8(out.String(), "") // a match can end within a rune
}

// Error returns err, or an error that wraps it if its message must be redacted. The errors in the
// chain are not redacted, so callers may classify them but must not print them.
func (r *Redactor) Error(err error) error {
	if err == nil {
		return nil
	}
	original := err.Error()
	if message := r.Text(original); message != original {
		return &redactedError{message, err}
	}
	return err
}

type redactedError struct {
	message string
	cause   error
}

func (e *redactedError) Error() string { return e.message }
func (e *redactedError) Unwrap() error { return e.cause }

// Quotes reports whether the text contains any of the values. Unlike a Redactor it also finds short
// and common ones, so it suits a caller that can do without the text.
func Quotes(text string, values [][]byte) bool {
	r := &Redactor{}
	r.Add(values...)
	return r.find(text) != nil || slices.ContainsFunc(values, func(value []byte) bool {
		return len(value) > 0 && (strings.Contains(text, string(value)) || strings.Contains(text, base64.StdEncoding.EncodeToString(value)))
	})
}

// JSON redacts the strings and keys of a decoded JSON value, which it may modify.
func (r *Redactor) JSON(value any) any {
	switch v := value.(type) {
	case string:
		return r.Text(v)
	case []any:
		for i := range v {
			v[i] = r.JSON(v[i])
		}
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, child := range v {
			out[r.Text(key)] = r.JSON(child)
		}
		return out
	}
	return value
}
