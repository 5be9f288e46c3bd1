// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

func TestBudgetWithoutAnXRDIsReported(t *testing.T) {
	env := scenario.Declared{Env: framework.Parallel(t)}
	xrd := framework.XRD("Unbudgeted", v1.ScopeNamespaced, framework.OpenSchema)
	budget := &v1alpha1.DeletionBudget{ObjectMeta: metav1.ObjectMeta{Name: xrd.Name}}
	env.Create(budget)
	command := []string{"patch", "deletionbudget", budget.Name, "--dry-run=server", "--type=merge", "-p", `{"spec":{"maxDeletions":1}}`}
	env.Eventually("a warning", env.Prints(`Warning: XRD "`+xrd.Name+`" does not exist`, command...))
	env.WaitCondition(budget, "Accepted", "False", "DefinitionNotFound")

	env.Create(xrd)
	env.WaitCondition(budget, "Accepted", "True", "BudgetActive")
	if output := env.Output(command...); strings.Contains(output, "Warning") {
		t.Errorf("got %q, want no warning", output)
	}

	env.Delete(xrd)
	env.WaitCondition(budget, "Accepted", "False", "DefinitionNotFound")
}
