// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/consent"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// deletionHandler warns about or denies the deletion of objects that XRs require.
type deletionHandler struct {
	engine    Engine
	isVisible visibility
	operator  consent.UsernameFunc
	converged func() bool
}

var namespaceKind = schema.GroupKind{Kind: "Namespace"}

// Handle implements admission.Handler. It takes the name from the old object, because a
// deletecollection request has none.
func (d *deletionHandler) Handle(ctx context.Context, req admission.Request) admission.Response {
	ctx, cancel := context.WithTimeout(ctx, deletionTimeout)
	defer cancel()
	obj := &metav1.PartialObjectMetadata{}
	if err := json.Unmarshal(req.OldObject.Raw, obj); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot decode the object being deleted")
		return admission.Allowed("")
	}
	if obj.DeletionTimestamp != nil {
		return admission.Allowed("")
	}
	kind := schema.GroupKind{Group: req.Kind.Group, Kind: req.Kind.Kind}
	impacts := []effect{{subject: kind.Kind + " " + formatName(obj.Namespace, obj.Name), Effects: d.engine.DeletionEffects(kind, obj)}}
	if operator, err := d.operator(ctx); err == nil && req.UserInfo.Username == operator {
		return d.answerOperator(impacts[0])
	}
	if kind == namespaceKind {
		impacts = append(impacts, effect{subject: "objects in namespace " + obj.Name, Effects: d.engine.NamespaceDeletionEffects(ctx, obj.Name)})
	}
	d.redact(ctx, req, impacts)
	var warnings []string
	for _, e := range impacts {
		if e.DeniedBy != "" && !protect.IsConfirmed(obj) && d.engine.AllReconciled(ctx) {
			return deny(http.StatusForbidden, metav1.StatusReasonForbidden, e.denial())
		}
		warnings = append(warnings, e.warnings()...)
	}
	return admission.Allowed("").WithWarnings(warnings...)
}

// answerOperator decides on the operator's deletion of a composed resource. A denial is a conflict,
// like that of a Usage, so the operator reports and retries it in the same way. The message ends up in
// a condition that a tenant can read, so it neither names nor counts XRs.
func (d *deletionHandler) answerOperator(e effect) admission.Response {
	var cause string
	switch {
	case e.CoveredBy == "":
		return admission.Allowed("")
	// Two teardowns that require each other's resources would wait forever, also on different shards.
	case e.Protecting.Count > e.TearingDown:
		cause = "while another XR requires it"
	// Requirements are not stored, so a restart would otherwise end every denial.
	case !d.converged():
		cause = "until the operator has reconciled all XRs after its start"
	default:
		return admission.Allowed("")
	}
	return deny(http.StatusConflict, metav1.StatusReasonConflict, fmt.Sprintf(
		`WatchPolicy %q denies the deletion of %s %s: to delete it anyway, annotate it with %s: "true"`,
		e.CoveredBy, e.subject, cause, v1alpha1.AnnotationAllowDeletion))
}

// redact removes the names of the XRs that the user cannot list. It uses only part of the
// webhook's timeout, because a late denial would allow the deletion.
func (d *deletionHandler) redact(ctx context.Context, req admission.Request, effects []effect) {
	ctx, cancel := context.WithTimeout(ctx, deletionTimeout/2)
	defer cancel()
	for i := range effects {
		for _, xrs := range []*engine.Dependents{&effects[i].Protecting, &effects[i].Requiring} {
			xrs.First = slices.DeleteFunc(slices.Clone(xrs.First), func(x engine.Dependent) bool {
				return !d.isVisible(ctx, req, schema.GroupResource{Group: x.Kind.Group, Resource: x.Resource}, x.XR.Namespace)
			})
		}
	}
}

// effect formats the impact of a deletion on XRs.
type effect struct {
	engine.Effects

	subject string
}

func (e effect) warnings() []string {
	var all []string
	if e.Requiring.Count > 0 {
		all = append(all, fmt.Sprintf("%s: required by %s", e.subject, formatDependents(e.Requiring)))
	}
	if e.Unchecked > 0 {
		all = append(all, fmt.Sprintf("%s: deletion protection did not consider %s, whose requirements are unknown", e.subject, plural(e.Unchecked, "new, failing or paused XR")))
	}
	return all
}

func (e effect) denial() string {
	return fmt.Sprintf(`%s: required by %s, and WatchPolicy %q denies the deletion of required resources: delete these XRs first, or annotate the object being deleted with %s: "true"`,
		e.subject, formatDependents(e.Protecting), e.DeniedBy, v1alpha1.AnnotationAllowDeletion)
}

// formatDependents lists the first few XRs and counts the rest.
func formatDependents(d engine.Dependents) string {
	if len(d.First) == 0 {
		return plural(d.Count, "XR")
	}
	names := make([]string, 0, len(d.First)+1)
	for _, item := range d.First {
		names = append(names, item.Kind.Kind+" "+formatName(item.XR.Namespace, item.XR.Name))
	}
	if others := d.Count - len(d.First); others > 0 {
		names = append(names, fmt.Sprintf("and %d more", others))
	}
	return strings.Join(names, ", ")
}

func formatName(namespace, name string) string {
	if namespace == "" {
		return name
	}
	return namespace + "/" + name
}
