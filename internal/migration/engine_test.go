// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package migration

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

func TestTenantDeploymentIsNotTakenForTheEngine(t *testing.T) {
	operator := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{
		Namespace: "crossplane-system", Name: "crosswatch", Labels: map[string]string{labelName: "crosswatch"},
	}}
	forged := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "tenant", Name: "app"}}
	forged.Spec.Replicas = new(int32(1))
	forged.Spec.Template.Spec.Containers = []corev1.Container{{Args: []string{"core", "start"}}}
	api := fake.NewClientBuilder().WithObjects(operator, forged).Build()

	if _, namespace, err := FindEngine(t.Context(), api, ""); err == nil || !strings.Contains(err.Error(), `"tenant"`) {
		t.Errorf("FindEngine in all namespaces = %q, %v, want an error that names the tenant's namespace", namespace, err)
	}
	isCrossplane, namespace, err := FindEngine(t.Context(), api, operator.Namespace)
	if err != nil || isCrossplane || namespace != operator.Namespace {
		t.Errorf("FindEngine in the operator's namespace = %t, %q, %v, want Crosswatch", isCrossplane, namespace, err)
	}
}
