// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// A rehearsal runs with its user's permissions, so the methods in this file deny what the API server
// would deny the operator. A nil Takeover denies nothing.

// checkWatch returns the error of the operator's watch of the informer's kind, for a reference to
// the namespace.
func (t *Takeover) checkWatch(informer *store.Informer, namespace string) error {
	if t == nil {
		return nil
	}
	kind := informer.Kind()
	watched := informer.Policy().Selection.Namespaces
	switch {
	case len(watched) == 0 || !kind.Namespaced:
		watched = []string{""}
	case slices.Contains(watched, namespace):
		watched = []string{namespace} // A forbidden namespace does not affect the others.
	}
	verbs := []string{"list"}
	if kind.Watchable {
		verbs = append(verbs, "watch")
	}
	resource := kind.Resource.GroupResource()
	for _, namespace := range watched {
		if missing := t.missing(resource, namespace, verbs...); len(missing) > 0 {
			return &apierror.WatchError{GVK: kind.GVK, State: watch.Failed, Message: watch.ForbiddenMessage(missing[0], resource)}
		}
	}
	return nil
}

// check returns a Forbidden error unless the operator would have all the verbs.
func (t *Takeover) check(resource schema.GroupResource, namespace string, verbs ...string) error {
	missing := t.missing(resource, namespace, verbs...)
	if len(missing) == 0 {
		return nil
	}
	list := strings.Join(missing, ", ")
	return store.NewForbidden("the operator is forbidden to %s %s: add {apiGroups: [%s], resources: [%s], verbs: [%s]} "+
		"to a ClusterRole with the label crosswatch.io/aggregate-to-crosswatch=true", list, resource, cmp.Or(resource.Group, `""`), resource.Resource, list)
}

func (t *Takeover) missing(resource schema.GroupResource, namespace string, verbs ...string) []string {
	return slices.DeleteFunc(slices.Clone(verbs), func(verb string) bool { return t == nil || t.Allows(verb, resource, namespace) })
}

// warnOfPermissions reports the verbs for a composed kind that this reconcile may not need, but a
// later one will.
func (b *Sandbox) warnOfPermissions(kind store.Kind, namespace string) {
	if !kind.Namespaced {
		namespace = ""
	}
	err := b.walk.takeover.check(kind.Resource.GroupResource(), namespace, "get", "create", "patch", "delete")
	if err == nil {
		return
	}
	if warning := fmt.Sprintf("changes to a composed %s can fail, because %v", kind.GVK.Kind, err); !slices.Contains(b.Warnings, warning) {
		b.Warnings = append(b.Warnings, warning)
	}
}
