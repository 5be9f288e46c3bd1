#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# Installs the named control plane binaries into bin/k8s:
#
#   hack/controlplane/build.sh etcd kube-apiserver kubectl [kube-controller-manager]
#
# Up-to-date binaries are skipped. The script first tries, with a short timeout, to download the
# envtest binaries. It builds the rest from the modules in the adjacent go.mod.
#
#   CONTROLPLANE=build     never downloads
#   CONTROLPLANE=download  never builds what can be downloaded
#   KUBEBUILDER_ASSETS     a directory of the caller's own binaries: only a
#                          kube-controller-manager that it lacks is built
set -euo pipefail

envtest_version=1.37.0 # the published version closest to k8s.io/kubernetes in go.mod
envtest_index=https://raw.githubusercontent.com/kubernetes-sigs/controller-tools/v0.23.0/envtest-releases.yaml
download_seconds=15

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../.." && pwd)
bin=$root/bin/k8s
mode=${CONTROLPLANE:-}
work=
child=

info() { echo "controlplane: $*"; }

die() {
	echo "controlplane: $*" >&2
	exit 1
}

# Stop child processes on exit.
cleanup() {
	if [[ -n $child ]]; then kill "$child" 2>/dev/null || true; fi
	if [[ -n $work ]]; then rm -rf "$work"; fi
}
trap cleanup EXIT
trap 'exit 130' INT TERM

# The Makefile's settings, so that the operator reuses the packages compiled here. See also sync.sh.
export CGO_ENABLED=0 GOFLAGS="${GOFLAGS:-$(go env GOFLAGS)} -trimpath"

pinned_version() { # module
	awk -v module="$1" '$1 == module && $2 ~ /^v/ { print $2 }' "$here/go.mod"
}

kubernetes_version=$(pinned_version k8s.io/kubernetes)
download_stamp="download $envtest_version"

# Only a new version of Kubernetes or etcd is worth a rebuild, not one of their dependencies.
has_pinned_version() { # name
	local module version
	read -r module version < <(go version -m "$bin/$1" | awk '$1 == "mod" { print $2, $3 }') &&
		[[ $version == "$(pinned_version "$module")" ]]
}

# A binary is current if its stamp is one that the mode accepts.
current() { # name
	local stamp
	[[ -x $bin/$1 && -f $bin/.stamp/$1 ]] || return 1
	stamp=$(<"$bin/.stamp/$1")
	case $stamp in
	build*) [[ $mode != download || $1 == kube-controller-manager ]] && has_pinned_version "$1" ;;
	"$download_stamp") [[ $mode != build ]] ;;
	*) return 1 ;;
	esac
}

stamp() { # name, stamp
	mkdir -p "$bin/.stamp"
	echo "$2" >"$bin/.stamp/$1"
}

package_of() {
	case $1 in
	etcd) echo go.etcd.io/etcd/server/v3 ;;
	kube-apiserver | kube-controller-manager | kubectl) echo "k8s.io/kubernetes/cmd/$1" ;;
	*) die "unknown binary \"$1\": choose from etcd, kube-apiserver, kubectl and kube-controller-manager" ;;
	esac
}

# Waits for $child and reports progress every 15 seconds. Returns 124 on timeout.
wait_for_child() { # timeout in seconds (0: none), description, log
	local began=$SECONDS reported=$SECONDS
	while kill -0 "$child" 2>/dev/null; do
		if (($1 > 0 && SECONDS - began >= $1)); then
			kill "$child" 2>/dev/null || true
			wait "$child" 2>/dev/null || true
			child=
			return 124
		fi
		if ((SECONDS - reported >= 15)); then
			reported=$SECONDS
			info "$2: $((SECONDS - began))s so far, $(grep -vc '^go: ' "$3" || true) packages"
		fi
		sleep 0.2
	done
	local status=0
	wait "$child" || status=$?
	child=
	return "$status"
}

build() { # name
	local package log=$work/$1.log began=$SECONDS minor=${kubernetes_version#v1.}
	package=$(package_of "$1")
	local version=k8s.io/component-base/version
	info "building $1 from $package"
	go build -C "$here" -v \
		-ldflags="-s -w -X $version.gitVersion=$kubernetes_version -X $version.gitMajor=1 -X $version.gitMinor=${minor%.*}" \
		-o "$bin/$1" "$package" >"$log" 2>&1 &
	child=$!
	wait_for_child 0 "building $1" "$log" || {
		tail -n 20 "$log" >&2
		die "building $1 failed: see above"
	}
	stamp "$1" build
	info "built $1 in $((SECONDS - began))s"
}

# Fetches etcd, kube-apiserver and kubectl; setup-envtest verifies the archive
# against the checksum in the index, whose version is pinned as well.
download() {
	local log=$work/download.log found name
	go build -C "$root/hack/tools" -v -ldflags='-s -w' -o "$work/setup-envtest" \
		sigs.k8s.io/controller-runtime/tools/setup-envtest >"$log" 2>&1 &
	child=$!
	wait_for_child 0 "building setup-envtest" "$log" || {
		info "setup-envtest does not build$(reason "$log")"
		return 1
	}
	info "downloading the envtest binaries $envtest_version, ${download_seconds}s at most"
	"$work/setup-envtest" use "$envtest_version" \
		--bin-dir "$bin/.envtest" --index "$envtest_index" -p path >"$work/found" 2>"$log" &
	child=$!
	wait_for_child "$download_seconds" downloading "$log" || {
		info "download failed$(reason "$log")"
		return 1
	}
	found=$(<"$work/found")
	for name in etcd kube-apiserver kubectl; do
		install -m 0755 "$found/$name" "$bin/$name"
		stamp "$name" "$download_stamp"
	done
	info "downloaded etcd, kube-apiserver and kubectl"
}

reason() { # log
	local last
	last=$(grep -v '^[[:space:]]*$' "$1" | tail -n 1 || true)
	[[ -z $last ]] || echo ": ${last:0:200}"
}

missing() { # names
	local name
	for name; do
		current "$name" || echo "$name"
	done
}

main() {
	local todo=() name
	case $mode in
	'' | build | download) ;;
	*) die "CONTROLPLANE=$mode: set it to build or to download, or leave it unset" ;;
	esac
	for name; do package_of "$name" >/dev/null; done
	[[ $# -gt 0 ]] || die "specify the binaries, for example: $0 etcd kube-apiserver kubectl"

	mkdir -p "$bin"
	if [[ -n ${KUBEBUILDER_ASSETS:-} && ! $KUBEBUILDER_ASSETS -ef $bin ]]; then
		# Use the caller's binaries unchecked. They rarely include kube-controller-manager.
		[[ " $* " == *" kube-controller-manager "* && ! -x $KUBEBUILDER_ASSETS/kube-controller-manager ]] || return 0
		set -- kube-controller-manager
	fi

	read -r -d '' -a todo < <(missing "$@") || true
	[[ ${#todo[@]} -gt 0 ]] || return 0
	work=$(mktemp -d)

	if [[ $mode != build && ${todo[*]} != kube-controller-manager ]]; then
		if download; then
			read -r -d '' -a todo < <(missing "$@") || true
		elif [[ $mode == download ]]; then
			die "CONTROLPLANE=download: allow access to github.com, or unset it to build from source"
		fi
	fi
	[[ ${#todo[@]} -gt 0 ]] || return 0

	info "${#todo[@]} to build from source: about ten minutes for all on two cores, once"
	for name in "${todo[@]}"; do build "$name"; done
	info "ready in bin/k8s after ${SECONDS}s"
}

main "$@"
