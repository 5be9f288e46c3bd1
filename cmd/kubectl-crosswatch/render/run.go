// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package render

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/plugin/docker"
	"github.com/crosswatch-io/crosswatch/internal/plugin/offline"
)

// A renderer is an XR or an Operation.
type renderer interface {
	Steps() []v1.PipelineStep
	Render(ctx context.Context, env offline.Environment) (*offline.Output, error)
}

// run reads all input before it starts a function, and prints nothing unless the pipeline succeeds.
func (o *options) run(ctx context.Context, subject renderer, functionsPath string) error {
	env, err := o.loadEnvironment()
	if err != nil {
		return err
	}
	functions, err := o.loadFunctions(functionsPath, subject.Steps())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	out, err := o.render(ctx, subject, env, functions)
	if err != nil {
		return o.addRemedy(err)
	}
	return o.printOutput(out)
}

func (o *options) render(ctx context.Context, subject renderer, env offline.Environment, functions map[string]*pkgv1.Function) (*offline.Output, error) {
	runner := &docker.Runtime{Network: o.network}
	defer func() {
		if err := runner.Stop(ctx); err != nil {
			o.Warnf("cannot clean up a function's container: %v", err)
		}
	}()
	endpoints := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(functions)) {
		var err error
		if endpoints[name], err = runner.Start(ctx, functions[name]); err != nil {
			return nil, fmt.Errorf("cannot start function %q: %w", name, err)
		}
	}
	// A function may still be starting. Stop waiting before ctx expires, which would hide the cause.
	connections, err := function.NewConnections(function.ConnectionsConfig{
		Endpoints: endpoints, CallTimeout: o.timeout, ConnectTimeout: o.timeout / 2,
	})
	if err != nil {
		return nil, err
	}
	defer connections.Close()
	env.Caller = connections
	return subject.Render(ctx, env)
}

func (o *options) addRemedy(err error) error {
	call, isCall := errors.AsType[*function.CallError](err)
	if errors.Is(err, context.DeadlineExceeded) || isCall && call.Unavailable() {
		return fmt.Errorf("%w\nCheck that the function is running with --insecure, or increase --timeout (%s)", err, o.timeout)
	}
	return err
}

func (o *options) printOutput(out *offline.Output) error {
	documents := append([]*unstructured.Unstructured{out.Summary}, out.Resources...)
	if o.includeFull {
		documents[0] = out.Full
	}
	if o.includeResults {
		documents = append(documents, out.Results...)
	}
	if o.includeContext {
		documents = append(documents, out.Context)
	}
	var stream bytes.Buffer
	for _, object := range documents {
		encoded, err := yaml.Marshal(object.Object)
		if err != nil {
			return fmt.Errorf("cannot encode %s %q: %w", object.GetKind(), object.GetName(), err)
		}
		fmt.Fprintf(&stream, "---\n%s", encoded)
	}
	_, err := stream.WriteTo(o.Out)
	return err
}
