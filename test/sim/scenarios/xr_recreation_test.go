// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"crypto/rand"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// The function deletes the short-lived resources itself, so that each run loses one on any machine.
func TestRevocationFinishesWhileEachRunLosesAResource(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t).AsShipped()
		var lost, recreated atomic.Int64
		composition := env.Compose(framework.AppKind, "jobs", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			if granted, _, _ := unstructured.NestedBool(respond.Observed(req), "spec", "granted"); granted {
				respond.Desire(rsp, "grant", env.Object(scenario.ConfigMapKind, "grant").Object, fnv1.Ready_READY_TRUE)
			}
			<-time.After(time.Second)
			// The two alternate: a run that observes one creates the other.
			names := []string{"first"}
			for _, name := range []string{"first", "second"} {
				if _, isObserved := respond.ObservedComposed(req, name); isObserved {
					names = []string{"first", "second"}
				}
			}
			for _, name := range names {
				job := env.Object(scenario.ConfigMapKind, name)
				observed, isObserved := respond.ObservedComposed(req, name)
				if sawItself, _, _ := unstructured.NestedString(observed, "data", "observed"); sawItself == "true" {
					recreated.Add(1)
				}
				if isObserved {
					if err := env.Client.Delete(t.Context(), job); client.IgnoreNotFound(err) != nil {
						return nil, err
					}
					lost.Add(1)
				}
				job.Object["data"] = map[string]any{"nonce": rand.Text(), "observed": strconv.FormatBool(isObserved)}
				respond.Desire(rsp, name, job.Object, fnv1.Ready_READY_TRUE)
			}
			return rsp, nil
		})
		spec := framework.ComposedBy(composition)
		spec["granted"] = true
		xr := env.CreateXR(framework.AppKind, "xr", spec)
		grant := env.Object(scenario.ConfigMapKind, "grant")
		env.WaitUID(grant)
		env.Eventually("several runs to lose a resource", func() (bool, string) { return lost.Load() >= 3, strconv.FormatInt(lost.Load(), 10) })

		env.MergePatch(xr, `{"spec":{"granted":false}}`)
		env.Eventually("the revocation", env.Gone(grant))
		if count := recreated.Load(); count > 0 {
			t.Errorf("%d resources were recreated from a run that had observed them", count)
		}
	})
}

// The watch is frozen, so no event of the deletion enqueues the XR.
func TestResourceDeletedDuringARunIsReportedAndRecreated(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		kind := scenario.PrivateKind(env, "jobs", "Job", extv1.NamespaceScoped)
		job := env.Object(kind, "job")
		var deleted atomic.Bool
		gate := make(chan struct{})
		resume := sync.OnceFunc(func() { close(gate) })
		defer resume()
		composition := env.Compose(framework.AppKind, "job", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			isEdited, _, _ := unstructured.NestedBool(respond.Observed(req), "spec", "edited")
			desired := env.Object(kind, "job")
			if isEdited && deleted.Swap(true) {
				<-gate
			} else if isEdited {
				if err := env.Client.Delete(t.Context(), desired); err != nil {
					return nil, err
				}
			}
			desired.Object["spec"] = map[string]any{"edited": isEdited}
			rsp := respond.To(req)
			respond.TTL(rsp, time.Hour)
			respond.Desire(rsp, "job", desired.Object, fnv1.Ready_READY_TRUE)
			return rsp, nil
		})
		xr := env.CreateXR(framework.AppKind, "xr", framework.ComposedBy(composition))
		env.Eventually("the XR to be healthy", func() (bool, string) {
			healthy := env.Condition(xr, "Healthy")
			return healthy["status"] == "True", fmt.Sprint(healthy)
		})
		env.Settle()

		proxy := env.Cluster.Operator.Proxy
		proxy.Freeze(scenario.WatchesOf(kind))
		defer proxy.Cut(faults.Abruptly, scenario.WatchesOf(kind))
		env.MergePatch(xr, `{"spec":{"edited":true}}`)
		var healthy map[string]any
		env.Eventually("the status of the edit", func() (bool, string) {
			healthy = env.Condition(xr, "Healthy")
			return healthy["observedGeneration"] == xr.GetGeneration(), fmt.Sprint(healthy)
		})
		if healthy["status"] == "True" {
			t.Errorf("the XR is healthy without its resource: %v", healthy)
		}
		if gone, observed := env.Gone(job)(); !gone {
			t.Errorf("the run that observed the resource has recreated it: %s", observed)
		}
		resume()
		env.Eventually("the next run to recreate the resource", env.HasField(job, true, "spec", "edited"))
	})
}
