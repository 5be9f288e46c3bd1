// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/opstest"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
)

// Backups contain the annotation, so its name must not change.
const resultAnnotation = "crosswatch.io/operation-result"

// restoreOperation replaces an Operation with its backup.
func restoreOperation(f *opstest.Fixture, op *unstructured.Unstructured) *unstructured.Unstructured {
	f.T.Helper()
	restored := asBackedUp(f.Get(op))
	f.Delete(op)
	f.Create(restored)
	return restored
}

func TestFinishedOperationStaysFinishedAfterARestore(t *testing.T) {
	label.Mark(t, label.Safety)
	f := newOperationFixture(t)
	succeeded := f.CreateKind("Operation", "succeeded", opstest.Steps(opstest.PlainStep))
	failed := f.CreateKind("Operation", "failed", "retryLimit: 1", opstest.Steps(opstest.Step("one", opstest.Fatal, "")))
	f.WaitSucceeded(succeeded)
	f.WaitFailed(failed)
	finishedAt := f.Condition(succeeded, "Succeeded")["lastTransitionTime"]
	for range 2 {
		succeeded, failed = restoreOperation(f, succeeded), restoreOperation(f, failed)
		f.WaitSucceeded(succeeded)
		f.WaitFailed(failed)
		f.Expect("calls", f.Function.TotalCalls(), 2)
	}
	f.Expect("the time of the result", f.Condition(succeeded, "Succeeded")["lastTransitionTime"], finishedAt)
	f.ExpectContains(f.WaitFailed(failed), resultAnnotation)

	t.Log("A copy with another name runs.")
	copied := asBackedUp(f.Get(succeeded))
	copied.SetName(succeeded.GetName() + "-copy")
	f.Create(copied)
	f.WaitSucceeded(copied)
	f.Expect("calls", f.Function.TotalCalls(), 3)

	t.Log("So does one of the same name without the annotation.")
	again := asBackedUp(f.Get(failed))
	unstructured.RemoveNestedField(again.Object, "metadata", "annotations", resultAnnotation)
	f.Delete(failed)
	f.Create(again)
	f.ExpectContains(f.WaitFailed(again), "disk full")
}

func TestUnfinishedOperationRunsAfterARestore(t *testing.T) {
	label.Mark(t, label.Safety)
	f := newOperationFixture(t)
	release := f.BlockCalls()
	op := f.CreateKind("Operation", "op", opstest.Steps(opstest.PlainStep))
	f.WaitCalls(1)
	op = restoreOperation(f, op)
	f.WaitCalls(2)
	release()
	f.WaitSucceeded(op)
}

// An Operation that finished under an earlier version or under Crossplane has only its status.
func TestOperationThatFinishedWithoutARecordGetsOne(t *testing.T) {
	label.Mark(t, label.Safety)
	f := newOperationFixture(t)
	op := f.CreateKind("Operation", "op", opstest.Steps(opstest.PlainStep))
	f.WaitSucceeded(op)
	f.Patch(op, "metadata: {annotations: null}")
	f.Eventually("the record", func() (bool, string) {
		annotations := f.Get(op).GetAnnotations()
		return annotations[resultAnnotation] != "", fmt.Sprint(annotations)
	})
	f.WaitSucceeded(restoreOperation(f, op))
	f.Expect("calls", f.Function.TotalCalls(), 1)
}

func TestPackageDoesNotRerunItsRestoredOperation(t *testing.T) {
	label.Mark(t, label.Safety)
	f := newOperationFixture(t)
	p := pkgtest.NewPublisher(f.Env)
	op := f.Build("Operation", "op", opstest.Steps(opstest.PlainStep))
	pkg := p.Install(pkgv1.Configurations, "platform:v1", op)
	revision := pkgtest.WaitEstablished(f.Env, pkg)
	f.WaitSucceeded(op)
	backup := asBackedUp(f.Get(op))
	f.Delete(pkg)
	p.WaitDeleted(revision, op)

	f.Create(backup)
	pkg = pkgtest.Install(f.Env, pkgv1.Configurations, pkg.GetName(), pkg.CommonSpec().Package)
	p.WaitControlledBy(pkgtest.WaitEstablished(f.Env, pkg), op)
	f.WaitSucceeded(op)
	f.Expect("calls", f.Function.TotalCalls(), 1)
}
