// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package autoready is a test function that marks each existing composed resource ready, unless an
// earlier step set its readiness.
package autoready

import (
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// Handle is a functions.Handler.
func Handle(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	for name, resource := range rsp.GetDesired().GetResources() {
		if _, exists := respond.ObservedComposed(req, name); exists && resource.GetReady() == fnv1.Ready_READY_UNSPECIFIED {
			resource.Ready = fnv1.Ready_READY_TRUE
		}
	}
	return rsp, nil
}

// HandleConditions is like Handle, but a resource must also have a Ready condition that is true.
func HandleConditions(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	for name, resource := range rsp.GetDesired().GetResources() {
		observed, _ := respond.ObservedComposed(req, name)
		status, _ := observed["status"].(map[string]any)
		conditions, _ := status["conditions"].([]any)
		for _, item := range conditions {
			condition, _ := item.(map[string]any)
			if condition["type"] == "Ready" && condition["status"] == "True" && resource.GetReady() == fnv1.Ready_READY_UNSPECIFIED {
				resource.Ready = fnv1.Ready_READY_TRUE
			}
		}
	}
	return rsp, nil
}
