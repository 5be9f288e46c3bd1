// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/query/preview"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

func (c *Controller) controllerOf(x v1alpha1.RolloutObject) *engine.Controller {
	return c.config.Engine.ControllerOf(schema.FromAPIVersionAndKind(x.APIVersion, x.Kind).GroupKind())
}

// Sources returns the XRs under one of the policies whose output can reach the XR's pipeline, the XR
// itself first. It makes no request. Call it during the XR's reconcile, after the pipeline has run.
func (c *Controller) Sources(ctx context.Context, x xr.XR, policies []v1alpha1.RolloutPolicy) (sources []rollout.Source, _ error) {
	topology, err := c.config.Topology(ctx)
	if err != nil {
		return nil, err
	}
	kinds := map[schema.GroupKind]xcrd.Kind{}
	for i := range topology.XRDs {
		for _, k := range xcrd.KindsOf(&topology.XRDs[i]) {
			kinds[k.GroupVersionKind().GroupKind()] = k
		}
	}
	self := rollout.ObjectOf(x)
	xrs, own := c.controllerOf(self), kinds[x.GroupVersionKind().GroupKind()].XRD
	if xrs == nil || own == nil {
		return nil, fmt.Errorf("cannot check the rollouts that affect the XR: the controller of %s is stopping", self.Kind)
	}
	sources = appendSource(sources, x, own, policies)
	for _, n := range xrs.Sources(types.NamespacedName(self.RolloutXR), func(kind schema.GroupKind) bool { return kinds[kind].XRD != nil }) {
		if k := kinds[n.Kind.GroupKind()]; k.XRD != nil && !k.IsClaim && n.GetUID() != x.GetUID() {
			sources = appendSource(sources, xr.New(n.Object(), k.XRD.GetScope() == v1.ScopeLegacyCluster), k.XRD, policies)
		}
	}
	lineage := xrs.Lineage(types.NamespacedName(self.RolloutXR))
	for i, s := range sources {
		sources[i].InLineage = s.XR == self || slices.ContainsFunc(lineage, func(n engine.Node) bool { return n.GetUID() == s.Member.UID })
	}
	return sources, nil
}

func appendSource(sources []rollout.Source, x xr.XR, d *v1.CompositeResourceDefinition, policies []v1alpha1.RolloutPolicy) []rollout.Source {
	if p := rollout.Governing(policies, revision.NamedComposition(x, d)); p != nil {
		if m, ok := rollout.MemberOf(p, x, d); ok && !m.Deleting {
			return append(sources, rollout.Source{Policy: p, XR: rollout.ObjectOf(x), Member: m})
		}
	}
	return sources
}

// Foresee previews an XR as if some of its sources used other revisions. retry is true if the error may
// end without any change.
func (c *Controller) Foresee(ctx context.Context, x v1alpha1.RolloutObject, revisions map[v1alpha1.RolloutObject]string) (o preview.Outlook, retry bool, err error) {
	order := make([]v1alpha1.RolloutObject, 0, len(revisions)+1)
	for _, source := range append(slices.SortedFunc(maps.Keys(revisions), compareObjects), x) {
		order = append(order, c.lineageOf(source)...)
	}
	retry, err = c.withTrial(ctx, func(ctx context.Context, trial preview.Trial) (err error) {
		o, err = trial.Foresee(ctx, order, revisions)
		return err
	})
	return o, retry, err
}

// Undo returns the objects that an XR would keep without the edit, but with all other changes. retry is true
// if the error may end without any change.
func (c *Controller) Undo(ctx context.Context, x v1alpha1.RolloutObject, edit *deletion.Edit) (kept sets.Set[types.UID], retry bool, err error) {
	retry, err = c.withTrial(ctx, func(ctx context.Context, trial preview.Trial) (err error) {
		kept, err = trial.Undo(ctx, edit, c.lineageOf(x))
		return err
	})
	return kept, retry, err
}

// lineageOf returns the XRs and claims above the XR, parents first. The last element is the XR.
func (c *Controller) lineageOf(x v1alpha1.RolloutObject) (lineage []v1alpha1.RolloutObject) {
	if xrs := c.controllerOf(x); xrs != nil {
		for _, n := range slices.Backward(xrs.Lineage(types.NamespacedName(x.RolloutXR))) {
			lineage = append(lineage, v1alpha1.RolloutObject{RolloutXR: v1alpha1.RolloutXR(n.Key()), APIVersion: n.Kind.GroupVersion().String(), Kind: n.Kind.Kind})
		}
	}
	if len(lineage) == 0 {
		return []v1alpha1.RolloutObject{x}
	}
	return lineage
}

// withTrial runs a preview within the reconcile of an XR, which must have time left for its other resources.
func (c *Controller) withTrial(ctx context.Context, run func(context.Context, preview.Trial) error) (retry bool, _ error) {
	topology, err := c.config.Topology(ctx)
	if err != nil {
		return true, err
	}
	ctx, cancel := context.WithTimeout(ctx, c.config.PreviewTimeout/4)
	defer cancel()
	trial := c.config.Previews.NewTrial(ctx, topology)
	defer trial.Close()
	err = run(ctx, trial)
	return err != nil && (ctx.Err() != nil || isTransient(err) || function.IsInstalling(err)), err
}
