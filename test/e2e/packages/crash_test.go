// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package packages

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
)

// writeKiller lets one write of an operator succeed, and fails its response and all later writes.
type writeKiller struct {
	t      *testing.T
	mu     sync.Mutex // serializes writes, so that only one can succeed
	killed atomic.Bool
}

func (k *writeKiller) intercept(next http.RoundTripper, req *http.Request) (*http.Response, error) {
	if req.URL.Query().Has("dryRun") || strings.Contains(req.URL.Path, "/events") || strings.Contains(req.URL.Path, "dependencywatchstatuses") {
		return next.RoundTrip(req)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.killed.Load() {
		rsp, err := next.RoundTrip(req)
		if err != nil || rsp.StatusCode >= http.StatusBadRequest {
			return rsp, err
		}
		_ = rsp.Body.Close()
		k.t.Logf("killed after %s %s", req.Method, req.URL.Path)
		k.killed.Store(true)
	}
	return nil, context.Canceled
}

func TestInstallAndUpgradeSurviveKillAtEachWrite(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.New(t))
	operator := startOperator(p.Env)
	pkgtest.WaitHealthy(p.Env, p.Install(pkgv1.Configurations, "marker:v1"))
	waitEarlierTestsCleanedUp(p)
	waitSummaries(p.Env)
	p.Settle()
	operator.Stop()

	pkg := p.Install(pkgv1.Providers, "provider:v1", p.CRD("Bucket"), p.CRD("ProviderConfig"))
	converged := func() bool {
		p.Must(p.Client.Get(t.Context(), client.ObjectKeyFromObject(pkg), pkg))
		status, revision := pkg.CommonStatus(), &pkgv1.ProviderRevision{}
		if status.CurrentIdentifier != pkg.CommonSpec().Package {
			return false
		}
		p.Must(p.Client.Get(t.Context(), client.ObjectKey{Name: status.CurrentRevision}, revision))
		pkgtest.MarkDeploymentsAvailable(p.Env, revision)
		return status.GetCondition("Healthy").Status == corev1.ConditionTrue && metav1.IsControlledBy(p.Get(p.CRD("Bucket")), revision)
	}
	converge := func() {
		kills := 0
		for ; !converged(); kills++ {
			if kills > 100 {
				t.Fatalf("no convergence after %d writes: %v", kills, pkg.CommonStatus())
			}
			killer := &writeKiller{t: t}
			operator := startOperator(p.Env, interceptWrites(killer.intercept))
			p.Eventually("the next write", func() (bool, string) { return killer.killed.Load(), fmt.Sprint(pkg.CommonStatus()) })
			operator.Stop()
		}
		t.Logf("%s converged after %d kills", pkg.CommonSpec().Package, kills)
	}
	converge()
	originals := []client.Object{
		p.Get(p.MRD("Bucket")), p.Get(p.CRD("Bucket")), p.Get(p.CRD("ProviderConfig")), p.CreateResource("Bucket"), p.CreateResource("ProviderConfig"),
	}
	pkgtest.SetImage(p.Env, pkg, p.Push(pkgv1.Providers, "provider:v2", p.CRD("Bucket")))
	converge()
	startOperator(p.Env)
	p.Expect(pkgtest.WaitHealthy(p.Env, pkg), "spec.revision", 2)
	p.ExpectSameUID(originals...)
}
