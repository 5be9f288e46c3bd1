// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package cluster

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

const (
	examples = "examples/packages/manifests/"
	testdata = "test/e2e/cluster/testdata/"
)

// manifest reads a manifest and expands its variables. The example provider stores its Buckets in
// ROOT, and /dev/shm is the only directory that its container can write to.
func manifest(t *testing.T, path string) string {
	t.Helper()
	return strings.NewReplacer("${REGISTRY}", os.Getenv("REGISTRY"), "${VERSION}", tag, "${ROOT}", "/dev/shm").Replace(readFile(t, path))
}

// push stores an image at a path such as "acme/provider:v1", and returns the full reference.
func push(t *testing.T, path string, image v1.Image) string {
	t.Helper()
	ref, err := name.ParseReference(os.Getenv("REGISTRY") + "/" + path)
	must(t, err)
	must(t, remote.Write(ref, image, remote.WithContext(t.Context())))
	return ref.String()
}

// runnablePackage builds a package that runs the example's "function" or "provider" command.
func runnablePackage(t *testing.T, command, argument string) v1.Image {
	t.Helper()
	image := registry.Package(manifest(t, examples+command+".yaml"))
	return registry.WithEntrypoint(image, []byte(readFile(t, "bin/packages/"+command)), "/"+command, argument)
}

func pushPlatform(t *testing.T) {
	t.Helper()
	push(t, "acme/function-patch:"+tag, runnablePackage(t, "function", "patch"))
	push(t, "acme/function-ready:"+tag, runnablePackage(t, "function", "ready"))
	push(t, "acme/provider-storage:"+tag, runnablePackage(t, "provider", "--package-version="+tag))
	push(t, "acme/platform:"+tag, registry.Package(manifest(t, examples+"configuration.yaml")))
}

func installConfiguration(t *testing.T) {
	pushPlatform(t)
	apply(t, manifest(t, examples+"install.yaml"))
	run(t, "kubectl wait --for=condition=Healthy --timeout=5m configuration/platform")
	run(t, "kubectl wait --for=condition=Healthy --timeout=5m provider/acme-provider-storage function/acme-function-{patch,ready}")
	waitForOutput(t, "kubectl get pods -n crossplane-system", `(acme-\S+ +1/1 +Running.*\n){3}`)
	waitForOutput(t, "! kubectl create --dry-run=server -f "+examples+"invalid-bucket.yaml", "must not contain a dot")
}

func createClaim(t *testing.T) {
	run(t, "kubectl wait --for=condition=Offered --timeout=5m xrd/xarchives.platform.example.org")
	apply(t, manifest(t, examples+"providerconfig.yaml"))
	apply(t, manifest(t, examples+"claim.yaml"))
	run(t, "kubectl wait --for=condition=Ready --timeout=5m -n default archive/invoices")
	waitForOutput(t, "kubectl get -n default archive/invoices -o jsonpath={.status.bucket.description}", "^billing on platform")
}

// checkUsage confirms the deletion of the Bucket, which is protected, so that only the Usage denies it.
func checkUsage(t *testing.T) {
	run(t, "kubectl annotate buckets.storage.example.org --all crosswatch.io/allow-deletion=true")
	apply(t, manifest(t, testdata+"usage.yaml"))
	run(t, "kubectl wait --for=condition=Ready --timeout=5m clusterusage/keep-invoices")
	if out := run(t, "! kubectl delete --wait=false buckets.storage.example.org --all"); !strings.Contains(out, "invoices must be retained") {
		t.Fatal("the error does not give the Usage's reason")
	}
	run(t, "kubectl delete clusterusage/keep-invoices")
	waitForOutput(t, "kubectl delete --dry-run=server buckets.storage.example.org --all", "deleted")
	run(t, "kubectl annotate buckets.storage.example.org --all crosswatch.io/allow-deletion-")
	waitForOutput(t, "! kubectl delete --dry-run=server buckets.storage.example.org --all", "allow-deletion=true")
}

func checkPodProblems(t *testing.T) {
	problems := []struct{ name, container, want string }{
		{"bad-image", `image: "` + os.Getenv("REGISTRY") + `/missing:v1"`, `pull.*missing:v1`},
		{"bad-argument", `args: [invalid]`, `restarting after exit code 1`},
		{"bad-request", `resources: {requests: {cpu: "1000"}}`, `Insufficient cpu`},
	}
	// A remaining Function would block the uninstallation.
	defer run(t, "kubectl delete --ignore-not-found function,deploymentruntimeconfig bad-{image,argument,request}")
	image := runnablePackage(t, "function", "ready")
	for _, p := range problems {
		push(t, p.name+":"+tag, image)
		apply(t, strings.NewReplacer("${NAME}", p.name, "${CONTAINER}", p.container).Replace(manifest(t, testdata+"broken-function.yaml")))
	}
	for _, p := range problems {
		waitForOutput(t, fmt.Sprintf(`kubectl get function/%s -o jsonpath='{range .status.conditions[?(@.type=="Healthy")]}{.status} {.message}{end}'`, p.name), "^False .*"+p.want)
		waitForOutput(t, "kubectl get events -A -o custom-columns=:message --field-selector type=Warning,involvedObject.name="+p.name, p.want)
	}
}

// removePlatform deletes the claim first, because only the provider can finalize its Bucket.
func removePlatform(t *testing.T, configuration string) {
	t.Helper()
	waitForOutput(t, "! kubectl delete --dry-run=server -n default archive/invoices", "may contain data: Bucket/")
	run(t, "kubectl annotate --overwrite -n default archive/invoices crosswatch.io/allow-deletion=true")
	run(t, "kubectl delete -n default archive/invoices")
	waitForOutput(t, "kubectl get xarchives,buckets -o name", "^$")
	run(t, "kubectl delete --cascade=foreground configuration/"+configuration)
	waitForOutput(t, "kubectl get configurationrevisions -o name", "^$")
	run(t, "kubectl delete --cascade=foreground provider/acme-provider-storage function/acme-function-{patch,ready}")
	// make undeploy fails until the garbage collector has deleted these objects.
	waitForOutput(t, "kubectl get providerrevisions,managedresourcedefinitions -o name", "^$")
	waitForOutput(t, "kubectl get --ignore-not-found xrd/xarchives.platform.example.org -o name", "^$")
}
