// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"maps"
	"net/url"
	"path"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	xrview "github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
	"github.com/crosswatch-io/crosswatch/test/framework/tenanttest"
)

// configMaps returns the resource "extra", and others up to the count.
func configMaps(count int) map[string]any {
	names := []string{"extra"}
	for i := 1; i < count; i++ {
		names = append(names, "part-"+strconv.Itoa(i))
	}
	return framework.UnnamedConfigMaps(names...)["resources"].(map[string]any)
}

// omitExtra omits the resource "extra" of count XRs, and returns the operator's requests until all have settled.
func omitExtra(env holdtest.Fixture, count int) []auditv1.Event {
	env.T.Helper()
	extras := func(want int) framework.Check {
		return func() (bool, string) {
			list := &unstructured.UnstructuredList{}
			list.SetGroupVersionKind(scenario.ConfigMapKind)
			env.Must(env.Client.List(env.T.Context(), list, client.InNamespace(env.Namespace)))
			got := 0
			for _, o := range list.Items {
				if o.GetAnnotations()[v1.AnnotationCompositionResourceName] == "extra" {
					got++
				}
			}
			return got == want, fmt.Sprintf("%d exist", got)
		}
	}
	env.Eventually("the resources", extras(count))
	env.Settle()
	log, err := env.Cluster.AuditLog.FromNow()
	env.Must(err)
	env.Omit("extra")
	env.Eventually("the deletions", extras(0))
	env.Settle()
	requests, err := log.Entries(func(e *auditv1.Event) bool {
		return framework.IsOperatorRequest(e) && e.ObjectRef != nil && e.Verb != "watch" && e.ObjectRef.Resource != "leases"
	})
	env.Must(err)
	return requests
}

// tally counts the requests by verb and resource, and the reads among them.
func tally(requests []auditv1.Event) (byType map[string]int, reads int) {
	byType = map[string]int{}
	for _, e := range requests {
		byType[e.Verb+" "+path.Join(e.ObjectRef.Resource, e.ObjectRef.Subresource)]++
		if e.Verb == "get" || e.Verb == "list" {
			reads++
		}
	}
	return byType, reads
}

// expectNarrowLists fails if a list of ConfigMaps could return more than the limit.
func expectNarrowLists(t *testing.T, requests []auditv1.Event, limit int) {
	t.Helper()
	for _, e := range requests {
		if e.Verb != "list" || e.ObjectRef.Resource != "configmaps" || e.ObjectRef.Name != "" {
			continue
		}
		uri, err := url.Parse(e.RequestURI)
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := strconv.Atoi(uri.Query().Get("limit")); got == 0 || got > limit || !uri.Query().Has("labelSelector") {
			t.Errorf("the list %s can return more than %d objects", e.RequestURI, limit)
		}
	}
}

func TestOmissionInAFleetSharesItsReads(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		const xrs, budget = 64, 14
		env := holdtest.NewIn(framework.New(t), framework.AppKind, "")
		resources := configMaps(5)
		resources["secret"] = map[string]any{"apiVersion": "v1", "kind": "Secret"}
		for i := range xrs {
			env.Create(env.Composite("app-"+strconv.Itoa(i), resources))
		}
		requests := omitExtra(env, xrs)
		byType, _ := tally(requests)
		t.Logf("%d requests: %v", len(requests), byType)
		if len(requests) > xrs*budget {
			t.Errorf("%d XRs sent %d requests, want at most %d each: %v", xrs, len(requests), budget, byType)
		}
		expectNarrowLists(t, requests, 32)
	})
}

func TestOmissionInAWideXRListsEachKindOnce(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		const width = 100
		env := holdtest.NewIn(framework.New(t), framework.AppKind, "")
		env.Start(configMaps(width))
		requests := omitExtra(env, 1)
		if byType, reads := tally(requests); reads > 15 {
			t.Errorf("the operator sent %d reads: %v", reads, byType)
		}
		expectNarrowLists(t, requests, 2*width)
	})
}

