// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package claim

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

func parse(t *testing.T, format string, args ...any) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(fmt.Appendf(nil, format, args...), &u.Object); err != nil {
		t.Fatal(err)
	}
	return u
}

func TestCompositionFieldsPropagate(t *testing.T) {
	const (
		refA, refB = "compositionRef: {name: a},", "compositionRef: {name: b},"
		rev1, rev2 = "compositionRevisionRef: {name: r1},", "compositionRevisionRef: {name: r2},"
		noRef      = `compositionRef: {name: ""},`
		noRevision = `compositionRevisionRef: {name: ""},`
		manual     = "compositionUpdatePolicy: Manual,"
		channel    = "compositionRevisionSelector: {matchLabels: {channel: stable}},"
		provider   = "compositionSelector: {matchLabels: {provider: local}},"
	)
	cases := map[string]struct {
		xrd                    v1.CompositeResourceDefinitionSpec
		claim, composite       string
		appliedEarlier         string // a field of the XR that came from the claim
		wantClaim, wantApplied string
	}{
		"ClaimSelectsComposition": {claim: refA + provider, composite: refB, wantClaim: refA + provider, wantApplied: refA + provider},
		"XRSelectsComposition":    {composite: refB + provider, wantClaim: refB, wantApplied: refB},
		"EnforcedComposition": {
			xrd:   v1.CompositeResourceDefinitionSpec{EnforcedCompositionRef: &v1.CompositionReference{Name: "b"}},
			claim: refA, composite: refB, wantClaim: refB,
		},
		"AutomaticRevision": {claim: rev1, composite: rev2, wantClaim: rev2},
		"PinnedInOneEdit":   {claim: manual + rev1, composite: rev2, wantClaim: manual + rev1, wantApplied: manual + rev1},
		"ManualOnXR":        {claim: rev1, composite: manual + rev2, wantClaim: rev1, wantApplied: rev1},
		"ManualByDefault": {
			xrd:   v1.CompositeResourceDefinitionSpec{DefaultCompositionUpdatePolicy: ptr.To(v1.UpdateManual)},
			claim: rev1, wantClaim: rev1, wantApplied: rev1,
		},
		"EmptyReferences":         {claim: manual + noRef + noRevision, wantClaim: manual + noRef + noRevision, wantApplied: manual},
		"EmptyReferencesFilled":   {claim: noRef + noRevision, composite: refB + rev2, wantClaim: refB + rev2, wantApplied: refB},
		"EmptyReferencesOfXR":     {claim: rev1, composite: noRef + noRevision, wantClaim: rev1},
		"ManualRemoved":           {claim: rev1, composite: manual + rev1, appliedEarlier: updatePolicy, wantClaim: rev1},
		"RevisionSelectorOfXR":    {composite: channel, wantClaim: channel, wantApplied: channel},
		"RevisionSelectorRemoved": {composite: channel, appliedEarlier: revisionSelector, wantClaim: channel, wantApplied: channel},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			xrd := &v1.CompositeResourceDefinition{Spec: tc.xrd}
			composite := parse(t, `{spec: {%s}, metadata: {managedFields: [{manager: %s, operation: Apply, fieldsV1: {"f:spec": {"f:%s": {}}}}]}}`,
				tc.composite, v1.ClaimFieldManager, tc.appliedEarlier)
			claim := desiredClaim(xrd, parse(t, "spec: {%s}", tc.claim), composite, dependency.Reference{})
			applied := desiredComposite(xrd, claim, composite, dependency.Reference{})
			unstructured.RemoveNestedField(claim.Object, "spec", "resourceRef")
			unstructured.RemoveNestedField(applied.Object, "spec", "claimRef")
			if diff := cmp.Diff(parse(t, "{%s}", tc.wantClaim).Object, specOf(claim)); diff != "" {
				t.Errorf("claim (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(parse(t, "{%s}", tc.wantApplied).Object, specOf(applied)); diff != "" {
				t.Errorf("applied to the XR (-want +got):\n%s", diff)
			}
		})
	}
}
