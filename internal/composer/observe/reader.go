// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/protection"
)

// A reader reads cached objects by references that tenants may have written.
type reader struct {
	client *cluster.Client
	// skims makes the reader return outlines instead of an error once the reconcile has used up its budget, so that
	// no size prevents the XR's deletion.
	skims bool
	// related lists the references that were read.
	related []dependency.Reference
	// misprobed holds the results of probeOnce that no watch will answer.
	misprobed map[schema.GroupVersionKind]probeResult
}

var errUnserved = errors.New("the API server does not serve its kind")

// isUnwatchable reports whether an error of read shows that the object is no XR.
func isUnwatchable(err error) bool { return errors.Is(err, errUnserved) || apierrors.IsForbidden(err) }

func isUnserved(err error) bool {
	watch, ok := errors.AsType[*apierror.WatchError](err)
	return ok && watch.State == watchv1alpha1.WatchNotFound
}

// depend is like Host.Depend, but changes the reference to a served version of its kind.
func (r *reader) depend(ctx context.Context, ref dependency.Reference) (cluster.Objects, dependency.Reference, error) {
	objects, err := r.client.Host.Depend(ctx, ref)
	if watch, ok := errors.AsType[*apierror.WatchError](err); ok && watch.Served != "" {
		ref.GVK.Version = watch.Served
		objects, err = r.client.Host.Depend(ctx, ref)
	}
	return objects, ref, err
}

// read returns an object, or nil if it does not exist. It ignores the namespace if the kind is
// cluster-scoped, and starts no watch that would fail.
func (r *reader) read(ctx context.Context, ref dependency.Reference) (*model.Observation, error) {
	version, err := r.probeOnce(ctx, ref)
	ref.GVK.Version = version
	if err != nil {
		return nil, err
	}
	objects, ref, err := r.depend(ctx, ref)
	if err == nil && !objects.Namespaced() && ref.Namespace != "" {
		ref.Namespace = ""
		objects, err = r.client.Host.Depend(ctx, ref)
	}
	r.related = append(r.related, ref)
	switch {
	case isUnserved(err):
		return nil, errUnserved
	case err != nil:
		return nil, err
	}
	object, err := r.get(ctx, objects, ref)
	return observationOf(ref, objects, object), err
}

func readRules(ctx context.Context, c *cluster.Client) (rules *protection.Rules, versions map[string]string, _ error) {
	var all watchv1alpha1.ProtectionPolicyList
	if err := c.Cache.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, nil, fmt.Errorf("cannot list ProtectionPolicies: %w", err)
	}
	versions = make(map[string]string, len(all.Items))
	for i := range all.Items {
		versions[all.Items[i].Name] = all.Items[i].ResourceVersion
	}
	return protection.NewRules(all.Items), versions, nil
}

func readDefinitions(ctx context.Context, c *cluster.Client) (model.Definitions, error) {
	var all v1.CompositeResourceDefinitionList
	if err := c.Cache.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list CompositeResourceDefinitions: %w", err)
	}
	return all.Items, nil
}

// observationOf returns nil if the object is nil.
func observationOf(ref dependency.Reference, objects cluster.Objects, object *unstructured.Unstructured) *model.Observation {
	if object == nil {
		return nil
	}
	return &model.Observation{Name: object.GetAnnotations()[v1.AnnotationCompositionResourceName], Ref: ref, Resource: objects.Resource(), Object: object}
}

type probeResult struct {
	version string
	err     error
}

// probeOnce bounds the requests for kinds that cannot be watched as they are referenced, because tenants
// can write the references of other XRs too.
func (r *reader) probeOnce(ctx context.Context, ref dependency.Reference) (string, error) {
	if result, ok := r.misprobed[ref.GVK]; ok {
		return result.version, result.err
	}
	if len(r.misprobed) > maxUnservedKinds {
		return "", fmt.Errorf("more than %d referenced kinds or versions cannot be watched: correct the resourceRefs of the nested XRs", maxUnservedKinds)
	}
	version, err := r.client.Host.Probe(ctx, ref, true)
	if version == "" && err == nil {
		err = errUnserved
	}
	if err != nil || version != ref.GVK.Version {
		if r.misprobed == nil {
			r.misprobed = map[schema.GroupVersionKind]probeResult{}
		}
		r.misprobed[ref.GVK] = probeResult{version, err}
	}
	return version, err
}

// maxUnservedKinds limits the failed discovery requests that an XR's references cause in one
// reconcile. Some are normal after a provider is uninstalled.
const maxUnservedKinds = 10

// probeKinds sets Versions. Tenants can edit resourceRefs, and watches are shared by all XRs, so
// a reference alone must not start a watch that fails.
func (o *observer) probeKinds(ctx context.Context, refs []dependency.Reference) error {
	// Tenants cannot write status. If it shows that these references worked, a missing permission
	// is the platform's error, and the failed watch reports it to administrators.
	proven := slices.ContainsFunc(o.XR.Conditions(), func(c commonv1.Condition) bool {
		return c.Type == commonv1.TypeSynced && c.Status == corev1.ConditionTrue && c.ObservedGeneration == o.XR.GetGeneration()
	})
	o.Versions = map[schema.GroupVersionKind]string{}
	unserved := 0
	for _, ref := range refs {
		if _, ok := o.Versions[ref.GVK]; ok {
			continue
		}
		version, err := o.probeKind(ctx, ref, !proven)
		if err != nil && !proven {
			return fmt.Errorf("cannot observe composed %s: %w", ref, err)
		}
		if err != nil {
			version = ref.GVK.Version
		}
		o.Versions[ref.GVK] = version
		if version != ref.GVK.Version && !proven {
			unserved++
		}
		if unserved > maxUnservedKinds {
			return fmt.Errorf("resourceRefs has more than %d kinds or versions that the API server does not serve, as in %s: "+
				"install their CRDs, or correct or remove these references", maxUnservedKinds, ref)
		}
	}
	return nil
}

// probeKind is like Host.Probe, but a cluster-scoped kind counts as not served for a namespaced
// XR. It has no object in the XR's namespace, so the operator needs no access to it.
func (o *observer) probeKind(ctx context.Context, ref dependency.Reference, checkAccess bool) (version string, err error) {
	version, err = o.client.Host.Probe(ctx, ref, checkAccess)
	if version == "" || o.XR.GetNamespace() == "" {
		return version, err
	}
	if namespaced, known := o.client.Host.Scope(ctx, ref.GVK.GroupKind().WithVersion(version)); known && !namespaced {
		return "", nil
	}
	return version, err
}
