// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"net/http"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
)

const (
	// crdTimeout is half of the time that the startup probe allows.
	crdTimeout      = 30 * time.Second
	crdPollInterval = 500 * time.Millisecond
)

// newMapper returns a RESTMapper once the API server serves the kinds that the operator needs to start.
// An installation applies the CRDs together with the Deployment, so the operator can start first.
func newMapper(ctx context.Context, cfg *rest.Config, httpClient *http.Client, scheme *runtime.Scheme, o Options) (meta.RESTMapper, error) {
	mapper, err := apiutil.NewDynamicRESTMapper(cfg, httpClient)
	if err != nil {
		return nil, err
	}
	kinds := protectionv1beta1.UsageKinds()
	for _, object := range ownKinds(o) {
		kind, err := apiutil.GVKForObject(object, scheme)
		if err != nil {
			return nil, err
		}
		kinds = append(kinds, kind)
	}
	isMissing := func(kind schema.GroupVersionKind) bool {
		_, err := mapper.RESTMapping(kind.GroupKind(), kind.Version)
		return meta.IsNoMatchError(err)
	}
	if !slices.ContainsFunc(kinds, isMissing) {
		return mapper, nil
	}
	ctrl.LoggerFrom(ctx).Info("Waiting for the API server to serve the operator's CRDs", "timeout", crdTimeout)
	// After a timeout, the first use of a missing kind reports it.
	_ = wait.PollUntilContextTimeout(ctx, crdPollInterval, crdTimeout, false, func(context.Context) (bool, error) {
		return !slices.ContainsFunc(kinds, isMissing), nil
	})
	return mapper, nil
}
