// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"encoding/base64"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// ReasonUnpublished is the reason of the warnings about connection details.
const ReasonUnpublished = "ConnectionDetailsNotPublished"

// connectionSecret returns the Secret that a LegacyCluster XR publishes, or nil. It has only the keys that the
// XRD lists, if that lists any.
func (p *planner) connectionSecret() *model.Resource {
	name := p.Job.XR.ConnectionSecretRef()
	if p.Job.Scope != v1.ScopeLegacyCluster || name == (types.NamespacedName{}) {
		return nil
	}
	secret := &model.Resource{Name: "connection details", Ref: model.SecretRef(name)}
	if name.Namespace == "" {
		secret.Err = errors.New("spec.writeConnectionSecretToRef has no namespace: set one, or set writeConnectionSecretsToNamespace in the Composition")
		return secret
	}
	if p.refusals.Block(name.Namespace) {
		return nil
	}
	data := map[string]any{}
	keys := p.Job.XRD.Spec.ConnectionSecretKeys
	for key, value := range p.Desired.Pipeline.Desired.GetComposite().GetConnectionDetails() {
		if len(keys) == 0 || slices.Contains(keys, key) {
			data[key] = base64.StdEncoding.EncodeToString(value)
		}
	}
	secret.Object = &unstructured.Unstructured{Object: map[string]any{"type": xr.SecretTypeConnection}}
	if len(data) > 0 {
		secret.Object.Object["data"] = data
	}
	secret.Object.SetGroupVersionKind(secret.Ref.GVK)
	secret.Object.SetNamespace(name.Namespace)
	secret.Object.SetName(name.Name)
	secret.Err = p.Observed.SetController(secret.Object)
	return secret
}

func (p *planner) warnings() (warnings []pipeline.Result) {
	if p.Job.Scope != v1.ScopeLegacyCluster && len(p.Desired.Pipeline.Desired.GetComposite().GetConnectionDetails()) > 0 {
		warnings = append(warnings, pipeline.Warningf(ReasonUnpublished,
			"the pipeline returned connection details, which are published for LegacyCluster XRs only: compose a Secret with them"))
	}
	// Withheld matches delay nothing, because any tenant can create one.
	for _, note := range p.Desired.Pipeline.Withheld {
		warnings = append(warnings, pipeline.Warningf(commonv1.ReasonInputsIncomplete, "%s", note))
	}
	for _, o := range p.Observed.Composed {
		if o.DetailsWithheld != "" {
			warnings = append(warnings, pipeline.Warningf(commonv1.ReasonInputsIncomplete, "%s", o.DetailsWithheld))
		}
	}
	return warnings
}

// holdForWithheldDetails holds all deletions while the pipeline lacks the connection details of a resource that stays. An undesired
// resource does not count, because its removal is a remedy. Neither does a teardown, which would wait without end.
func (p *planner) holdForWithheldDetails(candidates []model.Candidate) {
	if len(candidates) == 0 || p.Job.XR.IsDeleting() {
		return
	}
	staying := p.staying()
	withheld := slices.IndexFunc(staying, func(o *model.Observation) bool { return o.DetailsWithheld != "" })
	if withheld < 0 {
		return
	}
	for i := range candidates {
		candidates[i].Incomplete = cmp.Or(candidates[i].Incomplete, staying[withheld].DetailsWithheld)
	}
}
