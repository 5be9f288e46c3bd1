// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package storedtest

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// Compose is the function of the recorded Compositions, so its behavior cannot change. It composes the
// resources of its input, or else of the XR's spec.resources, except those in spec.omit, and passes on their
// passwords. A Secret gets the observed password, or else a new one.
func Compose(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	var input, spec struct {
		Resources map[string]map[string]any `json:"resources"`
		Omit      []string                  `json:"omit"`
	}
	fields, _ := respond.Observed(req)["spec"].(map[string]any)
	if err := errors.Join(respond.Input(req, &input), runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &spec)); err != nil {
		return nil, err
	}
	if input.Resources == nil {
		input.Resources = spec.Resources
	}
	rsp := respond.To(req)
	respond.TTL(rsp, framework.SDKTTL)
	for name, desired := range input.Resources {
		if slices.Contains(spec.Omit, name) {
			continue
		}
		if desired["kind"] == "Secret" {
			desired["data"] = passwordOf(req, name)
		}
		respond.Desire(rsp, name, desired, fnv1.Ready_READY_TRUE)
		if password := req.GetObserved().GetResources()[name].GetConnectionDetails()["password"]; password != nil {
			respond.Connection(rsp, name+"-password", password)
		}
	}
	return rsp, nil
}

func passwordOf(req *fnv1.RunFunctionRequest, name string) any {
	if observed, exists := respond.ObservedComposed(req, name); exists {
		return observed["data"]
	}
	return map[string]any{"password": base64.StdEncoding.EncodeToString([]byte(rand.Text()))}
}
