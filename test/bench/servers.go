// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// appName is the name of each team's XR, managed resource and database.
const appName = "app"

var databases = schema.GroupVersionResource{Group: "postgresql.sql.m.crossplane.io", Version: "v1alpha1", Resource: "databases"}

func composeDatabase(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	respond.TTL(rsp, sdkTTL)
	respond.Desire(rsp, "database", map[string]any{
		"apiVersion": databases.GroupVersion().String(), "kind": "Database",
		"metadata": map[string]any{"name": appName, "annotations": map[string]any{v1.AnnotationExternalName: appName}},
		"spec":     map[string]any{"forProvider": map[string]any{}, "providerConfigRef": map[string]any{"kind": "ProviderConfig", "name": "default"}},
	}, fnv1.Ready_READY_TRUE)
	return rsp, nil
}

// measureServers measures teams that each have the database "app" on their own server. It measures their creation, so
// each build needs a control plane of its own.
func (r *scaleRun) measureServers(ctx context.Context) error {
	for _, b := range r.builds {
		env, err := newEnvironment(ctx, minimalPlane)
		if err != nil {
			return err
		}
		own := &scaleRun{environment: env, scaleOptions: r.scaleOptions, subject: env.operator(b.path), figures: r.figures}
		if err := errors.Join(own.measureServersOf(ctx, b), env.close()); err != nil {
			return err
		}
	}
	return nil
}

func (r *scaleRun) measureServersOf(ctx context.Context, b build) error {
	r.function.Handle(composeDatabase)
	config, err := r.OperatorConfig(ctx)
	if err != nil {
		return err
	}
	return r.withOperator(ctx, b, config, func(op *monitoredOperator) error {
		if err := op.profileCPU(ctx, "servers", func() error { return r.addTeams(ctx, op, r.fleetSizes[0]) }); err != nil {
			return err
		}
		cpu, cpuErr := op.cpu()
		peak, peakErr := op.peakMemory()
		r.figure(b, "servers_cpu", cpu.Seconds(), "s")
		r.figure(b, "servers_memory_peak", peak, "MiB")
		memory, sampleErr := op.sampleMemory(ctx, "servers")
		r.figure(b, "servers_live_heap", memory.liveHeap, "MiB")
		return errors.Join(cpuErr, peakErr, sampleErr)
	})
}

// addTeams creates the XRs, and then makes the writes of a provider.
func (r *scaleRun) addTeams(ctx context.Context, op *monitoredOperator, count int) error {
	if err := r.waitServed(ctx, r.subject); err != nil {
		return err
	}
	if err := r.each(count, func(_ string, i int) error {
		team := *r.subject
		team.name = teamName(i)
		if err := r.Admin.Create(ctx, &corev1.Namespace{Name: team.name}); err != nil {
			return err
		}
		return r.create(ctx, &team, appName, map[string]any{})
	}); err != nil {
		return err
	}
	if err := op.waitTracked(ctx, count, 1); err != nil {
		return err
	}
	for _, writes := range providerWrites {
		if err := r.each(count, func(_ string, i int) error { return r.writeAsProvider(ctx, i, writes) }); err != nil {
			return err
		}
		if err := op.waitIdle(ctx); err != nil {
			return err
		}
	}
	return nil
}

// A providerWrite is a merge patch of a managed resource. The provider skips those of a creation if it finds the database.
type providerWrite struct {
	patch      string
	isCreation bool
}

// providerWrites has those before and after the creation of a database.
var providerWrites = [][]providerWrite{
	{
		{patch: `{"metadata":{"finalizers":["example.org/provider"]}}`},
		{patch: `{"metadata":{"annotations":{"crossplane.io/external-create-pending":"2000-01-01T00:00:00Z"}}}`, isCreation: true},
	},
	{
		{patch: `{"metadata":{"annotations":{"crossplane.io/external-create-succeeded":"2000-01-01T00:00:00Z"}}}`, isCreation: true},
		{patch: `{"status":{"conditions":[{"type":"Ready","status":"True","reason":"Available"}]}}`},
	},
}

// writeAsProvider finds the database of team 0, whose server comes from a snapshot.
func (r *scaleRun) writeAsProvider(ctx context.Context, team int, writes []providerWrite) error {
	for _, w := range writes {
		if w.isCreation && team == 0 {
			continue
		}
		if _, err := r.client.Resource(databases).Namespace(teamName(team)).Patch(ctx, appName, types.MergePatchType, []byte(w.patch), metav1.PatchOptions{}); err != nil {
			return err
		}
	}
	return nil
}

func teamName(i int) string { return "team-" + strconv.Itoa(i) }
