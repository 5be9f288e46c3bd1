// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/opstest"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
	"github.com/crosswatch-io/crosswatch/test/framework/statuswatch"
)

// A progressWatch checks the result of kstatus for every version of an object.
type progressWatch struct {
	env    *framework.Env
	object client.Object
	watch  *statuswatch.Watch
	// last is the version at which the previous wait ended.
	last statuswatch.Version
}

func watchProgress(env *framework.Env, object client.Object) *progressWatch {
	return &progressWatch{env: env, object: object, watch: statuswatch.Start(env, object)}
}

// until waits for a version of the latest generation that done accepts. Until then, that generation
// must be InProgress, and the previous one must keep its result.
func (w *progressWatch) until(want status.Status, done func(statuswatch.Version) bool) {
	t := w.env.T
	t.Helper()
	generation := w.env.Get(w.object).GetGeneration()
	w.watch.Until(fmt.Sprintf("generation %d to be %s", generation, want), func(v statuswatch.Version) bool {
		previous := w.last
		w.last = v
		if previous.Unstructured != nil && !reflect.DeepEqual(previous.Object["status"], v.Object["status"]) &&
			reflect.DeepEqual(statusWithoutProgress(previous), statusWithoutProgress(v)) {
			t.Errorf("a write changed only the progress: %s", v)
		}
		switch {
		case v.GetGeneration() < generation && v.Status == previous.Status:
		case v.GetGeneration() == generation && v.Status == want && done(v):
			return true
		case v.Status != status.InProgressStatus:
			t.Fatalf("before generation %d was %s as expected, %s", generation, want, v)
		}
		return false
	})
}

func statusWithoutProgress(v statuswatch.Version) map[string]any {
	fields, _, _ := unstructured.NestedMap(v.Object, "status")
	conditions, _ := fields["conditions"].([]any)
	delete(fields, "observedGeneration")
	fields["conditions"] = fmt.Sprint(slices.DeleteFunc(conditions, func(c any) bool {
		conditionType := c.(map[string]any)["type"]
		return conditionType == "Reconciling" || conditionType == "Stalled"
	}))
	return fields
}

// current waits for Current, at which point the conditions must be True for the latest generation.
func (w *progressWatch) current(conditions ...string) {
	w.env.T.Helper()
	w.until(status.CurrentStatus, func(v statuswatch.Version) bool {
		return !slices.ContainsFunc(conditions, func(conditionType string) bool {
			c := framework.FindCondition(v.Unstructured, conditionType)
			return c["status"] != "True" || c["observedGeneration"] != v.GetGeneration()
		})
	})
}

// waiting waits for a Reconciling condition that contains the text.
func (w *progressWatch) waiting(text string) {
	w.env.T.Helper()
	w.until(status.InProgressStatus, func(v statuswatch.Version) bool {
		c := framework.FindCondition(v.Unstructured, "Reconciling")
		return c["observedGeneration"] == v.GetGeneration() && strings.Contains(fmt.Sprint(c), text)
	})
}

func (w *progressWatch) failed(reason string) {
	w.env.T.Helper()
	w.until(status.FailedStatus, func(v statuswatch.Version) bool {
		return framework.FindCondition(v.Unstructured, "Stalled")["reason"] == reason
	})
}

func TestKstatusFollowsXRD(t *testing.T) {
	env := framework.Parallel(t)
	xrd := installation.Definition(pkgtest.Group(env), "XQueue", v1.ScopeLegacyCluster, storeSchema)
	w := watchProgress(env, xrd)
	env.Create(xrd)
	w.current("Established")

	env.MergePatch(xrd, `{"spec":{"metadata":{"labels":{"edited":"yes"}}}}`)
	w.current("Established")

	// The admission webhook rejects other bad edits, but only warns about one that erases a value.
	xr := env.Object(xrd.GetCompositeGroupVersionKind(), "orders")
	xr.SetNamespace("")
	xr.Object["spec"] = map[string]any{"databases": []any{"orders"}}
	env.Create(xr)
	setSchema := func(schema string) {
		framework.Update(env, xrd, func(d *v1.CompositeResourceDefinition) {
			d.Spec.Versions[0].Schema.OpenAPIV3Schema.Raw = []byte(schema)
		})
	}
	setSchema(strings.ReplaceAll(storeSchema, "databases", "database"))
	w.failed("ChangeRefused")

	setSchema(storeSchema)
	w.current("Established")
	framework.Update(env, xrd, func(d *v1.CompositeResourceDefinition) {
		d.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: "Queue", Plural: "queues"}
	})
	w.current("Established", "Offered")
}

// watchPackageProgress watches the package that Catalog.Install creates with the name "app".
func watchPackageProgress(env *framework.Env, kind *pkgv1.PackageKind) *progressWatch {
	pkg := kind.NewPackage()
	pkg.SetName(env.Namespace + "-app")
	return watchProgress(env, pkg)
}

