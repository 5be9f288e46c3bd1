// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	xrview "github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// The kinds of a chain. A claim is that of a child.
const (
	grandparentKind = "XGrandparent"
	parentKind      = "XParent"
	claimKind       = "Child"
	childKind       = "XChild"
)

const chainGrace = time.Second

// A chain is a line of XRs and claims that pass one field down. The last is a child, which composes a
// database only if it gets that field. A release renames the field in all Compositions.
type chain struct {
	*framework.Env

	kinds    []string
	levels   map[string]*chainLevel // by the kind of the XR
	root, db *unstructured.Unstructured
	uid      types.UID // of the database
}

type chainLevel struct {
	xrd         *v1.CompositeResourceDefinition
	composition *v1.Composition
	// gate, unless it holds nil, blocks the calls of the function until it is closed.
	gate  atomic.Pointer[chan struct{}]
	fails atomic.Bool
}

func newChain(t *testing.T, kinds ...string) *chain {
	t.Helper()
	c := &chain{Env: framework.New(t).AsShipped(), kinds: kinds, levels: map[string]*chainLevel{}}
	c.db = c.Object(scenario.ConfigMapKind, "db")
	for i, kind := range kinds {
		if kind != claimKind {
			c.addLevel(i)
		}
	}
	c.root = c.member(kinds[0])
	c.root.Object["spec"] = map[string]any{"old": true}
	c.Eventually("the root", framework.Succeeds(func() error { return c.Client.Create(t.Context(), c.root) }))
	t.Cleanup(func() { c.Delete(c.root) })
	c.uid = c.WaitUID(c.db)
	c.WaitReady(c.root)
	return c
}

func (c *chain) gvk(kind string) schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: c.Namespace + ".example.org", Version: "v1", Kind: kind}
}

func (c *chain) member(kind string) *unstructured.Unstructured {
	o := c.Object(c.gvk(kind), "member")
	if kind != claimKind {
		o.SetNamespace("")
	}
	return o
}

func (c *chain) addLevel(i int) {
	kind := c.kinds[i]
	l := &chainLevel{}
	c.levels[kind] = l
	c.ServeFunction(strings.ToLower(kind), func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		if gate := l.gate.Load(); gate != nil {
			<-*gate
		}
		var input struct{ Field string }
		if err := respond.Input(req, &input); err != nil {
			return nil, err
		}
		rsp := respond.To(req)
		isSet, _, _ := unstructured.NestedBool(respond.Observed(req), "spec", input.Field)
		if kind == parentKind {
			gadget := framework.GadgetKind
			respond.Require(rsp, "gadget", respond.Selector{APIVersion: gadget.GroupVersion().String(), Kind: gadget.Kind, Namespace: c.Namespace, Name: "settings"})
		}
		switch {
		case l.fails.Load():
			respond.Fatal(rsp, "the template is broken")
		case kind != childKind:
			next := c.member(c.kinds[i+1])
			next.Object["spec"] = map[string]any{input.Field: isSet || i == 0}
			respond.Desire(rsp, "next", next.Object, fnv1.Ready_READY_TRUE)
		case isSet:
			respond.Desire(rsp, "db", c.Object(scenario.ConfigMapKind, "db").Object, fnv1.Ready_READY_TRUE)
		}
		return rsp, nil
	})
	l.composition = installation.Composition(c.gvk(kind), c.step(kind, "old"))
	l.composition.Name += "-" + c.Namespace
	l.composition.Annotations = map[string]string{v1.AnnotationDeletionGracePeriod: chainGrace.String()}
	c.Create(l.composition)
	l.xrd = installation.Definition(c.gvk(kind).Group, kind, v1.ScopeLegacyCluster, framework.OpenSchema)
	if kind == childKind {
		l.xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: claimKind, Plural: "childs"}
	}
	c.Create(l.xrd)
	c.WaitCondition(l.xrd, "Established", "True", "WatchingCompositeResource")
}

func (c *chain) step(kind, field string) v1.PipelineStep {
	return framework.Step(c.FunctionName(strings.ToLower(kind)), map[string]any{"field": field})
}

