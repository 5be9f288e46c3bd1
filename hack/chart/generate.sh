#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0

# Writes the manifests that the Helm chart patches. The arguments are a command that builds a
# kustomization.
set -euo pipefail

out=charts/crosswatch/generated

# The CRDs have their own file. The release must not own the Namespace, which holds credentials.
operator_objects() {
	awk 'function flush() { if (!skip) printf "%s%s", (count++ ? "---\n" : ""), object; object = ""; skip = 0 }
		/^---$/ { flush(); next }
		/^kind: (CustomResourceDefinition|Namespace)$/ { skip = 1 }
		!skip { object = object $0 "\n" }
		END { flush() }'
}

"$@" config/crd >$out/crds.yaml
"$@" config/default | operator_objects >$out/default.yaml
"$@" config/overlays/quickstart | operator_objects >$out/query-api.yaml
"$@" config/prometheus >$out/monitoring.yaml
