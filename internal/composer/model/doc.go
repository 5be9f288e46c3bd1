// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package model has the values that the stages of a reconcile exchange. They are, in order:
//
//	Selection  the XR's Composition and revision
//	Job        the XR and the settings with which it is composed
//	Observed   the XR's objects
//	Desired    what its pipeline returned
//	Plan       the writes to make, or what the plan still needs: Surroundings or a Verification
//	Results    what those writes did
//
// Values holds all of them, and Memory what the next plan needs to know. Kubernetes objects in these
// values are shared with informers, and must not be modified.
package model
