// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	composermodel "github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// A stall blocks the calls for one version of a Composition until ended is closed.
type stall struct {
	composition, version string
	// reached is called for each such call.
	reached func()
	ended   chan struct{}
}

func (p *platform) runScript(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	var input struct{ Script scenario.Script }
	if err := respond.Input(req, &input); err != nil {
		return nil, err
	}
	composition := stringAt(respond.Observed(req), "spec", "compositionRef", "name")
	if s := p.stall.Load(); s != nil && s.composition == composition && s.version == input.Script.Name {
		s.reached()
		<-s.ended
	}
	return scenario.RunScript(req)
}

// restartDuringNestedRelease makes the level's Cache depend on a field that the level above starts to set
// in the same release. The operator restarts before the parent has set it, and the parent's function is slow.
func (m *model) restartDuringNestedRelease(l *level) {
	m.T.Log("restart during a release of nested Compositions")
	m.Cluster.Notef("STEP: restart during a release of nested Compositions")
	above := l.parent.level
	l.parent.resource.Spec["wanted"] = true
	cache := m.slotsWith(func(s *slot) bool { return s.level == l && s.resource.Kind == buckettest.CacheKind.Kind })[0]
	cache.resource.IfField = "wanted"
	above.version++
	l.version++

	reached := make(chan struct{})
	s := &stall{
		composition: above.composition.Name, version: strconv.Itoa(above.version),
		reached: sync.OnceFunc(func() { close(reached) }), ended: make(chan struct{}),
	}
	m.stall.Store(s)
	resume := sync.OnceFunc(func() { close(s.ended) })
	defer resume()
	var err error
	m.restarts.operator(func() {
		if err = m.patchComposition(above); err != nil {
			return
		}
		select {
		case <-reached:
			err = m.patchComposition(l)
		case <-time.After(framework.Timeout):
			err = errors.New("the parent did not run its new revision")
		}
	})
	m.Must(err)

	m.await("the nested XR to run its new revision", func(now snapshot) string {
		hasRun := func(o *unstructured.Unstructured) bool {
			return xr.New(o, true).CompositionRef() == l.composition.Name &&
				strings.HasPrefix(stringAt(o.Object, "status", "value"), strconv.Itoa(l.version)+"/")
		}
		if slices.ContainsFunc(now.objects, hasRun) {
			return ""
		}
		return "it has not"
	})
	end := time.Now().Add(briefGrace + 2*composermodel.RetryDelay)
	m.await("the nested XR to attempt the deletion", func(snapshot) string {
		if time.Now().After(end) {
			return ""
		}
		return "it needs more time"
	})
	resume()
	m.verify()
}

// patchComposition writes the level to its Composition. Unlike publish, it may run in any goroutine.
func (m *model) patchComposition(l *level) error {
	before := l.composition.DeepCopy()
	l.composition.Spec = m.newComposition(m.parentKind, m.script(l)).Spec
	return m.Client.Patch(m.T.Context(), l.composition, client.MergeFrom(before))
}
