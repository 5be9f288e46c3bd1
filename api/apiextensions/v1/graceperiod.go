// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"fmt"
	"time"
)

// AnnotationDeletionGracePeriod on a Composition is a Go duration for which a composed resource
// must remain undesired before it is deleted.
const AnnotationDeletionGracePeriod = "crosswatch.io/deletion-grace-period"

// DeletionGracePeriod parses AnnotationDeletionGracePeriod. It returns fallback if it is not set.
func DeletionGracePeriod(annotations map[string]string, fallback time.Duration) (time.Duration, error) {
	value, ok := annotations[AnnotationDeletionGracePeriod]
	if !ok {
		return fallback, nil
	}
	period, err := time.ParseDuration(value)
	if err != nil || period < 0 {
		return 0, fmt.Errorf("annotation %s is %q: use a duration such as 30s, or 0s for no grace period", AnnotationDeletionGracePeriod, value)
	}
	return period, nil
}
