// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

// An item is a requirement with its resources, schema or read error.
type item struct {
	requirement dependency.Requirement
	resources   *Resources
	schema      *fnv1.Schema
	err         error
	// withheld is true if the item might have more resources without a ConfinedReader.
	withheld bool
}

func firstError(items []item) error {
	for _, it := range items {
		if it.err != nil {
			return it.err
		}
	}
	return nil
}

// readCache reads each reference at most once per step. A later change triggers another reconcile.
// It is not safe for concurrent use.
type readCache struct {
	step    Step
	schemas SchemaSource

	fetched   map[string][]item     // by requirement name
	resources map[string]*Resources // by reference
	inputs    []dependency.Input    // one for each entry of resources
}

func newReadCache(step Step, schemas SchemaSource) *readCache {
	return &readCache{step: step, schemas: schemas, fetched: map[string][]item{}, resources: map[string]*Resources{}}
}

// fetch records each requirement as a dependency and then reads it. It continues after an error, so
// that the watches of all kinds start.
func (r *readCache) fetch(ctx context.Context, wanted []dependency.Requirement) []item {
	items := make([]item, len(wanted))
	for i, want := range wanted {
		it, known := r.find(want)
		if !known {
			it = r.fetchItem(ctx, want)
			r.fetched[want.Name] = append(r.fetched[want.Name], it)
		}
		items[i] = it
	}
	return items
}

func (r *readCache) fetchItem(ctx context.Context, want dependency.Requirement) item {
	it := item{requirement: want}
	from, err := r.require(ctx, want)
	if err == nil {
		err = r.read(ctx, &it, from)
	}
	if err != nil {
		it.err = fmt.Errorf("requirement %s: %w", quote(want.Name), err)
	}
	return it
}

// find returns the item for a requirement if that needs no read.
func (r *readCache) find(want dependency.Requirement) (item, bool) {
	if want.MatchesNothing {
		return item{requirement: want, resources: JoinResources(nil)}, true
	}
	for _, it := range r.fetched[want.Name] {
		if it.requirement.From == want.From && sameSelector(it.requirement, want) {
			return it, true
		}
	}
	return item{requirement: want}, false
}

