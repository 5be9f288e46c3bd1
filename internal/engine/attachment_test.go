// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"testing"

	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
)

type countingAttachment struct{ releases int }

func (a *countingAttachment) Release() { a.releases++ }

func TestAttachmentIsReleasedWithEntry(t *testing.T) {
	const controller = "attachments"
	id := engine.CompositeID(controller)
	attach := func(l *loopFixture) *countingAttachment {
		return l.c.Begin(l.name).Attach(func() engine.Attachment { return &countingAttachment{} }).(*countingAttachment)
	}
	restart := func(l *loopFixture) {
		l.Engine.Stop(id)
		l.c = l.Start(controller, configMaps)
		l.WaitForState(configMaps, watch.Active)
	}
	for name, tc := range map[string]struct {
		act      func(*loopFixture)
		releases int
		// replaced is true if the XR exists afterwards, and must get a new Attachment.
		replaced bool
	}{
		"Deleted": {releases: 1, act: func(l *loopFixture) { l.c.Begin(l.name).Forget() }},
		"Recreated": {releases: 1, replaced: true, act: func(l *loopFixture) {
			must(l.T, l.Client.Delete(l.T.Context(), l.obj))
			l.Create(configMaps, l.name.Namespace, l.name.Name, nil)
			l.Eventually(func() bool {
				obj, _ := l.c.Begin(l.name).Object()
				return obj != nil && obj.GetUID() != l.obj.GetUID()
			}, func() string { return "the informer never saw the other XR" })
		}},
		"Removed":   {releases: 1, act: func(l *loopFixture) { l.Engine.Remove(id); l.Engine.Remove(id) }},
		"Restarted": {replaced: true, act: restart},
		"DeletedWhileStopped": {releases: 1, act: func(l *loopFixture) {
			l.Engine.Stop(id)
			must(l.T, l.Client.Delete(l.T.Context(), l.obj))
			restart(l)
			l.c.Begin(l.name).Forget()
		}},
		"RestartedAndRemoved": {releases: 1, act: func(l *loopFixture) { restart(l); l.Engine.Remove(id) }},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, admin *rest.Config) {
				l := newLoopFixture(t, admin, controller)
				first := attach(l)
				if attach(l) != first {
					t.Fatal("the second reconcile got another Attachment")
				}
				tc.act(l)
				if tc.replaced && attach(l) == first {
					t.Error("the Attachment was reused")
				}
				if first.releases != tc.releases {
					t.Errorf("got %d releases, want %d", first.releases, tc.releases)
				}
			})
		})
	}
}
