# Functions for a Redis Cluster node. Nodes track each other by IP address and node ID. The address can change on every restart, and the ID
# changes if the volume is lost. A CLUSTER NODES line has the format: id ip:port@bus,name flags master ping pong epoch link slot...
address_of() { getent ahostsv4 "$1" | awk '{ print $1; exit }'; }
address=$(address_of "$node")
slots_assigned() { query "$1" cluster info | field cluster_slots_assigned; }

# Replicas synchronize with any server at their master's address, even one that has lost its data. A node without data therefore waits until
# a replica has taken over its slots. If it had no replica, it reclaims the slots without their keys. While waiting, it runs a placeholder
# server that responds but serves no data, so that the nodes of a new cluster can detect each other.
lost_slots=/data/lost-slots
wait_to_start() {
  [ ! -s /data/nodes.conf ] || return 0
  placeholder_settings | $server - >/dev/null &
  placeholder_pid=$!
  trap 'kill $placeholder_pid; exit' TERM INT
  log "no data found; waiting until it is safe to join the cluster"
  until can_join; do sleep 1; done
  kill $placeholder_pid
  wait $placeholder_pid
}
placeholder_settings() {
  settings | grep -E '^(port |tls-)'
  echo 'protected-mode no'
  echo 'save ""'
  echo "replicaof 127.0.0.1 $idle_port"
  [ -z "$password" ] || printf 'requirepass "%s"\nmasterauth "%s"\n' "$password" "$password"
}
can_join() {
  members=0 unreachable=0
  for peer in $(peers); do
    if [ -n "$(slots_assigned "$peer")" ]; then
      members=$((members + 1))
      query "$peer" cluster nodes | awk -v name="$node" '
        { split($2, at, ","); has_replica[$4] }
        at[2] == name && $3 !~ /fail/ { is_taken = 1 }
        at[2] == name && NF > 8 {
          lost = $1
          if ($3 !~ /fail(,|$)/) is_taken = 1
          for (i = 9; i <= NF; i++) { split($i, range, "-"); slots = slots range[1] " " (range[2] == "" ? range[1] : range[2]) " " }
        }
        END { if (is_taken || lost in has_replica) exit 1; printf "%s", slots }' >$lost_slots || return 1
    elif [ -z "$(query "$peer" role)" ]; then
      unreachable=$((unreachable + 1))
    fi
  done
  [ $members -gt 0 ] || [ $unreachable = 0 ]
}

reconcile() {
  [ -n "$(slots_assigned 127.0.0.1)" ] && meet_peers && assign_slots && reclaim_slots && attach_to_master && forget_old_ids
}

# Sends CLUSTER MEET to each peer that isn't connected at its current IP address.
meet_peers() {
  known=$(query_self cluster nodes)
  sent_meet=0
  for peer in $(peers); do
    at=$(address_of "$peer")
    [ -n "$at" ] || continue
    echo "$known" |
      awk -v at="$at:$port@" 'index($2, at) == 1 && $3 !~ /fail|noaddr|handshake/ && $8 == "connected" { found = 1 }
        END { exit !found }' ||
      { sent_meet=1 && query_self cluster meet "$at" "$port" >/dev/null; }
  done
  return $sent_meet
}

# In a new cluster, the first node assigns the slots to the initial masters once all nodes are reachable and none has any slots.
assign_slots() {
  [ "$(slots_assigned 127.0.0.1)" = 0 ] || return 0
  [ "$node" = "${nodes%% *}" ] || return 1
  for peer in $(peers); do [ "$(slots_assigned "$peer")" = 0 ] || return 1; done
  first=0 number=0
  for host in $nodes; do
    number=$((number + 1))
    next=$((16384 * number / masters))
    query "$host" cluster addslotsrange $first $((next - 1)) >/dev/null
    first=$next
    [ $number -lt "$masters" ] || break
  done
  log 'assigned the hash slots'
}

# Reclaims the slots that this node owned before it lost its data. Bump the epoch first, because the claim with the highest epoch wins.
reclaim_slots() {
  [ -s $lost_slots ] || return 0
  # shellcheck disable=SC2046 # Each number is an argument.
  query_self cluster bumpepoch >/dev/null && [ "$(query_self cluster addslotsrange $(cat $lost_slots))" = OK ] && rm $lost_slots &&
    log 'reclaimed its hash slots, but their keys were lost'
}

# Makes a node without slots a replica of the master with the fewest replicas. Nodes choose in name order. A replica reattaches if its
# master's IP address has changed. If a master has no replicas, the last replica of a master that has several moves to it.
attach_to_master() {
  master=$(query_self cluster nodes | awk -v name="$node" -v master_ip="$(query_self info replication | field master_host)" '
    { split($2, part, ","); split($2, at, ":"); address[$1] = at[1] }
    $3 ~ /myself,master/ && NF > 8 { exit has_slots = 1 }
    $3 ~ /myself,slave/ { my_master = $4 }
    $3 ~ /fail|noaddr|handshake/ { next }
    $3 ~ /slave/ { replicas[$4]++; if (part[2] > last[$4]) last[$4] = part[2]; next }
    NF > 8 { serves[$1]; next }
    part[2] < name { before++ }
    function fewest(  id, best) {
      for (id in serves) if (best == "" || replicas[id] + 0 < replicas[best] + 0 || replicas[id] + 0 == replicas[best] + 0 && id < best)
        best = id
      return best
    }
    END {
      if (has_slots) exit
      if (my_master && address[my_master] != master_ip) print my_master
      else if (my_master && last[my_master] == name && replicas[my_master] > 1 && !replicas[fewest()]) print fewest()
      if (my_master) exit
      for (; before > 0; before--) replicas[fewest()]++
      print fewest()
    }')
  [ -z "$master" ] || { log "replicating from $master" && query_self cluster replicate "$master" >/dev/null && return 1; }
}

# Forgets the old IDs of nodes that lost their data and rejoined with a new ID.
forget_old_ids() {
  for id in $(query_self cluster nodes | awk '$3 ~ /fail/ && NF == 8 { split($2, at, ","); failed[$1] = at[2] }
    $3 !~ /fail/ { split($2, at, ","); is_live[at[2]] }
    END { for (id in failed) if (failed[id] in is_live) print id }'); do
    query_self cluster forget "$id" >/dev/null
  done
}

# In a new cluster, a node isn't ready until it has learned about all slots. The check is skipped after it first succeeds, so that losing a
# master and its slots doesn't make the other nodes unready.
knows_all_slots() { [ -e /data/whole ] || { [ "$(slots_assigned 127.0.0.1)" = 16384 ] && touch /data/whole; }; }
is_ready() {
  query_self cluster info | grep -q '^cluster_state:ok' && knows_all_slots &&
    { query_self info replication | grep -q '^master_link_status:up' || serves_slots; }
}
serves_slots() { query_self cluster nodes | awk '$3 ~ /myself,master/ && NF > 8 { found = 1 } END { exit !found }'; }

# Runs a manual failover. The master pauses writes until the replica has caught up.
transfer_role() {
  while serves_slots; do
    replica=$(query_self cluster nodes | awk '$3 ~ /myself/ { my_id = $1 }
      { master[$1] = $4; up[$1] = $3 !~ /fail/ && $8 == "connected"; split($2, at, ":"); address[$1] = at[1] }
      END { for (id in master) if (master[id] == my_id && up[id]) { print address[id]; exit } }')
    [ -n "$replica" ] || return 0
    query "$replica" cluster failover >/dev/null
    sleep 1
  done
}
