#!/usr/bin/env bash
# A published cluster whose masters have no replicas, one of which loses its volume: it has its slots again by itself, and the keys of the others
# are there. Run by check-deployment.sh in a world of its own.
#   lone-masters.sh PUBLISHED SERVER WORLD
set -uo pipefail
here=$(dirname "$0")
server=$2 world=$3 published=$3/published
. "$here/world.sh"

patience=90
machines=(cluster-1 cluster-2 cluster-3)
lost=cluster-2
mkdir -p "$published"
sed "s/^\(nodes\|servers\)=.*/\1='${machines[*]}'/" "$1/cluster.sh" >"$published/cluster.sh"

ask() { timeout 3 "${cli[@]}" -c -h "$@" 2>/dev/null; }
end() {
  printf 'cluster without replicas: %s\n' "$*" >&2
  ask cluster-1 cluster nodes >&2
  grep "^$lost: " "$world/$lost/log" | tail -n 5 >&2
  exit 1
}
# Nodes hear of each other's slots one after the other, and a client is sent where the one it asks knows them to be.
knows_all_masters() { ask "$1" cluster nodes | awk -v all=${#machines[@]} 'NF > 8 && $3 !~ /fail/ { known++ } END { exit known != all }'; }
await() {
  local deadline=$((SECONDS + patience)) machine
  for machine in "${machines[@]}"; do
    until on "$machine" cluster.sh ready >/dev/null 2>&1 && knows_all_masters "$machine"; do
      [ $SECONDS -lt $deadline ] || end "$1: $machine is not ready after $patience s"
      sleep 0.1
    done
  done
}
keys() { seq 100 | sed "s/.*/$1/" | ask cluster-1 | grep -cx "$2"; }

make_world
number=0
for machine in "${machines[@]}"; do
  number=$((number + 1))
  make_machine "$machine" $number
  start_machine "$machine" cluster.sh
done
await 'first start'
[ "$(keys 'set key-& value' OK)" = 100 ] || end 'it does not take all keys'
kept=$((100 - $(ask $lost dbsize)))

end_machine $lost KILL
lose_volume $lost
start_machine $lost cluster.sh
began=$SECONDS
await 'volume lost'
[ "$(keys 'get key-&' value)" = $kept ] || end "of $kept keys on the other masters some are lost"
[ "$(keys 'set key-& value' OK)" = 100 ] || end 'it does not take all keys again'
printf '%-16s %-28s whole after %5s s, the keys of the other masters are there\n' 'lone masters' 'volume of a master lost' $((SECONDS - began))
