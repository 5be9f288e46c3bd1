// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/json"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
)

const annotationPaused = "crossplane.io/paused"

// stream is chosen so that the default seeds include every type of step.
const stream = 697

var compositionNames = []string{"a", "b"}

// A platform is what the user of one seed wants to exist. It depends only on the seed, never on the
// cluster, so both engines get the same steps.
type platform struct {
	rand      *rand.Rand
	namespace string
	// kind is the kind of root, the XR or claim that the user edits.
	kind string
	root *object
	// serverSide selects server-side apply instead of merge patches.
	serverSide bool
	// noGracePeriod makes a wrong deletion visible in the step that causes it.
	noGracePeriod bool

	deleted bool
	// region and shared are the values in the EnvironmentConfig and in the required ConfigMap. The
	// object does not exist if its value is empty.
	region, shared string
	// editions has the content of each Composition, and history has all editions without a mistake.
	editions map[string]edition
	history  []edition
	versions int
	// selected is the Composition that root was last pointed to.
	selected string

	// remaining counts the steps after the one that is being chosen.
	remaining int
	// repair ends the current mistake, pause or deletion. There is at most one at a time.
	repair func() step
	// urgent makes repair the next step. Crossplane applies resources in random order and stops at
	// some errors, so an edit during such a mistake has no defined result.
	urgent bool
}

// A step is one change by a user.
type step struct {
	description string
	// manifests are the objects that the user wants after the step.
	manifests []*object
	// mistake is the mistake that this step makes in a Composition.
	mistake string
	// propagation is the policy for the manifests that the step removes.
	propagation metav1.DeletionPropagation
	// target selects an object that an engine created. The step sends patch to it, or deletes it if
	// patch is empty. It does nothing if there is no such object.
	target func(*object) bool
	patch  string
}

func describe(format string, args ...any) step {
	return step{description: fmt.Sprintf(format, args...)}
}

func pick[T any](p *platform, choices ...T) T { return choices[p.rand.IntN(len(choices))] }

// script returns a step that creates the seed's platform, followed by Steps random steps.
func script(seed uint64) (*platform, []step) {
	kinds := []string{kindLegacy, kindNamespaced, kindClaim, kindCluster, kindNamespaced, kindClaim}
	p := &platform{
		rand: rand.New(rand.NewPCG(seed, stream)), namespace: fmt.Sprintf("differential-%d", seed), kind: kinds[seed%uint64(len(kinds))],
		region: "north", shared: "first", editions: map[string]edition{}, selected: "a",
	}
	steps := []step{p.create()}
	steps[0].manifests = p.manifests()
	for len(steps) <= Steps {
		p.remaining = Steps - len(steps)
		s := p.next()
		if s.description != "" {
			s.manifests = p.manifests()
			steps = append(steps, s)
		}
	}
	return p, steps
}

func (p *platform) xrKind() string {
	if p.kind == kindClaim {
		return kindLegacy
	}
	return p.kind
}

func (p *platform) create() step {
	p.serverSide, p.noGracePeriod = pick(p, true, false), pick(p, true, false)
	for _, name := range compositionNames {
		e := edition{Name: name, Channel: "stable", Features: map[string]bool{}}
		for _, feature := range features {
			e.Features[feature] = p.rand.IntN(3) > 0
		}
		p.publish(e)
	}
	// The constant entries keep a merge patch from removing a whole map, with the engine's entries.
	p.root = parse(`{apiVersion: %s, kind: %s, metadata: {name: %s-app, labels: {constant: value}, annotations: {constant: value}},
  spec: {size: small, data: {k1: first, k2: first}, items: [one, two]}}`, apiVersion, p.kind, p.namespace)
	if p.kind == kindNamespaced || p.kind == kindClaim {
		p.root.SetNamespace(p.namespace)
	}
	if p.kind == kindClaim {
		p.set(map[string]any{"name": "claim"}, "spec", "writeConnectionSecretToRef")
		p.set(pick(p, "Background", "Foreground"), "spec", "compositeDeletePolicy")
	}
	if pick(p, true, false) {
		p.setSelection("compositionRef", map[string]any{"name": p.namespace + "-a"})
	} else {
		p.setSelection("compositionSelector", matchLabels("composition", p.namespace+"-a"))
	}
	p.setSelection("compositionUpdatePolicy", pick[any](p, nil, nil, nil, "Automatic", "Automatic", "Manual"))
	return describe("create %s with %s (server-side apply: %t, grace period: %t)", p.kind, toJSON(p.root.Object["spec"]), p.serverSide, !p.noGracePeriod)
}

// next returns a random step, or one without a description if its choice was not applicable.
func (p *platform) next() step {
	if repair := p.repair; repair != nil && (p.urgent || p.rand.IntN(5) < 2) {
		p.repair, p.urgent = nil, false
		return repair()
	}
	edits := []func() step{p.editSpec, p.editSpec, p.editData, p.editMetadata, p.editInputs, p.revise, p.revise, p.reselect, p.reselect, p.interfere, p.interfere}
	if p.repair == nil && p.remaining > 0 {
		edits = append(edits, p.breakComposition, p.breakComposition, p.breakComposition, p.breakReference, p.pause, p.deleteRoot)
	}
	return pick(p, edits...)()
}

