// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package movetest composes a database from templates, and checks that it survives changes to its
// Composition.
package movetest

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/revision"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/templates"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

var secretKind = corev1.SchemeGroupVersion.WithKind("Secret")

// Resource returns the template of a resource. annotations and fields are entries of YAML flow mappings.
func Resource(name string, kind schema.GroupVersionKind, annotations, fields string) string {
	return fmt.Sprintf(`
---
{apiVersion: %s, kind: %s, metadata: {annotations: {gotemplating.fn.crossplane.io/composition-resource-name: %s,
  gotemplating.fn.crossplane.io/ready: "True", %s } }, %s }`, kind.GroupVersion(), kind.Kind, name, annotations, fields)
}

// Bucket returns the template of a Bucket that writes the Secret "connection". externalName is optional.
func Bucket(name, externalName string) string {
	if externalName != "" {
		externalName = v1.AnnotationExternalName + ": " + externalName
	}
	return Resource(name, buckettest.BucketKind, externalName, "spec: {forProvider: {region: north}, writeConnectionSecretToRef: {name: connection}}")
}

// Generating makes the provider generate the password of a template's Bucket, in the Secret "master".
func Generating(template string) string {
	return strings.ReplaceAll(template, "{region: north}", "{region: north, autoGeneratePassword: true, passwordSecretRef: {name: master, key: password} }")
}

// Password returns the template of a Secret that gets a new password unless the function observes it.
func Password(name string) string {
	return Resource(name, secretKind, "", fmt.Sprintf(`data: {password: {{ $p := randAlphaNum 16 | b64enc -}}
  {{ with index .observed "resources" }}{{ with index . %q }}{{ $p = .resource.data.password }}{{ end }}{{ end }}{{ quote $p }} }`, name))
}

// Database returns the templates of the Bucket name and the Password name-password.
func Database(name string) string { return Bucket(name, "") + Password(name+"-password") }

// Logins returns the templates of the Logins name-owner and name-reader, for the Bucket name. Their
// external names and connection Secrets are "owner" and "reader". externalName is as for Bucket.
func Logins(name, externalName string) string {
	if externalName == "" {
		externalName = fmt.Sprintf(`{{ with index .observed "resources" }}{{ with index . %q }}{{ .resource.metadata.name }}{{ end }}{{ end }}`, name)
	}
	template := func(login string) string {
		return Resource(name+"-"+login, buckettest.LoginKind, v1.AnnotationExternalName+": "+login, fmt.Sprintf(
			`spec: {forProvider: {bucket: "%s", owner: "%t"}, writeConnectionSecretToRef: {name: %s}}`, externalName, login == "owner", login))
	}
	return template("owner") + template("reader")
}

// Moved returns the annotation that moves a Database along the names. Its Password moves by a pattern.
func Moved(names ...string) string {
	entries := make([]string, len(names)-1)
	for i := range entries {
		entries[i] = fmt.Sprintf(`"%[1]s": "%[2]s", "%[1]s-*": "%[2]s-*"`, names[i], names[i+1])
	}
	return "{" + strings.Join(entries, ", ") + "}"
}

// A Revision has a Database with the Name, and the annotation Moved.
type Revision struct{ Name, Moved string }

// Renames follow the Database "db": a rename, a revert, another rename, and the annotation's removal.
var Renames = []Revision{{"data", Moved("db", "data")}, {"db", ""}, {"store", Moved("db", "store")}, {"store", ""}}

// Env has one XR, named "shop". Its Composition and function are named after the test's namespace.
type Env struct {
	*framework.Env

	Provider *buckettest.Provider
	Function *functions.Server
	XR       *unstructured.Unstructured
	// Fill sets Bucket and its ExternalName.
	Bucket       *unstructured.Unstructured
	ExternalName string
	// HasLogins makes Fill wait for the Logins, and ExpectData read with their passwords.
	HasLogins bool
	// IsGenerating makes Fill wait for the Secret of a Generating template.
	IsGenerating bool
	// SecretNamespace is where Fill looks for Secrets. It defaults to the test's namespace.
	SecretNamespace string

	secrets []unstructured.Unstructured
}

