// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

const (
	database     = "kind: Database, spec: {forProvider: {}, managementPolicies: ['*']}"
	orphaning    = "kind: Database, spec: {forProvider: {}, managementPolicies: [Observe, Create]}"
	observing    = "kind: Database, spec: {forProvider: {}, managementPolicies: [Observe]}"
	role         = "kind: Role, spec: {forProvider: {}, managementPolicies: ['*']}"
	withData     = "kind: App, spec: {crossplane: {resourceRefs: [{name: a}]}}, status: {crosswatch: {protectedData: {count: 4, resources: [A/a, A/b, A/c]}}}"
	ofRoot       = "ownerReferences: [{uid: root, controller: true}]"
	confirmed    = "annotations: {crosswatch.io/allow-deletion: 'true'}"
	pausedSharer = "annotations: {crosswatch.io/paused-by-hold: 'true'}"
	terminating  = "deletionTimestamp: '2026-01-01T00:00:00Z'"
)

// stored returns an object whose name is also its UID.
func stored(t *testing.T, name, fields string, metadata ...string) *unstructured.Unstructured {
	t.Helper()
	metadata = append(metadata, "name: "+name, "uid: "+name)
	data, err := yaml.YAMLToJSON(fmt.Appendf(nil, "{apiVersion: example.org/v1, metadata: {%s}, %s}", strings.Join(metadata, ", "), fields))
	obj := &unstructured.Unstructured{}
	if err == nil {
		err = obj.UnmarshalJSON(data)
	}
	if err != nil {
		t.Fatal(err)
	}
	return obj
}

func holding(t *testing.T, entry string) *unstructured.Unstructured {
	t.Helper()
	return stored(t, "root", "kind: App, status: {deletionHolds: [{id: id, xr: {uid: root}, resources: [{"+entry+"}]}]}")
}

func TestDataOfCountsWhatTheDeletionOfAnXRDestroys(t *testing.T) {
	got := NewRules(nil).DataOf(holding(t, "uid: replaced, reason: Protected"), []*unstructured.Unstructured{
		stored(t, "db", database, ofRoot),
		stored(t, "confirmed", database, ofRoot, confirmed),
		stored(t, "replaced", role, ofRoot),
		stored(t, "nested", withData, ofRoot),
		stored(t, "orphaning", orphaning, ofRoot),
		stored(t, "sharer", database, ofRoot, pausedSharer),

		stored(t, "db", database, ofRoot),
		stored(t, "role", role, ofRoot),
		stored(t, "observing", observing, ofRoot),
		stored(t, "observing", database, ofRoot), // an older version
		stored(t, "foreign", database),
		stored(t, "terminating", database, ofRoot, terminating),
		stored(t, "root", withData, ofRoot),
	})
	if diff := cmp.Diff(xr.ProtectedData{Count: 9, Resources: []string{"A/a", "A/b", "A/c"}}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestDenial(t *testing.T) {
	const claim, orphans = "finalizers: [" + v1.FinalizerClaim + "]", "finalizers: [orphan]"
	const ofXR, ofResource, shared = "data: A/a, A/b, A/c and 1 more.", "may contain data. To keep", "another resource also manages"
	root := stored(t, "root", "kind: App")
	for name, tc := range map[string]struct {
		object, parent *unstructured.Unstructured
		policy         metav1.DeletionPropagation
		want           string
	}{
		"XR":                       {object: stored(t, "x", withData), want: ofXR},
		"XRWithoutData":            {object: root},
		"ConfirmedXR":              {object: stored(t, "x", withData, confirmed)},
		"OrphaningXR":              {object: stored(t, "x", withData), policy: metav1.DeletePropagationOrphan},
		"OrphaningClaim":           {object: stored(t, "x", withData, claim), policy: metav1.DeletePropagationOrphan, want: ofXR},
		"TerminatingXR":            {object: stored(t, "x", withData, terminating)},
		"XRThatIsBeingOrphaned":    {object: stored(t, "x", withData, terminating, orphans), want: ofXR},
		"NestedXR":                 {object: stored(t, "x", withData), parent: root, want: ofXR},
		"NestedXROfADeletingXR":    {object: stored(t, "x", withData), parent: stored(t, "root", "kind: App", terminating)},
		"Database":                 {object: stored(t, "x", database), parent: root, want: ofResource},
		"DatabaseWithoutDependent": {object: stored(t, "x", database), parent: root, policy: metav1.DeletePropagationOrphan, want: ofResource},
		"DatabaseOfAConfirmedXR":   {object: stored(t, "x", database), parent: stored(t, "root", "kind: App", confirmed), want: ofResource},
		"DatabaseOfAnOrphaningXR":  {object: stored(t, "x", database), parent: stored(t, "root", "kind: App", terminating, orphans), want: ofResource},
		"DatabaseWithoutAnXR":      {object: stored(t, "x", database)},
		"OwnerlessDatabase":        {object: stored(t, "x", database, "annotations: {crossplane.io/composition-resource-name: db}"), want: ofResource},
		"ConfirmedDatabase":        {object: stored(t, "x", database, confirmed), parent: root},
		"OrphaningDatabase":        {object: stored(t, "x", orphaning), parent: root, want: "is set to orphan"},
		"OrphaningPausedByAUser":   {object: stored(t, "x", orphaning, "annotations: {crossplane.io/paused: 'true'}"), parent: root, want: "is set to orphan"},
		"OrphaningPausedByAHold":   {object: stored(t, "x", orphaning, pausedSharer), parent: root},
		"OrphaningSharedRole":      {object: stored(t, "x", strings.Replace(orphaning, "Database", "Role", 1)), parent: holding(t, "uid: x, sharedWith: Role/y")},
		"ProtectedObserver":        {object: stored(t, "x", observing), parent: holding(t, "uid: x, reason: Protected")},
		"DatabasePausedByAHold":    {object: stored(t, "x", database, pausedSharer), parent: root, want: shared},
		"Role":                     {object: stored(t, "x", role), parent: root},
		"SharedRole":               {object: stored(t, "x", role), parent: holding(t, "uid: x, sharedWith: Role/y"), want: shared},
		"RoleThatAnAncestorPaused": {object: stored(t, "x", role, pausedSharer), parent: root, want: shared},
	} {
		t.Run(name, func(t *testing.T) {
			if got := NewRules(nil).Denial(tc.object, tc.parent, tc.policy); (got == "") != (tc.want == "") || !strings.Contains(got, tc.want) {
				t.Errorf("got the denial %q, want %q", got, tc.want)
			}
		})
	}
}
