#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# Waits up to $WAIT for each Deployment and APIService in the manifests on stdin. The arguments are
# the kubectl command.
set -euo pipefail

objects=$("$@" get -f - --no-headers -o custom-columns=:.kind,:.metadata.name,:.metadata.namespace)
while read -r kind name namespace; do
	case $kind in
	Deployment)
		"$@" rollout status "deployment/$name" -n "$namespace" --timeout="$WAIT" && continue
		"$@" get pods -n "$namespace" >&2
		"$@" events -n "$namespace" --types=Warning >&2
		echo "Deployment $name is not ready. See the events above, and kubectl logs -n $namespace deployment/$name." >&2
		exit 1
		;;
	APIService)
		"$@" wait --for=condition=Available "apiservice/$name" --timeout="$WAIT" && continue
		"$@" get "apiservice/$name" >&2
		echo "The API server cannot reach the query API, which blocks the deletion of namespaces. See docs/reference/query-api.md." >&2
		exit 1
		;;
	esac
done < <(sort -r <<<"$objects") # Deployments first, because they serve the APIService.
