// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
)

// replacePlaceholder reads the XR from the API server if the cache has only a placeholder, and sets
// s.unreadable. Such an XR is not composed, but writing its status from the placeholder would remove
// the fields that the pipeline set. The error is watch.ErrStaleCache if the XR has changed.
func (s *scope) replacePlaceholder(ctx context.Context) error {
	if s.unreadable = store.CheckReadable(s.before.Unstructured); s.unreadable == nil {
		return nil
	}
	live, err := s.client().Get(ctx, s.key.Name, metav1.GetOptions{})
	switch {
	case apierror.IsObjectNotFound(err):
		return watch.ErrStaleCache
	case err != nil:
		return fmt.Errorf("cannot read the XR: %w", apierror.Stable(err))
	}
	cached := s.before.GetResourceVersion()
	s.before, s.xr = s.asXR(live), s.asXR(live)
	if live.GetResourceVersion() != cached {
		return watch.ErrStaleCache
	}
	return nil
}
