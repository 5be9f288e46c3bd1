#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# Copies an XRD, its Compositions and their revisions from one API group to another, in the current
# kubectl context. It replaces the target group's Compositions of that kind, and can be repeated.
# See docs/migrate/beside-crossplane.md.
set -euo pipefail

if (($# != 3)) || [[ $2 == "$3" ]]; then
	echo "usage: $0 XRD FROM_GROUP TO_GROUP" >&2
	exit 2
fi
xrd=$1 from=$2 to=$3

controller=$(kubectl get "crd/$xrd" -o jsonpath='{.metadata.ownerReferences[?(@.controller==true)].apiVersion}')
if [[ $controller != "$from"/* ]]; then
	echo "CRD $xrd is not controlled by an XRD of $from: check the order of the two groups" >&2
	exit 1
fi
kind=$(kubectl get "crd/$xrd" -o jsonpath='{.spec.group}/{.spec.names.kind}')

# Every Composition has a history limit by default, but Crossplane rejects the field before 2.5.
limit=$(kubectl get "crd/compositions.$to" -o jsonpath='{..unusedRevisionHistoryLimit}')
spec='{}'
if [[ -z $limit ]]; then spec='{"unusedRevisionHistoryLimit": null}'; fi

# compositions GROUP prints the names of the group's Compositions for the XR kind.
compositions() {
	kubectl get "compositions.$1" -o jsonpath='{range .items[*]}{.metadata.name}/{.spec.compositeTypeRef.apiVersion}/{.spec.compositeTypeRef.kind}{"\n"}{end}' |
		awk -F/ -v kind="$kind" '$2 "/" $4 == kind { print $1 }'
}

# copy RESOURCE NAME OWNERS copies one object, with OWNERS as its owner references in JSON.
copy() {
	local object manager=kubectl
	object=$(kubectl get "$1.v1.$from/$2" -o json)
	# The manager kubectl would rewrite this annotation, which is part of a revision's hash.
	if [[ $object == *'"kubectl.kubernetes.io/last-applied-configuration"'* ]]; then manager=kubectl-client-side-apply; fi
	printf '%s' "$object" |
		kubectl patch --local -f - -o json --type=merge -p '{"apiVersion": "'"$to"'/v1", "spec": '"$spec"', "status": null, "metadata": {
			"uid": null, "resourceVersion": null, "generation": null, "creationTimestamp": null, "finalizers": null,
			"ownerReferences": '"$3"'}}' |
		kubectl apply --server-side --force-conflicts --field-manager="$manager" -f -
}

# The revisions of an earlier copy would change the order, and its removed fields would remain.
stale=$(compositions "$to")
for name in $stale; do
	kubectl delete "compositions.$to/$name" --cascade=foreground
done

copy compositeresourcedefinitions "$xrd" null
names=$(compositions "$from")
for name in $names; do
	copy compositions "$name" null
	# Crossplane renumbers revisions that it has to adopt, so each copy has its owner from the start.
	owner=$(kubectl get "compositions.$to/$name" -o jsonpath='"apiVersion": "{.apiVersion}", "name": "{.metadata.name}", "uid": "{.metadata.uid}"')
	revisions=$(kubectl get "compositionrevisions.$from" -l "crossplane.io/composition-name=$name" -o jsonpath='{.items[*].metadata.name}')
	for revision in $revisions; do
		copy compositionrevisions "$revision" '[{"kind": "Composition", '"$owner"', "controller": true, "blockOwnerDeletion": true}]'
	done
done
