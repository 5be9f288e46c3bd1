// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package replicas

import (
	"errors"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func collectRevisions(o *app.Options, _ *rest.Config) {
	o.EnableRevisionGC, o.DeletionGracePeriod, o.RetryMaxDelay = true, 100*time.Millisecond, time.Second
}

func intercept(f func(*http.Request, http.RoundTripper) (*http.Response, error)) framework.OperatorOption {
	return func(_ *app.Options, cfg *rest.Config) {
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
			return framework.RoundTripperFunc(func(r *http.Request) (*http.Response, error) { return f(r, next) })
		})
	}
}

// A revisionHistory is a Composition whose revisions are identified by their label "id".
type revisionHistory struct {
	*testEnv

	composition *v1.Composition
	names       map[string]string // by ID
}

// newHistory creates a revision for each ID, and leaves the limit at 0.
func (env *testEnv) newHistory(kind schema.GroupVersionKind, name, ids string) *revisionHistory {
	env.T.Helper()
	h := &revisionHistory{testEnv: env, names: map[string]string{}, composition: &v1.Composition{
		Name: name + "-" + env.Namespace, Labels: map[string]string{"id": strings.Fields(ids)[0], "channel": ids[:1]},
		Spec: v1.CompositionSpec{
			CompositeTypeRef: v1.TypeReference{APIVersion: kind.GroupVersion().String(), Kind: kind.Kind},
			Pipeline:         []v1.PipelineStep{framework.Step("compose", nil)}, UnusedRevisionHistoryLimit: new(int64(0)),
		},
	}}
	env.Create(h.composition)
	for id := range strings.FieldsSeq(ids) {
		h.publish(id)
	}
	return h
}

// publish makes a revision the latest. Its channel is the first letter of its ID.
func (h *revisionHistory) publish(id string) {
	h.T.Helper()
	h.MergePatch(h.composition, `{"metadata":{"labels":{"id":%q,"channel":%q}}}`, id, id[:1])
	h.Eventually("revision "+id, func() (bool, string) {
		got := h.list()
		return strings.HasSuffix(got, id), got
	})
}

// list returns the IDs of the revisions, oldest first.
func (h *revisionHistory) list() string {
	var all v1.CompositionRevisionList
	h.Must(h.Client.List(h.T.Context(), &all, client.MatchingLabels{v1.LabelCompositionName: h.composition.Name}))
	slices.SortFunc(all.Items, func(a, b v1.CompositionRevision) int { return int(a.Spec.Revision - b.Spec.Revision) })
	ids := make([]string, len(all.Items))
	for i, r := range all.Items {
		ids[i], h.names[r.Labels["id"]] = r.Labels["id"], r.Name
	}
	return strings.Join(ids, " ")
}

// has checks that exactly these revisions exist.
func (h *revisionHistory) has(ids string) framework.Check {
	return func() (bool, string) {
		got := h.list()
		return got == ids, fmt.Sprintf("revisions %q, want %q", got, ids)
	}
}

func (h *revisionHistory) setLimit(limit string) {
	h.MergePatch(h.composition, `{"spec":{"unusedRevisionHistoryLimit":%s}}`, limit)
}

func (h *revisionHistory) pin(id string) string {
	return fmt.Sprintf(`{"compositionRef":{"name":%q},"compositionUpdatePolicy":"Manual","compositionRevisionRef":{"name":%q}}`, h.composition.Name, h.names[id])
}

func (h *revisionHistory) selectChannel(channel string) string {
	return fmt.Sprintf(`{"compositionRef":{"name":%q},"compositionRevisionSelector":{"matchLabels":{"channel":%q}}}`, h.composition.Name, channel)
}

func (h *revisionHistory) use(kind schema.GroupVersionKind, name, fields string) *unstructured.Unstructured {
	return h.CreateXR(kind, name, h.ParseYAML("crossplane: %s", fields))
}

