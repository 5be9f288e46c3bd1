// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package differential

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

var (
	firstSeed = flag.Uint64("first-seed", 1, "First random seed.")
	seeds     = flag.Uint64("seeds", 20, "Number of consecutive random seeds.")
	restarts  = flag.Int("restarts", 2, "Number of operator restarts.")
	timeout   = flag.Duration("checkpoint-timeout", framework.Timeout, "Time for the operator to match the reference.")
)

func TestOperatorMatchesReference(t *testing.T) {
	cluster := install(t)
	stop := startOperator(t, cluster)
	defineXR(t, cluster)

	var scenarios []*scenario
	for i := range *seeds {
		scenarios = append(scenarios, newScenario(cluster.Admin, *firstSeed+i))
	}
	// Scenarios share the operator, so they synchronize at each restart. A scenario ends at its
	// first failure.
	all := func(phase func(*scenario, context.Context) error) {
		var wg sync.WaitGroup
		for _, s := range scenarios {
			if s.err == nil {
				wg.Go(func() { s.err = phase(s, t.Context()) })
			}
		}
		wg.Wait()
	}
	all((*scenario).create)
	all((*scenario).whileRunning)
	for range *restarts {
		stop()
		all((*scenario).whileStopped)
		stop = startOperator(t, cluster)
		all((*scenario).whileRunning)
	}
	stop()
	all((*scenario).compare)

	for _, s := range scenarios {
		t.Run(fmt.Sprintf("seed=%d", s.seed), func(t *testing.T) {
			t.Logf("operations:\n%s", strings.Join(s.history, "\n"))
			if s.err != nil {
				t.Errorf("%v\nrepeat with -first-seed=%d -seeds=1", s.err, s.seed)
			}
		})
	}
	hits := framework.Metric(t, "function_run_function_response_cache_hits_total", nil)
	t.Logf("response cache hits: %v", hits)
	if hits == 0 {
		t.Error("the operator never used a cached response, so the test does not cover the cache")
	}
	for _, cached := range []string{"object", "composed"} {
		if framework.Metric(t, "crosswatch_selection_cache_lookups_total", map[string]string{"type": cached, "result": "hit"}) == 0 {
			t.Errorf("the operator never reused a value of type %q, so the test does not cover the selection cache", cached)
		}
	}
}

// eventually retries check until it succeeds, and returns its last error after a timeout.
func eventually(ctx context.Context, check func(context.Context) error) error {
	deadline, cancel := context.WithTimeout(ctx, *timeout)
	defer cancel()
	var last error
	backoff := wait.Backoff{Duration: 100 * time.Millisecond, Factor: 2, Steps: 4}
	err := backoff.DelayFunc().Until(deadline, true, true, func(context.Context) (bool, error) {
		last = check(ctx)
		return last == nil, nil
	})
	return errors.Join(err, last)
}

func install(t *testing.T) *installation.Installation {
	t.Helper()
	plane := framework.StartControlPlane(t, controlplane.Config{ControllerManager: true})
	cluster, err := installation.Install(t.Context(), plane, "../../../config/default", "manifests")
	framework.Must(t, err)
	for _, step := range pipeline {
		server, err := cluster.Serve(t.Context(), step.handler)
		framework.Must(t, err)
		t.Cleanup(server.Stop)
		_, err = cluster.RegisterFunction(t.Context(), step.name, server.Target())
		framework.Must(t, err)
	}
	return cluster
}

// defineXR creates the XRD and its Compositions, and waits until the XR kind is served.
func defineXR(t *testing.T, cluster *installation.Installation) {
	t.Helper()
	ctx := t.Context()
	crd := &apiextensionsv1.CustomResourceDefinition{}
	framework.Must(t, cluster.Admin.Get(ctx, client.ObjectKey{Name: "referenceapps." + group}, crd))
	schema, err := json.Marshal(crd.Spec.Versions[0].Schema.OpenAPIV3Schema)
	framework.Must(t, err)
	xrd := installation.Definition(group, operatorXR.Kind, v1.ScopeNamespaced, string(schema))
	// Scenarios remove owner references, which the reference engine restores without proof.
	xrd.Annotations = map[string]string{v1.AnnotationApproveRestore: "*"}
	framework.Must(t, cluster.Admin.Create(ctx, xrd))
	for _, name := range compositions {
		composition := installation.Composition(operatorXR)
		composition.Name = name
		for _, step := range pipeline {
			composition.Spec.Pipeline = append(composition.Spec.Pipeline, v1.PipelineStep{
				Step:        step.name,
				FunctionRef: v1.FunctionReference{Name: step.name},
				Input:       &runtime.RawExtension{Raw: []byte(toJSON(stepInput(name)))},
			})
		}
		framework.Must(t, cluster.Admin.Create(ctx, composition))
	}
	framework.Must(t, eventually(ctx, func(ctx context.Context) error {
		_, err := namespace{Client: cluster.Admin, name: "default", xrKind: operatorXR}.list(ctx)
		return err
	}))
}

func startOperator(t *testing.T, cluster *installation.Installation) (stop func()) {
	t.Helper()
	cfg, err := cluster.OperatorConfig(t.Context())
	framework.Must(t, err)
	o := framework.OperatorOptions()
	framework.NoGracePeriod(&o, nil)
	framework.ExactCounts(&o, nil)
	o.PackageManager = app.PackageManagerExternal
	// A retry would hide a missed event.
	o.RetryBaseDelay, o.RetryMaxDelay = time.Hour, time.Hour

	stop = framework.RunOperator(cfg, o, t.Errorf).Stop
	t.Cleanup(stop)
	return stop
}
