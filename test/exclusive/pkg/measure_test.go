// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package pkg_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/yaml"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

const (
	measuredDefinitions = 1000
	measuredActive      = 10
	maxInstallRatio     = 1.5
	maxAddedHeapMiB     = 30
)

// TestMeasureLargeProvider compares installing a provider with creating its objects directly.
func TestMeasureLargeProvider(t *testing.T) {
	if os.Getenv("MEASURE") == "" {
		t.Skip("run make bench BENCH=packages")
	}
	env := framework.New(t)
	direct := measureDirectCreation(env, "direct.example.org")

	const group = "packaged.example.org"
	r := registry.New(t)
	meta := registry.Meta("Provider", map[string]any{"capabilities": []string{"safe-start"}})
	image := r.MustPush(t, "acme/large:v1", registry.Package(append(measuredManifests(group), meta)...))
	policy := &extv1alpha1.ManagedResourceActivationPolicy{ObjectMeta: metav1.ObjectMeta{Name: "default"}}
	policy.Spec.Activate = []string{"kind?s." + group}
	env.Create(policy)
	startOperator(env)
	pkgtest.WaitHealthy(env, pkgtest.Install(env, pkgv1.Providers, "warm-up", r.MustPush(t, "acme/small:v1", registry.Package(meta))))
	before := measureHeapMiB()

	start := time.Now()
	p := pkgtest.Install(env, pkgv1.Providers, "large", image)
	waitForMeasurement(env, func() bool { return env.Condition(p, "Installed")["status"] == "True" })
	pulled := time.Since(start)
	revision := pkgtest.CurrentRevision(env, p)
	waitForMeasurement(env, func() bool { return env.Get(pkgtest.MRD(measuredCRD(group, 0).Name)).GetUID() != "" })
	validated := time.Since(start)
	waitForMeasurement(env, func() bool { return env.Condition(revision, "RevisionHealthy")["status"] == "True" })
	waitMeasuredCRDs(env, group)
	pkgtest.WaitHealthy(env, p)
	installed := time.Since(start)
	for i := range measuredDefinitions {
		definition := &extv1alpha1.ManagedResourceDefinition{ObjectMeta: measuredCRD(group, i).ObjectMeta}
		waitForMeasurement(env, func() bool { return env.Condition(definition, "Established")["status"] != nil })
	}
	settled := time.Since(start)
	ratio, heap := installed.Seconds()/direct.Seconds(), measureHeapMiB()-before

	fmt.Printf("figure package_direct=%.1f s\n", direct.Seconds())
	fmt.Printf("figure package_pull=%.1f s\n", pulled.Seconds())
	fmt.Printf("figure package_dry_run=%.1f s\n", (validated - pulled).Seconds())
	fmt.Printf("figure package_write=%.1f s\n", (installed - validated).Seconds())
	fmt.Printf("figure package_install=%.1f s\n", installed.Seconds())
	fmt.Printf("figure package_all_conditions=%.1f s\n", settled.Seconds())
	fmt.Printf("figure package_install_ratio=%.2f x\n", ratio)
	fmt.Printf("figure package_added_heap=%.1f MiB\n", heap)
	if ratio > maxInstallRatio {
		fmt.Printf("missed target: package_install_ratio is above %.1f x\n", maxInstallRatio)
	}
	if heap > maxAddedHeapMiB {
		t.Errorf("the provider added more than %d MiB to the heap", maxAddedHeapMiB)
	}
}

// measureDirectCreation creates the MRDs and the active CRDs from YAML, with the operator's
// concurrency but while no operator runs.
func measureDirectCreation(env *framework.Env, group string) time.Duration {
	ctx, manifests := env.T.Context(), measuredManifests(group)
	start := time.Now()
	var creates errgroup.Group
	creates.SetLimit(10)
	for i, manifest := range manifests {
		creates.Go(func() error {
			crd := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(manifest.(string)), &crd.Object); err != nil {
				return err
			}
			definition := &unstructured.Unstructured{Object: maps.Clone(crd.Object)}
			definition.SetGroupVersionKind(extv1alpha1.GroupVersion.WithKind(extv1alpha1.ManagedResourceDefinitionKind))
			if err := env.Client.Create(ctx, definition); err != nil || i >= measuredActive {
				return err
			}
			return env.Client.Create(ctx, crd)
		})
	}
	env.Must(creates.Wait())
	waitMeasuredCRDs(env, group)
	elapsed := time.Since(start)
	env.Concurrently(measuredDefinitions, func(i int) error {
		return env.Client.Delete(ctx, &extv1alpha1.ManagedResourceDefinition{ObjectMeta: measuredCRD(group, i).ObjectMeta})
	})
	return elapsed
}

func measuredCRD(group string, i int) *extv1.CustomResourceDefinition {
	return registry.CRD(group, fmt.Sprint("Kind", i))
}

// measuredManifests returns CRDs in YAML. Each has 250 documented fields, and 50 KiB as JSON.
func measuredManifests(group string) []any {
	crd := measuredCRD(group, 0)
	fields := map[string]extv1.JSONSchemaProps{}
	for i := range 250 {
		fields[fmt.Sprint("field", i)] = extv1.JSONSchemaProps{Type: "string", Description: strings.Repeat("Describes the field.", 8)}
	}
	crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties = map[string]extv1.JSONSchemaProps{"spec": {Type: "object", Properties: fields}}
	template := strings.TrimPrefix(string(registry.YAML(crd)), "---\n")
	template, _, _ = strings.Cut(template, "\nstatus:")
	manifests := make([]any, measuredDefinitions)
	for i := range manifests {
		manifests[i] = strings.ReplaceAll(template, "ind0", fmt.Sprint("ind", i))
	}
	return manifests
}

func waitMeasuredCRDs(env *framework.Env, group string) {
	for i := range measuredActive {
		waitForMeasurement(env, func() bool { return env.Condition(measuredCRD(group, i), "Established")["status"] == "True" })
	}
}

// waitForMeasurement polls less often than Eventually, to add little load, and for longer.
func waitForMeasurement(env *framework.Env, done func() bool) {
	env.T.Helper()
	env.Must(wait.PollUntilContextTimeout(env.T.Context(), 250*time.Millisecond, 10*time.Minute, true,
		func(context.Context) (bool, error) { return done(), nil }))
}

// measureHeapMiB returns the live heap of this process, which includes the operator.
func measureHeapMiB() float64 {
	runtime.GC()
	runtime.GC() // A sync.Pool takes two cycles to empty.
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc) / (1 << 20)
}
