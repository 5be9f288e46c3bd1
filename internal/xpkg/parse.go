// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/yaml"
)

const (
	mib = 1 << 20
	// maxPackageBytes limits package.yaml, both as YAML and as JSON.
	maxPackageBytes = 200 * mib
	// maxDocuments includes empty documents.
	maxDocuments = 20_000

	kindCRD = "CustomResourceDefinition"
)

// installedBy maps each kind that a package may contain to the kind of package that installs it.
var installedBy = map[schema.GroupKind]string{
	{Group: "apiextensions.k8s.io", Kind: kindCRD}:                                  kindProvider,
	{Group: "admissionregistration.k8s.io", Kind: "MutatingWebhookConfiguration"}:   kindProvider,
	{Group: "admissionregistration.k8s.io", Kind: "ValidatingWebhookConfiguration"}: kindProvider,
	{Group: "apiextensions.crossplane.io", Kind: "ManagedResourceDefinition"}:       kindProvider,
	{Group: "apiextensions.crossplane.io", Kind: "CompositeResourceDefinition"}:     kindConfiguration,
	{Group: "apiextensions.crossplane.io", Kind: "Composition"}:                     kindConfiguration,
	{Group: "apiextensions.crossplane.io", Kind: "ManagedResourceActivationPolicy"}: kindConfiguration,
	{Group: "ops.crossplane.io", Kind: "Operation"}:                                 kindConfiguration,
	{Group: "ops.crossplane.io", Kind: "CronOperation"}:                             kindConfiguration,
	{Group: "ops.crossplane.io", Kind: "WatchOperation"}:                            kindConfiguration,
}

// Object is an object that a package installs. It stays encoded because a decoded schema takes
// about ten times as much memory.
type Object struct {
	APIVersion, Kind, Name string
	// JSON is the object as the package contains it.
	JSON []byte `json:"-"`
}

// GroupVersionKind returns the object's type.
func (o Object) GroupVersionKind() schema.GroupVersionKind {
	return schema.FromAPIVersionAndKind(o.APIVersion, o.Kind)
}

// Unstructured decodes the object without its status. Of the metadata it keeps the name, labels and
// annotations, so that a package cannot set owners or finalizers.
func (o Object) Unstructured() (*unstructured.Unstructured, error) {
	u := &unstructured.Unstructured{}
	if err := json.Unmarshal(o.JSON, &u.Object); err != nil {
		return nil, fmt.Errorf("cannot decode %s %q: %w", o.Kind, o.Name, err)
	}
	labels := u.GetLabels()
	annotations := u.GetAnnotations()
	delete(u.Object, "status")
	delete(u.Object, "metadata")
	u.SetName(o.Name)
	u.SetLabels(labels)
	u.SetAnnotations(annotations)
	return u, nil
}

// index describes a parsed package whose objects are stored as concatenated JSON.
type index struct {
	Meta    Meta
	Entries []indexEntry
	// Size is the length of the concatenated JSON.
	Size int
}

type indexEntry struct {
	Object
	Start, End int
}

// parse reads a package.yaml one document at a time, and writes its objects to out.
func parse(ctx context.Context, in io.Reader, out io.Writer) (*index, error) {
	limited := &limitedReader{Reader: in, exceeded: errDocumentTooLarge}
	documents := yaml.NewYAMLReader(bufio.NewReader(limited))
	x := &index{}
	for n := 1; n <= maxDocuments; n++ {
		limited.remaining = maxDocumentBytes
		data, err := nextDocument(ctx, documents)
		if errors.Is(err, io.EOF) {
			return x, x.finish()
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if err == nil {
			err = x.add(data)
		}
		if err != nil {
			return nil, fmt.Errorf("%w: document %d of package.yaml: %.500s", ErrInvalid, n, err.Error())
		}
		if _, err := out.Write(data); err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("%w: package.yaml must have fewer than %d documents", ErrInvalid, maxDocuments)
}

func (x *index) add(data []byte) error {
	start := x.Size
	x.Size += len(data)
	if x.Size > maxPackageBytes {
		return fmt.Errorf("the objects are larger than %d MiB in total", maxPackageBytes/mib)
	}
	var obj *metav1.PartialObjectMetadata
	err := json.Unmarshal(data, &obj)
	if err != nil || obj == nil {
		return err
	}
	switch gvk := obj.GroupVersionKind(); {
	case gvk.Version == "" || gvk.Kind == "":
		return errors.New("apiVersion and kind are required")
	case gvk.Group == metaGroup && x.Meta.Kind != "":
		return errors.New("found a second meta object; a package must have exactly one")
	case gvk.Group == metaGroup:
		x.Meta, err = parseMeta(data)
		return err
	case installedBy[gvk.GroupKind()] == "":
		return fmt.Errorf("%s %q (%s) is not allowed in a package", obj.Kind, obj.Name, obj.APIVersion)
	case obj.Name == "" || max(len(obj.Name), len(obj.APIVersion)) > validation.DNS1123SubdomainMaxLength:
		return fmt.Errorf("%s has no valid metadata.name or apiVersion", obj.Kind)
	}
	x.Entries = append(x.Entries, indexEntry{Object{APIVersion: obj.APIVersion, Kind: obj.Kind, Name: obj.Name}, start, x.Size})
	return nil
}

// finish drops the entries that the package does not install. Of two objects with the same kind and
// name it keeps the last, as kubectl apply would.
func (x *index) finish() error {
	if x.Meta.Kind == "" {
		return fmt.Errorf("%w: package.yaml has no meta object (API group %s)", ErrInvalid, metaGroup)
	}
	last := map[string]int{}
	for _, e := range x.Entries {
		switch id := e.Kind + " " + e.Name; {
		case installedBy[e.GroupVersionKind().GroupKind()] == x.Meta.Kind:
			last[id] = e.End
		case x.Meta.Kind == kindFunction && e.Kind == kindCRD:
			// A Function's CRDs document its input.
		default:
			x.Meta.Skipped = append(x.Meta.Skipped, id)
		}
	}
	x.Entries = slices.DeleteFunc(x.Entries, func(e indexEntry) bool { return last[e.Kind+" "+e.Name] != e.End })
	return nil
}

// objects returns the indexed objects as slices of the data that parse wrote.
func (x *index) objects(data []byte) []Object {
	objects := make([]Object, len(x.Entries))
	for i, e := range x.Entries {
		objects[i] = e.Object
		objects[i].JSON = data[e.Start:e.End:e.End]
	}
	return objects
}
