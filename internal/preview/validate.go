// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/preview/localapi"
)

// ErrMissingPermission is the error that the clients of a diff must wrap if RBAC denies a request.
// Admission responds with the same status code.
var ErrMissingPermission = errors.New("you lack the permission")

// exceedsPermissions matches the denials that depend on both the user and the object: of a role, of
// an owner reference, and of an apply that creates, for which older API servers give no reason.
var exceedsPermissions = regexp.MustCompile(
	`^\S+ ".*" is forbidden: (user .* is attempting to grant RBAC permissions|cannot set (blockOwnerDeletion if|an ownerRef)|$)`)

// A writeFunc returns the result of a write that is not stored.
type writeFunc func() (*unstructured.Unstructured, error)

// A writeClass identifies the writes that need the same permission.
type writeClass struct {
	kind        schema.GroupKind
	subresource string
	creates     bool
}

// dryRuns remembers which dry runs the user may send. It is safe for concurrent use.
type dryRuns struct {
	access sync.Map // an *access for each writeClass
	// skipped is true once a write was evaluated without admission.
	skipped atomic.Bool
}

type access struct {
	// first makes the other writes wait for the first response, so that only one request is denied.
	first     sync.Once
	forbidden atomic.Bool
}

// allowLocalWrites prepares the session of a diff, and that of its baseline, which keeps the present schemas.
func (s *session) allowLocalWrites() {
	shared := &dryRuns{}
	for _, each := range []*session{s, s.baseline.session} {
		each.local = localapi.New(s.config.Dynamic, s.config.Discovery)
		each.dryRuns = shared
	}
}

// evaluate returns the result of the dry run. In a diff, it returns the local result instead if the
// user may not send the dry run, or if the kind's schema is proposed.
func (s *session) evaluate(class writeClass, send, local writeFunc) (result *unstructured.Unstructured, err error) {
	if s.local == nil {
		return send()
	}
	found, _ := s.dryRuns.access.LoadOrStore(class, &access{})
	a := found.(*access)
	answered := sync.OnceValue(func() bool {
		if a.forbidden.Load() {
			return false
		}
		result, err = send()
		if errors.Is(err, ErrMissingPermission) {
			a.forbidden.Store(true)
			return false
		}
		return !apierrors.IsForbidden(err) || !exceedsPermissions.MatchString(err.Error())
	})
	if !s.local.Defines(class.kind) {
		a.first.Do(func() { answered() })
		if answered() {
			return result, err
		}
	}
	s.dryRuns.skipped.Store(true)
	return local()
}

// checkNamespace returns the error of a creation in a namespace that does not exist. That is a part
// of admission, so the check is skipped if the namespace cannot be read.
func (s *session) checkNamespace(ctx context.Context, name string) error {
	if name == "" {
		return nil
	}
	_, err := s.config.Dynamic.Resource(corev1.SchemeGroupVersion.WithResource("namespaces")).Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return err
	}
	return nil
}

// validate replaces p.after with the object that the API server would store.
func (s *session) validate(ctx context.Context, p *proposal) error {
	namespace := p.manifest.GetNamespace()
	class := writeClass{kind: p.kind.GVK.GroupKind(), creates: p.before == nil}
	send := func() (*unstructured.Unstructured, error) { return p.dryRun(ctx) }
	admitted, err := s.evaluate(class, send, func() (*unstructured.Unstructured, error) {
		if class.creates {
			if err := s.checkNamespace(ctx, namespace); err != nil {
				return nil, err
			}
		}
		return s.local.Update(ctx, p.kind, p.before, p.after)
	})
	if apierrors.IsNotFound(err) && s.requested.Has(namespaceKey(namespace)) {
		s.dryRuns.skipped.Store(true)
		admitted, err = s.local.Update(ctx, p.kind, p.before, p.after)
	}
	switch {
	case err == nil:
		p.after = admitted
		return nil
	case apierrors.IsInvalid(err), apierrors.IsBadRequest(err), apierrors.IsForbidden(err), apierror.IsWebhookDenial(err):
		return invalidf("%s", p.rejection(err))
	}
	return fmt.Errorf("cannot validate the manifest: %s", p.rejection(err))
}

// rejection returns the text of an error, which can quote the whole object, without Secret values.
func (p *proposal) rejection(err error) string {
	// The error for an unknown field in a patch begins with a copy of the patched object.
	if i := strings.LastIndex(err.Error(), "strict decoding error: "); i >= 0 && !apierror.IsWebhookDenial(err) {
		return err.Error()[i:]
	}
	return apierror.Text(apply.RedactSecretError(err, p.after))
}

func (p *proposal) dryRun(ctx context.Context) (*unstructured.Unstructured, error) {
	if p.before == nil {
		return p.client.Create(ctx, p.manifest, metav1.CreateOptions{DryRun: dryRun, FieldValidation: metav1.FieldValidationStrict})
	}
	patch, err := client.MergeFrom(p.before).Data(p.after)
	if err != nil {
		return nil, err
	}
	return p.client.Patch(ctx, p.before.GetName(), types.MergePatchType, patch,
		metav1.PatchOptions{DryRun: dryRun, FieldValidation: metav1.FieldValidationStrict})
}
