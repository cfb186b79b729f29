# A server that is a master or copies one. Each start begins as a replica that has no master yet: such a server takes no writes and gives
# its data, or that it has none, to no other node. Its last known master stands in $belief, and in its ROLE for all to see.
belief=/data/master
believed_master() { cat "$belief" 2>/dev/null || echo 127.0.0.1; }
believe() { [ "$(believed_master)" = "$1" ] || echo "$1" >"$belief"; }

is_master() { [ "$(ask "$1" role | head -n 1)" = master ]; }
find_master() { for other in $(others); do if is_master "$other"; then echo "$other" && return; fi; done; }

# The seconds for which a node that takes itself for the last master waits for those that may know better.
patience=10
settle() {
  # Such as: slave cache-1 6379 connected 1234
  # shellcheck disable=SC2046 # Each line is an argument.
  set -- $(me role)
  case ${1-} in
    master) patience=10 && believe "$node" && return ;;
    slave) ;;
    *) return 1 ;;
  esac
  if [ "$4" = connected ] && is_master "$2"; then patience=10 && believe "$2" && return; fi
  patience=$((patience - 1))
  master=$(choose_master "$2")
  if [ "$master" = "$node" ]; then
    say "leads" && me replicaof no one >/dev/null
  elif [ -n "$master" ] && is_master "$master"; then
    [ "$master" = "$2" ] || say "follows $master"
    # A server tries its master's old address for a minute. With another address, it begins anew.
    [ "$master:$4" != "$2:connecting" ] || me replicaof 127.0.0.1 "$idle_port" >/dev/null
    me replicaof "$master" "$port" >/dev/null
  fi
  return 1
}

# choose_master BELIEVED: the master, or the next one when there is none; nothing while that can not be known.
choose_master() {
  master=$(find_master)
  echo "${master:-$(heir)}"
}

# The next master is a node that takes itself for the last one, by the number of nodes that agree. When all nodes have been seen and
# none does, since the last master has lost its data, it is the replica with the most of them; and of nodes that are all new the first.
heir() {
  for one in $nodes; do
    ask "$one" info | awk -v name="$one" -F '[:=,]' '
      { value[$1] = $2 } /^db[0-9]+:keys/ { keys += $3 }
      END { if (value["role"] == "slave" && value["loading"] == 0) print name, value["master_host"], value["slave_repl_offset"], keys + 0 }'
  done | awk -v expected="$(echo "$nodes" | wc -w)" -v patience="$patience" '
    { name[NR] = $1; claim[NR] = $1 == $2 ? 2 : $2 != "127.0.0.1"; votes[$2]++; offset[NR] = $3; keys[NR] = $4 }
    function is_better(a, b) {
      if (claim[a] != claim[b]) return claim[a] > claim[b]
      if (claim[a] == 2 && votes[name[a]] != votes[name[b]]) return votes[name[a]] > votes[name[b]]
      return offset[a] != offset[b] ? offset[a] > offset[b] : keys[a] > keys[b]
    }
    END {
      for (i = 1; i <= NR; i++) if (!best || is_better(i, best)) best = i
      if (NR == expected || claim[best] == 2 && patience <= 0) print name[best]
    }'
}

# A node that became the master must know it when it starts again, however soon that is.
note() { ! is_master 127.0.0.1 || believe "$node"; }

is_ready() {
  # shellcheck disable=SC2046 # Each line is an argument.
  set -- $(me role)
  [ "${1-}" = master ] || [ "${4-}" = connected ]
}

# Whether this is a replica by now, or the master for good.
has_handed_over() {
  me info replication | grep -qE '^(role:slave|master_failover_state:no-failover)$' && [ -n "$(me role)" ]
}

# FAILOVER holds writes up until a replica has all of them, and then changes places with it.
hand_over() {
  is_master 127.0.0.1 && me info replication | grep -q state=online || return 0
  me failover timeout 10000 >/dev/null
  # A busy server may not answer in time, which says nothing.
  until has_handed_over; do sleep 0.2; done
  # shellcheck disable=SC2046 # Each line is an argument.
  set -- $(me role)
  [ "${1-}" = slave ] || return 0
  believe "$2"
  # The other one looks at its role each second. Until it has, this one would have to lead again should both be started anew.
  sleep 2
}
