// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package install

import (
	"flag"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
)

// deployments lists the directories under config that contain the operator's Deployment.
var deployments = []string{"default", "overlays/dev", "overlays/ha"}

func TestNamespaceAdmitsPods(t *testing.T) {
	for _, dir := range deployments {
		t.Run(dir, func(t *testing.T) {
			pod, err := dryRun(t, podOf(t, dir))
			if err != nil {
				t.Fatalf("the namespace rejects the operator's pod: %v", err)
			}
			if got, want := *pod.Spec.Priority, int32(1_000_000_000); got != want {
				t.Errorf("priority: got %d, want %d", got, want)
			}
			if !mountsToken(pod) {
				t.Error("the pod gets no token of its ServiceAccount")
			}
		})
	}
}

// Some providers need a privileged pod, which Crossplane's namespace admits.
func TestNamespaceHasOnlyTheUsersPodSecurityLevel(t *testing.T) {
	const enforce = "pod-security.kubernetes.io/enforce"
	pod := podOf(t, "default")
	pod.Spec.HostPID = true
	if _, err := dryRun(t, pod); err != nil {
		t.Errorf("a pod in the host's PID namespace is rejected: %v", err)
	}

	kubectl(t, "label", "namespace", namespace, enforce+"=baseline")
	defer kubectl(t, "label", "namespace", namespace, enforce+"-")
	for _, side := range []string{"--server-side=false", "--server-side=true"} {
		out := kubectl(t, "apply", side, "--dry-run=server", "-f", configDir+"/rbac/namespace.yaml", "-o", "yaml")
		if !strings.Contains(out, enforce+": baseline") {
			t.Errorf("apply %s removes the user's level:\n%s", side, out)
		}
	}
}

// TestOperatorPodMeetsTheRestrictedLevel also loosens the pod, to show that the level is enforced.
func TestOperatorPodMeetsTheRestrictedLevel(t *testing.T) {
	const restricted = "restricted"
	kubectl(t, "create", "namespace", restricted)
	kubectl(t, "label", "namespace", restricted, "pod-security.kubernetes.io/enforce=restricted")
	kubectl(t, "create", "serviceaccount", name, "--namespace", restricted)
	for _, dir := range deployments {
		pod := podOf(t, dir)
		pod.Namespace = restricted
		if _, err := dryRun(t, pod); err != nil {
			t.Errorf("config/%s: %v", dir, err)
		}
	}
	loosen := map[string]func(*corev1.Pod){
		"may run as root":      func(p *corev1.Pod) { p.Spec.SecurityContext.RunAsNonRoot = nil },
		"may make any syscall": func(p *corev1.Pod) { p.Spec.SecurityContext.SeccompProfile = nil },
		"keeps capabilities":   func(p *corev1.Pod) { p.Spec.Containers[0].SecurityContext.Capabilities = nil },
		"may gain privileges":  func(p *corev1.Pod) { p.Spec.Containers[0].SecurityContext.AllowPrivilegeEscalation = nil },
	}
	for what, loosen := range loosen {
		t.Run(what, func(t *testing.T) {
			pod := podOf(t, "default")
			pod.Namespace = restricted
			loosen(pod)
			if _, err := dryRun(t, pod); !apierrors.IsForbidden(err) {
				t.Errorf("got error %v, want a pod that %s to be forbidden", err, what)
			}
		})
	}
}

