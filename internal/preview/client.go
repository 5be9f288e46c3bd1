// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
)

var (
	dryRun      = []string{metav1.DryRunAll}
	crdResource = extv1.SchemeGroupVersion.WithResource("customresourcedefinitions")
)

// dryRunClient sends a Sandbox's writes as dry runs and records their results. It does not embed a
// real client, so that no method can persist anything by default.
type dryRunClient struct {
	unsupportedVerbs
	box       *Sandbox
	resource  schema.GroupVersionResource
	namespace string
}

func (c dryRunClient) Resource(resource schema.GroupVersionResource) dynamic.NamespaceableResourceInterface {
	c.resource = resource
	return c
}

func (c dryRunClient) Namespace(namespace string) dynamic.ResourceInterface {
	c.namespace = namespace
	return c
}

func (c dryRunClient) server() dynamic.ResourceInterface {
	return c.box.walk.config.Dynamic.Resource(c.resource).Namespace(c.namespace)
}

// authorize returns a Forbidden error if the operator would lack a verb after a takeover.
func (c dryRunClient) authorize(verbs ...string) error {
	return c.box.walk.takeover.check(c.resource.GroupResource(), c.namespace, verbs...)
}

func (c dryRunClient) isSelf(name string) bool {
	return c.resource == c.box.Resource && c.namespace == c.box.key.Namespace && name == c.box.key.Name
}

// kind must follow a successful call of state.
func (c dryRunClient) kind() store.Kind {
	if c.resource == c.box.Resource {
		return c.box.informer.Kind()
	}
	return c.box.readers[c.resource].Kind()
}

// validatesLocally reports whether the writes for which no dry run is possible use the kind's schema.
// Otherwise they are only merged, which is enough to find dependencies.
func (c dryRunClient) validatesLocally() bool { return c.box.walk.local != nil && c.box.tracker == nil }

// evaluate predicts a write to an object that the preview has not changed; see session.evaluate. The
// object is nil if it does not exist.
func (c dryRunClient) evaluate(ctx context.Context, cached *unstructured.Unstructured, subresource string, send writeFunc,
	local func(live *unstructured.Unstructured) (*unstructured.Unstructured, error),
) (*unstructured.Unstructured, error) {
	class := writeClass{kind: c.kind().GVK.GroupKind(), subresource: subresource, creates: cached == nil}
	return c.box.walk.evaluate(class, send, func() (live *unstructured.Unstructured, err error) {
		if class.creates {
			err = c.box.walk.checkNamespace(ctx, c.namespace)
		} else {
			live, err = c.server().Get(ctx, cached.GetName(), metav1.GetOptions{}) // Informers drop the fields of other managers.
		}
		if err != nil {
			return nil, err
		}
		return local(live)
	})
}

// state returns the object before this reconcile and after its writes so far. If simulated is true,
// the API server has a different object, so a dry run would start from the wrong state.
func (c dryRunClient) state(ctx context.Context, name string) (current change, simulated bool, err error) {
	if c.isSelf(name) {
		return change{before: c.box.Object, after: c.box.Object}, true, nil
	}
	r, ok := c.box.readers[c.resource]
	if !ok {
		return change{}, false, fmt.Errorf("cannot preview a write to %s, which the reconcile has not read", c.resource.GroupResource())
	}
	key := newKey(r.Kind().GVK.GroupKind(), c.namespace, name)
	if written, ok := c.box.writes[key]; ok {
		return written, true, nil
	}
	obj, err := r.Get(ctx, c.namespace, name)
	_, simulated = r.overlay[key]
	isNewKind := !r.Kind().Listable // See proposer.define.
	return change{before: obj, after: obj}, simulated || isNewKind, err
}

func (c dryRunClient) Get(ctx context.Context, name string, o metav1.GetOptions, subresources ...string) (*unstructured.Unstructured, error) {
	if err := c.authorize("get"); err != nil {
		return nil, err
	}
	if _, composed := c.box.readers[c.resource]; !composed && c.resource == crdResource {
		return c.server().Get(ctx, name, o, subresources...) // The observe stage reads a kind's defaults.
	}
	switch current, simulated, err := c.state(ctx, name); {
	case err != nil:
		return nil, err
	case !simulated:
		return c.server().Get(ctx, name, o, subresources...)
	case current.after == nil:
		return nil, apierrors.NewNotFound(c.resource.GroupResource(), name)
	default:
		return current.after, nil
	}
}

