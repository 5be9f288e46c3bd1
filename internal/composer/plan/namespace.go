// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"

	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/identity"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/redact"
)

// checkNamespaces stops the XR if it would write a resource outside the namespace that the pipeline
// desires, or from an object that a tenant may have forged. No namespace confines that, because the object may have shaped
// all of the pipeline's output. A teardown must go on, so it only skips that apply.
func (p *planner) checkNamespaces() (warnings []pipeline.Result, _ error) {
	var refusals []error
	for _, res := range p.Apply {
		if !res.IsMisplaced() {
			continue
		}
		existing, mismatch, remedy := p.describeMisplaced(res)
		mismatch = fmt.Sprintf("resource %q: %s", res.Name, mismatch)
		if p.Job.XR.IsDeleting() {
			warnings = append(warnings, pipeline.Warningf(identity.ReasonRenameIgnored, "%s, so the teardown skips its update", mismatch))
			continue
		}
		message := fmt.Sprintf("%s: %srevert the change to the pipeline or to the resource names in that object's annotations, "+
			"or delete the object and its data with `kubectl delete %s`", mismatch, remedy, model.KubectlTarget(existing))
		refusals = append(refusals, redact.SafeError(p.Desired.Pipeline.Secrets.TextExcept(message, p.PublicNames()...)))
	}
	return warnings, guard.Refuse(refusals)
}

// describeMisplaced returns the object that stops the resource, the cause, and any remedy that precedes the general ones.
func (p *planner) describeMisplaced(res *model.Resource) (existing dependency.Reference, cause, remedy string) {
	if res.OtherNamespace != "" {
		return res.Ref, fmt.Sprintf("the pipeline desires namespace %q, but the resource matches the existing %s", res.OtherNamespace, res.Ref), ""
	}
	existing = res.Impostor.Ref
	changesKind := existing.GVK.GroupKind() != res.Ref.GVK.GroupKind()
	if identity.IsPlaced(&p.Observed.State, res.Name, res.Impostor) {
		if changesKind {
			remedy = "if you changed the resource's kind, make the pipeline set its metadata.name to that object's name. Otherwise, "
		}
		return existing, fmt.Sprintf("the pipeline desires %s only because the existing %s has this resource name", res.Ref, existing), remedy
	}
	remedy = "if the resource waits for a value that is gone, such as the source of a required patch, restore that value, " +
		"or set the resource's namespace with a patch. Otherwise, "
	if changesKind {
		remedy = "if you changed the resource's kind, undo that until the XR is synced. Otherwise, "
	}
	return existing, fmt.Sprintf("the existing %s has this resource name, but neither the XR's records nor the pipeline confirm its kind and namespace", existing), remedy
}
