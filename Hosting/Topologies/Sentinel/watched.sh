# Functions for a server that is monitored by sentinels. The sentinels determine which node is the master.
reconcile() { follow_master && remove_short_name; }

# A sentinel that still lists this server under its short name would treat it as two replicas, and during a failover would make it
# replicate from itself. A reset makes the sentinel discover the replicas again.
remove_short_name() {
  [ -n "$domain" ] || return 0
  for host in $sentinels; do
    if query_sentinel "$host" sentinel replicas "$service" | grep -qx "$node:$server_port" && [ "$(reported_master)" != changing ]; then
      log "resetting $host, which knows this node by its short name" && query_sentinel "$host" sentinel reset "$service" >/dev/null
    fi
  done
}

# Prints the master that the sentinels report, or "changing" during a failover. If they disagree, the highest config epoch wins.
reported_master() { name_of "$(reported_host)"; }
reported_host() {
  for host in $sentinels; do
    query_sentinel "$host" sentinel master "$service" | awk '
      NR % 2 { key = $0; next } { value[key] = $0 }
      END { if (value["ip"]) print value["config-epoch"], value["flags"] ~ /failover_in_progress/ ? "changing" : value["ip"] }'
  done | sort -rn | awk 'NR == 1 { name = $2 } $2 == "changing" { name = $2 } END { print name }'
}

# Asks one sentinel to promote a replica, at most once every 10 seconds. Repeating the request before all sentinels know about the failover
# could promote a second replica that lacks the latest writes. A failover that is already in progress counts as success.
fail_over() {
  [ $(($(date +%s) - $(cat "$failover_time_file" 2>/dev/null || echo 0))) -ge 10 ] || return 0
  for host in $sentinels; do
    case $(query_sentinel "$host" sentinel failover "$service") in
      OK | INPROG*) date +%s >"$failover_time_file" && return ;;
    esac
  done
  return 1
}
failover_time_file=/tmp/failover

# Succeeds if a majority of the sentinels respond. The rest can't have promoted a replica on their own. A master that restarts before the
# sentinels must wait for them before resuming its role.
has_sentinel_majority() {
  for host in $sentinels; do query_sentinel "$host" ping; done |
    awk -v all="$(count "$sentinels")" '/PONG/ { replies++ } END { exit replies * 2 <= all }'
}

# Prints the master that the sentinels report. If that is this node and it has lost its data, asks the sentinels to promote a replica. If
# the sentinels know no master or no replica is left, the master is chosen as it is without Sentinel.
choose_master() {
  has_sentinel_majority || return 0
  master=$(reported_master)
  [ -n "$master" ] || master=$(find_master)
  if [ "$master" = "$node" ] && [ "$1" != "$node" ]; then
    fail_over && return
    master=
  fi
  echo "${master:-$(best_candidate)}"
}

# Fails over through the sentinels, because FAILOVER would bypass them. First blocks writes and waits for all replicas to catch up. Writes
# stay blocked until the server exits, because it remains a master for a few more seconds.
transfer_role() {
  is_master 127.0.0.1 && query_self info replication | grep -q state=online || return 0
  until [ "$(query_self config set min-replicas-to-write 1000)" = OK ] && last_write=$(replication_offset); do sleep 0.1; done
  until replicas_have_reached "$last_write"; do sleep 0.1; done
  while new=$(reported_master); do
    case $new in
      "$node") fail_over ;;
      '' | changing) ;;
      *) break ;;
    esac
    sleep 0.2
  done
  record_master "$new"
}
replication_offset() { query_self info replication | sed -n 's/^master_repl_offset://p' | grep .; }

# replicas_have_reached OFFSET: the offset is fixed, because the sentinels' messages keep advancing the master's while writes are blocked.
replicas_have_reached() {
  query_self info replication | awk -v target="$1" -F '[:,=]' '
    /^master_repl_offset/ { has_replied = 1 }
    /state=online/ { for (i = 2; i < NF; i++) if ($i == "offset" && $(i + 1) < target + 0) is_behind = 1 }
    END { exit !has_replied || is_behind }'
}
