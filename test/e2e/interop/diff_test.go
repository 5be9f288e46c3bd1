// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package interop

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/preview"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/rehearsal"
)

// platformFiles holds the manifests of a platform whose XRs compose ConfigMaps.
type platformFiles struct {
	t *testing.T
	// expand replaces RUN with the name of the namespace.
	expand    func(string) string
	manifests string
	file      string
}

// edit replaces text in the manifests, and does not apply them.
func (r *platformFiles) edit(pairs ...string) {
	r.t.Helper()
	for pair := range slices.Chunk(pairs, 2) {
		if !strings.Contains(r.manifests, pair[0]) {
			r.t.Fatalf("the manifests lack %q", pair[0])
		}
		r.manifests = strings.Replace(r.manifests, pair[0], pair[1], 1)
	}
	must(r.t, os.WriteFile(r.file, []byte(r.expand(r.manifests)), 0o600))
}

// snapshot omits the owner references, because the UID of a new XR cannot be predicted.
func (r *platformFiles) snapshot() rehearsal.Snapshot {
	r.t.Helper()
	out, err := shell(r.t, r.expand("kubectl get -n RUN -o json configmaps"))
	must(r.t, err)
	objects, err := rehearsal.ParseSnapshot(out)
	must(r.t, err)
	for _, object := range objects {
		object.SetOwnerReferences(nil)
	}
	return objects
}

// verify previews a change, makes it with the script, and waits until Crossplane has done what was predicted. want
// counts the ConfigMaps that end up removed, added and modified.
func (r *platformFiles) verify(args, script string, want [3]int) {
	r.t.Helper()
	before, report := r.snapshot(), &rehearsal.Report{}
	run(r.t, r.expand("kubectl crosswatch diff --compact "+args+" || test $? = 3")) // The log shows what a user would see.
	run(r.t, r.expand("kubectl crosswatch diff -o json "+args+" >diff.json && exit 1 || test $? = 3"))
	must(r.t, json.Unmarshal([]byte(readFile(r.t, workspace+"/diff.json")), report))
	for i := range report.XRs {
		x := &report.XRs[i]
		x.Changes = slices.DeleteFunc(x.Changes, func(c rehearsal.Change) bool { return c.Kind != "ConfigMap" })
		for _, c := range x.Changes {
			unstructured.RemoveNestedField(c.Diff.Spec, "metadata", "ownerReferences")
			unstructured.RemoveNestedField(c.Diff.New, "metadata", "ownerReferences")
		}
	}
	var got [3]int
	for _, change := range report.Changes() {
		got[slices.Index([]preview.ChangeType{preview.ChangeRemoved, preview.ChangeAdded, preview.ChangeModified}, change)]++
	}
	if got != want {
		r.t.Fatalf("got %v removed, added and modified ConfigMaps, want %v: %v", got, want, report.Changes())
	}
	must(r.t, (&rehearsal.Report{}).Verify(before, r.snapshot()))
	run(r.t, r.expand(script))
	eventually(r.t, func() error { return report.Verify(before, r.snapshot()) })
}

func (r *platformFiles) verifyApply(want [3]int) {
	r.t.Helper()
	r.verify("-f "+r.file, "kubectl apply -f "+r.file, want)
	run(r.t, "kubectl crosswatch diff -f "+r.file)
}

func TestDiffPredictsCrossplane(t *testing.T) {
	use(t, crossplane)
	ns := "diff-" + runID
	r := &platformFiles{t: t, manifests: readFile(t, "test/e2e/interop/testdata/rehearsal.yaml"), file: filepath.Join(t.TempDir(), "platform.yaml")}
	r.expand = strings.NewReplacer("RUN", ns, "XRS", fmt.Sprintf("apps.%[1]s.example.org,databases.%[1]s.example.org", ns)).Replace
	t.Cleanup(func() {
		run(t, r.expand(`kubectl delete -n RUN apps.RUN.example.org --all # Crossplane does not delete them with their XRD.
			kubectl delete --ignore-not-found xrd/apps.RUN.example.org xrd/xdatabases.RUN.example.org composition/RUN-apps composition/RUN-databases
			kubectl delete environmentconfig/RUN clusterrolebinding/RUN clusterrole/RUN secret/RUN namespace/RUN -n default --wait=false`))
	})
	r.edit()
	apply(t, r.expand(r.manifests))
	waitForOutput(t, r.expand("kubectl wait -n RUN --for=condition=Ready --timeout=10s XRS --all && kubectl get -n RUN secret/orders"), "orders")
	audit := controlplane.AuditLog{Path: os.Getenv("AUDIT_LOG")}
	if audit.Path != "" {
		var err error
		audit, err = audit.FromNow()
		must(t, err)
	}
	run(t, "kubectl crosswatch diff -f "+r.file)

	t.Log("A Composition. Crossplane ignores the move, and so replaces the nested XR. The Manual XR keeps its revision.")
	r.edit("metadata: {name: RUN-apps}", `metadata: {name: RUN-apps, annotations: {crosswatch.io/moved: '{"child":"nested"}'}}`,
		"composition-resource-name: child", "composition-resource-name: nested",
		"data: {value: {{ $value }}}", `data: {value: {{ $value }}, region: {{ index $.context "apiextensions.crossplane.io/environment" "region" }}}`)
	r.verifyApply([3]int{1, 1, 6})

	t.Log("A Composition that renames named objects, which Crossplane deletes and creates again.")
	r.edit("composition-resource-name: {{ $name }}", "composition-resource-name: part-{{ $name }}")
	r.verifyApply([3]int{0, 7, 0})

	t.Log("XRs and a claim.")
	r.edit("{changed: one, dropped: two}", "{changed: three, new: four}", "size: small", "size: large", "spec: {with: limits}", "spec: {with: limits, parts: {a: one}}")
	r.verifyApply([3]int{1, 2, 2})

	t.Log("A required object.")
	r.edit("region: west", "region: east")
	r.verifyApply([3]int{0, 0, 8})

	t.Log("The deletion of an XR with a nested one.")
	r.verify("-n RUN --delete apps.RUN.example.org/steady", "kubectl delete -n RUN apps.RUN.example.org/steady", [3]int{3, 0, 0})

	t.Log("An XRD that drops a field in use.")
	r.manifests = r.manifests[strings.Index(r.manifests, "apiVersion: apiextensions.crossplane.io/v2"):strings.Index(r.manifests, "apiVersion: apiextensions.crossplane.io/v1\nkind: CompositeResourceDefinition")]
	r.edit("parts: {type: object", "pieces: {type: object")
	r.verifyApply([3]int{6, 0, 0})

	t.Log("The deletion of an XRD with a claim.")
	r.verify("--delete xrd/xdatabases.RUN.example.org", "kubectl delete xrd/xdatabases.RUN.example.org", [3]int{1, 0, 0})

	t.Run("the audit log has only reads and dry runs", func(t *testing.T) {
		if audit.Path == "" {
			t.Skip("AUDIT_LOG is not set: see docs/development/interop.md")
		}
		must(t, rehearsal.VerifyAudit(audit))
	})
}
