// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package interop

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework/conformance"
)

// Crosswatch passes every case. Crossplane passes every case that states no difference, and fails
// the others, so a difference that it does not have is an error too.
func TestConformance(t *testing.T) {
	for _, e := range []engine{crossplane, crosswatch} {
		t.Run(string(e), func(t *testing.T) {
			use(t, e)
			runConformance(t, e)
		})
	}
}

func runConformance(t *testing.T, e engine) {
	options := conformance.Options{Function: "function-scripted", Prefix: map[engine]string{crossplane: "p", crosswatch: "w"}[e] + runID, Timeout: waitTimeout}
	if e == crossplane {
		options.PollInterval = 30 * time.Second // Version 2.3 watches neither required resources nor credentials.
	}
	suite, err := conformance.New(adminConfig, options)
	must(t, err)
	must(t, suite.InstallFunction(t.Context(), os.Getenv("REGISTRY"), "bin/function-scripted"))
	t.Cleanup(func() { deleteConformanceObjects(t, options.Prefix) })
	cases, err := suite.Prepare(t.Context())
	must(t, err)
	// A case that must fail takes its whole timeout, which outlasts one poll of Crossplane.
	options.Timeout = 90 * time.Second
	failing, err := conformance.New(adminConfig, options)
	must(t, err)

	// Most cases wait, so more of them run at once than go test would allow.
	var running errgroup.Group
	running.SetLimit(24)
	for _, one := range cases {
		running.Go(func() error {
			t.Run(one.Name, func(t *testing.T) {
				if e == crosswatch || one.InCrossplane == "" {
					must(t, suite.Run(t.Context(), one))
					return
				}
				err := failing.Run(t.Context(), one)
				if err == nil {
					t.Fatalf("Crossplane passes the case, which says: %s", one.InCrossplane)
				}
				t.Logf("%s: %v", one.InCrossplane, err)
			})
			return nil
		})
	}
	must(t, running.Wait())
}

// deleteConformanceObjects deletes the objects of the cases that an engine reconciles, and waits until
// they are gone. It leaves the namespaces, which take minutes to delete.
func deleteConformanceObjects(t *testing.T, prefix string) {
	ctx, c := context.WithoutCancel(t.Context()), newClient(t)
	eventually(t, func() error {
		objects, err := listConformanceObjects(ctx, prefix)
		errs := []error{err}
		for _, o := range objects {
			errs = append(errs, fmt.Errorf("%s %s still exists", o.Kind, o.Name))
			if o.DeletionTimestamp == nil {
				// Some cases compose a Namespace, which is protected.
				confirm := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"annotations":{"crosswatch.io/allow-deletion":"true"}}}`))
				errs = append(errs, c.Patch(ctx, &o, confirm), c.Delete(ctx, &o))
			} else if o.GroupVersionKind().Group == conformanceGroup { // The cases leave paused and held XRs.
				errs = append(errs, c.Patch(ctx, &o, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
			}
		}
		return errors.Join(errs...)
	})
}

const conformanceGroup = "conformance.example.org"

// listConformanceObjects returns the remaining objects of the first kinds that have any, in the order
// of their deletion.
func listConformanceObjects(ctx context.Context, prefix string) ([]metav1.PartialObjectMetadata, error) {
	c, err := client.New(adminConfig, client.Options{}) // Its discovery must be current.
	if err != nil {
		return nil, err
	}
	lists, err := discovery.NewDiscoveryClientForConfigOrDie(adminConfig).ServerPreferredResources()
	if err != nil {
		return nil, err
	}
	var instances []schema.GroupVersionKind
	for _, list := range discovery.FilteredBy(discovery.SupportsAllVerbs{Verbs: []string{"list"}}, lists) {
		for _, resource := range list.APIResources {
			kind := schema.FromAPIVersionAndKind(list.GroupVersion, resource.Kind)
			if slices.Contains([]string{conformanceGroup, "ops.crossplane.io", "protection.crossplane.io"}, kind.Group) {
				instances = append(instances, kind)
			}
		}
	}
	definitions := schema.GroupVersion{Group: "apiextensions.crossplane.io", Version: "v1"}
	for _, kinds := range [][]schema.GroupVersionKind{
		instances,
		{
			{Group: definitions.Group, Version: "v1beta1", Kind: "EnvironmentConfig"},
			definitions.WithKind("Composition"),
			definitions.WithKind("CompositeResourceDefinition"),
			{Group: "apiextensions.k8s.io", Version: "v1", Kind: "CustomResourceDefinition"},
		},
	} {
		if found, err := listNamed(ctx, c, kinds, prefix, conformanceGroup); len(found) > 0 || err != nil {
			return found, err
		}
	}
	return nil, nil
}

// listNamed returns the objects that have one of the substrings in their API group, namespace or name.
func listNamed(ctx context.Context, c client.Client, kinds []schema.GroupVersionKind, substrings ...string) ([]metav1.PartialObjectMetadata, error) {
	var found []metav1.PartialObjectMetadata
	for _, kind := range kinds {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(kind)
		if err := c.List(ctx, list); err != nil {
			return nil, err
		}
		for _, o := range list.Items {
			o.SetGroupVersionKind(kind)
			if slices.ContainsFunc(substrings, func(s string) bool { return strings.Contains(kind.Group+"/"+o.Namespace+"/"+o.Name, s) }) {
				found = append(found, o)
			}
		}
	}
	return found, nil
}