// withheld explains the requirements of which all matches were withheld, and reports whether another
// received only some. It names no object.
func (r *readCache) withheld(requirements []dependency.Requirement) (notes []string, partly bool) {
	for _, q := range requirements {
		// The source is not compared, because it may have become Intermediate.
		i := slices.IndexFunc(r.fetched[q.Name], func(it item) bool { return it.withheld && sameSelector(it.requirement, q) })
		if i < 0 || q.From == dependency.Bootstrap {
			continue
		}
		if r.fetched[q.Name][i].resources.Size() > 0 {
			partly = true
			continue
		}
		cause := "matches no " + q.Reference.GVK.Kind + " in the XR's namespace, and the matches in other namespaces were withheld: " +
			"create a matching object in the XR's namespace, or make the function select that namespace"
		if q.Reference.Name != "" {
			cause = "has a name but no namespace, so it matches no " + q.Reference.GVK.Kind + ": make the function set the XR's namespace"
		}
		// Functions often repeat a requirement in extra_resources.
		if note := fmt.Sprintf("step %q: requirement %s %s", r.step.Name, quote(q.Name), cause); !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return notes, partly
}

// hasEmpty reports whether one of the requirements has no items.
func (r *readCache) hasEmpty(requirements []dependency.Requirement) bool {
	return slices.ContainsFunc(requirements, func(q dependency.Requirement) bool {
		return slices.ContainsFunc(r.fetched[q.Name], func(it item) bool {
			return it.resources != nil && it.resources.Size() == 0 && sameSelector(it.requirement, q)
		})
	})
}

func (r *readCache) require(ctx context.Context, want dependency.Requirement) (Reader, error) {
	kind := want.Reference.GVK
	if field(want) == fieldSchemas {
		kind = want.Subject
	}
	if kind.Version == "" || kind.Kind == "" {
		return nil, errors.New("apiVersion or kind is missing: the Composition must set both")
	}
	return r.step.Fetcher.Require(ctx, want)
}

func (r *readCache) read(ctx context.Context, it *item, from Reader) error {
	var err error
	if field(it.requirement) != fieldSchemas {
		confined, isConfined := from.(ConfinedReader)
		if isConfined && it.requirement.Reference.Name == "" {
			return r.readConfined(ctx, it, confined)
		}
		it.resources, err = r.readResources(ctx, it.requirement.Reference, from)
		it.withheld = isConfined && err == nil
		return err
	}
	it.schema, it.requirement.Reference, err = readSchema(ctx, r.schemas, it.requirement.Subject, crdLookup{
		ref:    it.requirement.Reference,
		reader: from,
		require: func(ref dependency.Reference) (Reader, error) {
			want := it.requirement
			want.Reference = ref
			return r.require(ctx, want)
		},
	})
	return err
}

// readConfined reads a selector's matches in the XR's namespace.
func (r *readCache) readConfined(ctx context.Context, it *item, from ConfinedReader) error {
	ref := it.requirement.Reference
	key := "confined " + ref.String() // A bootstrap requirement with this selector has other items.
	if _, ok := r.resources[key]; !ok {
		found, err := readEncoded(ctx, ref, from)
		if err != nil {
			return err
		}
		r.remember(key, found)
	}
	it.resources = r.resources[key]
	it.withheld = from.MatchesElsewhere()
	return nil
}

func (r *readCache) remember(key string, found *Resources) {
	r.resources[key] = found
	r.inputs = append(r.inputs, dependency.NewInput(key))
}

func (r *readCache) readResources(ctx context.Context, ref dependency.Reference, from Reader) (*Resources, error) {
	key := ref.String()
	if found, ok := r.resources[key]; ok {
		return found, nil
	}
	found, err := readEncoded(ctx, ref, from)
	if err != nil {
		return nil, err
	}
	r.remember(key, found)
	return found, nil
}

func readEncoded(ctx context.Context, ref dependency.Reference, from Reader) (*Resources, error) {
	if shared, ok := from.(SharedReader); ok {
		if found, err := shared.ReadShared(); found != nil || err != nil {
			return found, err
		}
	}
	objects, err := readObjects(ctx, ref, from)
	if err != nil {
		return nil, err
	}
	return encodeObjects(objects)
}

func encodeObjects(objects []*unstructured.Unstructured) (_ *Resources, err error) {
	encoded := make([]*Resources, len(objects))
	for i, obj := range objects {
		if encoded[i], err = EncodeResource(obj); err != nil {
			return nil, err
		}
	}
	return JoinResources(encoded), nil
}

// readObjects returns the selected objects, sorted so that requests are deterministic.
func readObjects(ctx context.Context, ref dependency.Reference, from Reader) ([]*unstructured.Unstructured, error) {
	if ref.Name == "" {
		found, err := from.List(ctx, ref.Namespace, ref.Labels)
		objs := slices.Clone(found)
		slices.SortFunc(objs, compareObjects)
		return objs, err
	}
	obj, err := from.Get(ctx, ref.Namespace, ref.Name)
	if obj == nil {
		return nil, err
	}
	return []*unstructured.Unstructured{obj}, err
}

func compareObjects(a, b *unstructured.Unstructured) int {
	if c := strings.Compare(a.GetNamespace(), b.GetNamespace()); c != 0 {
		return c
	}
	return strings.Compare(a.GetName(), b.GetName())
}

// guessCRD returns a reference to the kind's CRD, assuming a regular plural.
func guessCRD(gvk schema.GroupVersionKind) dependency.Reference {
	return crdRef(usualPlural(gvk) + "." + gvk.Group)
}
