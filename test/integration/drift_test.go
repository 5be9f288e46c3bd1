// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/controllers/inuse"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// An enforcer stands in for a controller that keeps an addition in one object.
type enforcer struct {
	object client.Object
	add    func() // edits object, and is idempotent
	writes int
	// isUncontested is true if the operator has removed the addition once, or never does.
	isUncontested bool
}

func enforce[T client.Object](object T, name string, add func(T)) *enforcer {
	object.SetName(name)
	return &enforcer{object: object, add: func() { add(object) }}
}

// uncontested marks an addition that the operator never removes.
func (e *enforcer) uncontested() *enforcer {
	e.isUncontested = true
	return e
}

// reconcile reports whether the object already had the addition.
func (e *enforcer) reconcile(env *framework.Env) bool {
	if err := env.Client.Get(env.T.Context(), client.ObjectKeyFromObject(e.object), e.object); apierrors.IsNotFound(err) {
		return false
	}
	before := e.object.DeepCopyObject()
	e.add()
	if equality.Semantic.DeepEqual(before, e.object) {
		return true
	}
	if err := env.Client.Update(env.T.Context(), e.object); !apierrors.IsConflict(err) {
		env.Must(err)
		e.writes++
		e.isUncontested = e.isUncontested || e.writes > 1
	}
	return false
}

func prependOnce[T any](list *[]T, item T) {
	if !slices.ContainsFunc(*list, func(have T) bool { return equality.Semantic.DeepEqual(have, item) }) {
		*list = slices.Insert(*list, 0, item)
	}
}

// exemptSystemNamespaces adds what AKS adds.
func exemptSystemNamespaces(selector *metav1.LabelSelector) {
	for _, label := range [][2]string{{"control-plane", "true"}, {"kubernetes.azure.com/managedby", "aks"}} {
		prependOnce(&selector.MatchExpressions, metav1.LabelSelectorRequirement{Key: label[0], Operator: metav1.LabelSelectorOpNotIn, Values: label[1:]})
	}
}

// admissionEnforcers edit objects that all tests share, so they remove their additions afterwards.
func admissionEnforcers(env *framework.Env) []*enforcer {
	condition := admissionv1.MatchCondition{Name: "enforced", Expression: "true"}
	isEnforced := func(c admissionv1.MatchCondition) bool { return c == condition }
	var all []*enforcer
	for _, name := range []string{webhooks.ValidationName, webhooks.UsageName} {
		all = append(all, enforce(&admissionv1.ValidatingWebhookConfiguration{}, name, func(c *admissionv1.ValidatingWebhookConfiguration) {
			for i := range c.Webhooks {
				exemptSystemNamespaces(c.Webhooks[i].NamespaceSelector)
				exemptSystemNamespaces(c.Webhooks[i].ObjectSelector)
			}
		}))
	}
	all = append(all,
		enforce(&admissionv1.ValidatingAdmissionPolicy{}, inuse.DataName, func(p *admissionv1.ValidatingAdmissionPolicy) {
			exemptSystemNamespaces(p.Spec.MatchConstraints.NamespaceSelector)
			p.Spec.MatchConditions = slices.Insert(slices.DeleteFunc(p.Spec.MatchConditions, isEnforced), 0, condition)
		}),
		enforce(&admissionv1.ValidatingAdmissionPolicyBinding{}, inuse.Name, func(b *admissionv1.ValidatingAdmissionPolicyBinding) {
			prependOnce(&b.Spec.ValidationActions, admissionv1.Audit)
		}))
	// A restart makes the operator remove each addition again.
	env.T.Cleanup(env.Cluster.Operator.Restart)
	return all
}