func TestReadsOfOmissionsGrowLinearlyWithTheSiblings(t *testing.T) {
	label.Mark(t, label.Long)
	var reads []int
	for _, siblings := range []int{3, 30} {
		t.Run(strconv.Itoa(siblings), func(t *testing.T) {
			framework.SeededScenario(t, framework.FirstSeed, func(t *testing.T) {
				env := holdtest.NewIn(framework.New(t), framework.AppKind, "")
				children := map[string]any{}
				for i := range siblings {
					name := "child-" + strconv.Itoa(i)
					children[name] = env.Composite(name, configMaps(3)).Object
				}
				env.Start(children)
				byType, count := tally(omitExtra(env, siblings))
				// Sharing alone would hide lists that grow with the tree.
				if count > 12*siblings {
					t.Errorf("%d siblings sent %d reads: %v", siblings, count, byType)
				}
				reads = append(reads, count)
			})
		})
	}
	if len(reads) == 2 && reads[1] > 12*reads[0] {
		t.Errorf("ten times the siblings sent %d reads instead of %d", reads[1], reads[0])
	}
}

// The list by label must not vouch for an object that it lacks.
func TestDeletionWaitsForAResourceThatTheListOfItsTreeLacks(t *testing.T) {
	label.Mark(t, label.Long)
	for name, change := range map[string]func(env holdtest.Fixture, o *unstructured.Unstructured){
		"Changed": func(env holdtest.Fixture, o *unstructured.Unstructured) {
			env.MergePatch(o, `{"data":{"new":"value"}}`)
		},
		"Deleted": func(env holdtest.Fixture, o *unstructured.Unstructured) { env.Delete(o) },
		"Unlabeled": func(env holdtest.Fixture, o *unstructured.Unstructured) {
			env.MergePatch(o, `{"metadata":{"labels":{%q:null}}}`, v1.LabelComposite)
		},
		"BeyondTheLimit": func(env holdtest.Fixture, o *unstructured.Unstructured) {
			for i := range 40 {
				env.Create(env.ConfigMap("another-"+strconv.Itoa(i), map[string]string{v1.LabelComposite: "root"}, nil))
			}
			env.MergePatch(o, `{"data":{"new":"value"}}`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				env := holdtest.NewIn(framework.New(t), framework.AppKind, "1s")
				extra, kept := env.Object(scenario.ConfigMapKind, "extra"), env.Object(scenario.ConfigMapKind, "kept")
				resources := configMaps(3)
				maps.Copy(resources, map[string]any{"extra": extra.DeepCopy().Object, "kept": kept.DeepCopy().Object})
				x := env.Start(resources)
				uid := env.WaitUID(extra)
				env.Settle()
				thaw := freezeWatch(env.Env, "", "configmaps")
				change(env, kept)
				env.Omit("extra")
				env.WaitHeldBecause(x, "has not caught up")
				env.Consistently("the resource stays", 3*time.Second, env.Intact(extra, uid))
				thaw()
				env.Eventually("the deletion", env.Gone(extra))
			})
		})
	}
}

func TestDeletionWaitsWhileTheWatchOfARootXRLags(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.NewIn(framework.New(t), framework.AppKind, "5s")
		extra := env.Object(scenario.ConfigMapKind, "extra")
		x := env.Start(map[string]any{"extra": extra.DeepCopy().Object})
		uid := env.WaitUID(extra)
		env.Omit("extra")
		env.Eventually("the grace period", func() (bool, string) {
			return len(xrview.Of(env.Get(x)).Records().Deletions) > 0, "the status lists no deletion"
		})
		env.Settle()
		thaw := freezeWatch(env.Env, framework.Group, "apps")
		// This changes neither the generation nor what functions receive as labels and annotations.
		env.MergePatch(x, `{"metadata":{"annotations":{%q:"{}"}}}`, corev1.LastAppliedConfigAnnotation)
		env.WaitHeldBecause(x, "has not caught up")
		env.Consistently("the resource stays", 3*time.Second, env.Intact(extra, uid))
		thaw()
		env.Eventually("the deletion", env.Gone(extra))
	})
}

