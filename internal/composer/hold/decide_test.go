// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package hold

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

type option func(*model.Candidate)

func candidate(name string, class protection.Class, options ...option) model.Candidate {
	c := model.Candidate{Objects: []model.ObjectFacts{{
		Kind: "Thing", Name: name, UID: types.UID(name), Effect: xr.EffectDestroys, Class: class,
	}}}
	for _, apply := range options {
		apply(&c)
	}
	return c
}

func database(options ...option) model.Candidate {
	return candidate("db", protection.Protected, options...)
}
func password(options ...option) model.Candidate {
	return candidate("pw", protection.Unprotected, options...)
}

// cache is omitted on its own, long after the other candidates.
func cache(options ...option) model.Candidate {
	return candidate("cache", protection.Unprotected, append(options, startedAt(time.Hour))...)
}

func startedAt(offset time.Duration) option {
	return func(c *model.Candidate) { c.StartedAt = time.Time{}.Add(offset) }
}

func within(window time.Duration, in model.DeletionFacts) model.DeletionFacts {
	in.Window = window
	return in
}

func withProtectedElsewhere(in model.DeletionFacts) model.DeletionFacts {
	in.Elsewhere = map[types.UID][]time.Time{"other": {{}}}
	return in
}

func nested(below ...model.Candidate) model.Candidate {
	c := candidate("nested", protection.Unprotected)
	c.Objects[0].Effect = xr.EffectDeletes
	for _, child := range below {
		child.Objects[0].Below = "nested"
		c.Objects = append(c.Objects, child.Objects...)
	}
	return c
}

func waiting(c *model.Candidate)    { c.InGracePeriod = true }
func incomplete(c *model.Candidate) { c.Incomplete = "cause" }
func unknown(c *model.Candidate)    { c.Unknown = "cause" }
func external(c *model.Candidate)   { c.Objects[0].Address = addressWithID("") }
func orphaning(c *model.Candidate)  { c.Objects[0].Effect = xr.EffectOrphans }
func marked(c *model.Candidate)     { c.Objects[0].Prune = []string{xr.OrphanEntry("old")} }
func paused(c *model.Candidate)     { c.Objects[0].PausedUnprotected = true }
func exempt(c *model.Candidate)     { c.Objects[0].Class = protection.Exempt }

func omitting(candidates ...model.Candidate) model.DeletionFacts {
	return model.DeletionFacts{Candidates: candidates}
}

func withSharer(in model.DeletionFacts) model.DeletionFacts {
	in.Remaining = model.Sharers{}
	in.Remaining.Add(model.Sharer{Address: addressWithID("a"), Name: "Thing/sharer"})
	return in
}

func withProtectedSharer(in model.DeletionFacts) model.DeletionFacts {
	in = withSharer(in)
	in.Remaining[addressWithID("").Name()][0].Kept = true
	return in
}

func addressWithID(id string) *protection.Address {
	mr := &unstructured.Unstructured{Object: map[string]any{
		"spec": map[string]any{"forProvider": map[string]any{}}, "status": map[string]any{"atProvider": map[string]any{"id": id}},
	}}
	mr.SetAnnotations(map[string]string{v1.AnnotationExternalName: "x"})
	return protection.AddressOf(mr)
}

func withID(id string) option {
	return func(c *model.Candidate) { c.Objects[0].Address = addressWithID(id) }
}

func changesKind(c *model.Candidate) { c.Objects[0].ChangesKind = true }

func confirming(in model.DeletionFacts) model.DeletionFacts {
	in.Confirmed = []string{"old"}
	return in
}

// summarize returns the holds of each candidate, followed by the ID and the effects that need consent.
func summarize(d model.Decision) string {
	names := map[model.HoldKind]string{model.HoldGracePeriod: "grace", model.HoldIncompleteInputs: "incomplete", model.HoldShared: "shared", model.HoldProtected: "protected"}
	verdicts := make([]string, 0, len(d.Verdicts))
	for _, v := range d.Verdicts {
		holds := make([]string, len(v.Holds))
		for j, h := range v.Holds {
			holds[j] = names[h.Kind]
		}
		verdicts = append(verdicts, cmp.Or(strings.Join(holds, "+"), "due"))
	}
	if d.Hold != nil {
		verdicts = append(verdicts, "ID="+d.Hold.ID)
		for _, r := range d.Hold.Resources {
			verdicts = append(verdicts, r.Name+"="+string(r.Effect))
		}
	}
	return strings.Join(verdicts, ",")
}

