#!/usr/bin/env bash
# Resizes one published topology under a write load, as Docker Compose does: the first server restarts with the new counts, and removed
# nodes keep running until the topology no longer needs them. check-deployment.sh runs this script in separate namespaces.
#   resize.sh PUBLISHED_DIRECTORY RAFTNODE_DIRECTORY STATE_DIRECTORY TOPOLOGY [shards|replicas]
set -uo pipefail
here=$(dirname "$0")
published=$1 server=$2 world=$3 topology=$4
. "$here/world.sh"
. "$here/checks.sh"

patience=240
running=() next_key=1000000 machine_count=0

expect() { [ "$2" = "$3" ] || end "$1: expected '$2', but got '$3'"; }
progress() { on "$1" "${script_of[$1]}" resized "$shape"; }
reports() { local output && output=$(progress "$topology-1"); echo "$output" && [[ $output = *"$1"* ]]; }
restart() { end_machine "$1" TERM && start "$1"; }
crash() { end_machine "$1" KILL && start "$1"; }

# begin_resize SHAPE: starts the writer and the new machines, and restarts the first server.
begin_resize() {
  local machine
  use_shape "$1"
  began=$(milliseconds)
  [ -e "$world/writing" ] || { begin_writing $next_key && next_key=$((next_key + 200000)); }
  [ ${#running[@]} = 0 ] || restart "$topology-1"
  for machine in "${machines[@]}"; do
    [ -e "$world/$machine" ] || make_machine "$machine" $((++machine_count))
    [[ " ${running[*]} " = *" $machine "* ]] || { start "$machine" && running+=("$machine"); }
  done
}

# finish_resize EVENT: waits for the resize, stops the removed machines and verifies the result.
finish_resize() {
  local machine
  for machine in "${machines[@]}"; do [[ $machine != *-1 ]] || eventually "$1" progress "$machine"; done
  for machine in "${running[@]}"; do
    [[ " ${machines[*]} " != *" $machine "* ]] || continue
    eventually "the removal of $machine" test -e "$world/$machine/data/is-removed"
    end_machine "$machine" TERM
  done
  running=("${machines[@]}")
  await "$1" "${machines[@]}"
  took=$(($(milliseconds) - began))
  end_writing
  go_on "$1" $((next_key - 100000))
  "check_${topology/-/_}" "$1"
  check_writes "$1"
}
resize() { begin_resize "$1" && finish_resize "resized to $1"; }

# Makes the last server the master or leader, so that the next resize has to remove it.
promote_last() {
  local last=${servers[-1]}
  case $topology in
    raft) ask "$(master)" raft.transfer_leader "$(ask "$last" raft.info | sed -n 's/^raft_node_id:\([0-9]*\).*/\1/p')" ;;
    *)
      ask "$last" config set replica-priority 1
      restart "$(master)"
      ;;
  esac >/dev/null
  eventually "the promotion of $last" is_master "$last"
}
is_master() { [ "$(master)" = "$1" ]; }

