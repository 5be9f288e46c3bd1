// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/controllers/inuse"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// The webhook sets a shared resource to orphan, and denies the request. It allows the deletion of one that orphans.
func TestAPIServerRepeatsAdmissionForAnObjectThatADenialHasChanged(t *testing.T) {
	label.Mark(t, label.Real)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "")
		collector := env.AsGarbageCollector()
		shared := &unstructured.Unstructured{Object: env.Provider.Manifest(buckettest.BucketKind, "shared", "db", nil)}
		env.Create(shared)
		env.Provider.Write("db", "rows of db")
		env.MergePatch(shared, `{"metadata":{"labels":{%q:%q},"annotations":{%q:"db"}}}`, xr.LabelKeptFor, shared.GetUID(), v1.AnnotationCompositionResourceName)
		env.WaitReady(shared)
		env.Eventually("a denial", func() (bool, string) {
			err := collector.Delete(t.Context(), shared, client.DryRunAll)
			return strings.Contains(fmt.Sprint(err), "is kept"), fmt.Sprint(err)
		})

		env.Must(collector.Delete(t.Context(), shared))
		env.Eventually("the deletion", env.Gone(shared))
		env.ExpectData("db")
	})
}

func TestAPIServerCallsWebhooksOnlyWhileAnOperatorRuns(t *testing.T) {
	label.Mark(t, label.Real)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "")
		x := env.Start(map[string]any{"db": env.Database("db")}, "db")
		db, unprotected := env.Managed("db"), env.ConfigMap("unprotected", nil, nil)
		env.Create(unprotected)
		env.ExpectDeletionDenied(db)
		env.Eventually("a denial by the admission policy", func() (bool, string) {
			message := env.WaitDeletionDenied(x)
			return strings.Contains(message, inuse.DataName), message
		})

		env.Cluster.Operator.RestartAfter(func() {
			if err := env.Client.Delete(t.Context(), db); !framework.IsUnchecked(err) {
				t.Errorf("deleting the database: got the error %v, want a failed call of the webhook", err)
			}
			env.ExpectDeletionDenied(x)
			env.Must(env.Client.Delete(t.Context(), unprotected))
		})
		env.ExpectDeletionDenied(db)
		env.ExpectData("db")
	})
}
