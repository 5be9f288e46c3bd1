// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package inuse

import (
	"fmt"
	"regexp"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// Name is the name of the policy and of its binding.
const Name = "crosswatch-in-use"

const (
	policyKind  = "ValidatingAdmissionPolicy"
	bindingKind = "ValidatingAdmissionPolicyBinding"
)

// isGarbageCollector is a CEL expression. A cluster can run the garbage collector under another name.
// It is then recognized by its resourceVersion precondition, which kubectl does not send.
const isGarbageCollector = `request.userInfo.username in ["system:kube-controller-manager", "system:serviceaccount:kube-system:generic-garbage-collector"] || ` +
	`request.?options.?preconditions.?resourceVersion.hasValue()`

// These CEL expressions recognize Crossplane by its command line, because distributions change
// names, labels and images.
const (
	isPod          = `request.resource.resource == "pods"`
	runsCrossplane = `dyn(object).spec.containers.exists(c, ["core", "start"].all(word, word in c.?command.orValue([]) + c.?args.orValue([])))`
)

func policySpec(group v1.Group, namespace string) *admissionv1.ValidatingAdmissionPolicySpec {
	rules := []admissionv1.NamedRuleWithOperations{
		rule(admissionv1.Delete, extv1.GroupName, "customresourcedefinitions"), rule(admissionv1.Delete, "", "namespaces", namespace),
	}
	// Beside Crossplane, its pods must start, and the CRDs in its groups are not the operator's.
	groups := regexp.QuoteMeta(string(group))
	if group == v1.DefaultGroup {
		groups = `(apiextensions|ops|pkg|protection)\.crossplane\.io`
		rules = append(rules, rule(admissionv1.Create, "", "pods"))
	}
	return &admissionv1.ValidatingAdmissionPolicySpec{
		FailurePolicy: ptr.To(admissionv1.Fail),
		ParamKind:     &admissionv1.ParamKind{APIVersion: admissionv1.SchemeGroupVersion.String(), Kind: bindingKind},
		MatchConstraints: &admissionv1.MatchResources{
			ResourceRules: rules,
			// A Crossplane in another namespace may serve a virtual cluster.
			NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: namespace}},
		},
		Validations: []admissionv1.Validation{{
			Expression: fmt.Sprintf(isPod+` || request.resource.resource != "namespaces" && !oldObject.metadata.name.matches(%q)`, `^[^.]+\.(`+groups+`|crosswatch\.io)$`),
			Reason:     ptr.To(metav1.StatusReasonForbidden),
			Message: "Crosswatch's CRDs and namespace cannot be deleted while XRDs or providers exist, because that would delete XRs and managed resources: " +
				"apply the manifests again if the operator was deleted, and delete the XRDs and providers first if you want to uninstall it",
		}, {
			// The garbage collector deletes the CRDs of an XRD that is deleted in the foreground.
			Expression: fmt.Sprintf(isPod+` || !(`+isGarbageCollector+`) || `+
				`!oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.kind == %q && o.apiVersion.startsWith(%q))`,
				v1.KindCompositeResourceDefinition, string(group)+"/"),
			Reason:  ptr.To(metav1.StatusReasonForbidden),
			Message: "the CRD of an XRD is not garbage collected: Crosswatch deletes it once it has no objects",
		}, {
			Expression: `!(` + isPod + `) || !` + runsCrossplane,
			Reason:     ptr.To(metav1.StatusReasonForbidden),
			Message: "Crossplane cannot start yet, because it would delete the resources that Crosswatch holds and skip its rollouts: " +
				"run 'kubectl crosswatch migrate rollback'",
		}},
	}
}

func rule(operation admissionv1.OperationType, group, resource string, names ...string) admissionv1.NamedRuleWithOperations {
	return admissionv1.NamedRuleWithOperations{ResourceNames: names, RuleWithOperations: admissionv1.RuleWithOperations{
		Operations: []admissionv1.OperationType{operation},
		Rule:       admissionv1.Rule{APIGroups: []string{group}, APIVersions: []string{"v1"}, Resources: []string{resource}},
	}}
}

// bindingSpec makes the binding its own parameter. The API server reloads policies only once per
// second, but it sees at once that a parameter is gone, so an uninstallation need not wait.
func bindingSpec() *admissionv1.ValidatingAdmissionPolicyBindingSpec {
	return &admissionv1.ValidatingAdmissionPolicyBindingSpec{
		PolicyName:        Name,
		ParamRef:          &admissionv1.ParamRef{Name: Name, ParameterNotFoundAction: ptr.To(admissionv1.AllowAction)},
		ValidationActions: []admissionv1.ValidationAction{admissionv1.Deny},
	}
}
