// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// A busyFunction is a ReaderFunction that serves two calls at once.
type busyFunction struct {
	slots chan struct{}
	cost  time.Duration

	mu sync.Mutex // guards the fields below
	// fleetCalls counts the calls that have begun for the XRs of the fleet.
	fleetCalls int
	// servedAfter holds the value of fleetCalls when each XR first received its requirement.
	servedAfter map[string]int
}

func (f *busyFunction) run(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	f.slots <- struct{}{}
	defer func() { <-f.slots }()
	name := functions.XR(req).Name
	_, hasRequirement := respond.Required(req, "settings")

	f.mu.Lock()
	if strings.HasPrefix(name, "fleet-") {
		f.fleetCalls++
	}
	if _, known := f.servedAfter[name]; hasRequirement && !known {
		f.servedAfter[name] = f.fleetCalls
	}
	f.mu.Unlock()

	<-time.After(f.cost)
	return framework.ReaderFunction(req)
}

func (f *busyFunction) counts(xr string) (fleetCalls, servedAfter int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.fleetCalls, f.servedAfter[xr]
}

func TestFanOutDelaysNoNewXRAndFinishesDuringEdits(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		const fleetSize = 200
		f := &busyFunction{slots: make(chan struct{}, 2), cost: 200 * time.Millisecond, servedAfter: map[string]int{}}
		env, _ := scenario.NewApp(t, "busy", f.run)
		settings := env.ConfigMap("settings", nil, map[string]string{"value": "old"})
		env.Create(settings)
		create := func(name string) *unstructured.Unstructured {
			return env.CreateXR(framework.AppKind, name, map[string]any{"settings": "settings"})
		}
		fleet := make([]*unstructured.Unstructured, fleetSize)
		for i := range fleet {
			fleet[i] = create("fleet-" + strconv.Itoa(i))
		}
		env.WaitReady(fleet...)
		env.Settle()

		atRest, _ := f.counts("")
		env.MergePatch(settings, `{"data":{"value":"new"}}`)
		var added []*unstructured.Unstructured
		for i := range 10 {
			name := "new-" + strconv.Itoa(i)
			before, _ := f.counts(name)
			added = append(added, create(name))
			env.Eventually("the new XR's status", env.HasField(added[i], "new", "status", "value"))
			_, after := f.counts(name)
			t.Logf("%d calls of the fan-out began before %s had made both calls of its step", after-before, name)
			if !framework.IsSimulated() {
				continue // On a real server, the count depends on the latency of the API server.
			}
			if after-before > 8 {
				t.Error("want at most 8")
			}
			if after == atRest || after >= atRest+fleetSize {
				t.Error("the fan-out was not running")
			}
		}

		t.Log("Users keep editing until the fan-out has finished")
		edits := 0
		for _, xr := range fleet {
			env.Eventually("the fan-out", func() (bool, string) {
				done, state := env.HasField(xr, "new", "status", "value")()
				if !done {
					edits++
					env.MergePatch(added[edits%len(added)], `{"metadata":{"annotations":{"edit":"%d"}}}`, edits)
				}
				return done, state
			})
		}
		t.Logf("The fan-out finished during %d edits", edits)
	})
}
