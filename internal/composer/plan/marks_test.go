// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

var abbreviations = strings.NewReplacer(
	"KEPT", xr.LabelKeptFor, "LEFT", xr.LabelLeftover, "GUARD", xr.LabelTeardownGuard, "TEAM", "crossplane.io/claim-namespace", "DETACHED", "crosswatch.io/detached",
	"OWNED", "ownerReferences: [{uid: db}]", "DELETING", "deletionTimestamp: '2026-01-01T00:00:00Z', finalizers: [composite.apiextensions.crossplane.io]",
)

func parse(t *testing.T, format string, args ...any) *model.Observation {
	t.Helper()
	obj := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(abbreviations.Replace(fmt.Sprintf(format, args...))), &obj.Object); err != nil {
		t.Fatal(err)
	}
	return &model.Observation{Ref: model.ReferenceTo(obj), Object: obj}
}

func TestMarks(t *testing.T) {
	t.Parallel()
	const kept, held = "OWNED, labels: {KEPT: db, TEAM: team}", "annotations: {crosswatch.io/paused-by-hold: 'true'}"
	// The XR composes the Database "db", which names a Secret. xr, db and secret add to their metadata.
	for name, c := range map[string]struct {
		xr, db, policy, secret   string
		guarded, ends, isPartial bool
		rival                    protection.Relation
		want                     string
	}{
		"orphans":                 {secret: "OWNED", want: `update s {"TEAM":"team","KEPT":"db"}`},
		"is at rest":              {secret: kept},
		"destroys":                {policy: "'*'", secret: "OWNED"},
		"stops orphaning":         {policy: "'*'", secret: kept, want: `update s {"TEAM":null,"KEPT":null}`},
		"has only observed":       {policy: "Observe", secret: "OWNED"},
		"starts to observe":       {policy: "Observe", secret: kept},
		"created, then observes":  {policy: "Observe", db: "annotations: {crossplane.io/external-create-succeeded: then}", secret: "OWNED", want: `update s {"TEAM":"team","KEPT":"db"}`},
		"is the second keeper":    {secret: "OWNED, labels: {KEPT: other, TEAM: team}", want: `update s {"KEPT":"permanent"}`},
		"is a successor":          {policy: "'*'", secret: "OWNED, labels: {KEPT: gone, TEAM: team}"},
		"names another's Secret":  {secret: "ownerReferences: [{uid: other}]"},
		"uses a leftover":         {secret: "labels: {KEPT: permanent, TEAM: team, LEFT: 'true'}", want: `update s {"LEFT":null}`},
		"leaves a leftover":       {xr: "DELETING", secret: "labels: {KEPT: permanent, TEAM: team}", want: `update s {"LEFT":"true"} {"DETACHED":"db"}`},
		"leaves it only once":     {xr: "DELETING", secret: "labels: {KEPT: permanent, TEAM: team}, annotations: {DETACHED: db}"},
		"is about to be orphaned": {xr: held, policy: "'*'", secret: "labels: {KEPT: db, LEFT: 'true'}", want: `update s {"TEAM":"team"}`},
		"has two stored entries":  {policy: "'*'", secret: kept + ", annotations: {kept-for.crosswatch.io/gone: a}", want: `update s {"KEPT":"permanent"} {"kept-for.crosswatch.io/gone":null}`},
		"cannot be read":          {policy: "'*'", secret: kept, isPartial: true},
		"is shared":               {policy: "'*'", secret: "OWNED", rival: protection.Same, want: `update db {"KEPT":"db"}`},
		"has found a namesake's":  {policy: "'*'", secret: "OWNED", rival: protection.Unknown, want: `update s {"TEAM":"team","KEPT":"db"} update db {"KEPT":"db"}`},
		"still has a namesake":    {policy: "'*'", db: "labels: {KEPT: db}", secret: kept, rival: protection.Unknown},
		"has lost its namesake":   {policy: "'*'", db: "labels: {KEPT: db}", secret: kept, want: `update s {"TEAM":null,"KEPT":null} update db {"KEPT":null}`},
		"is no longer shared":     {policy: "'*'", db: "labels: {KEPT: db}", want: `update db {"KEPT":null}`},
		"needs a guard":           {guarded: true, want: `patch db {"GUARD":"shop"}`},
		"needs no guard":          {db: "labels: {GUARD: shop}", want: `patch db {"GUARD":null}`},
		"awaits its release":      {xr: "DELETING", db: "labels: {GUARD: shop}"},
		"is released":             {xr: "DELETING", db: "labels: {GUARD: shop}", guarded: true, ends: true, want: `notify db {"GUARD":null}`},
		"is paused in a teardown": {xr: "DELETING", db: held},
		"is paused at its end":    {xr: "DELETING", db: held, ends: true, want: `release db patch db {"crossplane.io/paused":null,"crosswatch.io/paused-by-hold":null}`},
	} {
		db := parse(t, `{apiVersion: sql.example.org/v1, kind: Database, spec: {forProvider: {}, managementPolicies: [%s]},
          metadata: {namespace: team, name: db, uid: db, ownerReferences: [{uid: shop, controller: true}], %s}}`, cmp.Or(c.policy, "Observe, Create"), c.db)
		secret := parse(t, "{apiVersion: v1, kind: Secret, metadata: {namespace: team, name: s, uid: s, %s}}", c.secret)
		in := &model.Marked{
			Rules: protection.NewRules(nil), Resources: []*model.Observation{db}, EndsTeardown: c.ends,
			Rivals:  map[types.UID]protection.Relation{"db": c.rival},
			Secrets: []model.UsedSecret{{Observation: secret, Users: []*model.Observation{db}}},
		}
		if c.isPartial {
			in.Err = errors.New("unreadable")
		}
		x := parse(t, "{apiVersion: example.org/v1, kind: App, metadata: {namespace: team, name: shop, uid: shop, %s}}", c.xr)
		marks := Marks(&model.Job{XR: xr.Of(x.Object), Guarded: c.guarded}, in)
		if got, want := describeWrites(slices.Concat(marks.Labels, marks.Guards, marks.Releases)), abbreviations.Replace(c.want); got != want {
			t.Errorf("the database %s: got %s, want %s", name, got, want)
		}
		if hasData := c.xr != "DELETING" && c.policy != "Observe"; (marks.ProtectedData.Count == 1) != hasData {
			t.Errorf("the database %s: got the protected data %q", name, marks.ProtectedData)
		}
	}
}

func describeWrites(steps []model.Step) string {
	var words []string
	for _, step := range steps {
		for _, w := range step.Writes {
			words = append(words, string(w.Op), w.Object.Ref.Name)
			metadata, _ := w.Patch["metadata"].(object)
			for _, field := range []string{"labels", "annotations"} {
				if text, err := json.Marshal(metadata[field]); err == nil && len(text) > len("null") {
					words = append(words, string(text))
				}
			}
		}
	}
	return strings.Join(words, " ")
}
