// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"context"
	"errors"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// A View reads any kind for the duration of one preview, without changing the shared watches. A kind
// without a live watch gets a private informer with the same policy. It is safe for concurrent use.
type View struct {
	manager *Manager
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup // one per private informer

	mu      sync.Mutex
	private map[schema.GroupVersionKind]func() (*store.Informer, error) // guarded by mu
	synced  []*store.Informer                                           // guarded by mu

	scopes sync.Map // whether each kind that Scope has found is namespaced
}

// NewView returns a View that is usable until ctx ends. The caller must call Close.
func (m *Manager) NewView(ctx context.Context) *View {
	ctx, cancel := context.WithCancel(ctx)
	return &View{manager: m, ctx: ctx, cancel: cancel, private: map[schema.GroupVersionKind]func() (*store.Informer, error){}}
}

// Context returns the context that limits the View's requests.
func (v *View) Context() context.Context { return v.ctx }

// Close stops the private informers and waits for them. No other call may be in progress.
func (v *View) Close() {
	v.cancel()
	v.running.Wait()
}

// Informer returns a synced informer of the kind, or an *apierror.WatchError.
func (v *View) Informer(gvk schema.GroupVersionKind) (*store.Informer, error) {
	// A shared informer with another policy is about to be replaced, and may omit objects.
	if shared := v.manager.Snapshot(gvk); shared.Live && shared.Informer.Policy() == v.manager.policy(shared.Informer.Kind()) {
		return shared.Informer, nil
	}
	v.mu.Lock()
	get, ok := v.private[gvk]
	if !ok {
		get = sync.OnceValues(func() (*store.Informer, error) {
			informer, err := v.start(gvk)
			if err != nil {
				return nil, v.asWatchError(gvk, err)
			}
			return informer, nil
		})
		v.private[gvk] = get
	}
	v.mu.Unlock()
	return get()
}

// Probe is like Manager.Probe, but also makes no request for a kind that has a private informer.
func (v *View) Probe(ctx context.Context, ref dependency.Reference, checkAccess bool) (version string, err error) {
	v.mu.Lock()
	watched := slices.ContainsFunc(v.synced, func(i *store.Informer) bool { return i.Kind().GVK == ref.GVK })
	v.mu.Unlock()
	if watched {
		return ref.GVK.Version, nil
	}
	return v.manager.Probe(ctx, ref, checkAccess)
}

// AddEmptyKind makes the View serve a kind that the API server does not, without any objects.
func (v *View) AddEmptyKind(kind store.Kind) {
	v.scopes.Store(kind.GVK, kind.Namespaced)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.private[kind.GVK] = sync.OnceValues(func() (*store.Informer, error) {
		// A stopped informer sends no request, and can still be read.
		stopped, cancel := context.WithCancel(v.ctx)
		cancel()
		informer, err := store.Start(stopped, v.manager.clients, kind, v.manager.policy(kind), make(firstFailure), v.manager.timing)
		if err == nil {
			informer.Stop()
		}
		return informer, err
	})
}

// Scope is like Manager.Scope, but discovers each served kind once.
func (v *View) Scope(ctx context.Context, gvk schema.GroupVersionKind) (namespaced, known bool) {
	if found, ok := v.scopes.Load(gvk); ok {
		return found.(bool), true
	}
	namespaced, known = v.manager.Scope(ctx, gvk)
	if known {
		v.scopes.Store(gvk, namespaced)
	}
	return namespaced, known
}

// SyncedInformers is like Manager.SyncedInformers, but includes the private informers.
func (v *View) SyncedInformers() []*store.Informer {
	shared := v.manager.SyncedInformers()
	v.mu.Lock()
	defer v.mu.Unlock()
	return append(shared, v.synced...)
}

func (v *View) start(gvk schema.GroupVersionKind) (*store.Informer, error) {
	m := v.manager
	kind, err := store.Resolve(v.ctx, m.discovery, gvk)
	if err != nil {
		return nil, err
	}
	if !kind.Listable {
		return nil, errUnlistable
	}
	failed := make(firstFailure, 1)
	clients := m.clients
	clients.Monitor = nil
	informer, err := store.Start(v.ctx, clients, kind, m.policy(kind), failed, m.timing)
	if err != nil {
		return nil, err
	}
	select {
	case <-informer.Synced():
		v.mu.Lock()
		v.synced = append(v.synced, informer)
		v.mu.Unlock()
		v.running.Go(func() {
			<-v.ctx.Done()
			informer.Stop()
		})
		return informer, nil
	case err = <-failed:
	case <-v.ctx.Done():
		err = v.ctx.Err()
	}
	informer.Stop()
	if apierrors.IsForbidden(err) {
		err = errors.New(ForbiddenMessage("list", kind.Resource.GroupResource()))
	}
	return nil, err
}

func (v *View) asWatchError(gvk schema.GroupVersionKind, err error) error {
	if apierrors.IsNotFound(err) {
		return &apierror.WatchError{GVK: gvk, State: NotFound, Message: v.manager.explainUnserved(v.ctx, gvk.GroupKind())}
	}
	return &apierror.WatchError{GVK: gvk, State: Failed, Message: apierror.Text(err)}
}

// firstFailure is a store.Handler that ignores events and buffers one error.
type firstFailure chan error

func (firstFailure) OnEvent(*store.Event) {}

func (f firstFailure) OnFailure(err error) {
	select {
	case f <- err:
	default:
	}
}
