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
  watched=$(echo "$known" | awk '$2 == "monitor" { print $4 }')
  [ -z "$watched" ] || for one in $servers; do [ "$one" = "$watched" ] || echo "sentinel known-replica $service $one $server_port"; done
}

is_told=
settle() {
  if [ -z "$(me sentinel get-master-addr-by-name "$service")" ]; then
    master=$(find_master)
    [ -n "$master" ] && say "monitoring $master" && me sentinel monitor "$service" "$master" "$server_port" "$quorum" >/dev/null || return 1
  fi
  [ -n "$is_told" ] || [ "$(tell_settings)" = OK ] && is_told=yes
}

# shellcheck disable=SC2086 # Each word is an argument.
tell_settings() {
  if [ -z "$password" ]; then
    me sentinel set "$service" $watch_settings
  else
    printf %s "$REDIS_PASSWORD" | me -x sentinel set "$service" $watch_settings auth-pass
  fi
}

# Prints the master that the other sentinels report or, failing that, the server that has all replicas connected. Waiting for all replicas
# matters because a sentinel discovers replicas from the master only periodically.
find_master() {
  for other in $(others); do ask "$other" sentinel get-master-addr-by-name "$service" | head -n 1; done |
    grep . | head -n 1 | grep . && return
  for one in $servers; do
    (port=$server_port && ask "$one" info replication) |
      grep -qx "connected_slaves:$(($(echo "$servers" | wc -w) - 1))" && echo "$one" && return
  done
}

is_ready() { me sentinel ckquorum "$service" | grep -q '^OK'; }
