# Installs the programs that the cluster runs, from Debian and conda-forge.

install_tools() {
  local packages=(containerd runc containernetworking-plugins iptables conntrack iproute2 procps openssl gcc libc6-dev)
  dpkg --status "${packages[@]}" >/dev/null 2>&1 || {
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -qq --yes --no-install-recommends -o DPkg::Lock::Timeout=120 "${packages[@]}" >/dev/null
  }
  [ -x "$tools/bin/kubelet" ] || micromamba create --quiet --yes --prefix "$tools" --channel conda-forge \
    kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 etcd coredns
}
