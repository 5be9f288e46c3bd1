// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package install

import (
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	ctrlclient "sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/internal/pki"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/recording"
)

// crossplaneCA issues certificates with Crossplane's lifetime, from a CA with an RSA key. The
// recording has no private keys.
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

func (c crossplaneCA) issue(use pki.Use, hosts ...string) map[string][]byte {
	c.t.Helper()
	pair, err := c.ca.Issue(pki.Request{Name: "Crossplane", Use: use, DNSNames: hosts}, time.Now(), tenYears)
	framework.Must(c.t, err)
	return map[string][]byte{"tls.crt": pair.Certificate, "tls.key": pair.Key, "ca.crt": c.ca.Pair().Certificate}
}

// reissue replaces a recorded certificate with one for the same names and use.
func (c crossplaneCA) reissue(secret *unstructured.Unstructured) {
	c.t.Helper()
	if recorded := pki.ParseBundle(secretData(secret, "tls.crt")); len(recorded) > 0 {
		for key, value := range c.issue(recorded[0].ExtKeyUsage[0], recorded[0].DNSNames...) {
			framework.Must(c.t, unstructured.SetNestedField(secret.Object, base64.StdEncoding.EncodeToString(value), "data", key))
		}
	}
}

// secretData returns a key's value, or nothing.
func secretData(secret *unstructured.Unstructured, key string) []byte {
	encoded, _, _ := unstructured.NestedString(secret.Object, "data", key)
	value, _ := base64.StdEncoding.DecodeString(encoded)
	return value
}

// helmSecrets returns the Secrets that belong to Crossplane's Helm release.
func (c crossplaneCA) helmSecrets() []ctrlclient.Object {
	meta := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: crossplaneNamespace, Name: name, Labels: map[string]string{"app.kubernetes.io/managed-by": "Helm"}}
	}
	return []ctrlclient.Object{
		&corev1.Secret{ObjectMeta: meta("crossplane-root-ca"), Data: map[string][]byte{"tls.crt": c.ca.Pair().Certificate, "tls.key": c.ca.Pair().Key}},
		&corev1.Secret{ObjectMeta: meta("crossplane-tls-client"), Data: c.issue(x509.ExtKeyUsageClientAuth, "crossplane."+crossplaneNamespace)},
	}
}

// recorded holds objects that real Crossplane wrote. See package recording.
type recorded []*unstructured.Unstructured

// readRecording reads the recording, with its images in the registry at host.
func readRecording(t *testing.T, host string) (objects recorded) {
	t.Helper()
	content, err := os.ReadFile(framework.Path(recording.File))
	framework.Must(t, err)
	for document := range strings.SplitSeq(strings.ReplaceAll(string(content), recording.Registry+"/", host+"/"), "\n---\n") {
		object := &unstructured.Unstructured{}
		framework.Must(t, yaml.Unmarshal([]byte(document), object))
		objects = append(objects, object)
	}
	return objects
}

// create creates the objects with their status and managed fields, and updates them in place.
func (r recorded) create(env *framework.Env) {
	env.T.Helper()
	l := &loader{env: env, recorded: r, uids: map[types.UID]types.UID{}}
	for _, object := range r {
		l.create(object)
	}
	// The status of an owner can refer to its dependents, so it is written last.
	for _, object := range r {
		l.finish(object)
	}
}

type loader struct {
	env      *framework.Env
	recorded recorded
	uids     map[types.UID]types.UID // from recorded to assigned UIDs
}

// uidReference matches a UID in an object reference, or in a key of managedFields.
var uidReference = regexp.MustCompile(`(uid\\?":\\?")([0-9a-f-]{36})`)

// remap returns value as JSON that refers to the assigned UIDs.
func (l *loader) remap(value any) []byte {
	encoded, err := json.Marshal(value)
	l.env.Must(err)
	return uidReference.ReplaceAllFunc(encoded, func(match []byte) []byte {
		parts := uidReference.FindSubmatch(match)
		return slices.Concat(parts[1], []byte(l.uids[types.UID(parts[2])]))
	})
}