func (c *chain) release() {
	for _, kind := range c.kinds {
		if l := c.levels[kind]; l != nil {
			framework.Update(c.Env, l.composition, func(edited *v1.Composition) { edited.Spec.Pipeline = []v1.PipelineStep{c.step(kind, "new")} })
		}
	}
}

func (c *chain) blockFunction(kind string) (resume func()) {
	gate := make(chan struct{})
	c.levels[kind].gate.Store(&gate)
	resume = sync.OnceFunc(func() { close(gate) })
	c.T.Cleanup(resume)
	return resume
}

func (c *chain) inject(fault faults.Fault) (heal func()) {
	injection := c.Cluster.Operator.Proxy.Inject(fault)
	c.T.Cleanup(injection.Heal)
	return injection.Heal
}

// blockController delays the read of the CRD, which precedes the start of the kind's controller.
func (c *chain) blockController(kind string) (resume func()) {
	name := c.levels[kind].xrd.Name
	return c.inject(faults.Fault{Delay: time.Hour, On: func(r faults.Request) bool {
		return r.Verb == "get" && r.Resource == "customresourcedefinitions" && r.Name == name
	}})
}

func (c *chain) listsOf(kind string) faults.Predicate {
	isListOrWatch := func(r faults.Request) bool { return r.Verb == "list" || faults.Watches(r) }
	return faults.All(isListOrWatch, faults.Resource(c.gvk(kind).Group, strings.ToLower(kind)+"s"))
}

func (c *chain) blockCache(kind string) (resume func()) {
	return c.inject(faults.Fault{Delay: time.Hour, On: c.listsOf(kind)})
}

// blockRequirement delays the cache of the kind that the parent requires.
func (c *chain) blockRequirement(string) (resume func()) {
	return c.inject(faults.Fault{Delay: time.Hour, On: faults.Resource(framework.Group, "gadgets")})
}

// moveAway assigns the kind to a shard that does not run.
func (c *chain) moveAway(kind string) (moveBack func()) {
	xrd := c.levels[kind].xrd
	c.MergePatch(xrd, `{"metadata":{"labels":{%q:"other"}}}`, shard.Label)
	c.WaitCondition(xrd, shard.TypeAcquired, "False", shard.ReasonReleased)
	return func() { c.MergePatch(xrd, `{"metadata":{"labels":{%q:null}}}`, shard.Label) }
}

func (c *chain) child() *unstructured.Unstructured {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(c.gvk(childKind))
	c.Must(c.Client.List(c.T.Context(), list))
	return &list.Items[0]
}

func (c *chain) expectChildToWait() {
	c.T.Helper()
	c.Eventually("the child to omit the database", func() (bool, string) {
		child := c.child()
		isListed := len(xrview.New(child, true).Records().Deletions) > 0
		// Before it lists the deletion, the child reads the XRs above it.
		awaitsCache := framework.FindCondition(child, "Synced")["reason"] == "WaitingForWatch"
		return isListed || awaitsCache, "its status lists no deletion"
	})
	c.Consistently("the database stays", chainGrace+2*model.RetryDelay, c.Intact(c.db, c.uid))
}

func (c *chain) expectReleaseToFinish() {
	c.T.Helper()
	c.Eventually("the child to get the new field", c.HasField(c.child(), true, "spec", "new"))
	c.Reconcile(c.child())
	if intact, observed := c.Intact(c.db, c.uid)(); !intact {
		c.T.Error(observed)
	}
}

