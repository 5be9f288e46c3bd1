// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// secretUsers has the managed resources that name each Secret.
type secretUsers map[types.NamespacedName][]*model.Observation

func (u secretUsers) names() []types.NamespacedName {
	return slices.SortedFunc(maps.Keys(u), func(a, b types.NamespacedName) int { return strings.Compare(a.String(), b.String()) })
}

// readSecrets sets Secrets.
func (s *markReader) readSecrets(ctx context.Context) error {
	users := secretUsers{}
	// declarers has the XR's Secrets, and its provider-kubernetes Objects that delete one.
	declarers := map[types.NamespacedName][]*model.Observation{}
	for _, o := range s.own {
		if name, isSecret := protection.SecretOf(o.Object); isSecret {
			declarers[name] = append(declarers[name], o)
			if xr.KeptFor(o.Object) != "" {
				users[name] = nil
			}
		}
	}
	for _, o := range s.own {
		for _, name := range s.namedSecrets(o.Object) {
			users[name] = append(users[name], o)
		}
	}
	if len(users) == 0 {
		return nil // Such an XR must not start a watch of Secrets.
	}
	s.addFormerSecrets(ctx, users)
	for _, name := range users.names() {
		if err := s.addSecret(ctx, name, users[name], declarers[name]); err != nil {
			return fmt.Errorf("cannot keep Secret %q: %w", name, err)
		}
	}
	return nil
}

// namedSecrets looks for a Secret whose namespace is unknown among the XR's references.
func (s *markReader) namedSecrets(mr *unstructured.Unstructured) (names []types.NamespacedName) {
	for _, use := range protection.ManagedSecretUses(mr) {
		if use.Namespace != "" {
			names = append(names, use.NamespacedName)
			continue
		}
		for _, ref := range s.job.XR.ResourceRefs() {
			if ref.APIVersion == "v1" && ref.Kind == "Secret" && ref.Name == use.Name {
				names = append(names, types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name})
			}
		}
	}
	return names
}

// addFormerSecrets adds the Secrets that are kept for the XR's resources, but are not named any more, as after a rotation.
func (s *markReader) addFormerSecrets(ctx context.Context, users secretUsers) {
	ref := model.SecretRef(users.names()[0]) // Any of them leads to the informer, and addSecret meets the same error.
	if _, err := s.probeOnce(ctx, ref); err != nil {
		return
	}
	objects, _, _ := s.depend(ctx, ref)
	index, isIndexed := objects.(cluster.IndexedObjects)
	for _, o := range s.own {
		if !isIndexed || !protection.IsManaged(o.Object) {
			continue
		}
		for secret := range index.WithKeys(ctx, []string{string(o.Object.GetUID())}, "") {
			if name, _ := protection.SecretOf(secret); users[name] == nil && xr.KeptFor(secret) == o.Object.GetUID() {
				users[name] = nil
			}
		}
	}
}

// addSecret adds a Secret, and the Objects that delete it.
func (s *markReader) addSecret(ctx context.Context, name types.NamespacedName, users, declarers []*model.Observation) error {
	var keeper types.UID
	for _, o := range users {
		if s.out.Rivals[o.Object.GetUID()] == protection.Unknown || guard.KeepsSecrets(s.job, s.out.Rules, &model.Node{Observation: o}) {
			keeper = xr.KeptAlsoFor(keeper, o.Object.GetUID())
		}
	}
	isReferenced := len(declarers) > 0 || slices.ContainsFunc(users, func(o *model.Observation) bool {
		return keeper != "" && slices.Contains(protection.NamedSecrets(o.Object), name)
	})
	objects := slices.DeleteFunc(declarers, func(o *model.Observation) bool { return protection.IsSecret(o.Object) })
	for _, o := range objects {
		s.out.Secrets = append(s.out.Secrets, model.UsedSecret{Observation: o, Users: users})
	}
	secret, err := s.readSecret(ctx, name, keeper != "" && isReferenced, s.job.XR.IsDeleting())
	if secret == nil {
		return err
	}
	used := model.UsedSecret{Observation: secret, Users: users}
	if current := xr.KeptFor(secret.Object); keeper != "" && current != xr.KeptAlsoFor(current, keeper) {
		used.Owners, err = s.readOwners(ctx, secret.Object)
		for _, o := range objects { // An Object's Secret has no owner, and can be in another cluster.
			if uid, _, _ := unstructured.NestedString(o.Object.Object, "status", "atProvider", "manifest", "metadata", "uid"); uid == string(secret.Object.GetUID()) {
				used.Owners = append(used.Owners, o)
			}
		}
	}
	s.out.Secrets = append(s.out.Secrets, used)
	return err
}

// readOwners returns the owners of an object that exist. A tenant can write any owner reference, so it starts a
// watch only for XRs and claims.
func (r *reader) readOwners(ctx context.Context, obj metav1.Object) (owners []*model.Observation, _ error) {
	definitions, err := readDefinitions(ctx, r.client)
	if err != nil {
		return nil, err
	}
	for _, owner := range obj.GetOwnerReferences() {
		ref := dependency.Reference{GVK: schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind), Namespace: obj.GetNamespace(), Name: owner.Name}
		if kind := ref.GVK.GroupKind(); !definitions.Defines(kind) {
			ref.GVK.Version = r.client.Host.WatchedVersion(kind)
		}
		if ref.GVK.Version == "" || owner.UID == r.client.XR.Latest.GetUID() {
			continue
		}
		found, err := r.read(ctx, ref)
		if apierror.IsWatchStarting(err) {
			return nil, err
		}
		if found != nil && found.Object.GetUID() == owner.UID {
			owners = append(owners, found)
		}
	}
	return owners, nil
}

// readSecret returns nil for a Secret that the operator is not allowed to read. If the Secret matters, it asks the API
// server for one that a WatchPolicy hides, and also if this is the XR's last chance to see it.
func (r *reader) readSecret(ctx context.Context, name types.NamespacedName, matters, isLastChance bool) (*model.Observation, error) {
	ref := model.SecretRef(name)
	cached, err := r.read(ctx, ref)
	if apierror.IsWatchStarting(err) {
		return nil, err
	}
	if !matters || err == nil && !isLastChance {
		return cached, nil
	}
	live, err := r.live(ctx, ref, model.SecretResource)
	if live == nil {
		return nil, err
	}
	return &model.Observation{Ref: ref, Resource: model.SecretResource, Object: live}, nil
}
