#!/usr/bin/env bash
# Process 1 of a one-node Kubernetes:  node.sh STATE_DIRECTORY CGROUP_CONTROLLER...
# Only supervise.sh may run it. Outside its namespaces, a kubelet changes the kernel settings of the whole machine.
set -euo pipefail
source "$(dirname "$0")/../namespaces/isolate.sh"
address=10.99.0.1
pod_network=10.244.0.0/24
export KUBECONFIG=$state/kubeconfig

isolate_files() {
  # The kubelet finds the values that it wants in plain files.
  for setting in kernel/panic=10 kernel/panic_on_oops=1 vm/overcommit_memory=1; do
    file=$(mktemp -p /run)
    echo "${setting#*=}" >"$file"
    mount --bind "$file" "/proc/sys/${setting%=*}"
  done
  for directory in /var/{lib,log}; do
    mkdir -p "$state$directory"
    mount --bind "$state$directory" "$directory"
  done
  # Clients that enter the namespaces resolve the names of Services.
  echo "nameserver $address" >/run/resolv.conf
  mount --bind /run/resolv.conf /etc/resolv.conf
  # The kubelet needs shared mounts. unshare has already made them private, so none propagates to the machine.
  mount --make-rshared /
}

create_network() {
  hostname node1
  ip link add node0 type bridge
  ip address add "$address/24" dev node0
  ip link set node0 up
  ip route add default dev node0
  echo 1 >/proc/sys/net/ipv4/ip_forward
}

start() { "$@" >"$1.log" 2>&1 & }

start_control_plane() {
  openssl genrsa -out service-accounts.key 2048
  token=$(openssl rand -hex 16)
  echo "$token,admin,1,system:masters" >tokens.csv
  kubectl config set-cluster test --server="https://$address:6443" --certificate-authority="$state/certs/apiserver.crt"
  kubectl config set-credentials admin --token="$token"
  kubectl config set-context test --cluster=test --user=admin
  kubectl config use-context test
  start etcd --data-dir etcd --unsafe-no-fsync
  # PodTopologyLabels copies the node's zone to its pods, as Kubernetes 1.35 does by default.
  start kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir=certs --advertise-address=$address \
    --token-auth-file=tokens.csv --authorization-mode=RBAC --service-cluster-ip-range=10.96.0.0/16 \
    --service-account-key-file=service-accounts.key --service-account-signing-key-file=service-accounts.key \
    --service-account-issuer=https://kubernetes.default.svc --kubelet-preferred-address-types=InternalIP \
    --feature-gates=PodTopologyLabelsAdmission=true --enable-admission-plugins=PodTopologyLabels
  until kubectl get --raw /readyz >/dev/null 2>&1; do sleep 1; done
  start kube-controller-manager --kubeconfig=kubeconfig --leader-elect=false --secure-port=0 \
    --service-account-private-key-file=service-accounts.key --root-ca-file=certs/apiserver.crt \
    --flex-volume-plugin-dir="$state/volume-plugins"
  start kube-scheduler --kubeconfig=kubeconfig --leader-elect=false --secure-port=0
}

start_container_runtime() {
  mkdir cni
  cat >cni/10-pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "cni0", "isGateway": true,
  "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "$pod_network", "routes": [{"dst": "0.0.0.0/0"}]}}]}
END
  cat >containerd.toml <<END
version = 2
[plugins."io.containerd.internal.v1.opt"]
path = "/run/containerd-opt"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
# Root in a CI container may lack CAP_SYS_RESOURCE.
restrict_oom_score_adj = true
disable_apparmor = true
disable_hugetlb_controller = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "/usr/lib/cni"
conf_dir = "$state/cni"
END
  start containerd --config containerd.toml
}

start_node() {
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
featureGates: { KubeletInUserNamespace: true }
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
cgroupDriver: cgroupfs
failSwapOn: false
clusterDNS: [$address]
clusterDomain: cluster.local
resolvConf: ''
volumePluginDir: $state/volume-plugins
# An image that the kubelet removes cannot be pulled again.
imageGCHighThresholdPercent: 100
evictionHard: { nodefs.available: 1%, imagefs.available: 1% }
END
  start kubelet --config=kubelet.yaml --kubeconfig=kubeconfig --node-ip=$address \
    --node-labels=topology.kubernetes.io/zone=zone-a
  # With these zeros, kube-proxy leaves the machine's connection tracking settings alone.
  start kube-proxy --kubeconfig=kubeconfig --proxy-mode=iptables --cluster-cidr=$pod_network \
    --conntrack-max-per-core=0 --conntrack-tcp-timeout-established=0 --conntrack-tcp-timeout-close-wait=0
  # The address of a replaced pod stays in the cache, as in production. kubeadm's 30 s would prolong every replacement.
  cat >Corefile <<END
.:53 {
  bind $address
  kubernetes cluster.local {
    kubeconfig $KUBECONFIG test
    ttl 5
  }
  cache 5
}
END
  start coredns -conf Corefile
}

isolate_files
create_network
cd "$state"
start_container_runtime
start_control_plane
start_node
touch started
wait
