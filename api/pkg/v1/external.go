// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AnnotationDigestParent marks a Function that was created only to list external revisions. The
// operator deletes such a Function with the last of them.
const AnnotationDigestParent = "crosswatch.io/digest-parent"

// IsDigestID reports whether a function ID is an image. A function ID identifies what a pipeline step
// calls: it is the name of a Function, or the result of DigestID.
func IsDigestID(id string) bool { return strings.Contains(id, "@") }

// DigestID returns the function ID of repository[:tag]@digest, which is also the spec.image of its
// external revision. It returns "" if the image has no digest.
func DigestID(image string) string {
	name, digest, ok := strings.Cut(image, "@")
	if !ok {
		return ""
	}
	host, path, _ := strings.Cut(name, "/")
	path, _, _ = strings.Cut(path, ":")
	if host == "docker.io" {
		host = "index.docker.io" // Crossplane hashes this form.
	}
	return host + "/" + path + "@" + digest
}

// FunctionName returns the name of the Function that a function ID belongs to. The digests of
// different repositories can belong to the same Function.
func FunctionName(id string) string {
	repository, _, ok := strings.Cut(id, "@")
	if !ok {
		return id
	}
	_, path, _ := strings.Cut(repository, "/")
	return DNSLabel(path)
}

// ExternalRevisionName returns the name that Crossplane 2.5 gives the revision of a DigestID.
func ExternalRevisionName(id string) string {
	sum := sha256.Sum256([]byte(id))
	return DNSLabel(fmt.Sprintf("%.50s-%x", FunctionName(id), sum[:6]))
}

// IsPipelineOwner reports whether an owner is a CompositionRevision or an Operation.
func IsPipelineOwner(owner metav1.OwnerReference) bool {
	return owner.Kind == "CompositionRevision" || owner.Kind == "Operation"
}

// IsExternal reports whether the revision exists for the pipelines that name its digest, and not for
// a spec.package. A restore can remove the owners of any revision, and then only the name differs.
func IsExternal(revision Revision) bool {
	if revision.PackageKind() != Functions || metav1.GetControllerOfNoCopy(revision) != nil {
		return false
	}
	if slices.ContainsFunc(revision.GetOwnerReferences(), IsPipelineOwner) {
		return true
	}
	id := DigestID(revision.CommonSpec().Image)
	return id != "" && revision.GetName() == ExternalRevisionName(id)
}

// FunctionID returns the ID of the function that the revision serves; see IsDigestID.
func (r *FunctionRevision) FunctionID() string {
	if IsExternal(r) {
		return DigestID(r.Spec.Image)
	}
	return r.Labels[LabelParentPackage]
}
