// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package hack

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha512"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"
)

func TestInstallDownloadsEnvtest(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("the download needs curl")
	}
	index := serveReleases(t, "1.30.2", "1.30.10", "1.30.3", "1.31.0-beta.0", corruptVersion, "1.37.0")
	for name, tc := range map[string]struct {
		kubernetes string
		want       string
		fails      bool
	}{
		"Default":        {want: "using Kubernetes v1.37.0 from envtest"},
		"NewestPatch":    {kubernetes: "1.30", want: "using Kubernetes v1.30.10 from envtest"},
		"OnlyPrerelease": {kubernetes: "1.31", want: "does not list", fails: true},
		"WrongChecksum":  {kubernetes: "1.32", want: "does not have the checksum", fails: true},
		"InvalidVersion": {kubernetes: "v1.30", want: "must be a minor version", fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), "controlplane/install.sh", t.TempDir()+"/bin/k8s", "kube-apiserver")
			cmd.Env = append(os.Environ(), "CONTROLPLANE=envtest", "ENVTEST_INDEX="+index, "KUBERNETES="+tc.kubernetes,
				"KUBEBUILDER_ASSETS=", "no_proxy=*")
			// go test invalidates a cached result only for files that the test process itself accesses.
			if _, err := os.Stat(cmd.Path); err != nil {
				t.Fatal(err)
			}
			out, err := cmd.CombinedOutput()
			if (err != nil) != tc.fails || !strings.Contains(string(out), tc.want) {
				t.Errorf("want %q and failure %t, got error %v and:\n%s", tc.want, tc.fails, err, out)
			}
		})
	}
}

// envtest publishes no kube-controller-manager.
func TestInstallCompilesTheGarbageCollectorOfTheSelectedVersion(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("the download needs curl")
	}
	dir := t.TempDir() + "/bin/k8s"
	install := exec.CommandContext(t.Context(), "controlplane/install.sh", dir, "kube-apiserver", "kube-controller-manager")
	install.Env = append(os.Environ(), "CONTROLPLANE=envtest", "ENVTEST_INDEX="+serveReleases(t, "1.30.2"), "KUBERNETES=1.30",
		"KUBEBUILDER_ASSETS=", "no_proxy=*", "GOPROXY="+serveKubernetesModules(t), "GOSUMDB=off", "GOMODCACHE="+t.TempDir(),
		"GOFLAGS=-modcacherw "+os.Getenv("GOFLAGS"))
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	out, err := exec.CommandContext(t.Context(), dir+"/kube-controller-manager").CombinedOutput()
	if want := "v1.30.2"; err != nil || string(out) != want {
		t.Errorf("kube-controller-manager printed %q with the error %v, want %q", out, err, want)
	}
}

// serveKubernetesModules returns the URL of a module proxy with a Kubernetes 1.30.2 whose kube-controller-manager
// prints its version. As upstream, it needs a staging module that only a replacement makes available.
func serveKubernetesModules(t *testing.T) string {
	t.Helper()
	modules := map[string]map[string]string{
		"k8s.io/kubernetes@v1.30.2": {
			"go.mod": "module k8s.io/kubernetes\ngo 1.22\nrequire k8s.io/component-base v0.0.0\n" +
				"replace (\n\tk8s.io/component-base => ./staging/src/k8s.io/component-base\n)\n",
			"cmd/kube-controller-manager/main.go": `package main; import "k8s.io/component-base/version"; func main() { print(version.Get()) }`,
		},
		"k8s.io/component-base@v0.30.2": {
			"go.mod":             "module k8s.io/component-base\ngo 1.22\n",
			"version/version.go": "package version; var gitVersion string; func Get() string { return gitVersion }",
		},
	}
	served := fstest.MapFS{}
	for module, sources := range modules {
		var content bytes.Buffer
		archive := zip.NewWriter(&content)
		for name, source := range sources {
			file, err := archive.Create(module + "/" + name)
			if err != nil {
				t.Fatal(err)
			}
			_, _ = io.WriteString(file, source) // Close reports the error.
		}
		if err := archive.Close(); err != nil {
			t.Fatal(err)
		}
		path, version, _ := strings.Cut(module, "@")
		base := path + "/@v/" + version
		served[base+".info"] = &fstest.MapFile{Data: fmt.Appendf(nil, `{"Version":%q}`, version)}
		served[base+".mod"] = &fstest.MapFile{Data: []byte(sources["go.mod"])}
		served[base+".zip"] = &fstest.MapFile{Data: content.Bytes()}
	}
	server := httptest.NewServer(http.FileServerFS(served))
	t.Cleanup(server.Close)
	return server.URL
}

// corruptVersion is served with other content than its checksum describes.
const corruptVersion = "1.32.0"

// serveReleases returns the URL of an index in the format of envtest-releases.yaml in controller-tools.
func serveReleases(t *testing.T, versions ...string) string {
	t.Helper()
	files := fstest.MapFS{}
	server := httptest.NewUnstartedServer(http.FileServerFS(files))
	url := "http://" + server.Listener.Addr().String()
	index := []byte("releases:\n")
	for _, version := range versions {
		name := fmt.Sprintf("envtest-v%s-%s-%s.tar.gz", version, runtime.GOOS, runtime.GOARCH)
		archive := releaseArchive(t, version)
		index = fmt.Appendf(index, "  v%s:\n    %s:\n      hash: %x\n      selfLink: %s/%s\n", version, name, sha512.Sum512(archive), url, name)
		if version == corruptVersion {
			archive = releaseArchive(t, version+"-altered")
		}
		files[name] = &fstest.MapFile{Data: archive}
	}
	files["index.yaml"] = &fstest.MapFile{Data: index}
	server.Start()
	t.Cleanup(server.Close)
	return url + "/index.yaml"
}

// releaseArchive contains a kube-apiserver that only prints its version.
func releaseArchive(t *testing.T, version string) []byte {
	t.Helper()
	var content bytes.Buffer
	compressed := gzip.NewWriter(&content)
	archive := tar.NewWriter(compressed)
	err := archive.AddFS(fstest.MapFS{
		"controller-tools/envtest/kube-apiserver": {Mode: 0o755, Data: []byte("#!/bin/sh\necho Kubernetes v" + version + "\n")},
	})
	if err := errors.Join(err, archive.Close(), compressed.Close()); err != nil {
		t.Fatal(err)
	}
	return content.Bytes()
}
