// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package admission

import (
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// token matches the secret in the URL of a leader's webhook.
var token = regexp.MustCompile(`(/deletion|/impact)/\w+$`)

// forge sends the fields of a request in the name of an administrator, but without credentials.
func forge(t *testing.T, url, fields string) string {
	t.Helper()
	review := `{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":{"dryRun":true,` +
		`"userInfo":{"username":"admin","groups":["system:masters"]},` + fields + `}}`
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	response, err := (&http.Client{Transport: transport}).Post(url, "application/json", strings.NewReader(review))
	framework.Must(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	framework.Must(t, err)
	return string(body)
}

func deletionOf(group, kind, namespace, name string) string {
	return fmt.Sprintf(`"operation":"DELETE","kind":{"group":%q,"version":"v1","kind":%q},"resource":{"group":%[1]q,"version":"v1","resource":"%[5]ss"},`+
		`"oldObject":{"metadata":{"namespace":%[3]q,"name":%[4]q}}`, group, kind, namespace, name, strings.ToLower(kind))
}

func TestClientWithoutCredentialsLearnsNothingFromAnyWebhook(t *testing.T) {
	label.Mark(t, label.Safety)
	op := startOperator(t)
	createApps(t, "vault", "hidden")
	usage := &unstructured.Unstructured{}
	framework.Must(t, usage.UnmarshalJSON([]byte(`{"apiVersion":"protection.crossplane.io/v1beta1","kind":"Usage",
		"metadata":{"namespace":"vault","name":"hidden"},"spec":{"reason":"hidden reason",
		"of":{"apiVersion":"v1","kind":"ConfigMap","resourceRef":{"name":"hidden-page"}}}}`)))
	create(t, usage)
	op.waitForWebhooks("configmaps", "namespaces")
	waitForDeletionOutput(t, "configmap settings -n vault-common", "required by App vault/hidden")
	waitForDeletionOutput(t, "configmap hidden-page -n vault", "hidden reason")
	waitForDeletionOutput(t, "namespace vault", "an object that a Usage protects")

	// This schema would count the XRs that have a guessed value.
	const guess = `"operation":"CREATE","object":{"apiVersion":"apiextensions.crossplane.io/v2","kind":"CompositeResourceDefinition",
		"metadata":{"name":"apps.shop.example.org","uid":"guess"},"spec":{"group":"shop.example.org","scope":"Namespaced","names":{"kind":"App","plural":"apps"},
		"versions":[{"name":"v1","served":true,"referenceable":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{"spec":{"type":"object",
		"properties":{"settings":{"type":"string","pattern":"^%s"}}}}}}}]}}`
	// Each request is about something that exists or matches, and its twin is not.
	twins := [][2]string{
		{deletionOf("", "ConfigMap", "vault-common", "settings"), deletionOf("", "ConfigMap", "absent-common", "settings")},
		{deletionOf("", "ConfigMap", "vault", "hidden-page"), deletionOf("", "ConfigMap", "absent", "hidden-page")},
		{deletionOf("", "Namespace", "", "vault"), deletionOf("", "Namespace", "", "absent")},
		{deletionOf("", "Namespace", "", "vault-common"), deletionOf("", "Namespace", "", "absent-common")},
		{deletionOf(apps.Group, "App", "vault", "hidden"), deletionOf(apps.Group, "App", "absent", "hidden")},
		{fmt.Sprintf(guess, "vault"), fmt.Sprintf(guess, "absent")},
	}
	for _, w := range slices.Concat(configuration(t, webhooks.ValidationName), configuration(t, webhooks.DeletionName), configuration(t, webhooks.UsageName)) {
		for _, url := range slices.Compact([]string{token.ReplaceAllString(urlOf(w), "$1"), token.ReplaceAllString(urlOf(w), "$1/guess")}) {
			for _, twin := range twins {
				got, want := forge(t, url, twin[0]), strings.ReplaceAll(forge(t, url, twin[1]), "absent", "vault")
				if got != want {
					t.Errorf("%s tells what exists:\n%s\ninstead of\n%s", url, got, want)
				}
			}
		}
	}
}

func TestWarningsNeedNoNewConfigurationAfterARestartOrAnUpgrade(t *testing.T) {
	label.Mark(t, label.Safety)
	first := startOperator(t)
	createApps(t, "upgrade", "art")
	first.waitForWebhooks("configmaps")
	warned := func() {
		waitForDeletionOutput(t, "configmap settings -n upgrade-common", "required by App upgrade/art")
	}
	warned()
	first.Stop()
	// The operator cannot change the configurations until the returned channel is closed.
	restart := func() (*operator, chan struct{}) {
		writable := make(chan struct{})
		return startOperator(t, func(o *app.Options, cfg *rest.Config) {
			o.WebhookBindAddress, o.WebhookURL = "127.0.0.1:"+portOf(t, strings.TrimPrefix(first.url, "https://")), first.url
			cfg.Wrap(holdUntil(writable, "/validatingwebhookconfigurations/"))
		}), writable
	}
	second, _ := restart()
	warned()
	second.Stop()

	t.Log("The previous release registered the webhooks without a token.")
	for _, name := range []string{webhooks.DeletionName, webhooks.ValidationName} {
		c := &admissionv1.ValidatingWebhookConfiguration{}
		framework.Must(t, cluster.Admin.Get(t.Context(), client.ObjectKey{Name: name}, c))
		for i, w := range c.Webhooks {
			c.Webhooks[i].ClientConfig.URL = new(token.ReplaceAllString(urlOf(w), "$1"))
		}
		framework.Must(t, cluster.Admin.Update(t.Context(), c))
	}
	_, writable := restart()
	warned()
	var counter warningCounter
	user := newWarningClient(t, &counter)
	timeout := time.Duration(*configuration(t, webhooks.DeletionName)[0].TimeoutSeconds) * time.Second
	close(writable)
	framework.Eventually(t, "a request without a token to be rejected", func() (bool, string) {
		began := time.Now()
		framework.Must(t, user.Delete(t.Context(), configMap("upgrade-common", "settings"), client.DryRunAll))
		// The webhook fails open when it is slow, but it rejects a token at once.
		if counter.count.Swap(0) == 0 && time.Since(began) < timeout {
			t.Error("the API server did not warn during the upgrade")
		}
		body := forge(t, first.url+"/deletion", deletionOf("", "ConfigMap", "upgrade-common", "settings"))
		return strings.HasPrefix(body, "404"), body
	})
	warned()
	remove(t, newApp("upgrade", "art", "")) // finalizing the XR needs this operator
}
