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
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// apply applies a manifest, retrying until its kind is served.
func (d *demo) apply(ctx context.Context, name, version string) error {
	content, err := d.manifest(name, version)
	if err != nil {
		return err
	}
	file := filepath.Join(d.dir, name)
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		return err
	}
	return d.eventually(ctx, func() error {
		_, err := d.plane.Kubectl(ctx, "apply", "-f", file)
		return err
	})
}

func (d *demo) get(ctx context.Context, objects, jsonPath string) (string, error) {
	out, err := d.plane.Kubectl(ctx, "get", objects, "-o=jsonpath="+jsonPath)
	return strings.TrimSpace(out), err
}

func (d *demo) waitFor(ctx context.Context, objects, jsonPath, want string) error {
	return d.eventually(ctx, func() error {
		got, err := d.get(ctx, objects, jsonPath)
		if err == nil && got != want {
			return fmt.Errorf("%s: got %q, want %q", objects, got, want)
		}
		return err
	})
}

// counts maps the result of a JSONPath template to the number of objects that have it.
type counts map[string]int

// expect waits until a JSONPath template has exactly these results for the objects of a type.
func (d *demo) expect(objects, jsonPath string, want counts) action {
	return func(ctx context.Context) error {
		return d.eventually(ctx, func() error {
			out, err := d.plane.Kubectl(ctx, "get", objects, "-A", `-o=jsonpath={range .items[*]}`+jsonPath+`{"\n"}{end}`)
			got := counts{}
			for result := range strings.Lines(out) {
				got[strings.TrimSpace(result)]++
			}
			if err == nil && !maps.Equal(got, want) {
				return fmt.Errorf("%s: got %#v, want %#v", objects, got, want)
			}
			return err
		})
	}
}

// eventually retries check until it succeeds, and returns its last error after the timeout.
func (d *demo) eventually(ctx context.Context, check func() error) error {
	var last error
	err := wait.PollUntilContextTimeout(ctx, time.Second, d.timeout, true, func(context.Context) (bool, error) {
		last = check()
		return last == nil, nil
	})
	return errors.Join(last, err)
}

// conditions describes the scenario's objects after a failure.
func (d *demo) conditions(ctx context.Context) string {
	if d.plane == nil {
		return ""
	}
	var all strings.Builder
	for _, objects := range []string{"pkg", "pkgrev", "locks", "xrds", "xarchives", "archives", "logstores", "rolloutpolicies", "modeldeployments", "greetings"} {
		// The kind may not exist yet.
		out, _ := d.plane.Kubectl(ctx, "get", objects, "-A", `-o=jsonpath={range .items[*]}{.kind} {.metadata.name}{"\n"}{range .status.conditions[*]}  {.type}={.status} {.message}{"\n"}{end}{end}`)
		fmt.Fprintf(&all, "\n%s", out)
	}
	return all.String()
}
