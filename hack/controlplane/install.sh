#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# Replaces a directory with control plane binaries, unless it is up to date. Run it with make
# controlplane, which sets the compiler flags that the operator uses too.
#
#   hack/controlplane/install.sh $PWD/bin/k8s etcd kube-apiserver kubectl [kube-controller-manager]
#
# The binaries come from KUBEBUILDER_ASSETS if it is set, and otherwise from the first source that
# works. A binary that the source lacks is compiled for the API server's version of Kubernetes,
# because the garbage collectors of two versions send different requests.
#
#   KUBERNETES=1.30      selects a minor version instead of the source's default
#   CONTROLPLANE=source  tries only this source: envtest, conda or source
#   ENVTEST_INDEX=URL    replaces the index of envtest's releases, for example with a mirror's
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

envtest_default=1.37.0
envtest_index=${ENVTEST_INDEX:-https://raw.githubusercontent.com/kubernetes-sigs/controller-tools/v0.23.0/envtest-releases.yaml}
conda_default=1.34.3
pinned_version=$(awk '$1 == "k8s.io/kubernetes" { print substr($2, 2) }' "$here/go.mod")
stall_seconds=15

minor=${KUBERNETES:-}
assets=${KUBEBUILDER_ASSETS:-}
sources=${CONTROLPLANE:-envtest conda source}

info() { echo "controlplane: $*"; }

die() {
	info "$@" >&2
	exit 1
}

# Links the binaries that the given directory has.
link_binaries() {
	local name
	for name in etcd kube-apiserver kubectl kube-controller-manager; do
		if [[ -x $1/$name ]]; then ln -sf "$1/$name" "$dir/$name"; fi
	done
}

# A slow download may take as long as it needs. Only one that stalls fails.
download() {
	curl --fail --location --connect-timeout $stall_seconds --speed-time $stall_seconds --speed-limit 1 "$@"
}

sha512() {
	if command -v sha512sum >/dev/null; then sha512sum "$1"; else shasum -a 512 "$1"; fi | cut -d ' ' -f 1
}

# Prints the version of the installed API server, such as 1.30.3, or else the version to compile.
kubernetes_version() {
	if [[ -x $dir/kube-apiserver ]]; then
		"$dir/kube-apiserver" --version | sed -E 's/^[^0-9]*([0-9]+\.[0-9]+\.[0-9]+).*/\1/'
	elif [[ -z $minor || $pinned_version == "$minor".* ]]; then
		echo "$pinned_version"
	else
		(cd / && go list -m -f '{{slice .Version 1}}' "k8s.io/kubernetes@v$minor")
	fi
}

# Each from_ function prints a reason and returns nonzero if its source is unavailable. They run in a
# condition, where set -e has no effect.

from_KUBEBUILDER_ASSETS() {
	[[ -x $assets/kube-apiserver ]] || die "KUBEBUILDER_ASSETS=$assets has no kube-apiserver: correct or unset it"
	link_binaries "$(cd "$assets" && pwd)"
}

from_envtest() {
	local version=$envtest_default index archive checksum url
	index=$(download --silent --show-error "$envtest_index") || return
	if [[ -n $minor ]]; then
		version=$(sed -n "s/^ *v\($minor\.[0-9]*\):$/\1/p" <<<"$index" | sort -t . -k 3n | tail -n 1)
	fi
	archive=envtest-v${version:-$minor}-$(go env GOHOSTOS)-$(go env GOHOSTARCH).tar.gz
	checksum=$(grep -F -A 2 " $archive:" <<<"$index" | sed -n 's/ *hash: //p')
	url=$(grep -F -A 2 " $archive:" <<<"$index" | sed -n 's/ *selfLink: //p')
	if [[ -z $url ]]; then
		info "$envtest_index does not list $archive"
		return 1
	fi
	download --progress-bar --output "$dir/$archive" "$url" || return
	if [[ $(sha512 "$dir/$archive") != "$checksum" ]]; then
		info "$url does not have the checksum that the index lists"
		return 1
	fi
	tar -xzf "$dir/$archive" -C "$dir" --strip-components=2 || return
	rm "$dir/$archive"
}

# conda-forge has only etcd 3.4.16. The API server does not request watch progress from that version,
# so reads from its watch cache time out. etcd is therefore built from source.
from_conda() {
	local version=${minor:-$conda_default} conda
	conda=$(type -P micromamba || type -P mamba || type -P conda)
	if [[ -z $conda ]]; then
		info "micromamba, mamba and conda are not in PATH"
		return 1
	fi
	"$conda" create --yes --quiet --prefix "$dir/conda" --override-channels --channel conda-forge \
		"kubernetes-server=$version" "kubernetes-client=$version" || return
	link_binaries "$dir/conda/bin"
}

from_source() {
	kubernetes_version >/dev/null || return
	info "compiling Kubernetes takes minutes. With micromamba in PATH, it is downloaded if conda-forge has it"
}

# Replaces the directory with the binaries of the first source that works.
choose_source() {
	local source
	for source in $sources; do
		rm -rf "$dir"
		mkdir -p "$dir"
		info "trying $source"
		if "from_$source"; then
			echo "$source" >"$dir/.source"
			return
		fi
	done
	die "cannot install Kubernetes${minor:+ $minor}: allow access to github.com, install micromamba, or set KUBEBUILDER_ASSETS"
}

# Writes a module like the adjacent one, for another version of Kubernetes.
write_module() {
	local version=$1 upstream
	upstream=$(cd / && go list -m -f '{{.GoMod}}' "k8s.io/kubernetes@v$version")
	mkdir -p "$dir/module"
	{
		echo "module controlplane"
		grep '^go ' "$here/go.mod"
		echo "require k8s.io/kubernetes v$version"
		awk -v staged="v0.${version#1.}" '$3 ~ /^\.\/staging\// { print "replace", $1, "=>", $1, staged }' "$upstream"
	} >"$dir/module/go.mod"
}

# The adjacent module compiles faster, because it shares its packages with the operator.
build() {
	local name=$1 module=$here package=k8s.io/kubernetes/cmd/$1 flags=${GOFLAGS:-} version
	version=$(kubernetes_version)
	if [[ $name == etcd ]]; then
		package=go.etcd.io/etcd/server/v3
	elif [[ $pinned_version != "${version%.*}".* ]]; then
		write_module "$version"
		module=$dir/module
		flags+=" -mod=mod"
	elif [[ $name == kube-controller-manager ]]; then
		package=./kube-controller-manager
	fi
	local variable=k8s.io/component-base/version minor_and_patch=${version#1.}
	local ldflags="-X $variable.gitVersion=v$version -X $variable.gitMajor=1 -X $variable.gitMinor=${minor_and_patch%.*}"
	(cd "$module" && GOFLAGS=$flags "$here/../go-build.sh" "$dir/$name" "$ldflags" "$package")
}

[[ $# -gt 1 && $1 =~ ^/.*/bin/k8s[^/]*$ ]] || die "usage: $0 /PATH/bin/k8s BINARY..."
[[ $minor =~ ^(1\.[0-9]+)?$ ]] || die "KUBERNETES=$minor must be a minor version, such as 1.30"
[[ ${CONTROLPLANE:-} =~ ^(envtest|conda|source)?$ ]] || die "CONTROLPLANE=$CONTROLPLANE must be envtest, conda or source"
dir=$1
shift

# A user may point KUBEBUILDER_ASSETS at an earlier installation, which must not be replaced.
if [[ $assets -ef $dir ]]; then assets=; fi
if [[ -n $assets ]]; then sources=KUBEBUILDER_ASSETS; fi

inputs="$envtest_default $conda_default $pinned_version $dir $assets"
is_current() {
	[[ -f $dir/.inputs && -x $dir/kube-apiserver ]] || return
	[[ $(<"$dir/.inputs") == "$inputs" && $sources == *$(<"$dir/.source")* ]]
}
if ! is_current; then
	choose_source
	echo "$inputs" >"$dir/.inputs"
fi
for name; do
	[[ -x $dir/$name ]] || build "$name"
done

version=$("$dir/kube-apiserver" --version)
[[ -z $minor || $version == *v"$minor".* ]] || die "KUBEBUILDER_ASSETS has $version, but KUBERNETES is $minor: unset one of them"
info "using $version from $(<"$dir/.source"), in $dir"
