// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package managed

import (
	"sync"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
)

// syncedCRDs holds the metadata and status of each CRD as they were when it last had its MRD's spec.
// It saves reading and comparing two schemas at every event. It is safe for concurrent use.
type syncedCRDs struct {
	byName sync.Map // MRD name to syncedCRD
}

type syncedCRD struct {
	crd        *extv1.CustomResourceDefinition // without its spec
	specDigest string                          // of the MRD
}

// get returns a copy of the CRD that had the spec of the cached MRD, or nil.
func (s *syncedCRDs) get(mrd *extv1alpha1.ManagedResourceDefinition) *extv1.CustomResourceDefinition {
	value, _ := s.byName.Load(mrd.Name)
	if last, ok := value.(syncedCRD); ok && last.specDigest == mrd.SpecDigest {
		return last.crd.DeepCopy()
	}
	return nil
}

// set records that the CRD has the spec of the cached MRD.
func (s *syncedCRDs) set(mrd *extv1alpha1.ManagedResourceDefinition, crd *extv1.CustomResourceDefinition) {
	s.byName.Store(mrd.Name, syncedCRD{crd: &extv1.CustomResourceDefinition{ObjectMeta: crd.ObjectMeta, Status: crd.Status}, specDigest: mrd.SpecDigest})
}

func (s *syncedCRDs) forget(name string) { s.byName.Delete(name) }
