// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package offline

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/plan"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/composer/run"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// CompositeInput describes an XR to render. Its contents are not modified.
type CompositeInput struct {
	XR *unstructured.Unstructured
	// Compositions must include one that matches the XR's type and selector.
	Compositions []v1.Composition
	// Definitions are XRDs of either API version. If there are any, one must define the XR.
	Definitions []v1.CompositeResourceDefinition
	// Observed are the composed resources that exist, and connection Secrets.
	Observed []*unstructured.Unstructured
}

// A Composite is a validated XR. It is not safe for concurrent use.
type Composite struct {
	original *unstructured.Unstructured // with defaults, but without the operator's changes
	legacy   bool
	revision v1.CompositionRevision
	state    render.State
	secrets  []*unstructured.Unstructured
}

// NewComposite validates the input, and initializes the XR as the API server and the operator would.
func NewComposite(in CompositeInput) (*Composite, error) {
	if in.XR.GetName() == "" {
		return nil, errors.New("the XR has no metadata.name")
	}
	original := in.XR.DeepCopy()
	legacy, err := applyDefaults(original, in.Definitions)
	if err != nil {
		return nil, err
	}
	x := xr.New(original.DeepCopy(), legacy)
	composition, err := selectComposition(x, in.Compositions)
	if err != nil {
		return nil, err
	}
	_, err = xr.ParseMoves(composition.Annotations)
	if err = errors.Join(err, validateSteps(composition.Spec.Pipeline)); err != nil {
		return nil, fmt.Errorf("cannot use Composition %q: %w", composition.Name, err)
	}
	if x.GetUID() == "" {
		// Generated names depend on the UID, so it is derived in the same way as in Crossplane's CLI.
		identity := x.GroupVersionKind().String() + "\x00" + x.GetNamespace() + "\x00" + x.GetName()
		x.SetUID(types.UID(uuid.NewSHA1(uuid.Nil, []byte(identity)).String()))
	}
	x.SetLabels(labels.Merge(x.GetLabels(), labels.Set{v1.LabelComposite: x.CompositeLabel()}))
	x.SetCompositionRef(composition.Name)
	x.DefaultConnectionSecretRef(ptr.Deref(composition.Spec.WriteConnectionSecretsToNamespace, ""))

	c := &Composite{original: original, legacy: legacy, state: render.State{XR: x, Scope: v1.ScopeCluster}}
	c.revision.Annotations, c.revision.Spec.Pipeline = composition.Annotations, composition.Spec.Pipeline
	c.state.Restore.Granted = true // The user vouches for the observed resources.
	c.setDeletionPolicy(composition.Spec.DeletionPolicy)
	if x.GetNamespace() != "" {
		c.state.Scope = v1.ScopeNamespaced
	}
	for _, object := range in.Observed {
		if err := c.observe(asStored(object)); err != nil {
			return nil, fmt.Errorf("observed %s %q: %w", object.GetKind(), object.GetName(), err)
		}
	}
	return c, nil
}

func selectComposition(x xr.XR, all []v1.Composition) (*v1.Composition, error) {
	if i := slices.IndexFunc(all, func(c v1.Composition) bool { return c.Name == x.CompositionRef() }); i >= 0 {
		all = all[i : i+1]
	}
	name, err := revision.SelectComposition(x, all)
	if err != nil {
		return nil, fmt.Errorf("%w: check the Composition's compositeTypeRef and labels", err)
	}
	return &all[slices.IndexFunc(all, func(c v1.Composition) bool { return c.Name == name })], nil
}

// setDeletionPolicy records the Composition's policy, and drops the steps if they would not run.
func (c *Composite) setDeletionPolicy(policy v1.DeletionPolicy) {
	x := c.state.XR
	if policy != "" || !x.IsDeleting() { // Only an explicit policy changes a teardown.
		x.SetDeletionPolicy(policy)
	}
	if !x.IsDeleting() {
		return
	}
	if !x.HasFinalizer(v1.FinalizerComposite) {
		x.SetFinalizers(append(x.GetFinalizers(), v1.FinalizerComposite))
	}
	if x.EffectiveDeletionPolicy() != v1.DeletionPipeline {
		c.revision.Spec.Pipeline = nil
	}
}

// Steps returns the steps that Render runs. A deleting XR has none, unless its policy is Pipeline.
func (c *Composite) Steps() []v1.PipelineStep { return c.revision.Spec.Pipeline }

