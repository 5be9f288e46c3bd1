// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"context"
	"fmt"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/authenticatorfactory"
	"k8s.io/apiserver/pkg/authentication/request/headerrequest"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/client-go/kubernetes"
)

const (
	// authenticationConfigMap is where kube-apiserver publishes its front proxy's CA and headers.
	authenticationConfigMap = "extension-apiserver-authentication"
	// reviewTTL is how long the result of a TokenReview or SubjectAccessReview is cached.
	reviewTTL     = 10 * time.Second
	reviewTimeout = 10 * time.Second
)

// delegation delegates authentication and authorization to kube-apiserver. It accepts users that
// the aggregation layer has authenticated, and bearer tokens.
type delegation struct {
	authenticator authenticator.Request
	authorizer    authorizer.UnconditionalAuthorizer

	proxyCA      *dynamiccertificates.ConfigMapCAController
	proxyHeaders *headerrequest.RequestHeaderAuthRequestController
}

func newDelegation(client kubernetes.Interface) (*delegation, error) {
	ca, err := dynamiccertificates.NewDynamicCAFromConfigMapController("front-proxy", metav1.NamespaceSystem, authenticationConfigMap,
		"requestheader-client-ca-file", client)
	if err != nil {
		return nil, fmt.Errorf("cannot watch the front proxy CA: %w", err)
	}
	headers := headerrequest.NewRequestHeaderAuthRequestController(authenticationConfigMap, metav1.NamespaceSystem, client,
		"requestheader-username-headers", "requestheader-uid-headers", "requestheader-group-headers",
		"requestheader-extra-headers-prefix", "requestheader-allowed-names")
	backoff := &wait.Backoff{Duration: 200 * time.Millisecond, Factor: 2, Steps: 3}

	d := &delegation{proxyCA: ca, proxyHeaders: headers}
	d.authenticator, _, err = authenticatorfactory.DelegatingAuthenticatorConfig{
		TokenAccessReviewClient:  client.AuthenticationV1(),
		TokenAccessReviewTimeout: reviewTimeout,
		WebhookRetryBackoff:      backoff,
		CacheTTL:                 reviewTTL,
		RequestHeaderConfig: &authenticatorfactory.RequestHeaderConfig{
			CAContentProvider:   ca,
			UsernameHeaders:     headerrequest.StringSliceProviderFunc(headers.UsernameHeaders),
			UIDHeaders:          headerrequest.StringSliceProviderFunc(headers.UIDHeaders),
			GroupHeaders:        headerrequest.StringSliceProviderFunc(headers.GroupHeaders),
			ExtraHeaderPrefixes: headerrequest.StringSliceProviderFunc(headers.ExtraHeaderPrefixes),
			AllowedClientNames:  headerrequest.StringSliceProviderFunc(headers.AllowedClientNames),
		},
	}.New()
	if err != nil {
		return nil, fmt.Errorf("cannot create the authenticator: %w", err)
	}
	d.authorizer, err = authorizerfactory.DelegatingAuthorizerConfig{
		SubjectAccessReviewClient: client.AuthorizationV1(), WebhookRetryBackoff: backoff, AllowCacheTTL: reviewTTL, DenyCacheTTL: reviewTTL,
	}.New()
	if err != nil {
		return nil, fmt.Errorf("cannot create the authorizer: %w", err)
	}
	return d, nil
}

// run watches the front proxy configuration until ctx is canceled.
func (d *delegation) run(ctx context.Context) {
	var running sync.WaitGroup
	running.Go(func() { d.proxyCA.Run(ctx, 1) })
	running.Go(func() { d.proxyHeaders.Run(ctx, 1) })
	running.Wait()
}

// loaded reports whether requests from the aggregation layer can be authenticated.
func (d *delegation) loaded() bool {
	_, hasCA := d.proxyCA.VerifyOptions()
	return hasCA && len(d.proxyHeaders.UsernameHeaders()) > 0
}