// New starts the provider and the function. It does not create the XR or the Composition.
func New(base *framework.Env, kind schema.GroupVersionKind) *Env {
	base.T.Helper()
	env := &Env{Env: base, Provider: buckettest.Start(base), Function: base.ServeFunction(base.Namespace, templates.Handle), XR: base.Object(kind, "shop")}
	env.SecretNamespace = env.Namespace
	env.XR.Object["spec"] = framework.ComposedBy(env.Namespace)
	return env
}

// Composition returns the manifest of the Composition. moved is optional.
func (env *Env) Composition(template, moved string) *v1.Composition {
	c := installation.Composition(env.XR.GroupVersionKind(),
		framework.Step(env.FunctionName(env.Namespace), map[string]any{"inline": map[string]any{"template": template}}))
	c.APIVersion, c.Kind, c.Name = "apiextensions.crossplane.io/v1", "Composition", env.Namespace
	if moved != "" {
		c.Annotations = map[string]string{v1.AnnotationMoved: moved}
	}
	return c
}

// Nested creates a Composition with the template, and returns a function that returns the template of
// a nested XR that uses it.
func (env *Env) Nested(template string) func(name string) string {
	env.T.Helper()
	c := env.Composition(template, "")
	c.Name += "-nested"
	env.Create(c)
	return func(name string) string {
		return Resource(name, env.XR.GroupVersionKind(), "", "spec: {crossplane: {compositionRef: {name: "+c.Name+"}}}")
	}
}

// Start creates the Composition and the XR, and calls Fill.
func (env *Env) Start(template string) {
	env.T.Helper()
	env.Create(env.Composition(template, ""))
	env.Create(env.XR)
	env.Fill()
}

// Fill waits for one Bucket and its Secrets, writes data to the bucket, and records the passwords.
func (env *Env) Fill() {
	env.T.Helper()
	env.Bucket = env.WaitBuckets(1)[0]
	env.WaitReady(env.Bucket)
	env.ExternalName = env.Get(env.Bucket).GetAnnotations()[v1.AnnotationExternalName]
	env.Provider.Write(env.ExternalName, "rows")
	passwords := 2
	if env.HasLogins {
		passwords += 2
	}
	if env.IsGenerating {
		passwords++
	}
	env.Eventually("all passwords", func() (bool, string) {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(secretKind)
		env.Must(env.Client.List(env.T.Context(), list, client.InNamespace(env.SecretNamespace)))
		env.secrets = slices.DeleteFunc(list.Items, func(s unstructured.Unstructured) bool { return passwordOf(&s) == "" })
		return len(env.secrets) == passwords, fmt.Sprint(env.secrets)
	})
}

func passwordOf(secret *unstructured.Unstructured) string {
	password, _, _ := unstructured.NestedString(secret.Object, "data", "password")
	return password
}

// WaitBuckets returns the test's Buckets once there are that many.
func (env *Env) WaitBuckets(count int) (all []*unstructured.Unstructured) {
	env.T.Helper()
	env.Eventually(fmt.Sprint(count, " Buckets"), func() (bool, string) {
		all = slices.DeleteFunc(env.Provider.List(), func(o *unstructured.Unstructured) bool { return o.GetKind() != buckettest.BucketKind.Kind })
		return len(all) == count, fmt.Sprint(all, env.Field(env.XR, "status"))
	})
	return all
}

// Edit updates the Composition, and returns the name of its revision.
func (env *Env) Edit(template, moved string) string {
	env.T.Helper()
	want := env.Composition(template, moved)
	framework.Update(env.Env, env.Composition("", ""), func(c *v1.Composition) { c.Annotations, c.Spec = want.Annotations, want.Spec })
	return env.Revision()
}