func TestUnusedRevisionsAreCollected(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newEnv(t)
	env.StartOperator(collectRevisions)
	env.ServeFunction("compose", framework.FromSpecFunction)
	kind := env.DefineKind("Collected")
	h, other := env.newHistory(kind, "main", "u1 pin s1 s2 d1 d2 foreign held u2 u3 latest"), env.newHistory(kind, "other", "x y z")
	pinned, foreign, held := h.use(kind, "pinned", h.pin("pin")), h.use(kind, "foreign", h.pin("foreign")), h.use(kind, "held", h.pin("held"))
	env.WaitReady(pinned, foreign, held, h.use(kind, "selecting", h.selectChannel("s")))
	env.MergePatch(foreign, `{"spec":{"crossplane":{"compositionRef":{"name":%q}}}}`, other.composition.Name)
	env.MergePatch(held, `{"metadata":{"annotations":{"crossplane.io/paused":"true"}}}`)
	env.Must(env.Client.Delete(t.Context(), held))
	env.MergePatch(xrdOf(kind), `{"spec":{"defaultCompositionRevisionSelector":{"matchLabels":{"channel":"d"}}}}`)

	negative := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"unusedRevisionHistoryLimit":-1}}`))
	if err := env.Client.Patch(t.Context(), h.composition, negative); !apierrors.IsInvalid(err) {
		t.Errorf("a negative limit returned %v, want Invalid", err)
	}
	h.setLimit("3")
	env.Eventually("the oldest unused revisions to be deleted", h.has("pin s2 d1 d2 foreign held u2 u3 latest"))
	h.setLimit("null")
	env.Eventually("the default limit to apply", h.has("pin s2 d2 foreign held u3 latest"))

	env.MergePatch(held, `{"metadata":{"annotations":null}}`)
	env.MergePatch(pinned, `{"spec":{"crossplane":%s}}`, h.pin("u1"))
	env.WaitSyncError(pinned, h.names["u1"], "garbage collected")
	env.Eventually("released revisions to be deleted", h.has("s2 d2 foreign u3 latest"))
	env.Eventually("the limit 0 to keep all revisions", other.has("x y z"))

	// A scan of a lagging cache may still follow the last deletion.
	count, since := 0, time.Now()
	env.Eventually("changes to an XR to cause no request for revisions", func() (bool, string) {
		env.Reconcile(foreign)
		if all, _ := env.Requests("compositionrevisions"); len(all) != count {
			count, since = len(all), time.Now()
		}
		return time.Since(since) > 2*time.Second, fmt.Sprint(count, " requests")
	})
}

func TestRevisionsAreKeptWhileTheirUsersAreUnknown(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newEnv(t)
	var unlistable atomic.Bool
	var failedLists atomic.Int64
	env.StartOperator(collectRevisions, intercept(func(r *http.Request, next http.RoundTripper) (*http.Response, error) {
		if unlistable.Load() && path.Base(r.URL.Path) == "keeps" && r.URL.Query().Has("continue") {
			failedLists.Add(1)
			return nil, errors.New("injected failure")
		}
		return next.RoundTrip(r)
	}))
	env.ServeFunction("compose", framework.FromSpecFunction)
	xrd := framework.XRD("XKeep", v1.ScopeLegacyCluster, framework.OpenSchema)
	xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: "Keep", Plural: "keeps"}
	xrd.Annotations = map[string]string{v1.AnnotationApproveRestore: "*"}
	const all = "pin s1 s2 unused latest"
	h := env.newHistory(xrd.GetCompositeGroupVersionKind(), "main", all)
	h.setLimit("1")
	env.Consistently("a missing XRD to keep all revisions", 2*time.Second, h.has(all))
	env.Create(xrd)
	claimKind := env.WaitEstablished("XKeep").GroupVersion().WithKind("Keep")
	env.WaitCreatable(claimKind)
	env.Consistently("a restore to keep all revisions", 2*time.Second, h.has(all))

	// A paused claim has no XR. The claims that matter are on the second page of a list.
	specs := append(slices.Repeat([]string{"{}"}, 100), h.pin("pin"), h.selectChannel("s"))
	defer env.DeleteAll(claimKind)
	for i, spec := range specs {
		claim := env.Object(claimKind, fmt.Sprintf("claim-%03d", i))
		claim.Object["spec"] = env.ParseYAML("%s", spec)
		claim.SetAnnotations(map[string]string{v1.AnnotationPaused: "true"})
		env.Must(env.Client.Create(t.Context(), claim))
	}
	unlistable.Store(true)
	env.MergePatch(xrd, `{"metadata":{"annotations":null}}`)
	env.Eventually("a failed list to be retried", func() (bool, string) { return failedLists.Load() > 1, "" })
	env.Eventually("a failed list to keep all revisions", h.has(all))
	unlistable.Store(false)
	env.Eventually("claims to keep their revisions", h.has("pin s2 unused latest"))
}

// The collector decides to delete four revisions. Before its first deletion arrives, XRs on another
// shard begin to use three of them, and the Composition is reverted to the fourth.
func TestXRsWaitForRevisionsThatCameIntoUseDuringCollection(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newEnv(t)
	var deleting atomic.Bool
	release := make(chan struct{})
	first := env.StartOperator(collectRevisions, intercept(func(r *http.Request, next http.RoundTripper) (*http.Response, error) {
		if r.Method == http.MethodDelete && strings.Contains(r.URL.Path, "/compositionrevisions/") {
			deleting.Store(true)
			select {
			case <-release:
			case <-t.Context().Done():
			}
		}
		return next.RoundTrip(r)
	}), framework.NoGracePeriod)
	env.StartOperator(func(o *app.Options, _ *rest.Config) { o.Shard, o.LeaderElect = "west", true })
	env.ServeFunction("compose", framework.FromSpecFunction)
	kind := env.defineKind("Raced", "west")
	h := env.newHistory(kind, "main", "s1 pin s2 target reverted unused latest")
	switching := h.use(kind, "switching", h.pin("latest"))
	old := h.use(kind, "old", h.pin("s1"))
	env.WaitReady(switching, old)
	h.setLimit("1")
	env.Eventually("the first deletion", func() (bool, string) { return deleting.Load(), "" })

	pinning, selecting := h.use(kind, "pinning", h.pin("pin")), h.use(kind, "selecting", h.selectChannel("s"))
	env.MergePatch(switching, `{"spec":{"crossplane":%s}}`, h.pin("target"))
	h.publish("reverted")
	env.WaitReady(pinning, selecting)
	close(release)
	env.Eventually("the reverted revision to survive", h.has("s1 latest reverted"))
	first.Stop()
	for id, xr := range map[string]*unstructured.Unstructured{"pin": pinning, "s2": selecting, "target": switching} {
		env.WaitSyncError(xr, "cannot find revision", h.names[id])
		env.Consistently("the XR not to fall back", 0, env.HasField(xr, h.names[id], "spec", "crossplane", "compositionRevisionRef", "name"))
	}

	disabled := env.StartOperator(framework.NoGracePeriod)
	h.publish("s3")
	env.WaitReady(selecting)
	env.Consistently("no collection without the flag", time.Second, h.has("s1 latest reverted s3"))
	disabled.Stop()

	env.StartOperator(collectRevisions)
	env.Eventually("the collection to resume", h.has("s1 reverted s3"))
	env.Delete(old)
	env.Eventually("an event of the other shard's XR to release a revision", h.has("reverted s3"))
}
