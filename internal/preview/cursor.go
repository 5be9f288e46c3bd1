// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"encoding/base64"
	"encoding/json"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// A cursor is the content of a continue token, and the only state that spans pages.
type cursor struct {
	// After is the ID of the last tree that was returned.
	After string `json:"after"`
}

func decodeCursor(token string) (*cursor, error) {
	c := &cursor{}
	if raw, err := base64.RawURLEncoding.DecodeString(token); token != "" && (err != nil || json.Unmarshal(raw, c) != nil) {
		return nil, apierrors.NewBadRequest("the continue token is malformed: repeat the request without it")
	}
	return c, nil
}

func (c *cursor) encode() (string, error) {
	raw, err := json.Marshal(c)
	return base64.RawURLEncoding.EncodeToString(raw), err
}
