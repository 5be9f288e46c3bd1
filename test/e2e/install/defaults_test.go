// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package install

import (
	"context"
	"flag"
	"path/filepath"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

const labelAggregateToCrossplane = "rbac.crossplane.io/aggregate-to-crossplane"

func (c *testCluster) waitAllowed(verb, resource string) {
	c.t.Helper()
	c.eventually(equals("yes"), "auth", "can-i", verb, resource, "--all-namespaces", "--as="+operatorUser)
}

func TestDefaultInstallGrantsCommonKinds(t *testing.T) {
	s := &testCluster{t: t, plane: plane}
	for _, resource := range []string{
		"deployments.apps", "services", "serviceaccounts", "configmaps", "secrets", "leases", "environmentconfigs", "imageconfigs",
	} {
		s.waitAllowed("watch", resource)
		s.waitAllowed("patch", resource)
	}
	// A composed Role can grant only the permissions that the operator holds.
	for _, resource := range []string{"services", "serviceaccounts", "customresourcedefinitions", "compositions"} {
		s.waitAllowed("*", resource)
	}
	s.waitAllowed("delete", "events")
}

func TestCrossplaneAggregationLabelGrantsAccess(t *testing.T) {
	s := &testCluster{t: t, plane: plane}
	s.kubectl("create", "clusterrole", "compose-jobs", "--verb=create", "--resource=jobs.batch")
	s.kubectl("label", "clusterrole", "compose-jobs", labelAggregateToCrossplane+"=true")
	s.waitAllowed("create", "jobs.batch")
}

// Crossplane stores the Operations of a Configuration even if it does not run them.
func TestTakeoverStartsNoOperations(t *testing.T) {
	label.Mark(t, label.Safety)
	if optionsOf(t, podOf(t, replaceDir)).EnableOperations {
		t.Error("the overlay enables Operations")
	}
}

func TestCrossplaneUserRoles(t *testing.T) {
	label.Mark(t, label.Safety)
	s := &testCluster{t: t, plane: plane}
	for role, tc := range map[string]struct{ allowed, denied string }{
		"admin":  {"create rolebindings", "create clusterroles"},
		"edit":   {"create providers", "create rolebindings"},
		"view":   {"list providers", "get secrets"},
		"browse": {"list compositions", "list providers"},
	} {
		as := " --as=" + role
		if role == "admin" {
			as += " --as-group=crossplane:masters"
		} else {
			s.kubectl("create", "clusterrolebinding", "user-"+role, "--clusterrole=crossplane-"+role, "--user="+role)
		}
		s.eventually(equals("yes"), strings.Fields("auth can-i "+tc.allowed+as)...)
		if out, err := plane.Kubectl(t.Context(), strings.Fields("auth can-i "+tc.denied+as)...); !strings.HasPrefix(out, "no") {
			t.Errorf("can crossplane-%s %s? Got %q and error %v, want no", role, tc.denied, out, err)
		}
	}
}

func TestRBACManagerDeploymentMatchesOperator(t *testing.T) {
	for _, dir := range []string{"default", "overlays/dev"} {
		deployment, operator := &appsv1.Deployment{}, podOf(t, dir)
		for _, object := range render(t, dir) {
			if object.GetKind() == "Deployment" && object.GetName() == "crosswatch-rbac-manager" {
				framework.Must(t, runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, deployment))
			}
		}
		container := deployment.Spec.Template.Spec.Containers[0]
		o, flags := app.NewOptions(), flag.NewFlagSet(dir, flag.ContinueOnError)
		o.AddRBACManagerFlags(flags)
		framework.Must(t, flags.Parse(container.Args[1:]))
		if container.Args[0] != app.RBACManagerCommand || container.Image != operator.Spec.Containers[0].Image {
			t.Errorf("config/%s runs %s %q, want the RBAC manager with the operator's image", dir, container.Image, container.Args)
		}
	}
}

func TestTenantLeasesAndDeploymentsDoNotBlockStartup(t *testing.T) {
	label.Mark(t, label.Safety)
	s := newTestCluster(t, "")
	if err := s.plane.ApplyKustomize(t.Context(), filepath.Join(configDir, "default")); err != nil {
		t.Fatal(err)
	}
	createLease := func(namespace string) {
		lease := &coordinationv1.Lease{
			Name: "crossplane-leader-election-core",
			Spec: coordinationv1.LeaseSpec{
				HolderIdentity: new("pod"), RenewTime: new(metav1.NewMicroTime(time.Now().AddDate(70, 0, 0))),
			},
		}
		leases := kubernetes.NewForConfigOrDie(s.plane.AdminConfig()).CoordinationV1().Leases(namespace)
		if _, err := leases.Create(t.Context(), lease, metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
	}

	// The name of this tenant's namespace must not give its objects any meaning.
	const tenant = "crosswatch-system"
	s.kubectl("create", "namespace", tenant)
	createLease(tenant)
	s.kubectl("create", "deployment", "planted", "-n", tenant, "--image=example.org/app")
	s.kubectl("patch", "deployment", "planted", "-n", tenant, "-p", `{"spec":{"template":{"metadata":{"labels":{"pkg.crossplane.io/provider":"a"}}}}}`)
	s.startOperator()
	s.waitConverged("")
	s.stop()

	createLease(crossplaneNamespace)
	o := app.NewOptions()
	o.HealthProbeBindAddress = "0"
	ctx, cancel := context.WithTimeout(t.Context(), framework.Timeout)
	defer cancel()
	if err := app.Run(ctx, s.serviceAccount(), o); err == nil || !strings.Contains(err.Error(), `namespace "crossplane-system"`) {
		t.Errorf("got error %v, want the operator to refuse to start because of Crossplane's Lease", err)
	}
}
