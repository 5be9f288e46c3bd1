// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const (
	devXRs  = 5
	prodXRs = 25
	allXRs  = devXRs + prodXRs

	dataFile = "orders.log"
)

// fleet maps the name of each XR of the tour to its env label.
func fleet() map[string]string {
	xrs := map[string]string{}
	for env, count := range map[string]int{"dev": devXRs, "prod": prodXRs} {
		for i := range count {
			xrs[fmt.Sprintf("%s-%02d", env, i+1)] = env
		}
	}
	return xrs
}

func data(xr string) string { return "the only copy of the orders of " + xr + "\n" }

func (d *demo) installTour(ctx context.Context) error {
	return errors.Join(
		os.CopyFS(d.dir, os.DirFS("examples/tour")),
		// This creates the provider's only encryption key.
		os.MkdirAll(filepath.Join(d.bucketRoot(), ".keys", "logs"), 0o700),
		d.apply(ctx, "tour.yaml", oldVersion),
		d.apply(ctx, "providerconfig.yaml", ""),
	)
}

func (d *demo) createXRs(ctx context.Context) error {
	example, err := os.ReadFile(filepath.Join(d.dir, "xr.yaml"))
	if err != nil {
		return err
	}
	dir := filepath.Join(d.dir, "xrs")
	err = os.Mkdir(dir, 0o700)
	for name, env := range fleet() {
		xr := strings.NewReplacer("dev-01", name, "env: dev", "env: "+env).Replace(string(example))
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name+".yaml"), []byte(xr), 0o600))
	}
	if err != nil {
		return err
	}
	return d.eventually(ctx, func() error {
		// kubectl prunes only objects that it has applied on the client side.
		_, err := d.plane.Kubectl(ctx, "apply", "-f", dir)
		return err
	})
}

func (d *demo) writeData(ctx context.Context) (err error) {
	d.uids, err = d.get(ctx, "buckets", uidsPath)
	for name := range fleet() {
		err = errors.Join(err, os.WriteFile(filepath.Join(d.bucketRoot(), name, dataFile), []byte(data(name)), 0o600))
	}
	return err
}

// checkData checks that no Bucket was deleted, replaced or emptied since writeData.
func (d *demo) checkData(ctx context.Context) error {
	uids, err := d.get(ctx, "buckets", uidsPath)
	if err != nil {
		return err
	}
	if uids != d.uids {
		return fmt.Errorf("the Buckets changed; before:\n%s\nafter:\n%s", d.uids, uids)
	}
	for name := range fleet() {
		got, err := os.ReadFile(filepath.Join(d.bucketRoot(), name, dataFile))
		if err != nil {
			return fmt.Errorf("bucket %s lost its data: %w", name, err)
		}
		if string(got) != data(name) {
			return fmt.Errorf("bucket %s contains %q, want %q", name, got, data(name))
		}
	}
	return nil
}

// expectMoved waits until this many XRs use the target revision, and the others the stable one.
func (d *demo) expectMoved(moved int) action {
	return func(ctx context.Context) error {
		revisions, err := d.get(ctx, "rolloutpolicy/logs", "{.status.stableRevision} {.status.targetRevision}")
		if err != nil {
			return err
		}
		stable, target, _ := strings.Cut(revisions, " ")
		want := counts{target: moved}
		want[stable] += allXRs - moved
		return d.expect("logstores", "{.spec.crossplane.compositionRevisionRef.name}", want)(ctx)
	}
}

func (d *demo) reportData(context.Context) error {
	fmt.Println()
	d.printLine(resultStyle, fmt.Sprintf("✓ All %d Buckets have their original UID and data.", allXRs))
	return nil
}
