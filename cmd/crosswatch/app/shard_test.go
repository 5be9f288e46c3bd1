// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

func TestInvalidShardOptions(t *testing.T) {
	for name, want := range map[string]string{
		"": "not a valid shard name", "A_b": "not a valid shard name", strings.Repeat("a", 38): "37", "a": "requires --leader-elect",
	} {
		o := NewOptions()
		o.Shard = shard.Name(name)
		if err := o.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("--shard=%s: got %v, want %q", name, err, want)
		}
	}
}
