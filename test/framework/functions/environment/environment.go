// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package environment is a test function that merges EnvironmentConfigs into the pipeline context.
package environment

import (
	"maps"
	"strconv"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// contextKey is where other functions look for the environment.
const contextKey = "apiextensions.crossplane.io/environment"

// Input is the function's input in a pipeline step.
type Input struct {
	Spec struct {
		EnvironmentConfigs []struct {
			Ref struct {
				Name string `json:"name"`
			} `json:"ref"`
		} `json:"environmentConfigs"`
	} `json:"spec"`
}

// Handle is a functions.Handler.
func Handle(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	in := &Input{}
	if err := respond.Input(req, in); err != nil {
		return nil, err
	}
	rsp := respond.To(req)
	all := map[string]any{}
	for i, config := range in.Spec.EnvironmentConfigs {
		name := "environment-config-" + strconv.Itoa(i)
		respond.Require(rsp, name, respond.Selector{
			APIVersion: "apiextensions.crossplane.io/v1beta1", Kind: "EnvironmentConfig", Name: config.Ref.Name,
		})
		found, resolved := respond.Required(req, name)
		switch {
		case !resolved: // the next call will include it
		case len(found) == 0:
			respond.Fatal(rsp, "there is no EnvironmentConfig %q", config.Ref.Name)
		default:
			data, _ := found[0]["data"].(map[string]any)
			maps.Copy(all, data)
		}
	}
	// Like the real function, the first call only states its requirements.
	if len(req.GetRequiredResources()) >= len(in.Spec.EnvironmentConfigs) {
		respond.Context(rsp, contextKey, all)
	}
	return rsp, nil
}
