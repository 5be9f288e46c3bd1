// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	imagev1 "github.com/google/go-containerregistry/pkg/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// FunctionPackage returns a Function package with all capabilities, whose digest depends on version.
func FunctionPackage(version string, objects ...any) imagev1.Image {
	meta := registry.Meta(pkgv1.KindFunction, map[string]any{"capabilities": []any{"composition", "operation"}})
	meta["metadata"] = map[string]any{"name": "function", "annotations": map[string]any{"meta.crossplane.io/description": version}}
	return registry.Package(append(objects, meta)...)
}

// ServeDigest publishes a version of the test's function, and returns its reference for DigestStep.
// The handler serves it whenever the operator installs it. It requires the shared operator.
func (env *Env) ServeDigest(version string, handler functions.Handler) string {
	env.T.Helper()
	image := env.PushDigest(version)
	env.RunDigest(image, handler)
	return image
}

// PushDigest is like ServeDigest, but the function's pod does not start until RunDigest is called.
func (env *Env) PushDigest(version string) string {
	env.T.Helper()
	image := FunctionPackage(version)
	return env.Cluster.Operator.functions.MustPush(env.T, env.Namespace+"/function:"+version, image) + "@" + registry.Digest(image)
}

// RunDigest stands in for the kubelet for the external revision of an image, until the test ends.
func (env *Env) RunDigest(image string, handler functions.Handler) {
	env.T.Helper()
	k := &Kubelet{env: env, names: env.Cluster.Operator.names, anyImage: handler, pods: map[string]pod{}}
	k.run(client.MatchingLabels{pkgv1.LabelRevision: pkgv1.ExternalRevisionName(pkgv1.DigestID(image))})
}

// DigestStep returns a pipeline step that names its function by digest.
func DigestStep(image string) v1.PipelineStep {
	return v1.PipelineStep{Step: "digest", Function: image}
}