func (c dryRunClient) Apply(ctx context.Context, name string, desired *unstructured.Unstructured, o metav1.ApplyOptions, subresources ...string,
) (*unstructured.Unstructured, error) {
	o.DryRun = dryRun
	if c.isSelf(name) {
		return c.applyToSelf(ctx, desired, o, subresources)
	}
	if err := c.authorizeApply(ctx, name); err != nil {
		return nil, err
	}
	desired = desired.DeepCopy()
	// A precondition on a simulated object does not hold on the server.
	desired.SetResourceVersion("")
	desired.SetUID("")
	return c.applyToOther(ctx, name, desired, o, subresources)
}

func (c dryRunClient) authorizeApply(ctx context.Context, name string) error {
	if current, _, err := c.state(ctx, name); err == nil && current.after == nil {
		return c.authorize("create", "patch")
	}
	return c.authorize("patch")
}

// Create serves the connection Secret of a claim.
func (c dryRunClient) Create(ctx context.Context, desired *unstructured.Unstructured, o metav1.CreateOptions, subresources ...string,
) (*unstructured.Unstructured, error) {
	if err := c.authorize("create"); err != nil {
		return nil, err
	}
	o.DryRun = dryRun
	created, err := c.server().Create(ctx, desired, o, subresources...)
	if err == nil {
		c.box.writes[keyOf(created)] = change{after: created}
	}
	return created, err
}

func (c dryRunClient) applyToOther(ctx context.Context, name string, desired *unstructured.Unstructured, o metav1.ApplyOptions, subresources []string,
) (*unstructured.Unstructured, error) {
	folded, err := apply.FoldStringData(desired)
	if err != nil {
		return nil, err
	}
	current, simulated, err := c.state(ctx, name)
	subresource := strings.Join(subresources, "/")
	send := func() (*unstructured.Unstructured, error) {
		return c.server().Apply(ctx, name, desired, o, subresources...)
	}
	local := func(live *unstructured.Unstructured) (*unstructured.Unstructured, error) {
		return c.box.walk.local.Apply(ctx, c.kind(), live, desired, o.FieldManager, subresource)
	}
	updatesSimulated := simulated && current.after != nil
	switch {
	case err != nil:
	case c.box.tracker == nil && !updatesSimulated && !c.isNamespaceNew():
		current.after, err = c.evaluate(ctx, current.after, subresource, send, local)
	case c.validatesLocally():
		current.after, err = local(current.after)
	case current.after != nil:
		current.after, err = merge(apply.Owned(current.after, o.FieldManager, ""), folded, current.after)
	default:
		current.after = asCreated(folded)
	}
	if err != nil {
		return nil, err
	}
	if simulated && current.before == nil {
		// The dry run updated the stored object, which the preview has deleted.
		current.after = asRecreated(current.after)
	}
	c.box.writes[keyOf(desired)] = current
	return current.after, nil
}

// isNamespaceNew reports whether the namespace exists only in the preview.
func (c dryRunClient) isNamespaceNew() bool {
	isCreation := func(c change) bool { return c.before == nil && c.after != nil }
	key := namespaceKey(c.namespace)
	return isCreation(c.box.writes[key]) || isCreation(c.box.walk.overlay[key])
}

// applyToSelf records only a change of status. The other fields are the operator's bookkeeping.
func (c dryRunClient) applyToSelf(ctx context.Context, desired *unstructured.Unstructured, o metav1.ApplyOptions, subresources []string,
) (*unstructured.Unstructured, error) {
	box := c.box
	if len(subresources) == 0 {
		return c.mergeIntoSelf(desired)
	}
	var result *unstructured.Unstructured
	var err error
	written, isWritten := box.writes[box.key]
	current := cmp.Or(written.after, box.Object)
	send := func() (*unstructured.Unstructured, error) {
		return c.server().Apply(ctx, box.key.Name, desired, o, subresources...)
	}
	local := func() (*unstructured.Unstructured, error) {
		return box.walk.local.Apply(ctx, c.kind(), current, desired, o.FieldManager, "status")
	}
	switch {
	case box.tracker == nil && !isWritten:
		result, err = box.walk.evaluate(writeClass{kind: box.key.Kind, subresource: "status"}, send, local)
	case c.validatesLocally():
		result, err = local()
	default:
		result, err = merge(apply.Owned(current, o.FieldManager, "status"), desired, current)
	}
	if err == nil {
		box.writes[box.key] = change{before: box.Stored, after: result}
	}
	return result, err
}

