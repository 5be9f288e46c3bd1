#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# Usage: simulate.sh DURATION COMMAND...
#
# Repeats the command with new seeds until the duration, such as 90s, 30m or 2h, has passed. It starts at
# SEED, or else at a random seed, and stops at the first failure.
set -euo pipefail

if [[ ! $1 =~ ^([0-9]+)([smh])$ ]]; then
	echo "simulate: the duration $1 must be a number followed by s, m or h" >&2
	exit 2
fi
case ${BASH_REMATCH[2]} in
s) unit=1 ;;
m) unit=60 ;;
h) unit=3600 ;;
esac
end=$((SECONDS + 10#${BASH_REMATCH[1]} * unit))
shift

# A round uses consecutive seeds.
for ((seed = ${SEED:-$((RANDOM * 1000))}; SECONDS < end; seed += ${SEEDS:-20})); do
	echo "simulate: SEED=$seed"
	"$@" SEED="$seed"
done
