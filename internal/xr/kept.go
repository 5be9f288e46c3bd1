// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

const (
	// LabelKeptFor marks a Secret that must outlast its owners, because it may have the password of an external
	// resource that stays. Its value is KeptPermanently, or the UID of the one managed resource that can remove it.
	// With its own UID, it marks a managed resource whose external resource may also be managed outside its root XR.
	LabelKeptFor = "crosswatch.io/kept-for"
	// KeptPermanently is the value of a LabelKeptFor that nothing removes.
	KeptPermanently types.UID = "permanent"
	// LabelLeftover is "true" on a kept Secret that is detached, and that no XR uses. Only users read it.
	LabelLeftover = "crosswatch.io/leftover"
)

// KeptFor returns the value of LabelKeptFor, or "".
func KeptFor(obj *unstructured.Unstructured) types.UID {
	keeper := types.UID(nestedString(obj.Object, "metadata", "labels", LabelKeptFor))
	for uid := range keptEntries(obj) {
		keeper = KeptAlsoFor(keeper, uid)
	}
	return keeper
}

// KeptAlsoFor returns the value of LabelKeptFor once the managed resource needs a Secret that has the current one.
func KeptAlsoFor(current, mr types.UID) types.UID {
	if current == "" || current == mr {
		return mr
	}
	return KeptPermanently
}

// TeamOf returns the team of an XR or a composed resource: the namespace of its claim, or else its own. It is empty
// under a cluster-scoped XR without a claim. A kept Secret records its team in v1.LabelClaimNamespace.
func TeamOf(obj *unstructured.Unstructured) string {
	return cmp.Or(nestedString(obj.Object, "metadata", "labels", v1.LabelClaimNamespace), obj.GetNamespace())
}
