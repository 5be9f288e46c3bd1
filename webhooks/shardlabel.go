// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

// shardLabelHandler checks the shard label of an XRD, and passes the request to next. It is not a
// validator, because the ratchet would let an invalid label excuse a new error in the spec, and an
// error in the spec excuse a new invalid label.
type shardLabelHandler struct {
	leases    client.Reader
	namespace string
	clock     clock.PassiveClock
	next      admission.Handler
}

// Handle implements admission.Handler.
func (h *shardLabelHandler) Handle(ctx context.Context, req admission.Request) admission.Response {
	name := assignedShard(req.Object)
	if name == shard.Default {
		return h.next.Handle(ctx, req)
	}
	if err := name.Validate(); err != nil && name != assignedShard(req.OldObject) {
		return validationResult{violations: []string{fmt.Sprintf("metadata.labels[%s]: %v", shard.Label, err)}}.response()
	}
	response := h.next.Handle(ctx, req)
	hasLeader, err := shard.HasLeader(ctx, h.leases, h.namespace, name, h.clock.Now())
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot check whether the XRD's shard has a leader")
		return response
	}
	if hasLeader {
		return response
	}
	// This is no denial, because a GitOps tool may apply the label before it creates the shard.
	return response.WithWarnings(fmt.Sprintf("shard %q has no leader: this XRD's XRs are not reconciled until you start that shard or change the label %s",
		name, shard.Label))
}

// assignedShard returns the default shard for an XRD that is absent or cannot be decoded.
func assignedShard(object runtime.RawExtension) shard.Name {
	xrd := &v1.CompositeResourceDefinition{}
	if err := json.Unmarshal(object.Raw, xrd); err != nil {
		return shard.Default
	}
	return shard.Assigned(xrd)
}
