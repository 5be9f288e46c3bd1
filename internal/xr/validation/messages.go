// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// MessageCRDNotControlled explains why an XRD cannot use an existing CRD. It must not advise
// deleting the CRD, which would delete all of its objects.
func MessageCRDNotControlled(k xcrd.Kind, crd metav1.Object) string {
	return fmt.Sprintf("CRD %q has another owner or was not generated from this XRD: choose another group or name for the %s kind", crd.GetName(), k.Noun())
}

// MessageCRDNotGenerated describes an error returned by xcrd.Kind.CRD.
func MessageCRDNotGenerated(err error) string { return "cannot generate the CRD: " + err.Error() }

// MessageCRDRejected reports why the API server rejected the named CRD.
func MessageCRDRejected(crd, reason string) string {
	return fmt.Sprintf("the API server rejected CRD %q: %s", crd, reason)
}
