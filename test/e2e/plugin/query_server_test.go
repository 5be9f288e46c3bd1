// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/plugin/queryclient"
	"github.com/crosswatch-io/crosswatch/internal/query"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/certificates"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// bypassAPIServer returns a copy of cfg that connects directly to the shared operator.
func bypassAPIServer(env *framework.Env, cfg *rest.Config) *rest.Config {
	secret := &corev1.Secret{}
	env.Must(env.Client.Get(env.T.Context(), client.ObjectKey{Namespace: installation.Namespace, Name: webhooks.SecretName}, secret))
	cfg = rest.CopyConfig(cfg)
	cfg.Host, cfg.ServerName, cfg.CAData = "https://"+sharedOperator.queryAddress, query.ServerName(installation.Namespace), secret.Data["ca.crt"]
	return cfg
}

func TestQueryAuthentication(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	env := framework.New(t)
	admin, tenant := env.Cluster.Plane.AdminConfig(), userConfig(env, "tenant")
	reader := userConfig(env, "reader", rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"configmaps"}, Verbs: []string{"get"}})
	anonymous, invalidToken, fakeProxy := rest.AnonymousClientConfig(admin), rest.AnonymousClientConfig(admin), rest.AnonymousClientConfig(admin)
	invalidToken.BearerToken = "invalid"
	ca, err := certificates.NewCA("front-proxy-ca")
	env.Must(err)
	issued, err := ca.Issue(certificates.Request{Name: controlplane.FrontProxyName})
	env.Must(err)
	fakeProxy.CertData, fakeProxy.KeyData = issued.Certificate, issued.Key
	proxied := http.Header{"X-Remote-User": {"admin"}, "X-Remote-Group": {user.SystemPrivilegedGroup}}
	forwarded := http.Header{"Crosswatch-Forwarded-User": {query.EncodeToken(user.DefaultInfo{Name: "admin", Groups: []string{user.SystemPrivilegedGroup}})}}

	status := func(cfg *rest.Config, header http.Header) (code int) {
		request := kubernetes.NewForConfigOrDie(cfg).RESTClient().Post().AbsPath(v1alpha1.DependentsQueries.Path()).
			Body(fmt.Appendf(nil, `{"spec":{"object":{"apiVersion":"v1","kind":"ConfigMap","namespace":%q,"name":"a"}}}`, env.Namespace))
		for key, values := range header {
			request.SetHeader(key, values...)
		}
		request.Do(t.Context()).StatusCode(&code)
		return code
	}
	for name, tc := range map[string]struct {
		cfg                *rest.Config
		header             http.Header
		aggregated, direct int
	}{
		"authorized user":                    {reader, nil, 201, 201},
		"anonymous":                          {anonymous, nil, 403, 401},
		"invalid token":                      {invalidToken, nil, 401, 401},
		"anonymous with proxy headers":       {anonymous, proxied, 403, 401},
		"anonymous with a forwarded user":    {anonymous, forwarded, 403, 401},
		"proxy certificate of another CA":    {fakeProxy, proxied, 401, 401},
		"user certificate and proxy headers": {admin, proxied, 201, 401},
		"tenant with proxy headers":          {tenant, proxied, 403, 403},
		"tenant with a forwarded user":       {tenant, forwarded, 403, 403},
	} {
		aggregated, direct := status(tc.cfg, tc.header), status(bypassAPIServer(env, tc.cfg), tc.header)
		if aggregated != tc.aggregated || direct != tc.direct {
			t.Errorf("%s: status %d through the API server and %d directly, want %d and %d", name, aggregated, direct, tc.aggregated, tc.direct)
		}
	}

	// Only the group system:authenticated may create queries, and only a forwarded user can lack it.
	operator, err := env.Cluster.OperatorConfig(t.Context())
	env.Must(err)
	for group, want := range map[string]int{user.AllAuthenticated: http.StatusCreated, "other": http.StatusForbidden} {
		identity := query.EncodeToken(user.DefaultInfo{Name: "system:serviceaccount:" + env.Namespace + ":reader", Groups: []string{group}})
		if got := status(bypassAPIServer(env, operator), http.Header{"Crosswatch-Forwarded-User": {identity}}); got != want {
			t.Errorf("a direct query of a reader in group %s returned status %d, want %d", group, got, want)
		}
	}
}

