// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

const (
	routineWait = 30 * time.Second
	// promptly covers a fan-out, and is far below routineWait.
	promptly = 3 * time.Second
)

// allocateWithoutEnd keeps the turn of one or all namespaces in use until the test ends. Three XRs are edited every second, and
// each run that passes an edit on to its replica takes a second. It returns one of the replicas.
func (p *platform) allocateWithoutEnd(namespace string) *unstructured.Unstructured {
	inTurn := func(obj *unstructured.Unstructured) *unstructured.Unstructured {
		obj.SetNamespace(cmp.Or(namespace, p.Namespace))
		return obj
	}
	replicas := selectorOf(partKind, p.labels("replica"))
	replicas.Namespace = namespace
	composition := p.Compose(framework.AppKind, "endless", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		<-time.After(time.Second)
		rsp := respond.To(req)
		respond.TTL(rsp, 0)
		respond.Require(rsp, "replicas", replicas)
		desire(req, rsp, "replica", inTurn(p.part("replica", nameOf(req), object{"edit": text(respond.Observed(req), "spec", "edit")})))
		return rsp, nil
	})
	names := []string{"endless-0", "endless-1", "endless-2"}
	for _, name := range names {
		p.Create(inTurn(p.XRObject(framework.AppKind, name, framework.ComposedBy(composition))))
	}
	ctx := p.T.Context()
	var editing sync.WaitGroup
	p.T.Cleanup(editing.Wait)
	editing.Go(func() {
		for edit := 0; ctx.Err() == nil; edit++ {
			patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"edit":"%d"}}`, edit))
			for _, name := range names {
				if err := p.Client.Patch(ctx, inTurn(p.Object(framework.AppKind, name)), patch); err != nil && ctx.Err() == nil {
					p.T.Errorf("cannot edit an XR: %v", err)
				}
			}
			<-time.After(time.Second)
		}
	})
	for _, name := range names {
		p.WaitUID(inTurn(p.Object(partKind, name)))
	}
	return inTurn(p.Object(partKind, names[0]))
}

// sees checks the objects that the XR's last call has received for a requirement.
func (l *callLog) sees(xr, requirement string, matches func([]object) bool) framework.Check {
	return func() (bool, string) {
		required, _ := respond.Required(l.lastOf(xr), requirement)
		return matches(required), fmt.Sprint(len(required), " objects of an earlier state")
	}
}

// seesEdit checks that the XR has received this edit of an endless allocation, or a later one.
func (l *callLog) seesEdit(xr string, replica *unstructured.Unstructured) framework.Check {
	edit := number(replica.Object, "spec", "edit")
	return l.sees(xr, "replicas", func(replicas []object) bool {
		return slices.ContainsFunc(replicas, func(r object) bool { return number(r, "spec", "edit") >= edit })
	})
}

// within waits for the check. In simulated time, the check must already hold after the duration.
func (p *platform) within(duration time.Duration, what string, check framework.Check) {
	p.T.Helper()
	if framework.IsSimulated() {
		<-time.After(duration)
		if ok, observed := check(); !ok {
			p.T.Errorf("expected %s within %s; observed: %s", what, duration, observed)
		}
	}
	p.Eventually(what, check)
}

// report acts as the provider of a Gadget.
func (p *platform) report(gadget, ready, synced string) {
	const patch = `{"status":{"conditions":[{"type":"Ready","status":%q},{"type":"Synced","status":%q,"reason":"Reported"}]}}`
	p.Must(p.Client.Status().Patch(p.T.Context(), p.Object(framework.GadgetKind, gadget), client.RawPatch(types.MergePatchType, fmt.Appendf(nil, patch, ready, synced))))
}

func setReading(env *framework.Env, obj client.Object, reading string) {
	patch := fmt.Appendf(nil, `{"status":{"reading":%q}}`, reading)
	env.Must(env.Client.Status().Patch(env.T.Context(), obj, client.RawPatch(types.MergePatchType, patch)))
}

// omitIfAnnotated makes a replica with the annotation "omit" compose nothing.
func omitIfAnnotated(next functions.Handler) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		if text(respond.Observed(req), "metadata", "annotations", "omit") != "" {
			return respond.To(req), nil
		}
		return next(req)
	}
}

func TestOnlyRoutineEventsWaitForEndlessAllocations(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		calls := &callLog{}
		p := newPlatform(t, framework.AppKind, func(next functions.Handler) functions.Handler { return calls.wrap(omitIfAnnotated(next)) })
		rollouttest.RunProvider(p.Env)
		p.addCluster("a", 10)
		spare := p.addCluster("spare", 10)
		owners := []*unstructured.Unstructured{p.deploy("failing", 1), p.deploy("omitting", 1)}
		stray := p.part("replica", "stray", object{"cluster": "a"})
		p.Create(stray)
		fleet := p.deployFleet(20, 0)
		// A change of this parent's status is bulk work, and so is its write to the child.
		parentComposition := p.Compose(partKind, "parent", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			access := text(respond.Observed(req), "status", "reading")
			desire(req, rsp, "child", p.XRObject(framework.AppKind, "child", object{"replicas": "0", "access": access}))
			return rsp, nil
		})
		parent := p.CreateXR(partKind, "parent", framework.ComposedBy(parentComposition))
		p.WaitReady(slices.Concat(owners, fleet)...)
		p.WaitReady(parent)
		p.Settle()
		endless := p.allocateWithoutEnd(metav1.NamespaceAll)

		hasSpec := func(xr, field, want string) framework.Check {
			return func() (bool, string) {
				got := text(respond.Observed(calls.lastOf(xr)), "spec", field)
				return got == want, got
			}
		}

		t.Log("The changes of peers wait, and do not count as a backlog")
		waitSimulated(promptly)
		calls.take()
		status := &watchv1alpha1.DependencyWatchStatus{}
		status.Name = watchv1alpha1.NameCluster
		if framework.IsSimulated() {
			p.Consistently("the operator to stay converged", 2*routineWait, func() (bool, string) {
				p.Must(p.Client.Get(t.Context(), client.ObjectKeyFromObject(status), status))
				converged := status.Status.GetCondition(commonv1.TypeConverged)
				// Only the XRs that allocate can wait for long.
				return converged.Status == "True" && status.Status.Backlog.Waiting <= 3, fmt.Sprint(converged, status.Status.Backlog)
			})
			if runs := len(slices.DeleteFunc(calls.take(), func(xr string) bool { return xr != "fleet-0" })); runs < 1 || runs > 2 {
				t.Errorf("an XR ran %d times during a minute of allocations, want once or twice", runs)
			}
		}
		p.within(routineWait+promptly, "a peer's change", calls.seesEdit("fleet-0", p.Get(endless)))

		// Each of these changes follows a run of its XR, so that a wait would last for long.
		p.MergePatch(spare, `{"spec":{"capacity":"0"}}`)
		p.within(promptly, "a cluster's failure", calls.sees("fleet-0", "clusters", func(clusters []object) bool {
			capacity, _ := capacities(clusters, nil)
			return capacity["spare"] == 0
		}))

		p.Must(p.DeleteConfirmed(stray))
		p.within(promptly, "a deleted replica", calls.sees("fleet-0", "replicas", func(replicas []object) bool {
			return !slices.ContainsFunc(replicas, func(r object) bool { return text(r, "metadata", "name") == stray.GetName() })
		}))

		p.report("failing-0", "True", "False")
		p.within(promptly, "a replica's failure", func() (bool, string) {
			healthy := p.Condition(owners[0], commonv1.TypeHealthy)
			return healthy["status"] == "False", fmt.Sprint(healthy)
		})

		p.MergePatch(fleet[0], `{"spec":{"note":"edited"}}`)
		p.within(promptly, "a user's edit", hasSpec("fleet-0", "note", "edited"))

		setReading(p.Env, parent, "revoked")
		p.within(promptly, "a parent's revocation", hasSpec("child", "access", "revoked"))

		p.MergePatch(spare, `{"spec":{"capacity":"1"}}`)
		waitSimulated(promptly)
		p.MergePatch(p.Object(partKind, "omitting-0"), `{"metadata":{"annotations":{"omit":"true"}}}`)
		p.within(framework.GracePeriod+2*promptly, "a child's deletion", p.Gone(p.Object(framework.GadgetKind, "omitting-0")))
	})
}

// runJobOnce composes a Gadget that stands for a Job, until it has seen its success. It has a selector,
// so the XR could take the turn.
func (p *platform) runJobOnce(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	respond.Require(rsp, "clusters", selectorOf(partKind, p.labels("cluster")))
	job, exists := respond.ObservedComposed(req, "job")
	result := cmp.Or(text(respond.Observed(req), "status", "reading"), text(job, "status", "reading"))
	respond.Status(rsp, object{"reading": result})
	if exists || result == "" {
		desire(req, rsp, "job", p.Object(framework.GadgetKind, "job"))
	}
	return rsp, nil
}

func TestOwnResourcesDoNotWaitForEndlessAllocations(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		p := newPlatform(t, framework.AppKind, nil)
		rollouttest.RunProvider(p.Env)
		migration := p.CreateXR(framework.AppKind, "migration", framework.ComposedBy(p.Compose(framework.AppKind, "job", p.runJobOnce)))
		p.WaitReady(migration)
		p.Settle()
		p.allocateWithoutEnd(metav1.NamespaceAll)

		p.report("job", "False", "True")
		p.within(promptly, "a resource's loss of readiness", func() (bool, string) {
			healthy := p.Condition(migration, commonv1.TypeHealthy)
			return healthy["status"] != "True", fmt.Sprint(healthy)
		})

		job := p.Object(framework.GadgetKind, "job")
		setReading(p.Env, job, "succeeded")
		p.within(promptly, "the Job's success", p.HasField(migration, "succeeded", "status", "reading"))
		p.Must(p.DeleteConfirmed(job))
		waitSimulated(2 * routineWait)
		p.Consistently("the Job runs once", time.Second, p.Gone(job))
	})
}

func TestNoEventWaitsForTheTurnOfAnotherNamespace(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		calls := &callLog{}
		p := newPlatform(t, framework.AppKind, calls.wrap)
		rollouttest.RunProvider(p.Env)
		p.addCluster("a", 1)
		p.WaitReady(p.deployFleet(20, 0)...)
		busy := p.Namespace + "-busy"
		p.Create(&corev1.Namespace{Name: busy})
		endless := p.allocateWithoutEnd(busy)

		waitSimulated(2 * promptly)
		p.within(promptly, "a peer's change", calls.seesEdit("fleet-0", p.Get(endless)))
		p.deploy("new", 1)
		p.within(promptly, "a new replica", calls.sees("fleet-0", "replicas", func(replicas []object) bool {
			return slices.ContainsFunc(replicas, func(r object) bool { return text(r, "metadata", "name") == "new-0" })
		}))
	})
}

// composeChain composes a Gadget or, if spec.nested names a Composition, a nested XR. Each XR has a
// selector, and so could take the turn. An XR with spec.reads requires the XR of that name.
func (p *platform) composeChain(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	var input struct{ Release string }
	if err := respond.Input(req, &input); err != nil {
		return nil, err
	}
	rsp := respond.To(req)
	xr := respond.Observed(req)
	respond.Status(rsp, object{"value": input.Release})
	respond.Require(rsp, "clusters", selectorOf(partKind, p.labels("cluster")))
	if name := text(xr, "spec", "reads"); name != "" {
		source := selectorOf(framework.AppKind, nil)
		source.Namespace = p.Namespace
		source.Name = name
		respond.Require(rsp, "source", source)
	}
	child := p.Object(framework.GadgetKind, nameOf(req))
	if nested := text(xr, "spec", "nested"); nested != "" {
		child = p.XRObject(framework.AppKind, nameOf(req)+"-nested", framework.ComposedBy(nested))
	}
	desire(req, rsp, "child", child)
	return rsp, nil
}

func TestTrialSeesALateFailureDuringEndlessAllocations(t *testing.T) {
	label.Mark(t, label.Long)
	parallelIfSimulated(t)
	for name, tc := range map[string]struct{ xr, ready, synced string }{
		"ReplicaFails":           {"db-0", "True", "False"},
		"ReplicaLosesReadiness":  {"db-0", "False", "True"},
		"ConsumerFails":          {"consumer", "True", "False"},
		"ConsumerLosesReadiness": {"consumer", "False", "True"},
	} {
		if testing.Short() && name != "ReplicaLosesReadiness" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				const settling = 10 * time.Second
				p := newPlatform(t, framework.AppKind, nil)
				rollouttest.RunProvider(p.Env)
				p.ServeFunction("chain", p.composeChain)
				release := func(name string) v1.PipelineStep {
					return framework.Step(p.FunctionName("chain"), object{"release": name})
				}
				nested := p.AddComposition(framework.AppKind, "nested", release("first"))
				env := &rollouttest.Env{Env: p.Env, Composition: &v1.Composition{}}
				env.Composition.Name = p.AddComposition(framework.AppKind, "governed", release("first"))
				chain := func(name, composition, reads string) *unstructured.Unstructured {
					spec := framework.ComposedBy(composition)
					spec["nested"] = nested
					spec["reads"] = reads
					return p.CreateXR(framework.AppKind, name, spec)
				}
				second := chain("db-1", env.Composition.Name, "")
				p.WaitReady(chain("db-0", env.Composition.Name, ""), second, chain("consumer", nested, "db-0"))
				p.Settle()
				env.Govern(rollouttest.OneCanary + ", settlingTime: " + settling.String())
				p.allocateWithoutEnd(metav1.NamespaceAll)

				env.Retarget(func() { env.SetStep(release("second")) })
				var end time.Time
				p.Eventually("the canary to settle", func() (bool, string) {
					moves := env.Current().Status.Moves
					if len(moves) == 0 || moves[0].HealthySince == nil {
						return false, fmt.Sprint(moves)
					}
					end = moves[0].HealthySince.Add(settling)
					return true, ""
				})
				waitSimulated(time.Until(end) - 900*time.Millisecond)
				p.report(tc.xr+"-nested", tc.ready, tc.synced)
				p.Consistently("the second XR to keep its release", 2*settling, p.HasField(second, "first", "status", "value"))
				waitSimulated(2 * routineWait)
				p.Consistently("the second XR to keep its release", time.Second, p.HasField(second, "first", "status", "value"))

				t.Log("The rollout waited only for that")
				p.report(tc.xr+"-nested", "True", "True")
				if env.Current().Status.Phase == watchv1alpha1.RolloutHalted {
					env.Resume()
				}
				p.Eventually("the second release", p.HasField(second, "second", "status", "value"))
			})
		})
	}
}
