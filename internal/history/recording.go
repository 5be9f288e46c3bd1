// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package history

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"go.opentelemetry.io/otel/trace"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
)

const (
	// maxWrites limits the writes that are stored for one reconcile. Each write still gets a span.
	maxWrites = 100
	// maxName limits names, in bytes. A function can return a name of any length.
	maxName = 253
)

// A Recorder starts Recordings. Both fields are optional, and the zero value records nothing.
type Recorder struct {
	Store  *Store
	Tracer trace.Tracer
}

// A Recording collects the steps and writes of one reconcile. These may run concurrently, but must
// end before the Recording does.
type Recording struct {
	recorder Recorder
	xr       *unstructured.Unstructured
	root     interval

	mu        sync.Mutex
	reconcile v1alpha1.Reconcile // guarded by mu
}

type recordingKey struct{}

// Start begins to record a reconcile, which must use the returned context. The Recording is nil if
// the Recorder is zero.
func (r Recorder) Start(ctx context.Context, xr *unstructured.Unstructured, trigger v1alpha1.Trigger) (context.Context, *Recording) {
	if r.Store == nil && r.Tracer == nil {
		return ctx, nil
	}
	recording := &Recording{recorder: r, xr: xr, reconcile: v1alpha1.Reconcile{Trigger: trigger}}
	ctx, recording.root = startInterval(context.WithValue(ctx, recordingKey{}, recording), "reconcile", xr.GetKind())
	return ctx, recording
}

// Forget drops the history of a deleted XR.
func (r Recorder) Forget(xr types.UID) {
	if r.Store != nil {
		r.Store.forget(xr)
	}
}

// An Outcome holds the fields of a v1alpha1.Reconcile that are recorded at its end.
type Outcome struct {
	Result, Revision string
	Priority         v1alpha1.Priority
	// The query API returns Error to every user who can read the XR. The caller limits its length.
	Error string
}

// End stores the reconcile and ends its span. It does nothing to a nil Recording.
func (r *Recording) End(outcome Outcome) {
	if r == nil {
		return
	}
	r.mu.Lock()
	reconcile := r.reconcile
	r.mu.Unlock()
	reconcile.StartTime = metav1.NewMicroTime(r.root.start)
	reconcile.Duration = r.root.elapsed()
	reconcile.Result = outcome.Result
	reconcile.Revision = outcome.Revision
	reconcile.Priority = outcome.Priority
	reconcile.Error = outcome.Error
	if span := r.root.span; span != nil {
		reconcile.TraceID = span.SpanContext().TraceID().String()
		endReconcileSpan(span, referenceTo(r.xr), reconcile)
	}
	if store := r.recorder.Store; store != nil {
		store.add(v1.TenantOf(r.xr), r.xr.GetUID(), reconcile)
	}
}

// An interval is a timed part of a reconcile.
type interval struct {
	recording *Recording // nil if the reconcile is not recorded
	start     time.Time
	span      trace.Span // nil unless the span is sampled
}

func startInterval(ctx context.Context, operation, target string) (context.Context, interval) {
	recording, ok := ctx.Value(recordingKey{}).(*Recording)
	if !ok {
		return ctx, interval{}
	}
	i := interval{recording: recording, start: time.Now()}
	if tracer := recording.recorder.Tracer; tracer != nil {
		// The context of an unsampled span passes the sampling decision to its children.
		ctx, i.span = tracer.Start(ctx, operation+" "+target)
		if !i.span.IsRecording() {
			i.span = nil
		}
	}
	return ctx, i
}

func (i interval) elapsed() metav1.Duration { return metav1.Duration{Duration: time.Since(i.start)} }

// A Step is a pipeline step in progress.
type Step struct {
	interval
	name, function string
}

// StartStep begins to record a step. Function calls must use the returned context.
func StartStep(ctx context.Context, name, function string) (context.Context, Step) {
	ctx, i := startInterval(ctx, "step", name)
	return ctx, Step{interval: i, name: name, function: function}
}

// Exclude deducts the operator's own wait from the step's duration. Its span still covers the wait.
func (s *Step) Exclude(waited time.Duration) { s.start = s.start.Add(waited) }

// End records the step; see v1alpha1.ReconcileStep.
func (s Step) End(calls, cacheHits int, failed bool) {
	r := s.recording
	if r == nil {
		return
	}
	step := v1alpha1.ReconcileStep{
		Name: s.name, Function: s.function, Duration: s.elapsed(), Calls: calls, CacheHits: cacheHits, Failed: failed,
	}
	if s.span != nil {
		endStepSpan(s.span, step)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reconcile.Steps = append(r.reconcile.Steps, step)
}

// A Write is an API request in progress.
type Write struct {
	interval
	object      *unstructured.Unstructured
	subresource string
}

// StartWrite begins to record a request with the verb apply, patch or delete.
func StartWrite(ctx context.Context, verb string, object *unstructured.Unstructured, subresource string) Write {
	_, i := startInterval(ctx, verb, object.GetKind())
	return Write{interval: i, object: object, subresource: subresource}
}

// End records the write. Only the reason of err is recorded, because its message may quote the
// object's content.
func (w Write) End(action v1alpha1.WriteAction, err error) {
	r := w.recording
	if r == nil {
		return
	}
	write := v1alpha1.Write{Action: action, Object: referenceTo(w.object), Subresource: w.subresource, Duration: w.elapsed()}
	if err != nil {
		write.Failure = failureReason(err)
	}
	if w.span != nil {
		endWriteSpan(w.span, write)
	}
	r.addWrite(write)
}

func (r *Recording) addWrite(write v1alpha1.Write) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.reconcile.Writes) == maxWrites {
		r.reconcile.OmittedWrites++
		return
	}
	r.reconcile.Writes = append(r.reconcile.Writes, write)
}

// A Buffer holds the writes of one concurrent task, so that the caller can record them in an order
// that does not depend on timing. Spans are not delayed. The zero value is ready to use.
type Buffer struct {
	parent *Recording
	held   Recording
}

// Capture returns a context whose writes go to the buffer.
func (b *Buffer) Capture(ctx context.Context) context.Context {
	parent, ok := ctx.Value(recordingKey{}).(*Recording)
	if !ok {
		return ctx
	}
	b.parent = parent
	b.held.recorder = parent.recorder
	return context.WithValue(ctx, recordingKey{}, &b.held)
}

// Flush adds the writes to the reconcile's Recording. Call it once, after they have ended.
func (b *Buffer) Flush() {
	for _, write := range b.held.reconcile.Writes {
		b.parent.addWrite(write)
	}
}

// failureReason derives the reason from the HTTP status code. The response's own reason is not
// safe to show, because an admission webhook can put any text there.
func failureReason(err error) string {
	var text string
	if status := apierrors.APIStatus(nil); errors.As(err, &status) {
		text = http.StatusText(int(status.Status().Code))
	}
	return cmp.Or(text, "Error")
}

func referenceTo(object *unstructured.Unstructured) v1alpha1.ObjectReference {
	return v1alpha1.ObjectReference{
		APIVersion: object.GetAPIVersion(),
		Kind:       object.GetKind(),
		Namespace:  textlimit.Truncate(object.GetNamespace(), maxName),
		Name:       textlimit.Truncate(object.GetName(), maxName),
	}
}
