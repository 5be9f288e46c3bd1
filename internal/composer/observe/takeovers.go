// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A secretUse is a Secret that a resource names, and whether the resource or its controller writes that Secret.
type secretUse struct {
	name             types.NamespacedName
	writes, declares bool
}

func secretUses(obj *unstructured.Unstructured) (uses []secretUse) {
	if name, ok := protection.DeclaredSecret(obj); ok {
		uses = append(uses, secretUse{name: name, writes: !protection.IsObserver(obj), declares: true})
	}
	generated, generates := protection.GeneratedSecret(obj)
	if generates {
		uses = append(uses, secretUse{name: generated, writes: true})
	}
	for _, name := range protection.NamedSecrets(obj) {
		if name != generated {
			uses = append(uses, secretUse{name: name})
		}
	}
	return uses
}

// observeTakeovers sets Takeovers. It stops the XR before a resource starts to use another team's kept Secret.
func (o *observer) observeTakeovers(ctx context.Context) error {
	observed := o.ByIdentity()
	for _, res := range o.desired {
		var before []secretUse
		existing := observed[model.IdentityOf(res.Ref)]
		if existing != nil && o.isEstablished(existing) {
			before = secretUses(existing.Object)
		}
		for _, use := range secretUses(res.Object) {
			// If the XR's team changes, a Secret that the resource writes follows its owner. One that it reads may have none.
			isNew := !slices.Contains(before, use) || !use.writes && existing.Object.GetLabels()[v1.LabelClaimNamespace] != o.XR.GetLabels()[v1.LabelClaimNamespace]
			if !isNew || res.Err != nil || use.name.Namespace == "" {
				continue
			}
			if err := o.observeTakeover(ctx, use, existing); err != nil {
				return fmt.Errorf("resource %q: %w", res.Name, err)
			}
		}
	}
	if own := o.ConnectionSecret.Object; own != nil && own.GetAnnotations()[v1.AnnotationDetached] != "" {
		return o.observeTakeover(ctx, secretUse{name: client.ObjectKeyFromObject(own), writes: true, declares: true}, nil)
	}
	return nil
}

// isEstablished reports whether the object is the XR's already, or was in the backup from which the XR is restored.
func (o *observer) isEstablished(existing *model.Observation) bool {
	return o.Controls(existing.Object) || existing.FoundAs == "" && existing.Object.GetAnnotations()[v1.AnnotationDetached] == ""
}

// observeTakeover adds a Secret if it is kept. user is nil if the resource has yet to be created.
func (o *observer) observeTakeover(ctx context.Context, use secretUse, user *model.Observation) error {
	secret, err := o.readSecret(ctx, use.name, !o.job.IsPreview(), false)
	if secret == nil || xr.KeptFor(secret.Object) == "" {
		return err
	}
	if use.declares && metav1.GetControllerOfNoCopy(secret.Object) != nil || user != nil && protection.OwnsSecret(user.Object, secret.Object) {
		return nil // The XR cannot take the Secret, or has it already.
	}
	takeover := model.Takeover{Secret: secret}
	if existing := (guard.Existing{State: &o.State, Ref: secret.Ref, Object: secret.Object}); existing.NeedsApproval(use.writes) {
		// A team may share a Secret on purpose, until its owners are being deleted.
		owners, err := o.readOwners(ctx, secret.Object)
		if err != nil || !use.writes && slices.ContainsFunc(owners, func(owner *model.Observation) bool { return !owner.IsTerminating() }) {
			return err
		}
		if err := o.Restore.Require(secret.Ref.String()+", which has the password of an orphaned external resource,", "use another name"); err != nil {
			return err
		}
		takeover.Approved = true
	}
	if use.writes && secret.Object.Object["data"] != nil && !o.job.IsPreview() {
		saved := protection.CopyOf(secret.Object, xr.TeamOf(o.XR.Unstructured))
		if found, _ := o.read(ctx, model.ReferenceTo(saved)); found == nil { // The creation reports an error.
			takeover.Copy = saved
		}
	}
	o.Takeovers = append(o.Takeovers, takeover)
	return nil
}