func TestKstatusFollowsPackages(t *testing.T) {
	t.Parallel()
	for _, kind := range pkgv1.PackageKinds() {
		t.Run(kind.Name, func(t *testing.T) {
			env := framework.Parallel(t)
			c, w := pkgtest.NewCatalog(env), watchPackageProgress(env, kind)
			c.Publish(kind, "app:v1")
			c.Publish(kind, "app:v2")
			c.Push("app:invalid", "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}")
			c.Push("app:incompatible", registry.Meta(kind.Name, map[string]any{"crossplane": map[string]any{"version": ">=v99"}}))

			c.Registry.SetFault(registry.Status(http.StatusServiceUnavailable))
			pkg := c.Install(kind, "app", "app:v1")
			w.waiting("503 Service Unavailable")
			c.Registry.SetFault(nil)
			becomesCurrent := func() {
				if kind != pkgv1.Configurations {
					w.waiting("Deployment")
				}
				pkgtest.WaitHealthy(env, pkg)
				w.current("Installed", "Healthy")
			}
			becomesCurrent()
			pkgtest.SetImage(env, pkg, c.Ref("app:v2"))
			becomesCurrent()

			pkgtest.SetImage(env, pkg, c.Ref("app:invalid"))
			w.failed("InvalidPackage")
			pkgtest.SetImage(env, pkg, c.Ref("app:incompatible"))
			w.failed("IncompatiblePackage")
			framework.Update(env, pkg, ignoreVersionConstraint)
			becomesCurrent()
		})
	}
}

func TestKstatusFollowsDependenciesObjectsAndPause(t *testing.T) {
	env, kind := framework.Parallel(t), pkgv1.Configurations
	c, w := pkgtest.NewCatalog(env), watchPackageProgress(env, kind)
	c.Publish(kind, "app:v1.0.0", c.Needs(kind, "base", ">=v1"))
	pkg := c.Install(kind, "app", "app:v1.0.0")
	w.waiting(c.Ref("base"))
	c.Publish(kind, "base:v1.0.0")
	w.current("Healthy")

	c.Push("app:v2.0.0", registry.Meta(kind.Name, nil), pkgtest.NewPublisher(env).Composition("invalid", "[]"))
	pkgtest.SetImage(env, pkg, c.Ref("app:v2.0.0"))
	w.failed("ObjectRejected")

	env.MergePatch(pkg, `{"metadata":{"annotations":{"crossplane.io/paused":"true"}},"spec":{"package":%q}}`, c.Ref("app:v1.0.0"))
	w.waiting("ReconcilePaused")
	env.MergePatch(pkg, `{"metadata":{"annotations":null}}`)
	w.current("Healthy")
}

func TestKstatusOfAConfigurationWaitsForItsXRDs(t *testing.T) {
	env := framework.Parallel(t)
	firstList := env.Cluster.Operator.Proxy.Inject(faults.Fault{Delay: framework.Timeout, On: faults.Resource(pkgtest.Group(env), "apps")})
	defer firstList.Heal()
	p := pkgtest.NewPublisher(env)
	pkg := p.Install(pkgv1.Configurations, "app:v1", p.XRD())
	env.WaitCondition(pkg, "Reconciling", "True", "NotEstablished")
	env.WaitCondition(pkg, "Healthy", "True", "HealthyPackageRevision")

	watch := statuswatch.Start(env, pkg)
	firstList.Heal()
	watch.Until("Current", func(v statuswatch.Version) bool { return v.Status == "Current" })
}

func TestKstatusFollowsOperations(t *testing.T) {
	f := newOperationFixture(t)
	create := func(kind, name string, spec ...string) *progressWatch {
		w := watchProgress(f.Env, f.Build(kind, name))
		f.CreateKind(kind, name, spec...)
		return w
	}

	repaired := create("Operation", "repaired", "retryLimit: 100", opstest.Steps("{step: one, functionRef: {name: absent}}"))
	repaired.waiting("no Function of that name")
	f.Patch(repaired.object, "spec: {"+opstest.Steps(opstest.PlainStep)+"}")
	repaired.current("Succeeded")
	fatal := create("Operation", "fatal", "retryLimit: 2", opstest.Steps(opstest.Step("one", opstest.Fatal, "")))
	fatal.waiting("disk full")
	fatal.failed("PipelineError")

	t.Log("A finished Operation keeps its result after an edit, and does not run again.")
	calls := f.Function.TotalCalls()
	for _, w := range []*progressWatch{repaired, fatal} {
		f.Patch(w.object, "spec: {retryLimit: 50}")
		w.watch.Until("the same result", func(v statuswatch.Version) bool {
			return v.GetGeneration() == w.object.GetGeneration() && v.Status == w.last.Status
		})
	}
	f.Expect("calls", f.Function.TotalCalls(), calls)

	cron := create("CronOperation", "cron", "schedule: '@every 24h'", opstest.Template(opstest.PlainStep))
	cron.current("Scheduling")
	f.Patch(cron.object, "spec: {schedule: TZ=UTC}")
	cron.failed("ScheduleInvalid")
	f.Patch(cron.object, "{metadata: {annotations: {crossplane.io/paused: 'true'}}, spec: {schedule: '@every 48h'}}")
	cron.waiting("ReconcilePaused")
	f.SetPaused(cron.object, false)
	cron.current("Scheduling")

	watching := create("WatchOperation", "watch", "watch: {apiVersion: v1, kind: ConfigMap, namespace: $NS, matchLabels: {a: b}}", opstest.Template(opstest.PlainStep))
	watching.current("Watching")
	f.Patch(watching.object, "spec: {watch: {matchLabels: {a: c}}}")
	watching.current("Watching")
}
