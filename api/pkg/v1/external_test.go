// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"strings"
	"testing"
)

func TestExternalRevisionName(t *testing.T) {
	digest := "@sha256:" + strings.Repeat("0", 64)
	for image, want := range map[string]string{
		"example.org/team/fn":                    "team-fn-1cfd5dc7c2b1",
		"example.org:5000/team/fn:v1":            "team-fn-76ea5a480a45",
		"docker.io/team/fn":                      "team-fn-713091386993",
		"example.org/" + strings.Repeat("a", 70): strings.Repeat("a", 50) + "-fc629678aa70",
	} {
		if got := ExternalRevisionName(DigestID(image + digest)); got != want {
			t.Errorf("%s: got %s, want %s", image, got, want)
		}
	}
}
