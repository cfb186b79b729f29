# Functions for a sentinel. A sentinel writes its state and its passwords to its configuration file, so that file is in /tmp, and only the
# state is copied to the data volume. The settings are regenerated on every start.
state_file=/data/sentinel.conf
state_settings='myid|current-epoch|monitor|config-epoch|leader-epoch|known-sentinel|known-replica'
state_in() { grep -sE "^sentinel (($state_settings) |down-after-milliseconds [^ ]* $held_down_after\$)" "$1"; }
save_state() {
  state=$(state_in "$configuration")
  [ -z "$state" ] || [ "$state" = "${saved_state-}" ] || { echo "$state" | save_file_durably $state_file && saved_state=$state; }
}

saved_settings() {
  # The configuration file is still there if only the container restarted, and it may be newer than the copy.
  save_state
  known=$(state_in $state_file | grep -v '^sentinel known-replica' | sed "/^sentinel monitor /s/ $muted_quorum\$/ $(quorum)/")
  # Derive the ID from the node name. Otherwise, a sentinel that lost its file would be counted twice when the others compute a majority.
  echo "${known:-sentinel myid $(printf %s "$node" | sha1sum | cut -c 1-40)}"
  known_replicas
  monitor_settings
}

monitor_settings() {
  echo "$known" | grep -q '^sentinel monitor ' || return 0
  echo "$known" | grep -q '^sentinel down-after' || echo "sentinel down-after-milliseconds $service $down_after"
  echo "sentinel failover-timeout $service $failover_timeout"
  [ -z "$password" ] || printf 'sentinel auth-pass %s "%s"\n' "$service" "$password"
}

# Lists every server except the master as a known replica. The sentinel's saved list isn't reused, because a sentinel that started before
# the host names resolved may have recorded the master as a replica, and would then fail to start. A server that the sentinel knows by its
# short name keeps that name until it announces another one.
known_replicas() {
  monitored=$(echo "$known" | awk '$2 == "monitor" { print $4 }')
  [ -n "$monitored" ] || return 0
  for host in $servers; do
    [ "$host" != "$(name_of "$monitored")" ] || continue
    grep -q "^sentinel known-replica $service $host " $state_file || host=$(host_of "$host")
    echo "sentinel known-replica $service $host $server_port"
  done
}

# A sentinel considers a master that rejects its password to be down, and could fail over while that master still accepts writes. After a
# password change, it therefore runs without its state until the other nodes have read the new password from it.
rotation_attempts=60
wait_to_start() {
  [ -n "$previous_hash" ] && is_rejected_by_peer || return 0
  log 'waiting for the other nodes to accept the new password'
  (umask 077 && { settings && default_user_settings; } >/tmp/placeholder.conf)
  $server /tmp/placeholder.conf --sentinel >/dev/null &
  placeholder_pid=$!
  while is_rejected_by_peer && [ $rotation_attempts -gt 0 ]; do
    rotation_attempts=$((rotation_attempts - 1))
    sleep 1
  done
  kill $placeholder_pid
  wait $placeholder_pid
}

max_quick_retries=25
reconcile() {
  master=$(query_self sentinel get-master-addr-by-name "$service" | head -n 1)
  if [ -z "$master" ]; then
    has_no_master && master=$(find_master)
    [ -n "$master" ] && monitor "$master" || return 1
  elif has_new_name "$master"; then
    query_self sentinel remove "$service" >/dev/null
    monitor "$(host_of "$master")"
  fi
  apply_settings && repair_connections && forget_removed_nodes
}
forget_removed_nodes() { :; }

# An empty reply may be a timeout. Configuring a sentinel that already has a master would release its hold.
has_no_master() { query_self sentinel master "$service" | grep -q '^ERR No such master'; }
monitor() { log "monitoring $1" && start_monitoring 127.0.0.1 "$1" >/dev/null; }