func TestNestedXRWaitsForItsParentAfterARestart(t *testing.T) {
	label.Mark(t, label.Long)
	direct, throughClaim := []string{parentKind, childKind}, []string{parentKind, claimKind, childKind}
	for name, tc := range map[string]struct {
		kinds   []string
		block   func(c *chain, kind string) (resume func())
		blocked string
	}{
		"SlowFunction":                 {direct, (*chain).blockFunction, parentKind},
		"RequiredKindNotListed":        {direct, (*chain).blockRequirement, parentKind},
		"ControllerNotStarted":         {direct, (*chain).blockController, parentKind},
		"CacheNotSynced":               {direct, (*chain).blockCache, parentKind},
		"SlowFunctionAboveAClaim":      {throughClaim, (*chain).blockFunction, parentKind},
		"CacheOfANestedClaimNotSynced": {throughClaim, (*chain).blockCache, claimKind},
	} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				c := newChain(t, tc.kinds...)
				var resume func()
				c.Cluster.Operator.RestartAfter(func() {
					c.release()
					resume = tc.block(c, tc.blocked)
				})
				c.expectChildToWait()
				if held := c.Condition(c.child(), "DeletionsHeld"); len(held) > 0 {
					t.Errorf("an ordinary wait is reported: %v", held)
				}
				resume()
				c.expectReleaseToFinish()
			})
		})
	}
}

// The parent's first reconcile precedes the grandparent's, so only its second passes the new field on.
func TestNestedXRWaitsForAChangeFromItsGrandparent(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		c := newChain(t, grandparentKind, parentKind, childKind)
		var resumeGrandparent func()
		c.Cluster.Operator.RestartAfter(func() {
			c.release()
			resumeGrandparent = c.blockFunction(grandparentKind)
		})
		c.Eventually("the parent to run", c.HasField(c.member(childKind), false, "spec", "new"))
		c.expectChildToWait()

		resumeParent := c.blockFunction(parentKind)
		resumeGrandparent()
		c.Eventually("the grandparent to run", c.HasField(c.member(parentKind), true, "spec", "new"))
		c.expectChildToWait()
		resumeParent()
		c.expectReleaseToFinish()
	})
}

func TestNestedXRWaitsForAParentThatMovesToItsShard(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		c := newChain(t, parentKind, childKind)
		moveBack := c.moveAway(parentKind)
		resume := c.blockController(parentKind)
		moveBack()
		c.release()
		c.expectChildToWait()
		resume()
		c.expectReleaseToFinish()
	})
}

func TestNestedXRReportsThatItsParentCannotBeWatched(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		c := newChain(t, parentKind, childKind)
		var heal func()
		c.Cluster.Operator.RestartAfter(func() {
			c.release()
			heal = c.inject(faults.Fault{Status: http.StatusInternalServerError, On: c.listsOf(parentKind)})
		})
		if message := c.WaitCondition(c.child(), "DeletionsHeld", "True", "InputsIncomplete"); !strings.Contains(message, parentKind) {
			t.Errorf("the condition does not name the parent's kind: %s", message)
		}
		heal()
		c.expectReleaseToFinish()
	})
}

func TestReleaseWaitsForAParentThatIsStuck(t *testing.T) {
	label.Mark(t, label.Long)
	for name, block := range map[string]func(c *chain, isStuck bool){
		"Paused": func(c *chain, isStuck bool) {
			c.MergePatch(c.root, `{"metadata":{"annotations":{%q:"%t"}}}`, v1.AnnotationPaused, isStuck)
		},
		"Failing": func(c *chain, isStuck bool) {
			c.levels[parentKind].fails.Store(isStuck)
			c.MergePatch(c.root, `{"metadata":{"annotations":{"example.org/stuck":"%t"}}}`, isStuck)
		},
	} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				c := newChain(t, parentKind, childKind)
				c.Cluster.Operator.RestartAfter(func() {
					c.release()
					block(c, true)
				})
				if message := c.WaitCondition(c.child(), "DeletionsHeld", "True", "InputsIncomplete"); !strings.Contains(message, parentKind+"/member") {
					t.Errorf("the condition does not name the parent: %s", message)
				}
				c.expectChildToWait()
				block(c, false)
				c.expectReleaseToFinish()
			})
		})
	}
}

// The release has not changed the parent's generation, because that takes a write of its revision.
func TestReleaseWaitsForAParentThatCannotStoreItsRevision(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		c := newChain(t, parentKind, childKind)
		heal := c.inject(faults.Fault{Status: http.StatusServiceUnavailable, On: func(r faults.Request) bool {
			return faults.Writes(r) && r.Resource == "xparents" && !strings.HasSuffix(r.Path, "/status")
		}})
		c.release()
		c.expectChildToWait()
		heal()
		c.expectReleaseToFinish()
	})
}

