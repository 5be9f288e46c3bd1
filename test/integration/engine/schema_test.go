// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"errors"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// An API server that loads a CRD update late closes the watches that it served with the old schema.
func TestWatchClosedSoonAfterCRDUpdateInvalidatesCache(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	watches := &enginetest.Outage{Resource: "laggards"}
	fx := enginetest.New(t, watches.Config(admin))
	crd := fx.Install("Laggard", apiextensionsv1.ClusterScoped, "v1")
	fx.UpdateCRD(crd, func() { crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Description = "updated" })
	kind, xr := enginetest.KindOf(crd, "v1"), types.NamespacedName{Name: "a"}
	fx.CreateWithRetry(kind, "", xr.Name)
	c := fx.Start("laggards", kind)
	fx.Expect(xr)
	r := c.Begin(xr)
	must(t, r.ValidateCaches(t.Context(), false))

	watches.CloseWatches()
	fx.Expect(xr)
	if err := r.ValidateCaches(t.Context(), false); !errors.Is(err, apierror.ErrStaleCache) {
		t.Errorf("validating a reconcile that read the old cache: got %v, want ErrStaleCache", err)
	}
	must(t, c.Begin(xr).ValidateCaches(t.Context(), true))
}