// set sets a field of root, or removes it if value is nil.
func (p *platform) set(value any, path ...string) step {
	old, _, _ := unstructured.NestedFieldNoCopy(p.root.Object, path...)
	switch {
	case toJSON(old) == toJSON(value):
		return step{}
	case value == nil:
		unstructured.RemoveNestedField(p.root.Object, path...)
		return describe("remove %s", strings.Join(path, "."))
	}
	utilruntime.Must(unstructured.SetNestedField(p.root.Object, value, path...))
	return describe("set %s to %s", strings.Join(path, "."), toJSON(value))
}

func (p *platform) selectionPath(field string) []string {
	if p.xrKind() == kindLegacy {
		return []string{"spec", field}
	}
	return []string{"spec", "crossplane", field}
}

func (p *platform) setSelection(field string, value any) step {
	return p.set(value, p.selectionPath(field)...)
}

func matchLabels(key, value string) map[string]any {
	return map[string]any{"matchLabels": map[string]any{key: value}}
}

func (p *platform) editSpec() step {
	switch p.rand.IntN(7) {
	case 0, 1:
		return p.set(pick[any](p, nil, "small", "large"), "spec", "size")
	case 2:
		return p.set(pick[any](p, nil, "premium"), "spec", "tier")
	case 3:
		return p.set(pick[any](p, nil, true), "spec", "unready")
	case 4:
		if p.kind == kindClaim {
			return p.set(pick[any](p, nil, map[string]any{"name": "renamed"}), "spec", "writeConnectionSecretToRef")
		}
	}
	return p.set(pick[any](p, nil, []any{"two"}, []any{"three", "one"}, []any{"one", "two", "three"}), "spec", "items")
}

func (p *platform) editData() step {
	s := p.set(pick[any](p, nil, nil, "second"), "spec", "data", pick(p, "k1", "k2", "k3"))
	if len(get[map[string]any](p.root, "spec.data")) == 0 {
		p.set(nil, "spec", "data")
	}
	return s
}

func (p *platform) editMetadata() step {
	path := pick(p, []string{"labels", "team"}, []string{"labels", "app.kubernetes.io/name"},
		[]string{"annotations", "example.org/note"}, []string{"annotations", "crossplane.io/external-name"})
	return p.set(pick[any](p, nil, "red", "blue"), "metadata", path[0], path[1])
}

func (p *platform) editInputs() step {
	if region := pick(p, "north", "south", "", ""); region != "" && p.region != "" && region != p.region {
		p.region = region
		return describe("set the region in the EnvironmentConfig to %s", region)
	}
	if shared := pick(p, "", "first", "second"); shared != p.shared {
		p.shared = shared
		return describe("set the required ConfigMap to %q, or delete it if that is empty", shared)
	}
	return step{}
}

// publish gives a Composition new content.
func (p *platform) publish(e edition) {
	p.versions++
	e.Version = p.versions
	p.editions[e.Name] = e
	if e.Mistake == "" {
		p.history = append(p.history, e)
	}
}

func (p *platform) revise() step {
	e := p.editions[p.selected]
	if earlier := pick(p, p.history...); earlier.Name == e.Name && earlier.Version != e.Version && e.Mistake == "" {
		p.editions[e.Name] = earlier
		return describe("revert Composition %s to %s", e.Name, earlier.Label())
	}
	feature := pick(p, features...)
	e.Features = maps.Clone(e.Features)
	e.Features[feature], e.Channel = !e.Features[feature], pick(p, "stable", "preview")
	p.publish(e)
	return describe("revise Composition %s to %s in channel %s, with %s: %t", e.Name, p.editions[e.Name].Label(), e.Channel, feature, e.Features[feature])
}

func (p *platform) reselect() step {
	switch p.rand.IntN(5) {
	case 0:
		return p.setSelection("compositionUpdatePolicy", pick[any](p, nil, "Automatic", "Manual"))
	case 1:
		return p.setSelection("compositionRevisionSelector", pick[any](p, nil, matchLabels("channel", "stable"), matchLabels("channel", "preview")))
	case 2:
		e := pick(p, p.history...)
		p.setSelection("compositionUpdatePolicy", "Manual")
		p.setSelection("compositionRevisionRef", map[string]any{"name": revisionPlaceholder(p.namespace+"-"+e.Name, e.Label())})
		return describe("set compositionUpdatePolicy to Manual and compositionRevisionRef to %s of Composition %s", e.Label(), e.Name)
	case 3:
		unpinned := p.setSelection("compositionRevisionRef", nil)
		if unpinned.description != "" && pick(p, true, false) {
			p.setSelection("compositionUpdatePolicy", "Automatic")
			unpinned.description += ", and set the policy to Automatic"
		}
		return unpinned
	}
	if p.repair != nil {
		return step{}
	}
	p.selected = compositionNames[1-slices.Index(compositionNames, p.selected)]
	return p.setSelection("compositionRef", map[string]any{"name": p.namespace + "-" + p.selected})
}

