# Functions for a master or replica. Every node starts as a replica without a master, so it can't accept writes or replicate a stale or
# empty data set to other nodes. The last known master is stored in the file $master_file, and other nodes can read it with ROLE.
master_file=/data/master
last_known_master() { cat "$master_file" 2>/dev/null || echo 127.0.0.1; }
record_master() { [ "$(last_known_master)" = "$1" ] || echo "$1" >"$master_file"; }

is_master() { [ "$(query "$1" role | head -n 1)" = master ]; }
find_master() { for peer in $(peers); do if is_master "$peer"; then echo "$peer" && return; fi; done; }

# The number of seconds that a former master waits for unreachable nodes, which may know of a newer master, before promoting itself.
grace_period=10
reconcile() {
  # Example ROLE reply: slave cache-1 6379 connected 1234
  # shellcheck disable=SC2046 # Each line is an argument.
  set -- $(query_self role)
  case ${1-} in
    master) grace_period=10 && record_master "$node" && return ;;
    slave) ;;
    *) return 1 ;;
  esac
  if [ "$4" = connected ] && is_master "$2"; then grace_period=10 && record_master "$2" && return; fi
  grace_period=$((grace_period - 1))
  master=$(choose_master "$2")
  if [ "$master" = "$node" ]; then
    log "becoming the master" && query_self replicaof no one >/dev/null
  elif [ -n "$master" ] && is_master "$master"; then
    [ "$master" = "$2" ] || log "replicating from $master"
    # A replica keeps trying its master's old IP address for a minute. Switch to another master first to force a new connection.
    [ "$master:$4" != "$2:connecting" ] || query_self replicaof 127.0.0.1 "$idle_port" >/dev/null
    query_self replicaof "$master" "$port" >/dev/null
  fi
  return 1
}

# choose_master LAST_KNOWN_MASTER: prints the current master or, if there is none, the node to promote. Prints nothing if that can't be
# determined yet.
choose_master() {
  master=$(find_master)
  echo "${master:-$(best_candidate)}"
}

# Prints the node to promote. Prefers a node that recorded itself as the last master, and among those, the one that the most nodes agree on.
# If all nodes are reachable and there is no such node, the last master has lost its data, so the replica with the most data is chosen. If
# all nodes are new, the first node is chosen.
best_candidate() {
  for host in $nodes; do
    query "$host" info | awk -v name="$host" -F '[:=,]' '
      { value[$1] = $2 } /^db[0-9]+:keys/ { keys += $3 }
      END { if (value["role"] == "slave" && value["loading"] == 0) print name, value["master_host"], value["slave_repl_offset"], keys + 0 }'
  done | awk -v expected="$(echo "$nodes" | wc -w)" -v grace_period="$grace_period" '
    { name[NR] = $1; claim[NR] = $1 == $2 ? 2 : $2 != "127.0.0.1"; votes[$2]++; offset[NR] = $3; keys[NR] = $4 }
    function is_better(a, b) {
      if (claim[a] != claim[b]) return claim[a] > claim[b]
      if (claim[a] == 2 && votes[name[a]] != votes[name[b]]) return votes[name[a]] > votes[name[b]]
      return offset[a] != offset[b] ? offset[a] > offset[b] : keys[a] > keys[b]
    }
    END {
      for (i = 1; i <= NR; i++) if (!best || is_better(i, best)) best = i
      if (NR == expected || claim[best] == 2 && grace_period <= 0) print name[best]
    }'
}

# Record a promotion promptly, so that the node remembers it even if it restarts soon afterward.
save_state() { ! is_master 127.0.0.1 || record_master "$node"; }

is_ready() {
  # shellcheck disable=SC2046 # Each line is an argument.
  set -- $(query_self role)
  [ "${1-}" = master ] || [ "${4-}" = connected ]
}

# Succeeds if the failover has finished: this node is now a replica, or it remains the master and no failover is in progress.
is_failover_done() {
  query_self info replication | grep -qE '^(role:slave|master_failover_state:no-failover)$' && [ -n "$(query_self role)" ]
}

# FAILOVER pauses writes until a replica has caught up, and then swaps the roles of the master and that replica.
transfer_role() {
  is_master 127.0.0.1 && query_self info replication | grep -q state=online || return 0
  query_self failover timeout 10000 >/dev/null
  # Keep polling. A busy server may time out, which doesn't mean that the failover has finished.
  until is_failover_done; do sleep 0.2; done
  # shellcheck disable=SC2046 # Each line is an argument.
  set -- $(query_self role)
  [ "${1-}" = slave ] || return 0
  record_master "$2"
  # Give the new master time to record its role, which it checks every second. If both nodes restarted before then, this node would have to
  # become the master again.
  sleep 2
}