// TestFlags checks that each Deployment's arguments parse to the expected options.
func TestFlags(t *testing.T) {
	tests := map[string]struct {
		want func(*app.Options)
	}{
		"default": {func(*app.Options) {}},
		"overlays/ha": {func(o *app.Options) {
			o.QueryBindAddress = ":9444"
			o.QueryAdvertiseHost = "10.0.0.1"
		}},
		"overlays/cert-manager": {func(o *app.Options) { o.WebhookCertificateSecret = "crosswatch-webhook" }},
		"overlays/dev": {func(o *app.Options) {
			o.AllowDevelopmentFunctions = true
			o.LogFormat = app.LogFormatConsole
			o.LogLevel = app.LogLevelDebug
		}},
	}
	for dir, tc := range tests {
		t.Run(dir, func(t *testing.T) {
			want := app.NewOptions()
			want.Namespace = namespace
			want.LeaderElect = true
			want.MetricsBindAddress = ":8443"
			want.HealthProbeBindAddress = ":8081"
			want.WebhookBindAddress = ":9443"
			want.PodName = "crosswatch-0"
			want.Registry.CacheDir = "/cache/xpkg"
			tc.want(&want)

			if got := optionsOf(t, podOf(t, dir)); !reflect.DeepEqual(got, want) { //nolint:govet // Only Metrics can hold an error, and it is nil.
				t.Errorf("options: got %+v, want %+v", got, want)
			}
		})
	}
}

// Environment variables are expanded in order, as the kubelet does.
func TestGoMemoryLimitMatchesContainerLimit(t *testing.T) {
	container := podOf(t, "default").Spec.Containers[0]
	environment := map[string]string{}
	for _, variable := range container.Env {
		value := variable.Value
		if from := variable.ValueFrom; from != nil && from.ResourceFieldRef != nil {
			limit := container.Resources.Limits[corev1.ResourceName(strings.TrimPrefix(from.ResourceFieldRef.Resource, "limits."))]
			value = strconv.FormatInt(limit.Value()/from.ResourceFieldRef.Divisor.Value(), 10)
		}
		for name, before := range environment {
			value = strings.ReplaceAll(value, "$("+name+")", before)
		}
		environment[variable.Name] = value
	}

	text, ok := strings.CutSuffix(environment["GOMEMLIMIT"], "B")
	got, err := strconv.ParseInt(text, 10, 64)
	if !ok || err != nil {
		t.Fatalf("GOMEMLIMIT %q is not a number of bytes", environment["GOMEMLIMIT"])
	}
	// GOMEMLIMIT leaves 2-3% of headroom for memory outside the Go runtime.
	limit := container.Resources.Limits.Memory().Value()
	if got < limit*97/100 || got > limit*98/100 {
		t.Errorf("GOMEMLIMIT is %d bytes of %d, want 97 to 98 percent", got, limit)
	}
}

func TestProbesAndServiceUseContainerPorts(t *testing.T) {
	for _, dir := range deployments {
		t.Run(dir, func(t *testing.T) {
			container := podOf(t, dir).Spec.Containers[0]
			ports := map[string]int32{}
			for _, port := range container.Ports {
				ports[port.Name] = port.ContainerPort
			}
			for what, probe := range map[string]*corev1.Probe{
				"startup": container.StartupProbe, "liveness": container.LivenessProbe, "readiness": container.ReadinessProbe,
			} {
				if got := ports[probe.HTTPGet.Port.String()]; got != 8081 {
					t.Errorf("%s probe: port %q is %d, want 8081", what, probe.HTTPGet.Port.String(), got)
				}
			}
			service := find[corev1.Service](t, dir, "Service")
			if got := ports[service.Spec.Ports[0].TargetPort.String()]; got != 8443 {
				t.Errorf("the metrics Service's target port is %d, want 8443", got)
			}
		})
	}
}

