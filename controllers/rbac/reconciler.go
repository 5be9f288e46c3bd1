// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"sync"
	"sync/atomic"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xcrd"
)

// The roles are created at installation. The operator lists and watches each with a metadata.name
// field selector, which resourceNames authorizes. It can escalate only on RoleComposites, to add
// permissions that it does not hold yet.
// +kubebuilder:rbac:groups=rbac.authorization.k8s.io,resources=clusterroles,resourceNames=crosswatch-composites,verbs=list;watch;patch;escalate
// +kubebuilder:rbac:groups=rbac.authorization.k8s.io,resources=clusterroles,resourceNames=crosswatch-composites-view;crosswatch-composites-edit,verbs=list;watch;patch

const fieldOwner client.FieldOwner = xcrd.FieldManager

var (
	roleKind = rbacv1.SchemeGroupVersion.WithKind("ClusterRole")
	crdKind  = extv1.SchemeGroupVersion.WithKind("CustomResourceDefinition")
)

// Reconciler maintains the rules of the ClusterRoles. It is safe for concurrent use.
type Reconciler struct {
	// client reads XRDs and CRD metadata from the cache and writes roles.
	client   client.Client
	clock    clock.PassiveClock
	operator *role
	users    []*role

	// writeMu makes listing XRDs and writing roles atomic. Otherwise stale rules could overwrite
	// newer ones, or a user role could exceed the operator's, which RBAC forbids.
	writeMu sync.Mutex

	mu       sync.Mutex
	approved sets.Set[approval] // guarded by mu
}

// approval identifies a kind that was passed to Approve.
type approval struct {
	xrd types.UID
	crd string
}

func approvalOf(k xcrd.Kind) approval { return approval{xrd: k.XRD.UID, crd: k.CRDName()} }

// role is a ClusterRole whose rules are derived from the XRDs.
type role struct {
	name     string
	optional bool
	rules    func(resources) []rbacv1.PolicyRule
	reader   client.Reader // single-object cache
	// lastWrite is used while the cache is stale.
	lastWrite atomic.Pointer[roleWrite]
}

type roleWrite struct {
	role *rbacv1.ClusterRole // as returned by the API server
	at   time.Time
}

// NewReconciler returns a Reconciler that reads each role from readers, keyed by role name.
// RoleView and RoleEdit are optional: an administrator can delete them to opt out of aggregation.
func NewReconciler[R client.Reader](c client.Client, readers map[string]R, clk clock.PassiveClock) *Reconciler {
	return &Reconciler{
		client:   c,
		approved: sets.New[approval](),
		clock:    clk,
		operator: &role{name: RoleComposites, rules: operatorRules, reader: readers[RoleComposites]},
		users: []*role{
			{name: RoleView, optional: true, rules: viewRules, reader: readers[RoleView]},
			{name: RoleEdit, optional: true, rules: editRules, reader: readers[RoleEdit]},
		},
	}
}

// Reconcile syncs all roles. The operator's role comes first, because the operator can grant only
// permissions that it holds. A failure on one user role does not block revocations in the other.
func (r *Reconciler) Reconcile(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
	r.writeMu.Lock()
	defer r.writeMu.Unlock()
	defined, err := r.listKinds(ctx)
	if err != nil {
		return reconcile.Result{}, err
	}
	if err := r.syncRoleLocked(ctx, r.operator, defined.all); err != nil {
		return reconcile.Result{}, err
	}
	var errs []error
	for _, cr := range r.users {
		errs = append(errs, r.syncRoleLocked(ctx, cr, defined.withCRD))
	}
	return reconcile.Result{}, errors.Join(errs...)
}

// Grant syncs the operator's role. It waits for other writers only if the role is out of date.
func (r *Reconciler) Grant(ctx context.Context) error {
	defined, err := r.listKinds(ctx)
	if err != nil {
		return err
	}
	if outdated, _, err := r.operator.compare(ctx, defined.all); outdated == nil {
		return err
	}
	r.writeMu.Lock()
	defer r.writeMu.Unlock()
	if defined, err = r.listKinds(ctx); err != nil {
		return err
	}
	return r.syncRoleLocked(ctx, r.operator, defined.all)
}

// SinceGrant returns the time since the operator's role was last written, or the maximum duration
// if this process has not written it.
func (r *Reconciler) SinceGrant() time.Duration {
	if last := r.operator.lastWrite.Load(); last != nil {
		return r.clock.Since(last.at)
	}
	return math.MaxInt64
}

// Approve allows the operator's role to cover the kind before its CRD is in the cache.
// The caller must have verified that no other API serves the resource. The approval lasts until the
// XRD is deleted.
func (r *Reconciler) Approve(k xcrd.Kind) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.approved.Insert(approvalOf(k))
}

// IsApproved reports whether Approve was called for this kind of an XRD with this UID.
func (r *Reconciler) IsApproved(k xcrd.Kind) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.approved.Has(approvalOf(k))
}

func (r *Reconciler) pruneApprovals(existing []v1.CompositeResourceDefinition) {
	uids := make(sets.Set[types.UID], len(existing))
	for i := range existing {
		uids.Insert(existing[i].UID)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.approved, func(a approval, _ sets.Empty) bool { return !uids.Has(a.xrd) })
}