# Resets this sentinel if it's connected to the wrong server. When a host name doesn't resolve, a sentinel connects to the last known IP
# address, which another server may have taken. A reset makes it resolve the names again.
# Fails until the master's run ID has been verified, so that the caller retries.
repair_connections() {
  runs=$({ master_field 127.0.0.1 ip runid && query_self sentinel replicas "$service" | sentinel_fields ip runid; } | compare_runs)
  mistaken=$(echo "$runs" | find_mistaken)
  if [ -n "$mistaken" ] && [ "$(role_of "$master")" = master ] && master_field 127.0.0.1 flags | grep -qv failover_in_progress; then
    log "reconnecting, because another server replied for$mistaken" && query_self sentinel reset "$service" >/dev/null
  fi
  [ -z "$mistaken" ] && echo "$runs" | awk -v host="$master" '$1 == host && $2 == $3 { found = 1 } END { exit !found }'
}

# Reads HOST KNOWN_RUN_ID lines, and appends each server's actual run ID and uptime. Skips external and unresponsive servers.
compare_runs() {
  while read -r host known_run; do
    contains "$servers $(name_of "$master")" "$(name_of "$host")" || continue
    query_server "$host" info server </dev/null | awk -F : -v known="$host $known_run" '
      { info[$1] = $2 } END { if ("run_id" in info) print known, info["run_id"], info["uptime_in_seconds"] }' &
  done
  wait
}

# Prints the hosts for which this sentinel has another server's run ID. A mismatch is normal just after a server has restarted, because a
# sentinel refreshes run IDs only every 10 seconds.
run_id_refresh_seconds=12
find_mistaken() {
  awk -v limit=$run_id_refresh_seconds '{ is_running[$3] } $2 != "-" && $2 != $3 { known[$1] = $2; uptime[$1] = $4 }
    END { for (host in known) if (known[host] in is_running || uptime[host] > limit) printf " %s", host }'
}

# Applies a new quorum after a resize, and the other settings if this sentinel was interrupted when it began to monitor the master.
apply_settings() {
  # shellcheck disable=SC2046 # Each word is an argument.
  set -- $(master_field 127.0.0.1 quorum failover-timeout)
  [ $# -gt 0 ] || return
  [ "$2" = "$failover_timeout" ] || configure_monitor 127.0.0.1 >/dev/null
  contains "$(quorum) $muted_quorum" "$1" || [ "$(query_self sentinel set "$service" quorum "$(quorum)")" = OK ]
}

# Succeeds if this sentinel monitors a healthy master by its short name, but the master announces a fully qualified name.
has_new_name() {
  [ "$(host_of "$1")" != "$1" ] && [ "$(master_field 127.0.0.1 flags)" = master ] && [ "$(role_of "$1")" = master ] &&
    query_server "$1" config get replica-announce-ip | grep -qxF "$(host_of "$1")"
}

# Prints the master that the other sentinels report or, failing that, the server that has all replicas connected and eligible. A sentinel
# reads a master's replicas and their priorities only every 10 seconds, so it couldn't fail over until then.
find_master() {
  for peer in $(peers); do master_field "$peer" ip; done | grep . | head -n 1 | grep . && return
  for host in $servers; do has_all_replicas "$host" && are_replicas_eligible "$host" && host_of "$host" && return; done
}
has_all_replicas() {
  query_server "$1" info replication | awk -F : -v replicas=$(($(count "$servers") - 1)) '
    { value[$1] = $2 } END { exit value["role"] != "master" || value["connected_slaves"] < replicas }'
}
are_replicas_eligible() { for replica in $servers; do [ "$replica" = "$1" ] || ! is_closed_to_sentinels "$replica" || return; done; }

# Rejects new failover requests, and finishes the current failover. Otherwise, this sentinel could promote a replica and exit before the
# others learn of it. The next failover would then discard the writes that the replica has accepted.
transfer_role() {
  until [ -n "$(query_self acl setuser default '-sentinel|failover')" ]; do sleep 0.1; done
  until reply=$(query_self sentinel master "$service") && [ -n "$reply" ] && ! echo "$reply" | grep -q failover_in_progress; do
    sleep 0.1
  done
}

is_ready() {
  reply=$(query_self sentinel ckquorum "$service")
  [ "${reply%% *}" = OK ] || because "${reply:-the sentinel did not reply within $reply_timeout seconds}"
}
