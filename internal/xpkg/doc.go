// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package xpkg reads Crossplane packages from OCI registries. The image format is specified at
// https://github.com/crossplane/crossplane/blob/main/contributing/specifications/xpkg.md.
//
// A pull applies the ImageConfigs, resolves the tag once, and then verifies and downloads by that
// digest. Registries and images are untrusted: content is parsed only after its digest has been
// checked, and every read has a size limit and a timeout. Parsed content is cached on disk, so an
// installed package uses no memory.
package xpkg
