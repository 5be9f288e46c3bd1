// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

func TestPlans(t *testing.T) {
	const active, inactive = pkgv1.RevisionActive, pkgv1.RevisionInactive
	one, two := newFunction(imageOne), newFunction(imageTwo)
	manual := newFunction(imageTwo)
	manual.Spec.RevisionActivationPolicy = ptr.To(pkgv1.ActivationManual)
	configured := newFunction(imageTwo)
	configured.Spec.RuntimeConfigRef = &pkgv1.RuntimeConfigReference{Name: "large"}
	orphan := revisionOf(two, 1, active)
	orphan.OwnerReferences = nil
	another := revisionOf(two, 1, active)
	another.OwnerReferences[0].UID = "another"

	type outcome struct {
		NoOp, Create bool
		Number       int64
		State        pkgv1.RevisionDesiredState
		Config       string
	}
	cases := map[string]struct {
		fn        *pkgv1.Function
		revisions []*pkgv1.FunctionRevision
		want      outcome
	}{
		"First":                  {fn: two, want: outcome{Create: true, Number: 1, State: active}},
		"FirstManual":            {fn: manual, want: outcome{Create: true, Number: 1, State: inactive}},
		"UpToDate":               {fn: two, revisions: []*pkgv1.FunctionRevision{revisionOf(two, 1, active)}, want: outcome{NoOp: true, Number: 1, State: active}},
		"AnotherImage":           {fn: two, revisions: []*pkgv1.FunctionRevision{revisionOf(one, 4, active)}, want: outcome{Create: true, Number: 5, State: active}},
		"Rollback":               {fn: two, revisions: []*pkgv1.FunctionRevision{revisionOf(two, 1, inactive), revisionOf(one, 2, active)}, want: outcome{Number: 3, State: active}},
		"RollbackManual":         {fn: manual, revisions: []*pkgv1.FunctionRevision{revisionOf(two, 1, inactive), revisionOf(one, 2, active)}, want: outcome{Number: 3, State: inactive}},
		"ActivatedManually":      {fn: manual, revisions: []*pkgv1.FunctionRevision{revisionOf(two, 1, active)}, want: outcome{NoOp: true, Number: 1, State: active}},
		"DeactivatedManually":    {fn: two, revisions: []*pkgv1.FunctionRevision{revisionOf(two, 1, inactive)}, want: outcome{Number: 1, State: active}},
		"AnotherConfiguration":   {fn: configured, revisions: []*pkgv1.FunctionRevision{revisionOf(two, 1, active)}, want: outcome{Number: 1, State: active, Config: "large"}},
		"AdoptsOrphan":           {fn: two, revisions: []*pkgv1.FunctionRevision{orphan}, want: outcome{Number: 1, State: active}},
		"OtherController":        {fn: two, revisions: []*pkgv1.FunctionRevision{another}, want: outcome{Create: true, Number: 2, State: active}},
		"CountsUnownedRevisions": {fn: two, revisions: []*pkgv1.FunctionRevision{{ObjectMeta: metav1.ObjectMeta{Name: "by-hand"}, Spec: pkgv1.FunctionRevisionSpec{RevisionSpec: pkgv1.RevisionSpec{Revision: 7}}}}, want: outcome{Create: true, Number: 8, State: active}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var revisions []pkgv1.FunctionRevision
			for _, r := range tc.revisions {
				revisions = append(revisions, *r)
			}
			p := planFor(tc.fn, revisions)
			got := outcome{NoOp: p.isNoOp(), Create: p.have == nil, Number: p.want.Spec.Revision, State: p.want.Spec.DesiredState}
			if p.want.Spec.RuntimeConfigRef != nil {
				got.Config = p.want.Spec.RuntimeConfigRef.Name
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("plan (-want +got):\n%s", diff)
			}
			if !metav1.IsControlledBy(p.want, tc.fn) || p.want.Labels[pkgv1.LabelParentPackage] != tc.fn.Name {
				t.Errorf("the revision lacks the Function's owner reference or label: %v, %v", p.want.OwnerReferences, p.want.Labels)
			}
		})
	}
}

func TestNames(t *testing.T) {
	const long = "a-name-of-a-function-that-is-longer-than-fifty-characters-are"
	cases := map[string]string{
		"walls":          "walls-",
		"walls.and.more": "walls-and-more-",
		"2walls":         "f2walls-",
		long:             "a-name-of-a-function-that-is-longer-than-fifty-cha-",
		"a-name-of-a-function-that-is-longer-than-fifty-ch--x": "a-name-of-a-function-that-is-longer-than-fifty-ch-",
	}
	for function, prefix := range cases {
		t.Run(function, func(t *testing.T) {
			fn := newFunction(imageOne)
			fn.Name = function
			got := revisionName(fn)
			if got != prefix+got[max(0, len(got)-revisionHashLength):] || !isValidServiceName(got) {
				t.Errorf("got %q, want %q and a hash", got, prefix)
			}
		})
	}
}

func TestRevisionNamesAreUnique(t *testing.T) {
	observed := map[string]string{}
	for _, function := range []string{"a.b", "a-b", "1a", "f1a"} {
		for _, image := range []string{imageOne, imageTwo} {
			fn := newFunction(image)
			fn.Name = function
			name, id := revisionName(fn), function+" of "+image
			if other, taken := observed[name]; taken {
				t.Errorf("%s and %s have the same name: %s", id, other, name)
			}
			observed[name] = id
		}
	}
}

func TestValidateFunction(t *testing.T) {
	cases := map[string]struct {
		name, image string
		wantErr     bool
	}{
		"ByTag":       {name: "walls", image: imageOne},
		"ByDigest":    {name: "walls", image: "registry.example.org:5000/a/walls@sha256:" + digest},
		"ByBoth":      {name: "walls", image: "registry.example.org/walls:v1@sha256:" + digest},
		"NoTag":       {name: "walls", image: "registry.example.org/walls", wantErr: true},
		"Malformed":   {name: "walls", image: "registry.example.org/walls:v1:v2", wantErr: true},
		"UpperCase":   {name: "walls", image: "registry.example.org/Walls:v1", wantErr: true},
		"ShortDigest": {name: "walls", image: "registry.example.org/walls@sha256:0a", wantErr: true},
		"Empty":       {name: "walls", wantErr: true},
		"LongName":    {name: "a-function-whose-name-has-more-characters-than-a-label-can-have-at-most", image: imageOne, wantErr: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			fn := newFunction(tc.image)
			fn.Name = tc.name
			if err := validate(fn); (err != nil) != tc.wantErr {
				t.Errorf("got error %v, want one: %t", err, tc.wantErr)
			}
		})
	}
}

const digest = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
