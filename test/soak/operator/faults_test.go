// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build soak

package operator

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/soak"
)

// fault injects a failure and returns a function that ends it.
type fault func(context.Context) (heal func() error, err error)

func healed() error { return nil }

// weighted is a fault with its relative probability.
type weighted struct {
	weight int
	begin  fault
	// reconcilesAll is true if the fault reconciles all XRs of a kind, hiding earlier misses.
	reconcilesAll bool
	// disruptive is true if API requests may fail until the fault is healed.
	disruptive bool
}

func (fx *fixture) faults() []weighted {
	return append(fx.staleCacheFaults(), []weighted{
		{weight: 20, begin: fx.cut, disruptive: true},
		{weight: 5, begin: fx.down, reconcilesAll: true, disruptive: true},
		{weight: 5, begin: fx.inject(faults.Fault{Status: http.StatusInternalServerError, Probability: 0.5}), disruptive: true},
		{weight: 5, begin: fx.inject(faults.Fault{Status: http.StatusTooManyRequests, RetryAfter: time.Second, Probability: 0.5}), disruptive: true},
		{weight: 5, begin: fx.inject(faults.Fault{Delay: 100 * time.Millisecond}), disruptive: true},
		{weight: 5, begin: fx.inject(faults.Fault{DropResponse: true, Probability: 0.3}), disruptive: true},
		{weight: 5, begin: fx.inject(faults.Fault{Hang: true, On: faults.Watches}), disruptive: true},
		{weight: 5, begin: fx.inject(faults.Fault{Status: http.StatusGone, On: faults.Continuing}), disruptive: true},
		{weight: 5, begin: fx.expire, disruptive: true},
		{weight: 10, begin: fx.terminate, reconcilesAll: true},
		{weight: 5, begin: fx.kill, reconcilesAll: true},
		{weight: 10, begin: fx.toggleCRD},
		{weight: 10, begin: fx.togglePermission},
		{weight: 10, begin: fx.updatePolicy},
		{weight: 5, begin: fx.updateXRD, reconcilesAll: true},
		{weight: 5, begin: fx.updateComposition, reconcilesAll: true},
		{weight: 1, begin: fx.restartAPIServer, reconcilesAll: true, disruptive: true},
	}...)
}

// staleCacheFaults returns the faults that make a cache wrong without failing its watch.
func (fx *fixture) staleCacheFaults() []weighted {
	return []weighted{
		{weight: 15, begin: fx.changeSchema},
		{weight: 15, begin: fx.freeze, disruptive: true},
		{weight: 8, begin: fx.restoreEtcd, reconcilesAll: true, disruptive: true},
	}
}

func (fx *fixture) fault() weighted {
	all, total := fx.faults(), 0
	for _, w := range all {
		total += w.weight
	}
	at := fx.Rand.IntN(total)
	for _, w := range all {
		if at -= w.weight; at < 0 {
			return w
		}
	}
	panic("invalid fault weights")
}

// cut closes the watches of one kind or of all kinds.
func (fx *fixture) cut(context.Context) (func() error, error) {
	var on faults.Predicate
	if fx.Rand.IntN(4) > 0 {
		kind := fx.Script.Kind()
		on = faults.Resource(soak.GVK(kind).Group, soak.Resource(kind))
	}
	fx.cluster.proxy.Cut(soak.Pick(fx.Script, []faults.CutMode{faults.Gracefully, faults.Abruptly, faults.MidObject}), on)
	return healed, nil
}

// down makes the API server unreachable. The leader exits after a few seconds.
func (fx *fixture) down(context.Context) (func() error, error) {
	fx.cluster.proxy.Down()
	return fx.cluster.proxy.Up, nil
}

// inject applies a fault to new requests, and closes open watches so that it affects them too.
func (fx *fixture) inject(f faults.Fault) fault {
	return func(context.Context) (func() error, error) {
		i := fx.cluster.proxy.Inject(f)
		fx.cluster.proxy.Cut(faults.Abruptly, nil)
		return func() error { i.Heal(); return nil }, nil
	}
}

// expire compacts etcd and closes open watches.
func (fx *fixture) expire(ctx context.Context) (func() error, error) {
	err := fx.cluster.Plane.CompactEtcd(ctx)
	fx.cluster.proxy.Cut(faults.Abruptly, nil)
	return healed, err
}

func (fx *fixture) terminate(context.Context) (func() error, error) {
	return healed, soak.Pick(fx.Script, fx.cluster.replicas).signal(syscall.SIGTERM)
}

func (fx *fixture) kill(context.Context) (func() error, error) {
	return healed, soak.Pick(fx.Script, fx.cluster.replicas).signal(syscall.SIGKILL)
}

// toggleCRD deletes or recreates a random kind's CRD.
func (fx *fixture) toggleCRD(ctx context.Context) (func() error, error) {
	kind := soak.Pick(fx.Script, append([]string{soak.ComposedKind}, soak.CommonKinds...))
	if err := fx.objects.flush(); err != nil {
		return healed, err
	}
	if fx.cluster.kinds.uninstalled[kind] {
		err := fx.cluster.kinds.install(ctx, kind)
		fx.objects.reset(kind, false, nil)
		return healed, err
	}
	err := fx.cluster.kinds.uninstall(ctx, kind)
	fx.objects.reset(kind, true, nil)
	return healed, err
}

