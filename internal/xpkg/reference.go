// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"fmt"
	"strings"

	"github.com/distribution/reference"
)

// Reference is an image reference as it was written: no registry or tag is filled in.
type Reference struct {
	// Repository includes the registry host. It is the package's source in the Lock.
	Repository string
	// Tag may be empty.
	Tag string
	// Digest is "sha256:<hex>" or empty. It takes precedence over Tag.
	Digest string
}

// ParseReference parses repository[:tag][@digest].
func ParseReference(s string) (Reference, error) {
	if _, err := reference.Parse(s); err != nil {
		return Reference{}, fmt.Errorf("%q is not an image reference: %w", s, err)
	}
	var r Reference
	r.Repository, r.Digest, _ = strings.Cut(s, "@")
	if i := strings.LastIndex(r.Repository, ":"); i > strings.LastIndex(r.Repository, "/") {
		r.Tag = r.Repository[i+1:]
		r.Repository = r.Repository[:i]
	}
	return r, nil
}

// String is the inverse of ParseReference.
func (r Reference) String() string {
	s := r.Repository
	if r.Tag != "" {
		s += ":" + r.Tag
	}
	if r.Digest != "" {
		s += "@" + r.Digest
	}
	return s
}
