// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package redact hides the values of Secrets in objects and in messages.
//
// In an object, the data and annotations of Secrets are hidden by their position. Anywhere else, a
// Redactor recognizes the values that were added to it:
//
//   - A whole value of at least 6 bytes. A common word such as "postgres" counts only if its key
//     suggests a credential.
//   - The first or last 6 or more bytes of a value, next to an ellipsis.
//   - The first 12 bytes of a value, or the first 8 unless they read like words.
//   - Any 16 consecutive bytes of a value.
//
// Each is also recognized under up to three layers of base64, hexadecimal, URL escaping, and JSON or
// Go quoting.
//
// Redaction prevents accidental disclosure. It cannot stop a function that means to disclose a value.
package redact

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"
)

// Marker replaces a hidden value. It is not valid base64, so it cannot be mistaken for Secret data.
const Marker = "[redacted]"

// common lists the words that Secrets often hold as user names and settings, or start with, and that
// ordinary messages contain too.
var common = sets.New("administrator", "cluster", "crossplane", "database", "default", "development", "disable", "disabled",
	"enabled", "kube-system", "kubernetes", "localhost", "master", "mongodb", "password", "postgres", "postgresql", "production",
	"require", "required", "secret", "staging", "username")

var credentialKey = regexp.MustCompile(`(?i)pass|pwd|token|key|secret|credential`)

func isCommon(text string) bool { return len(text) < minFragment && common.Has(strings.ToLower(text)) }

// A Value is an entry of a Secret, of credentials or of connection details.
type Value struct {
	Key  string
	Data []byte
}

// A Source provides values that are computed only once there is a text to check.
type Source struct {
	// Values must not block or use the Redactor.
	Values func() []Value
	// Size is the number of bytes that Values retains.
	Size int
}

// A Redactor finds known secret values in text. The result does not depend on the order in which
// they were added. It keeps one copy of each value, which every search reads once per 64 KiB of
// decoded text. The zero value is ready for use, and a nil Redactor finds nothing. It is safe for
// concurrent use.
type Redactor struct {
	mu      sync.Mutex // guards the fields below
	sources []Source
	loaded  int // how many sources have been read into values
	values  sets.Set[string]
	// credentials has the values whose key suggests a credential. See AddPublic.
	credentials, public sets.Set[string]
}

// AddSource adds the values of a source.
func (r *Redactor) AddSource(source Source) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sources = append(r.sources, source)
}

// Add adds values, which must not be modified afterwards.
func (r *Redactor) Add(values ...Value) {
	size := 0
	for _, value := range values {
		size += len(value.Key) + len(value.Data)
	}
	r.AddSource(Source{Values: func() []Value { return values }, Size: size})
}

// Snapshot returns an independent Redactor with the sources added so far, and the number of bytes
// that it retains until it is used.
func (r *Redactor) Snapshot() (snapshot *Redactor, size int) {
	if r == nil {
		return &Redactor{}, 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, source := range r.sources {
		size += source.Size
	}
	return &Redactor{sources: slices.Clone(r.sources)}, size
}

// load returns the distinct values to search for, folded.
func (r *Redactor) load() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.values == nil {
		r.values = sets.New[string]()
		r.credentials = sets.New[string]()
	}
	for ; r.loaded < len(r.sources); r.loaded++ {
		for _, value := range r.sources[r.loaded].Values() {
			text := string(bytes.TrimSpace(value.Data))
			if len(text) < minValue {
				continue
			}
			switch {
			case credentialKey.MatchString(value.Key):
				text = fold(text)
				r.values.Insert(text)
				r.credentials.Insert(text)
			case !isCommon(text):
				r.values.Insert(fold(text))
			}
		}
	}
	return r.values.UnsortedList()
}

// Text replaces each secret part of the text with Marker. Call it before the text is truncated or
// otherwise edited.
func (r *Redactor) Text(text string) string { return r.Texts([]string{text})[text] }

// TextExcept is like Text, but keeps each secret part that one of the public texts contains.
func (r *Redactor) TextExcept(text string, public ...string) string {
	if r == nil {
		return text
	}
	secret := r.findPrivate(map[string]string{text: text})[text]
	if secret == nil {
		return text
	}
	reveal(text, secret, public)
	return replace(text, secret)
}

// Texts maps each text to its redacted form. It is faster than a call of Text for each.
func (r *Redactor) Texts(texts []string) map[string]string {
	redacted := make(map[string]string, len(texts))
	for _, text := range texts {
		redacted[text] = text
	}
	if r == nil || !slices.ContainsFunc(texts, func(text string) bool { return len(text) >= minValue }) {
		return redacted
	}
	for text, secret := range r.findPrivate(redacted) {
		redacted[text] = replace(text, secret)
	}
	return redacted
}

