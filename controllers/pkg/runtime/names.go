// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/function"
)

// Labels of runtime objects. The manager caches only the Secrets that have LabelManagedBy set to
// ManagedBy, and only the pods that have LabelRevision.
const (
	labelFunction = pkgv1.LabelFunction
	labelProvider = "pkg.crossplane.io/provider"
	LabelRevision = pkgv1.LabelRevision

	LabelManagedBy = "app.kubernetes.io/managed-by"
	ManagedBy      = "crosswatch"
)

// CASecretName is the Secret with the CA that signs the certificates of packages and of the
// operator.
const CASecretName = "crossplane-root-ca"

func isFunction(revision pkgv1.Revision) bool { return revision.PackageKind() == pkgv1.Functions }

// packageLabel returns the label that names the package of a runtime object.
func packageLabel(kind *pkgv1.PackageKind) string {
	if kind == pkgv1.Functions {
		return labelFunction
	}
	return labelProvider
}

// packageOf returns the name of the package that controls the revision or lists it as external, or "".
func packageOf(revision pkgv1.Revision) string {
	if pkgv1.IsExternal(revision) {
		return revision.GetLabels()[pkgv1.LabelParentPackage]
	}
	ref := metav1.GetControllerOfNoCopy(revision)
	if ref == nil || !refersTo(*ref, revision.PackageKind().Name) {
		return ""
	}
	return ref.Name
}

// groupOf identifies the revisions that share runtime objects and replace each other: those that a
// package controls, or one external revision.
func groupOf(revision pkgv1.Revision) string {
	if pkgv1.IsExternal(revision) {
		return revision.GetName()
	}
	return packageOf(revision)
}

// refersTo reports whether ref refers to the kind in the package API group.
func refersTo(ref metav1.OwnerReference, kind string) bool {
	return ref.Kind == kind && strings.HasPrefix(ref.APIVersion, pkgv1.GroupVersion.Group+"/")
}

func serverSecretOf(revision pkgv1.Revision) string {
	return ptr.Deref(revision.RuntimeSpec().TLSServerSecretName, groupOf(revision)+"-tls-server")
}

func clientSecretOf(revision pkgv1.Revision) string {
	return ptr.Deref(revision.RuntimeSpec().TLSClientSecretName, packageOf(revision)+"-tls-client")
}

// serviceNames returns the names of the Services that the revisions of a package share. Webhook
// configurations refer to the package's name, so a name in config adds a second Service.
func serviceNames(revision pkgv1.Revision, s settings) []string {
	name := packageOf(revision)
	if s.ownCertificate {
		name = function.ServiceName(revision.GetName())
	}
	return slices.Compact([]string{name, ptr.Deref(serviceMetadata(s.config).Name, name)})
}

// dnsNames returns the in-cluster DNS names of a Service.
func dnsNames(service, namespace string) []string {
	return []string{service, service + "." + namespace, service + "." + namespace + ".svc"}
}
