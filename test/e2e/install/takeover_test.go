// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package install

import (
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	ctrlclient "sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/pki"
	"github.com/crosswatch-io/crosswatch/internal/plugin/migration/handback"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/certificates"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/nameserver"
	"github.com/crosswatch-io/crosswatch/test/framework/recording"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

const (
	replaceDir          = "overlays/replace-crossplane"
	crossplaneNamespace = "crossplane-system"
)

func TestReplaceOverlayHasNoNamespace(t *testing.T) {
	label.Mark(t, label.Safety)
	for _, object := range render(t, replaceDir) {
		if object.GetKind() == "Namespace" {
			t.Errorf("the overlay has Namespace %q", object.GetName())
		}
	}
}

// notInRegistry ends the name of a running package whose image was withdrawn or exists only on the
// nodes.
const notInRegistry = "-not-in-registry"

// takeover is a cluster with the replace-crossplane overlay and the recorded objects.
type takeover struct {
	*framework.Env

	cluster  *testCluster
	registry *registry.Registry
	ca       crossplaneCA
	packages []*installedPackage
	objects  []ctrlclient.Object
	// servesWebhooks applies to the next operator that starts.
	servesWebhooks bool
}

func newTakeover(t *testing.T) *takeover {
	t.Helper()
	label.Mark(t, label.Safety)
	audit := controlplane.AuditLog{Path: filepath.Join(t.TempDir(), "audit.log")}
	cluster := newTestCluster(t, audit.Path)
	cluster.kubectl("create", "namespace", crossplaneNamespace)
	cluster.kubectl("apply", "--server-side", "--force-conflicts", "-k", filepath.Join(configDir, replaceDir))
	cluster.kubectl("wait", "--for=condition=Established", "--timeout=2m", "crd", "--all")
	scheme, err := app.NewScheme()
	framework.Must(t, err)
	admin, err := ctrlclient.NewWithWatch(cluster.plane.AdminConfig(), ctrlclient.Options{Scheme: scheme})
	framework.Must(t, err)
	s := &takeover{
		Env:     &framework.Env{T: t, Cluster: &framework.Cluster{Installation: &installation.Installation{Plane: cluster.plane}}, Client: admin, Namespace: crossplaneNamespace, AuditLog: audit},
		cluster: cluster, registry: registry.New(t), ca: newCrossplaneCA(t),
	}
	s.objects = s.ca.helmSecrets()
	for _, secret := range s.objects {
		s.Must(admin.Create(t.Context(), secret, ctrlclient.FieldOwner("helm")))
	}
	s.loadRecording()
	// The garbage collector must know the new kinds, so that a wrong owner reference has an effect.
	s.Must(cluster.plane.RestartControllerManager(t.Context()))
	s.serveFunction()
	return s
}

func (s *takeover) loadRecording() {
	objects := readRecording(s.T, s.registry.Host)
	for _, object := range objects {
		s.objects = append(s.objects, object)
		if object.GetKind() == "Secret" {
			s.ca.reissue(object)
		}
	}
	for _, source := range recording.Packages() {
		if !strings.HasSuffix(source.Name(), notInRegistry) {
			s.registry.MustPush(s.T, recording.ID+"/"+source.Repository+":v1.0.0", source.Image())
		}
		if source.Kind == pkgv1.KindConfiguration {
			continue
		}
		p := objects.installedPackage(source)
		s.packages = append(s.packages, p)
		switch p.Repository {
		case "provider-a", "provider-not-in-registry", "function-a", "function-renamed-service": // Crossplane 2.3
			p.asWrittenClientSide(s.T)
		}
	}
	s.cluster.kubectl("create", "namespace", recording.ID)
	objects.create(s.Env)
}

// serveFunction stands in for the pod that the recorded Compositions call.
func (s *takeover) serveFunction() {
	const host = recording.ID + "-function-scripted." + crossplaneNamespace
	data := s.ca.issue(x509.ExtKeyUsageServerAuth, host)
	secure, err := certificates.Bundle{Certificate: data["tls.crt"], Key: data["tls.key"], CA: data["ca.crt"]}.ServerConfig()
	s.Must(err)
	// The port is fixed, so each test process needs its own address.
	ip := fmt.Sprintf("127.31.%d.1", os.Getpid()%256)
	server, err := functions.Start(scripted.Handle, functions.Options{TLS: secure, Address: ip + ":9443"})
	s.Must(err)
	s.T.Cleanup(server.Stop)
	nameserver.Start(s.T).Set(host, ip)
}

// startOperator runs the operator and the RBAC manager.
func (s *takeover) startOperator() {
	s.T.Helper()
	ctx, o := s.T.Context(), framework.OperatorOptions()
	cfg, err := s.cluster.plane.ServiceAccountConfig(ctx, crossplaneNamespace, name)
	s.Must(err)
	o.Namespace, o.StatusInterval = crossplaneNamespace, time.Second
	if s.servesWebhooks {
		o.WebhookBindAddress = framework.FreeAddress(s.T)
		o.WebhookURL = "https://" + strings.Replace(o.WebhookBindAddress, "127.0.0.1", "localhost", 1)
	}
	o.Registry.CABundlePath, err = registry.WriteCA(s.T.TempDir())
	s.Must(err)
	stopRBAC, err := installation.StartRBACManager(ctx, s.cluster.plane, o)
	s.Must(err)
	operator := framework.RunOperator(cfg, o, s.T.Errorf)
	s.cluster.stop = func() {
		operator.Stop()
		s.Must(stopRBAC())
	}
}

// start calls startOperator, and returns when the operator is idle. A new Function shows that it has
// started and issues certificates from Crossplane's CA.
func (s *takeover) start(marker string) {
	s.T.Helper()
	ctx := s.T.Context()
	s.startOperator()
	for _, p := range s.packages {
		s.Eventually("the adoption of "+p.Name(), func() (bool, string) {
			template := s.Field(p.objects["Deployment"], "metadata", "annotations", "crosswatch.io/pod-template")
			digest := s.Field(p.revision(), "metadata", "annotations", pkgv1.AnnotationDigest)
			return template != nil && (digest != nil || strings.HasSuffix(p.Name(), notInRegistry)), fmt.Sprint(s.Field(p.revision(), "status"))
		})
	}
	fn := &pkgv1.Function{Name: marker}
	fn.Spec.Package = s.registry.MustPush(s.T, "acme/"+marker+":v1.0.0", registry.Package(registry.Meta(pkgv1.KindFunction, nil)))
	s.Must(s.Client.Create(ctx, fn))
	s.WaitConditionMessage(fn, "Healthy", "Deployment")
	secret := &corev1.Secret{}
	s.Must(s.Client.Get(ctx, ctrlclient.ObjectKey{Namespace: crossplaneNamespace, Name: marker + "-tls-server"}, secret))
	_, err := pki.Request{Use: x509.ExtKeyUsageServerAuth}.Check(pki.PairFromSecret(secret.Data), []*x509.Certificate{s.ca.ca.Certificate()}, time.Now())
	s.Must(err)
	s.cluster.eventually(equals("True"), "get", "dependencywatchstatus/cluster", "-o", statusOf("Converged"))
	s.Settle(recording.ID)
}

// writes returns the operator's writes to the objects that it took over. It leaves out the Lock,
// which a marker changes, and applies of composed resources, which a restart may repeat.
func (s *takeover) writes() []string {
	entries, err := s.AuditLog.Entries(func(e *auditv1.Event) bool {
		return strings.HasSuffix(e.User.Username, ":"+name) && slices.Contains([]string{"create", "update", "patch", "delete"}, e.Verb) &&
			e.ObjectRef != nil && !slices.Contains([]string{"dependencywatchstatuses", "locks"}, e.ObjectRef.Resource) &&
			!strings.Contains(e.RequestURI, "%2Fcomposed%2F") &&
			slices.ContainsFunc(s.objects, func(o ctrlclient.Object) bool { return o.GetName() == e.ObjectRef.Name })
	})
	s.Must(err)
	writes := make([]string, len(entries))
	for i := range entries {
		writes[i] = entries[i].Verb + " " + entries[i].RequestURI
	}
	return writes
}

// snapshot returns the fields that a takeover must not change.
func (s *takeover) snapshot() map[string]any {
	fields := map[string]any{}
	for _, object := range s.objects {
		u := s.Get(object)
		if u.GetName() == "crossplane-root-ca" {
			unstructured.RemoveNestedField(u.Object, "data", "ca.crt") // The operator adds its trust bundle.
		}
		paths := [][]string{
			{"metadata", "uid"}, {"metadata", "deletionTimestamp"}, {"imagePullSecrets"}, {"data"}, {"subjects"},
			{"status", "currentRevision"}, {"status", "endpoint"}, {"status", "phase"},
		}
		// The schema of a generated CRD gets Crosswatch's descriptions.
		if u.GetKind() != "CustomResourceDefinition" || metav1.GetControllerOf(u).Kind != v1.KindCompositeResourceDefinition {
			paths = append(paths, []string{"spec"})
		}
		// Composed resources are not written at all.
		if u.GetKind() == "ConfigMap" || u.GetKind() == "Bucket" {
			paths = append(paths, []string{"metadata"})
		}
		for _, path := range paths {
			fields[fmt.Sprint(u.GetKind(), "/", u.GetName(), path)], _, _ = unstructured.NestedFieldNoCopy(u.Object, path...)
		}
		// This operator has no webhooks, so it reports that Usages are not enforced.
		for _, condition := range []string{"Healthy", "Established", "Offered", "Synced", "Ready"} {
			if condition == "Healthy" && u.GroupVersionKind().Group != pkgv1.GroupVersion.Group {
				continue // XRs and claims gain this condition.
			}
			if c := framework.FindCondition(u, condition); c != nil && u.GetKind() != "Usage" {
				fields[fmt.Sprint(u.GetKind(), "/", u.GetName(), " ", condition)] = []any{c["status"], c["lastTransitionTime"]}
			}
		}
	}
	return fields
}

// Real Crossplane wrote the packages, XRs and composed resources that this test takes over.
func TestTakeOverInstalledPackages(t *testing.T) {
	s := newTakeover(t)
	before := s.snapshot()
	s.start("first-marker")
	for _, p := range s.packages {
		if p.Kind == pkgv1.KindProvider {
			s.cluster.eventually(equals("yes"), "auth", "can-i", "update", p.objects["CustomResourceDefinition"].GetName(), "-A",
				"--as=system:serviceaccount:"+crossplaneNamespace+":"+p.revision().GetName())
		}
	}

	s.cluster.stop()
	writes := len(s.writes())
	s.start("second-marker")
	if extra := s.writes()[writes:]; writes == 0 || len(extra) > 0 {
		t.Errorf("%d writes for the takeover, and these after a restart: %q", writes, extra)
	}
	if diff := cmp.Diff(before, s.snapshot()); diff != "" {
		t.Errorf("the takeover changed objects (-before +after):\n%s", diff)
	}

	s.checkSecondTakeover(before)

	// Fields that Crossplane applied are removed when the function stops returning them.
	s.cluster.kubectl("patch", "composition/recorded-app", "--type=json", "-p", `[
		{"op": "remove", "path": "/spec/pipeline/0/input/desire/settings/object/data/size"},
		{"op": "replace", "path": "/spec/pipeline/0/input/status", "value": {}}]`)
	s.cluster.eventually(equals(`{"color":"red"}`), "get", "configmaps", "-n", recording.ID, "-l", v1.LabelComposite+"=automatic", "-o", "jsonpath={.items[*].data}")
	s.cluster.eventually(equals("manual"), "get", "apps", "-n", recording.ID, "-o", "jsonpath={.items[?(@.status.phase)].metadata.name}")

	// A config change replaces the whole template, and later changes can remove what it added.
	for _, env := range []string{`[{"name":"NEW_SETTING","value":"true"}]`, `[]`} {
		s.cluster.kubectl("patch", "deploymentruntimeconfig", "default", "recorded-provider-renamed-service", "recorded-function-renamed-service", "--type=merge", "-p",
			`{"spec":{"deploymentTemplate":{"spec":{"selector":{},"template":{"spec":{"containers":[{"name":"package-runtime","env":`+env+`}]}}}}}}`)
		s.waitTemplatesReplaced(env != "[]")
	}
}

func (s *takeover) waitTemplatesReplaced(wantSetting bool) {
	s.T.Helper()
	for _, p := range s.packages {
		s.Eventually("a new pod template for "+p.Name(), func() (bool, string) {
			d := s.Get(p.objects["Deployment"])
			spec := fmt.Sprint(d.Object["spec"])
			return d.GetUID() == p.objects["Deployment"].GetUID() && d.GetAnnotations()["crosswatch.io/pod-template"] == "managed" &&
				!strings.Contains(spec, "LEGACY_SETTING") && strings.Contains(spec, "NEW_SETTING") == wantSetting, spec
		})
		s.Eventually("a certificate for the name "+p.Name(), framework.Succeeds(func() error {
			secret := &corev1.Secret{}
			s.Must(s.Client.Get(s.T.Context(), ctrlclient.ObjectKey{Namespace: crossplaneNamespace, Name: p.objects["Secret"].GetName()}, secret))
			return pki.ParseBundle(secret.Data[corev1.TLSCertKey])[0].VerifyHostname(p.Name() + "." + crossplaneNamespace)
		}))
	}
}

// checkSecondTakeover gives the providers the marks of those that the operator installed before a rollback.
func (s *takeover) checkSecondTakeover(before map[string]any) {
	s.T.Helper()
	s.cluster.stop()
	const providers = "--selector=pkg.crossplane.io/provider"
	s.cluster.kubectl("label", "-n", crossplaneNamespace, "secrets", providers, "--overwrite", "crosswatch.io/issued=true")
	s.cluster.kubectl("annotate", "-n", crossplaneNamespace, "deployments", providers, "--overwrite", "crosswatch.io/pod-template=managed")
	clients, err := handback.NewClients(s.cluster.plane.AdminConfig())
	s.Must(err)
	options := handback.Options{Namespace: crossplaneNamespace}
	s.checkCrossplaneCanApplyStatusAfter(func() { s.Must(handback.Cleanup(s.T.Context(), clients, options)) })
	s.start("third-marker")
	if diff := cmp.Diff(before, s.snapshot()); diff != "" {
		s.T.Errorf("the second takeover changed objects (-before +after):\n%s", diff)
	}
}

// checkCrossplaneCanApplyStatusAfter lets a third manager create status.connectionDetails, as a restore
// does, and publishes again as the stopped operator would. Crossplane applies only the conditions.
func (s *takeover) checkCrossplaneCanApplyStatusAfter(cleanup func()) {
	s.T.Helper()
	i := slices.IndexFunc(s.objects, func(o ctrlclient.Object) bool { return o.GetObjectKind().GroupVersionKind().Kind == "XArchive" })
	x := s.Get(s.objects[i])
	for _, details := range []string{`null`, `{"lastPublishedTime":"2026-01-01T00:00:00Z"}`} {
		patch := ctrlclient.RawPatch(types.MergePatchType, []byte(`{"status":{"connectionDetails":`+details+`}}`))
		s.Must(s.Client.Status().Patch(s.T.Context(), x, patch, ctrlclient.FieldOwner("restore")))
	}
	apply := func(status map[string]any) error {
		status["conditions"] = s.Field(x, "status", "conditions")
		u := &unstructured.Unstructured{Object: map[string]any{"status": status}}
		u.SetGroupVersionKind(x.GroupVersionKind())
		u.SetName(x.GetName())
		return s.Client.Status().Apply(s.T.Context(), ctrlclient.ApplyConfigurationFromUnstructured(u),
			ctrlclient.FieldOwner(v1.CompositeFieldManager), ctrlclient.ForceOwnership)
	}
	const published = "2026-01-02T00:00:00Z"
	s.Must(apply(map[string]any{"connectionDetails": map[string]any{"lastPublishedTime": published}, "claimConditionTypes": []any{"Sized"}}))
	if err := apply(map[string]any{}); !apierrors.IsInvalid(err) {
		s.T.Fatalf("Crossplane's apply returned %v before the cleanup, want a rejection", err)
	}
	cleanup()
	s.Must(apply(map[string]any{}))
	s.Eventually("the same publication time", s.HasField(x, published, "status", "connectionDetails", "lastPublishedTime"))
	s.Eventually("the same condition types", s.HasField(x, []any{"Sized"}, "status", "claimConditionTypes"))
}
