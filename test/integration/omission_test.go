// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

func TestXRExplainsHowToSaveADesiredResourceThatIsTerminating(t *testing.T) {
	env := newOmissionEnv(t, framework.AppKind, "0s")
	// The pipeline sets the policies, so an apply would undo the remedy.
	x := env.start(map[string]any{"db": env.provider.Manifest(buckettest.BucketKind, "", "db", env.ParseYAML(`managementPolicies: ["*"]`))}, "db")
	db, unblock := env.managed("db"), env.provider.BlockDeletion("db")
	env.omit("db")
	env.prune(x, env.waitHeld(x, "db Protected Destroys"))
	env.WaitCondition(db, "Ready", "False", "Deleting")

	env.omit()
	message := env.WaitCondition(x, "Ready", "False", commonv1.ReasonWaiting)
	command := regexp.MustCompile("being deleted.*`kubectl (.*)`").FindStringSubmatch(message)
	if command == nil {
		t.Fatalf("the Ready condition has no remedy: %s", message)
	}
	// The operator sees the patch before the provider acts on it.
	env.MergePatch(db, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
	env.waitPaused(db)
	_, err := env.Cluster.Plane.Kubectl(t.Context(), strings.Fields(strings.ReplaceAll(command[1], "'", ""))...)
	env.Must(err)
	env.Settle()
	unblock()
	env.MergePatch(db, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
	env.WaitCondition(db, "Ready", "True", "Available")
	env.WaitReady(x)
	env.expectData("db")
}

func TestUsageThatIsOmittedWithAHeldResourceSurvivesTheRevert(t *testing.T) {
	env := newOmissionEnv(t, framework.AppKind, "0s")
	db, network := env.provider.Object(buckettest.BucketKind, "db", "", nil), env.provider.Object(buckettest.CacheKind, "network", "", nil)
	usage := &unstructured.Unstructured{Object: env.ParseYAML(`{apiVersion: protection.crossplane.io/v1beta1, kind: Usage, metadata: {namespace: %s, name: usage},
		spec: {replayDeletion: true, of: {apiVersion: %s, kind: Cache, resourceRef: {name: network}}, by: {apiVersion: %s, kind: Bucket, resourceRef: {name: db}}}}`,
		env.Namespace, network.GetAPIVersion(), db.GetAPIVersion())}
	x := env.start(map[string]any{"db": db.Object, "network": network.Object, "usage": usage.Object}, "db", "network")
	env.WaitCondition(usage, "Ready", "True", "Available")
	before := []*unstructured.Unstructured{env.Get(db), env.Get(network), env.Get(usage)}

	held := []string{"db Protected Destroys", "network Together Destroys", "usage Together Deletes"}
	env.omit("db", "network", "usage")
	env.waitHeld(x, held...)
	env.expectData("db", "network")
	env.WaitReady(x)
	env.omit()
	env.waitHeld(x)
	env.expectData("db", "network")
	env.expectIntact(before...)
	if err := env.Client.Delete(t.Context(), network, client.DryRunAll); !apierrors.IsConflict(err) {
		t.Errorf("deleting the used resource returned %v, want a conflict", err)
	}

	env.omit("db", "network", "usage")
	env.prune(x, env.waitHeld(x, held...))
	env.Eventually("the using resource to be destroyed first", func() (bool, string) {
		got := env.provider.Destroyed()
		return slices.Equal(got, []string{"db", "network"}), fmt.Sprint(got)
	})
	env.Eventually("the Usage to be deleted", env.Gone(usage))
}
