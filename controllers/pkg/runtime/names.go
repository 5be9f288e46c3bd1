// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// Labels of function runtime objects. The manager caches only the runtime objects that have
// LabelManagedBy set to ManagedBy.
const (
	labelFunction = "pkg.crossplane.io/function"
	labelRevision = "pkg.crossplane.io/revision"

	LabelManagedBy = "app.kubernetes.io/managed-by"
	ManagedBy      = "crosswatch"
)

// CASecretName is the Secret with the CA that signs the certificates of functions and of the
// operator.
const CASecretName = "crossplane-root-ca"

// Container settings that functions built for Crossplane expect.
const (
	containerName   = "package-runtime"
	portName        = "grpc"
	port            = 9443
	certificatesDir = "/tls/server"
)

// revisionHashLength is the number of hex digits in a revision name's suffix.
const revisionHashLength = 12

// revisionName returns the name of the revision for a Function's image, which also names its
// Deployment and Service. The hash includes the Function's name, because the prefix is sanitized
// and truncated and may not be unique.
func revisionName(fn *pkgv1.Function) string { return revisionNameFor(fn.Name, fn.Spec.Package) }

func revisionNameFor(function, image string) string {
	sum := sha256.Sum256([]byte(function + "\x00" + image))
	prefix := strings.ReplaceAll(function, ".", "-")
	if len(validation.IsDNS1035Label(prefix[:1])) > 0 {
		prefix = "f" + prefix
	}
	prefix = prefix[:min(len(prefix), validation.DNS1035LabelMaxLength-revisionHashLength-1)]
	return strings.TrimRight(prefix, "-") + "-" + hex.EncodeToString(sum[:])[:revisionHashLength]
}

// serverSecretName returns the default name of a revision's TLS Secret.
func serverSecretName(revision string) string { return revision + "-tls-server" }

// isValidServiceName reports whether a Service can be named after the Function.
func isValidServiceName(function string) bool { return len(validation.IsDNS1035Label(function)) == 0 }

// dnsNames returns the in-cluster DNS names of a Service.
func dnsNames(service, namespace string) []string {
	return []string{service, service + "." + namespace, service + "." + namespace + ".svc"}
}

// functionOwning returns the name of the Function that controls the object; "" if none does.
func functionOwning(object client.Object) string {
	owner := metav1.GetControllerOfNoCopy(object)
	if owner == nil || owner.Kind != pkgv1.KindFunction || !strings.HasPrefix(owner.APIVersion, pkgv1.GroupVersion.Group+"/") {
		return ""
	}
	return owner.Name
}
