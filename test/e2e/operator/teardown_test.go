// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package operator

import (
	"errors"
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/templates"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

var (
	databaseKind = schema.FromAPIVersionAndKind("backup.example.org/v1", "Database")
	propagations = []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground}
)

// A backedUpDatabase is an XR of examples/backup. It plays the part of the Job and volume controllers.
type backedUpDatabase struct {
	usagetest.Fixture

	xr, volume, server, service, job, pod *unstructured.Unstructured
	uids                                  map[*unstructured.Unstructured]types.UID
	backedUp                              bool
	// writesLeft is negative once killAtWrite has rejected a write.
	writesLeft atomic.Int32
}

func addDatabase(f usagetest.Fixture, name string) *backedUpDatabase {
	f.Add(databaseKind, name, "spec: {passwordSecretName: password, backupClaimName: backups}")
	return waitForDatabase(f, name)
}

func waitForDatabase(f usagetest.Fixture, name string) *backedUpDatabase {
	object := func(apiVersion, kind string) *unstructured.Unstructured {
		return f.Object(schema.FromAPIVersionAndKind(apiVersion, kind), name)
	}
	d := &backedUpDatabase{
		Fixture: f, xr: f.Get(f.Object(databaseKind, name)), uids: map[*unstructured.Unstructured]types.UID{},
		volume: object("v1", "PersistentVolumeClaim"), server: object("apps/v1", "Deployment"), service: object("v1", "Service"),
		job: object("batch/v1", "Job"), pod: object("v1", "Pod"),
	}
	for _, obj := range []*unstructured.Unstructured{d.volume, d.server, d.service} {
		d.uids[obj] = f.WaitUID(obj)
	}
	f.Patch(d.volume, usagetest.Release) // No controller removes the finalizer that protects a mounted volume.
	return d
}

func (d *backedUpDatabase) assertIntact() {
	d.T.Helper()
	for obj, uid := range d.uids {
		if ok, state := d.Intact(obj, uid)(); !ok {
			d.T.Fatalf("the %s was deleted before the backup: %s", obj.GetKind(), state)
		}
	}
}

// runJob completes the Job once, if it exists. A second Job would therefore block the teardown.
func (d *backedUpDatabase) runJob() {
	if d.backedUp || d.Get(d.job).GetUID() == "" {
		return
	}
	d.Add(d.pod.GroupVersionKind(), d.pod.GetName(), `spec: {containers: [{name: backup, image: postgres}]},
		metadata: {ownerReferences: [{apiVersion: batch/v1, kind: Job, name: %s, uid: %q, controller: true, blockOwnerDeletion: true}]}`,
		d.job.GetName(), d.Get(d.job).GetUID())
	d.assertIntact()
	conditions := `{"type": "Complete", "status": "True"}`
	if !d.IsOlderThan("1.31") {
		conditions = `{"type": "SuccessCriteriaMet", "status": "True"}, ` + conditions
	}
	d.Must(d.Client.Status().Patch(d.T.Context(), d.job, client.RawPatch(types.MergePatchType, fmt.Appendf(nil,
		`{"status": {"startTime": %[1]q, "completionTime": %[1]q, "succeeded": 1, "conditions": [%[2]s]}}`, time.Now().Format(time.RFC3339), conditions))))
	d.backedUp = true
}

func (d *backedUpDatabase) finish() {
	d.T.Helper()
	d.Eventually("the Job of "+d.xr.GetName(), func() (bool, string) {
		d.runJob()
		return d.backedUp, fmt.Sprint(d.Field(d.xr, "status"))
	})
	d.WaitDeleted(d.xr)
	for _, obj := range []*unstructured.Unstructured{d.volume, d.server, d.service, d.job} {
		if gone, _ := d.Gone(obj)(); !gone {
			d.T.Errorf("%s %s outlived its XR", obj.GetKind(), obj.GetName())
		}
	}
	d.WaitDeleted(d.pod)
}

// killAtWrite rejects all writes for a database once it has none left. One restart therefore simulates
// a crash at a different write of each teardown.
func killAtWrite(databases map[string]*backedUpDatabase) framework.OperatorOption {
	return func(_ *app.Options, cfg *rest.Config) {
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
			return framework.RoundTripperFunc(func(req *http.Request) (*http.Response, error) {
				d := databases[path.Base(strings.TrimSuffix(req.URL.Path, "/status"))]
				if d != nil && req.Method != http.MethodGet && d.writesLeft.Add(-1) < 0 {
					return nil, errors.New("the operator was killed")
				}
				return next.RoundTrip(req)
			})
		})
	}
}

