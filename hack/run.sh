#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# Runs bin/crosswatch on this host, with the additional flags in $FLAGS. The arguments are the
# kubectl command.
set -euo pipefail

die() {
	echo "run: $*" >&2
	exit 1
}

# The operator itself looks for Crossplane only in crossplane-system.
crossplane=$("$@" get leases --all-namespaces --field-selector metadata.name=crossplane-leader-election-core -o name)
[[ -z $crossplane ]] || die "this cluster has a Crossplane installation: use another cluster"

# Scaling the Deployment to zero is not enough, because its fail-closed webhooks stay registered.
deployed=$("$@" get deployments,validatingwebhookconfigurations --all-namespaces --selector app.kubernetes.io/name=crosswatch -o name)
[[ -z $deployed ]] || die "this cluster has Crosswatch's Deployment or webhook configurations: use another cluster"

crd=$("$@" get crd watchpolicies.crosswatch.io --ignore-not-found -o name)
[[ -n $crd ]] || die "this cluster lacks the CRDs: run make install"

namespace=$("$@" get namespace crossplane-system --ignore-not-found -o name)
[[ -n $namespace ]] || "$@" create namespace crossplane-system

context=$("$@" config view --minify -o jsonpath='{.current-context}')
cat >&2 <<EOF
run: starting the operator in context $context, with your credentials and without webhooks.
run: the operator cannot reach function pods from this host. Start each function here with --insecure, and run:
run:   kubectl annotate function/NAME render.crossplane.io/runtime=Development render.crossplane.io/runtime-development-target=localhost:9443
run: see CONTRIBUTING.md#running-the-operator-locally.
EOF

# The kubeconfig comes from kubectl, so that a --context in its command also applies to the operator.
# Leader election keeps a second operator from reconciling the same XRs. The policy that keeps the
# namespace is disabled, because make uninstall does not delete it.
exec bin/crosswatch --kubeconfig <("$@" config view --minify --flatten) --leader-elect --keep-namespace=false \
	--allow-development-functions --health-probe-bind-address=0 --log-format=console ${FLAGS:-}
