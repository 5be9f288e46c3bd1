// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

const connectionField = "writeConnectionSecretToRef"

var secretField = regexp.MustCompile(`(?i)secrets?(keyref|refs?|names?)?$`)

// isSecretField matches passwordSecretRef and existingSecret, but not secretIdRef or secretStoreRef. Each reconcile
// calls it for every field, so most keys must not reach the regular expression.
func isSecretField(key string) bool {
	return (strings.Contains(key, "ecret") || strings.Contains(key, "ECRET")) && secretField.MatchString(key)
}

// A SecretUse is a value in an object's spec that may name a Secret. Its namespace is empty if it is unknown.
type SecretUse struct {
	types.NamespacedName

	// Path has the keys that lead to the value, without list indexes, as in "spec.forProvider.passwordSecretRef.name".
	Path string
}

// IsConnection reports whether the object writes its connection details to the Secret.
func (u SecretUse) IsConnection() bool { return u.Path == "spec."+connectionField+".name" }

// IsReference is false for a value such as that of clientSecret, which may be a password. No request or message may
// contain it unless a Secret has that name.
func (u SecretUse) IsReference() bool { return strings.HasSuffix(u.Path, ".name") }

// SecretUses defines which Secrets an object of any kind names: each valid name in or below a secretField, or
// beside the kind Secret. The result is sorted, and is user input.
func SecretUses(obj *unstructured.Unstructured) []SecretUse {
	uses := secretUses([]string{"spec"}, obj.Object["spec"], obj.GetNamespace(), false)
	if name, ok := ConnectionSecret(obj); ok {
		uses = append(uses, SecretUse{name, "spec." + connectionField + ".name"})
	}
	uses = slices.DeleteFunc(uses, func(u SecretUse) bool {
		return len(validation.IsDNS1123Label(cmp.Or(u.Namespace, "any")))+len(validation.IsDNS1123Subdomain(u.Name)) > 0
	})
	slices.SortStableFunc(uses, func(a, b SecretUse) int { return strings.Compare(a.Path, b.Path) })
	return uses
}

func secretUses(path []string, value any, namespace string, namesSecret bool) (found []SecretUse) {
	switch value := value.(type) {
	case string:
		if namesSecret {
			found = append(found, SecretUse{types.NamespacedName{Namespace: namespace, Name: value}, strings.Join(path, ".")})
		}
	case []any:
		for _, item := range value {
			found = append(found, secretUses(path, item, namespace, namesSecret)...)
		}
	case map[string]any:
		metadata, _ := value["metadata"].(map[string]any)
		namespace = cmp.Or(textOf(value, "namespace"), textOf(metadata, "namespace"), namespace)
		for key, field := range value {
			isTypedName := key == "name" && value["kind"] == "Secret"
			if key != "key" && key != "namespace" && key != connectionField {
				found = append(found, secretUses(append(path, key), field, namespace, namesSecret || isTypedName || isSecretField(key))...)
			}
		}
	}
	return found
}

// ManagedSecretUses returns the SecretUses of an MR, and nothing for any other object. The operator follows no
// reference out of a namespace, so those of a namespaced MR stay in it.
func ManagedSecretUses(mr *unstructured.Unstructured) []SecretUse {
	if !IsManaged(mr) {
		return nil
	}
	uses := SecretUses(mr)
	for i := range uses {
		uses[i].Namespace = cmp.Or(mr.GetNamespace(), uses[i].Namespace)
	}
	return uses
}

// NamedSecrets returns each Secret that an MR names and could own. The caller must check OwnsSecret before it changes one.
func NamedSecrets(mr *unstructured.Unstructured) (secrets []types.NamespacedName) {
	for _, use := range ManagedSecretUses(mr) {
		if use.IsReference() && use.Namespace != "" && !slices.Contains(secrets, use.NamespacedName) {
			secrets = append(secrets, use.NamespacedName)
		}
	}
	return secrets
}

// OwnsSecret reports whether the Secret lists the MR as an owner, and has no other controller that
// would keep it. Upjet gives the Secret of a generated password an owner, but no controller.
func OwnsSecret(mr, secret metav1.Object) bool {
	isMR := func(owner metav1.OwnerReference) bool { return owner.UID == mr.GetUID() }
	if controller := metav1.GetControllerOfNoCopy(secret); controller != nil {
		return isMR(*controller)
	}
	return slices.ContainsFunc(secret.GetOwnerReferences(), isMR)
}

// IsSecret reports whether the object is a Kubernetes Secret.
func IsSecret(obj *unstructured.Unstructured) bool {
	return obj.GroupVersionKind().GroupKind() == schema.GroupKind{Kind: "Secret"}
}

// DeclaredSecret returns the name of a Secret, or of the one in the manifest of a provider-kubernetes Object. It
// returns false for any other object.
func DeclaredSecret(obj *unstructured.Unstructured) (types.NamespacedName, bool) {
	secret := cmp.Or(manifest(obj), obj)
	return types.NamespacedName{Namespace: cmp.Or(secret.GetNamespace(), obj.GetNamespace()), Name: cmp.Or(secret.GetName(), obj.GetName())}, IsSecret(secret)
}

// SecretOf returns the DeclaredSecret if deleting the object deletes that.
func SecretOf(obj *unstructured.Unstructured) (types.NamespacedName, bool) {
	name, isSecret := DeclaredSecret(obj)
	return name, isSecret && !Orphans(obj)
}

// GeneratedSecret returns the Secret that a controller writes for the object, and that is deleted with it: the
// connection Secret of an MR, an XR or a claim, or the target of an ExternalSecret.
func GeneratedSecret(obj *unstructured.Unstructured) (types.NamespacedName, bool) {
	if obj.GroupVersionKind().GroupKind() == (schema.GroupKind{Group: "external-secrets.io", Kind: "ExternalSecret"}) {
		name := types.NamespacedName{Namespace: obj.GetNamespace(), Name: cmp.Or(specString(obj, "target", "name"), obj.GetName())}
		return name, cmp.Or(specString(obj, "target", "creationPolicy"), "Owner") == "Owner"
	}
	name, ok := ConnectionSecret(obj)
	_, isClaim := xr.BoundXR(obj)
	return name, ok && (IsManaged(obj) || xr.IsComposite(obj) || isClaim)
}

// CopyOf returns the team's copy of a kept Secret. Its name changes only with the source's UID or data, so a repeat
// adds nothing. It is Opaque, because a provider adopts a connection Secret that has no controller.
func CopyOf(secret *unstructured.Unstructured, team string) *unstructured.Unstructured {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %q", secret.GetUID(), secret.Object["data"]))
	saved := &unstructured.Unstructured{Object: map[string]any{"type": string(corev1.SecretTypeOpaque), "data": secret.Object["data"]}}
	saved.SetGroupVersionKind(secret.GroupVersionKind())
	saved.SetNamespace(secret.GetNamespace())
	saved.SetName(fmt.Sprintf("%s-%x", strings.TrimRight(fmt.Sprintf("%.240s", secret.GetName()), "."), sum[:6]))
	labels := map[string]string{xr.LabelKeptFor: string(xr.KeptPermanently), xr.LabelLeftover: "true"}
	if team != "" {
		labels[v1.LabelClaimNamespace] = team
	}
	saved.SetLabels(labels)
	return saved
}
