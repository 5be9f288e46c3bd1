// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package storedtest

import (
	"path/filepath"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

// webhooksFile maps the names of the webhook configurations to the webhooks that the operator serves. These
// have no CA bundle, and only the path of their URL. Format 1 has no such file.
const webhooksFile = "webhooks.yaml"

func (env *Env) recordWebhooks() {
	env.T.Helper()
	var list admissionv1.ValidatingWebhookConfigurationList
	env.Must(env.Client.List(env.T.Context(), &list))
	recorded := map[string][]admissionv1.ValidatingWebhook{}
	for _, configuration := range list.Items {
		for _, w := range configuration.Webhooks {
			if path, isServed := strings.CutPrefix(*w.ClientConfig.URL, env.webhookURL); isServed {
				w.ClientConfig = admissionv1.WebhookClientConfig{URL: &path}
				recorded[configuration.Name] = append(recorded[configuration.Name], w)
			}
		}
	}
	env.writeYAML(filepath.Join(env.dir, webhooksFile), recorded)
}

// loadWebhooks registers the earlier build's webhooks at the address of the next operator, as the Services
// do in an upgrade. Each call fails until that operator has registered its own CA.
func (env *Env) loadWebhooks() {
	env.T.Helper()
	if env.lacks(webhooksFile) {
		return
	}
	var recorded map[string][]admissionv1.ValidatingWebhook
	env.readYAML(filepath.Join(env.dir, webhooksFile), &recorded)
	for name, webhooks := range recorded {
		for _, w := range webhooks {
			*w.ClientConfig.URL = env.webhookURL + *w.ClientConfig.URL
		}
		framework.Update(env.Env, &admissionv1.ValidatingWebhookConfiguration{Name: name}, func(c *admissionv1.ValidatingWebhookConfiguration) {
			c.Webhooks = webhooks
		})
	}
}
