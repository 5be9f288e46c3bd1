// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// An external resource that stays keeps its passwords. The garbage collector can reach a Secret before the XR
// learns of a deletion, so the XR labels the Secret in advance, and admission then detaches it instead.

// LabelKept returns the writes that give each object its xr.LabelKeptFor and each Secret its xr.Keepers, or remove them.
func LabelKept(job *model.Job, in model.Keepers) (plan model.Plan) {
	needs := map[types.NamespacedName]xr.Keepers{}
	own, leaving := sets.New[types.UID](), sets.New[types.UID]()
	for _, o := range in.Resources {
		own.Insert(o.Object.GetUID())
		if o.IsTerminating() && protection.Orphans(o.Object) {
			leaving.Insert(o.Object.GetUID())
		}
		plan.Removals = append(plan.Removals, labelRivaled(job, o, in.Rivals[o.Object.GetUID()])...)
		// The label stays if the operator, and no user, has set the resource to orphan.
		if !isRivaled(o) && guard.KeepsSecrets(job, in.Rules, &model.Node{Observation: o}) {
			for _, name := range secretsOf(o.Object, in.Secrets) {
				if needs[name] == nil {
					needs[name] = xr.Keepers{}
				}
				needs[name][o.Object.GetUID()] = keeperID(job.XR, o.Object)
			}
		}
	}
	destroyers := sync.OnceValue(func() sets.Set[string] { return destroyerIDs(job.XR, in.Resources) })
	for _, secret := range in.Secrets {
		if secret.IsTerminating() || in.Rivals[secret.Object.GetUID()] != nil {
			continue
		}
		name, _ := protection.SecretOf(secret.Object)
		k := keeping{
			xr: job.XR, own: own, needs: needs[name], leaving: leaving, destroyers: destroyers,
			secret: secret.Object, owners: in.Owners[secret.Object.GetUID()],
		}
		if patch := k.patch(); patch != nil {
			plan.Removals = append(plan.Removals, model.Step{
				Object: secret, Writes: []model.Write{update(secret, patch)},
				Failure: "cannot update the label " + xr.LabelKeptFor + " of " + secret.Ref.String(),
			})
		}
	}
	return plan
}

