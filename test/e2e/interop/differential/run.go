// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	jsonpatch "github.com/evanphx/json-patch/v5"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apimachinery/pkg/util/sets"
)

// Steps is the number of steps of a seed, after the one that creates its objects.
const Steps = 10

const userManager = "user"

// A Recording is the result of one seed under Crossplane. It can be stored as JSON.
type Recording struct {
	Seed uint64
	// Snapshots has the objects after their creation and after each step, until Fault.
	Snapshots []snapshot
	// Fault says how Crossplane wedged or lost data in the next step. It is empty if it did not.
	Fault string
}

// A Result describes a replay, including one that failed.
type Result struct {
	// Log has a line for each step that was started.
	Log []string
	// Compared counts the steps after which the engines agreed, without the creation.
	Compared int
	// Differences counts the steps that showed each listed difference, by topic.
	Differences map[string]int
}

// A run performs the steps of one seed under one engine.
type run struct {
	*platform
	cluster *Cluster
	steps   []step
	// applied has the manifests that the user last applied, by kind and name.
	applied map[string]*object
	// known has the UIDs that existed after the previous step.
	known  sets.Set[types.UID]
	nudges int
}

func (c *Cluster) start(ctx context.Context, seed uint64) (*run, error) {
	r := &run{cluster: c}
	r.platform, r.steps = script(seed)
	return r, errors.Join(c.apply(ctx, parse("{apiVersion: v1, kind: Namespace, metadata: {name: %s}}", r.namespace)), r.clean(ctx))
}

func (r *run) objects() []*object { return r.cluster.cached(r.namespace) }

// Record runs a seed while Crossplane is in control, and deletes its objects.
func (c *Cluster) Record(ctx context.Context, seed uint64) (recording Recording, err error) {
	recording.Seed = seed
	r, err := c.start(ctx, seed)
	if err != nil {
		return recording, err
	}
	defer func() { err = errors.Join(err, r.clean(ctx)) }()
	for i, s := range r.steps {
		var settled snapshot
		if err = r.perform(ctx, s); err == nil {
			settled, err = r.settle(ctx)
		}
		if err != nil {
			return recording, fmt.Errorf("step %d (%s): %w", i, s.description, err)
		}
		if recording.Fault = r.fault(i); recording.Fault != "" {
			break
		}
		recording.Snapshots = append(recording.Snapshots, settled)
	}
	return recording, nil
}

// fault describes the damage that a misspelled kind did to Crossplane's XR in step i. Nothing else
// ends a seed, and Crosswatch has no part in the decision.
func (r *run) fault(i int) string {
	objects := r.objects()
	for _, xr := range objects {
		refs := resourceRefs(xr)
		if !slices.ContainsFunc(refs, func(ref string) bool { return strings.Contains(ref, " ConfigMop ") }) {
			continue
		}
		if i > 0 && isMisspelling(r.steps[i-1].mistake) && conditionOf(xr, "Synced")["status"] == "False" {
			return fmt.Sprintf("Crossplane wedged: the XR still fails after the repair: %s", conditionOf(xr, "Synced")["message"])
		}
		for _, o := range objects {
			if r.steps[i].mistake == misspelledKind && composed("settings")(o) && !slices.Contains(refs, "v1 "+keyOf(o)) {
				return "Crossplane lost a resource: the XR no longer references " + keyOf(o)
			}
		}
	}
	return ""
}

// Replay runs a recorded seed while Crosswatch is in control, and deletes its objects. It returns
// an error at the first step that ends with an unlisted difference.
func (c *Cluster) Replay(ctx context.Context, recording Recording) (result Result, err error) {
	result.Differences = map[string]int{}
	r, err := c.start(ctx, recording.Seed)
	if err != nil {
		return result, err
	}
	defer func() { err = errors.Join(err, r.clean(ctx)) }()
	for i, want := range recording.Snapshots {
		result.Log = append(result.Log, fmt.Sprintf("%d: %s", i, r.steps[i].description))
		if err := r.perform(ctx, r.steps[i]); err != nil {
			return result, fmt.Errorf("step %d: %w", i, err)
		}
		topics, err := r.expect(ctx, want, r.steps[:i+1], func(mismatch) bool { return false })
		if err != nil {
			return result, fmt.Errorf("step %d: %w", i, err)
		}
		result.Compared = i
		for topic := range topics {
			result.Differences[topic]++
		}
	}
	if recording.Fault != "" {
		i := len(recording.Snapshots)
		result.Log = append(result.Log, fmt.Sprintf("%d: %s", i, r.steps[i].description), "The seed ends here. "+recording.Fault)
		return result, r.checkRecovery(ctx, recording)
	}
	return result, nil
}

// checkRecovery checks that Crosswatch survives the misspelled kind that Crossplane did not. After
// the repair, it must have the objects that Crossplane had before the mistake, and none may be new.
func (r *run) checkRecovery(ctx context.Context, recording Recording) error {
	next := len(recording.Snapshots)
	mistake := next
	if !isMisspelling(r.steps[next].mistake) {
		mistake--
	}
	known := r.known
	for _, s := range r.steps[next : mistake+2] {
		if err := r.perform(ctx, s); err != nil {
			return err
		}
		if _, err := r.settle(ctx); err != nil {
			return err
		}
	}
	r.known = known
	_, err := r.expect(ctx, recording.Snapshots[mistake-1], r.steps[:mistake+2], func(m mismatch) bool {
		return strings.HasPrefix(m.object, kindRevision) || m.path == "is new" && m.crosswatch == "false"
	})
	if err != nil {
		return fmt.Errorf("after the repair of step %d: %w", mistake, err)
	}
	return nil
}