check_master_replica() { expect "$1" $((${#servers[@]} - 1)) "$(ask "$(master)" info replication | grep -c state=online)"; }
# A busy machine can cause an election, during which there is no leader to query.
check_raft() { eventually "$1: a leader with ${#servers[@]} members" has_all_members; }
has_all_members() { ask "$(master)" raft.info | grep -w "raft_num_nodes:${#servers[@]}"; }
# A sentinel forgets a removed replica once that has been down for the detection time.
check_sentinel() {
  local machine count=$((${#machines[@]} - ${#servers[@]}))
  for machine in "${machines[@]:${#servers[@]}}"; do
    eventually "$1: the counts of $machine" has_counts "$machine" "$((${#servers[@]} - 1)) $((count - 1)) $((count / 2 + 1))"
  done
}
has_counts() {
  local counts
  counts=$(ask "$1" -p 26379 sentinel master mymaster | sed -n '/^\(num-slaves\|num-other-sentinels\|quorum\)$/{n;p}' | xargs)
  echo "expected '$2', but got '$counts'"
  [ "$counts" = "$2" ]
}
check_cluster() {
  local machine copies=$((${shape##* } + 1))
  for machine in "${machines[@]}"; do
    expect "$1: the nodes that $machine knows" ${#machines[@]} "$(ask "$machine" cluster nodes | grep -c .)"
    expect "$1: the open slots of $machine" 0 "$(ask "$machine" cluster nodes | grep -c '\[')"
    [ -z "${has_function-}" ] || expect "$1: the function on $machine" 1 "$(ask "$machine" function list | grep -cx library)"
  done
  expect "$1: shards and copies" "$((${#machines[@]} / copies)) $copies" \
    "$(shards | cut -d ' ' -f 1 | uniq -c | awk '{ print $1 }' | uniq -c | xargs)"
  [ $copies = 1 ] || expect "$1: shards on one host" '' "$(shards | uniq | cut -d ' ' -f 1 | uniq -u)"
}
# Prints the shard and the physical host of each node.
shards() {
  local machine
  for machine in "${machines[@]}"; do
    ask "$machine" cluster nodes | awk -v host="${placement[$machine]}" '/myself/ { print ($4 == "-" ? $1 : $4), host }'
  done | sort
}
moving_master() {
  local machine
  for machine in "${running[@]}"; do
    if ask "$machine" cluster nodes | grep -q 'myself.*->-'; then echo "$machine" && return; fi
  done
  return 1
}

resize_shards() {
  local machine
  for machine in "${servers[@]}"; do
    ask "$machine" function load "#!lua name=library
      redis.register_function('answer', function() return 42 end)" >/dev/null
  done
  has_function=yes

  begin_resize '8 0 1'
  eventually 'the start of the slot move' moving_master
  crash cluster-1
  finish_resize 'grown, first node killed'

  begin_resize '2 0 1'
  eventually 'the rejection of two nodes' reports 'at least 3 nodes'

  begin_resize '6 0 1'
  # A master that is stopped gracefully must finish its current slot before it fails over.
  eventually 'an open slot' moving_master
  machine=$(cat "$world/output")
  on "$machine" cluster.sh leave >/dev/null
  expect "the role of $machine" slave "$(ask "$machine" role | head -n 1)"
  expect 'open slots after a failover' '' "$(moving_master)"
  for machine in cluster-7 cluster-8; do crash $machine; done
  finish_resize 'shrunk, old nodes killed'

  # Move a replica to the host of its master.
  machine=$(ask cluster-1 cluster nodes | awk '$3 ~ /slave/ { split($2, at, ","); print at[2]; exit }')
  placement[$machine]=$(shards | grep "^$(ask "$machine" cluster nodes | awk '/myself/ { print $4 }') " |
    awk -v own="${placement[$machine]}" '$2 != own { print $2 }')
  restart "$machine"
  resize '6 0 1'
}

resize_replicas() {
  resize '4 0 0'
  for machine in cluster-2 cluster-3 cluster-4; do ask $machine config set maxmemory 1mb >/dev/null; done
  begin_resize '3 0 0'
  eventually 'the rejection for lack of memory' reports 'does not fit'
  for machine in cluster-2 cluster-3 cluster-4; do ask $machine config set maxmemory 1gb maxmemory-policy allkeys-lru >/dev/null; done
  finish_resize 'shrunk once the data fit'
  expect 'the eviction policy' allkeys-lru "$(ask cluster-2 config get maxmemory-policy | tail -n 1)"
  resize '6 0 1'
}

# resize_group LARGE SMALL: grows, removes the master, and grows again with the volumes of the removed nodes.
resize_group() {
  resize "$1"
  promote_last
  begin_resize "$2"
  [ "$topology" = sentinel ] || crash "${running[-1]}"
  finish_resize "master removed: $2"
  resize "$1"
  [ -d "$world/${servers[-1]}/data/removed" ] || end "${servers[-1]} did not set its old files aside"
}

make_world
: >"$world/acknowledged"
# Nodes that are three apart share a host, which defeats pairing by number.
for number in $(seq 8); do placement[cluster-$number]=host-$((number % 3)); done
begin_resize "$(published_shape)"
finish_resize 'first start'
case $topology in
  cluster) "resize_$5" ;;
  sentinel) resize_group '4 5 0' '2 3 0' ;;
  *) resize_group '5 0 0' '2 0 0' ;;
esac
