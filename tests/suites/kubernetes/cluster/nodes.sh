# Runs the Kubernetes nodes: containerd, the kubelet and kube-proxy.

address_of() { echo "$net.0.$((10 + $1))"; }
node_numbers() { seq "$(cat "$state/nodes")"; }

# Hides kernel-wide settings behind files that already contain the values that the kubelet wants, so that it doesn't change the host.
shield_kernel_settings() {
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file=/run/$(basename "${setting%=*}")
    echo "${setting#*=}" >"$file"
    [ ! -e "/proc/sys/${setting%=*}" ] || mount --bind "$file" "/proc/sys/${setting%=*}"
  done
}

# Gives a node its own cgroup root, /var/lib and /var/log.
mount_node() {
  mount -t sysfs sysfs /sys
  mount -t tmpfs tmpfs /sys/fs/cgroup
  while read -r controllers _; do
    mkdir "/sys/fs/cgroup/${controllers#name=}"
    mount -t cgroup -o "${controllers/#name=/none,name=}" cgroup "/sys/fs/cgroup/${controllers#name=}"
  done <"$state/cgroups"
  mkdir -p lib log
  mount --bind lib /var/lib
  mount --bind log /var/log
  shield_kernel_settings
  mount --make-rshared /
}

write_node_settings() {
  mkdir -p cni
  cat >cni/pods.conflist <<END
{ "cniVersion": "1.0.0", "name": "pods", "plugins": [{ "type": "bridge", "bridge": "pods", "isGateway": true, "hairpinMode": true,
  "ipam": { "type": "host-local", "subnet": "$net.$1.0/24", "routes": [{ "dst": "$net.0.0/16" }] } }] }
END
  # restrict_oom_score_adj is required when root lacks CAP_SYS_RESOURCE.
  cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "pause:local"
  restrict_oom_score_adj = true
  disable_apparmor = true
  cni = { bin_dir = "/usr/lib/cni", conf_dir = "$PWD/cni" }
END
  # Disable image garbage collection and disk pressure eviction, because the nodes share the host's disk.
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupDriver: cgroupfs
clusterDNS: [$control]
clusterDomain: cluster.local
resolvConf: ""
failSwapOn: false
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
imageGCHighThresholdPercent: 100
evictionHard: { memory.available: 1Mi }
localStorageCapacityIsolation: false
volumePluginDir: /run/flex
END
}

run_node() {
  mount_node
  write_node_settings "$1"
  sysctl --quiet net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1
  daemon containerd --config containerd.toml
  await containerd ctr version
  daemon kubelet --config kubelet.yaml --kubeconfig "$state/kubeconfig" --node-ip "$(address_of "$1")" \
    --node-labels "topology.kubernetes.io/zone=zone-$1"
  # Don't resize the connection tracking table, which is also kernel-wide. The in-cluster command reaches Services through one node, and
  # masquerading routes the replies back through the same node.
  daemon kube-proxy --kubeconfig "$state/kubeconfig" --proxy-mode iptables --masquerade-all --oom-score-adj 0 \
    --conntrack-max-per-core 0
}

start_node() {
  local node=node-$1
  ! is_running "$node" || fail "$node is already running."
  boot "$node" run_node "$1"
  network_of control ip -batch - <<END
link add $node type veth peer name eth0 address 02:00:00:00:00:$(printf %02x "$1") netns $(init_pid "$node")
link set $node master machines up
route replace $net.$1.0/24 via $(address_of "$1")
END
  {
    echo 'link set eth0 up'
    echo "address add $(address_of "$1")/24 dev eth0"
    echo "route add $net.128.0/20 dev eth0"
    for other in $(node_numbers); do [ "$other" = "$1" ] || echo "route add $net.$other.0/24 via $(address_of "$other")"; done
  } | network_of "$node" ip -batch -
}

# Simulates a power failure. The network link is removed first, so that peers don't see the connections close.
stop_node() {
  network_of control ip link delete "node-$1"
  halt "node-$1"
  for other in $(node_numbers); do
    if is_running "node-$other"; then
      network_of control ip route replace "$net.128.0/20" via "$(address_of "$other")"
      break
    fi
  done
}