func TestHolds(t *testing.T) {
	unreadable := nested()
	unknown(&unreadable)
	member := func(c *model.Candidate) { c.Objects[0].Reason = xr.HoldTogether }
	usage := candidate("usage", protection.Unprotected, startedAt(time.Hour), func(c *model.Candidate) { c.Objects[0].Using, c.Objects[0].Used = "Thing/db", "Thing/cache" })
	for name, tc := range map[string]struct {
		in   model.DeletionFacts
		want string
	}{
		"unprotected":             {omitting(cache()), "due"},
		"all, in order":           {withSharer(omitting(database(waiting, incomplete, external))), "grace+incomplete+shared+protected,ID=new,db=Orphans"},
		"protected and orphans":   {omitting(database(orphaning)), "protected,ID=new,db=Orphans"},
		"omitted together":        {omitting(database(), password(), cache()), "protected,protected,due,ID=new,db=Destroys,pw=Destroys"},
		"omitted alone":           {omitting(password()), "due"},
		"at the window's ends":    {within(10, omitting(password(startedAt(1)), database(startedAt(11)), candidate("role", protection.Unprotected, startedAt(21)))), "protected,protected,protected,ID=new,pw=Destroys,db=Destroys,role=Destroys"},
		"outside the window":      {within(9, omitting(password(startedAt(1)), database(startedAt(11)), candidate("role", protection.Unprotected, startedAt(21)))), "due,protected,due,ID=new,db=Destroys"},
		"together with a member":  {within(10, omitting(database(), password(startedAt(10)), candidate("role", protection.Unprotected, startedAt(20)))), "protected,protected,due,ID=new,db=Destroys,pw=Destroys"},
		"together but exempt":     {omitting(database(), password(exempt)), "protected,due,ID=new,db=Destroys"},
		"beside an unreadable XR": {omitting(unreadable, password(), cache()), "incomplete,incomplete,due"},
		"member in a nested XR":   {omitting(nested(password(member))), "protected,ID=new,nested=Deletes,pw=Destroys"},
		"together across XRs":     {withProtectedElsewhere(omitting(password(), cache())), "protected,due,ID=new,pw=Destroys"},
		"together with a nested":  {omitting(nested(database()), password()), "protected,protected,ID=new,nested=Deletes,db=Destroys,pw=Destroys"},
		"shared":                  {withSharer(omitting(cache(external))), "shared,ID=new,cache=Destroys"},
		"shared and exempt":       {withSharer(omitting(cache(external, exempt))), "shared,ID=new,cache=Destroys"},
		"sharer is protected":     {withProtectedSharer(omitting(cache(external, exempt))), "shared,ID=new,cache=Orphans"},
		"sharer of shared data":   {withSharer(omitting(cache(external), database(external))), "shared,shared+protected,ID=new,cache=Orphans,db=Orphans"},
		"namesake":                {withSharer(omitting(cache(withID("b")))), "due"},
		"namesake of a held one":  {omitting(cache(withID("a")), database(withID("b"))), "due,protected,ID=new,db=Destroys"},
		"another kind":            {omitting(password(changesKind), candidate("role", protection.Unprotected)), "protected,due,ID=new,pw=Destroys"},
		"another kind but exempt": {omitting(password(changesKind, exempt)), "due"},
		"shared but orphans":      {withSharer(omitting(cache(external, orphaning))), "due"},
		"sharer of a held one":    {omitting(cache(external), database(external)), "protected,protected,ID=new,cache=Destroys,db=Destroys"},
		"sharer of an orphan":     {omitting(cache(external), database(external, orphaning)), "shared,protected,ID=new,cache=Orphans,db=Orphans"},
		"nested":                  {omitting(nested(cache(), database())), "protected,ID=new,nested=Deletes,cache=Destroys,db=Destroys"},
		"nested without data":     {omitting(nested(cache(), password())), "due"},
		"Usage of a held one":     {omitting(cache(), usage, database()), "protected,protected,protected,ID=new,db=Destroys"},
		"restored":                {omitting(cache(func(c *model.Candidate) { c.HeldInBackup = true })), "protected,ID=new,cache=Destroys"},
		"XR yet to compose":       {model.DeletionFacts{Candidates: []model.Candidate{cache(external), password(), candidate("app", protection.Unprotected)}, Uncomposed: []model.Uncomposed{{CreatedAt: time.Time{}.Add(time.Hour), Cause: "cause"}}}, "incomplete,due,due"},
		"teardown":                {withProtectedElsewhere(withSharer(model.DeletionFacts{Teardown: true, Candidates: []model.Candidate{database(external), password()}})), "due,due"},
	} {
		t.Run(name, func(t *testing.T) {
			tc.in.Next.ID = "new"
			if got := summarize(Decide(tc.in)); got != tc.want {
				t.Errorf("got %s, want %s", got, tc.want)
			}
		})
	}
}