// keeperID identifies a managed resource of the XR by what stays the same when either is restored or created again.
// The kind of its ProviderConfig changes with its scope.
func keeperID(x xr.XR, mr *unstructured.Unstructured) string {
	parts := []string{x.GroupVersionKind().GroupKind().String(), x.GetNamespace(), x.GetName(), mr.GetAnnotations()[v1.AnnotationCompositionResourceName]}
	for _, part := range protection.AddressOf(mr) {
		if value := part.In(mr); value != "" && part.ConfigField() != "kind" {
			parts = append(parts, part.Name, value)
		}
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", parts))
	return hex.EncodeToString(sum[:8])
}

// destroyerIDs returns the IDs of the managed resources whose deletion would destroy their external resources.
func destroyerIDs(x xr.XR, resources []*model.Observation) sets.Set[string] {
	ids := sets.New[string]()
	for _, o := range resources {
		if protection.IsManaged(o.Object) && !protection.Orphans(o.Object) && !isRivaled(o) {
			ids.Insert(keeperID(x, o.Object))
		}
	}
	return ids
}

// secretsOf adds the Secrets that a managed resource has written under a former name, which may have the only
// copy of its password.
func secretsOf(mr *unstructured.Unstructured, secrets []*model.Observation) []types.NamespacedName {
	names := protection.NamedSecrets(mr)
	for _, secret := range secrets {
		if protection.OwnsSecret(mr, secret.Object) && xr.KeepersOf(secret.Object).Has(mr.GetUID()) {
			name, _ := protection.SecretOf(secret.Object)
			names = append(names, name)
		}
	}
	return names
}

// keeping is one XR's view of a Secret.
type keeping struct {
	xr xr.XR
	// own has the XR's objects, and needs those of them that must keep the Secret.
	own   sets.Set[types.UID]
	needs xr.Keepers
	// leaving has those that are being orphaned. They keep their entries, although a prune makes them look like observers.
	leaving sets.Set[types.UID]
	// destroyers returns the result of destroyerIDs, which most reconciles do not need.
	destroyers func() sets.Set[string]

	secret *unstructured.Unstructured
	owners []*model.Observation
}

// ownsSecret reports whether the XR or one of its objects owns the Secret.
func (k keeping) ownsSecret() bool {
	return slices.ContainsFunc(k.secret.GetOwnerReferences(), k.isOwn)
}

func (k keeping) isOwn(o metav1.OwnerReference) bool {
	return o.UID == k.xr.GetUID() || k.own.Has(o.UID)
}

// setsTenant reports whether the Secret must have the XR's tenant, which changes when a claim binds the XR, or when
// the XR takes the Secret over. It requires all owners, so that two XRs do not overwrite each other's value.
// A composed Secret has its claim's namespace anyway; see guard.Existing.CheckKeptSecret.
func (k keeping) setsTenant() bool {
	isForeign := func(o metav1.OwnerReference) bool { return !k.isOwn(o) }
	return !xr.Of(k.secret).IsComposed() && k.ownsSecret() && !slices.ContainsFunc(k.secret.GetOwnerReferences(), isForeign)
}

// formerOwner returns the keeper from which the XR has taken over a detached Secret, or "".
func (k keeping) formerOwner(stored xr.Keepers) types.UID {
	uid := types.UID(k.secret.GetAnnotations()[v1.AnnotationDetached])
	if stored.Has(uid) && !k.own.Has(uid) && k.ownsSecret() {
		return uid
	}
	return ""
}

// keepers changes only the XR's own entries. One of a managed resource that is gone stays until a successor
// replaces it. A tenant can name any Secret, so the XR adds an entry only to one that would be deleted with its root XR.
func (k keeping) keepers(stored xr.Keepers) xr.Keepers {
	mayAdd := k.ownsSecret() || isUnderRoot(k.xr, k.secret, k.owners)
	storedIDs, neededIDs := sets.New(slices.Collect(maps.Values(stored))...), sets.New(slices.Collect(maps.Values(k.needs))...)
	keepers := maps.Clone(stored)
	delete(keepers, k.formerOwner(stored))
	maps.DeleteFunc(keepers, func(uid types.UID, id string) bool {
		if k.own.Has(uid) {
			return !k.leaving.Has(uid)
		}
		return neededIDs.Has(id) || k.destroyers().Has(id)
	})
	for uid, id := range k.needs {
		if mayAdd || stored.Has(uid) || storedIDs.Has(id) {
			keepers[uid] = id
		}
	}
	return keepers
}

// label changes only if its keeper has no entry, so that all XRs agree on it.
func (k keeping) label(keepers xr.Keepers) types.UID {
	switch current := xr.KeptFor(k.secret); {
	case keepers.Has(current):
		return current
	case len(keepers) > 0:
		return slices.Min(slices.Collect(maps.Keys(keepers)))
	}
	return ""
}

// patch returns nil if the Secret is up to date. A stored Secret can have keepers but no label, which only its
// next owner restores.
func (k keeping) patch() map[string]any {
	stored := xr.KeepersOf(k.secret)
	keepers := k.keepers(stored)
	label := k.label(keepers)
	tenant := k.xr.GetLabels()[v1.LabelClaimNamespace]
	hasFormerTenant := label != "" && k.setsTenant() && k.secret.GetLabels()[v1.LabelClaimNamespace] != tenant
	if maps.Equal(stored, keepers) && !hasFormerTenant && (label == xr.KeptFor(k.secret) || !k.ownsSecret()) {
		return nil
	}
	annotations := map[string]any{}
	for uid := range stored {
		annotations[xr.AnnotationPrefixKeptFor+string(uid)] = nil
	}
	for uid, id := range keepers {
		annotations[xr.AnnotationPrefixKeptFor+string(uid)] = id
	}
	if k.formerOwner(stored) != "" {
		annotations[v1.AnnotationDetached] = nil // If that keeper belongs to another XR and lives, it adds its entry again.
	}
	labels := map[string]any{xr.LabelKeptFor: nil}
	if label != "" {
		labels[xr.LabelKeptFor] = label
	}
	if k.setsTenant() || tenant != "" && !xr.Of(k.secret).IsComposed() {
		labels[v1.LabelClaimNamespace] = nil
		if label != "" && tenant != "" {
			labels[v1.LabelClaimNamespace] = tenant
		}
	}
	return map[string]any{"metadata": map[string]any{"labels": labels, "annotations": annotations}}
}

// isUnderRoot reports whether the XR's root XR, or an XR or resource below that, has composed or written the Secret.
func isUnderRoot(x xr.XR, secret *unstructured.Unstructured, owners []*model.Observation) bool {
	if metav1.GetControllerOfNoCopy(secret) != nil && xr.Of(secret).IsComposed() && hasSameRoot(x, secret) {
		return true
	}
	return slices.ContainsFunc(owners, func(owner *model.Observation) bool { return hasSameRoot(x, owner.Object) })
}

// hasSameRoot reports whether the object belongs to the XR's tenant, and has the label of its root XR.
func hasSameRoot(x xr.XR, obj *unstructured.Unstructured) bool {
	if obj.GetLabels()[v1.LabelComposite] != x.CompositeLabel() {
		return false
	}
	if x.GetNamespace() != "" {
		return obj.GetNamespace() == x.GetNamespace()
	}
	return obj.GetLabels()[v1.LabelClaimNamespace] == x.GetLabels()[v1.LabelClaimNamespace]
}
