// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

func TestProtectionPolicyMayNameAGroupThatIsServedOnlyInItsNamespacedForm(t *testing.T) {
	t.Parallel()
	served := schema.GroupVersion{Group: "postgresql.sql.m.crossplane.io", Version: "v1alpha1"}
	mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{served})
	mapper.Add(served.WithKind("Role"), meta.RESTScopeNamespace)
	for kind, warnings := range map[string]int{"Role": 0, "Typo": 1} {
		rule := v1alpha1.ProtectionRule{Kinds: []v1alpha1.KindPattern{{Group: "postgresql.sql.crossplane.io", Kind: kind}}}
		policy := &v1alpha1.ProtectionPolicy{Spec: v1alpha1.ProtectionPolicySpec{Protect: []v1alpha1.ProtectionRule{rule}}}
		if got, err := protectionValidator(mapper)(t.Context(), policy); err != nil || len(got.warnings) != warnings {
			t.Errorf("%s: got warnings %q and error %v, want %d warnings", kind, got.warnings, err, warnings)
		}
	}
}
