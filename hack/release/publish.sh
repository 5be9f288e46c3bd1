#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0

# Usage: publish.sh VERSION IMAGE CHARTS [COSIGN_FLAG...]
#
# Pushes the output of make release as IMAGE and CHARTS/crosswatch, and signs it. It signs the digests
# that the pushes return, because a tag could move in between.
set -euo pipefail

version=${1#v} image=$2 charts=$3
sign=(--yes "${@:4}")
release=dist/release
chart=$release/crosswatch-$version.tgz

fail() {
	echo "publish: $*" >&2
	exit 1
}

for tool in cosign crane helm; do
	command -v $tool >/dev/null || fail "cannot find $tool: install the tools in hack/release/tools.yaml"
done
# The chart, install.yaml and the plugin contain the locations that they were built for.
grep -qsF "image: $image" $release/install.yaml && [[ -f $chart ]] ||
	fail "$release was not built for $image: run make release with the same variables"
(cd $release && shasum --check --quiet checksums.txt)

# This comes first, so that nothing is pushed if signing does not work.
cosign sign-blob "${sign[@]}" --bundle=$release/checksums.txt.sigstore.json $release/checksums.txt

image=$(crane push dist/image "$image")
cosign sign "${sign[@]}" --recursive "$image"
for sbom in "$release"/image-linux-*.tar.spdx.json; do
	arch=${sbom##*-}
	manifest=$(crane digest --full-ref --platform="linux/${arch%%.*}" "$image")
	cosign attest "${sign[@]}" --type=spdxjson --predicate="$sbom" "$manifest"
done

# Helm prints the digest to stdout or to stderr, depending on its version.
output=$(helm push "$chart" "oci://$charts" 2>&1) || fail "cannot push $chart: $output"
chart=$charts/crosswatch@$(sed -n 's/^Digest: //p' <<<"$output")
cosign sign "${sign[@]}" "$chart"

printf 'publish: pushed and signed %s\n' "$image" "$chart"
