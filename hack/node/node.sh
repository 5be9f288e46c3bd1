#!/usr/bin/env bash
# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
#
# Runs a Kubernetes cluster with one real node. It needs root. See test/e2e/cluster/README.md.
#
#   node.sh check           check the prerequisites
#   node.sh up | down       start or stop the cluster
#   node.sh exec COMMAND    run a command with KUBECONFIG, CLUSTER and REGISTRY set for the cluster
#   node.sh run COMMAND     up, exec and down
#
# The control plane, DNS and a registry run in a network namespace that has no link to the outside.
# kubelet, containerd and kube-proxy change cgroups, sysctls and firewall rules, so they run in a
# QEMU guest.
set -euo pipefail

here=$(dirname "$(realpath "$0")")
disk=$(realpath -m "$here/../../bin/node/disk")
state=$(realpath -m "$here/../../bin/node/state")
netns=crosswatch-node
# The files in guest/ also contain these addresses.
host=10.77.0.1 guest=10.77.0.2 pods=10.244.0.0/24 services=10.96.0.0/16

fail() {
	echo "node: $*" >&2
	exit 1
}

check() {
	((EUID == 0)) || fail "a network namespace needs root; use CLUSTER= to test on another cluster"
	for program in ip openssl mkfs.ext4 mmdebstrap qemu-system-x86_64 docker-registry coredns etcd \
		kubectl kubelet kube-{apiserver,controller-manager,scheduler,proxy}; do
		command -v "$program" >/dev/null || fail "$program is not in PATH; see test/e2e/cluster/README.md"
	done
	[[ ! -e /run/netns/$netns ]] || fail "the cluster is already running; stop it with $0 down"
}

inside() {
	KUBECONFIG=$state/admin.conf CLUSTER=$state/admin.conf REGISTRY=$host:5000 ip netns exec $netns "$@"
}

start() {
	inside setsid --fork "$@" </dev/null >"$1.log" 2>&1
}

wait_for() {
	local deadline=$((SECONDS + 600))
	until inside "$@" >wait.log 2>&1; do
		((SECONDS < deadline)) || fail "timed out waiting for '$*'; the logs are in $state"
		sleep 2
	done
}

create_network() {
	ip netns add $netns
	ip -netns $netns -batch - <<-EOF
		link set lo up
		tuntap add tap0 mode tap
		address add $host/24 dev tap0
		link set tap0 up
		route add $pods via $guest
		route add $services via $guest
	EOF
}

# create_user FILE USER GROUP
create_user() {
	local token
	token=$(openssl rand -hex 16)
	echo "$token,$2,$2,$3" >>tokens.csv
	cat >"$1" <<-EOF
		apiVersion: v1
		kind: Config
		clusters: [{name: node, cluster: {server: "https://$host:6443", certificate-authority-data: $(base64 -w0 apiserver.crt)}}]
		users: [{name: node, user: {token: "$token"}}]
		contexts: [{name: node, context: {cluster: node, user: node}}]
		current-context: node
	EOF
}

# Each certificate is self-signed, so it is also its own CA.
create_credentials() {
	for name in apiserver client front-proxy; do
		openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$name \
			-addext "subjectAltName=IP:$host,IP:10.96.0.1" -keyout $name.key -out $name.crt 2>openssl.log
	done
	create_user admin.conf admin system:masters
	create_user guest/kubelet.conf system:node:guest system:nodes
	create_user guest/kube-proxy.conf system:kube-proxy system:authenticated
}

# In some virtual machines, /dev/kvm exists but cannot run a stock kernel. Without a root disk, a
# kernel that does run panics within seconds, which ends QEMU.
kvm_works() {
	timeout 15 qemu-system-x86_64 -accel kvm -cpu host -m 512 -nodefaults -no-reboot -display none \
		-serial file:kvm.log -kernel "$disk/kernel" -append 'console=ttyS0 panic=-1' 2>/dev/null &&
		grep -q 'Unable to mount root' kvm.log
}

