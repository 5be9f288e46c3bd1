// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"crypto/rand"
	"strings"
	"testing"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

// desiresPasswords makes the pipeline desire objects that get a new password unless it observes them. A
// resource is "name" or "name=metadata.name". With "?other", it is desired only while other is observed.
func (f *fixture) desiresPasswords(resources string) {
	f.respond["make"] = func(req *fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
		desired, observed := map[string]object{}, req.GetObserved().GetResources()
		for text := range strings.FieldsSeq(resources) {
			text, after, isStaged := strings.Cut(text, "?")
			name, objectName, _ := strings.Cut(text, "=")
			password := observed[name].GetResource().GetFields()["spec"].GetStructValue().GetFields()["password"].GetStringValue()
			if !isStaged || observed[after] != nil {
				desired[name] = thing("", object{"password": cmp.Or(password, rand.Text())})
				desired[name]["metadata"] = object{"namespace": namespace, "name": objectName}
			}
		}
		return desiring(desired)
	}
}

func (f *fixture) password(name string) any {
	return nested(f.Get(things, namespace, name), "spec", "password")
}

func TestComposeKeepsThePasswordsOfNamedObjects(t *testing.T) {
	for name, revisions := range map[string][]string{
		"rename":                      {"old=a", "new=a", "old=a"},
		"insertion":                   {"0=a 1=b", "0=c 1=a 2=b"},
		"insertion of an unnamed one": {"0=a", "0 1=a"},
		"removal and revert":          {"0=a 1=b 2=c", "0=b 1=c", "0=a 1=b 2=c"},
		"removed, then renamed":       {"0=a 1=b", "0=b", "0=b 1=a"},
		"swap":                        {"0=a 1=b", "0=b 1=a", "0=a 1=b"},
		"rotation":                    {"0=a 1=b 2=c", "0=c 1=a 2=b"},
		"two new names":               {"old=a", "x=a y=a", "y=a"},
		"a second name":               {"x=a", "x=a y=a"},
		"stages":                      {"0=a 1=b 2=c", "x=a y=b?x z=c?y"},
		"revert to no metadata.name":  {"old=a", "old", "new=a", "old"},
		"revert of a renumbering":     {"old=a 0=b", "old 0=b", "0=a 1=b", "old 0=b"},
		"revert of a swap":            {"0=a 1=b", "0 1=b", "0=b 1=a", "0 1=b"},
		"revert over several renames": {"old=a", "old", "new=a", "newer=a", "old"},
		"revert of a removal":         {"0=a 1=b", "0 1=b", "0=b", "0 1=b"},
	} {
		for _, scope := range []v1.Scope{v1.ScopeNamespaced, v1.ScopeCluster} {
			t.Run(name+"/"+string(scope), func(t *testing.T) {
				f, owners := newFixture(t, scope, "make").protectThings(), map[any]string{}
				for i, revision := range revisions {
					f.desiresPasswords(revision)
					out := mustCompose(t, f)
					if strings.HasPrefix(name, "revert") && i == len(revisions)-1 && out.Decision.Hold != nil {
						t.Errorf("after %q, %v are out of service", revision, out.Decision.Hold.Resources)
					}
					for _, ref := range f.app().ResourceRefs() {
						password := f.password(ref.Name)
						if owners[password] = cmp.Or(owners[password], ref.Name); owners[password] != ref.Name {
							t.Errorf("after %q, %s has the password of %s", revision, ref.Name, owners[password])
						}
					}
					for password, owner := range owners {
						if f.password(owner) != password {
							t.Fatalf("after %q, %s has lost its password", revision, owner)
						}
					}
					expectRest(t, f)
				}
			})
		}
	}
}

func expectRest(t *testing.T, f *fixture) {
	t.Helper()
	mustCompose(t, f)
	f.writes()
	f.recorded = nil
	mustCompose(t, f)
	if writes, runs := f.writes(), strings.Count(strings.Join(f.recorded, "\n"), "run make"); len(writes) > 0 || runs != 1 {
		t.Errorf("at rest, got writes %q and %d pipeline runs, want none and 1", writes, runs)
	}
}

