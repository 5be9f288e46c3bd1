// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package outage

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

const (
	// Versions of the databases Composition. One XR is pinned to the first revision.
	pinnedVersion  = "v1"
	currentVersion = "v3"
	pinnedXR       = "pinned"

	// labelOptional is set on generated objects before the backup, and removed from their sources
	// after the restore.
	labelOptional = "optional"
)

func TestRestore(t *testing.T) {
	label.Mark(t, label.Safety)
	var original backup
	t.Run("Backup", func(t *testing.T) {
		c := newRestoreCluster(t)
		c.populate()
		original = c.export()
	})
	if original == nil {
		t.Fatal("the other subtests need the Backup subtest to run and pass")
	}

	t.Run("OperatorStartedLast", func(t *testing.T) {
		c := newRestoreCluster(t)
		c.restore(shuffled(original, 20), false)
		c.startOperator()
		c.checkAwaitsApproval(original)
		c.approve("*")
		c.checkRestored(original)
		c.approve("")
		c.eventually(func() error { return diff(original, c.export(), backup.contents) })
		c.checkFieldsCanBeRemoved()
	})

	t.Run("OperatorRunningDependentsFirst", func(t *testing.T) {
		c := newRestoreCluster(t)
		c.install()
		c.startOperator()
		owners, dependents := shuffled(original, 1).split(func(o *unstructured.Unstructured) bool {
			return slices.Contains([]string{v1.KindCompositeResourceDefinition, v1.KindComposition, pkgv1.KindFunction}, o.GetKind())
		})
		c.restore(dependents, true)
		c.restore(owners, true)
		c.approve("*")
		c.checkRestored(original)
		c.checkFieldsCanBeRemoved()
	})

	t.Run("OperatorRunningOwnersFirst", func(t *testing.T) {
		c := newRestoreCluster(t)
		c.install()
		c.startOperator()
		// The nested XR counts as an owner: its parent does not become healthy without it.
		// A claim must follow its XR, which it would otherwise create.
		owners, dependents := shuffled(original, 2).split(func(o *unstructured.Unstructured) bool {
			return o.GetKind() == "Database" || len(o.GetOwnerReferences()) == 0 && o.GetKind() != "Secret" && o.GetKind() != "DatabaseClaim"
		})
		// A revision's name depends on its package's generation, which a restore resets. An upgraded
		// Function would therefore get an additional revision.
		upgraded, _ := original.split(func(o *unstructured.Unstructured) bool { return o.GetLabels()[pkgv1.LabelParentPackage] == "database" })
		c.restore(upgraded, false)
		c.restore(owners, false)
		c.approve("*")
		c.waitHealthy(pinnedXR)
		c.restore(dependents, false)
		c.checkRestored(original)
		c.checkFieldsCanBeRemoved()
	})
}

// populate installs the operator, both examples and testdata, and creates a revision history.
func (c *restoreCluster) populate() {
	c.t.Helper()
	const compositions, scheduler = "../../../examples/compositions/", "../../../examples/scheduler/manifests/"
	c.install()
	c.startOperator()
	for name := range c.handlers() {
		fn := &pkgv1.Function{Name: name}
		fn.Spec.Package = "registry.example.org/functions/" + name + ":v0.1.0"
		fn.Spec.PackagePullPolicy = new(corev1.PullNever)
		framework.Must(c.t, c.client.Create(c.t.Context(), fn))
	}
	framework.Must(c.t, c.plane.ApplyKustomize(c.t.Context(), scheduler+"base"))
	c.eventually(func() error { return c.plane.ApplyKustomize(c.t.Context(), scheduler+"samples") })
	c.kubectl("label", "inferencecluster", "west", "ready=true", "--overwrite")
	// The example's access.yaml is left out: config/default grants these kinds.
	c.apply("testdata/platform.yaml", compositions+"definition.yaml", compositions+"patches.yaml",
		compositions+"template.yaml", compositions+"expression.yaml", compositions+"environment.yaml")
	c.waitHealthy()
	c.apply("testdata/pinned.yaml")
	c.waitHealthy()
	c.setVersion("v2")
	c.setVersion(currentVersion)
	c.apply("testdata/xrs.yaml", compositions+"websites.yaml", scheduler+"samples/chat.yaml")
	c.waitHealthy()

	// The upgrade leaves an inactive FunctionRevision whose Deployment is still draining.
	c.kubectl("patch", "functions.pkg.crossplane.io/database", "--type=merge", "-p", `{"spec":{"package":"registry.example.org/functions/database:v0.2.0"}}`)
	c.waitHealthy()
	c.eventually(func() error {
		_, err := c.plane.Kubectl(c.t.Context(), "get", "dws/cluster", "dws/databases.example.org",
			"dws/stacks.example.org", "dws/websites.example.org", "dws/modeldeployments.inference.example.org",
			"dws/inferenceclusters.inference.example.org", "dws/modelreplicas.inference.example.org")
		return err
	})
}

func (c *restoreCluster) apply(files ...string) {
	c.t.Helper()
	args := []string{"apply", "--server-side"}
	for _, file := range files {
		args = append(args, "-f", file)
	}
	c.kubectl(args...)
}

