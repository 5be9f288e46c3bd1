// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"time"

	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"
)

// Backdate is subtracted from NotBefore to tolerate clock skew.
const Backdate = 5 * time.Minute

// serialBits is the size of the random serial numbers.
const serialBits = 127

// A Pair is a certificate and its private key.
type Pair struct {
	Certificate, Key []byte
}

// A CA is a certificate authority. It is safe for concurrent use.
type CA struct {
	pair        Pair
	certificate *x509.Certificate
	signer      crypto.Signer
}

// Use is a certificate's extended key usage.
type Use = x509.ExtKeyUsage

// A Request describes a leaf certificate.
type Request struct {
	Name     string   // the certificate's common name
	DNSNames []string // subject alternative names
	Use      Use
}

// NewCA creates a self-signed CA that expires after lifetime.
func NewCA(name string, now time.Time, lifetime time.Duration) (*CA, error) {
	return newCA(name, now, lifetime, generateECDSA)
}

type keyGenerator func() (crypto.Signer, error)

func generateECDSA() (crypto.Signer, error) { return ecdsa.GenerateKey(elliptic.P256(), rand.Reader) }
func generateRSA() (crypto.Signer, error)   { return rsa.GenerateKey(rand.Reader, 2048) }

func newCA(name string, now time.Time, lifetime time.Duration, generate keyGenerator) (*CA, error) {
	template, err := newTemplate(name, now, now.Add(lifetime))
	if err != nil {
		return nil, err
	}
	template.IsCA = true
	template.BasicConstraintsValid = true
	template.KeyUsage = x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature
	pair, err := sign(template, nil, generate)
	if err != nil {
		return nil, fmt.Errorf("cannot create CA %q: %w", name, err)
	}
	return ParseCA(pair)
}

// ParseCA loads a CA from its certificate and key.
func ParseCA(pair Pair) (*CA, error) {
	certificate, err := parse(pair)
	if err != nil {
		return nil, err
	}
	if !certificate.IsCA {
		return nil, errors.New("the certificate is not a CA certificate")
	}
	key, err := keyutil.ParsePrivateKeyPEM(pair.Key)
	if err != nil {
		return nil, fmt.Errorf("cannot read the private key: %w", err)
	}
	signer, ok := key.(crypto.Signer)
	if !ok {
		return nil, errors.New("the private key cannot sign")
	}
	return &CA{pair: pair, certificate: certificate, signer: signer}, nil
}

// Pair returns the CA's certificate and key, which must not be modified.
func (a *CA) Pair() Pair { return a.pair }

// Certificate returns the CA's certificate, which must not be modified.
func (a *CA) Certificate() *x509.Certificate { return a.certificate }

// Issue signs a certificate that expires after lifetime or with the CA, whichever is earlier.
func (a *CA) Issue(r Request, now time.Time, lifetime time.Duration) (Pair, error) {
	end := now.Add(lifetime)
	if end.After(a.certificate.NotAfter) {
		end = a.certificate.NotAfter
	}
	template, err := newTemplate(r.Name, now, end)
	if err != nil {
		return Pair{}, err
	}
	template.DNSNames = r.DNSNames
	template.KeyUsage = x509.KeyUsageDigitalSignature
	template.ExtKeyUsage = []x509.ExtKeyUsage{r.Use}
	pair, err := sign(template, a, generateECDSA)
	if err != nil {
		return Pair{}, fmt.Errorf("cannot issue a certificate for %q: %w", r.Name, err)
	}
	return pair, nil
}

// Check parses the pair and returns its certificate. It returns an error unless the certificate is
// signed by one of the roots and is valid now for the requested usage and DNS names.
func (r Request) Check(pair Pair, roots []*x509.Certificate, now time.Time) (*x509.Certificate, error) {
	certificate, err := parse(pair)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	for _, ca := range roots {
		pool.AddCert(ca)
	}
	options := x509.VerifyOptions{Roots: pool, CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{r.Use}}
	if _, err := certificate.Verify(options); err != nil {
		return nil, err
	}
	for _, name := range r.DNSNames {
		if err := certificate.VerifyHostname(name); err != nil {
			return nil, err
		}
	}
	return certificate, nil
}

// RenewalTime returns the time at which a third of the certificate's lifetime remains.
func RenewalTime(c *x509.Certificate) time.Time {
	return c.NotAfter.Add(-c.NotAfter.Sub(c.NotBefore) / 3)
}

// Bundle encodes certificates as a PEM bundle.
func Bundle(certificates []*x509.Certificate) ([]byte, error) {
	bundle, err := cert.EncodeCertificates(certificates...)
	if err != nil {
		return nil, fmt.Errorf("cannot encode certificates: %w", err)
	}
	return bundle, nil
}

// ParseBundle returns the certificates in a PEM bundle, or nil if it is invalid.
func ParseBundle(bundle []byte) []*x509.Certificate {
	certificates, err := cert.ParseCertsPEM(bundle)
	if err != nil {
		return nil
	}
	return certificates
}

func parse(pair Pair) (*x509.Certificate, error) {
	keyPair, err := tls.X509KeyPair(pair.Certificate, pair.Key)
	if err != nil {
		return nil, fmt.Errorf("cannot read the certificate and its key: %w", err)
	}
	return keyPair.Leaf, nil
}

func newTemplate(name string, now, end time.Time) (*x509.Certificate, error) {
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), serialBits))
	if err != nil {
		return nil, fmt.Errorf("cannot generate a serial number: %w", err)
	}
	return &x509.Certificate{
		SerialNumber: serial,
		Subject:      pkix.Name{CommonName: name},
		NotBefore:    now.Add(-Backdate),
		NotAfter:     end,
	}, nil
}

// sign generates a key and a certificate, which is self-signed if issuer is nil.
func sign(template *x509.Certificate, issuer *CA, generate keyGenerator) (Pair, error) {
	key, err := generate()
	if err != nil {
		return Pair{}, err
	}
	parent := template
	signer := key
	if issuer != nil {
		parent = issuer.certificate
		signer = issuer.signer
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), signer)
	if err != nil {
		return Pair{}, err
	}
	certificate, err := x509.ParseCertificate(der)
	if err != nil {
		return Pair{}, err
	}
	encoded, err := cert.EncodeCertificates(certificate)
	if err != nil {
		return Pair{}, err
	}
	private, err := keyutil.MarshalPrivateKeyToPEM(key)
	if err != nil {
		return Pair{}, err
	}
	return Pair{Certificate: encoded, Key: private}, nil
}
