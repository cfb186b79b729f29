#!/usr/bin/env bash
# Publishes this application for Docker Compose and tests each topology against production events: a master crash, a rolling restart,
# address changes, the loss of a volume and resizing. Machines are simulated with network namespaces, so the script requires root and
# redis-server but no container engine.
#   tests/suites/deployment/check-deployment.sh [--tls] [TOPOLOGY...]      the default is all topologies
# To run only some of the checks, list them in CHECKS. The default is 'recovery failover revisions resize replicas'. The last one changes
# the number of replicas per shard of a cluster.
set -euo pipefail
cd "$(dirname "$0")/../../.."
. scripts/prerequisites.sh

[ "$(id -u)" -eq 0 ] || fail 'check-deployment.sh requires root to create network namespaces.'
install redis-server redis-server
install ip iproute2
need_dotnet
[ -f AppHost/bin/Release/net11.0/AppHost.dll ] || build AppHost

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
has_tls=false
if [ "${1-}" = --tls ]; then
  shift
  has_tls=true
  install openssl openssl
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=trial -keyout "$work/key.pem" -out "$work/certificate.pem" \
    -addext subjectAltName=DNS:master-replica,DNS:sentinel,DNS:cluster,DNS:raft
  export certificates=$work
fi
# The simulated machines mount one directory that has all scripts.
publish() {
  rm -rf "$work/compose/nodes"
  (cd AppHost && dotnet bin/Release/net11.0/AppHost.dll --publisher compose --output-path "$work" "--Topologies:Defaults:Tls=$has_tls" "$@") >"$work/log" 2>&1 ||
    { cat "$work/log" >&2 && fail 'Failed to publish the application.'; }
  cp "$work"/compose/nodes/*/*.sh "$work/compose/nodes"
}

topologies=("$@")
[ $# -gt 0 ] || topologies=(master-replica sentinel cluster raft master-replica-on-raftnode)
in_a_world() {
  unshare --mount --net --pid --fork --kill-child --mount-proc \
    "tests/suites/deployment/$1" "$work/compose/nodes" "$PWD/RaftNode/bin/Release/net11.0" "${@:2}"
}
for topology in "${topologies[@]}"; do
  name=${topology%-on-raftnode}
  if [ "$name" = "$topology" ]; then publish; else publish "--Topologies:$name:RaftNode=true"; fi
  if [[ ${CHECKS-recovery} = *recovery* ]]; then
    in_a_world trial.sh "$work/$topology" "$name"
    [ "$topology" != cluster ] || in_a_world lone-masters.sh "$work/lone-masters"
  fi
  if [[ $name = master-replica && ${CHECKS-failover} = *failover* ]]; then
    for size in 3 2; do in_a_world interrupted-failover.sh "$work/$topology-failover" $size; done
  fi
  # Revisions are specific to Azure, where publishing a Redis Cluster isn't supported.
  [[ $name = cluster || ${CHECKS-revisions} != *revisions* ]] || in_a_world revisions.sh "$work/$topology-revisions" "$name"
  [[ ${CHECKS-resize} != *resize* ]] || in_a_world resize.sh "$work/$topology-resize" "$name" shards
  [[ $name != cluster || ${CHECKS-replicas} != *replicas* ]] || in_a_world resize.sh "$work/replicas-per-shard" "$name" replicas
done
