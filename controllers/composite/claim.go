// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/event"
	"github.com/crosswatch-io/crosswatch/internal/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/render"
)

// addClaimConditionTypes lists the conditions that target the claim in the status. It keeps the
// types that status already has, which after a failed pipeline are those of the last reconcile.
func (s *scope) addClaimConditionTypes(status map[string]any) {
	if s.config.Scope == v1.ScopeLegacyCluster {
		render.AddClaimConditionTypes(status, s.out.ClaimConditionTypes)
	}
}

// recordClaimEvent records a result on the XR's claim, if the result targets it.
func (s *scope) recordClaimEvent(result pipeline.Result) {
	_, key := s.xr.ClaimRef()
	if result.Target != fnv1.Target_TARGET_COMPOSITE_AND_CLAIM || key.Name == "" {
		return
	}
	if claim := s.config.Claim(key); claim != nil {
		event.Record(s.config.Events, claim, result.EventType(), result.Reason, actionCompose, result.Message)
	}
}
