#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# Fails if the manifests on stdin cannot be deleted safely. The arguments are the kubectl command.
#
# Only the operator removes the finalizers of XRDs, Usages and package revisions. Packages and
# ManagedResourceDefinitions also own CRDs, which the garbage collector would delete with all their
# objects.
set -euo pipefail

kinds='compositeresourcedefinitions|managedresourcedefinitions|(cluster)?usages|watchoperations|(configuration|function|provider)(revision)?s'
crds=$(sed -En "s/^  name: (($kinds)\..*)/\1/p")
status=0
for crd in $crds; do
	installed=$("$@" get crd "$crd" --ignore-not-found -o name)
	[[ -n $installed ]] || continue
	objects=$("$@" get "$crd" --all-namespaces -o name)
	if [[ -n $objects ]]; then
		echo "$objects" >&2
		status=1
	fi
done
if ((status != 0)); then
	echo "Cannot uninstall while these objects exist. Delete them while the operator runs: see docs/start/install.md#uninstall." >&2
fi
exit "$status"
