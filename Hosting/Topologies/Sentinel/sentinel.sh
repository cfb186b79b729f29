# Functions for a sentinel. The state in sentinel.conf is preserved across restarts, and the settings are regenerated on every start.
configuration=/data/sentinel.conf
write_settings() {
  known=$(grep -sE '^sentinel (myid|current-epoch|monitor|config-epoch|leader-epoch|known-sentinel)' "$configuration")
  # Derive the ID from the node name. Otherwise, a sentinel that lost its file would be counted twice when the others compute a majority.
  : "${known:=sentinel myid $(printf %s "$node" | sha1sum | cut -c 1-40)}"
  (umask 077 && { settings && echo "$known" && known_replicas; } >"$configuration")
}

# Lists every server except the master as a known replica. The sentinel's saved list isn't reused, because a sentinel that started before
# the host names resolved may have recorded the master as a replica, and would then fail to start.
known_replicas() {
  monitored=$(echo "$known" | awk '$2 == "monitor" { print $4 }')
  [ -z "$monitored" ] ||
    for host in $servers; do [ "$host" = "$monitored" ] || echo "sentinel known-replica $service $host $server_port"; done
}

is_configured=
reconcile() {
  if [ -z "$(query_self sentinel get-master-addr-by-name "$service")" ]; then
    master=$(find_master)
    [ -n "$master" ] && log "monitoring $master" &&
      query_self sentinel monitor "$service" "$master" "$server_port" "$quorum" >/dev/null || return 1
  fi
  [ -n "$is_configured" ] || [ "$(apply_settings)" = OK ] && is_configured=yes
}

# shellcheck disable=SC2086 # Each word is an argument.
apply_settings() {
  if [ -z "$password" ]; then
    query_self sentinel set "$service" $monitor_settings
  else
    printf %s "$REDIS_PASSWORD" | query_self -x sentinel set "$service" $monitor_settings auth-pass
  fi
}

# Prints the master that the other sentinels report or, failing that, the server that has all replicas connected. Waiting for all replicas
# matters because a sentinel discovers replicas from the master only periodically.
find_master() {
  for peer in $(peers); do query "$peer" sentinel get-master-addr-by-name "$service" | head -n 1; done |
    grep . | head -n 1 | grep . && return
  for host in $servers; do
    (port=$server_port && query "$host" info replication) |
      grep -qx "connected_slaves:$(($(echo "$servers" | wc -w) - 1))" && echo "$host" && return
  done
}

is_ready() { query_self sentinel ckquorum "$service" | grep -q '^OK'; }
