// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package render

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/plugin/manifest"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// Rendered resources are compared with the bodies of the operator's requests, so no field is
// ignored. The test finds the examples itself, and fails for one that applies no resource.
func TestRenderEqualsOperatorForEveryExample(t *testing.T) {
	c := startExampleCluster(t)
	for _, object := range c.manifests {
		if object.GetKind() == opsv1alpha1.KindCronOperation {
			c.triggerOnce(object)
		}
	}
	for _, object := range c.manifests {
		var compare func(*unstructured.Unstructured) (int, error)
		switch object.GetKind() {
		case "Composition":
			compare = c.compareComposition
		case opsv1alpha1.KindOperation, opsv1alpha1.KindCronOperation, opsv1alpha1.KindWatchOperation:
			compare = c.compareOperation
		default:
			continue
		}
		var resources int
		c.Eventually("render to equal the operator for "+appliedKey(object), func() (bool, string) {
			var err error
			resources, err = compare(object)
			return err == nil && resources > 0, fmt.Sprintf("%d resources, error: %v", resources, err)
		})
		t.Logf("%s %s: %d resources are equal", object.GetKind(), object.GetName(), resources)
	}
}

// triggerOnce shortens a CronOperation's schedule until it has created an Operation.
func (c *exampleCluster) triggerOnce(cron *unstructured.Unstructured) {
	live := &opsv1alpha1.CronOperation{ObjectMeta: metav1.ObjectMeta{Name: cron.GetName()}}
	framework.Update(c.Env, live, func(o *opsv1alpha1.CronOperation) { o.Spec.Schedule = "@every 1s" })
	c.Eventually("an Operation", func() (bool, string) { return c.operationOf(cron) != nil, "none" })
	framework.Update(c.Env, live, func(o *opsv1alpha1.CronOperation) { o.Spec.Schedule = "@every 24h" })
}

func (c *exampleCluster) operationOf(example *unstructured.Unstructured) *unstructured.Unstructured {
	for _, op := range c.list(example.GetAPIVersion(), opsv1alpha1.KindOperation) {
		if strings.HasPrefix(op.GetName(), example.GetName()) && framework.FindCondition(op, "Succeeded")["status"] == "True" {
			return op
		}
	}
	return nil
}

func (c *exampleCluster) compareOperation(example *unstructured.Unstructured) (int, error) {
	live := c.operationOf(example)
	if live == nil {
		return 0, errors.New("no Operation has succeeded")
	}
	args := []string{"operation", "render", c.file(example), c.functionsFile}
	if example.GetKind() == opsv1alpha1.KindWatchOperation {
		// The output contains the watched object's resourceVersion, so use the one the operator read.
		for _, req := range slices.Backward(c.servers["function-go-templating"].Requests(types.NamespacedName{})) {
			if found, _ := respond.Required(req, opsv1alpha1.RequirementWatchedResource); len(found) > 0 {
				args = append(args, "-w", c.file(&unstructured.Unstructured{Object: found[0]}))
				break
			}
		}
	}
	rendered, err := c.renderAndCompare(args...)
	if err != nil {
		return 0, err
	}
	return len(rendered) - 1, compareRenderedStatus(live, rendered[0])
}

// compareComposition compares all XRs that use the Composition, and counts their resources.
func (c *exampleCluster) compareComposition(composition *unstructured.Unstructured) (resources int, err error) {
	kind, _, _ := unstructured.NestedStringMap(composition.Object, "spec", "compositeTypeRef")
	for _, object := range c.list(kind["apiVersion"], kind["kind"]) {
		_, isModern, _ := unstructured.NestedMap(object.Object, "spec", "crossplane")
		switch live := xr.New(object, !isModern); live.CompositionRef() {
		case "":
			return 0, fmt.Errorf("%s has not been reconciled", appliedKey(object))
		case composition.GetName():
			if err := c.compareXR(object, composition, !isModern); err != nil {
				return 0, fmt.Errorf("%s: %w", appliedKey(object), err)
			}
			resources += len(live.ResourceRefs())
		}
	}
	return resources, nil
}

func (c *exampleCluster) compareXR(live, composition *unstructured.Unstructured, legacy bool) error {
	refs := xr.New(live, legacy).ResourceRefs()
	var observed []*unstructured.Unstructured
	for _, ref := range refs {
		// At most one of the two namespaces is set.
		namespace := client.InNamespace(ref.Namespace + live.GetNamespace())
		observed = append(observed, c.list(ref.APIVersion, ref.Kind, namespace, client.MatchingFields{"metadata.name": ref.Name})...)
	}
	required := slices.Concat(
		c.list("v1", "Secret"),
		c.list("apiextensions.crossplane.io/v1beta1", "EnvironmentConfig"),
		c.list("inference.example.org/v1alpha1", "InferenceCluster"),
		c.list("inference.example.org/v1alpha1", "ModelReplica"),
	)
	required = slices.DeleteFunc(required, func(u *unstructured.Unstructured) bool { return metav1.IsControlledBy(u, live) })
	// Remove the operator's results, so that render cannot pass by echoing them.
	input := xr.New(live.DeepCopy(), legacy)
	input.SetResourceRefs(nil)
	input.SetGeneratedNames(nil)
	delete(input.Object, "status")
	args := []string{"render", c.file(input.Unstructured), c.file(composition), c.functionsFile, "--xrd", c.file(c.manifests...), "-e", c.file(required...)}

	// Without observed resources, render must generate the same names as the operator did.
	if _, err := c.renderAndCompare(args...); err != nil {
		return fmt.Errorf("without observed resources: %w", err)
	}
	rendered, err := c.renderAndCompare(append(args, "-o", c.file(observed...), "-e", c.file(observed...))...)
	if err != nil {
		return err
	}
	if got := xr.New(rendered[0], legacy).ResourceRefs(); !slices.Equal(refs, got) || len(rendered)-1 != len(refs) {
		return fmt.Errorf("rendered %d resources and the references %v, want %v", len(rendered)-1, got, refs)
	}
	return compareRenderedStatus(live, rendered[0])
}

// renderAndCompare returns the command's documents if the operator applied the same resources.
func (c *exampleCluster) renderAndCompare(args ...string) ([]*unstructured.Unstructured, error) {
	streams, _, stdout, stderr := genericiooptions.NewTestIOStreams()
	if app.Run(c.T.Context(), args, streams) != 0 {
		return nil, errors.New(stderr.String())
	}
	rendered, err := manifest.Load(stdout, "-")
	c.Must(err)
	for _, resource := range rendered[1:] {
		applied, _ := c.applied.Load(appliedKey(resource))
		if diff := cmp.Diff(applied, resource); diff != "" {
			return nil, fmt.Errorf("%s (-applied +rendered):\n%s", appliedKey(resource), diff)
		}
	}
	return rendered, nil
}

func compareRenderedStatus(live, rendered *unstructured.Unstructured) error {
	serverSet := cmpopts.IgnoreMapEntries(func(key string, _ any) bool { return key == "lastTransitionTime" || key == "observedGeneration" })
	normalize := func(u *unstructured.Unstructured) map[string]any {
		x := xr.New(u, false).WithoutHealth()
		status, _, _ := unstructured.NestedMap(x.Object, "status")
		for _, condition := range x.Conditions() {
			status["condition "+condition.Type] = framework.FindCondition(u, condition.Type)
		}
		delete(status, "conditions")
		return status
	}
	if diff := cmp.Diff(normalize(live), normalize(rendered), serverSet); diff != "" {
		return fmt.Errorf("status (-live +rendered):\n%s", diff)
	}
	return nil
}