func (c dryRunClient) mergeIntoSelf(desired *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	merged, err := merge(nil, desired, c.box.Object)
	if err != nil {
		return nil, err
	}
	merged.SetResourceVersion("") // The applier takes an equal version for a no-op.
	c.box.Object = merged
	return merged, nil
}

// Patch serves the update of the XR, and the requests that prepare an object for an apply or a
// deletion. Those are not needed if applies are only merged.
func (c dryRunClient) Patch(ctx context.Context, name string, pt types.PatchType, data []byte, o metav1.PatchOptions, subresources ...string,
) (*unstructured.Unstructured, error) {
	if update := (&unstructured.Unstructured{}); c.isSelf(name) && update.UnmarshalJSON(data) == nil {
		return c.mergeIntoSelf(update) // Only the update is an object with a kind.
	}
	if err := c.authorize("patch"); err != nil {
		return nil, err
	}
	current, simulated, err := c.state(ctx, name)
	o.DryRun = dryRun
	subresource := strings.Join(subresources, "/")
	send := func() (*unstructured.Unstructured, error) {
		return c.server().Patch(ctx, name, pt, data, o, subresources...)
	}
	local := func(live *unstructured.Unstructured) (*unstructured.Unstructured, error) {
		if live == nil {
			return nil, apierrors.NewNotFound(c.resource.GroupResource(), name)
		}
		return c.box.walk.local.Patch(ctx, c.kind(), live, pt, data, subresource)
	}
	switch {
	case err != nil:
	case !simulated && c.box.tracker == nil:
		current.after, err = c.evaluate(ctx, current.after, subresource, send, local)
	case c.validatesLocally() && current.after != nil:
		current.after, err = local(current.after)
	}
	if err == nil && current.after != nil {
		c.box.writes[keyOf(current.after)] = current
	}
	return current.after, err
}

// Delete sends no request. The dry-run option of a deletion is in the request body, so most audit
// logs would not distinguish it from a real one.
func (c dryRunClient) Delete(ctx context.Context, name string, _ metav1.DeleteOptions, _ ...string) error {
	if err := c.authorize("delete"); err != nil {
		return err
	}
	current, _, err := c.state(ctx, name)
	if current.before != nil {
		c.box.writes[keyOf(current.before)] = deletionOf(current.before)
	}
	return err
}

// unsupportedVerbs rejects the requests that no previewed reconcile makes.
type unsupportedVerbs struct{}

func (unsupportedVerbs) Update(context.Context, *unstructured.Unstructured, metav1.UpdateOptions, ...string) (*unstructured.Unstructured, error) {
	return nil, errors.ErrUnsupported
}

func (unsupportedVerbs) UpdateStatus(context.Context, *unstructured.Unstructured, metav1.UpdateOptions) (*unstructured.Unstructured, error) {
	return nil, errors.ErrUnsupported
}

func (unsupportedVerbs) ApplyStatus(context.Context, string, *unstructured.Unstructured, metav1.ApplyOptions) (*unstructured.Unstructured, error) {
	return nil, errors.ErrUnsupported
}

func (unsupportedVerbs) DeleteCollection(context.Context, metav1.DeleteOptions, metav1.ListOptions) error {
	return errors.ErrUnsupported
}

func (unsupportedVerbs) List(context.Context, metav1.ListOptions) (*unstructured.UnstructuredList, error) {
	return nil, errors.ErrUnsupported
}

func (unsupportedVerbs) Watch(context.Context, metav1.ListOptions) (watch.Interface, error) {
	return nil, errors.ErrUnsupported
}
