// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
)

const (
	rolloutManifests = "examples/rollout/"
	devXRs, prodXRs  = 5, 25

	// Exit codes of "rollout status".
	exitHalted, exitWaiting = 3, 4

	readyPath  = `{.status.conditions[?(@.type=="Ready")].status}`
	healthPath = `ready=` + readyPath + ` healthy={.status.conditions[?(@.type=="Healthy")].status}`
	// A Bucket's generation counts every change to its spec, including one that was reverted.
	bucketPath = `generation={.metadata.generation} ready=` + readyPath + ` key={.status.atProvider.encryptionKey}`

	healthyXR       = "ready=True healthy=True"
	unchangedBucket = "generation=1 ready=True key="
	updatedBucket   = "generation=2 ready=True key=logs"
	repairedBucket  = "generation=3 ready=True key=logs"
)

// counts maps the result of a JSONPath template to the number of objects that have it.
type counts map[string]int

// rolloutSteps ships a bad revision of a Composition, and then its fix.
func (d *demo) rolloutSteps() []step {
	return []step{
		{"Apply an XRD, a Composition and a RolloutPolicy", d.defineLogStores},
		{fmt.Sprintf("Create %d dev and %d prod XRs, and wait until they are healthy", devXRs, prodXRs), d.createLogStores},
		{"Ship a revision that the provider rejects", d.shipBadRevision},
		{"Check that exactly one XR and its Bucket have changed", d.checkHalt},
		{"Ship the fix, which reaches the dev XRs and waits for approval", d.shipFix},
		{"Promote the fix to the prod XRs", d.promote},
	}
}

func (d *demo) defineLogStores(ctx context.Context) error {
	// This creates the provider's only encryption key.
	if err := os.MkdirAll(filepath.Join(d.bucketRoot(), ".keys", "logs"), 0o700); err != nil {
		return err
	}
	if err := d.apply(ctx, "providerconfig.yaml", ""); err != nil {
		return err
	}
	return d.show(ctx, "apply", "-f", rolloutManifests+"definition.yaml", "-f", rolloutManifests+"composition.yaml", "-f", rolloutManifests+"policy.yaml")
}

func (d *demo) createLogStores(ctx context.Context) error {
	example, err := os.ReadFile(rolloutManifests + "xr.yaml")
	if err != nil {
		return err
	}
	var fleet []byte
	for env, count := range map[string]int{"dev": devXRs, "prod": prodXRs} {
		for i := range count {
			rename := strings.NewReplacer("dev-01", fmt.Sprintf("%s-%02d", env, i+1), "env: dev", "env: "+env)
			fleet = fmt.Appendf(fleet, "---\n%s", rename.Replace(string(example)))
		}
	}
	file := filepath.Join(d.dir, "xrs.yaml")
	if err := os.WriteFile(file, fleet, 0o600); err != nil {
		return err
	}
	if err := d.eventually(ctx, func() error {
		_, err := d.plane.Kubectl(ctx, "apply", "--server-side", "-f", file)
		return err
	}); err != nil {
		return err
	}
	return d.eventually(ctx, func() error { return d.checkCounts(ctx, "logstores", healthPath, counts{healthyXR: devXRs + prodXRs}) })
}

// ship applies a Composition and follows its rollout, as a CI job would.
func (d *demo) ship(ctx context.Context, name string, exitCode int, want string) error {
	if err := d.showCommand(ctx, "apply -f "+rolloutManifests+"updates/"+name); err != nil {
		return err
	}
	return d.showPlugin(ctx, "rollout status logs", exitCode, want)
}

func (d *demo) shipBadRevision(ctx context.Context) error {
	return d.ship(ctx, "bad.yaml", exitHalted, `encryption key "lgos" does not exist`)
}

func (d *demo) checkHalt(ctx context.Context) error {
	const others = devXRs + prodXRs - 1
	return errors.Join(
		d.showCommand(ctx, "get logstores -l env=dev -o wide"),
		d.checkRevisions(ctx, 1),
		d.checkCounts(ctx, "logstores", healthPath, counts{"ready=True healthy=False": 1, healthyXR: others}),
		d.checkCounts(ctx, "buckets", bucketPath, counts{"generation=2 ready=True key=": 1, unchangedBucket: others}),
	)
}

func (d *demo) shipFix(ctx context.Context) error {
	if err := d.ship(ctx, "fixed.yaml", exitWaiting, "needs approval"); err != nil {
		return err
	}
	return errors.Join(
		d.checkRevisions(ctx, devXRs),
		d.checkCounts(ctx, "buckets", bucketPath, counts{repairedBucket: 1, updatedBucket: devXRs - 1, unchangedBucket: prodXRs}),
	)
}

func (d *demo) promote(ctx context.Context) error {
	if err := d.showPlugin(ctx, "rollout promote logs --yes", 0, "Approved"); err != nil {
		return err
	}
	return errors.Join(
		d.showPlugin(ctx, "rollout status logs", 0, "Complete"),
		d.showPlugin(ctx, "rollout history logs", 0, "Halted"),
		d.checkRevisions(ctx, devXRs+prodXRs),
		d.checkCounts(ctx, "logstores", healthPath, counts{healthyXR: devXRs + prodXRs}),
		d.checkCounts(ctx, "buckets", bucketPath, counts{repairedBucket: 1, updatedBucket: devXRs + prodXRs - 1}),
	)
}

// checkRevisions checks that this many XRs use the target revision, and the others the stable one.
func (d *demo) checkRevisions(ctx context.Context, updated int) error {
	revisions, err := d.get(ctx, "rolloutpolicy/logs", "{.status.stableRevision} {.status.targetRevision}")
	if err != nil {
		return err
	}
	stable, target, _ := strings.Cut(revisions, " ")
	want := counts{target: updated}
	want[stable] += devXRs + prodXRs - updated
	return d.checkCounts(ctx, "logstores", "{.spec.crossplane.compositionRevisionRef.name}", want)
}

func (d *demo) checkCounts(ctx context.Context, objects, jsonPath string, want counts) error {
	out, err := d.get(ctx, objects, `{range .items[*]}`+jsonPath+`{"\n"}{end}`)
	if err != nil {
		return err
	}
	got := counts{}
	for result := range strings.SplitSeq(out, "\n") {
		got[result]++
	}
	if !maps.Equal(got, want) {
		return fmt.Errorf("%s: got %#v, want %#v", objects, got, want)
	}
	return nil
}
