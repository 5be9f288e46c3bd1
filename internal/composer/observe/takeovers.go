// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"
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
	name                          types.NamespacedName
	writes, declares, mayBeAValue bool
}

func secretUses(obj *unstructured.Unstructured) (uses []secretUse) {
	if name, ok := protection.DeclaredSecret(obj); ok {
		uses = append(uses, secretUse{name: name, writes: !protection.IsObserver(obj), declares: true})
	}
	if name, ok := protection.GeneratedSecret(obj); ok {
		uses = append(uses, secretUse{name: name, writes: true})
	}
	for _, use := range slices.DeleteFunc(protection.ManagedSecretUses(obj), protection.SecretUse.IsConnection) {
		uses = append(uses, secretUse{name: use.NamespacedName, mayBeAValue: !use.IsReference()})
	}
	return uses
}

// observeTakeovers sets Takeovers. It refuses a resource that would start to use another team's kept Secret.
func (o *observer) observeTakeovers(ctx context.Context) error {
	observed := o.ByIdentity()
	for _, res := range o.desired {
		var before []secretUse
		existing := observed[model.IdentityOf(res.Ref)]
		if existing != nil && o.isEstablished(existing) {
			before = secretUses(existing.Object)
		}
		for _, use := range secretUses(res.Object) {
			isNew := !slices.Contains(before, use)
			// A provider takes a connection Secret whenever that loses its controller.
			if !isNew && (!use.writes || use.declares) || res.Err != nil || use.name.Namespace == "" {
				continue
			}
			takeover, err := o.readTakeover(ctx, use, existing, isNew)
			if err != nil {
				return ofResource(res, err)
			}
			if err := o.addTakeover(takeover, res, existing); err != nil {
				return err
			}
		}
	}
	return o.observeOwnTakeover(ctx)
}

// addTakeover adds or refuses the resource's takeover, which may be nil. existing is nil if the resource has yet to be created.
func (o *observer) addTakeover(takeover *model.Takeover, res *model.Resource, existing *model.Observation) error {
	if takeover == nil {
		return nil
	}
	unapproved := ofResource(res, o.checkApproval(takeover))
	switch {
	case unapproved == nil:
		takeover.User = res.Ref
		o.Takeovers = append(o.Takeovers, *takeover)
		return nil
	case existing != nil && protection.OwnsSecret(existing.Object, takeover.Secret.Object):
		return unapproved // The pipeline may have received the password, and could pass it on to any namespace.
	case res.Ref.Namespace == "":
		return o.refuse(model.Refusal{Object: takeover.Secret.Ref, Err: unapproved})
	}
	return o.refuse(model.Refusal{Object: res.Ref, Err: unapproved})
}

// observeOwnTakeover adds the XR's own connection Secret. A refusal stops the whole XR, whose pipeline has received that Secret.
func (o *observer) observeOwnTakeover(ctx context.Context) error {
	own := o.ConnectionSecret.Object
	if own == nil || own.GetAnnotations()[v1.AnnotationDetached] == "" {
		return nil
	}
	takeover, err := o.readTakeover(ctx, secretUse{name: client.ObjectKeyFromObject(own), writes: true, declares: true}, nil, true)
	if takeover == nil {
		return err
	}
	takeover.User = takeover.Secret.Ref
	o.Takeovers = append(o.Takeovers, *takeover)
	return o.checkApproval(takeover)
}

func (o *observer) checkApproval(takeover *model.Takeover) error {
	if !takeover.Approved {
		return nil
	}
	return o.Restore.Require(takeover.Secret.Ref.String()+", which has the password of an orphaned external resource and was kept for another team,", "use another name")
}

// isEstablished reports whether the object is the XR's already, or was in the backup from which the XR is restored.
func (o *observer) isEstablished(existing *model.Observation) bool {
	return o.Controls(existing.Object) || existing.FoundAs == "" && existing.Object.GetAnnotations()[v1.AnnotationDetached] == ""
}

// readTakeover returns nil unless the Secret is kept. The caller must check the approval. user is nil if the resource has yet to be created.
func (o *observer) readTakeover(ctx context.Context, use secretUse, user *model.Observation, isNew bool) (*model.Takeover, error) {
	secret, err := o.readSecret(ctx, use.name, isNew && !use.mayBeAValue && !o.job.IsPreview(), false)
	if secret == nil || !protection.IsKept(secret.Object) {
		return nil, err
	}
	isControlled := metav1.GetControllerOfNoCopy(secret.Object) != nil
	if o.Controls(secret.Object) || use.declares && isControlled {
		return nil, nil // The XR has the Secret already, or cannot take it.
	}
	team, newTeam := secret.Object.GetLabels()[v1.LabelClaimNamespace], xr.TeamOf(o.XR.Unstructured)
	takeover := &model.Takeover{Secret: secret}
	owns := user != nil && protection.OwnsSecret(user.Object, secret.Object)
	switch {
	case owns:
		takeover.Approved = team != "" && newTeam != "" && team != newTeam
	case isNew && (guard.Existing{State: &o.State, Object: secret.Object}).NeedsApproval(use.writes):
		owners, err := o.readOwners(ctx, secret.Object)
		if err != nil {
			return nil, err
		}
		// A team may share a Secret on purpose, until its owners are being deleted.
		takeover.Approved = use.writes || !slices.ContainsFunc(owners, func(owner *model.Observation) bool { return !owner.IsTerminating() })
	}
	if takeover.Approved {
		team = newTeam
	}
	overwrites := use.writes && !owns && (isNew || isControlled)
	if overwrites && secret.Object.Object["data"] != nil && !o.job.IsPreview() {
		saved := protection.CopyOf(secret.Object, team)
		if found, _ := o.read(ctx, model.ReferenceTo(saved)); found == nil { // The creation reports an error.
			takeover.Copy = saved
		}
	}
	return takeover, nil
}