// expect waits until the objects match after the steps, both before and after a nudge. It returns
// the topics of the listed differences that remain.
func (r *run) expect(ctx context.Context, want snapshot, steps []step, ignore func(mismatch) bool) (topics sets.Set[string], err error) {
	var objects []*object
	matches := func() error {
		objects, topics = r.objects(), sets.New[string]()
		errs := []error{checkIdle(objects)}
		for _, m := range slices.DeleteFunc(compare(want, takeSnapshot(objects, r.known)), ignore) {
			if i := slices.IndexFunc(differences, func(d difference) bool { return d.covers(m, steps) }); i >= 0 {
				topics.Insert(differences[i].topic)
			} else {
				errs = append(errs, errors.New(m.String()))
			}
		}
		return errors.Join(errs...)
	}
	if err := eventually(ctx, matches); err != nil {
		return nil, fmt.Errorf("the objects differ:\n%w", err)
	}
	if err := r.nudge(ctx); err != nil {
		return nil, err
	}
	if err := eventually(ctx, matches); err != nil {
		return nil, fmt.Errorf("the objects differ after another reconcile:\n%w", err)
	}
	r.known = uidsOf(objects)
	return topics, nil
}

// perform makes the changes of a step, and waits until the cache has them.
func (r *run) perform(ctx context.Context, s step) error {
	previous := r.applied
	r.applied = map[string]*object{}
	for _, manifest := range s.manifests {
		if manifest.GetKind() == r.kind {
			// Every revision exists first, as it would on a platform that is in service.
			if err := eventually(ctx, func() error { return checkIdle(r.objects()) }); err != nil {
				return err
			}
			manifest = r.resolveRevisions(manifest)
		}
		r.applied[keyOf(manifest)] = manifest
		if old := previous[keyOf(manifest)]; old == nil || toJSON(old) != toJSON(manifest) {
			stored, err := r.write(ctx, old, manifest)
			if err := r.await(ctx, stored, err); err != nil {
				return fmt.Errorf("cannot write %s: %w", keyOf(manifest), err)
			}
		}
	}
	objects := r.objects()
	for _, o := range objects {
		var err error
		switch targeted := s.target != nil && s.target(o); {
		case targeted && s.patch != "":
			o, err = r.cluster.patch(ctx, o, "intruder", s.patch)
			err = r.await(ctx, o, err)
		case targeted, previous[keyOf(o)] != nil && r.applied[keyOf(o)] == nil:
			err = r.remove(ctx, o, cmp.Or(s.propagation, metav1.DeletePropagationBackground))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *run) resolveRevisions(manifest *object) *object {
	text := toJSON(manifest.Object)
	for _, o := range r.objects() {
		if o.GetKind() == kindRevision {
			text = strings.ReplaceAll(text, revisionPlaceholder(o.GetLabels()["composition"], o.GetLabels()["edition"]), o.GetName())
		}
	}
	return parse("%s", text)
}

// write stores a manifest as a deployment tool would. old is its previous version, or nil.
func (r *run) write(ctx context.Context, old, manifest *object) (*object, error) {
	objects := r.cluster.resource(manifest)
	switch {
	case r.serverSide:
		return objects.Apply(ctx, manifest.GetName(), manifest, metav1.ApplyOptions{FieldManager: userManager, Force: true})
	case old == nil:
		return objects.Create(ctx, manifest, metav1.CreateOptions{FieldManager: userManager})
	}
	patch, err := jsonpatch.CreateMergePatch([]byte(toJSON(old.Object)), []byte(toJSON(manifest.Object)))
	if err != nil {
		return nil, err
	}
	return r.cluster.patch(ctx, manifest, userManager, string(patch))
}

// await returns the error of a write, or else waits until the cache has the stored version or a
// later one.
func (r *run) await(ctx context.Context, stored *object, err error) error {
	if err != nil {
		return err
	}
	return eventually(ctx, func() error {
		for _, o := range r.objects() {
			order, err := resourceversion.CompareResourceVersion(o.GetResourceVersion(), stored.GetResourceVersion())
			if err == nil && order >= 0 && o.GetUID() == stored.GetUID() {
				return nil
			}
		}
		return fmt.Errorf("the cache does not have %s", keyOf(stored))
	})
}

func (r *run) remove(ctx context.Context, o *object, policy metav1.DeletionPropagation) error {
	if err := r.cluster.resource(o).Delete(ctx, o.GetName(), metav1.DeleteOptions{PropagationPolicy: &policy}); err != nil {
		return fmt.Errorf("cannot delete %s: %w", keyOf(o), err)
	}
	return eventually(ctx, func() error {
		if uidsOf(r.objects()).Has(o.GetUID()) {
			return fmt.Errorf("%s was deleted, but still exists", keyOf(o))
		}
		return nil
	})
}

// clean deletes the seed's objects, so that the other engine can use the same names.
func (r *run) clean(ctx context.Context) error {
	return eventually(ctx, func() error {
		var errs []error
		for _, o := range r.objects() {
			var err error
			if o.GetAnnotations()[annotationPaused] == "true" {
				_, err = r.cluster.patch(ctx, o, userManager, fmt.Sprintf(`{"metadata":{"annotations":{%q:null}}}`, annotationPaused))
			} else if o.GetDeletionTimestamp() == nil && len(o.GetOwnerReferences()) == 0 {
				err = r.cluster.resource(o).Delete(ctx, o.GetName(), metav1.DeleteOptions{})
			}
			errs = append(errs, cmp.Or(err, fmt.Errorf("%s still exists", keyOf(o))))
		}
		return errors.Join(errs...)
	})
}
