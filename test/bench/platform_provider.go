// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/bench/comparison"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

const (
	largeProvider = "provider-large"
	// providerPoll is the resolution of the large provider's times. A poll reads only caches.
	providerPoll    = 100 * time.Millisecond
	providerTimeout = 15 * time.Minute
)

// providerRun installs and upgrades the large provider.
type providerRun struct {
	*platformRun

	cache client.Reader
	// otherCRDs is the number of established CRDs before the installation.
	otherCRDs int
}

// measureProvider installs a provider, and upgrades it to a version with the same CRDs.
func (r *platformRun) measureProvider(ctx context.Context) error {
	ctx, stopCache := context.WithCancel(ctx)
	defer stopCache()
	crds, err := r.providerCRDs()
	if err != nil {
		return err
	}
	first, firstErr := r.pushProvider("v1.0.0", crds)
	second, secondErr := r.pushProvider("v1.0.1", crds)
	reader, cacheErr := r.startCache(ctx)
	if err := errors.Join(firstErr, secondErr, cacheErr); err != nil {
		return err
	}
	p := &providerRun{platformRun: r, cache: reader}
	if _, err := r.waitNoRequests(ctx); err != nil {
		return err
	}
	if p.otherCRDs, err = p.establishedCRDs(ctx); err != nil {
		return err
	}
	if _, err := p.measureVersion(ctx, "install", &r.result.Install, first, func() error {
		return r.createFile(ctx, "test/bench/testdata/provider-large.yaml", "IMAGE", first)
	}); err != nil {
		return err
	}
	gap, err := p.measureVersion(ctx, "upgrade", &r.result.Upgrade, second, func() error {
		providers := schema.GroupVersionResource{Group: "pkg.crossplane.io", Version: "v1", Resource: "providers"}
		return r.patch(ctx, providers, largeProvider, fmt.Sprintf(`{"spec":{"package":%q}}`, second))
	})
	r.result.UpgradeGap = round(gap.Seconds())
	return err
}

// pushProvider returns the image's reference. The annotation gives each version its own digest.
func (r *platformRun) pushProvider(version string, crds []any) (string, error) {
	ref, err := name.ParseReference(r.registry + "/bench/" + largeProvider + ":" + version)
	if err != nil {
		return "", err
	}
	meta := registry.Meta(pkgv1.KindProvider, map[string]any{"capabilities": []string{"SafeStart"}})
	meta["metadata"] = map[string]any{"name": largeProvider, "annotations": map[string]any{"meta.crossplane.io/description": version}}
	return ref.String(), remote.Push(ref, registry.Package(append([]any{meta}, crds...)...), r.pushOptions...)
}

// startCache starts a cache that runs until ctx is canceled. It receives CRDs as protobuf, which
// takes little CPU time from the engine.
func (r *platformRun) startCache(ctx context.Context) (client.Reader, error) {
	scheme, err := app.NewScheme()
	if err := errors.Join(err, apiutil.AddToProtobufScheme(extv1.AddToScheme)); err != nil {
		return nil, err
	}
	c, err := cache.New(r.config, cache.Options{Scheme: scheme, DefaultUnsafeDisableDeepCopy: new(true)})
	if err != nil {
		return nil, err
	}
	go func() { _ = c.Start(ctx) }() // if it fails, so do reads
	c.WaitForCacheSync(ctx)
	return c, nil
}

// measureVersion measures a request for the image, and returns the time without a Deployment.
func (p *providerRun) measureVersion(ctx context.Context, phase string, result *comparison.Phase, image string, request func() error) (time.Duration, error) {
	var gap time.Duration
	var peak float64 // sampled, because the kernel's peak includes earlier phases
	action := func(ctx context.Context) (time.Duration, error) {
		started := time.Now()
		if err := request(); err != nil {
			return 0, err
		}
		polled := time.Now()
		err := wait.PollUntilContextTimeout(ctx, providerPoll, providerTimeout, true, func(ctx context.Context) (bool, error) {
			deployed, deployedErr := p.checkDeployment(ctx)
			healthy, healthyErr := p.isHealthy(ctx, image)
			established, establishedErr := p.establishedCRDs(ctx)
			resident, residentErr := p.engine.memory()
			if !deployed {
				gap += time.Since(polled)
			}
			polled, peak = time.Now(), max(peak, resident)
			return deployed && healthy && established == p.otherCRDs+p.crds, errors.Join(deployedErr, healthyErr, establishedErr, residentErr)
		})
		return time.Since(started), err
	}
	err := p.runPhase(ctx, platformPhase{name: phase, result: result, action: action, settle: p.settle})
	result.PeakMiB = max(round(peak), result.ResidentMiB)
	return gap, err
}

