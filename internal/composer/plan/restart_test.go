// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/crosswatch-io/crosswatch/internal/composer/model"
)

// settlingReconciles is enough for a repeated grace period, followed by all waves of a prune.
const settlingReconciles = 12

// An ending is the state in which a story comes to rest.
type ending struct {
	// Objects includes the last version of each deleted object, whose policies decide what happened to
	// its data.
	Objects map[string]object
	Status  any
	// Plan is the one that every further reconcile repeats.
	Plan string
}

// TestRestartDoesNotChangeTheEnding replays each story with a restart before one reconcile, for each of
// its reconciles, and then with a restart before all of them.
func TestRestartDoesNotChangeTheEnding(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("testdata/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found the stories %q with the error %v", files, err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			undisturbed := newWorld(t, file)
			want := undisturbed.playToEnd(nil)
			check := func(restarts ...int) {
				w := newWorld(t, file)
				if diff := cmp.Diff(want, w.playToEnd(restarts)); diff != "" {
					t.Fatalf("restarts before the reconciles %v changed the ending (-want +got):\n%s\n%s", restarts, diff, &w.log)
				}
			}
			var all []int
			for step := range len(undisturbed.Reconciles) + 1 { // The last restart follows the story.
				check(step)
				all = append(all, step)
			}
			check(all...)
		})
	}
}

// playToEnd discards the memory before the reconciles with the given indexes. A restart may delay a
// write, so the inputs of the story's last reconcile stay until the XR is at rest.
func (w *world) playToEnd(restarts []int) ending {
	idle := w.Reconciles[len(w.Reconciles)-1]
	idle.After.Duration = gracePeriod
	idle.XR, idle.Edit = nil, nil
	objects := maps.Clone(w.objects)
	var end ending
	var previous string
	for step, c := range slices.Concat(w.Reconciles, slices.Repeat([]change{idle}, settlingReconciles)) {
		if slices.Contains(restarts, step) {
			w.memory = model.NewMemory(w.xr)
		}
		offset := w.log.Len()
		w.reconcile(c)
		maps.Copy(objects, w.objects)
		previous = end.Plan
		_, end.Plan, _ = strings.Cut(w.log.String()[offset:], "\n") // The first line has the time.
	}
	if end.Plan != previous {
		w.t.Fatalf("the XR does not come to rest after restarts before the reconciles %v:\n%s", restarts, &w.log)
	}

	for parent, children := range w.below {
		for _, child := range children {
			objects[parent+"/"+child.Name] = child.Object
		}
	}
	end.Objects = map[string]object{}
	for name, obj := range objects {
		if obj.GetDeletionTimestamp() != nil {
			obj.SetDeletionTimestamp(new(metav1.NewTime(start)))
		}
		end.Objects[name] = obj.Object
	}
	end.Status = w.xr.Object["status"]
	return end
}
