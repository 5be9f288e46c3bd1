// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// copyLogins requires Secrets without a namespace, by label or by spec.name, and composes a ConfigMap
// for each. Like function-go-templating, it repeats the requirement in extra_resources.
func copyLogins(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	selector := respond.Selector{APIVersion: "v1", Kind: "Secret", Labels: map[string]string{"login-of": functions.XR(req).Namespace}}
	selector.Name, _, _ = unstructured.NestedString(respond.Observed(req), "spec", "name")
	respond.Require(rsp, "logins", selector)
	respond.RequireExtra(rsp, "logins", selector)
	found, _ := respond.Required(req, "logins")
	for _, secret := range found {
		name, _, _ := unstructured.NestedString(secret, "metadata", "name")
		respond.Desire(rsp, name, map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": name}}, fnv1.Ready_READY_TRUE)
	}
	return rsp, nil
}

func loginOf(env *framework.Env, namespace, name string) *corev1.Secret {
	return &corev1.Secret{Namespace: namespace, Name: name, Labels: map[string]string{"login-of": env.Namespace}}
}

func waitForIncompleteInputs(env *framework.Env, xr *unstructured.Unstructured, cause string) {
	env.T.Helper()
	env.Eventually("the warning", func() (bool, string) {
		events := strings.Join(env.EventsFor(xr), "\n")
		return strings.Contains(events, "Warning InputsIncomplete") && strings.Contains(events, cause), events
	})
	if held := env.Condition(xr, "DeletionsHeld"); len(held) > 0 {
		env.T.Errorf("got the condition %v, want only an event", held)
	}
}

type warningLog struct{ texts []string }

func (w *warningLog) HandleWarningHeader(_ int, _, text string) { w.texts = append(w.texts, text) }

func TestSecretsOfOtherNamespacesAreWithheldAndDelayNoDeletion(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	other := framework.New(t).Namespace
	server := env.ServeFunction("logins", copyLogins)
	composition := env.CreateComposition(framework.AppKind, framework.Step("logins", nil))
	env.MergePatch(composition, `{"metadata":{"annotations":{%q:"0s"}}}`, v1.AnnotationDeletionGracePeriod)
	own, foreign := loginOf(env, env.Namespace, "own"), loginOf(env, other, "foreign")
	env.Create(own)
	env.Create(foreign)
	xr := env.CreateXR(framework.AppKind, "tenant", nil)
	copied := env.ConfigMap("own", nil, nil)
	env.WaitUID(copied)
	env.WaitReady(xr)
	if held := env.Condition(xr, "DeletionsHeld"); len(held) > 0 {
		t.Errorf("the XR has a match, but reports %v", held)
	}

	env.Delete(own)
	env.Eventually("the deletion of the omitted resource", env.Gone(copied))
	waitForIncompleteInputs(env, xr, "were withheld")
	seen := fmt.Sprint(env.Field(xr, "status"), env.EventsFor(xr), server.Requests(client.ObjectKeyFromObject(xr)))
	if strings.Contains(seen, foreign.Name) || strings.Contains(seen, other) || strings.Contains(seen, "requirableFrom") {
		t.Errorf("the tenant sees another namespace, or is advised to open it: %s", seen)
	}

	// The XR does not count as a dependent of an object that it cannot read.
	cfg, warnings := rest.CopyConfig(env.Cluster.AdminConfig()), &warningLog{}
	cfg.WarningHandler = warnings
	env.Must(env.ClientFor(cfg).Delete(t.Context(), foreign))
	if len(warnings.texts) > 0 {
		t.Errorf("deleting the withheld Secret warns: %q", warnings.texts)
	}

	env.Create(loginOf(env, env.Namespace, "own"))
	env.WaitUID(copied)
}

func TestMatchOfAnotherTenantDoesNotBlockADeletion(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	env.ServeFunction("logins", copyLogins)
	composition := env.CreateComposition(framework.AppKind, framework.Step("logins", nil))
	env.MergePatch(composition, `{"metadata":{"annotations":{%q:"0s"}}}`, v1.AnnotationDeletionGracePeriod)
	env.Create(loginOf(env, env.Namespace, "stays"))
	env.Create(loginOf(env, env.Namespace, "obsolete"))
	env.Create(loginOf(env, framework.New(t).Namespace, "obsolete"))
	env.WaitReady(env.CreateXR(framework.AppKind, "tenant", nil))
	obsolete := env.ConfigMap("obsolete", nil, nil)
	env.WaitUID(obsolete)

	env.Delete(loginOf(env, env.Namespace, "obsolete"))
	env.Eventually("the deletion of the obsolete resource", env.Gone(obsolete))
}

func TestMatchOfAnotherTenantDoesNotBlockATeardown(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	env.ServeFunction("logins", copyLogins)
	composition := installation.Composition(framework.AppKind, framework.Step(env.FunctionName("logins"), nil))
	composition.Name = env.Namespace
	composition.Spec.DeletionPolicy = v1.DeletionPipeline
	env.Create(composition)
	xr := env.Object(framework.AppKind, "tenant")
	xr.Object["spec"] = framework.ComposedBy(composition.Name)
	env.Create(xr)
	env.WaitReady(xr)
	env.Create(loginOf(env, framework.New(t).Namespace, "foreign"))
	waitForIncompleteInputs(env, xr, "were withheld")

	env.Delete(xr)
	env.Eventually("the end of the teardown", env.Gone(xr))
}

func TestSecretNameWithoutNamespaceMatchesNothing(t *testing.T) {
	label.Mark(t, label.Safety)
	env, _ := scenario.NewApp(t, "logins", copyLogins)
	env.Create(loginOf(env, framework.New(t).Namespace, "login"))
	xr := env.CreateXR(framework.AppKind, "tenant", map[string]any{"name": "login"})
	waitForIncompleteInputs(env, xr, "has a name but no namespace")
	env.WaitReady(xr)
	if composed := env.ComposedConfigMaps(); len(composed) > 0 {
		t.Errorf("the function received a Secret, and composed %v", composed)
	}
}