// settle is like waitNoRequests, but first waits until the revisions record the kinds of their objects.
// Crossplane 2d040d2 does that in its second pass, and never completes an upgrade that starts earlier.
func (p *providerRun) settle(ctx context.Context) (bool, error) {
	err := wait.PollUntilContextTimeout(ctx, providerPoll, providerTimeout, true, func(ctx context.Context) (bool, error) {
		list := &pkgv1.ProviderRevisionList{}
		err := p.cache.List(ctx, list)
		return !slices.ContainsFunc(list.Revisions(), func(revision pkgv1.Revision) bool {
			return slices.ContainsFunc(revision.CommonStatus().ObjectRefs, func(ref pkgv1.ObjectReference) bool { return ref.Kind == "" })
		}), err
	})
	if err != nil {
		return false, fmt.Errorf("the revision has not recorded the kinds of its objects: %w", err)
	}
	return p.waitNoRequests(ctx)
}

// checkDeployment reports whether the provider has a Deployment that asks for a pod. A local control
// plane runs no pods, so there it also marks the Deployment available.
func (p *providerRun) checkDeployment(ctx context.Context) (bool, error) {
	list := &appsv1.DeploymentList{}
	if err := p.cache.List(ctx, list, client.InNamespace(installation.Namespace)); err != nil {
		return false, err
	}
	i := slices.IndexFunc(list.Items, func(d appsv1.Deployment) bool {
		return strings.HasPrefix(d.Name, largeProvider) && d.DeletionTimestamp == nil && *d.Spec.Replicas > 0
	})
	if i < 0 || p.cluster != "" || list.Items[i].Status.ObservedGeneration == list.Items[i].Generation {
		return i >= 0, nil
	}
	d := list.Items[i].DeepCopy()
	d.Status = appsv1.DeploymentStatus{
		ObservedGeneration: d.Generation, Replicas: 1, UpdatedReplicas: 1, ReadyReplicas: 1, AvailableReplicas: 1,
		Conditions: []appsv1.DeploymentCondition{{Type: appsv1.DeploymentAvailable, Status: corev1.ConditionTrue}},
	}
	return true, client.IgnoreNotFound(p.admin.Status().Patch(ctx, d, client.MergeFrom(&list.Items[i])))
}

// isHealthy also checks the image's revision, because the Provider's condition can describe the
// previous one.
func (p *providerRun) isHealthy(ctx context.Context, image string) (bool, error) {
	provider, revision := &pkgv1.Provider{}, &pkgv1.ProviderRevision{}
	if err := p.cache.Get(ctx, client.ObjectKey{Name: largeProvider}, provider); err != nil {
		return false, client.IgnoreNotFound(err)
	}
	if err := p.cache.Get(ctx, client.ObjectKey{Name: provider.CommonStatus().CurrentRevision}, revision); err != nil {
		return false, client.IgnoreNotFound(err)
	}
	return revision.CommonSpec().Image == image &&
		provider.CommonStatus().GetCondition("Healthy").Status == corev1.ConditionTrue &&
		revision.CommonStatus().GetCondition("RevisionHealthy").Status == corev1.ConditionTrue &&
		revision.CommonStatus().GetCondition("RuntimeHealthy").Status == corev1.ConditionTrue, nil
}

func (p *providerRun) establishedCRDs(ctx context.Context) (count int, err error) {
	list := &extv1.CustomResourceDefinitionList{}
	err = p.cache.List(ctx, list)
	for i := range list.Items {
		if apihelpers.IsCRDConditionTrue(&list.Items[i], extv1.Established) {
			count++
		}
	}
	return count, err
}
