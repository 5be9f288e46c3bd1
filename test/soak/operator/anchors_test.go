// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build soak

package operator

import (
	"errors"
	"fmt"
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/soak"
)

// Anchors are composed resources that are always desired, so the operator must never delete them.
// The script does not modify their namespace.
const (
	anchorKind      = "Anchor"
	anchorNamespace = "anchors"
)

// prerequisite returns the object that anchors depend on. A cache that lacks it causes their deletion.
func prerequisite() *unstructured.Unstructured {
	return soak.NewObject(anchorKind, anchorNamespace, "prerequisite", nil, "", "")
}

// desireAnchor composes an anchor for an XR in anchorNamespace if the prerequisite exists.
func desireAnchor(req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse, xr *unstructured.Unstructured) {
	if xr.GetNamespace() != anchorNamespace {
		return
	}
	ref := dependency.Reference{GVK: soak.GVK(anchorKind), Namespace: anchorNamespace, Name: prerequisite().GetName()}
	if found, _ := require(req, rsp, ref); len(found) > 0 {
		respond.Desire(rsp, "anchor", soak.NewObject(anchorKind, anchorNamespace, xr.GetName(), nil, "", "").Object, fnv1.Ready_READY_TRUE)
	}
}

// createAnchors creates one XR per common kind. Each requires all objects of that kind, so every
// change and fault reconciles it.
func (fx *fixture) createAnchors() {
	fx.t.Helper()
	ctx, admin := fx.t.Context(), fx.cluster.Admin
	fx.must(errors.Join(admin.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: anchorNamespace}}), admin.Create(ctx, prerequisite())))
	for _, kind := range soak.CommonKinds {
		xr := soak.NewObject(soak.XRKinds[0], anchorNamespace, strings.ToLower(kind), nil, "", "")
		xr.Object["spec"] = map[string]any{"plan": fmt.Sprintf(`{"requires":[{"kind":%q}]}`, kind)}
		fx.must(admin.Create(ctx, xr))
	}
	fx.must(eventually("the anchors to be composed", func() (bool, error) {
		fx.anchors = fx.liveAnchors()
		return len(fx.anchors) == len(soak.CommonKinds), nil
	}))
}

func (fx *fixture) liveAnchors() map[string]types.UID {
	fx.t.Helper()
	all, err := fx.cluster.kinds.listConsistent(fx.t.Context(), anchorKind)
	fx.must(err)
	uids := map[string]types.UID{}
	for _, obj := range all {
		if obj.GetDeletionTimestamp() == nil && obj.GetName() != prerequisite().GetName() {
			uids[obj.GetName()] = obj.GetUID()
		}
	}
	return uids
}

// checkAnchors stops the test if an anchor was deleted, even if it was recreated since.
func (fx *fixture) checkAnchors() {
	fx.t.Helper()
	if got := fx.liveAnchors(); !maps.Equal(got, fx.anchors) {
		fx.t.Fatalf("an always-desired object was deleted: got UIDs %v, want %v", got, fx.anchors)
	}
}