// togglePermission revokes or restores access to a random kind. A revocation also closes the kind's
// watches, because the API server authorizes a watch only when it starts.
func (fx *fixture) togglePermission(ctx context.Context) (func() error, error) {
	kinds := fx.cluster.kinds
	kind := soak.Pick(fx.Script, append([]string{soak.ComposedKind}, soak.CommonKinds...))
	if kinds.uninstalled[kind] {
		return healed, nil
	}
	if kinds.forbidden[kind] {
		return healed, kinds.permit(ctx, kind)
	}
	err := kinds.forbid(ctx, kind)
	fx.cluster.proxy.Cut(faults.Abruptly, faults.Resource(soak.GVK(kind).Group, soak.Resource(kind)))
	return healed, err
}

// updatePolicy sets a random cache mode for a kind, which replaces its informer.
func (fx *fixture) updatePolicy(ctx context.Context) (func() error, error) {
	kind := soak.Pick(fx.Script, append([]string{soak.ComposedKind}, soak.CommonKinds...))
	mode := soak.Pick(fx.Script, []v1alpha1.StoreMode{v1alpha1.StoreFull, v1alpha1.StoreProjected, v1alpha1.StoreOnDemand})
	policy := &v1alpha1.WatchPolicy{ObjectMeta: metav1.ObjectMeta{Name: soak.Resource(kind)}}
	_, err := controllerutil.CreateOrUpdate(ctx, fx.cluster.Admin, policy, func() error {
		policy.Spec = v1alpha1.WatchPolicySpec{Kinds: []v1alpha1.KindSelector{{Group: soak.GVK(kind).Group, Kind: kind}}, Store: mode}
		return nil
	})
	return healed, err
}

func (fx *fixture) updateXRD(ctx context.Context) (func() error, error) {
	return healed, fx.cluster.updateXRD(ctx, soak.Pick(fx.Script, soak.XRKinds), strconv.Itoa(fx.Rand.Int()))
}

func (fx *fixture) updateComposition(ctx context.Context) (func() error, error) {
	return healed, fx.cluster.updateComposition(ctx, soak.Pick(fx.Script, soak.XRKinds), fx.Selector())
}

// restartAPIServer restarts the API server with the same etcd data.
func (fx *fixture) restartAPIServer(ctx context.Context) (func() error, error) {
	if err := fx.objects.flush(); err != nil {
		return healed, err
	}
	return healed, errors.Join(fx.cluster.Plane.StopAPIServer(), fx.cluster.Plane.StartAPIServer(ctx))
}

// changeSchema removes spec.value from a kind's schema until it is healed. The API server prunes
// the field on reads, so objects change without an event or a new resource version.
func (fx *fixture) changeSchema(ctx context.Context) (func() error, error) {
	kinds, kind := fx.cluster.kinds, soak.Pick(fx.Script, soak.CommonKinds)
	if kinds.uninstalled[kind] {
		return healed, nil
	}
	fx.schemaChanges++
	pruned, described := objectSchema.DeepCopy(), objectSchema.DeepCopy()
	delete(pruned.Properties["spec"].Properties, "value")
	described.Description = strconv.Itoa(fx.schemaChanges) // replaces the anchors' informer
	heal := func() error { return kinds.setSchema(ctx, kind, objectSchema) }
	return heal, errors.Join(kinds.setSchema(ctx, kind, pruned), kinds.setSchema(ctx, anchorKind, described))
}

// freeze silences the open watches of one kind. Nothing heals them: the operator must reconnect.
func (fx *fixture) freeze(context.Context) (func() error, error) {
	kind := soak.Pick(fx.Script, slices.Concat(soak.CommonKinds, soak.XRKinds, []string{soak.ComposedKind}))
	fx.freezes += fx.cluster.proxy.Freeze(faults.Resource(soak.GVK(kind).Group, soak.Resource(kind)))
	return healed, nil
}

// restoreEtcd takes a backup, and restores it when healed. The anchors are undesired only in the
// history that the restore discards, so an operator that remembers it deletes them.
func (fx *fixture) restoreEtcd(ctx context.Context) (func() error, error) {
	fx.restores++
	backup := filepath.Join(fx.cluster.dir, "backup")
	return func() error {
		fx.checkAnchors()
		err := errors.Join(fx.cluster.Admin.Delete(ctx, prerequisite()), fx.cluster.Plane.RestoreEtcd(ctx, backup), os.RemoveAll(backup))
		if err != nil {
			return err
		}
		return fx.reloadObjects(ctx)
	}, fx.cluster.Plane.BackUpEtcd(backup)
}

// reloadObjects replaces the script's view with the objects in the API server.
func (fx *fixture) reloadObjects(ctx context.Context) error {
	for _, kind := range soak.AllKinds() {
		existing, err := fx.cluster.kinds.listConsistent(ctx, kind)
		if client.IgnoreNotFound(err) != nil {
			return err
		}
		existing = slices.DeleteFunc(existing, func(obj *unstructured.Unstructured) bool { return obj.GetNamespace() == anchorNamespace })
		fx.objects.reset(kind, fx.cluster.kinds.uninstalled[kind], existing)
	}
	return nil
}
