// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"strings"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

const roomSchema = `{"type": "object", "properties": {"spec": {"type": "object", "properties": {"size": {"type": "integer"}}}}}`

// roomXRD returns a test XRD with the given scope and modifications.
func roomXRD(scope v1.Scope, change ...func(*v1.CompositeResourceDefinition)) *v1.CompositeResourceDefinition {
	return sample.XRD(scope, roomSchema, change...)
}

func mustRender(t *testing.T, xrd *v1.CompositeResourceDefinition) *extv1.CustomResourceDefinition {
	t.Helper()
	crd, err := xcrd.ForComposite(xrd)
	if err != nil {
		t.Fatalf("ForComposite: %v", err)
	}
	crd.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(xrd, v1.GroupVersion.WithKind(v1.KindCompositeResourceDefinition))}
	return crd
}

// newXRD returns an XRD for a name of the form <plural>.<group>.
func newXRD(name string) *v1.CompositeResourceDefinition {
	return roomXRD(v1.ScopeNamespaced, func(xrd *v1.CompositeResourceDefinition) {
		xrd.Name = name
		xrd.Spec.Names.Plural, xrd.Spec.Group, _ = strings.Cut(name, ".")
	})
}

// controlledCRD returns a CRD that is controlled by the named XRD.
func controlledCRD(t *testing.T, name string) *extv1.CustomResourceDefinition {
	t.Helper()
	return mustRender(t, newXRD(name))
}
