// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

// A providerInUse is a Provider with a ProviderConfig and one Bucket, whose bucket has data.
type providerInUse struct {
	*pkgtest.Publisher

	cloud          *buckettest.Provider
	pkg            pkgv1.Package
	revision       pkgv1.Revision
	bucket, config *unstructured.Unstructured
}

func newProviderInUse(t *testing.T) *providerInUse {
	t.Helper()
	p := &providerInUse{Publisher: pkgtest.NewPublisher(framework.Parallel(t))}
	p.cloud = buckettest.Start(p.Env)
	p.pkg = p.Install(pkgv1.Providers, "provider:v1", p.CRD("Bucket"), p.CRD("ProviderConfig"), p.WebhookConfiguration("validation"))
	p.revision = pkgtest.WaitHealthy(p.Env, p.pkg)
	p.bucket, p.config = p.CreateResource("Bucket"), p.CreateResource("ProviderConfig")
	// The garbage collector cannot delete the CRD while the Bucket has a finalizer.
	t.Cleanup(func() { p.cloud.Abandon(p.bucket) })
	p.MergePatch(p.bucket, `{"spec":{"forProvider":{},"managementPolicies":["*"],"providerConfigRef":{"name":"default"}}}`)
	p.Eventually("the bucket", func() (bool, string) {
		p.cloud.Reconcile(p.bucket)
		return p.cloud.Exists("one"), fmt.Sprint(p.Get(p.bucket))
	})
	p.cloud.Write("one", "rows")
	p.WaitAllowed("list", p.Group, "buckets")
	return p
}

func (p *providerInUse) expectDataKept() {
	p.T.Helper()
	p.ExpectSameUID(p.bucket, p.config)
	p.Expect(p.CRD("Bucket"), "metadata.deletionTimestamp", nil)
	p.cloud.Reconcile(p.bucket)
	if got := p.cloud.Read("one"); got != "rows" {
		p.T.Fatalf("the bucket has the data %q", got)
	}
}

// expectNeedsConfirmation expects a denial by the provider webhook that contains the words.
func expectNeedsConfirmation(t *testing.T, err error, words ...string) {
	t.Helper()
	for _, word := range append(words, "providers.crosswatch.io", "crosswatch.io/allow-deletion=true", "--cascade=orphan") {
		if !apierrors.IsForbidden(err) || !strings.Contains(err.Error(), word) {
			t.Fatalf("got %v, want a denial that contains %q", err, word)
		}
	}
}

func TestDeletingAProviderWithManagedResourcesNeedsAConfirmation(t *testing.T) {
	p := newProviderInUse(t)
	second := pkgtest.CreateInstance(p.Env, p.CRD("Bucket"), "two")
	for _, target := range []client.Object{p.pkg, p.revision, p.MRD("Bucket")} {
		count := "2 " + p.CRD("Bucket").Name
		expectNeedsConfirmation(t, p.Client.Delete(t.Context(), target), count, target.GetName())
		expectNeedsConfirmation(t, p.Client.Delete(t.Context(), target, client.PropagationPolicy(metav1.DeletePropagationForeground)), count)
		expectNeedsConfirmation(t, p.Client.DeleteAllOf(t.Context(), target, client.MatchingFields{"metadata.name": target.GetName()}), count)
	}
	p.expectDataKept()

	t.Log("A Usage does not replay the deletion.")
	f := usagetest.Fixture{Env: p.Env}
	provider := p.Get(p.pkg)
	usage := f.Add(usagetest.ClusterKind, "provider", "spec: {of: %s, reason: replayed, replayDeletion: true}", usagetest.Ref(provider))
	f.WaitAvailable(usage)
	if err := p.Client.Delete(t.Context(), p.pkg); err == nil {
		t.Fatal("the used Provider was deleted")
	}
	f.WaitAttempt(provider, "Background")
	p.Delete(usage)
	f.WaitAttempt(provider, nil)
	f.WaitLabel(provider, nil)
	p.ExpectSameUID(provider)
	p.expectDataKept()

	t.Log("The confirmation of an MRD counts for neither its Provider nor its CRD.")
	p.ConfirmDeletion(p.MRD("Bucket"))
	p.Annotate(p.MRD("Bucket"), "example.org/marker", "1")
	p.Eventually("the CRD's annotations", p.HasField(p.CRD("Bucket"), map[string]string{"example.org/marker": "1"}, "metadata", "annotations"))
	p.Must(p.Client.Delete(t.Context(), p.MRD("Bucket"), client.DryRunAll))
	expectNeedsConfirmation(t, p.Client.Delete(t.Context(), p.pkg))
	p.Annotate(p.MRD("Bucket"), "crosswatch.io/allow-deletion", "false")

	t.Log("A confirmed deletion finishes.")
	p.ConfirmDeletion(p.pkg)
	p.Must(p.Client.Delete(t.Context(), p.pkg))
	f.WaitTerminating(p.bucket)
	p.cloud.Reconcile(p.bucket)
	p.WaitDeleted(p.pkg, p.revision, p.MRD("Bucket"), p.CRD("Bucket"), p.CRD("ProviderConfig"), second)
	if p.cloud.Exists("one") {
		t.Error("the bucket still exists")
	}
}