// TestBackupExample follows examples/backup/README.md.
func TestBackupExample(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newUsageEnv(t, framework.NoGracePeriod)
	env.ServeFunction("function-go-templating", templates.Handle)
	plane, dir := env.Cluster.Plane, framework.Path("examples/backup")
	env.Must(plane.ApplyKustomize(t.Context(), dir))
	t.Cleanup(func() {
		_, err := plane.Kubectl(framework.CleanupContext(t), "delete", "--timeout=1m", "--ignore-not-found", "-k", dir)
		env.Must(err)
	})
	xrd := installation.Definition(databaseKind.Group, databaseKind.Kind, v1.ScopeNamespaced, "")
	env.WaitCondition(xrd, "Established", "True", "WatchingCompositeResource")
	env.WaitAllowed("create", "batch", "jobs")
	env.Must(plane.RestartControllerManager(t.Context())) // so that the garbage collector knows the kind
	run := func(name string, test func(f usagetest.Fixture)) {
		t.Run(name, func(t *testing.T) { test(usagetest.Fixture{Env: framework.New(t)}) })
	}

	for _, propagation := range propagations {
		run(string(propagation), func(f usagetest.Fixture) {
			_, err := plane.Kubectl(t.Context(), "apply", "-n", f.Namespace, "-f", dir+"/backups.yaml", "-f", dir+"/xr.yaml")
			f.Must(err)
			d := waitForDatabase(f, "orders")
			f.Must(f.DeleteConfirmed(d.xr, client.PropagationPolicy(propagation)))
			f.WaitConditionMessage(d.xr, "Ready", "Job/orders")
			f.Eventually("the metric", func() (bool, string) { return framework.Metric(f.T, "crosswatch_composites_deleting", nil) == 1, "" })
			// A user retries a backup by deleting its Job.
			f.Must(f.Client.Delete(t.Context(), d.job, client.PropagationPolicy(metav1.DeletePropagationBackground)))
			d.finish()
		})
	}

	run("NamespaceDeleted", func(f usagetest.Fixture) {
		d, namespace := addDatabase(f, "orders"), &corev1.Namespace{Name: f.Namespace}
		f.Must(f.DeleteConfirmed(namespace))
		f.WaitCondition(namespace, "NamespaceDeletionContentFailure", "True", "ContentDeletionFailed")
		f.WaitSyncError(d.xr, "namespace that is being deleted")
		d.assertIntact()
		f.RunReleaseCommand(d.xr)
		f.WaitDeleted(d.xr, d.volume, d.server, d.service)
	})

	run("KilledAtEachWrite", func(f usagetest.Fixture) {
		const maxWrites = 22
		databases := map[string]*backedUpDatabase{}
		name := func(i int) string { return fmt.Sprint("killed-", i) }
		for i := range 2 * maxWrites {
			databases[name(i)] = addDatabase(f, name(i))
			databases[name(i)].writesLeft.Store(int32(i / 2))
		}
		env.restart(framework.NoGracePeriod, framework.ExactCounts, killAtWrite(databases))
		for i := range 2 * maxWrites {
			f.Must(f.DeleteConfirmed(databases[name(i)].xr, client.PropagationPolicy(propagations[i%2])))
		}
		survivors := 0
		for _, d := range databases {
			f.Eventually("the last write for "+d.xr.GetName(), func() (bool, string) {
				if d.writesLeft.Load() < 0 {
					return true, ""
				}
				d.runJob()
				return d.Gone(d.xr)()
			})
			if d.writesLeft.Load() >= 0 {
				survivors++
			}
		}
		if survivors == 0 {
			f.T.Error("no teardown finished, so its last writes are not covered: raise maxWrites")
		}
		env.restart(framework.NoGracePeriod)
		for _, d := range databases {
			d.finish()
		}
	})

	run("DeletedWhileTheOperatorIsDown", func(f usagetest.Fixture) {
		orphaned, deleted := addDatabase(f, "orphaned"), addDatabase(f, "deleted")
		env.operator.Stop()
		f.Must(f.Client.Delete(t.Context(), deleted.service, client.DryRunAll)) // A user's request needs no webhook.
		f.Must(f.DeleteConfirmed(deleted.xr, client.PropagationPolicy(metav1.DeletePropagationForeground)))
		f.Must(f.Client.Delete(t.Context(), orphaned.xr, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
		f.Eventually("the orphan finalizer to be removed", f.HasField(orphaned.xr, []any{v1.FinalizerComposite}, "metadata", "finalizers"))
		env.restart(framework.NoGracePeriod)
		f.WaitDeleted(orphaned.xr)
		f.WaitEvent(orphaned.xr, "DeletionPolicyIgnored")
		orphaned.assertIntact()
		f.Eventually("no guard", f.HasField(orphaned.volume, nil, "metadata", "labels", xr.LabelTeardownGuard))
		deleted.finish()
	})

	run("WebhooksDisabled", func(f usagetest.Fixture) {
		env.restart(framework.NoGracePeriod, func(o *app.Options, _ *rest.Config) { o.WebhookBindAddress, o.WebhookURL = "0", "" })
		defer env.restart(framework.NoGracePeriod)
		background, foreground := addDatabase(f, "background"), addDatabase(f, "foreground")
		f.Must(f.DeleteConfirmed(background.xr))
		background.finish()
		f.Patch(foreground.volume, usagetest.Hold)
		f.Must(f.DeleteConfirmed(foreground.xr, client.PropagationPolicy(metav1.DeletePropagationForeground)))
		f.WaitEvent(foreground.xr, "DeletionPolicyIgnored")
		f.Patch(foreground.volume, usagetest.Release)
		f.WaitDeleted(foreground.xr)
	})

	run("XRDDeleted", func(f usagetest.Fixture) {
		d := addDatabase(f, "orders")
		f.AllowCascade(xrd)
		f.Must(f.Client.Delete(t.Context(), xrd))
		d.finish()
	})
}
