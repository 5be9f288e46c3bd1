// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package pkg_test

import (
	"testing"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
)

func TestConfigurationInstallsOperations(t *testing.T) {
	p := newPublisher(parallelEnv(t))
	server := functions.Serve(t, scripted.Handle, functions.Options{})
	fn := installPackage(p.Env, pkgv1.Functions, p.Namespace, "registry.example.org/"+p.Namespace+":v1", func(fn pkgv1.Package) {
		fn.SetAnnotations(map[string]string{pkgv1.AnnotationRuntime: pkgv1.RuntimeDevelopment, pkgv1.AnnotationRuntimeDevelopmentTarget: server.Target()})
	})
	p.WaitCondition(fn, "Healthy", "Unknown", "DevelopmentRuntime")
	const format = "{apiVersion: ops.crossplane.io/v1alpha1, kind: %s, metadata: {name: %s}, spec: {%s}}"
	steps := "pipeline: [{step: one, functionRef: {name: " + p.Namespace + "}, input: {apiVersion: example.org/v1, kind: Input}}]"
	template := ", operationTemplate: {spec: {" + steps + "}}"
	once := p.decode(format, "Operation", p.Namespace, steps)
	yearly := p.decode(format, "CronOperation", p.Namespace, "schedule: '@yearly'"+template)
	watching := p.decode(format, "WatchOperation", p.Namespace, "watch: {apiVersion: v1, kind: ConfigMap, matchLabels: {matches: nothing}}"+template)
	t.Cleanup(func() { p.Delete(watching) }) // Only a running operator removes its finalizer.

	configuration := p.install(pkgv1.Configurations, "operations:v1", once, yearly, watching)
	p.waitControlledBy(waitEstablished(p.Env, configuration), once, yearly, watching)
	p.WaitCondition(once, "Succeeded", "True", "PipelineSuccess")
	p.WaitCondition(yearly, "Scheduling", "True", "ScheduleActive")
	p.WaitCondition(watching, "Watching", "True", "WatchActive")

	setImage(p.Env, configuration, p.push(pkgv1.Configurations, "operations:v2", once, yearly, watching))
	p.waitControlledBy(waitEstablished(p.Env, configuration), once, yearly, watching)
	if calls := p.WaitStable(server.TotalCalls); calls != 1 {
		t.Errorf("got %d calls, want 1: an upgrade must not rerun the Operation", calls)
	}
}