func TestDeletingAProviderWithoutManagedResourcesIsAllowed(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.Parallel(t))
	converted := pkgtest.DetailedCRD(p.Env) // Its conversion webhook is down.
	pkg := p.Install(pkgv1.Providers, "provider:v1", p.CRD("Bucket"), converted, p.CRD("ProviderConfig"), p.CRD("ProviderConfigUsage"))
	revision := pkgtest.WaitHealthy(p.Env, pkg)
	pkgtest.WaitMRDEstablished(p.Env, converted.Name)
	p.CreateResource("ProviderConfig")
	p.CreateResource("ProviderConfigUsage")
	bucket := p.CreateResource("Bucket")
	p.WaitAllowed("list", p.Group, "buckets")
	p.Must(p.Client.Delete(t.Context(), pkgtest.MRD(converted.Name), client.DryRunAll))

	t.Log("The provider must still finalize a managed resource that is being deleted.")
	p.MergePatch(bucket, `{"metadata":{"finalizers":["example.org/provider"]}}`)
	p.Must(p.Client.Delete(t.Context(), bucket))
	expectNeedsConfirmation(t, p.Client.Delete(t.Context(), pkg), "1 "+p.CRD("Bucket").Name)
	p.MergePatch(bucket, `{"metadata":{"finalizers":null}}`)

	p.Must(p.Client.Delete(t.Context(), p.MRD("Bucket"), client.DryRunAll))
	p.Must(p.Client.Delete(t.Context(), revision, client.DryRunAll))
	p.Must(p.Client.Delete(t.Context(), pkg))
	p.WaitDeleted(revision, p.CRD("Bucket"), converted, p.CRD("ProviderConfig"))
}

