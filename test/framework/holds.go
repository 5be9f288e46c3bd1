// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// ProtectNamespace creates a ProtectionPolicy for all resources of the XRs and claims in the
// namespace, until the test ends.
func (env *Env) ProtectNamespace(name string) {
	env.T.Helper()
	policy := &v1alpha1.ProtectionPolicy{Spec: v1alpha1.ProtectionPolicySpec{Protect: []v1alpha1.ProtectionRule{{Namespaces: []string{name}}}}}
	policy.Name = name
	env.Create(policy)
}

// WaitHold returns the first hold in the status of an XR or claim, once it has one.
func (env *Env) WaitHold(obj *unstructured.Unstructured) xr.Hold {
	env.T.Helper()
	var holds []xr.Hold
	env.Eventually("a hold on "+obj.GetName(), func() (bool, string) {
		holds = xr.New(env.Get(obj), false).Holds()
		return len(holds) > 0, "none"
	})
	return holds[0]
}