// find returns the keys of texts that contain a value, and tells for each byte whether it is secret.
func find(texts map[string]string, values []string) map[string][]bool {
	if len(values) == 0 {
		return nil
	}
	found := map[string][]bool{}
	x := &index{values: values}
	for text := range texts {
		var secret []bool
		view{text: text, hide: func(start, end int) {
			if secret == nil {
				secret = make([]bool, len(text))
				found[text] = secret
			}
			for i := start; i < end; i++ {
				secret[i] = true
			}
		}}.visit(maxDepth, x.add)
	}
	x.flush()
	return found
}

// replace merges the markers that the text already has with the new ones. Otherwise a message that a
// function observes and returns again could grow in every reconcile.
func replace(text string, secret []bool) string {
	var out strings.Builder
	hiding := false
	markerEnd := 0
	for i := range len(text) {
		if strings.HasPrefix(text[i:], Marker) {
			markerEnd = i + len(Marker)
		}
		hidden := secret[i] || i < markerEnd
		switch {
		case !hidden:
			out.WriteByte(text[i])
		case !hiding:
			out.WriteString(Marker)
		}
		hiding = hidden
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
	if message := r.textAround(original, safeMessages(err)); message != original {
		return &redactedError{message, err}
	}
	return err
}

// A SafeError has a message that holds no secret. Redactor.Error leaves it as it is, also within other errors.
type SafeError string

func (e SafeError) Error() string { return string(e) }

// safeMessages returns the messages of the SafeErrors in err's tree, in order.
func safeMessages(err error) (messages []string) {
	switch e := err.(type) { //nolint:errorlint // walks the tree itself
	case SafeError:
		return []string{string(e)}
	case interface{ Unwrap() error }:
		return safeMessages(e.Unwrap())
	case interface{ Unwrap() []error }:
		for _, wrapped := range e.Unwrap() {
			messages = append(messages, safeMessages(wrapped)...)
		}
	}
	return messages
}

// textAround redacts the text between the safe parts.
func (r *Redactor) textAround(text string, safe []string) string {
	var out strings.Builder
	for _, part := range safe {
		if before, after, found := strings.Cut(text, part); found {
			out.WriteString(r.Text(before) + part)
			text = after
		}
	}
	return out.String() + r.Text(text)
}

type redactedError struct {
	message string
	cause   error
}

func (e *redactedError) Error() string { return e.message }
func (e *redactedError) Unwrap() error { return e.cause }

// Quotes reports whether the text contains any of the values. Unlike a Redactor it also finds short
// and common ones, so it suits a caller that can do without the text.
func Quotes(text string, values []Value) bool {
	r := &Redactor{}
	r.Add(values...)
	if r.Text(text) != text {
		return true
	}
	return slices.ContainsFunc(values, func(v Value) bool {
		if len(v.Data) == 0 {
			return false
		}
		return strings.Contains(text, string(v.Data)) || strings.Contains(text, base64.StdEncoding.EncodeToString(v.Data))
	})
}

// inOnePass calls walk twice: to collect its texts, and then to give it their redacted forms.
func (r *Redactor) inOnePass(walk func(redact func(string) string)) {
	var texts []string
	walk(func(text string) string {
		texts = append(texts, text)
		return text
	})
	redacted := r.Texts(texts)
	walk(func(text string) string { return redacted[text] })
}

// JSON returns a copy of a decoded JSON value with its strings and keys redacted. Keys that would
// become equal are numbered, as in "[redacted] (2)".
func (r *Redactor) JSON(value any) (redacted any) {
	r.inOnePass(func(redact func(string) string) { redacted = mapStrings(value, redact) })
	return redacted
}

func mapStrings(value any, redact func(string) string) any {
	switch v := value.(type) {
	case string:
		return redact(v)
	case []any:
		out := make([]any, len(v))
		for i := range v {
			out[i] = mapStrings(v[i], redact)
		}
		return out
	case map[string]any:
		out := make(map[string]any, len(v))
		uses := map[string]int{}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			name := key
			if redacted := redact(key); redacted != key {
				name = unusedKey(v, redacted, uses)
			}
			out[name] = mapStrings(v[key], redact)
		}
		return out
	}
	return value
}

// unusedKey numbers the key if the object has it, or if it was returned before.
func unusedKey(object map[string]any, key string, uses map[string]int) string {
	for name := key; ; name = fmt.Sprintf("%s (%d)", key, uses[key]) {
		if _, exists := object[name]; !exists && uses[name] == 0 {
			uses[name] = 1
			return name
		}
		uses[key] = max(uses[key], 1) + 1
	}
}