// A name without a namespace matches no namespaced object, although a list by that name finds some.
func TestRequirementWithoutANamespaceHoldsNoDeletion(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := framework.New(t)
		secret := env.Object(tenanttest.SecretKind, "extra")
		env.ServeFunction("keeper", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			respond.Require(rsp, "settings", framework.ConfigMapSelector("", "settings"))
			if keep, _, _ := unstructured.NestedBool(respond.Observed(req), "spec", "keep"); keep {
				respond.Desire(rsp, "secret", secret.DeepCopy().Object, fnv1.Ready_READY_TRUE)
			}
			return rsp, nil
		})
		composition := env.CreateComposition(framework.AppKind, framework.Step("keeper", nil))
		framework.Update(env, composition, func(c *v1.Composition) { c.Annotations = map[string]string{v1.AnnotationDeletionGracePeriod: "1s"} })
		env.Create(env.ConfigMap("settings", nil, nil))
		x := env.CreateXR(framework.AppKind, "app", map[string]any{"keep": true})
		env.WaitUID(secret.DeepCopy())
		env.SetSpecFields(x, map[string]any{"keep": false})
		env.Eventually("the deletion", env.Gone(secret.DeepCopy()))
	})
}

func freezeWatch(env *framework.Env, group, resource string) (thaw func()) {
	env.T.Helper()
	proxy, watches := env.Cluster.Operator.Proxy, faults.Resource(group, resource)
	if proxy.Freeze(watches) == 0 {
		env.T.Fatalf("the operator does not watch %s", resource)
	}
	thaw = func() { proxy.Cut(faults.Gracefully, watches) }
	env.T.Cleanup(thaw)
	return thaw
}

func TestDeletionDoesNotUseASharedReadThatBeganBeforeItAsked(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		const responseDelay = 8 * time.Second
		env := framework.New(t)
		// An XR has its Secret if its spec or the shared settings say so.
		env.ServeFunction("keeper", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp, x := respond.To(req), &unstructured.Unstructured{Object: respond.Observed(req)}
			respond.Require(rsp, "settings", framework.ConfigMapSelector(env.Namespace, "settings"))
			settings, _ := respond.Required(req, "settings")
			if keep, _, _ := unstructured.NestedBool(x.Object, "spec", "keep"); keep || framework.Value(settings) == x.GetName() {
				respond.Desire(rsp, "secret", env.Object(tenanttest.SecretKind, x.GetName()).Object, fnv1.Ready_READY_TRUE)
			}
			return rsp, nil
		})
		composition := env.CreateComposition(framework.AppKind, framework.Step("keeper", nil))
		framework.Update(env, composition, func(c *v1.Composition) { c.Annotations = map[string]string{v1.AnnotationDeletionGracePeriod: "1s"} })
		settings := env.ConfigMap("settings", nil, map[string]string{"value": "none"})
		env.Create(settings)
		early := env.CreateXR(framework.AppKind, "early", map[string]any{"keep": true})
		late := env.CreateXR(framework.AppKind, "late", map[string]any{"keep": true})
		env.WaitReady(early, late)
		secret := env.Object(tenanttest.SecretKind, "late")
		uid := env.WaitUID(secret)
		env.Settle()

		thaw := freezeWatch(env, "", "configmaps")
		slow := env.Cluster.Operator.Proxy.Inject(faults.Fault{ResponseDelay: responseDelay, On: func(r faults.Request) bool {
			return r.Verb == "list" && r.Resource == "configmaps"
		}})
		defer slow.Heal()
		env.SetSpecFields(early, map[string]any{"keep": false})
		env.Eventually("the first XR to read the settings", func() (bool, string) { return slow.Hits() > 0, "it has not" })
		env.Consistently("the API server answers that read", 500*time.Millisecond, env.Intact(secret, uid))
		env.MergePatch(settings, `{"data":{"value":"late"}}`)
		env.SetSpecFields(late, map[string]any{"keep": false})
		env.Consistently("the resource that the new settings keep stays", 2*responseDelay, env.Intact(secret, uid))
		env.WaitCondition(late, "DeletionsHeld", "True", "InputsIncomplete")

		slow.Heal()
		thaw()
		env.Eventually("the deletion that is due", env.Gone(env.Object(tenanttest.SecretKind, "early")))
		env.Consistently("the resource stays", 3*time.Second, env.Intact(secret, uid))
	})
}
