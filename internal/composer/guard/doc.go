// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package guard has the rules for using or overwriting one version of one object. They are pure functions, and
// several stages share them: observe and plan apply them to the observed version, and execute applies them
// again to the version on which its write is conditional.
package guard
