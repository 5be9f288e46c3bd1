// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package format2

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/opstest"
	"github.com/crosswatch-io/crosswatch/test/framework/storedtest"
)

// The recording contains these names, so they cannot change.
const (
	labelKeptFor = "crosswatch.io/kept-for"
	entryPrefix  = "kept-for.crosswatch.io/"
)

// entriesOf returns the UIDs of the managed resources that a Secret's annotations name.
func entriesOf(secret *unstructured.Unstructured) (uids []string) {
	for _, key := range slices.Sorted(maps.Keys(secret.GetAnnotations())) {
		if uid, ok := strings.CutPrefix(key, entryPrefix); ok {
			uids = append(uids, uid)
		}
	}
	return uids
}

// TestRecord wrote the recording, and is the template for that of a later format.
func TestRecord(t *testing.T) {
	storedtest.SkipIfRecorded(t, recording)
	r := recorder{storedtest.New(t, recording)}
	r.Record(func() {
		r.createComposites()
		r.addSecondEntries()
		r.deleteComposites()
		r.shareBucket()
		r.Apply("operation")
		(&opstest.Fixture{Env: r.Env.Env}).WaitSucceeded(r.Object(opsv1alpha1.GroupVersion.WithKind("Operation"), "rotate"))
	}, "gone-db", "pruned-other")
}

type recorder struct{ *storedtest.Env }

func (r recorder) createComposites() {
	for _, input := range []string{"platform", "composites", "gone", "recreated"} {
		r.Apply(input)
	}
	for _, name := range []string{"single", "background", "foreground", "double", "pruned", "first", "second", "gone", "recreated"} {
		r.WaitHealthy(r.Composite("App", name))
	}
	r.WaitHealthy(r.Composite("Team", "payments"))
	r.Must(r.Cluster.RestartGarbageCollector(r.T.Context()))
	r.Settle()
}

// addSecondEntries leaves each Secret's label with the resource "db", which had the first entry.
func (r recorder) addSecondEntries() {
	for _, name := range []string{"double", "pruned"} {
		r.waitEntries(name+"-password", 1)
		r.MergePatch(r.Composite("App", name), `{"spec": {"omit": null}}`)
		r.waitEntries(name+"-password", 2)
		r.WaitReady(r.Object(buckettest.BucketKind, name+"-other"))
		r.WaitHealthy(r.Composite("App", name))
	}
	pruned := r.Composite("App", "pruned")
	r.MergePatch(pruned, `{"spec": {"omit": ["other"]}}`)
	holds := holdtest.Fixture{Env: r.Env.Env}
	holds.Prune(pruned, holds.WaitHeld(pruned, "other Protected Orphans"))
	r.Eventually("the prune", r.Gone(r.Object(buckettest.BucketKind, "pruned-other")))
	holds.WaitHeld(pruned)
}

func (r recorder) deleteComposites() {
	for _, name := range []string{"gone", "recreated"} {
		r.Delete(r.Composite("App", name))
		r.Eventually("the deletion of the resource", r.Gone(r.Object(buckettest.BucketKind, name+"-db")))
	}
	for _, name := range []string{"gone-password", "gone-connection", "recreated-password"} {
		r.Eventually("no owner of "+name, r.HasField(r.PlainSecret(name, nil), nil, "metadata", "ownerReferences"))
	}
	r.Apply("recreated")
	r.WaitHealthy(r.Composite("App", "recreated"))
}

// shareBucket confirms the other XR's external name, because the operator refuses to create such a pair.
func (r recorder) shareBucket() {
	const externalName = `{"metadata": {"annotations": {"crossplane.io/external-name": "shared"}}}`
	second := r.Composite("App", "second")
	r.MergePatch(second, `{"spec": {"resources": {"db": %s}}}`, externalName)
	r.WaitSyncError(second, "external name")
	r.MergePatch(r.Object(buckettest.BucketKind, "second-db"), externalName)
	for _, name := range []string{"second", "first"} {
		db := r.Object(buckettest.BucketKind, name+"-db")
		r.Eventually("the label of "+db.GetName(), r.HasField(db, string(r.WaitUID(db)), "metadata", "labels", labelKeptFor))
		r.WaitHealthy(r.Composite("App", name))
	}
}

func (r recorder) waitEntries(secret string, count int) {
	r.Eventually(fmt.Sprintf("%d entries of %s", count, secret), func() (bool, string) {
		entries := entriesOf(r.Get(r.PlainSecret(secret, nil)))
		return len(entries) == count, fmt.Sprint(entries)
	})
}
