# Functions for a master or replica. Every node starts as a replica without a master, so it can't accept writes or replicate a stale or
# empty data set to other nodes. The last known master is stored in the file $master_file, and other nodes can read it with ROLE.
master_file=/data/master
last_known_master() { name_of "$(cat "$master_file" 2>/dev/null || echo 127.0.0.1)"; }
initial_master() { if [ "$(last_known_master)" = "$node" ]; then echo "$node"; else host_of "$(last_known_master)"; fi; }
record_master() { [ "$(last_known_master)" = "$1" ] || echo "$1" >"$master_file"; }

is_master() { [ "$(query "$1" role | head -n 1)" = master ]; }

# Prints the current master. If it's a node that is being removed, only its replicas know its name, so their masters are checked too.
find_master() {
  seen="$nodes $node 127.0.0.1"
  # shellcheck disable=SC2046 # Each word is an argument.
  set -- $(peers) 127.0.0.1
  while [ $# -gt 0 ]; do
    role=$(role_of "$1")
    case $role in
      master) [ "$1" = 127.0.0.1 ] || { echo "$1" && return; } ;;
      slave*)
        upstream=${role#* } && upstream=$(name_of "${upstream% *}")
        contains "$seen" "$upstream" || { seen="$seen $upstream" && set -- "$@" "$upstream"; }
        ;;
    esac
    shift
  done
}

# The number of seconds that a former master waits for unreachable nodes, which may know of a newer master, before promoting itself.
grace_period=10
observe() { role_of 127.0.0.1; }
reconcile() { follow_master; }
follow_master() {
  # shellcheck disable=SC2046 # Each word is an argument.
  set -- $(role_of 127.0.0.1)
  case ${1-} in
    master) settle_on "$node" && return ;;
    slave) followed=$(name_of "$2") ;;
    *) return 1 ;;
  esac
  if [ "$3" = connected ] && is_master "$followed"; then settle_on "$followed" && return; fi
  grace_period=$((grace_period - 1))
  master=$(choose_master "$followed")
  if [ "$master" = "$node" ]; then
    log "becoming the master" && query_self replicaof no one >/dev/null
  elif [ -n "$master" ] && is_master "$master"; then
    rm -f $master_down_marker
    [ "$master" = "$followed" ] || log "replicating from $master"
    # A replica keeps trying its master's old IP address for a minute. Switch to another master first to force a new connection.
    [ "$master:$3" != "$followed:connecting" ] || query_self replicaof 127.0.0.1 "$idle_port" >/dev/null
    query_self replicaof "$(host_of "$master")" "$port" >/dev/null
  elif has_synchronized_with "$followed" && [ -z "$(query "$followed" ping)" ]; then
    : >$master_down_marker
  fi
  return 1
}

# The master may have failed before this node could record it, so a link that has been up since the start also counts.
has_synchronized_with() {
  [ "$1" = "$(last_known_master)" ] || query_self info replication | grep -q '^master_link_down_since_seconds:[0-9]'
}
settle_on() { grace_period=10 && rm -f $master_down_marker && record_master "$1"; }

# choose_master LAST_KNOWN_MASTER: prints the current master or, if there is none, the node to promote. Prints nothing if that can't be
# determined yet.
choose_master() {
  master=$(find_master)
  echo "${master:-$(best_candidate)}"
}

# Prints the node to promote. The nodes are queried one at a time, so the ranking is invalid if one of them was promoted in the meantime.
best_candidate() {
  candidate=$(rank_candidates)
  if [ "$candidate" = "$node" ]; then
    # Version 0.5 can rank another replica first in this case. Give it time to promote itself, so that there's only one master.
    ! follows_own_replica || sleep 3
    [ -z "$(find_master)" ] || return 0
  fi
  echo "$candidate"
}
upstream_of() { name_of "$(role_of "$1" | cut -s -d ' ' -f 2)"; }
follows_own_replica() { [ "$(last_known_master)" != "$node" ] && [ "$(upstream_of "$(last_known_master)")" = "$node" ]; }

