// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package revision

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// Hash returns the hex SHA-256 of a Composition's labels, annotations and spec, without the
// history limit. It matches Crossplane's hash, so revisions created by Crossplane are recognized.
func Hash(c *v1.Composition) (string, error) {
	spec := c.Spec
	spec.UnusedRevisionHistoryLimit = nil
	sum := sha256.New()
	for _, part := range []any{c.Labels, c.Annotations, spec} {
		text, err := yaml.Marshal(part)
		if err != nil {
			return "", fmt.Errorf("cannot encode Composition %q as YAML: %w", c.Name, err)
		}
		sum.Write(text)
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}

// HashLabel truncates the hash to the maximum length of a label value.
func HashLabel(hash string) string {
	return hash[:validation.LabelValueMaxLength]
}