// failUpdates keeps an ancestor from writing its own status, and the spec of the child.
func (c *chain) failUpdates(ancestor string) (heal func()) {
	return c.inject(faults.Fault{Status: http.StatusServiceUnavailable, On: func(r faults.Request) bool {
		isStatus := strings.HasSuffix(r.Path, "/status")
		return faults.Writes(r) && (isStatus && r.Resource == strings.ToLower(ancestor)+"s" || !isStatus && r.Resource == "xchilds")
	}})
}

func TestOutdatedConditionOfAClaimReleasesNoDeletion(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		c := newChain(t, parentKind, claimKind, childKind)
		resume := c.blockFunction(parentKind)
		c.levels[childKind].fails.Store(true)
		c.release()
		claim := c.member(claimKind)
		c.WaitCondition(claim, "Synced", "False", "CompositeFailed")
		c.Eventually("the child's new revision", func() (bool, string) {
			stored := c.Get(claim)
			return framework.FindCondition(stored, "Synced")["observedGeneration"] == stored.GetGeneration(), "the claim is behind"
		})
		heal := c.failUpdates(claimKind)
		resume()
		c.Eventually("the claim to get the new field", c.HasField(claim, true, "spec", "new"))
		c.levels[childKind].fails.Store(false)
		c.MergePatch(c.child(), `{"metadata":{"annotations":{%q:"now"}}}`, v1.AnnotationReconcileRequestedAt)
		c.expectChildToWait()
		heal()
		c.expectReleaseToFinish()
	})
}

func TestChangeThatIsPassedOnDuringTheVerificationIsNotMissed(t *testing.T) {
	label.Mark(t, label.RealInAll)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		const readDelay = 4 * time.Second
		c := newChain(t, parentKind, childKind)
		resume := c.blockFunction(parentKind)
		c.release()
		c.expectChildToWait()
		heal := c.failUpdates(parentKind)
		resume()
		slow := c.Cluster.Operator.Proxy.Inject(faults.Fault{Delay: readDelay, On: func(r faults.Request) bool {
			return r.Verb == "get" && r.Resource == "xparents"
		}})
		defer slow.Heal()
		c.Eventually("the child to read its parent", func() (bool, string) { return slow.Hits() > 0, "it has not" })
		heal()
		c.MergePatch(c.root, `{"metadata":{"annotations":{%q:"now"}}}`, v1.AnnotationReconcileRequestedAt)
		c.Consistently("the database stays", 2*readDelay, c.Intact(c.db, c.uid))
		c.expectReleaseToFinish()
	})
}

func TestNestedXRDoesNotWaitForAParentThatCannotUpdateIt(t *testing.T) {
	label.Mark(t, label.Long)
	// expectDeletion calls whileStopped during the restart.
	expectDeletion := func(c *chain, whileStopped func()) {
		c.Cluster.Operator.RestartAfter(func() {
			c.release()
			whileStopped()
		})
		c.Eventually("the deletion", c.Gone(c.db))
	}
	// An XR keeps its reference to a claim that is gone. The garbage collector would act on an owner reference.
	removeClaim := func(c *chain) {
		c.MergePatch(c.root, `{"metadata":{"finalizers":null}}`)
		c.Delete(c.root)
	}
	for name, test := range map[string]func(*testing.T){
		"OnAnotherShard": func(t *testing.T) {
			c := newChain(t, parentKind, childKind)
			moveBack := c.moveAway(parentKind)
			defer moveBack()
			expectDeletion(c, func() {})
		},
		"Gone": func(t *testing.T) {
			c := newChain(t, claimKind, childKind)
			expectDeletion(c, func() { removeClaim(c) })
		},
		"GoneAndCacheNotSynced": func(t *testing.T) {
			c := newChain(t, claimKind, childKind)
			expectDeletion(c, func() {
				removeClaim(c)
				c.blockCache(claimKind)
			})
		},
	} {
		t.Run(name, func(t *testing.T) { framework.ExclusiveScenario(t, test) })
	}
}
