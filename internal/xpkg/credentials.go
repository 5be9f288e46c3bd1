// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/authn/kubernetes"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// connect gathers the credentials for a repository. It makes no registry request.
func (c *Client) connect(ctx context.Context, repository string, config Config, refs []corev1.LocalObjectReference) (*Repository, error) {
	parsed, err := name.NewRepository(repository, name.WithDefaultRegistry(""))
	if err != nil {
		return nil, err
	}
	if parsed.RegistryStr() == "" {
		return nil, fmt.Errorf("%w: there is no default registry; add the host to the reference, or rewrite it with an ImageConfig", ErrUnavailable)
	}
	var account corev1.ServiceAccount
	if c.options.ServiceAccount != "" {
		if err := c.get(ctx, c.options.ServiceAccount, &account); client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("cannot get ServiceAccount %q: %w", c.options.ServiceAccount, err)
		}
	}
	refs = slices.Concat(refs, []corev1.LocalObjectReference{{Name: config.PullSecret}}, account.ImagePullSecrets)
	keychain, unusable, err := c.keychain(ctx, refs)
	if err != nil {
		return nil, err
	}
	puller, err := remote.NewPuller(
		remote.WithAuthFromKeychain(keychain),
		remote.WithTransport(c.transport),
		remote.WithUserAgent(c.options.UserAgent),
		// Controllers retry through their work queues.
		remote.WithRetryStatusCodes(),
		remote.WithRetryPredicate(func(error) bool { return false }),
	)
	if err != nil {
		return nil, err
	}
	return &Repository{name: parsed, puller: puller, unusableSecrets: unusable}, nil
}

// keychain returns a keychain in which the first matching Secret wins. Like the kubelet, it skips
// missing and malformed Secrets, because the image may be public. It returns their names.
func (c *Client) keychain(ctx context.Context, refs []corev1.LocalObjectReference) (_ authn.Keychain, unusable []string, _ error) {
	keychains := make([]authn.Keychain, 0, len(refs)+1)
	for _, ref := range refs {
		if ref.Name == "" {
			continue
		}
		var secret corev1.Secret
		if err := c.get(ctx, ref.Name, &secret); client.IgnoreNotFound(err) != nil {
			return nil, nil, fmt.Errorf("cannot get pull secret %q: %w", ref.Name, err)
		}
		keychain, err := kubernetes.NewFromPullSecrets(ctx, []corev1.Secret{secret})
		isPullSecret := secret.Type == corev1.SecretTypeDockerConfigJson || secret.Type == corev1.SecretTypeDockercfg
		if err != nil || !isPullSecret {
			unusable = append(unusable, c.options.Namespace+"/"+ref.Name)
			continue
		}
		keychains = append(keychains, keychain)
	}
	if c.options.Keychain != nil {
		keychains = append(keychains, c.options.Keychain)
	}
	return authn.NewMultiKeychain(keychains...), unusable, nil
}

func (c *Client) get(ctx context.Context, objectName string, obj client.Object) error {
	return c.options.Live.Get(ctx, client.ObjectKey{Namespace: c.options.Namespace, Name: objectName}, obj)
}