start_guest() {
	local cpu=(-accel tcg -cpu Westmere -smp 1)
	if kvm_works; then cpu=(-accel kvm -cpu host -smp 2); fi
	echo "node: starting the guest with ${cpu[*]}"
	cp "$here"/guest/* client.crt "$(command -v kubelet)" "$(command -v kube-proxy)" guest
	mkfs.ext4 -q -d guest guest.img 1G >/dev/null
	start qemu-system-x86_64 "${cpu[@]}" -m 3072 \
		-nodefaults -no-reboot -display none -serial file:guest.log -device virtio-rng-pci \
		-drive "file=$disk/root.img,format=raw,if=virtio,snapshot=on" \
		-drive file=guest.img,format=raw,if=virtio,readonly=on \
		-nic tap,ifname=tap0,script=no,downscript=no,model=virtio-net-pci \
		-kernel "$disk/kernel" -initrd "$disk/initrd" \
		-append 'root=/dev/vda rw init=/init console=ttyS0 quiet panic=-1 net.ifnames=0 mitigations=off'
}

start_control_plane() {
	start etcd --data-dir=etcd --unsafe-no-fsync
	start kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=$host \
		--service-cluster-ip-range=$services --authorization-mode=Node,RBAC \
		--enable-admission-plugins=NodeRestriction,OwnerReferencesPermissionEnforcement \
		--token-auth-file=tokens.csv --client-ca-file=client.crt \
		--tls-cert-file=apiserver.crt --tls-private-key-file=apiserver.key \
		--service-account-issuer=https://kubernetes.default.svc \
		--service-account-key-file=apiserver.crt --service-account-signing-key-file=apiserver.key \
		--kubelet-client-certificate=client.crt --kubelet-client-key=client.key \
		--kubelet-preferred-address-types=InternalIP \
		--proxy-client-cert-file=front-proxy.crt --proxy-client-key-file=front-proxy.key \
		--requestheader-client-ca-file=front-proxy.crt --requestheader-allowed-names=front-proxy \
		--requestheader-username-headers=X-Remote-User --requestheader-group-headers=X-Remote-Group \
		--requestheader-extra-headers-prefix=X-Remote-Extra-
	wait_for kubectl get --raw /readyz
	start kube-scheduler --kubeconfig=admin.conf --leader-elect=false --secure-port=0
	start kube-controller-manager --kubeconfig=admin.conf --leader-elect=false --secure-port=0 \
		--root-ca-file=apiserver.crt --use-service-account-credentials --node-monitor-grace-period=3m \
		--flex-volume-plugin-dir=volume-plugins
	start coredns -conf "$here/Corefile"
	start docker-registry serve "$here/registry.yaml"
}

up() (
	[[ -f $disk/root.img ]] || "$here/build-disk.sh" "$disk"
	rm -rf "$state"
	mkdir -m 700 "$state" "$state/guest"
	cd "$state"
	create_network
	create_credentials
	start_guest
	start_control_plane
	wait_for kubectl wait --for=condition=Ready node/guest
	wait_for kubectl get serviceaccount/default configmap/kube-root-ca.crt
	echo "node: ready; the logs are in $state"
)

down() {
	[[ -e /run/netns/$netns ]] || return 0
	while [[ -n $(ip netns pids $netns) ]]; do
		ip netns pids $netns | xargs -r kill -KILL 2>/dev/null || true
		sleep 1
	done
	ip netns delete $netns
	rm -rf "$state"/{etcd,registry,guest,guest.img}
}

case ${1:-} in
check) check ;;
up) check; up ;;
down) down ;;
exec) inside "${@:2}" ;;
run) check; trap down EXIT; up; inside "${@:2}" ;;
*) fail "usage: $0 check | up | down | exec COMMAND | run COMMAND" ;;
esac
