#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# Sets the modules that the control plane has in common with the operator to the operator's
# versions. Go reuses a compiled package only if it and all its imports have the same versions.
# If Kubernetes needs a newer version, Go restores it: upgrade the operator's instead.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

awk '$2 ~ /^v[0-9]/ {
	if (NR == FNR) operator[$1] = $2
	else if ($1 in operator) print "-require=" $1 "@" operator[$1]
}' ../../go.mod go.mod | xargs go mod edit
go list -mod=mod -deps tool >/dev/null # updates go.sum
