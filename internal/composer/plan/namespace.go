// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"

	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/identity"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/redact"
)

// checkNamespaces stops the XR if it would write a resource outside the namespace that the pipeline
// desires, or under a name that a tenant may have chosen. A teardown must go on, so it only skips that apply.
func (p *planner) checkNamespaces() (warnings []pipeline.Result, _ error) {
	var refusals []error
	for _, res := range p.Apply {
		if !res.IsMisplaced() {
			continue
		}
		mismatch := fmt.Sprintf("resource %q: the pipeline desires namespace %q, but the resource matches the existing %s", res.Name, res.OtherNamespace, res.Ref)
		existing := res.Ref
		if res.OtherNamespace == "" {
			existing = res.Impostor.Ref
			mismatch = fmt.Sprintf("resource %q: the pipeline desires %s only because the existing %s has this resource name", res.Name, res.Ref, existing)
		}
		if p.Job.XR.IsDeleting() {
			warnings = append(warnings, pipeline.Warningf(identity.ReasonRenameIgnored, "%s, so the teardown skips its update", mismatch))
			continue
		}
		var remedy string
		if existing.GVK.GroupKind() != res.Ref.GVK.GroupKind() {
			remedy = "if you changed the resource's kind, make the pipeline set its metadata.name to that object's name. Otherwise, "
		}
		message := fmt.Sprintf("%s: %srevert the change to the pipeline or to the resource names in that object's annotations, "+
			"or delete the object and its data with `kubectl delete %s`", mismatch, remedy, model.KubectlTarget(existing))
		refusals = append(refusals, redact.SafeError(p.Desired.Pipeline.Secrets.TextExcept(message, p.PublicNames()...)))
	}
	return warnings, guard.Refuse(refusals)
}
