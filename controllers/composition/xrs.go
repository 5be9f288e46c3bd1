// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composition

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

const pageSize = 100

// visitLiveXRs visits a consistent list of XRs or claims. One that exceeds the limits for decoding it is
// a placeholder, which has its annotations and the fields that select a revision.
func (c CollectorConfig) visitLiveXRs(ctx context.Context, kind xcrd.Kind, visit func(xr.XR)) error {
	for obj, err := range c.Streamer.Objects(ctx, kind.Resource(), metav1.NamespaceAll, metav1.ListOptions{Limit: pageSize}) {
		if obj == nil {
			return err
		}
		visit(xr.New(obj, isLegacy(kind)))
	}
	return nil
}

func isLegacy(kind xcrd.Kind) bool { return kind.XRD.GetScope() == v1.ScopeLegacyCluster }
