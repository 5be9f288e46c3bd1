// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package admission

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/certificates"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

const apiServerName = "kube-apiserver"

// writeAdmissionConfig gives the API server a client certificate for all webhooks.
func writeAdmissionConfig(dir string) (string, error) {
	ca, err := certificates.NewCA("webhook clients")
	if err != nil {
		return "", err
	}
	bundle, err := ca.Issue(certificates.Request{Name: apiServerName})
	if err != nil {
		return "", err
	}
	kubeconfig, config := filepath.Join(dir, "webhooks.kubeconfig"), filepath.Join(dir, "admission.yaml")
	return config, errors.Join(bundle.WriteDir(dir), os.WriteFile(kubeconfig, []byte(`
apiVersion: v1
kind: Config
users:
- name: "*"
  user: {client-certificate: tls.crt, client-key: tls.key}
`), 0o600), os.WriteFile(config, fmt.Appendf(nil, `
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: ValidatingAdmissionWebhook
  configuration: {apiVersion: apiserver.config.k8s.io/v1, kind: WebhookAdmissionConfiguration, kubeConfigFile: %q}
`, kubeconfig), 0o600))
}

// postDeletion sends a request without a user for a ConfigMap.
func postDeletion(url string, obj client.Object, clientCertificates ...tls.Certificate) (string, error) {
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true, Certificates: clientCertificates}}
	review := fmt.Sprintf(`{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":{"operation":"DELETE","dryRun":true,
		"kind":{"version":"v1","kind":"ConfigMap"},"oldObject":{"metadata":{"namespace":%q,"name":%q,"uid":%q}}}}`, obj.GetNamespace(), obj.GetName(), obj.GetUID())
	response, err := (&http.Client{Transport: transport}).Post(url, "application/json", strings.NewReader(review))
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return string(body), err
}

func runKubectl(t *testing.T, command string) {
	t.Helper()
	_, err := cluster.Plane.Kubectl(t.Context(), strings.Fields(command)...)
	framework.Must(t, err)
}

// waitForDeletionOutput repeats a dry-run deletion until its output contains want, and returns it.
func waitForDeletionOutput(t *testing.T, args, want string) (output string) {
	t.Helper()
	framework.Eventually(t, "the message "+want, func() (bool, string) {
		output = dryRunDelete(t, strings.Fields(args)...)
		return strings.Contains(output, want), output
	})
	return output
}

func TestWebhooksNameOnlyWhatTheUserMayList(t *testing.T) {
	label.Mark(t, label.Safety)
	op := startOperator(t)
	createApps(t, "private", "hidden")
	create(t, newApp("private-common", "own", "private-common/settings"))
	runKubectl(t, "create role tenant -n private-common --verb=list,delete --resource=configmaps,apps.shop.example.org,usages.protection.crossplane.io")
	runKubectl(t, "create rolebinding tenant -n private-common --role=tenant --user=tenant")
	settings := configMap("private-common", "settings")
	framework.Must(t, cluster.Admin.Get(t.Context(), client.ObjectKeyFromObject(settings), settings))
	const asAdmin = "configmap settings -n private-common"
	const asTenant = asAdmin + " --as=tenant"
	expectRedacted := func(t *testing.T, output, want string) {
		t.Helper()
		if strings.Contains(output, "hidden") || !strings.Contains(output, want) {
			t.Errorf("want %q and no name from another namespace, got %s", want, output)
		}
	}

	t.Run("warning", func(t *testing.T) {
		waitForDeletionOutput(t, asAdmin, "required by App private/hidden, App private-common/own")
		expectRedacted(t, waitForDeletionOutput(t, asTenant, "App private-common/own"), "and 1 more")
		body, err := postDeletion(urlOf(configuration(t, webhooks.DeletionName)[0]), settings)
		framework.Must(t, err)
		expectRedacted(t, body, "required by 2 XRs")
	})
	t.Run("usage", func(t *testing.T) {
		usage := &unstructured.Unstructured{}
		framework.Must(t, usage.UnmarshalJSON([]byte(`{"apiVersion":"protection.crossplane.io/v1beta1","kind":"Usage",
			"metadata":{"namespace":"private","name":"hidden"},"spec":{"reason":"hidden reason",
			"of":{"apiVersion":"v1","kind":"ConfigMap","resourceRef":{"namespace":"private-common","name":"settings"}},
			"by":{"apiVersion":"v1","kind":"ConfigMap","resourceRef":{"name":"hidden-page"}}}}`)))
		create(t, usage)
		waitForDeletionOutput(t, asAdmin, `Usage "private/hidden"`)
		for _, args := range []string{asTenant, asAdmin + " --as=" + framework.OperatorUser} {
			expectRedacted(t, waitForDeletionOutput(t, args, "is in use"), "protected by 1 Usage")
		}
		body, err := postDeletion(op.url+"/validate-no-usages", settings)
		framework.Must(t, err)
		expectRedacted(t, body, "protected by 1 Usage")
	})
}

func TestWebhooksRequireClientCertificate(t *testing.T) {
	label.Mark(t, label.Safety)
	start := func(name string) *operator {
		return startOperator(t, func(o *app.Options, _ *rest.Config) {
			o.WebhookClientAuth = webhooks.ClientAuth{CAFile: cluster.clientCAFile, Name: name}
		})
	}
	op := start(apiServerName)
	op.waitForWebhooks() // the API server is accepted
	for _, path := range []string{"/deletion", "/validate-no-usages"} {
		if body, err := postDeletion(op.url+path, configMap("default", "settings")); err == nil {
			t.Errorf("%s responded to a client without a certificate: %s", path, body)
		}
	}
	op.Stop()

	op = start("another-name")
	dir := filepath.Dir(cluster.clientCAFile)
	certificate, err := tls.LoadX509KeyPair(filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key"))
	framework.Must(t, err)
	framework.Eventually(t, "a certificate with the wrong name to be rejected", func() (bool, string) {
		body, err := postDeletion(op.url+"/deletion", configMap("default", "settings"), certificate)
		return err != nil && strings.Contains(err.Error(), "bad certificate"), fmt.Sprint(body, err)
	})
}
