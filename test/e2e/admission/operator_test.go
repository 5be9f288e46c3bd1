// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package admission

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// operator is a running operator that uses its own ServiceAccount and serves webhooks.
type operator struct {
	*framework.Operator

	t      *testing.T
	url    string // webhook base URL
	probes string // health probe address
}

// startOperator runs an operator until it is stopped or the test ends.
func startOperator(t *testing.T, settings ...framework.OperatorOption) *operator {
	t.Helper()
	framework.UsesRealServer(t)
	cfg, err := cluster.OperatorConfig(t.Context())
	framework.Must(t, err)
	addr := framework.FreeAddress(t)
	op := &operator{t: t, url: "https://localhost:" + portOf(t, addr), probes: framework.FreeAddress(t)}
	o := framework.OperatorOptions()
	o.HealthProbeBindAddress = op.probes
	o.WebhookBindAddress, o.WebhookURL = addr, op.url
	o.StatusInterval = 200 * time.Millisecond
	o.SweepInterval = 200 * time.Millisecond
	o.AllowDevelopmentFunctions = true
	for _, set := range settings {
		set(&o, cfg)
	}
	op.Operator = framework.RunOperator(cfg, o, t.Errorf)
	t.Cleanup(op.Stop)
	return op
}

// waitForWebhooks waits until the API server calls this operator's validation webhooks and the
// deletion webhook covers the given resources.
func (o *operator) waitForWebhooks(resources ...string) {
	o.t.Helper()
	framework.Eventually(o.t, "the webhooks to be configured", func() (bool, string) {
		validation, deletion := configuration(o.t, webhooks.ValidationName), configuration(o.t, webhooks.DeletionName)
		ok := len(validation) > 0 && strings.HasPrefix(urlOf(validation[0]), o.url)
		if len(resources) > 0 {
			ok = ok && len(deletion) > 0 && strings.HasPrefix(urlOf(deletion[0]), o.url)
		}
		for _, resource := range resources {
			ok = ok && covers(deletion, resource)
		}
		return ok, fmt.Sprint(validation, deletion)
	})
	// The API server loads webhook configurations asynchronously.
	var counter warningCounter
	user := newWarningClient(o.t, &counter)
	framework.Eventually(o.t, "the validation webhook to be called", func() (bool, string) {
		err := user.Create(o.t.Context(), overlappingPolicy(), client.DryRunAll)
		return err == nil && counter.count.Load() > 0, fmt.Sprint(err)
	})
}

// overlappingPolicy returns a WatchPolicy that causes an admission warning.
func overlappingPolicy() *v1alpha1.WatchPolicy {
	p := &v1alpha1.WatchPolicy{Spec: v1alpha1.WatchPolicySpec{Kinds: []v1alpha1.KindSelector{{Kind: "Event"}}}}
	p.Name = "more-events"
	return p
}

func urlOf(w admissionv1.ValidatingWebhook) string {
	if w.ClientConfig.URL == nil {
		return ""
	}
	return *w.ClientConfig.URL
}

func covers(all []admissionv1.ValidatingWebhook, resource string) bool {
	return slices.ContainsFunc(all, func(w admissionv1.ValidatingWebhook) bool {
		return slices.ContainsFunc(w.Rules, func(r admissionv1.RuleWithOperations) bool { return slices.Contains(r.Resources, resource) })
	})
}

func configuration(t *testing.T, name string) []admissionv1.ValidatingWebhook {
	t.Helper()
	c := &admissionv1.ValidatingWebhookConfiguration{}
	framework.Must(t, cluster.Admin.Get(t.Context(), client.ObjectKey{Name: name}, c))
	return c.Webhooks
}

// ready returns the result and body of /readyz.
func (o *operator) ready() (ok bool, output string) {
	o.t.Helper()
	code, body := framework.HTTPGet(o.t, "http://"+o.probes+"/readyz?verbose", "")
	return code == http.StatusOK, body
}

func portOf(t *testing.T, address string) string {
	t.Helper()
	_, port, err := net.SplitHostPort(address)
	framework.Must(t, err)
	return port
}

// warningCounter counts the warnings that a client receives.
type warningCounter struct{ count atomic.Int64 }

func (w *warningCounter) HandleWarningHeaderWithContext(context.Context, int, string, string) {
	w.count.Add(1)
}

// newWarningClient returns an admin client that counts warnings.
func newWarningClient(t *testing.T, counter *warningCounter) client.Client {
	t.Helper()
	cfg := cluster.Plane.AdminConfig()
	cfg.WarningHandlerWithContext = counter
	user, err := client.New(cfg, client.Options{Scheme: cluster.Scheme})
	framework.Must(t, err)
	return user
}