func (c *restoreCluster) setVersion(version string) {
	c.t.Helper()
	c.kubectl("patch", "composition/databases", "--type=json", "-p",
		`[{"op":"replace","path":"/spec/pipeline/0/input/version","value":"`+version+`"}]`)
}

// approve sets the approval of all XRDs, as in docs/operate/backup-restore.md.
func (c *restoreCluster) approve(namespaces string) {
	c.t.Helper()
	c.kubectl("annotate", "--overwrite", "--all", "compositeresourcedefinitions.v1.apiextensions.crossplane.io", v1.AnnotationApproveRestore+"="+namespaces)
}

// checkAwaitsApproval checks that every XR with resources stops and says how to approve, and that
// no XR, composed resource or connection Secret was created, changed or deleted.
func (c *restoreCluster) checkAwaitsApproval(original backup) {
	c.t.Helper()
	xrs, _ := original.split(func(o *unstructured.Unstructured) bool {
		return len(xr.New(o, true).ResourceRefs())+len(xr.New(o, false).ResourceRefs()) > 0
	})
	if len(xrs) == 0 {
		c.t.Fatal("the backup has no XR with resources")
	}
	for _, o := range xrs {
		c.eventually(func() error {
			c.runPods()
			live := o.DeepCopy()
			framework.Must(c.t, c.client.Get(c.t.Context(), client.ObjectKeyFromObject(o), live))
			if synced := fmt.Sprint(framework.FindCondition(live, "Synced")); !strings.Contains(synced, v1.AnnotationApproveRestore) {
				return fmt.Errorf("%s does not ask for approval: %s", keyOf(o), synced)
			}
			return nil
		})
	}
	composed := func(b backup) map[string]string {
		matching, _ := b.split(func(o *unstructured.Unstructured) bool {
			return o.GetLabels()[v1.LabelComposite] != "" || o.Object["type"] == xr.SecretTypeConnection
		})
		return matching.contents()
	}
	framework.Must(c.t, diff(original, c.export(), composed))
}

// checkRestored checks that everything becomes healthy, that the same objects exist with the same
// owners, and that no XR was reconciled with a different revision than before, even briefly.
func (c *restoreCluster) checkRestored(original backup) {
	c.t.Helper()
	c.waitHealthy()
	c.eventually(func() error { return diff(original, c.export(), backup.owners) })
	c.eventually(func() error {
		out, _ := c.plane.KubectlCombinedOutput(c.t.Context(), "delete", "databases.example.org/orders", "--dry-run=server")
		if !strings.Contains(out, "shop-uses-orders") {
			return fmt.Errorf("the restored Usage did not deny a deletion: %s", out)
		}
		return nil
	})
	for key := range c.calls.Range {
		call, want := key.(databaseCall), currentVersion
		if call.xr == pinnedXR {
			want = pinnedVersion
		}
		if call.version != want {
			c.t.Errorf("XR %s was reconciled with Composition version %s, want %s", call.xr, call.version, want)
		}
	}
}

// checkFieldsCanBeRemoved checks that the backup tool's field ownership does not keep a field that
// the operator stops applying.
func (c *restoreCluster) checkFieldsCanBeRemoved() {
	c.t.Helper()
	c.kubectl("label", "compositeresourcedefinitions.v1.apiextensions.crossplane.io/databases.example.org", labelOptional+"-")
	c.kubectl("label", "--namespace=default", "databaseclaims.example.org/orders", labelOptional+"-")
	c.kubectl("delete", "deploymentruntimeconfig/default")
	c.setVersion("v4")
	c.eventually(func() error {
		var err error
		all := c.export()
		draining := all.draining()
		for _, o := range all {
			if o.GetLabels()[labelOptional] != "" && !draining[keyOf(o)] {
				err = errors.Join(err, fmt.Errorf("%s still has the label %q", keyOf(o), labelOptional))
			}
		}
		return err
	})
}

// draining returns the keys of the objects that inactive FunctionRevisions control. The operator
// does not update them, and deletes their Deployments after a minute.
func (b backup) draining() map[string]bool {
	keys := map[string]bool{}
	for _, revision := range b {
		if state, _, _ := unstructured.NestedString(revision.Object, "spec", "desiredState"); state != string(pkgv1.RevisionInactive) {
			continue
		}
		for _, o := range b {
			if metav1.IsControlledBy(o, revision) {
				keys[keyOf(o)] = true
			}
		}
	}
	return keys
}

// diff compares one view of two backups. Only draining objects may be missing from the second.
func diff[T any](original, restored backup, view func(backup) map[string]T) error {
	want, got, draining := view(original), view(restored), original.draining()
	maps.DeleteFunc(want, func(key string, _ T) bool {
		_, exists := got[key]
		return draining[key] && !exists
	})
	if d := cmp.Diff(want, got); d != "" {
		return fmt.Errorf("the clusters differ (-original +restored):\n%s", d)
	}
	return nil
}

func shuffled(b backup, seed uint64) backup {
	b = slices.Clone(b)
	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(b), func(i, j int) { b[i], b[j] = b[j], b[i] })
	return b
}
