// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package revision

import (
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
)

const webhookPort int64 = 9443

// webhookServer describes how the API server reaches a provider's webhooks.
type webhookServer struct {
	namespace, service string
	// secret names the serving certificate's Secret. It is empty unless the revision is an active
	// ProviderRevision.
	secret string
	// certificate and ca are PEM-encoded. They are empty if the Secret does not exist.
	certificate, ca string
	// optional is true in a dry run for a revision whose Secret is created when it is activated.
	optional bool
}

func webhookSecretName(revision pkgv1.Revision) string {
	if revision.PackageKind() != pkgv1.Providers || !pkgreconcile.IsActive(revision) {
		return ""
	}
	return ptr.Deref(revision.RuntimeSpec().TLSServerSecretName, packageName(revision)+"-tls-server")
}

func (r *reconciler) webhookServer(ctx context.Context, revision pkgv1.Revision) (*webhookServer, error) {
	server := &webhookServer{namespace: r.Namespace, service: packageName(revision), secret: webhookSecretName(revision)}
	if server.secret == "" {
		return server, nil
	}
	key := client.ObjectKey{Namespace: r.Namespace, Name: server.secret}
	secret := &corev1.Secret{}
	err := r.Client.Get(ctx, key, secret)
	if apierrors.IsNotFound(err) {
		err = r.Live.Get(ctx, key, secret) // the cache lacks Secrets that the operator does not manage
	}
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("cannot get Secret %s: %w", key, err)
	}
	server.certificate = string(secret.Data[corev1.TLSCertKey])
	server.ca = string(secret.Data["ca.crt"])
	return server, nil
}

// configure points the admission and conversion webhooks in desired at the server.
func (s *webhookServer) configure(desired, live *unstructured.Unstructured) error {
	if len(clientConfigs(desired)) == 0 {
		return nil
	}
	if s.certificate == "" && !s.optional {
		return fmt.Errorf("it uses a webhook, so Secret %s/%s must contain the provider's tls.crt", s.namespace, s.secret)
	}
	bundle, renewed := s.bundles()
	if slices.ContainsFunc(clientConfigs(live), func(config map[string]any) bool { return config["caBundle"] != bundle }) {
		bundle = renewed
	}
	s.setClientConfigs(desired, bundle)
	return nil
}

// bundles returns the two valid CA bundles. The first is the serving certificate, as in Crossplane.
// After a renewal it also has the CA, because pods present the previous certificate until they are
// replaced.
func (s *webhookServer) bundles() (initial, renewed string) {
	return base64.StdEncoding.EncodeToString([]byte(s.certificate)), base64.StdEncoding.EncodeToString([]byte(s.certificate + s.ca))
}

func (s *webhookServer) setClientConfigs(desired *unstructured.Unstructured, bundle string) {
	for _, config := range clientConfigs(desired) {
		delete(config, "url")
		config["caBundle"] = bundle
		maps.Copy(child(config, "service"), map[string]any{"name": s.service, "namespace": s.namespace, "port": webhookPort})
	}
}

// clientConfigs returns the clientConfig of each webhook in the object, without copying it.
func clientConfigs(object *unstructured.Unstructured) []map[string]any {
	var configs []map[string]any
	switch kind := object.GetKind(); {
	case isWebhookConfiguration(kind):
		webhooks, _ := object.Object["webhooks"].([]any)
		for _, webhook := range webhooks {
			if fields, ok := webhook.(map[string]any); ok {
				configs = append(configs, child(fields, "clientConfig"))
			}
		}
	case kind == kindCRD || kind == kindMRD:
		if strategy, _, _ := unstructured.NestedString(object.Object, "spec", "conversion", "strategy"); strategy == string(extv1.WebhookConverter) {
			configs = append(configs, child(object.Object, "spec", "conversion", "webhook", "clientConfig"))
		}
	}
	return configs
}

// child returns the object at path, which it creates if necessary.
func child(fields map[string]any, path ...string) map[string]any {
	for _, key := range path {
		next, ok := fields[key].(map[string]any)
		if !ok {
			next = map[string]any{}
			fields[key] = next
		}
		fields = next
	}
	return fields
}

func isWebhookConfiguration(kind string) bool {
	return kind == "ValidatingWebhookConfiguration" || kind == "MutatingWebhookConfiguration"
}

// renewCABundles keeps the webhooks of established objects working while the package cannot be
// established again, for example during a registry outage.
func (r *reconciler) renewCABundles(ctx context.Context, revision pkgv1.Revision) error {
	server, err := r.webhookServer(ctx, revision)
	if err != nil || server.certificate == "" {
		return err
	}
	e := r.newEstablisher(revision, server)
	_, err = r.syncs.run(revision, server.certificate+server.ca, r.Clock.Now(), func() ([]pkgv1.ObjectReference, error) {
		return nil, forEach(ctx, revision.CommonStatus().ObjectRefs, func(ref pkgv1.ObjectReference) error {
			if err := e.renewCABundle(ctx, ref); err != nil {
				return fmt.Errorf("cannot update the CA bundle of %s %q: %w", ref.Kind, ref.Name, err)
			}
			return nil
		})
	})
	return err
}

func (e *establisher) renewCABundle(ctx context.Context, ref pkgv1.ObjectReference) error {
	live, err := e.get(ctx, ref)
	if err != nil || !metav1.IsControlledBy(live, e.revision) {
		return err
	}
	desired := live.DeepCopy()
	if err := e.server.configure(desired, live); err != nil || sameContent(desired, live) {
		return err
	}
	return patch.MarkStale(e.Client.Update(ctx, desired))
}