func TestComposeKeepsPasswordsAfterAnInterruptedSwap(t *testing.T) {
	for applied, name := range map[string]string{"a": "1", "b": "0"} {
		f := newFixture(t, v1.ScopeNamespaced, "make")
		f.desiresPasswords("0=a 1=b")
		mustCompose(t, f)
		a, b := f.password("a"), f.password("b")
		f.Edit(things, f.Get(things, namespace, applied), "user", func(o object) {
			o["metadata"].(object)["annotations"].(object)[v1.AnnotationCompositionResourceName] = name
		})
		f.restart()
		f.desiresPasswords("0=b 1=a")
		mustCompose(t, f)
		if f.password("a") != a || f.password("b") != b {
			t.Errorf("a password changed after only %s was applied", applied)
		}
	}
}

func TestComposeKeepsThePasswordOfARenamedUnreferencedObject(t *testing.T) {
	f := newFixture(t, v1.ScopeCluster, "make")
	f.desiresPasswords("old=a")
	mustCompose(t, f)
	want := f.password("a")
	f.Edit(apps, f.bareApp(), "user", func(o object) { o["spec"] = object{} })
	f.restart()
	for _, revision := range []string{"new=a", "old"} {
		f.desiresPasswords(revision)
		mustCompose(t, f)
		if got := f.password("a"); got != want {
			t.Errorf("after %q, got the password %v, want %v", revision, got, want)
		}
	}
}

func TestComposeRevertsADeclaredMoveToAnIgnoredName(t *testing.T) {
	f := newFixture(t, v1.ScopeNamespaced, "make")
	f.desiresPasswords("old=a")
	mustCompose(t, f)
	want := f.password("a")
	f.desiresPasswords("new=a")
	f.annotations = map[string]string{v1.AnnotationMoved: `{"old": "new"}`}
	mustCompose(t, f)
	f.annotations = nil
	f.desiresPasswords("old=b")
	mustCompose(t, f)
	if got, b := f.password("a"), f.Get(things, namespace, "b"); got != want || b != nil {
		t.Errorf("got the password %v and the object %v, want %v and no new object", got, b, want)
	}
}

// The last revision does not name a, although an earlier one like it kept that object.
func TestComposeKeepsAProtectedObjectThatARevertDoesNotName(t *testing.T) {
	for name, revisions := range map[string][]string{
		"ignored name":                {"old=a", "old=b", "new=a", "old=b"},
		"skipped revision":            {"old=a", "new=a", "old=b"},
		"several renames":             {"old=a", "old=b", "new=a", "newer=a", "old=b"},
		"insertion":                   {"0=a", "0=c", "0=b 1=a", "0=c"},
		"insertion, then a removal":   {"0=a", "0=c", "0=b 1=a", "0=c x=b"},
		"insertion and no name":       {"0=a", "0", "0=b 1=a", "0"},
		"insertion of an unnamed one": {"0=a", "0", "0 1=a", "0"},
	} {
		for _, scope := range []v1.Scope{v1.ScopeNamespaced, v1.ScopeCluster} {
			t.Run(name+"/"+string(scope), func(t *testing.T) {
				f := newFixture(t, scope, "make").protectThings()
				f.desiresPasswords(revisions[0])
				mustCompose(t, f)
				want := f.password("a")
				publish := func(revision string, held bool) {
					f.desiresPasswords(revision)
					mustCompose(t, f)
					f.restart()
					out := mustCompose(t, f)
					if f.Get(things, namespace, "a") == nil || f.password("a") != want || len(out.Deleted) > 0 || out.Decision.Hold.Lists(f.Get(things, namespace, "a").GetUID()) != held {
						t.Fatalf("after %q, got %v with %d deletions and the hold %v, want the password %v and a hold: %t",
							revision, f.Get(things, namespace, "a"), len(out.Deleted), out.Decision.Hold, want, held)
					}
					expectRest(t, f)
				}
				last := len(revisions) - 1
				for _, revision := range revisions[1:last] {
					publish(revision, false)
				}
				publish(revisions[last], true)
				publish(revisions[last]+" again=a", false)
			})
		}
	}
}