// revisionPlaceholder stands for the name of a revision, which the engine chooses.
func revisionPlaceholder(composition, label string) string {
	return "(" + composition + " " + label + ")"
}

func composed(name string) func(*object) bool {
	return func(o *object) bool { return o.GetAnnotations()[annotationResourceName] == name }
}

func isRootXR(o *object) bool { return isXR(o) && metav1.GetControllerOfNoCopy(o) == nil }

// interfere changes or deletes an object that the engine manages.
func (p *platform) interfere() step {
	names := []string{"item-two", "copy"}
	has := p.editions[p.selected].Features
	for _, name := range []string{"secret", "service", "child", "nop"} {
		if has[name] && (name != "nop" || p.kind != kindNamespaced) {
			names = append(names, name)
		}
	}
	name := pick(p, names...)
	choices := []step{
		{description: "delete resource " + name, target: composed(name)},
		{description: "delete resource settings", target: composed("settings")},
		{description: "relabel resource " + name, target: composed(name), patch: `{"metadata":{"labels":{"crossplane.io/composite":null,"added":"value"}}}`},
		{description: "change and add keys of resource settings", target: composed("settings"), patch: `{"data":{"region":"drifted","k1":"drifted","k3":"second"}}`},
	}
	if p.xrKind() == kindLegacy {
		secretOf := func(owner string) func(*object) bool {
			return func(o *object) bool {
				controller := metav1.GetControllerOfNoCopy(o)
				return controller != nil && controller.Kind == owner && o.Object["type"] == connectionSecretType && !isChildName(controller.Name)
			}
		}
		owner := pick(p, p.kind, kindLegacy)
		choices = append(choices,
			step{description: "delete the connection Secret of the " + owner, target: secretOf(owner)},
			step{description: "change and add keys of the connection Secret of the " + owner, target: secretOf(owner), patch: `{"stringData":{"size":"drifted","added":"value"}}`})
	}
	if p.kind == kindClaim && p.repair == nil {
		choices = append(choices,
			step{description: "delete the XR of the claim", target: isRootXR},
			step{description: "edit the XR of the claim", target: isRootXR, patch: `{"spec":{"size":"drifted","data":{"k3":"drifted"}}}`})
	}
	return pick(p, choices...)
}

// isChildName reports whether the name is that of a nested XR, which ends with 12 generated digits.
func isChildName(name string) bool { return len(name)-strings.LastIndex(name, "-") > 12 }

func (p *platform) breakComposition() step {
	if get[string](p.root, strings.Join(p.selectionPath("compositionUpdatePolicy"), ".")) == "Manual" {
		return step{} // The mistake would not reach the XR.
	}
	name, mistake := p.selected, pick(p, misspelledKind, misspelledNewKind, unknownField, invalidValue, templateError, missingFunction)
	if mistake == misspelledKind && p.remaining > 3 {
		mistake = unknownField // Crossplane would lose the resource, which would end the seed early.
	}
	setMistake := func(mistake string) {
		e := p.editions[name]
		e.Mistake = mistake
		p.editions[name] = e
	}
	setMistake(mistake)
	p.urgent = isMisspelling(mistake) || mistake == unknownField
	p.repair = func() step {
		setMistake("")
		return describe("repair Composition %s", name)
	}
	return step{description: fmt.Sprintf("make a mistake in Composition %s: %s", name, mistake), mistake: mistake}
}

func isMisspelling(mistake string) bool {
	return mistake == misspelledKind || mistake == misspelledNewKind
}

func (p *platform) breakReference() step {
	if pick(p, true, false) {
		p.region = ""
		p.repair = func() step {
			p.region = "east"
			return describe("create the EnvironmentConfig again")
		}
		return describe("delete the EnvironmentConfig")
	}
	p.repair = func() step {
		return p.setSelection("compositionRef", map[string]any{"name": p.namespace + "-" + p.selected})
	}
	return p.setSelection("compositionRef", map[string]any{"name": "missing"})
}

func (p *platform) pause() step {
	if p.kind == kindClaim && pick(p, true, false) {
		const patch = `{"metadata":{"annotations":{%q:%s}}}`
		p.repair = func() step {
			return step{description: "resume the XR of the claim", target: isRootXR, patch: fmt.Sprintf(patch, annotationPaused, "null")}
		}
		return step{description: "pause the XR of the claim", target: isRootXR, patch: fmt.Sprintf(patch, annotationPaused, `"true"`)}
	}
	p.repair = func() step { return p.set(pick[any](p, nil, "false"), "metadata", "annotations", annotationPaused) }
	return p.set("true", "metadata", "annotations", annotationPaused)
}

func (p *platform) deleteRoot() step {
	p.deleted, p.urgent = true, true
	p.repair = func() step {
		p.deleted = false
		return describe("create the %s again", p.kind)
	}
	policy := pick(p, metav1.DeletePropagationBackground, metav1.DeletePropagationForeground)
	return step{description: fmt.Sprintf("delete the %s with policy %s", p.kind, policy), propagation: policy}
}

func toJSON(value any) string {
	raw, err := json.Marshal(value)
	utilruntime.Must(err)
	return string(raw)
}
