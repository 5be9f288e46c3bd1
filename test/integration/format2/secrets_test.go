// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package format2

import (
	"fmt"
	"maps"
	"strings"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/test/framework/storedtest"
)

// The migration writes these.
const (
	labelLeftover = "crosswatch.io/leftover"
	permanent     = "permanent"
)

// marks are the parts of a kept Secret that the migration changes.
type marks struct {
	KeptFor, Leftover string
	Entries           []string
}

// keptSecrets returns the recorded Secrets with an entry, whether or not they have the label.
func (u upgrade) keptSecrets() storedtest.Objects {
	return u.Stored.OfKind("Secret").Without(func(o *unstructured.Unstructured) bool { return len(entriesOf(o)) == 0 })
}

// waitMigrated waits until each Secret has a label instead of its entries.
func (u upgrade) waitMigrated() {
	for _, secret := range u.keptSecrets().Without(isDeletedEarly) {
		want := marks{KeptFor: entriesOf(secret)[0]}
		switch secret.GetName() {
		case "double-password", "pruned-password": // These have two entries.
			want.KeptFor = permanent
		case "gone-password", "gone-connection": // "recreated-password" is detached too, but a living XR names it.
			want.Leftover = "true"
		}
		u.waitMarks(secret.GetName(), want)
	}
}

func (u upgrade) waitMarks(name string, want marks) {
	u.Eventually("the marks of Secret "+name, func() (bool, string) {
		live := u.Get(u.Stored.Named("Secret", name))
		got := marks{KeptFor: live.GetLabels()[labelKeptFor], Leftover: live.GetLabels()[labelLeftover], Entries: entriesOf(live)}
		return cmp.Equal(got, want), fmt.Sprintf("%+v, want %+v", got, want)
	})
}

// withoutMarks returns copies of the objects without the marks that waitMigrated checks.
func withoutMarks(objects storedtest.Objects) (copies storedtest.Objects) {
	for _, o := range objects {
		o = o.DeepCopy()
		if len(entriesOf(o)) > 0 {
			unstructured.RemoveNestedField(o.Object, "metadata", "labels", labelKeptFor)
			annotations := o.GetAnnotations()
			maps.DeleteFunc(annotations, func(key, _ string) bool { return strings.HasPrefix(key, entryPrefix) })
			o.SetAnnotations(annotations)
		}
		copies = append(copies, o)
	}
	return copies
}

// waitKept waits until the Secrets are migrated and have no owner, and then checks that they have their data.
func (u upgrade) waitKept(names ...string) {
	for _, name := range names {
		u.Eventually("Secret "+name+" to be detached and labeled", func() (bool, string) {
			live := u.Get(u.Stored.Named("Secret", name))
			isMigrated := live.GetLabels()[labelKeptFor] != "" && len(entriesOf(live)) == 0
			return isMigrated && len(live.GetOwnerReferences()) == 0, fmt.Sprint(live.Object["metadata"])
		})
		u.expectData(name)
	}
}

func (u upgrade) expectData(name string) {
	stored := u.Stored.Named("Secret", name)
	u.ExpectIntact(storedtest.Objects{stored})
	u.ExpectEqual(stored, "content", storedtest.ContentOf(stored), storedtest.ContentOf(u.Get(stored)))
}
