#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# The guest's init process. node.sh mounts this directory at /mnt, with binaries and credentials.
set -euo pipefail
if (($$ != 1)); then
	echo "init.sh must run only as the init process of the guest" >&2
	exit 1
fi
export PATH=/usr/sbin:/usr/bin
cd /mnt

mount --make-rshared /
mount -t cgroup2 none /sys/fs/cgroup
modprobe -a overlay br_netfilter nf_conntrack
echo 1 >/proc/sys/net/ipv4/ip_forward
echo guest >/proc/sys/kernel/hostname
echo '127.0.0.1 localhost' >/etc/hosts
tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
: >/etc/resolv.conf
ip link set lo up
ip link set eth0 up
ip address add 10.77.0.2/24 dev eth0
ip route add default via 10.77.0.1

install -D bridge.conflist /etc/cni/net.d/bridge.conflist
install -D hosts.toml /etc/containerd/certs.d/10.77.0.1:5000/hosts.toml
containerd --config containerd.toml --log-level warn &

# The usual sandbox image cannot be pulled, so build one that runs sleep.
(
	cd /tmp
	ldd /bin/sleep | grep -o '/[^ ]*' | tar -chf layer.tar /bin/sleep -T -
	cat >config.json <<-EOF
		{"os": "linux", "architecture": "amd64", "config": {"Entrypoint": ["/bin/sleep", "infinity"]},
		"rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum layer.tar | cut -c-64)"]}}
	EOF
	echo '[{"Config": "config.json", "Layers": ["layer.tar"], "RepoTags": ["localhost/pause:1"]}]' >manifest.json
	until tar -c manifest.json config.json layer.tar | ctr -n k8s.io images import -; do sleep 1; done
)

# Collecting container statistics is expensive on an emulated CPU.
./kubelet --housekeeping-interval=1m --config=kubelet.yaml --kubeconfig=kubelet.conf --node-ip=10.77.0.2 &
./kube-proxy --kubeconfig=kube-proxy.conf --cluster-cidr=10.244.0.0/24 &
# Stop the guest if a component exits, so that its error is at the end of the log.
wait -n
