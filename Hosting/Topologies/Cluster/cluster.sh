# Functions for a Redis Cluster node. Nodes track each other by IP address and node ID. The address can change on every restart, and the ID
# changes if the volume is lost. A CLUSTER NODES line has the format: id ip:port@bus,name flags master ping pong epoch link slot...
address_of() { getent ahostsv4 "$(host_of "$1")" | awk '{ print $1; exit }'; }
# On Kubernetes, use the copy of /etc/hosts. While the kubelet rewrites the file, a lookup can return the previous pod's address from DNS.
own_address() {
  echo "${hosts_text-}" | awk -v host="$(host_of "$node")" '$2 == host && $1 !~ /:/ { print $1; exit }' | grep . || address_of "$node"
}
# Clients connect to IP addresses, so the announced host name only identifies the node.
announced_host=$node
slots_assigned() { query "$1" cluster info | field cluster_slots_assigned; }

# A node without data waits until a replica has taken over its slots. If it had no replica, it reclaims the slots without their keys. While
# waiting, it runs a placeholder server that serves no data, so that its replicas and the nodes of a new cluster can see that it's empty.
lost_slots=/data/lost-slots
wait_to_start() {
  address=$(own_address)
  [ -s /data/nodes.conf ] || rm -f $saved_record_file
  restore_record
  ! is_detached || { delete_detached_files && restore_record; } || refuse_to_start 'failed to delete its outdated files in /data.'
  : >$unproven_marker
  [ ! -s /data/nodes.conf ] || return 0
  placeholder_settings | $server - >/dev/null &
  placeholder_pid=$!
  trap 'kill $placeholder_pid; exit' TERM INT
  log "no data found; waiting until it is safe to join the cluster"
  until can_join; do sleep 0.5; done
  stop_waiting
  kill $placeholder_pid
  wait $placeholder_pid
  trap 'exit 0' TERM INT
}
placeholder_settings() {
  settings | grep -E '^(port |tls-)'
  echo 'protected-mode no'
  echo 'save ""'
  my_state=closed record_settings
  echo "replicaof 127.0.0.1 $idle_port"
  [ -z "$password" ] || printf 'requirepass "%s"\nmasterauth "%s"\n' "$password" "$password"
}
can_join() {
  views='' unreachable=''
  for peer in $(peers); do
    if [ -n "$(slots_assigned "$peer")" ]; then
      views=$(echo "$views" && query "$peer" cluster nodes | grep @) || return 1
    elif [ -z "$(query "$peer" role)" ]; then
      unreachable="$unreachable $peer"
    fi
  done
  [ -n "$views" ] || [ -z "$unreachable" ] || wait_because "waiting for$unreachable to start" || return
  ranges=$(find_lost_slots) || explain_lost_data || return
  # An unreachable node may have received some of the slots, and would delete their keys if this node reclaimed them.
  [ -z "$ranges" ] || [ -z "$unreachable" ] || accepts_loss || wait_for_nodes "$unreachable" "$node" || return
  printf %s "$ranges" >$lost_slots
}
explain_lost_data() {
  [ -z "$unreachable" ] || wait_for_nodes "$unreachable" "its replica or, if no replica is left, on $node" || return
  wait_because 'this node has lost its data, and is waiting for a replica to take over'
}
accepts_loss() { [ -e $promotion_request ] || prefers_availability; }

# Succeeds if CLUSTER RESET has turned this replica into an empty master. Its files still have the keys of its former shard, and a restart
# would bring them back and claim their slots. The record keeps naming the former master until those files are gone.
is_detached() {
  [ "$my_master" != "$node" ] && [ "$my_master" != - ] &&
    awk '$3 ~ /myself,master/ && NF == 8 { found = 1 } END { exit !found }' /data/nodes.conf
}
delete_detached_files() {
  log 'deleting its copy of the shard that it was detached from'
  aof_files=/data/$(file_setting appenddirname appendonlydir)/$(file_setting appendfilename appendonly.aof)
  rm -f "$aof_files.manifest" "$aof_files".*.base.* "$aof_files".*.incr.aof "$(snapshot_file)"
}

