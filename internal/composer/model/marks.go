// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Marked has the objects from which an XR decides on its Marks.
type Marked struct {
	Rules *protection.Rules
	// Resources has the XR's objects, whatever controls them. Complete is true if it lacks none that may have data.
	Resources []*Observation
	Complete  bool
	// Secrets has those that the XR's resources name, and the kept ones that it composes or keeps.
	Secrets []UsedSecret
	// Rivals has the UIDs of the resources whose external resource must outlast the XR, each with the Relation to the
	// managed resource outside the root XR that causes that.
	Rivals map[types.UID]protection.Relation
	// Suspects has the resources whose rival is still Unknown after both providers have reported what they manage.
	Suspects []*Observation
	// Exposed has managed resources of other XRs, for which one of this XR is such a cause, and that lack their label.
	Exposed []*Observation
	// Err is set if Secrets or Rivals may be incomplete.
	Err error
	// Related lists the objects that were read.
	Related []dependency.Reference
	// EndsTeardown is true if a deleting XR is about to leave its resources to the garbage collector.
	EndsTeardown bool
}

// A UsedSecret is a Secret, or a provider-kubernetes Object that deletes one.
type UsedSecret struct {
	*Observation

	// Users has the XR's managed resources that name the Secret.
	Users []*Observation
	// Owners has the XRs and composed resources that own it or have created it. It is empty unless a label is missing.
	Owners []*Observation
}

// Marks are what admission and the garbage collector must find when no reconcile precedes a deletion.
type Marks struct {
	ProtectedData xr.ProtectedData
	// Labels mark the Secrets and the shared managed resources, Notices the Exposed ones, and Guards the resources of
	// a Pipeline teardown. Releases delete the resources that a hold has paused, once all of those have succeeded.
	Labels, Notices, Guards, Releases []Step
	// Warnings are about the resources that may have found another XR's external resource.
	Warnings []pipeline.Result
}

// A Takeover is a kept Secret that an XR starts to use.
type Takeover struct {
	Secret *Observation
	// User is the resource that names the Secret, or the Secret itself if the XR publishes it.
	User dependency.Reference
	// Copy is nil unless the XR may overwrite data of which no copy exists.
	Copy *unstructured.Unstructured
	// Approved is true if the Secret is another team's, and an administrator has given it to the XR.
	Approved bool
}
