// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package gitops

import (
	"os"
	"path/filepath"
	"regexp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

const allowDeletion = "crosswatch.io/allow-deletion"

// intact returns a check that the objects have been neither deleted nor replaced since the call.
func (env *gitopsEnv) intact(objects ...*unstructured.Unstructured) framework.Check {
	checks := []framework.Check{env.dataIsIntact}
	for _, o := range objects {
		checks = append(checks, env.Intact(o, env.WaitUID(o)))
	}
	return func() (bool, string) {
		for _, check := range checks {
			if ok, state := check(); !ok {
				return false, state
			}
		}
		return true, ""
	}
}

// confirmDeletion annotates the claim in a file.
func (env *gitopsEnv) confirmDeletion(file string) {
	env.T.Helper()
	env.edit(file, `\n  name: invoices\n`, "${0}  annotations: {"+allowDeletion+": 'true'}\n")
}

func removeAClaimAndRevert(env *gitopsEnv) {
	intact := env.intact(claim("dev"))
	env.edit(devFile, `(?s)---\n.*`, "")
	env.commit()
	env.waitReported("tenants", allowDeletion, "invoices")
	env.Consistently("the claim and its data stay", quietPeriod, intact)
	env.revert("tenants")
	env.Consistently("the revert replaces nothing", 0, intact)
}

func removeAProviderAndRevert(env *gitopsEnv) {
	env.run(`kubectl create -f - <<<'{"apiVersion": "nop.crossplane.io/v1alpha1", "kind": "NopResource", "metadata": {"name": "kept"}, "spec": {"forProvider": {}}}'`)
	intact := env.intact(provider(), nopResource())
	env.edit(providerFile, `Prune=false,`, "")
	env.push("platform")
	env.run("rm " + providerFile)
	env.commit()
	env.waitReported("platform", allowDeletion, "provider-aws-s3")
	env.revert("platform")
	env.Consistently("the Provider and its managed resource stay", 0, intact)
}

// addTenant commits a namespace that Argo CD may prune, with a claim, and writes data to its bucket.
func (env *gitopsEnv) addTenant(name string) (file string, mr *unstructured.Unstructured) {
	env.T.Helper()
	file, key := example+"tenants/"+name+".yaml", name+"/data"
	env.run("sed 's/: dev$/: " + name + "/; /sync-options/d; /crosswatch.io.prune/d' " + devFile + " >" + file)
	env.push("tenants")
	mr = env.managed()[key]
	env.writeBucket(key, mr)
	return file, mr
}

// The second commit prunes the claim and its namespace at once.
func retireATenantInTwoCommits(env *gitopsEnv) {
	file, mr := env.addTenant("retired")
	env.confirmDeletion(file)
	env.push("tenants")
	env.Consistently("the annotation deletes nothing", 0, env.dataIsIntact)
	env.run("rm " + file)
	env.push("tenants")
	env.waitDestroyed("retired/data")
	env.Eventually("the Bucket to be deleted", env.Gone(mr))
	env.Eventually("the namespace to be deleted", env.Gone(object("v1", "Namespace", "", "retired")))
}

func removeATenantAndKeepItsData(env *gitopsEnv) {
	file, mr := env.addTenant("kept")
	env.run("rm " + file)
	env.commit()
	advice := regexp.MustCompile(`run '(kubectl crosswatch prune [^']*invoices -n kept[^']*)'`)
	report := env.waitReported("tenants", "invoices -n kept")
	env.T.Log(env.run(advice.FindStringSubmatch(report)[1] + " --yes"))
	env.waitSynced("tenants", "Healthy")
	env.Eventually("the Bucket to be deleted", env.Gone(mr))
	env.Eventually("the namespace to be deleted", env.Gone(object("v1", "Namespace", "", "kept")))

	dir := env.buckets["kept/data"]
	if data, err := os.ReadFile(filepath.Join(dir, "data")); string(data) != string(mr.GetUID()) {
		env.T.Errorf("the orphaned bucket has the data %q (%v), want %q", data, err, mr.GetUID())
	}
	// Later steps expect a Bucket for each bucket.
	env.Must(os.RemoveAll(dir))
	delete(env.buckets, "kept/data")
}

// Without sync options and waves, Argo CD deletes all objects of an Application at once. The
// Composition keeps its options, because its deletion would race with the XRD's, which protects it.
func deleteApplicationsAndRecover(env *gitopsEnv) {
	xrd := object("apiextensions.crossplane.io/v1", "CompositeResourceDefinition", "", "xstores.platform.example.org")
	intact := env.intact(claim("dev"), claim("prod"), object("v1", "Namespace", "", "dev"), object("v1", "Namespace", "", "prod"), provider(), nopResource())
	env.run(`sed -i 's/Delete=false/Delete=true/; s/sync-wave: "[12]"/sync-wave: "0"/' $(find ` + example + `{platform,tenants} -type f ! -name composition.yaml)`)
	env.push("platform")
	env.waitSynced("tenants", "Healthy")

	env.deleteApplication("tenants")
	env.waitReported("tenants", "DeletionError", allowDeletion)
	env.deleteApplication("platform")
	env.Eventually("Argo CD to delete the XRD", func() (bool, string) {
		return env.Get(xrd).GetDeletionTimestamp() != nil, describe(env.Get(application("platform")))
	})
	env.Consistently("the tenants keep their data", quietPeriod, intact)

	for _, name := range []string{"tenants", "platform"} {
		env.MergePatch(application(name), `{"metadata": {"finalizers": null}}`)
		env.Eventually("Application "+name+" to be deleted", env.Gone(application(name)))
	}
	env.run("kubectl delete xrd " + xrd.GetName() + " --cascade=orphan --timeout=5m")
	env.run("git revert --no-edit HEAD && kubectl apply -f " + example + "argocd/platform.yaml -f " + example + "argocd/tenants.yaml")
	env.waitSynced("platform", "Healthy")
	env.waitSynced("tenants", "Healthy")
	env.WaitHold(claim("prod"))
	env.Consistently("the recovery replaces nothing", quietPeriod, intact)
}

func deleteTenantsWithAUsage(env *gitopsEnv) {
	env.confirmDeletion(prodFile)
	env.push("tenants")
	env.deleteApplication("tenants")
	env.waitReported("tenants", "DeletionError")
	env.run("kubectl annotate -n dev store/invoices " + allowDeletion + "=true")
	env.waitReported("tenants", "production data")
	env.waitDestroyed("dev/data")
	env.Consistently("production keeps its data", quietPeriod, env.dataIsIntact)
}

func provider() *unstructured.Unstructured {
	return object("pkg.crossplane.io/v1", "Provider", "", "provider-aws-s3")
}

// nopResource is the Provider's only managed resource, because the suite defines Buckets itself.
func nopResource() *unstructured.Unstructured {
	return object("nop.crossplane.io/v1alpha1", "NopResource", "", "kept")
}