# Replaces the files of a running server, and fails until the new AOF is complete.
rewrite_detached_files() {
  if [ -z "${is_rewriting_files-}" ]; then
    set_state closed && rm -f "$(snapshot_file)" || return
    [ "$(configured_storage)" != aof ] || restart_aof || return
    is_rewriting_files=yes
  fi
  read_status 127.0.0.1 && [ "$rewrite" = no ] && ! has_temporary_aof
}

# Turns the AOF on again even if the first reply is lost, because the server may still have turned it off.
restart_aof() {
  configure 127.0.0.1 appendonly no
  is_off=$?
  configure 127.0.0.1 appendonly yes && [ $is_off = 0 ]
}

# Prints the slot ranges to reclaim, or fails if the node must wait. It combines the views of all peers, because a peer may not have
# learned this node's name or slots.
find_lost_slots() {
  old_ids=$(echo "$views" | awk -v name="$node" '{ split($2, at, ",") } at[2] == name { printf " %s ", $1 }')
  ranges=$(echo "$views" | awk -v ids="$old_ids" -v ignored=" $(! accepts_loss || echo "$unreachable") " '
    { split($2, at, ","); if (at[2] == "" || !index(ignored, " " at[2] " ")) has_replica[$4] }
    NF && index(ids, " " $1 " ") {
      if ($3 !~ /,fail|noaddr/ || NF > 8 && $3 !~ /fail(,|$)/) exit 1
      for (i = 9; i <= NF; i++) { has_slots[$1]; last = split($i, range, "-"); printf "%d %d ", range[1], range[last] }
    }
    END { for (id in has_slots) if (id in has_replica) exit 1 }') || return 1
  echo "$views" | awk -v ids="$old_ids" '!index(ids, " " $1 " ")' | unowned_slots "$ranges"
}

# unowned_slots RANGES: reads CLUSTER NODES lines, and prints the parts of the ranges that none of those nodes owns. Each range is written
# as FIRST LAST. Claim only unowned slots: if a node claims a slot that has an owner, the owner can delete the keys in that slot.
unowned_slots() {
  awk -v ranges="$1" '
    function mark(first, last, value,  slot) { for (slot = first + 0; slot <= last + 0; slot++) is_free[slot] = value }
    BEGIN { for (i = split(ranges, bound, " "); i > 0; i -= 2) mark(bound[i - 1], bound[i], 1) }
    { for (i = 9; i <= NF; i++) if ($i ~ /^[0-9]/) { parts = split($i, range, "-"); mark(range[1], range[parts], 0) } }
    END {
      for (i = 0; i < 16384; i++) if (is_free[i]) {
        if (!is_free[i - 1]) printf "%d ", i
        if (!is_free[i + 1]) printf "%d ", i
      }
    }'
}
all_views() { query_self cluster nodes; for peer in $(peers); do query "$peer" cluster nodes; done; }

max_quick_retries=25
reconcile() {
  [ -n "$(slots_assigned 127.0.0.1)" ] || return 1
  meet_peers
  has_met_peers=$?
  reclaim_slots && follow_master_address && forget_old_ids && repair_layout && return $has_met_peers
}

# Sends CLUSTER MEET to each peer that isn't connected at its current IP address.
meet_peers() {
  known=$(query_self cluster nodes)
  sent_meet=0
  for peer in $(peers); do
    at=$(address_of "$peer")
    [ -n "$at" ] || continue
    echo "$known" |
      awk -v at="$at:$port@" 'index($2, at) == 1 && $3 !~ /,fail|noaddr|handshake/ && $8 == "connected" { found = 1 }
        END { exit !found }' ||
      { sent_meet=1 && query_self cluster meet "$at" "$port" >/dev/null; }
  done
  return $sent_meet
}

# Reclaims the slots that this node owned before it lost its data. Bump the epoch first, because the claim with the highest epoch wins.
reclaim_slots() {
  [ -s $lost_slots ] || return 0
  knows_current_epoch && own_view=$(query_self cluster nodes | grep @) || return 1
  ranges=$({ echo "$own_view" && all_views | without_old_ids; } | unowned_slots "$(cat $lost_slots)")
  if [ -n "$ranges" ] && echo "$own_view" | grep -q myself,master; then
    # shellcheck disable=SC2086 # Each number is an argument.
    query_self cluster bumpepoch | grep -qE '^(BUMPED|STILL)' && [ "$(query_self cluster addslotsrange $ranges)" = OK ] || return 1
    log 'reclaimed its hash slots, but their keys were lost'
  elif [ -n "$ranges" ]; then
    log "could not reclaim its hash slots, because it's a replica. Run 'redis-cli --cluster check' to find slots without an owner."
  fi
  rm $lost_slots
}

# Removes the CLUSTER NODES lines that could describe this node before it lost its data: those with its name, and those without a name.
without_old_ids() { awk -v name="$node" '{ split($2, at, ",") } $3 ~ /myself/ || at[2] != "" && at[2] != name'; }

# Succeeds if at least one peer replies and none has a higher epoch than this node. A new node has epoch 0 until its first handshake.
knows_current_epoch() {
  highest_epoch=$(for peer in $(peers); do epoch_of "$peer"; done | sort -n | tail -n 1) own_epoch=$(epoch_of 127.0.0.1)
  [ -n "$highest_epoch" ] && [ "${own_epoch:--1}" -ge "$highest_epoch" ]
}
epoch_of() { query "$1" cluster info | field cluster_current_epoch; }

# A replica keeps using its master's old IP address, so attach it again if the address has changed.
follow_master_address() {
  master=$(query_self cluster nodes | awk -v master_ip="$(query_self info replication | field master_host)" '
    { split($2, at, ":"); if ($3 !~ /,fail|noaddr/) address[$1] = at[1] }
    $3 ~ /myself,slave/ { my_master = $4 }
    END { if (master_ip != "" && my_master in address && address[my_master] != master_ip) print my_master }')
  [ -z "$master" ] || { log "replicating from $master" && query_self cluster replicate "$master" >/dev/null && return 1; }
}

# Forgets the old IDs of nodes that lost their data and rejoined. Only the node itself can confirm that it has a new ID.
forget_old_ids() {
  view_of 127.0.0.1 | while read -r id name flags _ _ has_slots; do
    [ "${flags#*,fail}" != "$flags" ] && [ "$has_slots" = 0 ] && [ "$name" != - ] || continue
    current_id=$(view_of "$name" </dev/null | awk -v name="$name" '$3 ~ /myself/ && $2 == name { print $1 }')
    [ "${current_id:-$id}" = "$id" ] || query_self cluster forget "$id" </dev/null >/dev/null
  done
}

# In a new cluster, a node isn't ready until it has learned about all slots. The check is skipped after it first succeeds, so that losing a
# master and its slots doesn't make the other nodes unready.
knows_all_slots() { [ -e /data/whole ] || { [ "$(slots_assigned 127.0.0.1)" = 16384 ] && touch /data/whole; }; }
is_ready() {
  explain_wait || return
  case $(query_self cluster info) in
    *cluster_state:ok*) knows_all_slots || because "the node doesn't know the owners of all hash slots yet" || return ;;
    *cluster_state:*) because "the cluster hasn't formed, or a majority of its masters is unreachable" || return ;;
    *) replies_to_ping PONG && because 'the node has no data and is waiting until it can safely join the cluster' || return ;;
  esac
  load_record && read_status 127.0.0.1 || because "the server didn't report its role" || return
  if serves_slots 127.0.0.1; then
    contains 'master stopping' "$my_state" || because "the master hasn't confirmed its role yet"
  elif [ "$link" = up ]; then
    { [ "$my_state" = ready ] && ! is_writing_first_aof; } || because "the replica hasn't saved its master's data yet"
  else
    because "the node has no hash slots and hasn't synchronized with a master"
  fi
}
serves_slots() { query "$1" cluster nodes | awk '$3 ~ /myself,master/ && NF > 8 { found = 1 } END { exit !found }'; }
