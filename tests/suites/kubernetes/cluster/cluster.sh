#!/usr/bin/env bash
# Runs a real multi-node Kubernetes cluster on one machine, for tests. The cluster pulls no images and has no route to other networks.
#   cluster.sh up [NODES]                         starts the cluster with 3 nodes by default
#   cluster.sh env                                prints exports that add kubectl and in-cluster to the PATH, for use with eval
#   cluster.sh load-image ARCHIVE                 imports the output of 'docker save'
#   cluster.sh load-image NAME:TAG CONFIG DIR...  imports an image with one layer per directory; CONFIG is JSON such as {"User":"999"}
#   cluster.sh stop-node N | start-node N         simulates a power failure of a node, or boots the node again
#   cluster.sh replenish-volumes                  replaces the persistent volumes that have been used
#   cluster.sh dns SECONDS                        sets how long CoreDNS caches names; the default is 0
#   cluster.sh down                               stops the cluster and deletes its files
# 'in-cluster COMMAND...' runs a command that can reach pods and Services. The cluster requires root, cgroup v1, Debian 12 and micromamba.
# CLUSTER_STATE sets the directory for its files, and CLUSTER_TOOLS sets the directory for the programs that it installs.
set -euo pipefail

scripts=$(cd "$(dirname "$0")" && pwd)
state=${CLUSTER_STATE:-${TMPDIR:-/tmp}/test-cluster}
tools=${CLUSTER_TOOLS:-${XDG_CACHE_HOME:-$HOME/.cache}/test-cluster-tools}
PATH=$state/bin:$tools/bin:/usr/sbin:/usr/bin:/sbin:/bin:$PATH

# Machines have the addresses $net.0.x, the pods on node N have $net.N.x, and Services have $net.128.x.
net=10.200
control=$net.0.1

# The timeout for each step of starting or stopping a machine. A step takes a few seconds unless the host is overloaded.
step_timeout_seconds=180

fail() { echo "$*" >&2; exit 1; }

# await DESCRIPTION COMMAND...: polls until the command succeeds.
await() {
  local deadline=$((SECONDS + step_timeout_seconds))
  until "${@:2}" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "Timed out waiting for $1. See the logs in $state/*/*.log."
    sleep 0.3
  done
}

for part in tools machines control-plane volumes nodes images; do . "$scripts/$part.sh"; done

up() {
  [ "$(id -u)" = 0 ] || fail 'The test cluster requires root.'
  [ ! -e "$state" ] || fail "$state already exists. Run '$0 down' first, or set CLUSTER_STATE."
  install_tools
  mkdir -m 700 "$state"
  plan_cgroups
  raise_cpu_share
  cp -r "$scripts" "$state/scripts"
  echo "$1" >"$state/nodes"
  echo "nameserver $control" >"$state/resolv.conf"
  write_credentials
  write_commands
  dns 0
  boot control run_control
  network_of control ip -batch - <<END
link add machines address 02:00:00:00:01:00 type bridge
link set machines up
address add $control/24 dev machines
route add $net.128.0/20 via $(address_of 1)
END
  await 'the API server' kubectl get --raw /readyz
  for number in $(node_numbers); do start_node "$number"; done
  load_pause
  create_storage_class
  replenish_volumes
  for number in $(node_numbers); do await "node-$number" kubectl wait --for condition=Ready --timeout 5s "node/node-$number"; done
  await 'the default service account' kubectl get serviceaccount default
  echo "$1 nodes are ready after $SECONDS s. To use them, run: eval \"\$($0 env)\""
}

down() {
  [ -e "$state/cgroups" ] || return 0
  for directory in "$state"/node-* "$state/control"; do halt "${directory##*/}"; done
  remove_cgroups ''
  rm -rf --one-file-system "$state"
}

case ${1-} in
  up) up "${2-3}" ;;
  down) down ;;
  env) printf 'export CLUSTER_STATE=%q PATH=%q:"$PATH"\n' "$state" "$state/bin" ;;
  load-image) load_image "${@:2}" ;;
  stop-node) stop_node "$2" ;;
  start-node) start_node "$2" ;;
  replenish-volumes) replenish_volumes ;;
  dns) dns "$2" ;;
  init) run_init "${@:2}" ;;
  *) sed -n '2,12s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
esac
