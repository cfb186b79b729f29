# Functions for a Redis Cluster node. Nodes track each other by IP address and node ID. The address can change on every restart, and the ID
# changes if the volume is lost. A CLUSTER NODES line has the format: id ip:port@bus,name flags master ping pong epoch link slot...
address_of() { getent ahostsv4 "$1" | awk '{ print $1; exit }'; }
address=$(address_of "$node")
slots_assigned() { ask "$1" cluster info | field cluster_slots_assigned; }

# Replicas synchronize with any server at their master's address, even one that has lost its data. A node without data therefore waits until
# a replica has taken over its slots. If it had no replica, it reclaims the slots without their keys. While waiting, it runs a placeholder
# server that responds but serves no data, so that the nodes of a new cluster can detect each other.
lost_slots=/data/lost-slots
wait_to_start() {
  [ ! -s /data/nodes.conf ] || return 0
  waiting_settings | $server - >/dev/null &
  waiting_id=$!
  trap 'kill $waiting_id; exit' TERM INT
  say "no data found; waiting until it is safe to join the cluster"
  until is_place_free; do sleep 1; done
  kill $waiting_id
  wait $waiting_id
}
waiting_settings() {
  settings | grep -E '^(port |tls-)'
  echo 'protected-mode no'
  echo 'save ""'
  echo "replicaof 127.0.0.1 $idle_port"
  [ -z "$password" ] || printf 'requirepass "%s"\nmasterauth "%s"\n' "$password" "$password"
}
is_place_free() {
  members=0 silent=0
  for other in $(others); do
    if [ -n "$(slots_assigned "$other")" ]; then
      members=$((members + 1))
      ask "$other" cluster nodes | awk -v name="$node" '
        { split($2, at, ","); copied[$4] }
        at[2] == name && $3 !~ /fail/ { is_taken = 1 }
        at[2] == name && NF > 8 {
          lost = $1
          if ($3 !~ /fail(,|$)/) is_taken = 1
          for (i = 9; i <= NF; i++) { split($i, range, "-"); slots = slots range[1] " " (range[2] == "" ? range[1] : range[2]) " " }
        }
        END { if (is_taken || lost in copied) exit 1; printf "%s", slots }' >$lost_slots || return 1
    elif [ -z "$(ask "$other" role)" ]; then
      silent=$((silent + 1))
    fi
  done
  [ $members -gt 0 ] || [ $silent = 0 ]
}

settle() {
  [ -n "$(slots_assigned 127.0.0.1)" ] && meet && share_slots && take_back && take_place && forget
}

# Sends CLUSTER MEET to each peer that isn't connected at its current IP address.
meet() {
  known=$(me cluster nodes)
  is_meeting=0
  for other in $(others); do
    at=$(address_of "$other")
    [ -n "$at" ] || continue
    echo "$known" |
      awk -v at="$at:$port@" 'index($2, at) == 1 && $3 !~ /fail|noaddr|handshake/ && $8 == "connected" { found = 1 }
        END { exit !found }' ||
      { is_meeting=1 && me cluster meet "$at" "$port" >/dev/null; }
  done
  return $is_meeting
}

# In a new cluster, the first node assigns the slots to the initial masters once all nodes are reachable and none has any slots.
share_slots() {
  [ "$(slots_assigned 127.0.0.1)" = 0 ] || return 0
  [ "$node" = "${nodes%% *}" ] || return 1
  for other in $(others); do [ "$(slots_assigned "$other")" = 0 ] || return 1; done
  first=0 number=0
  for one in $nodes; do
    number=$((number + 1))
    next=$((16384 * number / masters))
    ask "$one" cluster addslotsrange $first $((next - 1)) >/dev/null
    first=$next
    [ $number -lt "$masters" ] || break
  done
  say 'assigned the hash slots'
}

# Reclaims the slots that this node owned before it lost its data. Bump the epoch first, because the claim with the highest epoch wins.
take_back() {
  [ -s $lost_slots ] || return 0
  # shellcheck disable=SC2046 # Each number is an argument.
  me cluster bumpepoch >/dev/null && [ "$(me cluster addslotsrange $(cat $lost_slots))" = OK ] && rm $lost_slots &&
    say 'reclaimed its hash slots, but their keys were lost'
}

# Makes a node without slots a replica of the master with the fewest replicas. Nodes choose in name order. A replica reattaches if its
# master's IP address has changed. If a master has no replicas, the last replica of a master that has several moves to it.
take_place() {
  master=$(me cluster nodes | awk -v name="$node" -v asked="$(me info replication | field master_host)" '
    { split($2, part, ","); split($2, at, ":"); address[$1] = at[1] }
    $3 ~ /myself,master/ && NF > 8 { exit has_slots = 1 }
    $3 ~ /myself,slave/ { mine = $4 }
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
      if (mine && address[mine] != asked) print mine
      else if (mine && last[mine] == name && replicas[mine] > 1 && !replicas[fewest()]) print fewest()
      if (mine) exit
      for (; before > 0; before--) replicas[fewest()]++
      print fewest()
    }')
  [ -z "$master" ] || { say "replicating from $master" && me cluster replicate "$master" >/dev/null && return 1; }
}

# Forgets the old IDs of nodes that lost their data and rejoined with a new ID.
forget() {
  for id in $(me cluster nodes | awk '$3 ~ /fail/ && NF == 8 { split($2, at, ","); gone[$1] = at[2] }
    $3 !~ /fail/ { split($2, at, ","); is_here[at[2]] }
    END { for (id in gone) if (gone[id] in is_here) print id }'); do
    me cluster forget "$id" >/dev/null
  done
}

# In a new cluster, a node isn't ready until it has learned about all slots. The check is skipped after it first succeeds, so that losing a
# master and its slots doesn't make the other nodes unready.
knows_all_slots() { [ -e /data/whole ] || { [ "$(slots_assigned 127.0.0.1)" = 16384 ] && touch /data/whole; }; }
is_ready() {
  me cluster info | grep -q '^cluster_state:ok' && knows_all_slots &&
    { me info replication | grep -q '^master_link_status:up' || serves_slots; }
}
serves_slots() { me cluster nodes | awk '$3 ~ /myself,master/ && NF > 8 { found = 1 } END { exit !found }'; }

# Runs a manual failover. The master pauses writes until the replica has caught up.
hand_over() {
  while serves_slots; do
    replica=$(me cluster nodes | awk '$3 ~ /myself/ { me = $1 }
      { master[$1] = $4; up[$1] = $3 !~ /fail/ && $8 == "connected"; split($2, at, ":"); address[$1] = at[1] }
      END { for (id in master) if (master[id] == me && up[id]) { print address[id]; exit } }')
    [ -n "$replica" ] || return 0
    ask "$replica" cluster failover >/dev/null
    sleep 1
  done
}
