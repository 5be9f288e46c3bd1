// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package notice tells users that the operator keeps an external resource that their policies would destroy.
package notice

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/event"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Orphaned records that the operator has set an MR of the XR to orphan. The other MR may be another tenant's, so
// the event does not name it.
func Orphaned(ctx context.Context, events event.Recorder, client dynamic.Interface, x xr.XR, mr *unstructured.Unstructured) {
	cause := "another managed resource may manage the same one"
	if _, isSecret := protection.SecretOf(mr); isSecret {
		cause = "it may have the password of an external resource that stays"
	}
	note := fmt.Sprintf("Set %s of %s to orphan its external resource %q, because %s. "+
		"To destroy that, make sure that nobody else uses it, and delete it with the tools of its server, cloud or cluster.",
		xr.IDOf(mr), xr.IDOf(x.Unstructured), protection.AddressOf(mr).Name().External, cause)
	log.FromContext(ctx).Info("Set a managed resource to orphan", "object", xr.IDOf(mr).String(), "cause", cause)
	team := cmp.Or(x.GetNamespace(), mr.GetLabels()[v1.LabelClaimNamespace])
	isClosed := team != "" && !acceptsEvents(ctx, client, team)
	record := func(regarding *corev1.ObjectReference) {
		event.Record(events, regarding, corev1.EventTypeWarning, protection.ReasonPolicyIgnored, "Orphan", note)
	}
	if isClosed {
		record(&corev1.ObjectReference{APIVersion: "v1", Kind: "Namespace", Name: team})
	}
	for _, regarding := range referencesTo(x) {
		if !isClosed || regarding.Namespace == "" {
			record(regarding)
		}
	}
}

// referencesTo returns the XR and its claim, if it has one.
func referencesTo(x xr.XR) []*corev1.ObjectReference {
	all := []*corev1.ObjectReference{{APIVersion: x.GetAPIVersion(), Kind: x.GetKind(), Namespace: x.GetNamespace(), Name: x.GetName(), UID: x.GetUID()}}
	if kind, claim := x.ClaimRef(); claim.Name != "" {
		apiVersion, _, _ := unstructured.NestedString(x.Object, "spec", "claimRef", "apiVersion")
		all = append(all, &corev1.ObjectReference{APIVersion: apiVersion, Kind: kind.Kind, Namespace: claim.Namespace, Name: claim.Name})
	}
	return all
}

// acceptsEvents is false for a namespace that is being deleted, or cannot be read.
func acceptsEvents(ctx context.Context, client dynamic.Interface, name string) bool {
	namespace, err := client.Resource(corev1.SchemeGroupVersion.WithResource("namespaces")).Get(ctx, name, metav1.GetOptions{})
	return err == nil && namespace.GetDeletionTimestamp() == nil
}
