#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# The go test command of gotestsum --rerun-fails, for the packages in PACKAGES:
#
#   hack/rerun.sh FLAG...                              the first run
#   hack/rerun.sh FLAG... '-test.run=^NAME$' PACKAGE   the rerun of a failed test
#
# gotestsum accepts a test that passes once, so a rerun runs it three times. It would also accept a
# package that has crashed, so only a test that test/framework has called possibly flaky runs again.
set -euo pipefail

if [[ ! ${*: -2:1} =~ ^-test\.run=\^(.*)\$$ ]]; then
	read -ra packages <<<"$PACKAGES"
	exec go test -json "${packages[@]}" "$@"
fi
name=${BASH_REMATCH[1]}
package=${*: -1}
grep --quiet "\"Package\":\"$package\".*\"$name has failed, and may be flaky" "$GOTESTSUM_JSONFILE"

# Each run has its own control plane, because a test may leave objects behind. A skipped test has not passed.
status=0
for _ in 1 2 3; do
	events=$(go test -json "$@") || status=1
	echo "$events"
	grep --quiet "\"Action\":\"pass\".*\"Test\":\"$name\"" <<<"$events" || status=1
done
exit $status