// Render runs the pipeline. A fatal result is returned as a *pipeline.FatalError.
func (c *Composite) Render(ctx context.Context, env Environment) (*Output, error) {
	if err := c.observeConnections(ctx, Environment{Required: slices.Concat(env.Required, env.Credentials, c.secrets)}); err != nil {
		return nil, err
	}
	files, t := &runEnvironment{env: env}, &model.Trace{Surroundings: &model.Surroundings{}}
	t.Job = model.Job{Settings: model.Settings{Mode: model.Preview, Scope: c.state.Scope}, XR: c.state.XR, Revision: &c.revision}
	var err error
	if t.Observed.State, t.Desired, err = run.Pipeline(ctx, files, &c.revision, c.state); err != nil {
		return nil, err
	}
	if !t.Job.XR.IsDeleting() {
		t.Observed.Observed = nil // Omit the references to resources that would be deleted.
	}
	if t.Plan, err = plan.Make(plan.Input{Trace: t}); err != nil {
		return nil, err
	}

	var resources []*unstructured.Unstructured
	for _, resource := range t.Plan.Apply {
		if resource.Conflict != nil {
			return nil, resource.Conflict
		}
		if resource.SameAs == nil {
			resources = append(resources, resource.Object)
		}
	}
	out := files.last.newOutput(c.withStatus(t), resources, slices.Concat(t.Desired.Pipeline.Results, t.Desired.Draft.Results))
	c.setRefs(out, t.Plan.References.Refs)
	return out, nil
}

func (c *Composite) setRefs(out *Output, refs []xr.Ref) {
	for _, x := range []xr.XR{xr.New(out.Summary, c.legacy), xr.New(out.Full, c.legacy)} {
		if x.SetResourceRefs(refs); len(refs) == 0 {
			x.SetNoResourceRefs()
		}
	}
}

// runEnvironment implements run.Environment with the objects of an Environment.
type runEnvironment struct {
	env  Environment
	last *pipelineRun
}

func (e *runEnvironment) Run(ctx context.Context, steps []v1.PipelineStep, observed *fnv1.State) (_ pipeline.Output, err error) {
	if e.last, err = e.env.run(ctx, steps, observed); err != nil {
		return pipeline.Output{}, err
	}
	return e.last.Output, nil
}

// Watch trusts the pipeline, because there is no API discovery.
func (*runEnvironment) Watch(_ context.Context, ref dependency.Reference) (namespaced bool, _ error) {
	return ref.Namespace != "", nil
}

// withStatus returns a copy of the original XR with the status that the operator would apply.
func (c *Composite) withStatus(t *model.Trace) *unstructured.Unstructured {
	status := map[string]any{}
	maps.Copy(status, t.Desired.Status.Fields)
	if c.legacy {
		render.AddClaimConditionTypes(status, t.Desired.Pipeline.ClaimConditionTypes)
	}
	x := xr.New(c.original.DeepCopy(), c.legacy)
	x.Object["status"] = status
	x.SetLastHandledReconcileAt(x.ReconcileRequestedAt())
	x.SetConditions(commonv1.True(commonv1.TypeResponsive, commonv1.ReasonWatchCircuitClosed))
	x.SetConditions(t.Desired.Status.Conditions...)
	x.SetConditions(
		commonv1.True(commonv1.TypeSynced, commonv1.ReasonReconcileSuccess).WithObservedGeneration(x.GetGeneration()),
		render.ReadyCondition(t.Desired.Status.Ready, listUnready(t.Plan.Apply)).WithObservedGeneration(x.GetGeneration()),
	)
	x.SetDeletionPolicy(c.state.XR.DeletionPolicy())
	if x.IsDeleting() {
		c.markDeleting(x, &t.Plan)
	}
	return x.Unstructured
}

// markDeleting sets the Ready condition of a deleting XR, and its finalizer if the teardown goes on.
func (c *Composite) markDeleting(x xr.XR, p *model.Plan) {
	finalizers, message := c.state.XR.GetFinalizers(), ""
	if c.state.XR.IsTearingDown() && len(p.References.Refs) > 0 {
		message = fmt.Sprintf("Waiting for the teardown of the composed resources: %d desired, %d to delete", len(p.Apply), len(p.Deletions.Undesired))
	} else {
		finalizers = slices.DeleteFunc(finalizers, func(f string) bool { return f == v1.FinalizerComposite })
	}
	x.SetFinalizers(finalizers)
	x.SetConditions(commonv1.False(commonv1.TypeReady, commonv1.ReasonDeleting, message).WithObservedGeneration(x.GetGeneration()))
}

// listUnready names at most three resources. The operator names more, but users' golden files
// contain this format.
func listUnready(resources []*render.Resource) string {
	const limit = 3
	var names []string
	for _, resource := range resources {
		if !resource.Ready {
			names = append(names, resource.Name)
		}
	}
	if len(names) > limit {
		names = append(names[:limit], fmt.Sprintf("%d more", len(names)-limit))
	}
	if len(names) >= limit {
		names[len(names)-1] = "and " + names[len(names)-1]
	}
	return strings.Join(names, ", ")
}