func TestDeletingTheBaseOfAFamilyWithManagedResourcesNeedsAConfirmation(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.Parallel(t))
	base := pkgtest.InstallFamilyMember(p.Env, p.Registry, "acme/base", p.CRD("ProviderConfig"), p.CRD("ProviderConfigUsage"))
	storage := pkgtest.InstallFamilyMember(p.Env, p.Registry, "acme/storage", p.CRD("Bucket"))
	idle := pkgtest.InstallFamilyMember(p.Env, p.Registry, "acme/idle", p.CRD("Queue"))
	unrelated := p.Install(pkgv1.Providers, "unrelated:v1", p.CRD("Zone"))
	revision := pkgtest.WaitEstablished(p.Env, base)
	for kind, pkg := range map[string]pkgv1.Package{"Bucket": storage, "Queue": idle, "Zone": unrelated} {
		pkgtest.WaitEstablished(p.Env, pkg)
		p.MergePatch(p.MRD(kind), `{"spec":{"state":"Active"}}`)
		pkgtest.WaitMRDEstablished(p.Env, p.CRD(kind).Name)
		p.WaitAllowed("list", p.Group, p.CRD(kind).Spec.Names.Plural)
	}
	config := p.CreateResource("ProviderConfig")
	p.CreateResource("Zone")
	p.WaitDeletionAllowed(base)

	bucket := p.CreateResource("Bucket")
	for _, target := range []client.Object{base, revision} {
		expectNeedsConfirmation(t, p.Client.Delete(t.Context(), target), target.GetName(), "ProviderConfigs", "1 "+p.CRD("Bucket").Name)
	}
	p.ExpectSameUID(config)
	p.Must(p.Client.Delete(t.Context(), idle, client.DryRunAll))

	t.Log("An orphaning deletion keeps the ProviderConfigs, and the base can be installed again.")
	p.Must(p.Client.Delete(t.Context(), base, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	p.WaitDeleted(base)
	expectNeedsConfirmation(t, p.Client.Delete(t.Context(), revision), "ProviderConfigs")
	base = pkgtest.Install(p.Env, pkgv1.Providers, base.GetName(), base.CommonSpec().Package)
	pkgtest.WaitEstablished(p.Env, base)
	p.ExpectSameUID(config)
	expectNeedsConfirmation(t, p.Client.Delete(t.Context(), base), "ProviderConfigs")

	p.ConfirmDeletion(base)
	p.Must(p.Client.Delete(t.Context(), base))
	p.WaitDeleted(base, p.CRD("ProviderConfig"))
	p.ExpectSameUID(bucket)
}

func TestHandMadeMRDNeedsAConfirmationOnlyForComposedData(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.Parallel(t))
	crd := p.CRD("Database")
	p.ExpectForbidden(crd.Spec.Names.Plural) // Admission tries to read the object being deleted.
	mrd := activeMRD(p.Env, crd)
	p.Create(mrd)
	pkgtest.WaitMRDEstablished(p.Env, mrd.Name)
	p.Must(p.Client.Delete(t.Context(), mrd, client.DryRunAll))

	resource := p.CreateResource("Database")
	p.MergePatch(resource, `{"metadata":{"annotations":{"crossplane.io/composition-resource-name":"db"}},"spec":{"forProvider":{}}}`)
	p.WaitDeletionDenied(resource)
	t.Log("The operator cannot have composed a kind that it may not list.")
	p.Must(p.Client.Delete(t.Context(), mrd, client.DryRunAll))
	p.Grant(rbacv1.PolicyRule{APIGroups: []string{p.Group}, Resources: []string{crd.Spec.Names.Plural}, Verbs: []string{"list"}})
	p.ExpectDeletionDenied(mrd)
	p.MergePatch(resource, `{"metadata":{"annotations":null}}`)
	p.Must(p.Client.Delete(t.Context(), mrd, client.DryRunAll))

	t.Log("An orphaning deletion keeps the CRD, although the MRD is its only owner.")
	p.Must(p.Client.Delete(t.Context(), mrd, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	p.WaitDeleted(mrd)
	waitExactOwners(p, crd)
	p.ExpectSameUID(resource)
	p.Delete(crd)
}

func TestKindThatAnUpgradeOmitsKeepsItsManagedResources(t *testing.T) {
	p := newProviderInUse(t)
	crd, mrd := p.CRD("Bucket"), p.MRD("Bucket")
	pkgtest.SetImage(p.Env, p.pkg, p.Push(pkgv1.Providers, "provider:v2", p.CRD("ProviderConfig")))
	active := pkgtest.WaitEstablished(p.Env, p.pkg)
	p.Eventually("the kind to be released", func() (bool, string) { return metav1.GetControllerOf(p.Get(mrd)) == nil, "" })
	expectNeedsConfirmation(t, p.Client.Delete(t.Context(), p.pkg), "1 "+crd.Name)
	p.Must(p.Client.Delete(t.Context(), active, client.DryRunAll))
	p.Must(p.Client.Delete(t.Context(), p.revision, client.DryRunAll))

	t.Log("Without the MRD, the inactive revision is the CRD's last owner.")
	p.Must(p.Client.Delete(t.Context(), mrd, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	p.WaitDeleted(mrd)
	waitExactOwners(p.Publisher, crd, p.revision)
	expectNeedsConfirmation(t, p.Client.Delete(t.Context(), p.revision), "1 "+crd.Name)
	expectNeedsConfirmation(t, p.Client.Delete(t.Context(), p.pkg), "1 "+crd.Name)

	t.Log("The history limit deletes that revision, and the Provider takes over the CRD.")
	pkgtest.SetImage(p.Env, p.pkg, p.Push(pkgv1.Providers, "provider:v3", p.CRD("ProviderConfig")))
	p.WaitDeleted(p.revision)
	waitExactOwners(p.Publisher, crd, p.pkg)
	p.expectDataKept()
}

func TestReinstalledProviderKeepsItsManagedResources(t *testing.T) {
	p := newProviderInUse(t)
	orphan := client.PropagationPolicy(metav1.DeletePropagationOrphan)
	p.Must(p.Client.Delete(t.Context(), p.pkg, orphan))
	p.WaitDeleted(p.pkg)
	waitExactOwners(p.Publisher, p.MRD("Bucket"), p.revision)
	expectNeedsConfirmation(t, p.Client.Delete(t.Context(), p.revision))
	p.expectDataKept()

	pkg := pkgtest.Install(p.Env, pkgv1.Providers, p.pkg.GetName(), p.pkg.CommonSpec().Package)
	p.ExpectSameUID(p.revision, pkgtest.WaitHealthy(p.Env, pkg))
	waitExactOwners(p.Publisher, p.MRD("Bucket"), p.revision, pkg)

	t.Log("The revision can be orphaned too.")
	p.Must(p.Client.Delete(t.Context(), p.revision, orphan))
	p.Eventually("another revision", func() (bool, string) {
		uid := p.Get(p.revision).GetUID()
		return uid != "" && uid != p.revision.GetUID(), string(uid)
	})
	p.WaitControlledBy(pkgtest.WaitHealthy(p.Env, pkg), p.MRD("Bucket"), p.CRD("Bucket"), p.CRD("ProviderConfig"))
	p.expectDataKept()
}

func TestRenamedProviderKeepsItsManagedResources(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile(framework.Path("docs/compose/packages.md"))
	framework.Must(t, err)
	_, commands, found := strings.Cut(string(page), "```sh\nold=provider-s3 new=storage\n")
	if commands, _, _ = strings.Cut(commands, "```"); !found {
		t.Fatal("the page has no commands for a rename")
	}
	// Both Providers have a revision with the number 1, so the names decide which stays active.
	for _, suffix := range []string{"archive", "storage"} {
		t.Run(suffix, func(t *testing.T) {
			p := newProviderInUse(t)
			renamed := pkgtest.Install(p.Env, pkgv1.Providers, p.Namespace+"-"+suffix, p.pkg.CommonSpec().Package)
			p.WaitConditionMessage(renamed, "Healthy", "already installed")
			p.Must(p.Client.Delete(t.Context(), renamed, client.DryRunAll))
			expectNeedsConfirmation(t, p.Client.Delete(t.Context(), p.pkg), "docs/compose/packages.md#rename-or-reinstall-a-provider")

			script := fmt.Sprintf("old=%s new=%s\n%s", p.pkg.GetName(), renamed.GetName(), commands)
			cmd, plane := exec.CommandContext(t.Context(), "bash", "-euc", script), p.Cluster.Plane
			cmd.Env = append(os.Environ(), "KUBECONFIG="+plane.Kubeconfig(), "PATH="+filepath.Dir(plane.KubectlPath())+":"+os.Getenv("PATH"))
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Fatalf("%s\n%v: %s", script, err, out)
			}

			p.Eventually("one revision to run and to control the kinds", func() (bool, string) { return p.runsAs(renamed) })
			pkgtest.WaitHealthy(p.Env, renamed)
			webhooks := &admissionv1.ValidatingWebhookConfiguration{Name: "crossplane-provider-" + renamed.GetName()}
			p.WaitUID(webhooks)
			webhooks.Name = "crossplane-provider-" + p.pkg.GetName()
			p.Expect(webhooks, "metadata.uid", nil)
			expectNeedsConfirmation(t, p.Client.Delete(t.Context(), renamed), "1 "+p.CRD("Bucket").Name)
			p.expectDataKept()
		})
	}
}

// runsAs reports whether the package's current revision controls the CRDs and the only Deployment of
// the test's providers.
func (p *providerInUse) runsAs(pkg pkgv1.Package) (bool, string) {
	revision, deployments := pkgtest.CurrentRevision(p.Env, pkg), &appsv1.DeploymentList{}
	p.Must(p.Client.List(p.T.Context(), deployments, client.InNamespace(installation.Namespace)))
	controlled := []metav1.Object{p.Get(p.MRD("Bucket")), p.Get(p.CRD("Bucket")), p.Get(p.CRD("ProviderConfig"))}
	for _, d := range deployments.Items {
		if name := d.Spec.Template.Labels["pkg.crossplane.io/provider"]; name == pkg.GetName() {
			controlled = append(controlled, &d)
		} else if name == p.pkg.GetName() {
			return false, "the previous Provider has Deployment " + d.Name
		}
	}
	for _, object := range controlled {
		if !metav1.IsControlledBy(object, revision) {
			return false, fmt.Sprint(object.GetName(), object.GetOwnerReferences())
		}
	}
	return len(controlled) == 4, fmt.Sprint(len(controlled)-3, " Deployments")
}