# Prints the top candidate. Prefers a node that recorded itself as the last master, and among those, the one that the most nodes agree on.
# If all nodes are reachable and there is no such node, the last master has lost its data, so the replica with the most data is chosen. If
# all nodes are new, the first node is chosen. If the last master is unreachable and no longer part of the topology, it may still have newer
# data, so no replica is chosen.
#
# Two nodes follow each other if the new master of a FAILOVER crashed before it recorded its role. If both have restarted, they have lost
# their offsets, but they were in sync at the failover. They therefore rank above the other replicas, which can be far behind.
rank_candidates() {
  for host in $(candidates); do
    query "$host" info | awk -v name="$host" -v domain="$domain" -F '[:=,]' '
      { value[$1] = $2 } /^db[0-9]+:keys/ { keys += $3 }
      END {
        master = value["master_host"]
        if (domain && index(master, domain)) sub(/[.].*/, "", master)
        is_restored = value["master_link_down_since_seconds"] == -1 && value["aof_enabled"] == 1
        if (value["role"] == "slave" && value["loading"] == 0) print name, master, value["slave_repl_offset"], keys + 0, is_restored
      }'
  done | awk -v expected="$(count "$nodes")" -v members=" $nodes 127.0.0.1 " -v is_resizable="${shape-}" -v grace_period="$grace_period" '
    { name[NR] = $1; claim[NR] = $1 == $2 ? 2 : $2 != "127.0.0.1"; votes[$2]++; offset[NR] = $3; keys[NR] = $4 }
    { row[$1] = NR; follows[NR] = $2; is_restored[NR] = $5; replies += is_member($1) }
    function is_member(host) { return index(members, " " host " ") > 0 }
    function is_restored_pair(a, b) { return a != b && follows[b] == name[a] && is_restored[a] && is_restored[b] }
    function is_better(a, b) {
      if (claim[a] != claim[b]) return claim[a] > claim[b]
      if (claim[a] == 2 && votes[name[a]] != votes[name[b]]) return votes[name[a]] > votes[name[b]]
      return offset[a] != offset[b] ? offset[a] > offset[b] : keys[a] > keys[b]
    }
    END {
      for (i = 1; i <= NR; i++) {
        if (keys[i] && is_restored_pair(i, row[follows[i]])) claim[i] = 1.5
        if (is_resizable && !is_member(follows[i]) && !row[follows[i]]) follows_removed_node = 1
        if (!best || is_better(i, best)) best = i
      }
      if (follows_removed_node && claim[best] != 2) exit
      if (replies == expected || claim[best] == 2 && grace_period <= 0) print name[best]
    }'
}
candidates() { echo "$nodes"; }

# A replica that has synchronized stays ready while its master is down, so that it keeps serving reads.
master_down_marker=/tmp/master-down
wait_to_start() { rm -f $master_down_marker; }
is_ready() {
  # shellcheck disable=SC2046 # Each word is an argument.
  set -- $(role_of 127.0.0.1)
  case ${1-}:${3-} in
    master: | slave:connected) ;;
    slave:*) [ -e $master_down_marker ] || because "the replica hasn't synchronized with a master (master: $2, link: $3)" ;;
    *) replies_to_ping PONG && because "the server didn't report its role" ;;
  esac
}

# Succeeds if the failover has finished: this node is now a replica, or it remains the master and no failover is in progress.
is_failover_done() {
  query_self info replication | grep -qE '^(role:slave|master_failover_state:no-failover)$' && [ -n "$(query_self role)" ]
}

# replicas_of MASTER [STATE]: prints the hosts that the master's replicas announce.
replicas_of() { query "$1" info replication | sed -n "s/^slave[0-9]*:ip=\([^,]*\),.*state=${2-}.*/\1/p"; }

# Prints the FAILOVER options that select a node of the topology, if the master also has other replicas.
failover_target() {
  member='' has_others=''
  for replica in $(replicas_of 127.0.0.1 online); do
    if contains "$nodes" "$(name_of "$replica")"; then member=$replica; else has_others=yes; fi
  done
  [ -z "$member" ] || [ -z "$has_others" ] || echo "to $member $port"
}

# FAILOVER pauses writes until a replica has caught up, and then swaps the roles of the master and that replica.
transfer_role() {
  is_master 127.0.0.1 && query_self info replication | grep -q state=online || return 0
  # shellcheck disable=SC2046 # Each word is an argument.
  query_self failover $(failover_target) timeout 10000 >/dev/null
  # Keep polling. A busy server may time out, which doesn't mean that the failover has finished.
  until is_failover_done; do sleep 0.2; done
  # shellcheck disable=SC2046 # Each line is an argument.
  set -- $(query_self role)
  [ "${1-}" = slave ] || return 0
  record_master "$(name_of "$2")"
  # Give the new master time to record its role, which it checks every second. If both nodes restarted before then, this node would have to
  # become the master again.
  sleep 2
}
