#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# Builds the guest's Debian root disk, kernel and initrd into the directory in the first argument.
# The disk has no Kubernetes binaries or credentials, so all runs can share it.
set -euo pipefail

out=$1
root=$out/root
mkdir -p "$out"
trap 'rm -rf --one-file-system "$root"' EXIT

unshare --mount mmdebstrap --variant=essential \
	--include=linux-image-cloud-amd64,containerd,runc,containernetworking-plugins,iptables,iproute2,kmod,mount \
	trixie "$root" "${DEBIAN_MIRROR:-http://deb.debian.org/debian}"

printf '#!/bin/sh\nmount -o ro /dev/vdb /mnt && exec /mnt/init.sh\n' >"$root/init"
chmod +x "$root/init"
cp "$root"/boot/vmlinuz-* "$out/kernel"
cp "$root"/boot/initrd.img-* "$out/initrd"
mkfs.ext4 -q -F -d "$root" "$out/root.tmp" 10G
mv "$out/root.tmp" "$out/root.img"
