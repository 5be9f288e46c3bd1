// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package gitops

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

const refresh = "argocd.argoproj.io/refresh"

var applications = []string{"crosswatch", "platform", "tenants"}

func application(name string) *unstructured.Unstructured {
	return object("argoproj.io/v1alpha1", "Application", "argocd", name)
}

// startArgoCD runs Argo CD's servers until the test ends. As local processes, they can read the
// repository without a Git server.
func (env *gitopsEnv) startArgoCD(logs string) {
	env.Must(os.MkdirAll(logs, 0o750))
	dir := env.T.TempDir()
	start := func(name, port, program string, args ...string) {
		log, err := os.Create(filepath.Join(logs, name+".log"))
		env.Must(err)
		defer log.Close()
		cmd := exec.CommandContext(env.T.Context(), program, args...)
		cmd.Dir, cmd.Stdout, cmd.Stderr = dir, log, log
		cmd.Env = append(os.Environ(), "ARGOCD_BINARY_NAME="+name, "ARGOCD_FAKE_IN_CLUSTER=true", "ARGOCD_GPG_ENABLED=false",
			"TMPDIR="+dir, "ARGOCD_PLUGINSOCKFILEPATH="+dir, "ARGOCD_ASK_PASS_SOCK="+filepath.Join(dir, "askpass"))
		env.Must(cmd.Start())
		env.T.Cleanup(func() {
			_ = cmd.Wait() // The test's context has killed it.
			// The repo server removes the permissions of its checkouts while it does not use them.
			_ = exec.Command("chmod", "-R", "u+rwx", dir).Run()
		})
		env.Eventually(name+" to listen; see "+log.Name(), framework.Succeeds(func() error {
			conn, err := net.Dial("tcp", "127.0.0.1:"+port)
			if err != nil {
				return err
			}
			return conn.Close()
		}))
	}
	redis := env.freePort()
	start("argocd-redis", redis, "redis-server", "--bind", "127.0.0.1", "--port", redis, "--save", "")
	repo := env.freePort()
	start("argocd-repo-server", repo, "argocd", "--redis=127.0.0.1:"+redis,
		"--address=127.0.0.1", "--port="+repo, "--metrics-address=127.0.0.1", "--metrics-port=0", "--revision-cache-expiration=5s")
	metrics := env.freePort()
	start("argocd-application-controller", metrics, "argocd", "--redis=127.0.0.1:"+redis,
		"--namespace=argocd", "--repo-server=127.0.0.1:"+repo, "--metrics-port="+metrics, "--persist-resource-health",
		"--app-resync=30", "--app-resync-jitter=0")
}

func (env *gitopsEnv) freePort() string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	env.Must(err)
	defer listener.Close()
	return strconv.Itoa(listener.Addr().(*net.TCPAddr).Port)
}

func (env *gitopsEnv) commit() {
	env.T.Helper()
	env.run("git add -A && git commit -m Edit")
}

// push commits the edits, and waits until the Application has synced them and is healthy.
func (env *gitopsEnv) push(name string) {
	env.T.Helper()
	env.commit()
	env.waitSynced(name, "Healthy")
}

// revert is like push, for a revert of the last commit.
func (env *gitopsEnv) revert(name string) {
	env.T.Helper()
	env.run("git revert --no-edit HEAD")
	env.waitSynced(name, "Healthy")
}

// waitSynced requests a refresh, as a Git webhook does, and waits until the Application is synced.
func (env *gitopsEnv) waitSynced(name, health string) {
	env.T.Helper()
	synced := env.synced(name, health)
	var requested time.Time
	env.Eventually("Application "+name+" to be synced and "+health, func() (bool, string) {
		// Argo CD 3.4 does not refresh an Application when one of its CRDs becomes established.
		if time.Since(requested) > 30*time.Second {
			requested = time.Now()
			env.MergePatch(application(name), `{"metadata": {"annotations": {%q: "normal"}}}`, refresh)
		}
		return synced()
	})
}

// waitPolled waits until Argo CD has found and synced the last commit without any request.
func (env *gitopsEnv) waitPolled(names ...string) {
	env.T.Helper()
	for _, name := range names {
		env.Eventually("Application "+name+" to be synced and Healthy", env.synced(name, "Healthy"))
	}
}

// synced returns a check that the Application matches the last commit, has the health, and runs no
// sync that would block the next commit.
func (env *gitopsEnv) synced(name, health string) framework.Check {
	head := env.run("git rev-parse HEAD")
	return func() (bool, string) {
		app := env.Get(application(name))
		// The root Application can change the values after this one has seen the commit.
		values, _, _ := unstructured.NestedMap(app.Object, "spec", "source", "helm")
		compared, _, _ := unstructured.NestedMap(app.Object, "status", "sync", "comparedTo", "source", "helm")
		current := text(app, "status", "sync", "revision") == head && reflect.DeepEqual(values, compared)
		idle := app.GetAnnotations()[refresh] == "" && app.Object["operation"] == nil
		status := text(app, "status", "sync", "status")
		ok := current && idle && status == "Synced" && text(app, "status", "health", "status") == health
		return ok, status + ": " + describe(app)
	}
}

// waitReported requests a refresh, and waits until the Application's last result or its errors
// contain all the words. It returns their description.
func (env *gitopsEnv) waitReported(name string, words ...string) (state string) {
	env.T.Helper()
	env.MergePatch(application(name), `{"metadata": {"annotations": {%q: "normal"}}}`, refresh)
	env.Eventually(fmt.Sprintf("Application %s to report %q", name, words), func() (bool, string) {
		state = describe(env.Get(application(name)))
		return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(state, word) }), state
	})
	env.T.Log(state)
	return state
}

// describe returns an Application's last result, its errors, and its objects that need attention.
func describe(app *unstructured.Unstructured) string {
	problems, _, _ := unstructured.NestedSlice(app.Object, "status", "conditions")
	resources, _, _ := unstructured.NestedSlice(app.Object, "status", "resources")
	for _, resource := range resources {
		u := &unstructured.Unstructured{Object: resource.(map[string]any)}
		if health := text(u, "health", "status"); text(u, "status") != "Synced" || health != "" && health != "Healthy" {
			problems = append(problems, resource)
		}
	}
	return fmt.Sprint(text(app, "status", "operationState", "message"), problems)
}

// deleteApplication starts a cascading deletion, as argocd app delete does.
func (env *gitopsEnv) deleteApplication(name string) {
	env.T.Helper()
	env.MergePatch(application(name), `{"metadata": {"finalizers": ["resources-finalizer.argocd.argoproj.io"]}}`)
	env.Must(env.Client.Delete(env.T.Context(), application(name)))
}

// terminateSync ends the running sync, as argocd app terminate-op does.
func (env *gitopsEnv) terminateSync(name string) {
	env.T.Helper()
	env.MergePatch(application(name), `{"status": {"operationState": {"phase": "Terminating"}}}`)
}
