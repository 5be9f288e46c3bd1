// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/selectioncache"
)

// Composer runs an XR's pipeline and applies the composed resources.
type Composer interface {
	Compose(ctx context.Context, in composer.Input) (composer.Output, error)
	DeleteAll(ctx context.Context, in composer.Input) (composer.Output, error)
	DeletePaused(ctx context.Context, in composer.Input) (composer.Output, error)
	ReadResources(ctx context.Context, in composer.Input, selects func(schema.GroupKind) bool) (found []*unstructured.Unstructured, complete bool)
	Release(ctx context.Context, in composer.Input) (composer.Output, error)
	SyncGuards(ctx context.Context, in composer.Input) (composer.Output, error)
	// Forget drops the in-memory state of an XR that the controller no longer reconciles.
	Forget(xr types.UID)
}

// Config holds the dependencies of a Reconciler. All fields are required.
type Config struct {
	// Client reads XRDs, Compositions and CompositionRevisions from a cache.
	Client client.Reader
	// APIReader reads the same kinds from the API server.
	APIReader client.Reader
	// Dynamic writes to XRs.
	Dynamic  dynamic.Interface
	Composer Composer
	// Applier must be shared with Composer.
	Applier *apply.Applier
	Events  events.EventRecorder
	Clock   clock.PassiveClock
	// Selections shares encoded required resources between XRs.
	Selections *selectioncache.Cache
	// History records reconciles, unless it is zero.
	History history.Recorder
	// ForgetCalls drops an XR's data from the connections to functions.
	ForgetCalls func(xr types.UID)
	// Claim returns a cached claim of the XRD, or nil.
	Claim func(types.NamespacedName) *unstructured.Unstructured

	// SyncInterval is the time between two resyncs of an XR.
	SyncInterval time.Duration
	// BusyTimeout is how long an XR waits for a busy function before its status says so. It is at
	// least one minute.
	BusyTimeout time.Duration
	// CreationGracePeriod is how long the errors of a new, unready resource leave Healthy Unknown.
	CreationGracePeriod time.Duration

	// Deletions counts the held deletions of the kind.
	Deletions *deletion.Counter
	// DeletionGracePeriod applies to Compositions that do not set their own.
	DeletionGracePeriod time.Duration
	// MaxResources limits the composed resources of one XR. Zero means no limit.
	MaxResources int
	// ForbidAdoption prevents XRs from taking over existing objects by name.
	ForbidAdoption bool
	// WebhooksDisabled is true if no webhook guards the resources of XRs with the Pipeline policy.
	WebhooksDisabled bool

	// Group is the API group of XRDs and Compositions.
	Group v1.Group
	// Definition is the name of the XRD, and Scope the scope of its kind.
	Definition string
	Scope      v1.Scope
	// HasPredecessor is true if a controller, in any process, has reconciled the kind before.
	HasPredecessor bool
}
