// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
)

// The admission policy repeats the operator's rule in CEL.
func TestAdmissionPolicyAndOperatorGiveTheSameDenial(t *testing.T) {
	env := holdtest.New(t, framework.AppKind, "")
	resources := map[string]any{"cache": env.Cache("cache")}
	for _, name := range []string{"a", "b", "c", "d"} {
		resources[name] = env.Database(name)
	}
	x := env.Start(resources, "a", "b", "c", "d")
	env.Eventually("all databases in the status", env.HasField(x, int64(4), "status", xr.FieldRecords, "protectedData", "count"))

	want := protection.NewRules(nil).Denial(env.Get(x), nil, "")
	if !strings.Contains(want, " and 1 more. ") {
		t.Fatalf("got the denial %q, want one that counts the fourth database", want)
	}
	env.Eventually("the denial "+want, func() (bool, string) {
		err := env.Client.Delete(t.Context(), x, client.DryRunAll)
		return apierrors.IsForbidden(err) && strings.HasSuffix(err.Error(), "'crosswatch-protected-data' denied request: "+want), fmt.Sprint(err)
	})

	env.MergePatch(x, `{"metadata":{"annotations":{"crosswatch.io/allow-deletion":"True"}}}`)
	want = protection.NewRules(nil).Denial(env.Get(x), nil, "")
	if got := env.ExpectDeletionDenied(x); !strings.HasSuffix(got, want) || !strings.HasSuffix(want, `"True"`) {
		t.Errorf("got the denial %q, want %q, which must name the annotation's value", got, want)
	}
	env.Must(env.Client.Delete(t.Context(), x, client.DryRunAll, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	env.ConfirmDeletion(x)
	env.Must(env.Client.Delete(t.Context(), x, client.DryRunAll))
}

func TestDenialSaysWhatStaysIfAllProtectedResourcesOrphan(t *testing.T) {
	env := holdtest.NewAccess(t, framework.XTeamKind)
	bucket := func(name string) map[string]any {
		return env.Provider.Manifest(buckettest.ClusterBucketKind, env.Namespace+"-"+name, name, nil)
	}
	withNested := func(inner map[string]any) map[string]any {
		resources := map[string]any{"db": holdtest.Orphaning(bucket("db")), "reader": env.Login(buckettest.ClusterLoginKind, "reader")}
		return env.Nest(resources, env.Namespace, map[string]any{"inner": inner})
	}
	claim := env.Start(withNested(bucket("inner")), "db", "inner")
	waitDenial := func(text string) (message string) {
		env.Eventually("the same denial from the policy and the operator, with "+text, func() (bool, string) {
			message = protection.NewRules(nil).Denial(env.Get(claim), nil, "")
			err := env.Client.Delete(t.Context(), claim, client.DryRunAll)
			return strings.Contains(message, text) && strings.HasSuffix(fmt.Sprint(err), "denied request: "+message), fmt.Sprint(err)
		})
		return message
	}
	names := fmt.Sprintf("Bucket/%s-db, Bucket/%[1]s-inner", env.Namespace)
	waitDenial("may contain data: " + names)

	env.Desire(claim, withNested(holdtest.Orphaning(bucket("inner"))))
	message := waitDenial("would keep the external resources and the Secrets of " + names)
	for text, want := range map[string]bool{"logins": true, "administrator": true, "--all-resources": true, "allow-deletion=true": true, "destroy": false, "data": false} {
		if strings.Contains(message, text) != want {
			t.Errorf("the denial mentions %q: got %t, want %t: %s", text, !want, want, message)
		}
	}
	env.MergePatch(claim, `{"metadata":{"annotations":{"crosswatch.io/allow-deletion":"yes"}}}`)
	waitDenial(`"yes"`)

	env.Must(env.DeleteConfirmed(claim))
	env.WaitRevoked("reader")
	env.WaitManaged(0)
	env.ExpectData("db", "inner")
}
