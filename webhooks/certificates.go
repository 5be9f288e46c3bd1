// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/pki"
)

// +kubebuilder:rbac:groups="",namespace=crossplane-system,resources=secrets,verbs=get;create;update

// SecretName names the Secret that holds the CA for the webhook serving certificates.
const SecretName = "crosswatch-webhook-ca"

// Lifetimes configures the rotation of the webhook server's certificates.
type Lifetimes struct {
	pki.Lifetimes

	// Recheck is the maximum interval between two reads of the Secret.
	Recheck time.Duration
}

// DefaultLifetimes returns the production settings.
func DefaultLifetimes() Lifetimes {
	return Lifetimes{Lifetimes: pki.DefaultLifetimes(), Recheck: 10 * time.Minute}
}

func (l Lifetimes) validate() error {
	if l.Recheck <= 0 {
		return errors.New("cannot serve webhooks: the certificate recheck interval must be positive")
	}
	if err := l.Lifetimes.Validate(); err != nil {
		return fmt.Errorf("cannot serve webhooks: %w", err)
	}
	return nil
}

// Certificates provides the serving certificate and CA bundle of a replica's webhook server or
// query API. It is safe for concurrent use.
//
// By default the Secret holds only the CA and, during rotation, the next CA. Any replica can update
// it, and each replica issues its own certificate in memory. An external Secret, such as one
// managed by cert-manager, holds the serving certificate and is never written.
//
// It depends on neither the cache nor leader election, so webhooks can respond soon after startup.
type Certificates struct {
	config   CertificatesConfig
	secret   types.NamespacedName
	external bool
	rotator  pki.Rotator
	leaf     pki.Pair // accessed only by the goroutine that calls Run

	mu            sync.Mutex // guards the fields below
	data          map[string][]byte
	serving       *tls.Certificate // nil until the first renewal
	bundleChanged chan struct{}    // closed and replaced when the CA bundle changes
}

// CertificatesConfig configures Certificates. All fields except Secret are required.
type CertificatesConfig struct {
	// Reader must not be cached.
	Reader client.Reader
	Writer client.Writer
	// Namespace and Secret are as in Config.
	Namespace, Secret string
	// Hosts are the DNS names of a self-issued serving certificate.
	Hosts     []string
	Lifetimes Lifetimes
	Clock     clock.Clock
	Log       logr.Logger
	// Name identifies the serving certificate in Metrics.
	Name    string
	Metrics *pki.Metrics
}

// NewCertificates returns certificates that are empty until Run has loaded them.
func NewCertificates(c CertificatesConfig) *Certificates {
	return &Certificates{
		config: c,
		secret: types.NamespacedName{Namespace: c.Namespace, Name: cmp.Or(c.Secret, SecretName)}, external: c.Secret != "",
		rotator: pki.Rotator{Name: "crosswatch webhooks", Lifetimes: c.Lifetimes.Lifetimes}, bundleChanged: make(chan struct{}),
	}
}

// Run renews the certificates until ctx is canceled.
func (c *Certificates) Run(ctx context.Context) {
	const minRetry = 100 * time.Millisecond
	const maxRetry = 30 * time.Second
	retry := minRetry
	for {
		wait, err := c.renew(ctx)
		if err != nil {
			if ctx.Err() != nil {
				return
			}
			c.config.Log.Error(err, "Cannot renew the webhook certificate", "retryAfter", retry.String())
			wait = retry
			retry = min(2*retry, maxRetry)
		} else {
			retry = minRetry
		}
		timer := c.config.Clock.NewTimer(wait)
		select {
		case <-timer.C():
		case <-ctx.Done():
			timer.Stop()
			return
		}
	}
}

