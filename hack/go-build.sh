#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# Runs go build and reports its progress, because a first build is otherwise silent for minutes:
#
#   hack/go-build.sh OUTPUT LDFLAGS PACKAGE...
set -euo pipefail

output=$1
ldflags=$2
shift 2

# This makes the compiler about a tenth faster, and does not affect what it builds.
export GOGC=${GOGC:-400}

total=$(go list -deps -f '{{if .Stale}}{{.ImportPath}}{{end}}' "$@" | awk 'END { print NR }')
echo "build: compiling $total packages for $*"

compiled=0
reported=$SECONDS
go build -v -o "$output" -ldflags="-s -w $ldflags" "$@" 2>&1 | while IFS= read -r line; do
	# go build -v prints one import path for each package. Any other line is an error message.
	if [[ $line == *[[:space:]]* ]]; then
		echo "$line" >&2
		continue
	fi
	compiled=$((compiled + 1))
	if ((SECONDS - reported >= 15)); then
		reported=$SECONDS
		echo "build: $compiled of $total packages after ${SECONDS}s"
	fi
done