// Describe returns the name of the operator's ClusterRole and, as one line of YAML, the rules that
// it needs for the kind.
func (r *Reconciler) Describe(k xcrd.Kind) (roleName, rules string) {
	return r.operator.name, formatRules(rulesOf(resourcesOf([]xcrd.Kind{k}), r.operator.rules))
}

// kinds are the XR and claim kinds that XRDs define.
type kinds struct {
	all     []resources // withCRD plus approved XRDs that have no CRD yet
	withCRD []resources // XRDs that control their CRD
}

// listKinds returns the kinds that need rules, including those of terminating XRDs. It skips a kind
// that has invalid names, a CRD that its XRD does not control, or neither a CRD nor an approval.
func (r *Reconciler) listKinds(ctx context.Context) (kinds, error) {
	list := &v1.CompositeResourceDefinitionList{}
	if err := r.client.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return kinds{}, fmt.Errorf("cannot list XRDs: %w", err)
	}
	r.pruneApprovals(list.Items)
	var defined, all, withCRD []xcrd.Kind
	for i := range list.Items {
		defined = append(defined, xcrd.KindsOf(&list.Items[i])...)
	}
	for _, k := range defined {
		if k.ValidateNames() != nil {
			continue
		}
		crd := &metav1.PartialObjectMetadata{}
		crd.SetGroupVersionKind(crdKind)
		err := r.client.Get(ctx, client.ObjectKey{Name: k.CRDName()}, crd, client.UnsafeDisableDeepCopy)
		switch {
		case apierrors.IsNotFound(err):
			if r.IsApproved(k) {
				all = append(all, k)
			}
		case err != nil:
			return kinds{}, fmt.Errorf("cannot get CRD %q: %w", k.CRDName(), err)
		case metav1.IsControlledBy(crd, k.XRD):
			all, withCRD = append(all, k), append(withCRD, k)
		}
	}
	return kinds{all: resourcesOf(all), withCRD: resourcesOf(withCRD)}, nil
}

// syncRoleLocked updates the role if its rules are out of date. The caller must hold writeMu.
func (r *Reconciler) syncRoleLocked(ctx context.Context, cr *role, want []resources) error {
	outdated, rules, err := cr.compare(ctx, want)
	if outdated == nil {
		return err
	}
	stored, err := r.write(ctx, outdated, rules)
	if err != nil {
		return err
	}
	cr.lastWrite.Store(&roleWrite{role: stored, at: r.clock.Now()})
	return nil
}

// compare returns the current role and its desired rules. Both are nil if the role is up to date,
// or is optional and does not exist.
func (cr *role) compare(ctx context.Context, want []resources) (outdated *rbacv1.ClusterRole, rules []rbacv1.PolicyRule, err error) {
	rules = rulesOf(want, cr.rules)
	current, err := cr.current(ctx)
	switch {
	case apierrors.IsNotFound(err) && cr.optional:
		return nil, nil, nil
	case apierrors.IsNotFound(err):
		return nil, nil, fmt.Errorf("ClusterRole %q does not exist: reapply the installation manifests", cr.name)
	case err != nil:
		return nil, nil, fmt.Errorf("cannot get ClusterRole %q: %w", cr.name, err)
	case current.AggregationRule != nil:
		return nil, nil, fmt.Errorf("ClusterRole %q has an aggregationRule, which overwrites its rules: remove the aggregationRule", cr.name)
	case equality.Semantic.DeepEqual(current.Rules, rules):
		return nil, nil, nil
	}
	return current, rules, nil
}

// current returns the cached role or the last written one, whichever is newer.
func (cr *role) current(ctx context.Context) (*rbacv1.ClusterRole, error) {
	cached := &rbacv1.ClusterRole{}
	if err := cr.reader.Get(ctx, client.ObjectKey{Name: cr.name}, cached); err != nil {
		return nil, err
	}
	if last := cr.lastWrite.Load(); last != nil && last.role.UID == cached.UID {
		order, err := resourceversion.CompareResourceVersion(cached.ResourceVersion, last.role.ResourceVersion)
		if err == nil && order < 0 {
			return last.role, nil
		}
	}
	return cached, nil
}

// write force-applies the rules and returns the stored role. The UID prevents the apply from
// recreating a deleted role.
func (r *Reconciler) write(ctx context.Context, current *rbacv1.ClusterRole, rules []rbacv1.PolicyRule) (*rbacv1.ClusterRole, error) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&rbacv1.ClusterRole{Rules: rules})
	if err != nil {
		return nil, fmt.Errorf("cannot encode ClusterRole %q: %w", current.Name, err)
	}
	desired := &unstructured.Unstructured{Object: map[string]any{"rules": content["rules"]}}
	desired.SetGroupVersionKind(roleKind)
	desired.SetName(current.Name)
	desired.SetUID(current.UID)
	if err := r.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(desired), fieldOwner, client.ForceOwnership); err != nil {
		return nil, fmt.Errorf("cannot apply ClusterRole %q: %w", current.Name, err)
	}
	stored := &rbacv1.ClusterRole{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(desired.Object, stored); err != nil {
		return nil, fmt.Errorf("cannot decode applied ClusterRole %q: %w", current.Name, err)
	}
	return stored, nil
}
