// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync/atomic"

	"google.golang.org/grpc/test/bufconn"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	policies "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	webhooks "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	"k8s.io/apiserver/pkg/util/compatibility"
	"k8s.io/apiserver/pkg/util/feature"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/test/framework/simapi"
)

// startAdmission runs the API server's own plugins for admission policies and validating webhooks until ctx
// ends. They read their configuration through cfg, and reach all webhooks at the port.
func startAdmission(ctx context.Context, cfg *rest.Config, port *webhookPort) (simapi.Admission, error) {
	client, clientErr := kubernetes.NewForConfig(cfg)
	dynamicClient, dynamicErr := dynamic.NewForConfig(cfg)
	policyPlugin, policyErr := policies.NewPlugin(nil)
	webhookPlugin, webhookErr := webhooks.NewValidatingAdmissionWebhook(nil)
	if err := errors.Join(clientErr, dynamicErr, policyErr, webhookErr); err != nil {
		return nil, err
	}
	webhookPlugin.SetAuthenticationInfoResolverWrapper(func(webhook.AuthenticationInfoResolver) webhook.AuthenticationInfoResolver { return port })
	// The parameter of the operator's policies is a binding.
	parameters := meta.NewDefaultRESTMapper(nil)
	parameters.Add(admissionv1.SchemeGroupVersion.WithKind("ValidatingAdmissionPolicyBinding"), meta.RESTScopeRoot)
	factory := informers.NewSharedInformerFactory(client, 0)
	common := initializer.New(client, dynamicClient, factory, authorizerfactory.NewAlwaysAllowAuthorizer(),
		feature.DefaultFeatureGate, compatibility.DefaultBuildEffectiveVersion(), ctx.Done(), parameters)
	for _, plugin := range []admission.Interface{policyPlugin, webhookPlugin} {
		common.Initialize(plugin)
		if err := admission.ValidateInitialization(plugin); err != nil {
			return nil, err
		}
	}
	factory.Start(ctx.Done())
	chain := admission.NewChainHandler(policyPlugin, webhookPlugin)
	// The operator's rules match all versions of a kind, so admission converts no object.
	noConversion := admission.NewObjectInterfacesFromScheme(runtime.NewScheme())
	return func(ctx context.Context, d simapi.Deletion) error {
		return chain.Validate(ctx, attributesOf(d), noConversion)
	}, nil
}

func attributesOf(d simapi.Deletion) admission.Attributes {
	namespace := d.Object.GetNamespace()
	if d.Resource.GroupResource() == (schema.GroupResource{Resource: "namespaces"}) {
		namespace = d.Name
	}
	return admission.NewAttributesRecord(nil, d.Object, d.Object.GroupVersionKind(), namespace, d.Name, d.Resource, "",
		admission.Delete, d.Options, d.DryRun, &user.DefaultInfo{Name: d.User})
}

// A webhookPort connects admission to the webhook server of the running operator, in memory.
type webhookPort struct {
	listener atomic.Pointer[bufconn.Listener] // that of the latest operator, which closes it when it ends
}

func (p *webhookPort) listen(context.Context, string, string) (net.Listener, error) {
	listener := bufconn.Listen(64 << 10)
	p.listener.Store(listener)
	return listener, nil
}

func (p *webhookPort) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	if listener := p.listener.Load(); listener != nil {
		return listener.DialContext(ctx)
	}
	return nil, errors.New("no operator has started")
}

// ClientConfigFor implements webhook.AuthenticationInfoResolver.
func (p *webhookPort) ClientConfigFor(string) (*rest.Config, error) {
	return &rest.Config{Dial: p.dial, Proxy: http.ProxyURL(nil)}, nil
}

// ClientConfigForService implements webhook.AuthenticationInfoResolver.
func (p *webhookPort) ClientConfigForService(string, string, int) (*rest.Config, error) {
	return p.ClientConfigFor("")
}