// Revision returns the name of the revision that has the Composition's present content.
func (env *Env) Revision() string {
	env.T.Helper()
	c := &v1.Composition{}
	env.Must(env.Client.Get(env.T.Context(), client.ObjectKey{Name: env.Namespace}, c))
	hash, err := revision.Hash(c)
	env.Must(err)
	return c.Name + "-" + hash[:7]
}

// Uses is a check that the XR has applied the revision.
func (env *Env) Uses(revision string) framework.Check {
	return func() (bool, string) {
		x := xr.New(env.Get(env.XR), false)
		synced := framework.FindCondition(x.Unstructured, "Synced")
		return x.CompositionRevisionRef() == revision && synced["status"] == "True" && synced["observedGeneration"] == x.GetGeneration(),
			fmt.Sprint(x.CompositionRevisionRef(), synced)
	}
}

// Release updates the Composition, and waits until the XR has applied it.
func (env *Env) Release(template, moved string) {
	env.T.Helper()
	env.Eventually("the new revision", env.Uses(env.Edit(template, moved)))
}

// ExpectData checks that the data and the Secrets that Fill recorded are unchanged, and that the
// logins read the data with the recorded passwords.
func (env *Env) ExpectData() {
	env.T.Helper()
	env.Provider.Poll()
	if data := env.Provider.Read(env.ExternalName); data != "rows" {
		env.T.Fatalf("the bucket has the data %q, and the provider destroyed %q", data, env.Provider.Destroyed())
	}
	for _, secret := range env.secrets {
		if now := env.Get(&secret); now.GetUID() != secret.GetUID() || now.GetDeletionTimestamp() != nil || passwordOf(now) != passwordOf(&secret) {
			env.T.Fatalf("a Secret changed from\n%v to\n%v", secret, now)
		}
		if login := secret.GetName(); login == "owner" || login == "reader" {
			password, err := base64.StdEncoding.DecodeString(passwordOf(&secret))
			env.Must(err)
			if data := env.Provider.ReadAs(login, string(password)); data != "rows" {
				env.T.Fatalf("login %s reads %q with its first password", login, data)
			}
		}
	}
}

// ExpectCopies checks that the test's namespace has each Secret that Fill recorded, with the same password.
func (env *Env) ExpectCopies() {
	env.T.Helper()
	for _, secret := range env.secrets {
		if now := env.Get(env.Object(secretKind, secret.GetName())); passwordOf(now) != passwordOf(&secret) {
			env.T.Fatalf("the copy of\n%v is\n%v", secret, now)
		}
	}
}

// ExpectKept waits until the original Bucket has the resource name and the XR holds nothing, and calls
// ExpectData.
func (env *Env) ExpectKept(name string) {
	env.T.Helper()
	env.Eventually("the resource name "+name, env.HasField(env.Bucket, name, "metadata", "annotations", v1.AnnotationCompositionResourceName))
	env.Eventually("the same Bucket", env.Intact(env.Bucket, env.Bucket.GetUID()))
	env.Eventually("no hold", env.HasField(env.XR, nil, "status", xr.FieldDeletionHolds))
	env.ExpectData()
}

// ForbidCreates returns a function that fails the test if a Bucket or Secret was created in the
// meantime, even briefly. Call that function once.
func (env *Env) ForbidCreates() (check func()) {
	env.T.Helper()
	watches := map[*unstructured.Unstructured]watch.Interface{
		env.Bucket: env.WatchChanges(buckettest.BucketKind), env.secrets[0].DeepCopy(): env.WatchChanges(secretKind),
	}
	return func() {
		env.T.Helper()
		for marker, w := range watches {
			env.MergePatch(marker, `{"metadata":{"labels":{"marker":"true"}}}`)
			for event := range w.ResultChan() {
				if event.Type != watch.Modified {
					env.T.Fatalf("unexpected event: %v", event)
				}
				if event.Object.(client.Object).GetResourceVersion() == marker.GetResourceVersion() {
					break
				}
			}
			w.Stop()
		}
	}
}
