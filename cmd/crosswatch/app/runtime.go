// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgruntime "github.com/crosswatch-io/crosswatch/controllers/pkg/runtime"
	"github.com/crosswatch-io/crosswatch/internal/pki"
)

// Values of --package-runtime.
const (
	packageRuntimeDeployment = "Deployment"
	packageRuntimeExternal   = "External"
)

// parsePackageRuntime returns the kinds of package that the operator runs, given --package-runtime.
// A kind's own entry takes precedence over an entry without a kind.
func parsePackageRuntime(value string) ([]*pkgv1.PackageKind, error) {
	runtimes := map[string]string{}
	for entry := range strings.SplitSeq(value, ";") {
		kind, name, hasKind := strings.Cut(strings.TrimSpace(entry), "=")
		if !hasKind {
			name = kind
			kind = ""
		} else if err := validateOneOf("--package-runtime", kind, pkgv1.KindProvider, pkgv1.KindFunction); err != nil {
			return nil, err
		}
		if err := validateOneOf("--package-runtime", name, packageRuntimeDeployment, packageRuntimeExternal); err != nil {
			return nil, err
		}
		runtimes[kind] = name
	}
	return slices.DeleteFunc([]*pkgv1.PackageKind{pkgv1.Providers, pkgv1.Functions}, func(kind *pkgv1.PackageKind) bool {
		return cmp.Or(runtimes[kind.Name], runtimes[""]) == packageRuntimeExternal
	}), nil
}

func (o *Options) validatePackageRuntime() error {
	_, err := parsePackageRuntime(o.PackageRuntime)
	return err
}

// deployedKinds returns the kinds of package that the operator runs as Deployments.
func (o *Options) deployedKinds() []*pkgv1.PackageKind {
	kinds, _ := parsePackageRuntime(o.PackageRuntime) // Validate reports the error.
	return kinds
}

func (op *operator) runtimeConfig(rolledOut chan<- event.GenericEvent) pkgruntime.Config {
	o := op.options
	config := pkgruntime.Config{Client: op.mgr.GetClient(), Connections: op.connections, Responses: op.responses, RolledOut: rolledOut}
	config.WatchRollouts = !o.DisablePackageManager
	if config.WatchRollouts && o.isDefaultShard() {
		config.Runtime = &pkgruntime.Workloads{
			Live:           op.mgr.GetAPIReader(),
			Dynamic:        op.clients.dynamic,
			Namespace:      o.Namespace,
			Lifetimes:      pki.DefaultLifetimes(),
			Metrics:        o.Metrics.pki,
			Clock:          o.Clock,
			Kinds:          o.deployedKinds(),
			ServiceAccount: o.Registry.ServiceAccount,
		}
	}
	return config
}

// runtimeKinds returns the kinds that the operator caches in its namespace to run packages.
func runtimeKinds() []client.Object {
	return []client.Object{&appsv1.Deployment{}, &corev1.Pod{}, &corev1.Secret{}, &corev1.Service{}, &corev1.ServiceAccount{}}
}

// runtimeCacheConfig keeps cloud credentials and unrelated pods out of the cache. The other kinds are
// not filtered, because the objects that Crossplane created have no labels.
func runtimeCacheConfig(kind client.Object) cache.Config {
	switch kind.(type) {
	case *corev1.Secret:
		managed := labels.SelectorFromSet(labels.Set{pkgruntime.LabelManagedBy: pkgruntime.ManagedBy})
		return cache.Config{LabelSelector: managed, Transform: keepManagedFields}
	case *corev1.Pod:
		hasRevision, _ := labels.Parse(pkgruntime.LabelRevision) // The constant is a valid selector.
		return cache.Config{LabelSelector: hasRevision}
	}
	return cache.Config{Transform: keepManagedFields}
}