// The Service names must match those in the webhook configurations and serving certificates.
func TestWebhookServicesSelectOperatorPods(t *testing.T) {
	pod := podOf(t, "default")
	leader := labels.Merge(pod.Labels, labels.Set{"crosswatch.io/leader": "true"})
	for name, wants := range map[string]labels.Set{"crosswatch-webhook": pod.Labels, "crosswatch-webhook-leader": leader} {
		service, err := client.CoreV1().Services(namespace).Get(t.Context(), name, metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		selector := labels.SelectorFromSet(service.Spec.Selector)
		if !selector.Matches(wants) || selector.Matches(labels.Set(pod.Labels)) != (name == "crosswatch-webhook") {
			t.Errorf("Service %q selects pods by %q", name, selector)
		}
		i := slices.IndexFunc(pod.Spec.Containers[0].Ports, func(p corev1.ContainerPort) bool { return p.Name == service.Spec.Ports[0].TargetPort.String() })
		if i < 0 || pod.Spec.Containers[0].Ports[i].ContainerPort != 9443 || service.Spec.Ports[0].Port != 443 {
			t.Errorf("Service %q maps port %d to %q", name, service.Spec.Ports[0].Port, service.Spec.Ports[0].TargetPort.String())
		}
	}
}

// Unfinished requests to this port use the operator's memory, and the kubelet needs no rule.
func TestNoNetworkPolicyOpensTheProbePort(t *testing.T) {
	for _, dir := range []string{"default", "overlays/ha", "overlays/sharded"} {
		for _, object := range render(t, dir) {
			if object.GetKind() == "NetworkPolicy" && strings.Contains(fmt.Sprint(object.Object["spec"]), "8081") {
				t.Errorf("config/%s: NetworkPolicy %q opens port 8081", dir, object.GetName())
			}
		}
	}
}

func TestSelectorsSelectTheOperatorsPods(t *testing.T) {
	deployment := find[appsv1.Deployment](t, "overlays/ha", "Deployment")
	selectors := map[string]*metav1.LabelSelector{
		"Deployment":          deployment.Spec.Selector,
		"NetworkPolicy":       &find[networkingv1.NetworkPolicy](t, "overlays/ha", "NetworkPolicy").Spec.PodSelector,
		"PodDisruptionBudget": find[policyv1.PodDisruptionBudget](t, "overlays/ha", "PodDisruptionBudget").Spec.Selector,
		"Service":             {MatchLabels: find[corev1.Service](t, "overlays/ha", "Service").Spec.Selector},
	}
	for _, spread := range deployment.Spec.Template.Spec.TopologySpreadConstraints {
		selectors["spread over "+spread.TopologyKey] = spread.LabelSelector
	}
	if got, want := len(selectors), 6; got != want {
		t.Fatalf("%d selectors, want %d", got, want)
	}
	for what, selector := range selectors {
		matcher, err := metav1.LabelSelectorAsSelector(selector)
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		if matcher.Empty() || !matcher.Matches(labels.Set(deployment.Spec.Template.Labels)) {
			t.Errorf("%s: selector %q does not select the operator's pods among others", what, matcher)
		}
	}
}

// podOf returns a pod built from the Deployment in a directory under config.
func podOf(t *testing.T, dir string) *corev1.Pod {
	t.Helper()
	deployment := find[appsv1.Deployment](t, dir, "Deployment")
	pod := &corev1.Pod{ObjectMeta: deployment.Spec.Template.ObjectMeta, Spec: deployment.Spec.Template.Spec}
	pod.GenerateName = name + "-"
	pod.Namespace = deployment.Namespace
	return pod
}

func dryRun(t *testing.T, pod *corev1.Pod) (*corev1.Pod, error) {
	t.Helper()
	return client.CoreV1().Pods(pod.Namespace).Create(t.Context(), pod, metav1.CreateOptions{
		DryRun:          []string{metav1.DryRunAll},
		FieldValidation: metav1.FieldValidationStrict,
	})
}

func mountsToken(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Containers[0].VolumeMounts, func(mount corev1.VolumeMount) bool {
		return mount.MountPath == "/var/run/secrets/kubernetes.io/serviceaccount"
	})
}

// optionsOf expands variables in the container's arguments and parses them as operator flags.
func optionsOf(t *testing.T, pod *corev1.Pod) app.Options {
	t.Helper()
	options := app.NewOptions()
	flags := flag.NewFlagSet(name, flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	options.AddFlags(flags)
	var args []string
	for _, arg := range pod.Spec.Containers[0].Args {
		args = append(args, strings.NewReplacer("$(POD_NAMESPACE)", pod.Namespace, "$(POD_NAME)", "crosswatch-0", "$(POD_IP)", "10.0.0.1").Replace(arg))
	}
	if err := flags.Parse(args); err != nil {
		t.Fatal(err)
	}
	if err := options.Validate(); err != nil {
		t.Fatal(err)
	}
	return options
}
