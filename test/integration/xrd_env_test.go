// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// ownXRD returns a namespaced XRD in the test's API group.
func ownXRD(env *framework.Env, kind string) *v1.CompositeResourceDefinition {
	return installation.Definition(env.Namespace+".example.org", kind, v1.ScopeNamespaced, framework.OpenSchema)
}

// defineOwnXRD creates ownXRD and waits until it is established.
func defineOwnXRD(env *framework.Env, kind string) (*v1.CompositeResourceDefinition, schema.GroupVersionKind) {
	env.T.Helper()
	xrd := ownXRD(env, kind)
	env.Create(xrd)
	env.WaitCondition(xrd, "Established", "True", "WatchingCompositeResource")
	return xrd, xrd.GetCompositeGroupVersionKind()
}
