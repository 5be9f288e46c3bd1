// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
)

const (
	scaleCommand     = "scale"
	defaultWorkloads = "selection,wide,unreferenced,fleet"
)

var workloads = map[string]func(*scaleRun, context.Context) error{
	"selection":    (*scaleRun).measureSelection,
	"wide":         (*scaleRun).measureWide,
	"unreferenced": (*scaleRun).measureUnreferenced,
	"fleet":        (*scaleRun).measureFleet,
	"servers":      (*scaleRun).measureServers,
}

// A build is an operator binary under test.
type build struct {
	path string
	// suffix is appended to the names of figures and profiles. It is empty for the current build.
	suffix string
}

type scaleOptions struct {
	builds           []build // the current build is first
	workloads        []string
	fleetSizes       []int // ascending
	fleetWidth       int
	fleetFields      int
	fleetShards      int
	fleetXRDs        int // of each shard
	fleetLimit       time.Duration
	fleetRest        time.Duration
	fleetOutage      time.Duration
	callTime         time.Duration
	ttl              time.Duration
	selectionXRs     int
	selectionObjects int
	wideResources    int
	rounds           int
	out, profiles    string
}

func parseScaleOptions(args []string) (*scaleOptions, error) {
	o := &scaleOptions{}
	flags := flag.NewFlagSet("bench scale", flag.ContinueOnError)
	operator := flags.String("operator", "bin/crosswatch", "Path to the operator binary.")
	before := flags.String("before", "", "Path to an earlier operator binary to compare with.")
	names := flags.String("workloads", defaultWorkloads, "Comma-separated workloads to run.")
	sizes := flags.String("xrs", "2000,6000,20000", "Comma-separated, ascending XR counts at which the fleet is measured.")
	flags.IntVar(&o.fleetWidth, "width", 10, "Composed resources per XR of the fleet.")
	flags.IntVar(&o.fleetFields, "fields", 1, "Data fields per composed resource of the fleet.")
	flags.IntVar(&o.fleetShards, "shards", 1, "Number of shards. Each has an equal part of the fleet.")
	flags.IntVar(&o.fleetXRDs, "xrds", 1, "Number of XRDs among which each shard's XRs are divided.")
	flags.DurationVar(&o.fleetLimit, "limit", 12*time.Hour, "Time after which the fleet stops growing, and is measured at the size reached.")
	flags.DurationVar(&o.fleetRest, "rest", 2*sdkTTL, "Time for which the fleet is measured at rest.")
	flags.DurationVar(&o.fleetOutage, "outage", 0, "Time for which the fleet is measured while the function is stopped. If 0, it is not stopped.")
	flags.DurationVar(&o.callTime, "call-time", 0, "If positive, the function serves two calls at once, and each waits this long.")
	flags.DurationVar(&o.ttl, "ttl", sdkTTL, "TTL of function responses. Any other value than the default sets the operator's --default-response-ttl.")
	flags.IntVar(&o.selectionXRs, "selection-xrs", 200, "Number of XRs that share the selection.")
	flags.IntVar(&o.selectionObjects, "selection-objects", 1000, "Number of objects in the selection.")
	flags.IntVar(&o.wideResources, "wide-resources", 200, "Composed resources of the wide XR.")
	flags.IntVar(&o.rounds, "rounds", 3, "Number of measured changes in the selection, wide and fleet workloads.")
	flags.StringVar(&o.out, "out", "bin/scale", "Directory for the fleet's sizing table and plots.")
	flags.StringVar(&o.profiles, "profiles", "", "Directory for CPU and heap profiles. If empty, none are recorded.")
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	if min(o.fleetWidth, o.fleetFields, o.fleetShards, o.fleetXRDs, o.selectionXRs, o.selectionObjects, o.wideResources, o.rounds) < 1 {
		return nil, errors.New("all counts must be at least 1")
	}
	if min(o.fleetRest, o.ttl) <= 0 {
		return nil, errors.New("--rest and --ttl must be positive")
	}
	o.builds = []build{{path: *operator}}
	if *before != "" {
		o.builds = append(o.builds, build{path: *before, suffix: "_before"})
	}
	for _, b := range o.builds {
		if _, err := exec.LookPath(b.path); err != nil {
			return nil, err
		}
	}
	o.workloads = strings.Split(*names, ",")
	for _, name := range o.workloads {
		if workloads[name] == nil {
			return nil, fmt.Errorf("--workloads: %q is not one of %s", name, slices.Sorted(maps.Keys(workloads)))
		}
	}
	previous := 0
	for text := range strings.SplitSeq(*sizes, ",") {
		count, err := strconv.Atoi(text)
		if err != nil || count <= previous {
			return nil, fmt.Errorf("--xrs: %q is not a list of ascending positive integers", *sizes)
		}
		o.fleetSizes, previous = append(o.fleetSizes, count), count
	}
	return o, nil
}

