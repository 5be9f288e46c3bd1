// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package install

import (
	"bytes"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"text/template"
	"time"

	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	ctrlclient "sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/pki"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// crossplaneCA issues certificates with Crossplane's lifetime, from a CA with an RSA key.
type crossplaneCA struct {
	t  *testing.T
	ca *pki.CA
}

const tenYears = 10 * 365 * 24 * time.Hour

func newCrossplaneCA(t *testing.T) crossplaneCA {
	t.Helper()
	data, _, err := pki.Rotator{Name: "Crossplane", RSA: true, Lifetimes: pki.Lifetimes{CA: tenYears}}.RotateCA(nil, nil, time.Now())
	framework.Must(t, err)
	ca, err := pki.ParseCA(pki.PairFromSecret(data))
	framework.Must(t, err)
	return crossplaneCA{t, ca}
}

func (c crossplaneCA) issue(name string, use pki.Use) map[string][]byte {
	c.t.Helper()
	host := name + "." + crossplaneNamespace
	pair, err := c.ca.Issue(pki.Request{Name: name, Use: use, DNSNames: []string{name, host, host + ".svc"}}, time.Now(), tenYears)
	framework.Must(c.t, err)
	return map[string][]byte{"tls.crt": pair.Certificate, "tls.key": pair.Key, "ca.crt": c.ca.Pair().Certificate}
}

// helmSecrets returns the Secrets that belong to Crossplane's Helm release.
func (c crossplaneCA) helmSecrets() []ctrlclient.Object {
	meta := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: crossplaneNamespace, Name: name, Labels: map[string]string{"app.kubernetes.io/managed-by": "Helm"}}
	}
	return []ctrlclient.Object{
		&corev1.Secret{ObjectMeta: meta("crossplane-root-ca"), Data: map[string][]byte{"tls.crt": c.ca.Pair().Certificate, "tls.key": c.ca.Pair().Key}},
		&corev1.Secret{ObjectMeta: meta("crossplane-tls-client"), Data: c.issue("crossplane", x509.ExtKeyUsageClientAuth)},
	}
}

// installedPackage is the input of testdata/installed-package.yaml.tmpl.
type installedPackage struct {
	// Origin is a Crossplane version, or "crosswatch" for a release that could not read packages.
	Origin, Kind                        string
	Name, Revision, Image, ServerSecret string
	Config, Service                     string
	Selector                            map[string]string
	CRD                                 *extv1.CustomResourceDefinition
	ServerData, ClientData              map[string][]byte

	// objects holds the last created object of each kind.
	objects map[string]*unstructured.Unstructured
}

func newInstalledPackage(t *testing.T, r *registry.Registry, ca crossplaneCA, name, origin, kind string) *installedPackage {
	t.Helper()
	config, service := "default", name
	if strings.HasSuffix(name, renamedService) {
		config, service = name, "custom-"+name
	}
	p := &installedPackage{
		Config: config, Service: service,
		Origin: origin, Kind: kind, Name: name, ServerSecret: name + "-tls-server", CRD: registry.CRD(name+".example.org", "Bucket"),
		ServerData: ca.issue(service, x509.ExtKeyUsageServerAuth), ClientData: ca.issue(name, x509.ExtKeyUsageClientAuth),
		objects: map[string]*unstructured.Unstructured{},
	}
	image := registry.Package(registry.Meta(kind, nil), p.CRD)
	p.Image = r.MustPush(t, "acme/"+name+":v1.0.0", image)
	digest := strings.TrimPrefix(registry.Digest(image), "sha256:")
	switch origin {
	case "2.3":
		p.Revision = name + "-" + digest[:12]
	case "2.4":
		p.Revision = fmt.Sprintf("%s-%.6x", name, sha256.Sum256([]byte(digest+"|1")))
	default:
		p.Revision = fmt.Sprintf("%s-%.6x", name, sha256.Sum256([]byte(name+"\x00"+p.Image)))
		p.ServerSecret = p.Revision + "-tls-server"
	}
	p.Selector = map[string]string{"pkg.crossplane.io/" + strings.ToLower(kind): name, "pkg.crossplane.io/revision": p.Revision}
	return p
}

func (p *installedPackage) Owner(kind string, controller bool) string {
	o := p.objects[kind]
	return fmt.Sprintf("{apiVersion: %s, kind: %s, name: %s, uid: %q, controller: %t, blockOwnerDeletion: true}",
		o.GetAPIVersion(), kind, o.GetName(), o.GetUID(), controller)
}

func (p *installedPackage) Controller() string { return p.Owner(p.Kind+"Revision", true) }

func (p *installedPackage) CertificateHash() string {
	sum := sha256.Sum256(slices.Concat(p.ServerData["tls.crt"], p.ServerData["ca.crt"]))
	return hex.EncodeToString(sum[:])
}

var fixtureFuncs = template.FuncMap{
	"condition": func(kind, reason string) string {
		return fmt.Sprintf(`{type: %s, reason: %s, status: "True", observedGeneration: 1, lastTransitionTime: "2026-01-01T00:00:00Z"}`, kind, reason)
	},
	"json": func(value any) (string, error) {
		encoded, err := json.Marshal(value)
		return string(encoded), err
	},
}

// create creates the package's objects and returns them.
func (p *installedPackage) create(env *framework.Env) (created []ctrlclient.Object) {
	env.T.Helper()
	source, err := os.ReadFile("testdata/installed-package.yaml.tmpl")
	env.Must(err)
	for document := range strings.SplitSeq(string(source), "\n---\n") {
		var text bytes.Buffer
		env.Must(template.Must(template.New("").Funcs(fixtureFuncs).Parse(document)).Execute(&text, p))
		if text.Len() == 0 {
			continue
		}
		object := &unstructured.Unstructured{}
		env.Must(yaml.Unmarshal(text.Bytes(), object))
		status := object.Object["status"]
		env.Eventually("the creation of a "+object.GetKind(), framework.Succeeds(func() error { return p.write(env, object) }))
		if status != nil {
			object.Object["status"] = status
			env.Must(env.Client.Status().Update(env.T.Context(), object, ctrlclient.FieldOwner("crossplane")))
		}
		p.objects[object.GetKind()] = object
		created = append(created, object)
	}
	return created
}

// write uses the field manager and the verb of the package manager that is being replaced.
func (p *installedPackage) write(env *framework.Env, object *unstructured.Unstructured) error {
	manager := "pkg.crossplane.io/runtime"
	switch {
	case object.GetKind() == "CustomResourceDefinition":
		manager = "apiextensions.crossplane.io/managed"
	case p.Origin == "2.3" || object.GetNamespace() == "" || object.GetKind() == "Secret" && p.Kind == pkgv1.KindProvider:
		return env.Client.Create(env.T.Context(), object, ctrlclient.FieldOwner("crossplane"))
	case p.Origin == "crosswatch":
		manager = "crosswatch.io/function-runtime"
		object.SetLabels(labels.Merge(p.Selector, labels.Set{"app.kubernetes.io/managed-by": "crosswatch"}))
	}
	return env.Client.Apply(env.T.Context(), ctrlclient.ApplyConfigurationFromUnstructured(object), ctrlclient.FieldOwner(manager))
}
