// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollouttest

import (
	"cmp"
	"fmt"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// Sizes with a meaning for the provider. It accepts all others.
const (
	// Rejected is a prefix of the sizes that make a Gadget Synced=False. It stays Ready.
	Rejected = "rejected"
	// Ignored is a size that the provider never processes.
	Ignored = "ignored"
	// Legacy is a prefix of the sizes for which the provider reports no generation.
	Legacy = "legacy"
)

// Input is the input of Function. The same fields in an XR's spec take precedence.
type Input struct {
	// Size is the size of the Gadget, which is named after the XR or its claim.
	Size string `json:"size"`
	// Backup adds a ConfigMap with the same name.
	Backup  bool `json:"backup"`
	Fatal   bool `json:"fatal"`
	Unready bool `json:"unready"`
	// Nested, if set, is the Composition of a nested XR that receives Size and Backup instead.
	Nested string `json:"nested"`
}

// Function returns a function that composes in the namespace. It uses size if its input has none.
func Function(namespace, size string) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		var in Input
		if err := respond.Input(req, &in); err != nil {
			return nil, err
		}
		rsp, xr := respond.To(req), respond.Observed(req)
		respond.TTL(rsp, time.Hour)
		spec, _ := xr["spec"].(map[string]any)
		own, _ := spec["size"].(string)
		claim, _, _ := unstructured.NestedString(spec, "claimRef", "name")
		name := cmp.Or(claim, functions.XR(req).Name)
		metadata := map[string]any{"namespace": namespace, "name": name}
		child := framework.Gadget(name, map[string]any{"size": cmp.Or(own, in.Size, size)})
		child["metadata"] = metadata
		if in.Nested != "" {
			nested := framework.ComposedBy(in.Nested)
			nested["size"], nested["backup"] = in.Size, in.Backup
			child["kind"], child["spec"], metadata["name"] = xr["kind"], nested, name+"-nested"
		} else if in.Backup || spec["backup"] != nil && spec["backup"].(bool) {
			respond.Desire(rsp, "backup", map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}, fnv1.Ready_READY_TRUE)
		}
		ready := fnv1.Ready_READY_TRUE
		if in.Unready {
			ready = fnv1.Ready_READY_FALSE
		}
		respond.Desire(rsp, "child", child, ready)
		if in.Fatal || spec["fatal"] != nil {
			respond.Fatal(rsp, "the template is broken")
		}
		return rsp, nil
	}
}

// RunProvider reports on each generation of the test's Gadgets, until the test ends.
func RunProvider(env *framework.Env) {
	changes := env.WatchChanges(framework.GadgetKind)
	var running sync.WaitGroup
	env.T.Cleanup(running.Wait)
	running.Go(func() {
		seen := map[types.UID]int64{}
		for change := range changes.ResultChan() {
			if g, ok := change.Object.(*unstructured.Unstructured); ok && change.Type != watch.Deleted && seen[g.GetUID()] != g.GetGeneration() {
				seen[g.GetUID()] = g.GetGeneration()
				provide(env, g)
			}
		}
	})
}

func provide(env *framework.Env, gadget *unstructured.Unstructured) {
	synced := `"status": "True", "reason": "ReconcileSuccess"`
	generation := fmt.Sprintf(`"observedGeneration": %d,`, gadget.GetGeneration())
	switch size := sizeOf(gadget); {
	case size == Ignored:
		return
	case strings.HasPrefix(size, Rejected):
		synced = `"status": "False", "reason": "ReconcileError", "message": "cannot resize the disk"`
	case strings.HasPrefix(size, Legacy):
		generation = ""
	}
	ctx := env.T.Context()
	err := env.Client.Status().Patch(ctx, gadget, client.RawPatch(types.MergePatchType, fmt.Appendf(nil,
		`{"status": {"conditions": [{"type": "Ready", "status": "True"}, {"type": "Synced", %s %s}]}}`, generation, synced)))
	if client.IgnoreNotFound(err) != nil && ctx.Err() == nil {
		env.T.Errorf("cannot write the status of Gadget %s: %v", gadget.GetName(), err)
	}
}

func sizeOf(gadget *unstructured.Unstructured) string {
	size, _, _ := unstructured.NestedString(gadget.Object, "spec", "size")
	return size
}
