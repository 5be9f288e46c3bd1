#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# Runs the benchmark in $1 for make bench, whose variables arrive in the environment. Use an idle
# machine. See docs/development for the methods.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

list() {
	cat <<-END
		platform     WORKLOADS=xrs,chain,wide,provider, locally or on the engine in CLUSTER (15 minutes)
		chart        A chart and a table of the platform results in the files RESULTS
		micro        Go benchmarks that match RUN=., with their allocations
		tracker      The tracker's memory, event matching, updates and contention (2 minutes)
		e2e          The operator against a baseline controller (16 minutes plus two idle periods of IDLE=5m)
		claim        The part of e2e that measures propagation to a claim (1 minute)
		propagation  The part of e2e that measures propagation to one XR (1 minute)
		scale        Large selections, wide XRs and memory (30 minutes)
		rollout      A rollout to XRS=1000 XRs against a switch without a policy
		stores       Memory per store mode with 2,000 Secrets and 100,000 ConfigMaps (3 minutes)
		deletions    The deletion webhook's latency with 100,000 tracked XRs (2 minutes)
		schema       The time and memory of checking an XRD change against 2,000 XRs (1 minute)
		query        Dependents among 100,000 tracked XRs, and a diff of 1,000 XRs
		packages     The install time and memory of a provider with 1,000 definitions (3 minutes)
		operations   A WatchOperation's latency, and the heap over 10,000 Operations (5 minutes)
		scheduling   A serial burst, and propagation while another namespace floods the operator (1 minute)
		burst        The scheduler example's burst, 20 times, with restarts and other faults (3 minutes)
	END
}

bench() { # arguments of test/bench
	go build -o bin/bench ./test/bench
	bin/bench "$@"
}

operator() { # arguments of test/bench
	make --no-print-directory build controlplane
	bench "$@"
}

measure() { # pattern of test names, then flags of the test binary
	make --no-print-directory controlplane
	# Without GOGC, the API server of a test would collect garbage less often than a real one.
	MEASURE=1 GOGC=${GOGC:-100} go test -tags exclusive,e2e -vet=off -count 1 -timeout 30m -v -run "$1" \
		$(grep -rlE "^func ($1)" test | xargs -n1 dirname | sort -u | sed 's|^|./|') "${@:2}"
}

case ${1:-} in
list) list ;;
platform)
	flags=(platform ${XRS:+"--xrs=$XRS"} ${REST:+"--rest=$REST"} ${OUT:+"--out=$OUT"} ${NOTE:+"--note=$NOTE"}
		${BEFORE:+"--before=$BEFORE"} ${PROFILES:+"--profiles=$PROFILES"} ${WORKLOADS:+"--workloads=$WORKLOADS"}
		${CHAIN:+"--chain=$CHAIN"} ${WIDTH:+"--width=$WIDTH"} ${CRDS:+"--crds=$CRDS"} ${CRD_COUNT:+"--crd-count=$CRD_COUNT"})
	if [[ -n ${CLUSTER:-} ]]; then
		bench "${flags[@]}" --cluster="$CLUSTER" --audit-log="${AUDIT_LOG:-}" --registry="${REGISTRY:-}" --label="${LABEL:-}"
	else
		go build -o bin/bench-provider ./examples/packages/cmd/provider
		operator "${flags[@]}"
	fi
	;;
chart)
	read -ra files <<<"${RESULTS:?set it to the result files of the platform benchmark}"
	bench chart ${OUT:+"--out=$OUT"} "${files[@]}"
	;;
micro) go test -run '^$' -bench "${RUN:-.}" -benchmem ./internal/... ./controllers/... ;;
tracker) go test -run '^$' -bench . -benchmem -timeout 30m ./internal/dependency ;;
e2e) operator --steady "${IDLE:-5m}" ;;
claim) operator --claim ;;
propagation) operator --propagation --xrs 100 ;;
scale)
	read -ra flags <<<"${SCALE_FLAGS:-}"
	operator scale ${WORKLOADS:+"--workloads=$WORKLOADS"} ${XRS:+"--xrs=$XRS"} ${WIDTH:+"--width=$WIDTH"} \
		${LIMIT:+"--limit=$LIMIT"} ${SHARDS:+"--shards=$SHARDS"} \
		${BEFORE:+"--before=$BEFORE"} ${OUT:+"--out=$OUT"} ${PROFILES:+"--profiles=$PROFILES"} ${flags[@]+"${flags[@]}"}
	;;
rollout) operator scale --workloads=rollout --xrs="${XRS:-1000}" --width="${WIDTH:-5}" ${PROFILES:+"--profiles=$PROFILES"} ;;
stores) measure 'TestMeasureSecretMemory|TestMeasureConfigMapMemory' ;;
deletions) measure TestMeasureDeletionLatency ;;
schema) measure TestMeasureSchemaGuard ;;
query) measure 'TestMeasureDiff|TestMeasureDependents' ;;
packages) measure TestMeasureLargeProvider ;;
operations) measure TestMeasureOperations ;;
scheduling) measure 'TestMeasureSerialBurst|TestMeasureFloodedPropagation' ;;
burst) measure TestSerialScheduler -burst-rounds 20 ;;
*)
	echo "bench: there is no benchmark \"${1:-}\": set BENCH to one of these:" >&2
	list >&2
	exit 1
	;;
esac