// create creates the object after its owners, so that the garbage collector leaves it alone.
func (l *loader) create(object *unstructured.Unstructured) {
	if l.uids[object.GetUID()] != "" {
		return
	}
	for _, ref := range object.GetOwnerReferences() {
		i := slices.IndexFunc(l.recorded, func(o *unstructured.Unstructured) bool { return o.GetUID() == ref.UID })
		if i < 0 {
			l.env.T.Fatalf("the recording lacks %s %s, an owner of %s", ref.Kind, ref.Name, object.GetName())
		}
		l.create(l.recorded[i])
	}
	created := &unstructured.Unstructured{}
	l.env.Must(created.UnmarshalJSON(l.remap(object)))
	created.SetManagedFields(nil)
	if ip, _, _ := unstructured.NestedString(created.Object, "spec", "clusterIP"); ip != corev1.ClusterIPNone {
		unstructured.RemoveNestedField(created.Object, "spec", "clusterIP")
		unstructured.RemoveNestedField(created.Object, "spec", "clusterIPs")
	}
	l.env.Eventually("the creation of a "+object.GetKind(), framework.Succeeds(func() error { return l.env.Client.Create(l.env.T.Context(), created) }))
	l.uids[object.GetUID()] = created.GetUID()
}

func (l *loader) finish(object *unstructured.Unstructured) {
	ctx := l.env.T.Context()
	fields := l.remap([]any{map[string]any{"op": "replace", "path": "/metadata/managedFields", "value": object.GetManagedFields()}})
	if status := object.Object["status"]; status != nil {
		// The new object has generation 1.
		current := regexp.MustCompile(fmt.Sprintf(`"observedGeneration":%d\b`, object.GetGeneration()))
		patch := current.ReplaceAll(l.remap(map[string]any{"status": status}), []byte(`"observedGeneration":1`))
		l.env.Must(l.env.Client.Status().Patch(ctx, object, ctrlclient.RawPatch(types.MergePatchType, patch)))
	}
	l.env.Must(l.env.Client.Patch(ctx, object, ctrlclient.RawPatch(types.JSONPatchType, fields)))
}

// installedPackage is a recorded Provider or Function.
type installedPackage struct {
	recording.Package

	// objects holds the package, its revision and the revision's objects by kind. The Secret is the
	// server's.
	objects map[string]*unstructured.Unstructured
}

func (r recorded) installedPackage(p recording.Package) *installedPackage {
	installed := &installedPackage{p, map[string]*unstructured.Unstructured{}}
	for _, object := range r {
		if strings.Contains(object.GetName(), p.Name()) && !strings.HasSuffix(object.GetName(), "-tls-client") {
			installed.objects[object.GetKind()] = object
		}
	}
	return installed
}

func (p *installedPackage) revision() *unstructured.Unstructured { return p.objects[p.Kind+"Revision"] }

// asWrittenClientSide changes the package to the form of Crossplane 2.3, which cannot be
// recorded: it has another field manager, no RuntimeActive condition and another pod template.
func (p *installedPackage) asWrittenClientSide(t *testing.T) {
	t.Helper()
	for _, object := range p.objects {
		entries := object.GetManagedFields()
		for i := range entries {
			if entries[i].Manager == "pkg.crossplane.io/runtime" {
				entries[i].Manager, entries[i].Operation = "crossplane", metav1.ManagedFieldsOperationUpdate
			}
		}
		object.SetManagedFields(entries)
	}
	conditions, _, _ := unstructured.NestedSlice(p.revision().Object, "status", "conditions")
	conditions = slices.DeleteFunc(conditions, func(c any) bool { return c.(map[string]any)["type"] == "RuntimeActive" })
	framework.Must(t, unstructured.SetNestedSlice(p.revision().Object, conditions, "status", "conditions"))
	replaceText(t, p.objects["Deployment"], `"env":[`, `"env":[{"name":"LEGACY_SETTING","value":"true"},`)
}

// replaceText replaces text in the object's JSON form.
func replaceText(t *testing.T, object *unstructured.Unstructured, old, replacement string) {
	t.Helper()
	encoded, err := object.MarshalJSON()
	framework.Must(t, err)
	framework.Must(t, object.UnmarshalJSON([]byte(strings.ReplaceAll(string(encoded), old, replacement))))
}
