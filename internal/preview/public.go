// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"encoding/json"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/redact"
)

// Connection Secrets also hold host and user names, which come from templates and the names of
// objects. The functions in this file keep those readable.

// addPublicNames ignores objects that are nil.
func addPublicNames(secrets *redact.Redactor, objects ...*unstructured.Unstructured) {
	for _, obj := range objects {
		if obj != nil {
			secrets.AddPublic(obj.GetAPIVersion(), obj.GetKind(), obj.GetNamespace(), obj.GetName(), obj.GetAnnotations()[v1.AnnotationCompositionResourceName])
		}
	}
}

// addPublicInputs adds the names in the XR's tree and the inputs of its pipeline, before and after the proposal.
func (b *Sandbox) addPublicInputs(t *model.Values) {
	if b.tracker != nil {
		return
	}
	secrets := b.walk.secrets
	for _, name := range b.publicNames {
		secrets.AddPublic(name)
	}
	for _, step := range t.Selection.Revision.Spec.Pipeline {
		var input any
		if step.Input != nil && json.Unmarshal(step.Input.Raw, &input) == nil {
			secrets.AddPublic(input)
		}
	}
	composition := newKey(compositionKind, "", t.Selection.Composition)
	secrets.AddPublic(editable(b.walk.proposed[composition].before))
}

// addPublicManifest adds a manifest that the user has passed, and the Composition that it replaces.
func addPublicManifest(secrets *redact.Redactor, p *proposal) {
	if !p.isDelete && p.client != nil {
		secrets.AddPublic(p.manifest.Object)
	}
	if p.groupKind() == compositionKind {
		secrets.AddPublic(editable(p.before))
	}
}
