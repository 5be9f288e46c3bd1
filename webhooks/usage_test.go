// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"errors"
	"net/http"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/metadata/fake"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	kubeusage "github.com/crosswatch-io/crosswatch/internal/kube/usage"
)

// staleIndex has an empty cache.
type staleIndex struct {
	UsageIndex

	live []*kubeusage.Usage
	err  error
}

func (staleIndex) Protecting(context.Context, kubeusage.Key) ([]*kubeusage.Usage, error) {
	return nil, nil
}

func (i staleIndex) ProtectingLive(context.Context, kubeusage.Key) ([]*kubeusage.Usage, error) {
	return i.live, i.err
}

func TestUsageHandlerFailsClosed(t *testing.T) {
	for name, tc := range map[string]struct {
		index  staleIndex
		dryRun bool
		want   int32
	}{
		"NoUsage":          {want: http.StatusOK},
		"UsageIsNotCached": {index: staleIndex{live: []*kubeusage.Usage{{}}}, dryRun: true, want: http.StatusConflict},
		"LookupFails":      {index: staleIndex{err: errors.New("unavailable")}, want: http.StatusInternalServerError},
		"AnnotationFails":  {index: staleIndex{live: []*kubeusage.Usage{{}}}, want: http.StatusInternalServerError},
	} {
		t.Run(name, func(t *testing.T) {
			h := &usageHandler{isVisible: allVisible, usages: tc.index, client: fake.NewSimpleMetadataClient(runtime.NewScheme()), isSynced: func() bool { return true }}
			h.operator = func(context.Context) (string, error) { return "operator", nil }
			req := admission.Request{DryRun: &tc.dryRun}
			if got := h.check(t.Context(), req, &metav1.PartialObjectMetadata{Name: "a"}); got.Result.Code != tc.want || got.Allowed != (tc.want == http.StatusOK) {
				t.Errorf("allowed is %t with %v, want code %d", got.Allowed, got.Result, tc.want)
			}
		})
	}
}