func TestComposeKeepsAMovedObjectIfARevertFindsItsFormerNameReused(t *testing.T) {
	f := newFixture(t, v1.ScopeNamespaced, "make").protectThings()
	f.desiresPasswords("old=a")
	mustCompose(t, f)
	want := f.password("a")
	f.desiresPasswords("new")
	f.annotations = map[string]string{v1.AnnotationMoved: `{"old": "new"}`}
	mustCompose(t, f)
	f.annotations = nil
	f.desiresPasswords("new old")
	mustCompose(t, f)

	f.desiresPasswords("old")
	for range 2 {
		if out := mustCompose(t, f); len(out.Deleted) > 0 || out.Decision.Hold == nil || f.password("a") != want {
			t.Fatalf("got %d deletions and the hold %v, want a to be held", len(out.Deleted), out.Decision.Hold)
		}
		f.restart()
	}
	expectRest(t, f)
}

func TestComposeDeletesWhatLeavesANumberedList(t *testing.T) {
	for name, revisions := range map[string][]string{
		"first":                  {"0=a 1=b 2=c", "0=b 1=c"},
		"middle":                 {"0=b 1=a 2=c", "0=b 1=c"},
		"last":                   {"0=a", "0=b 1=a", "0=b"},
		"first, and one appends": {"0=a 1=b", "0=b 1=c"},
		"moved, and one appends": {"0=b 1=a", "0=a", "0=b 1=a", "0=c 1=b"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, v1.ScopeNamespaced, "make")
			var out output
			var password any
			for _, revision := range revisions {
				if f.Get(things, namespace, "b") != nil {
					password = f.password("b")
				}
				f.desiresPasswords(revision)
				out = mustCompose(t, f)
			}
			if len(out.Deleted) != 1 || out.Deleted[0].Ref.Name != "a" || f.password("b") != password {
				t.Errorf("got %d deletions and the hold %v, want a to be deleted, and b to keep its password", len(out.Deleted), out.Decision.Hold)
			}
			expectRest(t, f)
		})
	}
}

func TestComposeRecreatesADeletedObjectInsteadOfOverwritingAHeldOne(t *testing.T) {
	f := newFixture(t, v1.ScopeNamespaced, "make").protectThings()
	for _, revision := range []string{"0 1=b", "0=b"} {
		f.desiresPasswords(revision)
		mustCompose(t, f)
	}
	f.Remove(things, namespace, "b")
	f.restart()
	out := mustCompose(t, f)
	if hold := out.Decision.Hold; f.Get(things, namespace, "b") == nil || hold == nil || f.password(hold.Resources[0].Name) == f.password("b") {
		t.Errorf("got the hold %v, want the first object to stay held, and b to be created with its own password", out.Decision.Hold)
	}
}

func TestComposeReportsThatARenamedResourceKeepsItsObject(t *testing.T) {
	f := newFixture(t, v1.ScopeNamespaced, "make")
	for i, step := range []struct {
		revision string
		warnings int
	}{{"v1=job", 0}, {"v2=job", 1}, {"v2=job", 0}, {"v3=other", 0}} {
		f.desiresPasswords(step.revision)
		out := mustCompose(t, f)
		if len(out.Results) != step.warnings {
			t.Fatalf("step %d: got the results %v, want %d", i, out.Results, step.warnings)
		}
		for _, r := range out.Results {
			contains(t, r.Message, "keeps that object. To replace")
		}
	}
}

func TestComposeLetsAnotherNamedObjectReuseAFormerName(t *testing.T) {
	f := newFixture(t, v1.ScopeNamespaced, "make")
	for _, revision := range []string{"primary=a", "legacy=a", "primary=b"} {
		f.desiresPasswords(revision)
		mustCompose(t, f)
	}
	if f.Get(things, namespace, "b") == nil {
		t.Error("b was not created")
	}
}

func TestComposeWritesNothingIfNoRunObservesWhatItDesires(t *testing.T) {
	f := newFixture(t, v1.ScopeNamespaced, "make")
	f.desiresPasswords("old=a")
	mustCompose(t, f)
	f.writes()
	f.desiresPasswords("new=a?old")
	_, err := f.compose(t)
	if writes := f.writes(); err == nil || len(writes) > 0 {
		t.Fatalf("got the error %v and the writes %q, want an error and no writes", err, writes)
	}
	contains(t, err.Error(), `cannot determine whether resource "new" is`)
}