func packageEnforcers(env *framework.Env) []*enforcer {
	xrd, _ := defineOwnXRD(env, "Enforced")
	config := &v1beta1.DeploymentRuntimeConfig{Name: env.Namespace}
	config.Spec.DeploymentTemplate = &v1beta1.DeploymentTemplate{Spec: &appsv1.DeploymentSpec{
		Selector: &metav1.LabelSelector{},
		Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			Containers: []corev1.Container{}, Tolerations: []corev1.Toleration{{Key: "own", Operator: corev1.TolerationOpExists}},
		}},
	}}
	env.Create(config)
	p := pkgtest.NewPublisher(env)
	provider := pkgtest.Install(env, pkgv1.Providers, env.Namespace, p.Push(pkgv1.Providers, "p:v1", p.CRD("Disk")), func(p pkgv1.Package) {
		p.RuntimeSpec().RuntimeConfigRef = &pkgv1.RuntimeConfigReference{Name: config.Name}
	})
	revision := pkgtest.WaitHealthy(env, provider)
	role := pkgtest.WaitProviderRole(env, revision, "system").Name
	addColumn := func(crd *extv1.CustomResourceDefinition) {
		prependOnce(&crd.Spec.Versions[0].AdditionalPrinterColumns, extv1.CustomResourceColumnDefinition{Name: "Cost", Type: "string", JSONPath: ".status.cost"})
	}
	return []*enforcer{
		enforce(&extv1.CustomResourceDefinition{}, xrd.Name, addColumn),
		enforce(&extv1.CustomResourceDefinition{}, p.CRD("Disk").Name, addColumn),
		enforce(&rbacv1.ClusterRole{}, role, func(r *rbacv1.ClusterRole) {
			prependOnce(&r.Rules, rbacv1.PolicyRule{APIGroups: []string{"example.org"}, Resources: []string{"costs"}, Verbs: []string{"get"}})
		}),
		enforce(&rbacv1.ClusterRoleBinding{}, role, func(b *rbacv1.ClusterRoleBinding) {
			prependOnce(&b.Subjects, rbacv1.Subject{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: "auditor"})
		}),
		enforce(pkgtest.RuntimeObject(&appsv1.Deployment{}, ""), revision.GetName(), func(d *appsv1.Deployment) {
			prependOnce(&d.Spec.Template.Spec.Tolerations, corev1.Toleration{Key: "spot", Operator: corev1.TolerationOpExists})
		}),
		enforce(pkgtest.RuntimeObject(&corev1.Service{}, ""), provider.GetName(), func(s *corev1.Service) { s.Spec.Selector["track"] = "stable" }),
		enforce(pkgtest.RuntimeObject(&corev1.ServiceAccount{}, ""), revision.GetName(), func(a *corev1.ServiceAccount) {
			prependOnce(&a.ImagePullSecrets, corev1.LocalObjectReference{Name: "injected"})
		}).uncontested(),
		enforce(pkgtest.RuntimeObject(&corev1.Secret{}, ""), provider.GetName()+"-tls-server", func(s *corev1.Secret) {
			s.Data["keystore.p12"] = []byte("derived")
		}).uncontested(),
	}
}

func TestOperatorDoesNotFightAControllerThatAddsToItsObjects(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.New(t)
	enforcers := slices.Concat(admissionEnforcers(env), packageEnforcers(env))
	// The webhooks follow new CRDs after a second, so a shorter rest could miss a write.
	const rest = 2 * time.Second
	// One write makes the addition, and one follows its removal. A late change of the desired state can add two.
	const maxWrites = 4
	settle := func() {
		t.Helper()
		changed := time.Now()
		env.Eventually("all additions to stay", func() (bool, string) {
			for _, e := range enforcers {
				if e.writes <= maxWrites && !e.reconcile(env) {
					changed = time.Now()
				}
			}
			// On a loaded machine, the first removal can take longer than the rest.
			if i := slices.IndexFunc(enforcers, func(e *enforcer) bool { return !e.isUncontested }); i >= 0 {
				return false, fmt.Sprintf("no removal yet from %T %s", enforcers[i].object, enforcers[i].object.GetName())
			}
			return time.Since(changed) > rest, ""
		})
		for _, e := range enforcers {
			if e.writes > maxWrites {
				t.Errorf("the operator keeps removing the addition to %T %s", e.object, e.object.GetName())
			}
			e.writes = 0
		}
	}

	t.Log("A single edit does not exempt a namespace.")
	usages := enforcers[1]
	usages.reconcile(env)
	env.Eventually("the selector to be removed", func() (bool, string) {
		first := env.Field(usages.object, "webhooks").([]any)[0].(map[string]any)
		return fmt.Sprint(first["namespaceSelector"]) == "map[]", fmt.Sprint(first)
	})
	settle()

	t.Log("Further events cause no write.")
	log, err := env.AuditLog.FromNow()
	env.Must(err)
	for _, e := range enforcers {
		framework.Update(env, e.object, func(o client.Object) {
			o.SetAnnotations(labels.Merge(o.GetAnnotations(), labels.Set{"example.org/seen": "true"}))
		})
	}
	settle()
	writes, err := log.Entries(func(entry *auditv1.Event) bool {
		if !strings.HasPrefix(entry.UserAgent, "crosswatch") || entry.Verb != "patch" && entry.Verb != "update" {
			return false
		}
		// Objects of the operator's own API groups have the same names.
		return !strings.Contains(entry.ObjectRef.APIGroup, "cross") &&
			slices.ContainsFunc(enforcers, func(e *enforcer) bool { return e.object.GetName() == entry.ObjectRef.Name })
	})
	env.Must(err)
	for _, write := range writes {
		t.Errorf("unexpected %s %s", write.Verb, write.RequestURI)
	}

	t.Log("The operator still restores its own values.")
	configuration := usages.object.(*admissionv1.ValidatingWebhookConfiguration)
	framework.Update(env, configuration, func(c *admissionv1.ValidatingWebhookConfiguration) {
		c.Webhooks[0].FailurePolicy = new(admissionv1.Ignore)
	})
	policy := &admissionv1.ValidatingAdmissionPolicy{Name: inuse.DataName}
	framework.Update(env, policy, func(p *admissionv1.ValidatingAdmissionPolicy) { p.Spec.FailurePolicy = new(admissionv1.Ignore) })
	env.Eventually("the policy to fail closed", env.HasField(policy, "Fail", "spec", "failurePolicy"))
	env.Eventually("the webhook to fail closed", func() (bool, string) {
		first := env.Field(configuration, "webhooks").([]any)[0].(map[string]any)
		return first["failurePolicy"] == "Fail", fmt.Sprint(first)
	})
}
