// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"testing"
)

func TestValidateFunction(t *testing.T) {
	cases := map[string]struct {
		name, image string
		wantErr     bool
	}{
		"ByTag":       {name: "walls", image: imageOne},
		"ByDigest":    {name: "walls", image: "registry.example.org:5000/a/walls@sha256:" + digest},
		"ByBoth":      {name: "walls", image: "registry.example.org/walls:v1@sha256:" + digest},
		"NoTag":       {name: "walls", image: "registry.example.org/walls", wantErr: true},
		"Malformed":   {name: "walls", image: "registry.example.org/walls:v1:v2", wantErr: true},
		"UpperCase":   {name: "walls", image: "registry.example.org/Walls:v1", wantErr: true},
		"ShortDigest": {name: "walls", image: "registry.example.org/walls@sha256:0a", wantErr: true},
		"Empty":       {name: "walls"},
		"LongName":    {name: "a-function-whose-name-has-more-characters-than-a-label-can-have-at-most", image: imageOne, wantErr: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			fn := newFunction(tc.image)
			fn.Name = tc.name
			if err := validate(fn); (err != nil) != tc.wantErr {
				t.Errorf("got error %v, want one: %t", err, tc.wantErr)
			}
		})
	}
}

const digest = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
