// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package packages

import (
	"fmt"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// withWebhooks returns an option that serves the webhooks. They are unregistered when the test ends,
// because the operators of other tests serve none.
func withWebhooks(env *framework.Env) framework.OperatorOption {
	env.T.Cleanup(func() {
		for _, name := range []string{webhooks.ValidationName, webhooks.DeletionName, webhooks.UsageName} {
			configuration := &admissionv1.ValidatingWebhookConfiguration{Name: name}
			env.Must(env.Client.Patch(framework.CleanupContext(env.T), configuration, client.RawPatch(types.MergePatchType, []byte(`{"webhooks":null}`))))
		}
	})
	address := framework.FreeAddress(env.T)
	return func(o *app.Options, _ *rest.Config) {
		o.WebhookBindAddress, o.WebhookURL = address, "https://"+strings.Replace(address, "127.0.0.1", "localhost", 1)
	}
}

func TestProviderIsProtectedWhileTheOperatorIsDown(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.New(t))
	serve := withWebhooks(p.Env)
	operator := startOperator(p.Env, serve)
	pkg := p.Install(pkgv1.Providers, "provider:v1", p.CRD("Bucket"))
	revision := pkgtest.WaitEstablished(p.Env, pkg)
	bucket := p.CreateResource("Bucket")
	p.WaitAllowed("list", p.Group, "buckets")
	dryRun := func(object client.Object, want func(error) bool) framework.Check {
		return func() (bool, string) {
			err := p.Client.Delete(t.Context(), object, client.DryRunAll)
			return want(err), fmt.Sprint(err)
		}
	}
	p.Eventually("a denial", dryRun(pkg, apierrors.IsForbidden))

	operator.Stop()
	for _, target := range []client.Object{pkg, revision, p.MRD("Bucket")} {
		if err := p.Client.Delete(t.Context(), target); !strings.Contains(fmt.Sprint(err), "providers.crosswatch.io") {
			t.Fatalf("deleting %s returned %v, want a failed call of the webhook", target.GetName(), err)
		}
		p.Must(p.Client.Delete(t.Context(), target, client.DryRunAll, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	}
	p.ExpectSameUID(pkg, revision, bucket)

	t.Log("A confirmed deletion cascades. The revision then waits for its finalizer.")
	p.ConfirmDeletion(pkg)
	p.Must(p.Client.Delete(t.Context(), pkg))
	p.Eventually("the garbage collector to delete the revision", func() (bool, string) { return p.Get(revision).GetDeletionTimestamp() != nil, "" })

	startOperator(p.Env)
	p.WaitDeleted(revision, p.MRD("Bucket"), p.CRD("Bucket"))
}