// scaleRun is one workload on its own control plane, so that the operator does not cache the
// objects of other workloads. The builds run one after the other against the same objects.
type scaleRun struct {
	*environment
	*scaleOptions

	subject *subject
	config  *rest.Config       // of the operator's ServiceAccount
	flags   []string           // additional flags of the operator
	created int                // number of XRs
	figures map[string]float64 // of the current build, by name
}

func runScale(ctx context.Context, args []string) error {
	o, err := parseScaleOptions(args)
	if err != nil {
		return err
	}
	fmt.Printf("figure response_ttl=%g s\n", o.ttl.Seconds())
	for _, name := range o.workloads {
		if err := runWorkload(ctx, o, name); err != nil {
			return fmt.Errorf("workload %s: %w", name, err)
		}
	}
	return nil
}

func runWorkload(ctx context.Context, o *scaleOptions, name string) (err error) {
	env, err := newEnvironment(ctx, minimalPlane)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, env.close()) }()
	if o.callTime > 0 {
		env.function.Handle(slowFunction(o.callTime))
	}
	r := &scaleRun{environment: env, scaleOptions: o, subject: env.operator(o.builds[0].path), figures: map[string]float64{}}
	if r.config, err = env.OperatorConfig(ctx); err != nil {
		return err
	}
	if err := env.Admin.Create(ctx, &corev1.Namespace{Name: r.subject.name}); err != nil {
		return err
	}
	return workloads[name](r, ctx)
}

// figure prints a result. For the earlier build, it also prints the ratio of the current build's
// result to this one.
func (r *scaleRun) figure(b build, name string, value float64, unit string) {
	fmt.Printf("figure %s%s=%.1f %s\n", name, b.suffix, value, unit)
	if b.suffix == "" {
		r.figures[name] = value
	} else if value > 0 {
		fmt.Printf("figure %s_ratio_to_before=%.3f ratio\n", name, r.figures[name]/value)
	}
}

// growTo creates XRs until count exist, and waits until the operator has reconciled all of them.
func (r *scaleRun) growTo(ctx context.Context, op *monitoredOperator, count, width int, requirement string) error {
	spec := map[string]any{"composes": int64(width), "requires": []any{requirement}}
	if err := r.waitServed(ctx, r.subject); err != nil {
		return err
	}
	if err := r.createUpTo(ctx, count, func(int) (*subject, map[string]any) { return r.subject, spec }); err != nil {
		return err
	}
	if err := op.waitTracked(ctx, count, width); err != nil {
		return err
	}
	return op.waitIdle(ctx)
}

// createUpTo creates XRs until count exist. describe returns the kind and spec for an XR's index.
func (r *scaleRun) createUpTo(ctx context.Context, count int, describe func(int) (*subject, map[string]any)) error {
	first := r.created
	r.created = count
	return r.each(count-first, func(_ string, i int) error {
		kind, spec := describe(first + i)
		return r.create(ctx, kind, "xr-"+strconv.Itoa(first+i), spec)
	})
}
