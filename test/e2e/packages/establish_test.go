// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package packages

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
)

func TestNewDefinitionIsReadOnlyAfterLostRace(t *testing.T) {
	p := pkgtest.NewPublisher(framework.New(t))
	// These kinds stay CRDs, which no other controller reads.
	plain, raced := p.CRD("ProviderConfig"), p.CRD("ProviderConfigUsage")
	createFirst := sync.OnceValue(func() error { return p.Client.Create(t.Context(), raced.DeepCopy()) })
	var dryRuns atomic.Int64
	startOperator(p.Env, interceptWrites(func(next http.RoundTripper, req *http.Request) (*http.Response, error) {
		if req.URL.Query().Has("dryRun") && strings.Contains(req.URL.Path, "/customresourcedefinitions") {
			dryRuns.Add(1)
			if err := createFirst(); err != nil {
				return nil, err
			}
		}
		return next.RoundTrip(req)
	}))
	p.WaitControlledBy(pkgtest.WaitEstablished(p.Env, p.Install(pkgv1.Providers, "provider:v1", plain, raced)), plain, raced)
	requests, _ := p.Requests("customresourcedefinitions")
	wasRead := func(name string) bool {
		return slices.ContainsFunc(requests, func(e auditv1.Event) bool { return e.Verb == "get" && e.ObjectRef.Name == name })
	}
	// The raced CRD has a dry run of both its creation and its update.
	if wasRead(plain.Name) || !wasRead(raced.Name) || dryRuns.Load() < 3 {
		t.Errorf("read the new CRD: %t, read the raced CRD: %t, dry runs: %d", wasRead(plain.Name), wasRead(raced.Name), dryRuns.Load())
	}
}
