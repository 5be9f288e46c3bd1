#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# usage: remove-conditions.sh CRD...
#
# Removes the conditions that Crossplane would never update, in the current kubectl context:
# Reconciling and Stalled, and Healthy of XRs and claims. Also removes status.crosswatch,
# because the admission policy denies deletions by it for as long as Crosswatch has an XRD in the same group.
# Stop Crosswatch first. The script can be repeated. See docs/migrate/beside-crossplane.md.
set -euo pipefail

crds=${*:?usage: remove-conditions.sh CRD...}

# remove CRD NAMESPACE/NAME HAS_RECORDS TYPE... patches one object, whose conditions have the types in that order.
# The patch fails if another client has moved a condition since it was read.
remove() {
	local crd=$1 object=$2 index=0 patch='' type path
	[[ $3 == false ]] || patch=',{"op": "remove", "path": "/status/crosswatch"}'
	shift 3
	for type in "$@"; do
		if [[ $type == Reconciling || $type == Stalled || $type == Healthy ]]; then
			path=/status/conditions/$index
			patch+=',{"op": "test", "path": "'$path'/type", "value": "'$type'"}, {"op": "remove", "path": "'$path'"}'
		else
			index=$((index + 1))
		fi
	done
	[[ -z $patch ]] || kubectl patch "$crd" "${object#*/}" --namespace="${object%/*}" --subresource=status --type=json --patch="[${patch#,}]"
}

# A function can choose any type, so urlquery makes it one word. A failure does not stop the other objects.
line='{{or .metadata.namespace ""}}/{{.metadata.name}} {{if .status.crosswatch}}true{{else}}false{{end}}{{range .status.conditions}} {{or .type "-" | urlquery}}{{end}}'
failed=0
for crd in $crds; do
	objects=$(kubectl get "$crd" --all-namespaces -o go-template="{{range .items}}$line{{println}}{{end}}") || { failed=1 && continue; }
	while read -r -a words; do
		((${#words[@]} == 0)) || remove "$crd" "${words[@]}" || failed=1
	done <<<"$objects"
done
((failed == 0)) || echo "Some objects may still have the conditions: see the errors above, and run $0 again." >&2
exit $failed
