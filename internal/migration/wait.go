// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package migration

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	pollInterval     = time.Second
	progressInterval = 20 * time.Second
)

// await repeats check until it returns nil, and regularly prints its error.
func (m *migration) await(ctx context.Context, check func(context.Context) error) error {
	var last error
	printed := time.Now()
	hint := "\n  Waiting: the step keeps checking. If you interrupt the command, run it again to resume."
	err := wait.PollUntilContextCancel(ctx, pollInterval, true, func(ctx context.Context) (bool, error) {
		err := check(ctx)
		if ctx.Err() == nil {
			last = err
		}
		if last != nil && time.Since(printed) > progressInterval {
			m.printf("  Waiting: %v%s", m.explain(ctx, last), hint)
			printed = time.Now()
			hint = ""
		}
		return err == nil, nil
	})
	if err != nil {
		return errors.Join(m.explain(ctx, last), err)
	}
	return nil
}

// A pendingError means that a step waits for the new engine to reconcile an object.
type pendingError struct {
	message string
	// object needs only a kind, a name and a UID. If it is nil, the step waits for any XR whose status
	// the operator has yet to write.
	object *unstructured.Unstructured
}

func (e *pendingError) Error() string { return e.message }

// explainTimeout limits the reads of explain, whose own context may have ended.
const explainTimeout = 15 * time.Second

// explain adds the likely cause to a pendingError, and returns any other error unchanged.
func (m *migration) explain(ctx context.Context, err error) error {
	pending, ok := errors.AsType[*pendingError](err)
	if !ok {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), explainTimeout)
	defer cancel()
	e, readErr := m.findEngine(ctx, m.to.name)
	if readErr != nil {
		return err
	}
	// The migration created the Deployment, so earlier events are those of the old engine.
	cause, readErr := m.findCause(ctx, pending.object, e.core.CreationTimestamp.Time)
	if readErr != nil {
		cause = fmt.Sprintf("The events are unavailable (%v)", readErr)
	}
	return fmt.Errorf("%w. %s. See also: kubectl logs -n %s deployment/%s", err, cause, m.namespace, e.core.Name)
}

// findCause returns a sentence with the latest warning of a pendingError's object. It falls back to the
// XRD, because an XR has no events until its controller has started.
func (m *migration) findCause(ctx context.Context, object *unstructured.Unstructured, since time.Time) (_ string, err error) {
	const none = "No warning event gives a cause"
	if object == nil {
		object, err = m.firstWithoutHealth(ctx)
	}
	if object == nil {
		return none, err
	}
	subjects := []*unstructured.Unstructured{object}
	err = m.each(ctx, func(xrd *unstructured.Unstructured) error {
		kinds := []string{text(xrd.Object, "spec.names.kind"), text(xrd.Object, "spec.claimNames.kind")}
		if text(xrd.Object, "spec.group") == object.GroupVersionKind().Group && slices.Contains(kinds, object.GetKind()) {
			subjects = append(subjects, xrd)
		}
		return nil
	}, definitions)
	if err != nil {
		return "", err
	}
	for _, u := range subjects {
		warning, err := m.latestWarning(ctx, u, since)
		if err != nil {
			return "", err
		}
		if warning != "" {
			// Quoting keeps a tenant's control characters from reaching the terminal.
			return fmt.Sprintf("The latest warning of %s is %q", describe(u), warning), nil
		}
	}
	return none, nil
}

// firstWithoutHealth returns an XR without the condition that only the operator sets, or nil.
func (m *migration) firstWithoutHealth(ctx context.Context) (*unstructured.Unstructured, error) {
	kinds, err := m.inCategories(ctx, "composite")
	if err != nil {
		return nil, err
	}
	var first *unstructured.Unstructured
	err = m.each(ctx, func(u *unstructured.Unstructured) error {
		if first == nil && condition(u, "Healthy") == nil {
			first = u
		}
		return nil
	}, kinds...)
	return first, err
}

// latestWarning returns "" if the object has had no warning event since the given time.
func (m *migration) latestWarning(ctx context.Context, u *unstructured.Unstructured, since time.Time) (string, error) {
	events := &corev1.EventList{}
	about := client.MatchingFields{"involvedObject.uid": string(u.GetUID())}
	if err := m.api.List(ctx, events, client.InNamespace(u.GetNamespace()), about); err != nil {
		return "", err
	}
	var warning string
	for i := range events.Items {
		if e := &events.Items[i]; e.Type == corev1.EventTypeWarning && !lastSeen(e).Before(since) {
			since = lastSeen(e)
			warning = strings.TrimSpace(e.Message)
		}
	}
	return warning, nil
}

// lastSeen covers both event APIs: Crossplane writes core/v1, and the operator events.k8s.io/v1.
func lastSeen(e *corev1.Event) time.Time {
	switch {
	case e.Series != nil:
		return e.Series.LastObservedTime.Time
	case e.LastTimestamp.IsZero():
		return e.EventTime.Time
	}
	return e.LastTimestamp.Time
}