// renew syncs the Secret and the serving certificate and returns the time until the next check.
func (c *Certificates) renew(ctx context.Context) (time.Duration, error) {
	secret := &corev1.Secret{}
	err := c.config.Reader.Get(ctx, c.secret, secret)
	if apierrors.IsNotFound(err) && !c.external {
		secret = &corev1.Secret{
			Namespace: c.secret.Namespace, Name: c.secret.Name, Labels: map[string]string{"app.kubernetes.io/name": "crosswatch"},
			Type: corev1.SecretTypeTLS,
		}
	} else if err != nil {
		return 0, fmt.Errorf("cannot get Secret %q: %w", c.secret, err)
	}
	if c.external {
		pair, err := tls.X509KeyPair(secret.Data[pki.KeyCertificate], secret.Data[pki.KeyPrivate])
		if err != nil {
			return 0, fmt.Errorf("cannot read the certificate in Secret %q: %w", c.secret, err)
		}
		trusted := pki.ParseBundle(secret.Data[pki.KeyBundle])
		if len(trusted) == 0 {
			return 0, fmt.Errorf("the Secret %q has no certificate at %s: the webhook configurations need a CA bundle", c.secret, pki.KeyBundle)
		}
		// Keep trusting previous CAs, because other replicas may still serve their certificates.
		bundle, err := pki.Bundle(pki.AppendTrusted(trusted, c.trustedCAs(), c.config.Clock.Now()))
		if err != nil {
			return 0, err
		}
		c.serve(&pair, map[string][]byte{pki.KeyBundle: bundle})
		return c.config.Lifetimes.Recheck, nil
	}
	return c.rotate(ctx, secret)
}

// rotate rotates the self-managed CA and the serving certificate if they are due.
func (c *Certificates) rotate(ctx context.Context, secret *corev1.Secret) (time.Duration, error) {
	now := c.config.Clock.Now()
	have := secret.Data
	if secret.ResourceVersion == "" {
		have = c.lastData() // restore a deleted Secret
	}
	want, untilNext, err := c.rotator.RotateCA(have, append(pki.ParseBundle(have[pki.KeyBundle]), c.trustedCAs()...), now)
	if err != nil {
		return 0, err
	}
	if !maps.EqualFunc(secret.Data, want, bytes.Equal) {
		secret.Data = want
		err := c.write(ctx, secret)
		if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
			return 0, nil // another replica wrote first; reread it
		}
		if err != nil {
			return 0, fmt.Errorf("cannot write Secret %q: %w", c.secret, err)
		}
	}
	untilDue, err := c.sign(want, now)
	return min(untilNext, untilDue, c.config.Lifetimes.Recheck), err
}

func (c *Certificates) write(ctx context.Context, secret *corev1.Secret) error {
	if secret.ResourceVersion == "" {
		return c.config.Writer.Create(ctx, secret)
	}
	return c.config.Writer.Update(ctx, secret)
}

// sign issues a serving certificate if the current one is due or was not signed by the CA in data.
// It returns the time until the next renewal.
func (c *Certificates) sign(data map[string][]byte, now time.Time) (time.Duration, error) {
	ca, err := pki.ParseCA(pki.PairFromSecret(data))
	if err != nil {
		return 0, err
	}
	request := pki.Request{Name: "crosswatch", DNSNames: c.config.Hosts, Use: x509.ExtKeyUsageServerAuth}
	// Replacing the certificate needs no restart, so it follows the signing CA immediately.
	leaf, renewAfter, err := c.rotator.RotateLeaf(c.leaf, request, ca, []*x509.Certificate{ca.Certificate()}, now)
	if err != nil {
		return 0, err
	}
	serving, err := tls.X509KeyPair(leaf.Certificate, leaf.Key)
	if err != nil {
		return 0, err
	}
	c.leaf = leaf
	c.serve(&serving, data)
	return renewAfter, nil
}

func (c *Certificates) serve(certificate *tls.Certificate, data map[string][]byte) {
	c.config.Metrics.Observe(c.config.Name, certificate.Leaf)
	c.mu.Lock()
	defer c.mu.Unlock()
	isNew := !bytes.Equal(c.data[pki.KeyBundle], data[pki.KeyBundle])
	c.serving = certificate
	c.data = data
	if isNew {
		close(c.bundleChanged)
		c.bundleChanged = make(chan struct{})
	}
}

// lastData returns the most recently loaded Secret data.
func (c *Certificates) lastData() map[string][]byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.data
}

// trustedCAs returns the CAs in the current bundle.
func (c *Certificates) trustedCAs() []*x509.Certificate {
	return pki.ParseBundle(c.lastData()[pki.KeyBundle])
}

// Get implements tls.Config.GetCertificate.
func (c *Certificates) Get(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.serving == nil {
		return nil, errors.New("the serving certificate is not loaded yet")
	}
	return c.serving, nil
}

// Bundle returns the PEM CA bundle, which is nil until loaded, and a channel that is closed when it
// changes.
func (c *Certificates) Bundle() (bundle []byte, changed <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.data[pki.KeyBundle], c.bundleChanged
}
