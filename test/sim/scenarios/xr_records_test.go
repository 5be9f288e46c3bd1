// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/releasetest"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

func TestXRListsNestedDeletionsAndHidesThemFromItsPipeline(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.BucketKind)
		const isLarge = `not (xr "spec.small")`
		claimed := installation.Composition(framework.XTeamKind, env.TemplateStep(
			releasetest.LineIf(isLarge, fmt.Sprintf("replica: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: %s, name: replica}}", env.Namespace))))
		claimed.Name = env.Namespace
		rollouttest.ShortenGracePeriod(claimed)
		env.Create(claimed)
		exempt(env.Env.Env, "replica") // The replica is omitted together with the data.
		const small = `small: "{{xr "spec.small"}}"`
		parent := env.DefineTemplate("parent", "{{uncached}}", releasetest.NestedLine(env.DefineTemplate("inner", releasetest.LineIf(isLarge, releasetest.DataLine)), small),
			fmt.Sprintf("claim: {apiVersion: %s, kind: Team, metadata: {name: team}, spec: {compositionRef: {name: %s}, %s}}", framework.TeamKind.GroupVersion(), claimed.Name, small),
			`status: {value: "{{xr "spec.value"}}", crosswatch: {deletions: [{apiVersion: v1, kind: Secret, name: forged, resourceName: forged, state: Done}]}}`)
		root := env.CreateXR(framework.AppKind, "root", framework.ComposedBy(parent.Name))
		key := client.ObjectKeyFromObject(root)
		env.Data.Provider.Write("root-nested-data", "rows of root-nested-data")
		env.WaitUID(env.ConfigMap("replica", nil, nil))
		env.Data.WaitHealthy(root)

		env.MergePatch(root, `{"spec": {"small": "true"}}`)
		want := []string{"data of App/root-nested: AwaitsPrune, protected: true", "replica of Team/team: Done, protected: false"}
		isListed := func() (bool, string) {
			var got []string
			for _, d := range xr.New(env.Get(root), false).Records().Deletions {
				got = append(got, fmt.Sprintf("%s of %s: %s, protected: %t", d.ResourceName, d.Of, d.State, d.Protected))
			}
			slices.Sort(got)
			return slices.Equal(got, want), fmt.Sprintf("%q", got)
		}
		env.Eventually("the nested deletions, without the pipeline's entry", isListed)

		t.Log("The pipeline does not receive the records.")
		env.MergePatch(root, `{"spec": {"value": "later"}}`)
		env.Eventually("another pipeline run", env.HasField(root, "later", "status", "value"))
		for _, req := range env.Server.Requests(key) {
			if records, found, _ := unstructured.NestedFieldNoCopy(respond.Observed(req), "status", xr.FieldRecords); found {
				t.Fatalf("the pipeline received %v", records)
			}
		}

		// The XRDs and policies of other tests also enqueue an XR that has a hold, so one attempt may see calls.
		env.Eventually("a write of the records that causes no function call", func() (bool, string) {
			env.Settle()
			calls := env.Server.Calls(key)
			patch := fmt.Appendf(nil, `{"status": {"crosswatch": {"healthLostAt": %q}}}`, time.Now().UTC().Format(metav1.RFC3339Micro))
			env.Must(env.Client.Status().Patch(t.Context(), root, client.RawPatch(types.MergePatchType, patch)))
			env.Settle()
			calls = env.Server.Calls(key) - calls
			return calls == 0, fmt.Sprint(calls, " calls")
		})
	})
}