// leaseRollback simulates an etcd restore by replaying the first Lease that an operator read.
type leaseRollback struct {
	first  atomic.Pointer[[]byte]
	replay atomic.Bool
	reads  atomic.Int32
	starts atomic.Int32 // each start of the manager lists Crossplane's Lease
}

func (l *leaseRollback) wrap(next http.RoundTripper) http.RoundTripper {
	return framework.RoundTripperFunc(func(r *http.Request) (*http.Response, error) {
		response, err := next.RoundTrip(r)
		if strings.HasSuffix(r.URL.Path, "/crossplane-system/leases") && l.starts.Add(1) > 1 {
			l.replay.Store(false)
		}
		if err != nil || r.Method != http.MethodGet || !strings.Contains(r.URL.Path, "/leases/") {
			return response, err
		}
		body, err := io.ReadAll(response.Body)
		_ = response.Body.Close()
		l.first.CompareAndSwap(nil, &body)
		served := body
		// Alternate, so that the elector sees a newer version before the old one.
		if l.replay.Load() && l.reads.Add(1)%2 == 0 {
			served = *l.first.Load()
		}
		response.Body = io.NopCloser(bytes.NewReader(served))
		return response, err
	})
}

// This test is not parallel, because it replaces the shared operator.
func TestQueryStandbyAndFailover(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.New(t)
	var blocked atomic.Bool
	released := make(chan struct{})
	release := sync.OnceFunc(func() { close(released) })
	defer release()
	kind := defineQueriedKind(env, "Forwarded", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		if blocked.Load() {
			<-released
		}
		return specAsScript(req)
	})
	spec := v1alpha1.DependentsSpec{Object: configMapReference(env, "settings")}
	env.WaitReady(env.CreateXR(kind, "a", requiringSpec(spec.Object)))
	admin := newQueryClient(env, env.Cluster.Plane.AdminConfig())
	waitForPage := func(what string, items int, partial bool) {
		env.Eventually(what, func() (bool, string) {
			page, err := admin.Dependents(t.Context(), spec)
			return err == nil && len(page.Items) == items && page.Partial == partial, fmt.Sprint(page, err)
		})
	}
	// startReplica starts a replica and routes all queries to it.
	startReplica := func(options ...framework.OperatorOption) *framework.Operator {
		address, err := env.Cluster.RouteQueryAPI(t.Context())
		env.Must(err)
		replica := env.StartOperator(append(options, func(o *app.Options, _ *rest.Config) {
			o.LeaderElect, o.LeaderElectRetryPeriod, o.QueryBindAddress = true, 200*time.Millisecond, address
		})...)
		env.Must(env.Cluster.WaitForQueryAPI(t.Context()))
		return replica
	}

	sharedOperator.Stop()
	defer func() {
		for _, replica := range env.Operators {
			replica.Stop()
		}
		env.Must(startSharedOperator(t.Context(), env.Cluster))
	}()
	if _, err := admin.Dependents(t.Context(), spec); !errors.Is(err, queryclient.ErrUnavailable) {
		t.Errorf("error without replicas = %v, want ErrUnavailable", err)
	}

	leader := startReplica()
	waitForPage("the leader to respond", 1, false)
	rollback := &leaseRollback{}
	startReplica(func(_ *app.Options, cfg *rest.Config) { cfg.Wrap(rollback.wrap) })
	env.Eventually("the standby to read the Lease", func() (bool, string) { return rollback.first.Load() != nil, "" })
	waitForPage("the standby to forward", 1, false)

	rollback.replay.Store(true)
	env.Eventually("the standby to restart its manager", func() (bool, string) { return rollback.starts.Load() > 1, "" })
	env.Must(env.Cluster.WaitForQueryAPI(t.Context()))
	waitForPage("the restarted standby to forward", 1, false)
	// The API server can briefly mark the APIService as unavailable after the restart.
	tenant := newQueryClient(env, userConfig(env, "tenant"))
	env.Eventually("the leader to deny the original user of a forwarded query", func() (bool, string) {
		_, err := tenant.Dependents(t.Context(), spec)
		if errors.Is(err, queryclient.ErrUnavailable) {
			return false, err.Error()
		}
		if !apierrors.IsForbidden(err) || !strings.Contains(err.Error(), `:tenant" cannot get configmaps`) {
			t.Errorf("error of a forwarded query = %v, want Forbidden", err)
		}
		return true, ""
	})

	blocked.Store(true)
	leader.Stop()
	waitForPage("a partial result from the new leader", 0, true)
	release()
	waitForPage("a complete result from the new leader", 1, false)
}
