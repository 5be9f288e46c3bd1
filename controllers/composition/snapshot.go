// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composition

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// nameHashLength is the number of hash characters in a revision's name.
const nameHashLength = 7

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

// hashLabel truncates the hash to the maximum length of a label value.
func hashLabel(hash string) string {
	return hash[:validation.LabelValueMaxLength]
}

// Snapshot returns a revision of c with the given hash and number. It shares no memory with c.
func Snapshot(group v1.Group, c *v1.Composition, hash string, number int64) *v1.CompositionRevision {
	c = c.DeepCopy()
	labels := maps.Clone(c.Labels)
	if labels == nil {
		labels = map[string]string{}
	}
	labels[v1.LabelCompositionName] = c.Name
	labels[v1.LabelCompositionHash] = hashLabel(hash)
	return &v1.CompositionRevision{
		ObjectMeta: metav1.ObjectMeta{
			Name:            c.Name + "-" + hash[:nameHashLength],
			Labels:          labels,
			Annotations:     c.Annotations,
			OwnerReferences: []metav1.OwnerReference{controllerRef(group, c)},
		},
		Spec: v1.SpecOf(c.Spec, number),
	}
}

func controllerRef(group v1.Group, c *v1.Composition) metav1.OwnerReference {
	return *metav1.NewControllerRef(c, group.WithKind(v1.KindComposition))
}