func TestHowAHoldEnds(t *testing.T) {
	one, both, sharer := omitting(database()), omitting(database(), password()), withProtectedSharer(omitting(cache(external)))
	for name, tc := range map[string]struct {
		before, after model.DeletionFacts
		want          string
	}{
		"no change":             {one, one, "protected,ID=old,db=Destroys"},
		"confirmed":             {both, confirming(both), "due,due,ID=old,db=Destroys,pw=Destroys"},
		"wrong ID":              {one, model.DeletionFacts{Candidates: one.Candidates, Confirmed: []string{"other"}}, "protected,ID=old,db=Destroys"},
		"ID of an ended hold":   {omitting(), confirming(one), "protected,ID=new,db=Destroys"},
		"interrupted prune":     {both, confirming(omitting(password())), "due,ID=old,pw=Destroys"},
		"partly reverted":       {both, confirming(model.DeletionFacts{Candidates: []model.Candidate{password()}, Reverted: true}), "grace"},
		"more is omitted":       {one, confirming(both), "protected,protected,ID=new,db=Destroys,pw=Destroys"},
		"no longer orphans":     {omitting(database(orphaning)), confirming(one), "protected,ID=new,db=Destroys"},
		"marked":                {one, confirming(omitting(database(marked))), "due,ID=old,db=Orphans"},
		"mark of an ended hold": {omitting(), omitting(database(marked)), "protected,ID=new,db=Destroys"},
		"sharer disappears":     {sharer, confirming(omitting(cache(external))), "protected,ID=new,cache=Destroys"},
		"sharer has another ID": {withSharer(omitting(cache(external))), withSharer(omitting(cache(withID("b")))), "grace"},
		"policy disappears":     {one, omitting(candidate("db", protection.Unprotected)), "protected,ID=old,db=Destroys"},
		"exempted":              {both, omitting(database(exempt), password()), "grace,grace"},
		"later omission":        {both, confirming(omitting(database(), password(), cache())), "due,due,due,ID=old,db=Destroys,pw=Destroys"},
		"reverted elsewhere":    {withProtectedElsewhere(omitting(password())), omitting(password()), "grace"},
		"paused sharer":         {withSharer(omitting(password(external))), omitting(password(external, paused), cache(external)), "protected,due,ID=old,pw=Destroys"},
		"unreadable elsewhere":  {withProtectedElsewhere(omitting(password())), omitting(password(unknown)), "incomplete+protected,ID=old,pw=Destroys"},
		"unreadable":            {sharer, confirming(omitting(cache(external, unknown))), "incomplete,ID=old,cache=Orphans"},
		"more below a nested": {omitting(nested(database())), confirming(omitting(nested(database(), cache()))),
			"protected,ID=new,nested=Deletes,db=Destroys,cache=Destroys"},
	} {
		t.Run(name, func(t *testing.T) {
			tc.before.Next.ID, tc.after.Next.ID = "old", "new"
			tc.after.Previous = Decide(tc.before).Hold
			if got := summarize(Decide(tc.after)); got != tc.want {
				t.Errorf("got %s, want %s", got, tc.want)
			}
		})
	}
}

func TestHoldThatIsTooLargeToListStaysHeld(t *testing.T) {
	in := confirming(model.DeletionFacts{Next: xr.Hold{ID: "old"}})
	for i := range MaxListed + 1 {
		in.Candidates = append(in.Candidates, candidate(strconv.Itoa(i), protection.Protected))
	}
	in.Candidates = append(in.Candidates, cache()) // The XR cannot store its start.
	if d := Decide(in); d.Hold != nil || slices.ContainsFunc(d.Verdicts, model.Verdict.IsDue) || len(Causes(d)) != 1 {
		t.Errorf("got the hold %v and the causes %q, want all deletions held for one cause", d.Hold, Causes(d))
	}
}

func TestInstructions(t *testing.T) {
	named := func(c *model.Candidate) { c.Objects[0].ResourceName, c.Objects[0].ExternalName = "data", "orders" }
	replaced := func(c *model.Candidate) { c.Objects[0].Replaced = true }
	for name, tc := range map[string]struct {
		in   model.DeletionFacts
		want string
	}{
		"external name": {omitting(database(named)), `destroys Thing/db (resource "data", external name "orders")`},
		"access":        {omitting(database(), password()), "any access that they grant stays in effect: Thing/pw"},
		"omitted":       {omitting(database(), password()), "confirm it with `kubectl crosswatch prune` or"},
		"sharer":        {withSharer(omitting(cache(external, named))), "may be the same external resource as Thing/sharer"},
		"revocation":    {omitting(database(), password()), "with `kubectl delete`, and then run `kubectl crosswatch prune --orphan`"},
		"shared member": {withSharer(omitting(database(), password(external))), "run `kubectl crosswatch prune --orphan`"},
		"another kind":  {omitting(database(replaced)), "run `kubectl crosswatch prune --orphan`"},
	} {
		if got := Instructions(Decide(tc.in)); !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %q, want it to contain %q", name, got, tc.want)
		}
	}
}
