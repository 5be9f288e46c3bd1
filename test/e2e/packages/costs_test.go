// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package packages

import (
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync/atomic"
	"testing"

	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
)

// requests counts the operator's requests while it installs a release: by type those that name one of
// the provider's MRDs or CRDs, and all others together.
func (p *largeProvider) requests(tag string) (definitions map[string]int, others int) {
	p.T.Helper()
	log, err := p.AuditLog.FromNow()
	p.Must(err)
	p.release(tag)
	p.waitInstalled()
	p.Settle()
	entries, err := log.Entries(func(e *auditv1.Event) bool {
		return framework.IsOperatorRequest(e) && e.ObjectRef != nil && e.Verb != "watch" && e.ObjectRef.Resource != "leases"
	})
	p.Must(err)
	definitions = map[string]int{}
	for _, e := range entries {
		kind := map[string]string{"managedresourcedefinitions": "MRD", "customresourcedefinitions": "CRD"}[e.ObjectRef.Resource]
		switch {
		case kind == "" || e.Verb == "list":
			others++
		case strings.Contains(e.RequestURI, "dryRun"):
			definitions["dry run "+kind]++
		default:
			definitions[e.Verb+" "+path.Join(kind, e.ObjectRef.Subresource)]++
		}
	}
	p.T.Logf("%s, %d CRDs: %v, and %d other requests", tag, len(p.crds), definitions, others)
	return definitions, others
}

func TestProviderRequestsPerCRD(t *testing.T) {
	const n, maxOthers = 60, 150 // An upgrade makes about 100 other requests.
	p := newLargeProvider(framework.New(t), n)
	startOperator(p.Env)
	pkgtest.WaitHealthy(p.Env, p.Install(pkgv1.Configurations, "marker:v1"))
	waitEarlierTestsCleanedUp(p.Publisher)
	waitSummaries(p.Env)
	expect := func(tag string, want map[string]int) {
		t.Helper()
		got, others := p.requests(tag)
		// Some requests are repeated after a conflict, or if the API server is slow to establish a CRD.
		// One more request for each CRD fails the test.
		repeated := 0
		for request, count := range got {
			repeated += max(0, count-want[request])
		}
		if repeated >= n || got["dry run MRD"] != want["dry run MRD"] || got["patch CRD"] < n {
			t.Errorf("%s: got the requests %v, want %v", tag, got, want)
		}
		if others > maxOthers {
			t.Errorf("%s: got %d other requests, want at most %d", tag, others, maxOthers)
		}
	}
	expect("v1", map[string]int{"dry run MRD": n, "create MRD": n, "get MRD": n, "patch CRD": n, "get CRD": n, "patch MRD/status": n})
	unchanged := map[string]int{"patch MRD": n, "get MRD": n, "patch CRD": n}
	expect("v2", unchanged)
	t.Log("The next upgrade also deletes the first revision.")
	expect("v3", unchanged)
	for _, crd := range p.crds {
		p.Expect(pkgtest.MRD(crd.Name), "metadata.generation", 1)
		p.Expect(crd, "metadata.generation", 1)
	}
}

func TestTwentyPackagesAreSilentAtRest(t *testing.T) {
	p := pkgtest.NewPublisher(framework.New(t))
	var atRest atomic.Bool
	defer atRest.Store(false)
	observe := interceptWrites(func(next http.RoundTripper, req *http.Request) (*http.Response, error) {
		// A DependencyWatchStatus of another test's XRD names the leader, which a restart changes.
		if atRest.Load() && !strings.Contains(req.URL.Path, "dependencywatchstatuses") {
			t.Errorf("write at rest: %s %s", req.Method, req.URL)
		}
		return next.RoundTrip(req)
	})
	cache := t.TempDir()
	keepCache := func(o *app.Options, _ *rest.Config) { o.Registry.CacheDir = cache }
	operator := startOperator(p.Env, observe, keepCache)
	var packages []pkgv1.Package
	for i := range 20 {
		name, kind := fmt.Sprintf("p%d", i), pkgv1.PackageKinds()[i%3]
		objects := map[*pkgv1.PackageKind][]any{
			pkgv1.Providers: {p.CRD("Kind" + name), p.WebhookConfiguration(name)}, pkgv1.Configurations: {p.Composition(name, "one")},
		}
		packages = append(packages, p.Install(kind, name+":v1", objects[kind]...))
	}
	var objects []client.Object
	var definitions []string
	for i, pkg := range packages {
		objects = append(objects, pkgtest.WaitHealthy(p.Env, pkg), pkg)
		if pkg.PackageKind() == pkgv1.Providers {
			definitions = append(definitions, p.MRD(fmt.Sprintf("Kindp%d", i)).GetName())
		}
	}
	reconciles := func() (n int) {
		for _, kind := range pkgv1.PackageKinds() {
			for _, name := range []string{kind.Name, kind.RevisionName} {
				n += int(framework.Metric(t, "controller_runtime_reconcile_total", map[string]string{"controller": "packages/" + strings.ToLower(name) + ".pkg.crossplane.io"}))
			}
		}
		return n
	}
	reconcileAll := func(trigger func()) {
		before := reconciles()
		trigger()
		p.Eventually("every object to be reconciled", func() (bool, string) { return reconciles() >= before+len(objects), "" })
		p.Settle()
	}
	annotateAll := func(value string) func() {
		return func() {
			for _, object := range objects {
				p.Annotate(object, "example.org/resync", value)
			}
		}
	}
	waitEarlierTestsCleanedUp(p)
	waitSummaries(p.Env, definitions...)
	reconcileAll(annotateAll("0")) // This does the work of any pending retry.
	requests := p.Registry.Requests()
	atRest.Store(true)
	reconcileAll(annotateAll("1"))
	operator.Stop()
	reconcileAll(func() { startOperator(p.Env, observe, keepCache) })
	if n := p.Registry.Requests() - requests; n != 0 {
		t.Errorf("%d registry requests at rest", n)
	}
}
