#!/usr/bin/env bash
# Tests a published cluster without replicas. One master loses its volume and must reclaim its slots, while the others keep their keys.
# check-deployment.sh runs this script in separate namespaces.
#   lone-masters.sh PUBLISHED_DIRECTORY RAFTNODE_DIRECTORY STATE_DIRECTORY
set -uo pipefail
here=$(dirname "$0")
published=$1 server=$2 world=$3
. "$here/world.sh"

patience=90
machines=(cluster-1 cluster-2 cluster-3)
lost=cluster-2
shape='3 0 0'

ask() { timeout 3 "${cli[@]}" -c -h "$@" 2>/dev/null; }
end() {
  printf 'cluster without replicas: %s\n' "$*" >&2
  ask cluster-1 cluster nodes >&2
  grep "^$lost: " "$world/$lost/log" | tail -n 5 >&2
  exit 1
}
# Slot assignments spread by gossip, and a node redirects clients based on its own view, so each node must know all the masters.
knows_all_masters() {
  ask "$1" cluster nodes | awk -v all=${#machines[@]} 'NF > 8 && $3 !~ /fail[,?]|fail$/ { known++ } END { exit known != all }'
}
await() {
  local deadline=$((SECONDS + patience)) machine
  # The lost master comes first, because the others look healthy until they notice that it has failed.
  for machine in $lost "${machines[@]}"; do
    until on "$machine" cluster.sh ready >/dev/null 2>&1 && knows_all_masters "$machine"; do
      [ $SECONDS -lt $deadline ] || end "$1: $machine is not ready after $patience s"
      sleep 0.3
    done
  done
}
# redis-cli reconnects for each redirection, which is slow with TLS.
keys() { seq 100 | sed "s/.*/$1/" | timeout $patience "${cli[@]}" -c -h cluster-1 2>/dev/null | grep -cx "$2"; }

make_world
number=0
for machine in "${machines[@]}"; do
  number=$((number + 1))
  make_machine "$machine" $number
  start_machine "$machine" cluster.sh
done
await 'first start'
[ "$(keys 'set key-& value' OK)" = 100 ] || end 'some writes failed'
kept=$((100 - $(ask $lost dbsize)))

end_machine $lost KILL
lose_volume $lost
start_machine $lost cluster.sh
began=$SECONDS
await 'volume lost'
[ "$(keys 'get key-&' value)" = $kept ] || end "some of the $kept keys on the other masters were lost"
[ "$(keys 'set key-& value' OK)" = 100 ] || end 'some writes failed after recovery'
printf '%-16s %-28s ready after %5s s, the other masters kept their keys\n' 'lone masters' 'master volume lost' $((SECONDS - began))
