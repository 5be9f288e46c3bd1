// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package operator

import (
	"net/http"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// token creates a ServiceAccount in the test's namespace and returns a token for it.
func (env *testEnv) token(name string) string {
	env.T.Helper()
	env.Create(&corev1.ServiceAccount{Namespace: env.Namespace, Name: name})
	cfg, err := env.Cluster.Plane.ServiceAccountConfig(env.T.Context(), env.Namespace, name)
	env.Must(err)
	return cfg.BearerToken
}

func TestMetricsRequireAuthorization(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newEnv(t)
	address := framework.FreeAddress(env.T)
	env.StartOperator(func(o *app.Options, _ *rest.Config) { o.MetricsBindAddress = address })

	url := "https://" + address + "/metrics"
	env.WaitHTTPStatus(url, "", http.StatusUnauthorized)
	env.WaitHTTPStatus(url, env.token("stranger"), http.StatusForbidden)
	if body := env.WaitHTTPStatus(url, env.metricsToken(), http.StatusOK); !strings.Contains(body, "controller_runtime_reconcile_total") {
		t.Errorf("the metrics lack those of the controllers: %.200s", body)
	}
}
