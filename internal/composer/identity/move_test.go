// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"encoding/json"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

func TestMoverChoosesNames(t *testing.T) {
	// An object is "name<former<former", followed by "!" if it is reported. The pipeline desires "name?" only
	// while it observes it, and "other" with another kind. "#name" makes it fail while it observes that name.
	for name, tc := range map[string]struct {
		moves                  xr.Moves
		objects, desired, want string
		runs                   int
	}{
		"rename":                {xr.Moves{"a": "b"}, "a", "b", "b<a", 1},
		"at rest":               {xr.Moves{"a": "b"}, "b<a", "b", "b<a", 1},
		"annotation removed":    {nil, "b<a", "b", "b<a", 1},
		"revert":                {nil, "b<a", "a", "a<b", 2},
		"revert, if observed":   {nil, "b<a", "a?", "a<b", 2},
		"dropped after a move":  {nil, "b<a", "", "b<a", 3},
		"former name reused":    {nil, "b<a", "a b", "b<a", 1},
		"annotation too early":  {xr.Moves{"a": "b"}, "a", "a", "a", 2},
		"source still desired":  {xr.Moves{"a": "b"}, "a", "a b", "a", 2},
		"too early, and fatal":  {xr.Moves{"a": "b"}, "a", "a#b", "a", 2},
		"fatal after the move":  {xr.Moves{"a": "b"}, "a", "b#b", "error", 4},
		"fatal hides the name":  {xr.Moves{"a": "b"}, "a", "b?#b", "error", 2},
		"chain":                 {xr.Moves{"a": "b", "b": "c"}, "a", "c", "c<a<b", 1},
		"middle of a chain":     {xr.Moves{"a": "b", "b": "c"}, "a", "b", "b<a<c", 3},
		"to a skipped revision": {xr.Moves{"a": "b"}, "c<a<b", "b", "b<c<a", 2},
		"skipped revert":        {xr.Moves{"a": "c"}, "b<a", "c", "c<b<a", 2},
		"pattern":               {xr.Moves{"d-*": "v-*"}, "d-1 d-2", "v-1", "v-1<d-1 d-2", 2},
		"both have an object":   {xr.Moves{"a": "b"}, "a b", "b", "a! b", 1},
		"same destination":      {xr.Moves{"a": "c", "b": "c"}, "a b", "c", "a! b!", 1},
		"leftover in a chain":   {xr.Moves{"a": "b", "b": "c"}, "a b", "c", "a! c<b", 1},
		"another kind":          {xr.Moves{"a": "other"}, "a", "other", "a!", 2},
	} {
		t.Run(name, func(t *testing.T) {
			state := model.State{XR: xr.New(&unstructured.Unstructured{}, false)}
			for text := range strings.FieldsSeq(tc.objects) {
				state.Composed = append(state.Composed, observationOf(t, strings.Split(text, "<")))
			}
			runs := 0
			err := runNaming(NewNaming(&state, tc.moves), func(observed *fnv1.State) (*fnv1.State, error) {
				runs++
				names, fatalIfObserved, _ := strings.Cut(tc.desired, "#")
				if observed.GetResources()[fatalIfObserved] != nil {
					return nil, &pipeline.FatalError{}
				}
				return &fnv1.State{Resources: desire(names, observed.GetResources())}, nil
			})
			got := make([]string, len(state.Composed))
			for i, o := range state.Composed {
				if got[i] = strings.Join(append([]string{o.Name}, o.Former...), "<"); o.Unmoved != "" {
					got[i] += "!"
				}
			}
			if err != nil {
				got = []string{"error"}
			}
			if strings.Join(got, " ") != tc.want || runs != tc.runs {
				t.Errorf("got %q after %d runs, want %q after %d", got, runs, tc.want, tc.runs)
			}
		})
	}
}

func observationOf(t *testing.T, names []string) *model.Observation {
	t.Helper()
	former, err := json.Marshal(names[1:])
	if err != nil {
		t.Fatal(err)
	}
	obj := &unstructured.Unstructured{}
	obj.SetAnnotations(map[string]string{v1.AnnotationCompositionResourceName: names[0], v1.AnnotationFormerResourceNames: string(former)})
	return &model.Observation{Ref: dependency.Reference{GVK: schema.GroupVersionKind{Version: "v1", Kind: "Thing"}, Name: names[0]}, Object: obj}
}

func desire(names string, observed map[string]*fnv1.Resource) map[string]*fnv1.Resource {
	desired := map[string]*fnv1.Resource{}
	for text := range strings.FieldsSeq(names) {
		kind := "Thing"
		if text == "other" {
			kind = "Other"
		}
		if name, conditional := strings.CutSuffix(text, "?"); !conditional || observed[name] != nil {
			desired[name] = &fnv1.Resource{Resource: &structpb.Struct{Fields: map[string]*structpb.Value{
				"apiVersion": structpb.NewStringValue("v1"), "kind": structpb.NewStringValue(kind),
			}}}
		}
	}
	return desired
}

func TestMovedObjectKeepsItsProofOfOwnership(t *testing.T) {
	state := model.State{XR: xr.New(&unstructured.Unstructured{}, false)}
	state.XR.SetUID("ours")
	for uid, want := range map[types.UID]bool{"ours": true, "theirs": false} {
		obj := observationOf(t, []string{"b", "a"}).Object
		obj.SetName(xr.ComposedName(uid, "a", "shop"))
		if got := DerivesNameOf(&state, obj); got != want {
			t.Errorf("a name derived from UID %q: got %t, want %t", uid, got, want)
		}
	}
}

func runNaming(n *Naming, run func(observed *fnv1.State) (*fnv1.State, error)) error {
	for {
		observed, err := n.Observed()
		if err != nil {
			return err
		}
		if done, err := n.Accept(run(observed)); done {
			return err
		}
	}
}
