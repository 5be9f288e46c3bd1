// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// addReaders adds the resources that name a Secret of a candidate, and would lack it after the deletion. The
// stored ones count only after the grace period, because the change that renames a Secret needs time to reach them.
// A reader that is about to be deleted needs no confirmation, but the Secret must follow it.
func (p *planner) addReaders(candidates []model.Candidate, undesired []*model.Observation) {
	current := sync.OnceValue(func() readerIndex { return p.indexReaders(p.desiredOrHeld(undesired)) })
	stored := sync.OnceValue(func() readerIndex { return p.indexReaders(p.remaining(false)) })
	leaving := sync.OnceValue(func() readerIndex {
		return p.indexReaders(slices.Concat(p.remaining(true), p.terminating(), inUse(undesired)))
	})
	omitted := sync.OnceValue(func() readerIndex { return p.indexReaders(p.nodesOf(undesired)) })
	regenerated := sync.OnceValue(p.generatedSecrets)
	for i, o := range undesired {
		c := &candidates[i]
		uid := o.Object.GetUID()
		storedCount := p.Job.IsPreview() || p.Job.Hold.Lists(uid) || !p.Memory.Deletions.InGracePeriod(uid, p.Job.GracePeriod)
		for j, n := range p.treeOf(o).Nodes {
			secret, isSecret := protection.SecretOf(n.Object)
			if generated, ok := protection.GeneratedSecret(n.Object); ok && !isSecret {
				secret = generated
				isSecret = !guard.KeepsSecrets(&p.Job, p.Observed.Rules, n) && !regenerated()[secret]
			}
			if !isSecret || n.Name == "" || c.Objects[j].Class == protection.Exempt {
				continue
			}
			c.Unknown = cmp.Or(c.Unknown, unknown("the other resources under its root XR", p.surroundings.Remaining.Err))
			c.Readers = append(c.Readers, current().of(secret)...)
			if storedCount {
				c.Readers = append(c.Readers, stored().of(secret)...)
			}
			c.FollowsReader = c.FollowsReader || slices.ContainsFunc(leaving().of(secret), func(r model.Reader) bool { return r.UID != uid })
			// Two candidates that name each other's Secrets must not wait for each other.
			if len(omitted().of(secret)) > 0 && c.Objects[j].Effect != xr.EffectOrphans && len(p.indexReaders(p.treeOf(o).Nodes)) == 0 {
				c.FollowsReader = true
			}
		}
	}
}

// generatedSecrets returns the Secrets that the remaining resources generate. The successor of a renamed resource
// can write its Secret only once the old one is gone.
func (p *planner) generatedSecrets() map[types.NamespacedName]bool {
	nodes := slices.Clone(p.surroundings.Remaining.Nodes)
	for _, res := range p.Apply {
		nodes = append(nodes, desiredNode(res))
	}
	found := map[types.NamespacedName]bool{}
	for _, n := range nodes {
		if secret, ok := protection.GeneratedSecret(n.Object); ok {
			found[secret] = true
		}
	}
	return found
}

// remaining returns the other objects under the root XR whose XRs will, or will not, delete them after a grace period.
func (p *planner) remaining(pending bool) []*model.Node {
	isPending := map[types.UID]bool{}
	for _, n := range p.surroundings.Remaining.Nodes {
		for _, d := range xr.Of(n.Object).Records().Deletions {
			if d.Of == "" && d.State == xr.DeletionPending {
				isPending[d.UID] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(p.surroundings.Remaining.Nodes), func(n *model.Node) bool { return isPending[n.Object.GetUID()] != pending })
}

// terminating returns the objects under the root XR whose controllers may need their Secrets to finish a deletion.
func (p *planner) terminating() []*model.Node {
	nodes := slices.Concat(p.nodesOf(p.Delete), p.surroundings.Referenced)
	return slices.DeleteFunc(nodes, func(n *model.Node) bool { return !n.IsTerminating() })
}

// nodesOf returns the undesired objects and those below them.
func (p *planner) nodesOf(undesired []*model.Observation) (nodes []*model.Node) {
	for _, o := range undesired {
		nodes = append(nodes, p.treeOf(o).Nodes...)
	}
	return nodes
}

// inUse returns the objects whose deletion a Usage may deny.
func inUse(objects []*model.Observation) (nodes []*model.Node) {
	for _, o := range objects {
		if o.Object.GetLabels()[protectionv1beta1.LabelInUse] == "true" {
			nodes = append(nodes, &model.Node{Observation: o})
		}
	}
	return nodes
}

// desiredOrHeld returns the desired objects, and the protected ones among the undesired, which a revert can restore.
func (p *planner) desiredOrHeld(undesired []*model.Observation) (nodes []*model.Node) {
	for _, res := range p.Apply {
		nodes = append(nodes, desiredNode(res))
	}
	for _, n := range p.nodesOf(undesired) {
		if guard.ClassOf(&p.Job, p.Observed.Rules, n) == protection.Protected {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// A readerIndex has the managed and protected resources by the Secrets that they read.
type readerIndex map[types.NamespacedName][]xr.ObjectID

func (p *planner) indexReaders(nodes []*model.Node) readerIndex {
	index := readerIndex{}
	for _, n := range nodes {
		if p.needsItsSecrets(n) {
			for _, use := range slices.DeleteFunc(protection.SecretUses(n.Object), protection.SecretUse.IsConnection) {
				index[use.NamespacedName] = append(index[use.NamespacedName], xr.IDOf(n.Object))
			}
		}
	}
	return index
}

func (index readerIndex) of(secret types.NamespacedName) (readers []model.Reader) {
	for _, id := range slices.Concat(index[secret], index[types.NamespacedName{Name: secret.Name}]) {
		readers = append(readers, model.Reader{ObjectID: id, Secret: secret})
	}
	return readers
}

func (p *planner) needsItsSecrets(n *model.Node) bool {
	class := guard.ClassOf(&p.Job, p.Observed.Rules, n)
	return class == protection.Protected || class == protection.Unprotected && protection.IsManaged(n.Object)
}

func desiredNode(res *model.Resource) *model.Node {
	return &model.Node{Observation: &model.Observation{Name: res.Name, Ref: res.Ref, Object: res.Object}}
}
