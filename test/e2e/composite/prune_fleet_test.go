// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package composite

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

func TestPruneReleasesAFleetThatIsIdleWhileHeld(t *testing.T) {
	const count = 200
	// Without a grace period, no timer is left once the XRs report their holds.
	env := newDeletionEnv(t, framework.FromSpecFunction, framework.NoGracePeriod)
	provider := buckettest.Start(env.Env)
	plugin, err := framework.Build(t.Context(), t.TempDir(), "./cmd/kubectl-crosswatch")
	env.Must(err)
	prune := func(args, want string) string {
		t.Helper()
		var stderr strings.Builder
		cmd := exec.CommandContext(t.Context(), plugin, append(strings.Fields("prune -A "+args), "--kubeconfig="+env.Cluster.Plane.Kubeconfig(), "--cache-dir="+t.TempDir())...)
		cmd.Stderr = &stderr
		out, err := cmd.Output()
		if all := string(out) + stderr.String(); err != nil || !strings.Contains(all, want) {
			t.Fatalf("prune %s: got %v, want %q:\n%s", args, err, want, all)
		}
		return string(out)
	}
	fleet := env.CreateXRs(env.kind, "app", count, func(i int) map[string]any {
		return map[string]any{"resources": map[string]any{"db": provider.Manifest(buckettest.BucketKind, fmt.Sprint("db-", i), "", nil)}}
	})
	for i := range count {
		provider.Write(fmt.Sprint("db-", i), "rows")
		env.MergePatch(fleet.XR(i), `{"spec":{"resources":null}}`)
	}
	fleet.Eventually("the hold", func(obj *unstructured.Unstructured) (bool, string) {
		return xr.New(obj, false).OwnHold() != nil, fmt.Sprint(obj.Object["status"])
	})

	requests := env.RequestsDuring(func() {
		provider.Poll()
		prune("--yes --composition=other", "No resources")
		prune("--yes -l stage=other", "No resources")
		if out := prune("--dry-run", "Destroys 200 Bucket"); strings.Count(out, "held by") != count {
			t.Errorf("the list is incomplete:\n%s", out)
		}
		env.Consistently("the buckets stay", 3*time.Second, func() (bool, string) { return len(provider.Destroyed()) == 0, "destroyed" })
	})
	if len(requests) > 0 {
		t.Errorf("the held XRs made the requests %q", requests)
	}

	var report struct{ Summary struct{ Destroyed int } }
	out := prune("--yes -o json --composition="+env.composition.Name, "Finished 200 of 200")
	if env.Must(json.Unmarshal([]byte(out), &report)); report.Summary.Destroyed != count || strings.Count(out, `"Pruned"`) != count {
		t.Errorf("want %d pruned holds:\n%s", count, out)
	}
	env.Eventually("the buckets to be destroyed", func() (bool, string) {
		return len(provider.Destroyed()) == count, fmt.Sprint(provider.Destroyed())
	})
}
