// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// Probe checks the kind of a reference without starting a watch. It returns the version in which
// the kind is served, preferably the reference's, or "" if there is none. With checkAccess, it fails
// if the operator cannot list the kind. It makes no request for a kind that has a watch
// in any state, and returns the reference's version.
//
// No event follows an error, so the caller must retry.
func (m *Manager) Probe(ctx context.Context, ref dependency.Reference, checkAccess bool) (version string, err error) {
	m.mu.Lock()
	_, watched := m.watches[ref.GVK]
	m.mu.Unlock()
	if watched {
		return ref.GVK.Version, nil
	}

	ctx, cancel := context.WithTimeout(ctx, m.timing.Response)
	defer cancel()
	kind, err := store.Resolve(ctx, m.discovery, ref.GVK)
	if apierrors.IsNotFound(err) {
		ref.GVK.Version, err = store.OtherVersion(ctx, m.discovery, ref.GVK)
		if ref.GVK.Version == "" {
			return "", apierror.Stable(err)
		}
		kind, err = store.Resolve(ctx, m.discovery, ref.GVK)
	}
	if err != nil || !checkAccess {
		return ref.GVK.Version, apierror.Stable(err)
	}
	return ref.GVK.Version, m.checkAccess(ctx, kind, ref.Namespace)
}

// checkAccess lists only one namespace, because a WatchPolicy may limit the watch to it.
func (m *Manager) checkAccess(ctx context.Context, kind store.Kind, namespace string) error {
	if !kind.Listable {
		return errUnlistable
	}
	if !kind.Namespaced {
		namespace = ""
	}
	_, err := m.clients.Metadata.Resource(kind.Resource).Namespace(namespace).List(ctx, metav1.ListOptions{Limit: 1})
	if apierrors.IsForbidden(err) {
		err = store.NewForbidden("%s", ForbiddenMessage("list", kind.Resource.GroupResource()))
	} else {
		err = apierror.Stable(err)
	}
	if err != nil {
		return fmt.Errorf("cannot watch kind %q of %s: %w", kind.GVK.Kind, kind.GVK.GroupVersion(), err)
	}
	return nil
}

// Scope reports whether a kind is namespaced, without starting a watch. known is false if the kind
// is not served or discovery fails. It makes no request for a kind that has a watch in any state.
func (m *Manager) Scope(ctx context.Context, gvk schema.GroupVersionKind) (namespaced, known bool) {
	m.mu.Lock()
	w, watched := m.watches[gvk]
	m.mu.Unlock()
	if watched {
		kind := w.kind.Load()
		return kind != nil && kind.Namespaced, kind != nil
	}
	ctx, cancel := context.WithTimeout(ctx, m.timing.Sync)
	defer cancel()
	kind, err := store.Resolve(ctx, m.discovery, gvk)
	return kind.Namespaced, err == nil
}
